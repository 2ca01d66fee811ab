import { OK, READ, WRITE } from '../../../src/history/columns.ts';
import type { History, Op, OpValue } from '../history.ts';
import type { Random } from '../random.ts';
import type { HistoryLimits } from './history.ts';
import { mutateHistory } from './mutate-history.ts';
import { RequestGenerator } from './requests.ts';

/** Whether the data type is a register, through which processes can pass values along. */
export const supportsCausalChain = (type: string): boolean => ['register', 'cas-register', 'kv'].includes(type);

/**
 * Generates a non-overlapping history in which each process reads the latest write, then either
 * writes or reads possibly older values. This creates transitive causal dependencies, which are
 * rare in purely random histories.
 */
export function generateCausalChain(type: string, random: Random, size: HistoryLimits): History {
  const ops: Op[] = [];
  const emptyValue = type === 'kv' ? '' : null;
  const add = (process: number, effect: number, key: number, value: OpValue): void => {
    const call = 2 * ops.length + 1;
    const base = { id: ops.length + 1, process, key, value, expected: null, micro: [] };
    ops.push({ ...base, effect, status: OK, call, ret: call + 1 });
  };
  const written: { readonly key: number; readonly value: OpValue }[] = [];
  const write = (process: number, key: number): void => {
    const value = type === 'kv' ? `x${written.length + 1}y` : String(written.length + 1);
    written.push({ key, value });
    add(process, WRITE, key, value);
  };
  for (
    let process = random.below(size.processes);
    ops.length < size.operations;
    process = (process + 1) % size.processes
  ) {
    const last = written.at(-1);
    if (last !== undefined) add(process, READ, last.key, last.value);
    const isWriter = last === undefined || random.chance(50);
    // A reading process reads the same key repeatedly.
    const readKey = random.below(2);
    for (let remaining = random.range(1, 4); remaining > 0 && ops.length < size.operations; remaining--) {
      const key = isWriter ? random.below(2) : readKey;
      if (isWriter) write(process, key);
      else
        add(
          process,
          READ,
          key,
          random.pick([emptyValue, ...written.filter((entry) => entry.key === key).map(({ value }) => value)]),
        );
    }
  }
  const history = { type, ops: ops.slice(0, size.operations), knownValid: false };
  return mutateHistory(history, random, random.pick([0, 0, 0, 1, 2]), new RequestGenerator(type, random, 2, false));
}
