import fc from 'fast-check';
import type { Operation } from '../../../src/history/operation.ts';

interface SessionHistoryOptions {
  readonly maxOperations: number;
  readonly keys?: number;
  readonly processes?: number;
  /** If true, written values are unique. A read may still return a value that was never written. */
  readonly distinct?: boolean;
  /** If true, reads are twice as frequent and only two values are used. */
  readonly readsOften?: boolean;
}

/**
 * Generates register histories in call order, with reads, writes, deletes and compare-and-sets of
 * every status. Read results are sampled from the written values, so about half of the histories
 * are plausible. Processes are sequential and continue after an unknown outcome.
 */
export function anySessionHistory({
  maxOperations,
  keys = 2,
  processes = 3,
  distinct = false,
  readsOften = false,
}: SessionHistoryOptions): fc.Arbitrary<readonly Operation[]> {
  const reads = readsOften ? 4 : 2;
  const anyStep = fc.record({
    process: fc.nat({ max: processes - 1 }),
    effect: fc.oneof(
      { weight: reads, arbitrary: fc.constant('read' as const) },
      { weight: 2, arbitrary: fc.constant('write' as const) },
      { weight: 1, arbitrary: fc.constant('cas' as const) },
    ),
    key: fc.nat({ max: keys - 1 }),
    value: fc.nat({ max: readsOften ? 1 : 3 }),
    seen: fc.nat({ max: 20 }),
    status: fc.constantFrom('ok', 'ok', 'ok', 'ok', 'ok', 'unknown', 'fail'),
    length: fc.integer({ min: 1, max: 6 }),
  });
  return fc.array(anyStep, { maxLength: maxOperations, size: 'max' }).map((list) => {
    const free = Array.from({ length: processes }, () => 0);
    const events: { readonly i: number; readonly at: number; readonly end: boolean }[] = [];
    list.forEach(({ process, length }, i) => {
      const at = Math.max(i, free[process] as number);
      free[process] = at + length;
      events.push({ i, at, end: false }, { i, at: at + length, end: true });
    });
    events.sort((a, b) => a.at - b.at || Number(b.end) - Number(a.end) || a.i - b.i);
    const calls = Array.from({ length: list.length }, () => 0);
    const ends = Array.from({ length: list.length }, () => 0);
    events.forEach(({ i, end }, position) => {
      (end ? ends : calls)[i] = position + 1;
    });
    const written = (i: number): string | null => {
      const { value } = list[i] as { readonly value: number };
      if (distinct) return `v${i}`;
      return value === 3 ? null : `v${value}`;
    };
    const values = (key: number): (string | null)[] =>
      list.flatMap((op, i) => (op.key === key && op.effect !== 'read' ? [written(i)] : [])).concat([null]);
    const history = list.map(({ process, effect, key, seen, status }, i): Operation => {
      const possible = values(key);
      const found = seen === 20 ? 'air' : (possible[seen % possible.length] as string | null);
      const callRank = calls[i] as number;
      const returnRank = status === 'unknown' ? Number.POSITIVE_INFINITY : (ends[i] as number);
      return {
        id: 0,
        process: `p${process}`,
        client: `p${process}`,
        node: -1,
        effect,
        key: `k${key}`,
        value: effect === 'read' ? found : written(i),
        ...(effect === 'cas' ? { expected: found ?? 'v0' } : {}),
        status: status as Operation['status'],
        callRank,
        returnRank,
        callUs: callRank,
        returnUs: returnRank,
      };
    });
    return history.toSorted((a, b) => a.callRank - b.callRank).map((op, i) => ({ ...op, id: i + 1 }));
  });
}

/**
 * A write with its causal past and a Lamport timestamp, in which the process number breaks ties.
 */
interface ReplicatedWrite {
  readonly key: number;
  readonly value: string | null;
  readonly past: readonly ReplicatedWrite[];
  readonly time: number;
}

/**
 * Generates histories of processes with one replica each. Before each operation, the replica
 * receives some missing writes, in any order or in causal order. A read returns the last write
 * received or the one with the highest timestamp, and one read may be stale. Many of these
 * histories satisfy some models but not others.
 */
export function anyReplicatedHistory(
  maxOperations: number,
  processes: number,
  keys: number,
): fc.Arbitrary<readonly Operation[]> {
  const anyStep = fc.record({
    process: fc.nat({ max: processes - 1 }),
    key: fc.nat({ max: keys - 1 }),
    effect: fc.constantFrom(...(['read', 'read', 'read', 'write', 'write', 'cas'] as const)),
    takes: fc.array(fc.nat({ max: 9 }), { maxLength: 2, size: 'max' }),
    unknown: fc.nat({ max: 11 }),
    deletes: fc.nat({ max: 9 }),
    late: fc.nat({ max: 4 }),
  });
  const anyStaleRead = fc.tuple(fc.nat({ max: maxOperations - 1 }), fc.nat({ max: 9 }));
  return fc
    .tuple(fc.array(anyStep, { maxLength: maxOperations, size: 'max' }), fc.boolean(), fc.boolean(), anyStaleRead)
    .map(([list, causalDelivery, lastWriteWins, [staleIndex, staleDepth]]) => {
      const written: ReplicatedWrite[] = [];
      const replicas = Array.from({ length: processes }, () => new Set<ReplicatedWrite>());
      return list.map(({ process, key, effect, takes, unknown, deletes, late }, i): Operation => {
        const replica = replicas[process] as Set<ReplicatedWrite>;
        for (const nth of takes) {
          const missing = written.filter(
            (write) => !replica.has(write) && (!causalDelivery || write.past.every((cause) => replica.has(cause))),
          );
          const taken = missing[nth % Math.max(1, missing.length)];
          if (taken !== undefined) replica.add(taken);
        }
        const seen = [...replica].filter((write) => write.key === key);
        // One read may return an older write.
        const last = (lastWriteWins ? seen.toSorted((a, b) => a.time - b.time) : seen).at(
          i === staleIndex ? -1 - (staleDepth % 3) : -1,
        );
        const found = last?.value ?? null;
        const value = effect === 'read' ? found : deletes === 0 && effect === 'write' ? null : `v${i}`;
        const compares = effect === 'cas' && found !== null;
        if (effect !== 'read') {
          const past = [...replica];
          const write = {
            key,
            value,
            past,
            time: 10 + 10 * late + process + Math.max(0, ...past.map(({ time }) => time - (time % 10))),
          };
          written.push(write);
          replica.add(write);
        }
        const isUnknown = unknown === 0;
        const [callRank, returnRank] = [2 * i + 1, isUnknown ? Number.POSITIVE_INFINITY : 2 * i + 2];
        return {
          ...{ id: i + 1, process: `p${process}`, client: `p${process}`, node: -1, key: `k${key}`, value },
          ...{ effect: effect === 'cas' && !compares ? 'write' : effect, ...(compares ? { expected: found } : {}) },
          ...{ status: isUnknown ? 'unknown' : 'ok', callRank, returnRank, callUs: callRank, returnUs: returnRank },
        };
      });
    });
}

/**
 * Enumerates the histories in which one process writes z, x, z or x, z, x, and another then writes
 * x and reads three times.
 */
export function* allTwoProcessHistories(): Generator<readonly Operation[]> {
  const KEYS = ['z', 'x'] as const;
  for (const pattern of [2, 5]) {
    const writes = [0, 1, 2].map((i) => ({ key: KEYS[(pattern >> i) & 1] as string, value: `p${i}` }));
    const possible = KEYS.flatMap((key) => [
      ...writes.filter((write) => write.key === key),
      ...(key === 'x' ? [{ key, value: 'q' }] : []),
      { key, value: null },
    ]);
    for (const first of possible)
      for (const second of possible)
        for (const third of possible)
          yield [
            ...writes.map((write) => ({ process: 'p', effect: 'write' as const, ...write })),
            { process: 'q', effect: 'write' as const, key: 'x', value: 'q' },
            ...[first, second, third].map((read) => ({ process: 'q', effect: 'read' as const, ...read })),
          ].map(({ process, effect, key, value }, i) => {
            const [callRank, returnRank] = [2 * i + 1, 2 * i + 2];
            const times = { callRank, returnRank, callUs: callRank, returnUs: returnRank };
            return { id: i + 1, process, client: process, node: -1, effect, key, value, status: 'ok', ...times };
          });
  }
}
