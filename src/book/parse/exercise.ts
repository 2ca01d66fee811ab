import { isProblem, Problem, type SourceSpan } from '../../core/problem.ts';
import { didYouMean } from '../../core/suggest.ts';
import { clipInput } from '../../core/text.ts';
import type { CommandExercise, Exercise, ExplainExercise, NearMiss, PredictExercise } from '../types.ts';
import { parseChoices, parseExpectations, parseRequiredCommands } from './choices.ts';
import { parseDesignExercise } from './design-exercise.ts';
import { COMMON_EXERCISE_KEYS, parseCommonFields } from './exercise-fields.ts';
import { YamlFieldReader } from './fields.ts';
import { parseHistoryExercise } from './history-exercise.ts';
import { parseOrderExercise } from './order-exercise.ts';
import { parseYaml, type YamlMap, type YamlNode } from './yaml.ts';

const PREDICT_KEYS = [...COMMON_EXERCISE_KEYS, 'command', 'choices'];
const DO_KEYS = [...COMMON_EXERCISE_KEYS, 'again', 'goal', 'solution', 'also', 'near'];
const BREAK_KEYS = [...DO_KEYS, 'most'];
const EXPLAIN_KEYS = ['kind', 'slug', 'title', 'to', 'question', 'model', 'points'];
const NEAR_MISS_KEYS = ['commands', 'when', 'feedback'];

const KINDS = ['predict', 'do', 'break', 'repair', 'design', 'order', 'judge', 'explain'] as const;
type Kind = (typeof KINDS)[number];

/**
 * Parses the body of an `exercise` fence that opens on `line`. Returns the exercise or all of its
 * errors.
 */
export function parseExercise(body: readonly string[], line: number): Exercise | readonly Problem[] {
  const at: SourceSpan = { from: 0, to: 3, line };
  const yaml = parseYaml(body.join('\n'), line + 1);
  if (isProblem(yaml)) return [yaml];
  if (yaml.kind !== 'map') return [new Problem('an exercise must be written as key: value', 'begin with kind: predict', yaml.at)];
  const kind = parseKind(yaml, at);
  if (isProblem(kind)) return [kind];
  switch (kind) {
    case 'predict':
      return parsePredictExercise(yaml, at);
    case 'judge':
      return parseHistoryExercise(yaml, at);
    case 'design':
      return parseDesignExercise(yaml, at);
    case 'order':
      return parseOrderExercise(yaml, at);
    case 'explain':
      return parseExplainExercise(yaml, at);
    default:
      return parseCommandExercise(yaml, kind, at);
  }
}

function parseKind(map: YamlMap, at: SourceSpan): Kind | Problem {
  const entry = map.entries.find(({ key }) => key.text === 'kind');
  if (entry?.value.kind !== 'text' || entry.value.text === '') {
    return new Problem('an exercise needs kind:', `one of ${KINDS.join(', ')}`, entry?.value.at ?? at);
  }
  const kind = entry.value.text;
  const known = KINDS.find((candidate) => candidate === kind);
  if (known !== undefined) return known;
  const suggestion = didYouMean(kind, KINDS);
  const remedy = suggestion === undefined ? `one of ${KINDS.join(', ')}` : `did you mean ${suggestion}?`;
  return new Problem(`there is no exercise kind "${clipInput(kind)}"`, remedy, entry.value.at);
}

function parsePredictExercise(map: YamlMap, at: SourceSpan): PredictExercise | readonly Problem[] {
  const fields = new YamlFieldReader(map, 'a predict exercise', PREDICT_KEYS);
  const base = parseCommonFields(fields, at);
  const command = parseRequiredCommands(fields, 'command', 'read x@c');
  const choices = parseChoices(fields);
  if (base === undefined || fields.problems.length > 0) return fields.problems;
  const { slug, title, question, rest } = base;
  return { kind: 'predict', slug, title, question, ...rest, command, choices };
}

function parseCommandExercise(map: YamlMap, kind: 'do' | 'break' | 'repair', at: SourceSpan): CommandExercise | readonly Problem[] {
  const fields = new YamlFieldReader(map, `a ${kind} exercise`, kind === 'break' ? BREAK_KEYS : DO_KEYS);
  const base = parseCommonFields(fields, at);
  const goal = parseExpectations(fields, 'goal');
  const again = fields.commands('again');
  const hasGoal = goal.length > 0 || again.some(({ statements }) => statements.some(({ verb }) => verb === 'expect'));
  if (!hasGoal && fields.problems.length === 0) fields.reject('goal', 'the exercise needs goal:', 'for example goal: expect apple');
  const solution = parseRequiredCommands(fields, 'solution', 'read x@c level=serializable');
  const also = fields.items('also').map((alternative) => fields.commandsOf(alternative, 'also'));
  const near = fields.items('near').flatMap((item) => parseNearMiss(item, fields));
  const most = kind === 'break' && fields.has('most') ? fields.integer('most', 1, 99, '5') : undefined;
  if (base === undefined || fields.problems.length > 0) return fields.problems;
  const { slug, title, question, rest } = base;
  return { kind: 'do', slug, title, question, ...rest, again, goal, solution, also, near, ...(most === undefined ? {} : { most }) };
}

function parseNearMiss(item: YamlNode, parent: YamlFieldReader): readonly NearMiss[] {
  if (item.kind !== 'map') {
    parent.problems.push(new Problem('a near miss must be written as key: value', 'give it commands: and feedback:', item.at));
    return [];
  }
  const fields = new YamlFieldReader(item, 'a near miss', NEAR_MISS_KEYS);
  const commands = parseRequiredCommands(fields, 'commands', 'read x@a');
  const feedback = fields.text('feedback', 'a is the leader, so it has the newest value. Read from a follower.');
  const when = parseExpectations(fields, 'when');
  parent.problems.push(...fields.problems);
  return feedback === undefined ? [] : [{ commands, when, feedback }];
}

function parseExplainExercise(map: YamlMap, at: SourceSpan): ExplainExercise | readonly Problem[] {
  const fields = new YamlFieldReader(map, 'an explain exercise', EXPLAIN_KEYS);
  const base = parseCommonFields(fields, at);
  const model = fields.text('model', 'Your node is partitioned from the leader.');
  const points = fields.texts('points');
  const to = fields.optional('to');
  if (base === undefined || model === undefined || fields.problems.length > 0) return fields.problems;
  const { slug, title, question, rest } = base;
  return { kind: 'explain', slug, title, question, ...rest, model, points, ...(to === undefined ? {} : { to }) };
}
