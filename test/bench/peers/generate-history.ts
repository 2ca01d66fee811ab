/**
 * Parameters of a generated register history. Each client is sequential and each operation takes
 * effect between its call and return, so the history is linearizable unless `stale` is set.
 *
 * The output is JSON Lines in invocation order:
 * `{"p":process,"k":key,"f":"w"|"r","v":value|null,"c":callRank,"r":returnRank|null}`.
 */
export interface RegisterWorkload {
  readonly operations: number;
  readonly clients: number;
  readonly keys: number;
  readonly seed: number;
  /** If set, writes reuse the values 0 to `values - 1`. Otherwise every written value is unique. */
  readonly values?: number;
  /** The fraction of operations with an unknown outcome. */
  readonly unknown?: number;
  /** The fraction of compare-and-set operations. Requires `values`. */
  readonly cas?: number;
  /** Injects one stale read halfway through the history. */
  readonly stale?: boolean;
}

interface Op {
  readonly process: number;
  readonly key: number;
  readonly call: number;
  readonly ret: number;
  readonly linearizedAt: number;
  f: 'r' | 'w' | 'cas';
  value: number | null;
  expected: number;
  /** `ok`, `unknown`, or `fail` for a compare-and-set that did not match. */
  outcome: string;
}

/** Returns a deterministic generator of numbers in [0, 1) (mulberry32). */
export function seededRandom(seed: number): () => number {
  let state = seed | 0;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let t = Math.imul(state ^ (state >>> 15), 1 | state);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return ((t ^ (t >>> 14)) >>> 0) / 4294967296;
  };
}

export function generateRegisterHistory(workload: RegisterWorkload): Buffer {
  const ops = scheduleOperations(workload);
  computeResults(ops, workload);
  if (workload.stale === true) injectStaleRead(ops);
  return toJsonLines(ops);
}

/**
 * Simulates closed-loop clients, which invoke an operation, wait for its response and pause
 * briefly.
 */
function scheduleOperations({ operations, clients, keys, seed, values, cas = 0, unknown = 0 }: RegisterWorkload): Op[] {
  const next = seededRandom(seed);
  const exp = (mean: number): number => -mean * Math.log(1 - next());
  const at = Float64Array.from({ length: clients }, () => exp(0.05));
  const process = Int32Array.from({ length: clients }, (_, i) => i);
  let lastProcess = clients;
  const ops: Op[] = [];
  for (let i = 0; i < operations; i++) {
    let client = 0;
    for (let c = 1; c < clients; c++) if ((at[c] as number) < (at[client] as number)) client = c;
    const call = at[client] as number;
    const ret = call + 0.05 + exp(1);
    const kind = next();
    const f = kind < 0.5 ? 'r' : kind < 0.5 + cas ? 'cas' : 'w';
    const key = Math.floor(next() * keys);
    const isUnknown = next() < unknown;
    const roll = isUnknown ? next() : 1;
    // An operation with an unknown outcome may take effect on time, late or never.
    const linearizedAt =
      roll < 0.4 ? Number.POSITIVE_INFINITY : call + (ret - call) * next() + (roll < 0.8 || !isUnknown ? 0 : exp(5));
    const value = values === undefined ? i + 1 : Math.floor(next() * values);
    const expected = values === undefined ? 0 : Math.floor(next() * values);
    ops.push({
      process: process[client] as number,
      key,
      call,
      ret,
      linearizedAt,
      f,
      value,
      expected,
      outcome: isUnknown ? 'unknown' : 'ok',
    });
    if (isUnknown) process[client] = lastProcess++;
    at[client] = ret + exp(0.05);
  }
  return ops.sort((a, b) => a.call - b.call);
}

/** Computes each operation's result by executing them in linearization order. */
function computeResults(ops: readonly Op[], { keys }: RegisterWorkload): void {
  const registers = new Array<number | null>(keys).fill(null);
  for (const op of [...ops].sort((a, b) => a.linearizedAt - b.linearizedAt)) {
    if (op.linearizedAt === Number.POSITIVE_INFINITY) continue;
    if (op.f === 'r') op.value = registers[op.key] ?? null;
    else if (op.f === 'w' || registers[op.key] === op.expected) registers[op.key] = op.value;
    else if (op.outcome === 'ok') op.outcome = 'fail';
  }
}

function injectStaleRead(ops: readonly Op[]): void {
  for (let i = ops.length >> 1; i < ops.length; i++) {
    const read = ops[i] as Op;
    if (read.f !== 'r' || read.outcome !== 'ok') continue;
    const before = (op: Op, rank: number): boolean =>
      op.key === read.key && op.f === 'w' && op.outcome === 'ok' && op.ret < rank;
    const overwriter = ops.slice(0, i).findLast((op) => before(op, read.call));
    const old =
      overwriter && ops.slice(0, i).findLast((op) => before(op, overwriter.call) && op.value !== overwriter.value);
    if (old === undefined) continue;
    read.value = old.value;
    return;
  }
}

function toJsonLines(ops: readonly Op[]): Buffer {
  const isUnknown = (op: Op): boolean => op.outcome === 'unknown';
  const times = ops.flatMap((op, i) =>
    isUnknown(op) ? [[op.call, i, 0] as const] : [[op.call, i, 0] as const, [op.ret, i, 1] as const],
  );
  times.sort((a, b) => a[0] - b[0]);
  const [call, ret] = [new Int32Array(ops.length), new Int32Array(ops.length)];
  times.forEach(([, i, end], rank) => {
    (end === 0 ? call : ret)[i] = rank + 1;
  });
  const lines = ops.map(({ process, key, f, value, expected, outcome }, i) => {
    const json = f === 'cas' ? `[${expected},${value}]` : f === 'r' && outcome === 'unknown' ? null : value;
    const status = outcome === 'fail' ? ',"status":"fail","compared":true' : '';
    return `{"p":${process},"k":${key},"f":"${f}","v":${json},"c":${call[i]},"r":${ret[i] === 0 ? null : ret[i]}${status}}\n`;
  });
  return Buffer.concat(encodeInChunks(lines));
}

/** Encodes the lines in chunks, to avoid copying a single string of 100 MB. */
function encodeInChunks(lines: readonly string[]): Buffer[] {
  const out: Buffer[] = [];
  for (let i = 0; i < lines.length; i += 65_536) out.push(Buffer.from(lines.slice(i, i + 65_536).join('')));
  return out;
}
