import type { Problem, SourceSpan } from '../../../core/problem.ts';
import { parseChoices, parseRequiredCommands } from '../../parse/choices.ts';
import { YamlFieldReader } from '../../parse/fields.ts';
import type { YamlMap } from '../../parse/yaml.ts';
import type { AnswerChoice, CommandLine, Exercise } from '../../types.ts';
import { COMMON_EXERCISE_KEYS, parseCommonFields } from '../fields.ts';

/**
 * A multiple-choice exercise. The correct choice is the one whose expectations hold after the
 * command runs.
 */
export interface PredictExercise extends Exercise {
  readonly kind: 'predict';
  /**
   * The commands whose outcome the reader predicts. They run after the setup, once the reader has
   * answered.
   */
  readonly command: readonly CommandLine[];
  readonly choices: readonly AnswerChoice[];
  /** Set for `kind: judge`, which shows the whole history before asking about it. */
  readonly showsHistory?: true;
}

const PREDICT_KEYS = [...COMMON_EXERCISE_KEYS, 'command', 'choices'];

export function parsePredictExercise(map: YamlMap, at: SourceSpan): PredictExercise | readonly Problem[] {
  const fields = new YamlFieldReader(map, 'a predict exercise', PREDICT_KEYS);
  const common = parseCommonFields(fields, at);
  const command = parseRequiredCommands(fields, 'command', 'read x@c');
  const choices = parseChoices(fields);
  if (common === undefined || fields.problems.length > 0) return fields.problems;
  return { kind: 'predict', ...common, command, choices };
}
