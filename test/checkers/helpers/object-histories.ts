import type { HistoryColumns } from '../../../src/history/columns.ts';
import type { Operation, OperationEffect } from '../../../src/history/operation.ts';
import { operationsToColumns } from '../../../src/history/operations-to-columns.ts';

export const OBJECT_TYPES = ['counter', 'set', 'list', 'queue', 'lock'] as const;
export type ObjectType = (typeof OBJECT_TYPES)[number] | 'register' | 'cas-register';

/** A deterministic pseudorandom number generator. */
export class SeededRandom {
  private state: number;

  constructor(seed: number) {
    this.state = (seed * 0x9e3779b9) | 0;
  }

  /** A random integer in `[0, limit)`. */
  below(limit: number): number {
    this.state = (this.state + 0x6d2b79f5) | 0;
    let t = Math.imul(this.state ^ (this.state >>> 15), 1 | this.state);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return ((t ^ (t >>> 14)) >>> 0) % limit;
  }

  chance(percent: number): boolean {
    return this.below(100) < percent;
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.below(choices.length)] as T;
  }
}

/** A uniform representation of the state of every data type. */
export type ObjectState = readonly (string | null)[];

export const emptyState = (type: string): ObjectState =>
  type === 'counter' ? ['0'] : type === 'lock' ? [null, null, null] : type.endsWith('register') ? [null] : [];

/**
 * The sequential specification of each type. Returns the next state, or undefined if the
 * operation's result is impossible. The result of an operation with an unknown outcome is
 * unconstrained.
 */
export function applyOperation(type: string, op: Operation, state: ObjectState): ObjectState | undefined {
  const known = op.status !== 'unknown';
  const value = Array.isArray(op.value) ? null : op.value === null ? null : String(op.value);
  switch (op.effect) {
    case 'read': {
      const read = Array.isArray(op.value) ? op.value : [];
      if (type === 'list') return arraysEqual(read, state) ? state : undefined;
      if (type === 'set') return arraysEqual([...read].sort(), [...state].sort()) ? state : undefined;
      return (value ?? (type === 'counter' ? '0' : null)) === state[0] ? state : undefined;
    }
    case 'write':
      return [value];
    case 'cas':
      if (op.status === 'fail') return op.expected === state[0] ? undefined : state;
      return op.expected === state[0] ? [value] : known ? undefined : state;
    case 'add':
      if (type === 'counter') return [String(Number(state[0]) + Number(value))];
      return state.includes(value) ? state : [...state, value];
    case 'remove':
      return state.filter((item) => item !== value);
    case 'append':
    case 'enqueue':
      return [...state, value];
    case 'dequeue':
      if (!known) return state.slice(1);
      return value === (state[0] ?? null) ? state.slice(1) : undefined;
    case 'acquire': {
      const token = known ? value : null;
      if (state[0] !== null || (token !== null && state[2] !== null && Number(token) <= Number(state[2])))
        return undefined;
      return [op.process, token, token ?? (state[2] as string | null)];
    }
    case 'release':
      if (state[0] !== op.process || (value !== null && state[1] !== null && value !== state[1])) return undefined;
      return [null, null, state[2] as string | null];
    default:
      return undefined;
  }
}

function arraysEqual(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.length === b.length && a.every((item, i) => item === b[i]);
}

const isRelevant = (op: Operation): boolean =>
  (op.status !== 'fail' || op.compared === true) && !(op.effect === 'read' && op.status === 'unknown');

/**
 * A brute-force oracle: tries every order that respects `before`, with any subset of the operations
 * whose outcome is unknown.
 */
export function hasLegalOrder(
  type: (key: string) => string,
  operations: readonly Operation[],
  before: (a: Operation, b: Operation) => boolean,
): boolean {
  const search = (remaining: readonly Operation[], states: Readonly<Record<string, ObjectState>>): boolean => {
    if (remaining.every((op) => op.status === 'unknown')) return true;
    return remaining.some((op) => {
      if (remaining.some((other) => other !== op && other.status !== 'unknown' && before(other, op))) return false;
      const after = applyOperation(type(op.key), op, states[op.key] ?? emptyState(type(op.key)));
      return (
        after !== undefined &&
        search(
          remaining.filter((other) => other !== op),
          { ...states, [op.key]: after },
        )
      );
    });
  };
  return search(operations.filter(isRelevant), {});
}

export const precedesInRealTime = (a: Operation, b: Operation): boolean => a.returnRank < b.callRank;
export const precedesInSession = (a: Operation, b: Operation): boolean =>
  a.process === b.process && a.callRank < b.callRank;

/**
 * True if `order` contains every completed operation once, respects `before` and satisfies the
 * specification.
 */
export function isLegalOrder(
  type: (key: string) => string,
  operations: readonly Operation[],
  order: readonly number[],
  before: (a: Operation, b: Operation) => boolean,
): boolean {
  const ordered = order.map((row) => operations[row] as Operation);
  const states: Record<string, ObjectState> = {};
  if (new Set(order).size !== order.length) return false;
  if (operations.some((op, row) => isRelevant(op) && op.status !== 'unknown' && !order.includes(row))) return false;
  return ordered.every((op, at) => {
    const after = applyOperation(type(op.key), op, states[op.key] ?? emptyState(type(op.key)));
    if (after !== undefined) states[op.key] = after;
    return (
      isRelevant(op) &&
      after !== undefined &&
      !ordered.slice(at + 1).some((later) => later.status !== 'unknown' && before(later, op))
    );
  });
}

export interface ObjectHistoryOptions {
  readonly operations: number;
  readonly processes: number;
  readonly keys: number;
  /** The percentage of operations with an unknown outcome. */
  readonly unknown: number;
  /** The percentage chance of each of up to two corrupted results. */
  readonly mutated: number;
  /** The number of distinct values, or 0 to make every value unique. */
  readonly values: number;
  /**
   * The percentage of histories that are reinterleaved, preserving only the order within each
   * process.
   */
  readonly reordered?: number;
  /** Overrides the percentage of reads. */
  readonly reading?: number;
  /** If true, counters are only incremented by 1. Combined with `reading`, sets only grow. */
  readonly plain?: boolean;
}

/** Simulates concurrent processes on correct objects, and then may corrupt some results. */
export function generateObjectHistory(
  types: readonly string[],
  random: SeededRandom,
  options: ObjectHistoryOptions,
): Operation[] {
  const done: Operation[] = [];
  const open = new Map<string, { op: MutableOperation; at: 'called' | 'happened' }>();
  const states: Record<string, ObjectState> = {};
  const serial = Array.from({ length: options.processes }, () => 0);
  const typeOf = (key: string): string => types[Number(key.slice(1))] as string;
  let rank = 0;
  let fresh = 0;
  const value = (): string => String(options.values === 0 ? ++fresh : 1 + random.below(options.values));
  while (done.length < options.operations || open.size > 0) {
    const client = random.below(options.processes);
    const process = `p${client}#${serial[client]}`;
    const pending = open.get(process);
    if (pending === undefined) {
      if (done.length >= options.operations) continue;
      const key = `k${random.below(options.keys)}`;
      const op = randomInvocation(typeOf(key), process, key, ++rank, random, value, options);
      op.id = done.push(op);
      open.set(process, { op, at: 'called' });
    } else if (pending.at === 'called') {
      if (random.chance(50))
        pending.at = execute(pending.op, typeOf(pending.op.key), states, random, options, () => ++fresh);
    } else if (random.chance(50)) {
      open.delete(process);
      if (pending.op.status !== 'unknown') pending.op.returnRank = ++rank;
      if (pending.op.status === 'unknown') serial[client] = (serial[client] as number) + 1;
    }
  }
  for (let n = random.below(3); n > 0 && random.chance(options.mutated); n--) mutate(done, random, typeOf);
  if (random.chance(options.reordered ?? 0)) shuffleInterleaving(done, random);
  return done.map((op) => ({ ...op, callUs: op.callRank, returnUs: op.returnRank }));
}

type MutableOperation = { -readonly [K in keyof Operation]: Operation[K] };

function randomInvocation(
  type: string,
  process: string,
  key: string,
  callRank: number,
  random: SeededRandom,
  value: () => string,
  options: ObjectHistoryOptions,
): MutableOperation {
  const effectsByType: Record<string, readonly OperationEffect[]> = {
    counter: ['add', 'add', 'read'],
    set: ['add', 'add', 'remove', 'read', 'read'],
    list: ['append', 'append', 'read'],
    queue: ['enqueue', 'enqueue', 'dequeue', 'dequeue'],
    lock: ['acquire', 'release'],
    register: ['write', 'read'],
    'cas-register': ['write', 'read', 'cas'],
  };
  const choices = effectsByType[type] as readonly OperationEffect[];
  const hasReadRate = options.reading !== undefined && choices.includes('read');
  const change = options.plain === true ? choices.filter((item) => item !== 'read' && item !== 'remove') : choices;
  const effect = hasReadRate
    ? random.chance(options.reading ?? 0)
      ? 'read'
      : random.pick(change)
    : random.pick(choices);
  const takesNoValue = ['read', 'dequeue', 'acquire', 'release'].includes(effect);
  return {
    ...{
      id: 0 as Operation['id'],
      process,
      client: process,
      node: -1 as Operation['node'],
      effect,
      key,
      status: 'ok',
      callUs: 0,
      returnUs: 0,
    },
    value: takesNoValue
      ? null
      : type !== 'counter'
        ? value()
        : options.plain === true
          ? '1'
          : random.chance(30)
            ? `-${value()}`
            : value(),
    ...(effect === 'cas' ? { expected: value() } : {}),
    callRank,
    returnRank: Number.POSITIVE_INFINITY,
  };
}

/** Applies an operation at its linearization point, or fails it if the specification forbids it. */
function execute(
  op: MutableOperation,
  type: string,
  states: Record<string, ObjectState>,
  random: SeededRandom,
  options: ObjectHistoryOptions,
  token: () => number,
): 'called' | 'happened' {
  const state = states[op.key] ?? emptyState(type);
  const unknown = random.chance(options.unknown);
  if (unknown) op.status = 'unknown';
  if (op.effect === 'read') op.value = type === 'set' || type === 'list' ? (state as string[]) : (state[0] ?? null);
  if (op.effect === 'dequeue' && !unknown) op.value = state[0] ?? null;
  if (op.effect === 'acquire' && !unknown && random.chance(70)) op.value = String(token());
  if (op.effect === 'release' && random.chance(50)) op.value = state[1] ?? null;
  const after = applyOperation(type, op, state);
  if (after === undefined) {
    // An acquire may block until the lock is free.
    if (op.effect === 'acquire' && random.chance(60)) {
      op.status = 'ok';
      op.value = null;
      return 'called';
    }
    op.status = unknown ? 'unknown' : 'fail';
    if (op.effect === 'cas' && !unknown && random.chance(50)) op.compared = true;
    if (op.effect === 'acquire') op.value = null;
  } else if (!unknown || random.chance(60)) states[op.key] = after;
  return 'happened';
}

function mutate(all: Operation[], random: SeededRandom, typeOf: (key: string) => string): void {
  const op = random.pick(all) as MutableOperation;
  const type = typeOf(op.key);
  if (op.effect === 'read' && (type === 'set' || type === 'list')) {
    const elements = [...(Array.isArray(op.value) ? op.value : [])];
    if (random.chance(50)) elements.splice(random.below(elements.length + 1), 1);
    else elements.splice(random.below(elements.length + 1), 0, String(1 + random.below(4)));
    op.value = elements;
  } else if (op.effect === 'read' || op.effect === 'dequeue' || op.effect === 'acquire') {
    op.value = op.effect !== 'read' && random.chance(30) ? null : String(1 + random.below(5));
  } else if (op.status === 'ok' && random.chance(40)) op.status = 'fail';
  else if (op.status === 'fail') {
    op.status = 'ok';
    delete op.compared;
  }
}

/** Randomly reinterleaves the events, preserving the order within each process. */
function shuffleInterleaving(all: MutableOperation[], random: SeededRandom): void {
  const events = all.flatMap((op) => [
    { op, call: true, rank: op.callRank },
    ...(op.status === 'unknown' ? [] : [{ op, call: false, rank: op.returnRank }]),
  ]);
  const queues = new Map<string, typeof events>();
  for (const event of events.sort((a, b) => a.rank - b.rank))
    queues.set(event.op.process, [...(queues.get(event.op.process) ?? []), event]);
  for (let rank = 1; queues.size > 0; rank++) {
    const process = random.pick([...queues.keys()]);
    const [event, ...rest] = queues.get(process) ?? [];
    if (event?.call === true) event.op.callRank = rank;
    else if (event !== undefined) event.op.returnRank = rank;
    if (rest.length === 0) queues.delete(process);
    else queues.set(process, rest);
  }
  all.sort((a, b) => a.callRank - b.callRank);
}

export const columnsOfHistory = (operations: readonly Operation[]): HistoryColumns => operationsToColumns(operations);
