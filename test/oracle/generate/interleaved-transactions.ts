import { APPEND, FAIL, NEVER, OK, READ, TXN, UNKNOWN, WRITE } from '../../../src/history/columns.ts';
import { type History, type MicroOp, normalizeRanks, type Op } from '../history.ts';
import type { Random } from '../random.ts';
import type { HistoryLimits } from './history.ts';

/**
 * Generates transactions with no common order: each key orders its writes independently, and reads
 * may see any version. This produces the cycles that distinguish isolation levels, which are rare
 * in mutated serial histories.
 */
export function generateInterleavedTransactions(
  type: string,
  random: Random,
  size: HistoryLimits,
  skewPercent: number,
): History {
  const lists = type === 'list-append';
  // A few transactions that each read one key and then write others often show write skew.
  const skewed = random.chance(skewPercent);
  const keys = skewed ? size.keys : random.range(1, size.keys);
  const repeats = random.chance(20);
  const disorder = skewed ? 1 : random.pick([1, 10, 10]);
  let written = 0;
  const plans = Array.from({ length: skewed ? random.range(2, 4) : size.operations }, (_, t) =>
    Array.from({ length: skewed ? random.range(2, 3) : random.range(1, 4) }, (_, i): MicroOp => {
      const key = skewed ? (t + (i === 0 ? 0 : random.range(1, 2))) % keys : random.below(keys);
      if (skewed ? i === 0 : random.chance(50)) return { f: READ, key, value: null };
      return { f: lists ? APPEND : WRITE, key, value: String(repeats ? random.range(1, 3) : ++written) };
    }),
  );
  const writes = plans
    .flatMap((plan, t) =>
      plan.filter(({ f }) => f !== READ).map((write) => ({ write, t, at: t + random.below(disorder) })),
    )
    .sort((a, b) => a.at - b.at);
  const ops = plans.map((plan, t): Op => {
    const status = random.chance(90) ? OK : random.pick([FAIL, UNKNOWN]);
    const horizons = Array.from({ length: keys }, () => t - random.below(3) + random.below(2 * disorder - 1));
    const micro = plan.map((microOp, i): MicroOp => {
      if (microOp.f !== READ || status !== OK) return microOp;
      const visible = writes.filter(
        (entry) =>
          entry.write.key === microOp.key &&
          (entry.t === t ? plan.indexOf(entry.write) < i : entry.at < (horizons[microOp.key] as number)),
      );
      const values = visible.map(({ write }) => write.value as string);
      return { ...microOp, value: lists ? values : (values.at(-1) ?? null) };
    });
    const [call, ret] = [2 * t + 1, status === UNKNOWN ? NEVER : 2 * t + 2];
    return {
      id: t + 1,
      process: random.below(size.processes),
      effect: TXN,
      status,
      key: 0,
      value: null,
      expected: null,
      call,
      ret,
      micro,
    };
  });
  return { type, ops: normalizeRanks(ops), knownValid: false };
}
