import { type DataType, inferTypes } from '../../../src/checkers/data-types.ts';
import type { ConsistencyModel, Verdict } from '../../../src/checkers/model.ts';
import { hash32, scaleToRange } from '../../../src/core/random.ts';
import { runToCompletion } from '../../../src/core/run-to-completion.ts';
import type { HistoryColumns } from '../../../src/history/columns.ts';
import type { Operation } from '../../../src/history/operation.ts';
import { operationsToColumns } from '../../../src/history/operations-to-columns.ts';
import { findDataType } from './data-types.ts';

/**
 * A compact operation for tests. Times are in microseconds and also determine the ranks. `return`
 * is ignored if the outcome is unknown.
 */
export interface TestOperation {
  readonly process: string;
  readonly effect: Operation['effect'];
  readonly key: string;
  readonly value: string | null | readonly string[];
  readonly expected?: string;
  readonly status: Operation['status'];
  readonly compared?: boolean;
  readonly call: number;
  readonly return: number;
}

/** Sorts the operations by call time and converts them to columns. Operation `#n` is row n - 1. */
export function buildColumns(history: readonly TestOperation[]): HistoryColumns {
  const sorted = history.toSorted((a, b) => a.call - b.call);
  const events = sorted.flatMap((line, i) => [
    { at: line.call, i, end: 0 },
    ...(line.status === 'unknown' ? [] : [{ at: line.return, i, end: 1 }]),
  ]);
  events.sort((a, b) => a.at - b.at || a.end - b.end || a.i - b.i);
  const rank = new Map(events.map(({ i, end }, position) => [2 * i + end, position + 1]));
  return operationsToColumns(
    sorted.map(({ process, effect, key, value, expected, status, compared, call, return: end }, i) => ({
      ...{ id: i + 1, process, client: process, node: -1, effect, key, value, status },
      ...(expected === undefined ? {} : { expected }),
      ...(compared === true ? { compared: true } : {}),
      callRank: rank.get(2 * i) as number,
      returnRank: rank.get(2 * i + 1) ?? Number.POSITIVE_INFINITY,
      callUs: call,
      returnUs: status === 'unknown' ? Number.POSITIVE_INFINITY : end,
    })) as Operation[],
  );
}

const EFFECTS: Readonly<Record<string, Operation['effect']>> = {
  ...{ w: 'write', r: 'read', c: 'cas', a: 'add', '+': 'append', '-': 'remove', g: 'generate' },
};

/**
 * Parses a shorthand of process, operation, key and value: `p w x 1`, `q r x nil`, `q r x [1,2]`,
 * `p c x 1 2` (cas from 1 to 2), `p a x 1` (add), `p - x 1` (remove), `p + x 1` (append), `p g x 7`
 * (generate). The suffix `?` marks an unknown outcome and `!` a failure. Operations are sequential
 * unless they have explicit times: `p w x 1 @3-7`.
 */
export function parseOperations(...texts: readonly string[]): TestOperation[] {
  return texts.map((text, i) => {
    const [operation = '', times] = text.split(' @');
    const mark = operation.at(-1);
    const [process = '', f = '', key = '', ...values] = operation.replace(/[?!]$/, '').trim().split(' ');
    const last = values.at(-1) ?? 'nil';
    const [call = 2 * i + 1, end = 2 * i + 2] = times?.split('-').map(Number) ?? [];
    return {
      ...{ process, effect: EFFECTS[f] as Operation['effect'], key, call, return: end },
      value: last === 'nil' ? null : last.startsWith('[') ? (last.slice(1, -1).match(/[^,]+/g) ?? []) : last,
      status: mark === '?' ? 'unknown' : mark === '!' ? 'fail' : 'ok',
      ...(f === 'c' ? { expected: values[0] as string } : {}),
    };
  });
}

/** Checks a history against a model. Data types are inferred unless `options.type` is given. */
export function checkModel(
  model: ConsistencyModel,
  history: readonly TestOperation[] | HistoryColumns,
  options: { steps?: number; bound?: number; type?: string } = {},
): Verdict {
  const columns = 'count' in history ? history : buildColumns(history);
  const type = options.type === undefined ? undefined : findDataType(options.type);
  const types = type === undefined ? inferTypes(columns) : columns.keys.map(() => type);
  const { steps = 1_000_000, bound } = options;
  return runToCompletion(
    model.check({ columns, types: types as readonly DataType[] }, { steps, ...(bound === undefined ? {} : { bound }) }),
  );
}

/** Returns a deterministic generator of integers in `[0, below)`. */
export function seededIntegers(seed: number): (below: number) => number {
  let counter = 0;
  return (below) => scaleToRange(hash32(seed, 0, 0, 0, counter++), 0, below - 1);
}
