import { describe, expect, it } from 'vitest';
import type { ConsistencyModel } from '../../src/checkers/model.ts';
import { monotonicReads } from '../../src/checkers/sessions/monotonic-reads.ts';
import { monotonicWrites } from '../../src/checkers/sessions/monotonic-writes.ts';
import { readYourWrites } from '../../src/checkers/sessions/read-your-writes.ts';
import { writesFollowReads } from '../../src/checkers/sessions/writes-follow-reads.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { selectRows } from '../../src/history/columns.ts';
import {
  buildColumns,
  checkModel,
  parseOperations,
  seededIntegers,
  type TestOperation,
} from './helpers/history-notation.ts';

const guarantees: readonly ConsistencyModel[] = [readYourWrites, monotonicReads, monotonicWrites, writesFollowReads];

/** The names of the guarantees that a history violates. */
const violated = (...texts: readonly string[]): readonly string[] =>
  guarantees.filter((model) => checkModel(model, parseOperations(...texts)).valid === false).map(({ name }) => name);

const summarize = (model: ConsistencyModel, ...texts: readonly string[]): unknown => {
  const { valid, witness, reason } = checkModel(model, parseOperations(...texts));
  return [valid, witness?.map((row) => row + 1), reason];
};

describe('each session guarantee', () => {
  it('can be violated independently of the others', () => {
    expect(violated('p w x 1', 'p r x nil')).toEqual(['read-your-writes']);
    expect(violated('q w x 1', 'p r x 1', 'p r x nil')).toEqual(['monotonic-reads']);
    expect(violated('p w x 1', 'p w y 2', 'q r y 2', 'q r x nil')).toEqual(['monotonic-writes']);
    expect(violated('q w x 1', 'p r x 1', 'p w y 2', 'r r y 2', 'r r x nil')).toEqual(['writes-follow-reads']);
  });

  it('lets two processes see concurrent writes in different orders', () => {
    expect(violated('p w x 1', 'q w x 2', 'r r x 1', 'r r x 2', 's r x 2', 's r x 1')).toEqual([]);
    // Real time does not order the writes either.
    expect(violated('p w x 1', 'q w x 2', 'r r x 2', 'r r x 1')).toEqual([]);
    expect(violated('p w x 1', 'q w x 2', 'r r x 1', 'r r x 2', 'r r x 1')).toEqual(['monotonic-reads']);
  });

  it('respects the write order within a process', () => {
    expect(violated('p w x 1', 'p w x 2', 'p r x 1')).toEqual(['read-your-writes']);
    expect(violated('p w x 1', 'p w x 2', 'q r x 2', 'q r x 1')).toEqual(['monotonic-reads', 'monotonic-writes']);
    expect(violated('p w x 1', 'q r x 1', 'q w x 2', 'r r x 2', 'r r x 1')).toEqual(['writes-follow-reads']);
    expect(violated('p w x 1', 'p w x 2', 'p w y 3', 'q r y 3', 'q r x 1')).toEqual(['monotonic-writes']);
    expect(violated('p w x 1', 'q w x 2', 'p r x 2', 'p w x 3', 'q r x 2')).toEqual([]);
  });

  it('takes a write that a process had read as older than its own next write', () => {
    expect(violated('q w x 4', 'p r x 4', 'p w x 5', 'p r x 4')).toEqual(['read-your-writes']);
    expect(violated('q w x 4', 'p w x 5', 'p r x 4')).toEqual([]);
    const twice = ['q w x 4', 'r w x 4', 'p r x 4', 'p w x 5', 'p r x 4'];
    expect(violated(...twice)).toEqual([]);
    expect(violated(...twice, 'p w x 6', 'p r x 4')).toEqual(['read-your-writes']);
  });

  it('tracks read dependencies across processes', () => {
    const chain = ['q w x 1', 's r x 1', 's w x 3', 'p r x 3', 'p w y 2', 't r y 2', 't w z 4', 'r r z 4'];
    expect(violated(...chain, 'r r x 1')).toEqual(['writes-follow-reads']);
    expect(violated(...chain, 'r r x nil')).toEqual(['writes-follow-reads']);
    expect(violated(...chain, 'r r x 3')).toEqual([]);
    expect(violated('q r x 1', 'q w y 1', 'p r y 1', 'p w x 1')).toEqual(['writes-follow-reads']);
  });

  it('tracks dependencies that lead back to the reader', () => {
    const round = ['q w x 1', 'i r x 1', 'i w y 2', 'j r y 2', 'j w z 3', 'i r z 3'];
    expect(violated(...round, 'i r x nil')).toEqual(['monotonic-reads', 'writes-follow-reads']);
    expect(violated(...round, 'i r x 1')).toEqual([]);
  });

  it('lets a write with an unknown outcome take effect at any later time', () => {
    expect(violated('p w x 1?', 'p w x 2', 'p w x 3', 'q r x 3', 'q r x 1', 'q r x 2')).toEqual([
      'monotonic-reads',
      'monotonic-writes',
    ]);
    expect(violated('p w x 1?', 'q r x 1', 'p2 w x 2', 'q r x 2')).toEqual([]);
    expect(violated('p w x 1', 'p w x 2?', 'q r x 2', 'q r x 1')).toEqual(['monotonic-reads', 'monotonic-writes']);
    expect(violated('p w x 1?', 'p w x 2', 'q r x 2', 'q r x 1')).toEqual([]);
    expect(violated('p w x 1?', 'p r x nil')).toEqual([]);
    expect(violated('p w x 1!', 'p r x nil')).toEqual([]);
  });

  it('treats a compare-and-set as a read and a write', () => {
    expect(violated('p w x 1', 'q c x 1 2', 'r r x 2', 'r r x 1')).toEqual(['writes-follow-reads']);
    expect(violated('p w x 1', 'q w x 2', 'q c x 1 3')).toEqual([]);
    expect(violated('q w x 2', 'p w x 1', 'p w x 3', 'p c x 1 4')).toEqual(['read-your-writes']);
  });

  it('is violated by reading an unwritten value or a later write of the same process', () => {
    const all = guarantees.map(({ name }) => name);
    expect(violated('p r x 1')).toEqual(all);
    expect(violated('p w x 1!', 'q r x 1')).toEqual(all);
    expect(violated('p r x 1', 'p w x 1')).toEqual(all);
    expect(violated('q r x 1', 'p w x 1')).toEqual([]);
  });

  it('considers every write of a value, and both deletes and the initial state for empty reads', () => {
    expect(violated('p w x 1', 'q w x 2', 'q w x 1', 'r r x 2', 'r r x 1')).toEqual([]);
    expect(violated('p w x 1', 'p w x 2', 'p w x nil', 'r r x 2', 'r r x nil')).toEqual([]);
    expect(violated('p w x nil', 'p w x 2', 'r r x 2', 'r r x nil')).toEqual(['monotonic-reads', 'monotonic-writes']);
    expect(violated('p w x 1', 'q w x 1', 'r r x 1', 's w x 2', 'r r x 2', 'r r x 1', 'r r x 2', 'r r x 1')).toEqual([
      'monotonic-reads',
    ]);
  });
});

describe('the explanation of a violation', () => {
  it('names the operations of the witness', () => {
    expect(summarize(readYourWrites, 'p w x 1', 'q w y 7', 'p r x nil')).toEqual([
      false,
      [1, 3],
      '#3 read no value although its own process had written 1 in #1',
    ]);
    expect(summarize(monotonicReads, 'p w x 1', 'q w x 2', 'r r x 1', 'r r x 2', 'r r x 1')).toEqual([
      false,
      [1, 2, 3, 4, 5],
      '#5 read 1 again, as #3 had, although #4 had read 2 in between',
    ]);
    expect(summarize(monotonicWrites, 'p w x 1', 'p w x 2', 'p w y 3', 'q r y 3', 'q r x 1')).toEqual([
      false,
      [1, 2, 3, 4, 5],
      '#5 read 1 and so missed #2, although #4 had seen #3, a later write by p',
    ]);
    expect(summarize(writesFollowReads, 'q w x 1', 'p r x 1', 'p w y 2', 's w z 9', 'r r y 2', 'r r x nil')).toEqual([
      false,
      [1, 2, 3, 5, 6],
      '#6 read no value after #5 had read 2, which was written after #2 had read the newer 1',
    ]);
    // The read of the other key is not needed to prove staleness.
    expect(
      summarize(writesFollowReads, 'q w x 1', 'p r x 1', 'p w x 2', 'p w y 3', 'i r y 3', 'i r x 2', 'i r x 1'),
    ).toEqual([false, [1, 2, 3, 6, 7], '#7 read 1 after #6 had read 2, which was written after #2 had read 1']);
    expect(summarize(monotonicReads, 'p w x 1', 'q r x 7')).toEqual([
      false,
      [2],
      '#2 read 7, which had not been written',
    ]);
  });
});

/**
 * Generates reads and writes by four processes on three keys. Values are unique if `repeat` is 0. A
 * read returns the latest value in at least `fresh` out of 8 cases.
 */
function randomHistory(
  next: (below: number) => number,
  operations: number,
  repeat: number,
  fresh: number,
): TestOperation[] {
  const written = [0, 1, 2].map(() => [] as string[]);
  return Array.from({ length: operations }, (_, i): TestOperation => {
    const key = next(3);
    const values = written[key] as string[];
    const write = next(2) === 0;
    const value = write
      ? String(repeat > 0 ? next(repeat) : i + 1)
      : (values[values.length - 1 - (next(8) < fresh ? 0 : next(Math.min(values.length, 4) + 1))] ?? null);
    const status = next(8) === 0 ? 'unknown' : next(12) === 0 && !write ? 'fail' : 'ok';
    if (write) values.push(value as string);
    return {
      process: `p${next(4)}`,
      effect: write ? 'write' : 'read',
      key: `k${key}`,
      value,
      status,
      call: 2 * i + 1,
      return: 2 * i + 2,
    };
  });
}

/**
 * Direct implementations of the definitions. Requires unique written values and operations in call
 * order.
 */
class SessionOracle {
  private readonly ops: readonly TestOperation[];

  constructor(ops: readonly TestOperation[]) {
    this.ops = ops;
  }

  source(read: number): number {
    const { key, value } = this.ops[read] as TestOperation;
    return this.ops.findIndex((op) => op.effect === 'write' && op.key === key && op.value === value);
  }

  private sessionOrder = (a: number, b: number): boolean => {
    const [first, second] = [this.ops[a], this.ops[b]];
    return a >= 0 && a < b && first?.process === second?.process && first?.status === 'ok';
  };

  private isRead(a: number): boolean {
    return this.ops[a]?.effect === 'read' && this.ops[a]?.status === 'ok';
  }

  private isWrite(a: number): boolean {
    return this.ops[a]?.effect === 'write' && this.ops[a]?.status !== 'fail';
  }

  private readonly all = (): number[] => [...this.ops.keys()];

  /** The transitive closure, as a reachability matrix. */
  private closure(before: (a: number, b: number) => boolean): boolean[][] {
    const reach = this.all().map((a) => this.all().map((b) => before(a, b)));
    for (const m of this.all())
      for (const a of this.all())
        if (reach[a]?.[m]) for (const b of this.all()) if (reach[m]?.[b]) (reach[a] as boolean[])[b] = true;
    return reach;
  }

  readYourWrites(): boolean {
    return this.all().every((r) => {
      if (!this.isRead(r)) return true;
      const s = this.source(r);
      const wasReadBy = (w: number): boolean =>
        this.all().some((e) => this.isRead(e) && this.source(e) === s && (e === w || this.sessionOrder(e, w)));
      return !this.all().some(
        (w) =>
          this.isWrite(w) &&
          this.ops[w]?.key === this.ops[r]?.key &&
          this.sessionOrder(w, r) &&
          (s < 0 || this.sessionOrder(s, w) || wasReadBy(w)),
      );
    });
  }

  /**
   * Violated if one process's read order and the per-process write order form a cycle of versions.
   */
  monotonicReads(): boolean {
    const cells = new Map(this.all().map((op) => [`${this.ops[op]?.process} ${this.ops[op]?.key}`, op]));
    return [...cells.values()].every((last) => {
      const reads = this.all().filter(
        (r) =>
          this.isRead(r) &&
          this.ops[r]?.process === this.ops[last]?.process &&
          this.ops[r]?.key === this.ops[last]?.key,
      );
      if (reads.some((r, i) => this.source(r) < 0 && reads.slice(0, i).some((earlier) => this.source(earlier) >= 0)))
        return false;
      const sources = reads.map((r) => this.source(r)).filter((s) => s >= 0);
      const reach = this.closure((a, b) => {
        if (a === b || this.ops[a]?.key !== this.ops[last]?.key || this.ops[b]?.key !== this.ops[a]?.key) return false;
        return (
          (this.isWrite(a) && this.isWrite(b) && this.sessionOrder(a, b)) ||
          sources.some((s, i) => s === a && sources.indexOf(b, i) > i)
        );
      });
      return sources.every((s) => reach[s]?.[s] !== true);
    });
  }

  monotonicWrites(): boolean {
    return this.respectsDependencies((a, b) => this.isWrite(a) && this.isWrite(b) && this.sessionOrder(a, b));
  }

  writesFollowReads(): boolean {
    return this.respectsDependencies(
      (a, b) =>
        this.isWrite(b) && this.all().some((r) => this.isRead(r) && this.source(r) === a && this.sessionOrder(r, b)),
    );
  }

  private respectsDependencies(direct: (a: number, b: number) => boolean): boolean {
    const before = this.closure(direct);
    if (this.all().some((w) => before[w]?.[w])) return false;
    const writesSameKey = (w: number, r: number): boolean => this.isWrite(w) && this.ops[w]?.key === this.ops[r]?.key;
    return this.all().every((r) => {
      if (!this.isRead(r)) return true;
      const u = this.source(r);
      const earlier = this.all().filter((e) => this.isRead(e) && this.sessionOrder(e, r) && this.source(e) >= 0);
      return !earlier.some((e) => {
        const v = this.source(e);
        if (u >= 0 && writesSameKey(v, r) && before[u]?.[v]) return true;
        return this.all().some((w) => writesSameKey(w, r) && before[w]?.[v] && (u < 0 || before[u]?.[w]));
      });
    });
  }
}

describe('long histories', () => {
  it('match the oracle and get witnesses that are themselves invalid', () => {
    const verdicts = new Map<string, number>();
    const next = seededIntegers(7);
    for (let i = 0; i < 220; i++) {
      // The later histories are longer and staler, to produce long dependency chains.
      const history = i < 120 ? randomHistory(next, 12 + next(18), 0, 1 + (i % 7)) : randomHistory(next, 36, 0, 3);
      const columns = buildColumns(history);
      const naive = new SessionOracle(history);
      for (const [model, expected] of [
        [readYourWrites, naive.readYourWrites()],
        [monotonicReads, naive.monotonicReads()],
        [monotonicWrites, naive.monotonicWrites()],
        [writesFollowReads, naive.writesFollowReads()],
      ] as const) {
        const { valid, witness } = checkModel(model, columns, { type: 'register' });
        expect([model.name, valid]).toEqual([model.name, expected]);
        verdicts.set(`${model.name} ${valid}`, (verdicts.get(`${model.name} ${valid}`) ?? 0) + 1);
        if (witness !== undefined)
          expect(checkModel(model, selectRows(columns, witness), { type: 'register' }).valid).toBe(false);
      }
    }
    expect(verdicts.size).toBe(8);
    expect(Math.min(...verdicts.values())).toBeGreaterThan(12);
  });

  it('with repeated values are decided within the budget or left undecided', () => {
    const verdicts = new Set<unknown>();
    const next = seededIntegers(3);
    for (let i = 0; i < 40; i++) {
      const columns = buildColumns(randomHistory(next, 30, 6, 1 + (i % 7)));
      for (const model of guarantees) {
        const { valid, witness } = checkModel(model, columns, { type: 'register' });
        verdicts.add(`${model.name} ${valid}`);
        if (witness !== undefined)
          expect(checkModel(model, selectRows(columns, witness), { type: 'register' }).valid).toBe(false);
        // With a tiny budget the checker may give up, but it must not reverse its verdict.
        const lowBudget = checkModel(model, columns, { type: 'register', steps: 1 }).valid;
        expect([valid, 'undecided']).toContain(lowBudget);
        verdicts.add(lowBudget);
      }
    }
    expect(verdicts).toContain('undecided');
    for (const { name } of guarantees) expect(verdicts).toContain(`${name} false`);
  });

  it('yield control while being checked', () => {
    const columns = buildColumns(randomHistory(seededIntegers(1), 40, 0, 8));
    for (const model of guarantees) {
      const checking = model.check({ columns, types: [] }, { steps: 1000 });
      expect(checking.next().done).toBe(false);
      expect(runToCompletion(checking).valid).not.toBe('undecided');
    }
  });
});

it('keys with string appends are skipped, and other keys are still checked', () => {
  const appended = 'p + y 1';
  expect(checkModel(readYourWrites, parseOperations('p w x 1', appended, 'p r x nil'), { type: 'kv' })).toMatchObject({
    valid: false,
    witness: [0, 2],
  });
  expect(checkModel(readYourWrites, parseOperations('p w x 1', appended, 'p r x 1'), { type: 'kv' })).toMatchObject({
    valid: 'undecided',
  });
  expect(checkModel(readYourWrites, parseOperations('p w x 1', 'p r x 1'), { type: 'kv' })).toMatchObject({
    valid: true,
  });
});
