import type { Problem, SourceSpan } from '../../../core/problem.ts';
import { YamlFieldReader } from '../../parse/fields.ts';
import type { YamlMap } from '../../parse/yaml.ts';
import type { Exercise } from '../../types.ts';
import { parseCommonFields } from '../fields.ts';

/**
 * An ungraded free-text question, followed by a model answer and key points for self-assessment.
 */
export interface ExplainExercise extends Exercise {
  readonly kind: 'explain';
  /** The addressee, if the answer is a reply to a person in the chapter's story. */
  readonly to?: string;
  readonly model: string;
  readonly points: readonly string[];
}

const EXPLAIN_KEYS = ['kind', 'slug', 'title', 'to', 'question', 'model', 'points'];

export function parseExplainExercise(map: YamlMap, at: SourceSpan): ExplainExercise | readonly Problem[] {
  const fields = new YamlFieldReader(map, 'an explain exercise', EXPLAIN_KEYS);
  const common = parseCommonFields(fields, at);
  const model = fields.text('model', 'Your node is partitioned from the leader.');
  const points = fields.texts('points');
  const to = fields.optional('to');
  if (common === undefined || model === undefined || fields.problems.length > 0) return fields.problems;
  return { kind: 'explain', ...common, model, points, ...(to === undefined ? {} : { to }) };
}
