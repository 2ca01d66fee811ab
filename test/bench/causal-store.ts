import { hash32 } from '../../src/core/random.ts';

/**
 * A synthetic history in columns, with one row per operation in invocation order. The value 0 means
 * "no value".
 */
export interface StoreHistory {
  readonly count: number;
  readonly process: Int32Array;
  readonly key: Int32Array;
  readonly write: Uint8Array;
  readonly value: Int32Array;
}

/**
 * Simulates a store that provides causal convergence and nothing stronger. Each session has its own
 * replica, which applies local writes at once and remote writes in a common order, up to `lag`
 * operations late. The higher Lamport timestamp wins, so a write that was invoked later often
 * loses. With a lag of 0, each key behaves as a single register.
 */
export function simulateCausalStore(
  operations: number,
  sessions: number,
  keys: number,
  lag: number,
  seed: number,
): StoreHistory {
  const process = new Int32Array(operations);
  const key = new Int32Array(operations);
  const write = new Uint8Array(operations);
  const value = new Int32Array(operations);
  const lamport = new Int32Array(operations);
  const clock = new Int32Array(sessions);
  const appliedUpTo = new Int32Array(sessions);
  /** For each replica and key, the 1-based index of the winning write. */
  const winner = new Int32Array(sessions * keys);
  const wins = (a: number, b: number): boolean =>
    b === 0 ||
    (lamport[a - 1] as number) > (lamport[b - 1] as number) ||
    (lamport[a - 1] === lamport[b - 1] && (process[a - 1] as number) > (process[b - 1] as number));
  const applyWrite = (session: number, i: number): void => {
    const at = session * keys + (key[i] as number);
    if (wins(i + 1, winner[at] as number)) winner[at] = i + 1;
    clock[session] = Math.max(clock[session] as number, lamport[i] as number);
  };
  for (let i = 0; i < operations; i++) {
    const session = hash32(seed, 1, i, 0, 0) % sessions;
    process[i] = session;
    key[i] = hash32(seed, 2, i, 0, 0) % keys;
    write[i] = hash32(seed, 3, i, 0, 0) & 1;
    const until = i - (lag === 0 ? 0 : hash32(seed, 4, session, i >> 8, 0) % lag);
    for (; (appliedUpTo[session] as number) < until; appliedUpTo[session] = (appliedUpTo[session] as number) + 1) {
      const other = appliedUpTo[session] as number;
      if (write[other] === 1 && process[other] !== session) applyWrite(session, other);
    }
    if (write[i] === 1) {
      lamport[i] = (clock[session] as number) + 1;
      value[i] = i + 1;
      applyWrite(session, i);
    } else {
      value[i] = winner[session * keys + (key[i] as number)] as number;
    }
  }
  return { count: operations, process, key, write, value };
}

/** Serialises a history as JSON Lines. Each operation returns before the next is invoked. */
export function toJsonLines({ count, process, key, write, value }: StoreHistory): Uint8Array {
  const lines: string[] = [];
  for (let i = 0; i < count; i++) {
    const json = value[i] === 0 ? 'null' : value[i];
    lines.push(
      `{"p":${process[i]},"k":${key[i]},"f":"${write[i] === 1 ? 'w' : 'r'}","v":${json},"c":${2 * i + 1},"r":${2 * i + 2}}\n`,
    );
  }
  return Buffer.from(lines.join(''));
}

/**
 * Serialises a history in the input format of Plume and AWDIT: `r(key,value,session,transaction)`,
 * where 0 is the initial value.
 */
export function toPlumeFormat({ count, process, key, write, value }: StoreHistory): string {
  const lines: string[] = [];
  for (let i = 0; i < count; i++)
    lines.push(`${write[i] === 1 ? 'w' : 'r'}(${key[i]},${value[i]},${process[i]},${i})\n`);
  return lines.join('');
}
