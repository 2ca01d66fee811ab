import type { Problem, SourceSpan } from '../../../core/problem.ts';
import { hasExpectation } from '../../command-lines.ts';
import { parseExpectations, parseRequiredCommands } from '../../parse/choices.ts';
import { type MappingShape, YamlFieldReader } from '../../parse/fields.ts';
import type { YamlMap } from '../../parse/yaml.ts';
import { COMMON_EXERCISE_KEYS, parseCommonFields } from '../fields.ts';
import type { CommandExercise, NearMiss } from './types.ts';

const DO_KEYS = [...COMMON_EXERCISE_KEYS, 'again', 'goal', 'solution', 'also', 'near', 'more'];
const BREAK_KEYS = [...DO_KEYS, 'most'];
const NEAR_MISS: MappingShape = {
  what: 'a near miss',
  keys: ['commands', 'when', 'open', 'feedback'],
  remedy: 'give it commands: and feedback:',
};

export function parseCommandExercise(
  map: YamlMap,
  kind: 'do' | 'break' | 'repair',
  at: SourceSpan,
): CommandExercise | readonly Problem[] {
  const fields = new YamlFieldReader(map, `a ${kind} exercise`, kind === 'break' ? BREAK_KEYS : DO_KEYS);
  const common = parseCommonFields(fields, at);
  const goal = parseExpectations(fields, 'goal');
  // An export leaves the `#` of a comment that it empties, which a worksheet should not print.
  const again = fields
    .commands('again')
    .flatMap((line) => (line.source === '#' ? [] : { ...line, source: line.source.replace(/\s+#$/, '') }));
  const hasGoal = goal.length > 0 || hasExpectation(again);
  if (!hasGoal && fields.problems.length === 0)
    fields.reject('goal', 'the exercise needs goal:', 'for example goal: expect apple');
  const solution = parseRequiredCommands(fields, 'solution', 'read x@c level=serializable');
  const also = fields.items('also').map((alternative) => fields.commandsOf(alternative, 'also'));
  const near = fields.mappings('near', NEAR_MISS, parseNearMiss);
  const most = kind === 'break' && fields.has('most') ? fields.integer('most', 1, 99, '5') : undefined;
  const more = fields.has('more') ? fields.text('more', 'For more, type `learn 2.1`.') : undefined;
  if (common === undefined || fields.problems.length > 0) return fields.problems;
  return {
    kind: 'do',
    ...common,
    again,
    goal,
    solution,
    also,
    near,
    ...(most === undefined ? {} : { most }),
    ...(more && { more }),
  };
}

function parseNearMiss(fields: YamlFieldReader): NearMiss | undefined {
  const commands = parseRequiredCommands(fields, 'commands', 'read x@a');
  const feedback = fields.text('feedback', 'a is the leader, so it has the newest value. Read from a follower.');
  const when = parseExpectations(fields, 'when');
  const openBox = fields.has('open') ? fields.integer('open', 1, 99, '2') : undefined;
  return feedback === undefined ? undefined : { commands, when, feedback, ...(openBox && { openBox }) };
}
