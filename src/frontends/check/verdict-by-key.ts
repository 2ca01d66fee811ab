import type { Finding, Metric, TypedHistory, Validity, Verdict } from '../../checkers/model.ts';
import type { InitialValue } from '../../checkers/suggest-initial-values.ts';

/** The `key` of a part that covers several keys. */
export const ALL_KEYS = 'all keys';

/**
 * A model's verdict on one key, or on all keys together. Operations are identified by row index.
 */
export interface VerdictPart extends Finding {
  readonly key: string;
  readonly operations: number;
  /** If invalid: initial values that would explain the counterexample. */
  readonly initialValues?: readonly InitialValue[] | undefined;
}

/** One consistency model's verdict on a whole history. */
export interface ModelVerdict {
  readonly model: string;
  /** The distinct data types of the keys, separated by commas. */
  readonly type: string;
  readonly valid: Validity;
  readonly parts: readonly VerdictPart[];
  readonly figures: readonly Metric[];
  /** The finding for the whole history. */
  readonly overall: Finding;
}

/**
 * Converts a checker's verdict to one part per key, or to a single part if the model checks all
 * keys together.
 */
export function toModelVerdict(
  model: string,
  { columns, types }: TypedHistory,
  { keys, figures = [], ...overall }: Verdict,
): ModelVerdict {
  const type = [...new Set(types.map(({ name }) => name))].join(', ');
  const { valid } = overall;
  const summary = { model, type, valid, figures, overall };
  if (keys !== undefined)
    return { ...summary, parts: keys.map(({ key, ...part }) => ({ ...part, key: columns.keys[key] as string })) };
  const key = columns.keys.length === 1 ? (columns.keys[0] as string) : ALL_KEYS;
  return { ...summary, parts: [{ ...overall, key, operations: columns.count }] };
}
