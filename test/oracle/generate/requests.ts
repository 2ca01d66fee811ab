import {
  ACQUIRE,
  ADD,
  APPEND,
  CAS,
  DEQUEUE,
  ENQUEUE,
  GENERATE,
  READ,
  RELEASE,
  REMOVE,
  TRANSFER,
  TXN,
  WRITE,
} from '../../../src/history/columns.ts';
import type { MicroOp, OpValue } from '../history.ts';
import type { Random } from '../random.ts';
import type { ObjectRequest } from './state-machine.ts';

const SPARSE_VALUE_STRIDE = 5_000_011;

/** Generates random requests for one data type. */
export class RequestGenerator {
  private readonly type: string;
  private readonly random: Random;
  private readonly keys: number;
  private readonly appends: boolean;
  private readonly readPercent: number;
  private readonly values: readonly string[] | undefined;
  private readonly held = new Set<number>();
  private readonly removePercent: number;
  /**
   * Counters for generating unique values: one per key if `perKey`, otherwise only the first is
   * used.
   */
  private readonly valueCounters: number[];
  private readonly perKey: boolean;

  constructor(type: string, random: Random, keys: number, appends: boolean) {
    this.appends = appends;
    this.type = type;
    this.random = random;
    this.keys = keys;
    this.readPercent = random.pick([30, 50, 50, 65]);
    this.removePercent = random.pick([0, 0, 10, 30]);
    this.perKey = this.readPercent === 65;
    this.valueCounters = new Array<number>(keys).fill(0);
    // Some histories write unique values, and the rest reuse a small pool.
    this.values =
      type === 'ids' || random.chance(type === 'rw-register' || type === 'list-append' ? 75 : 50)
        ? undefined
        : random.pick(valuePools(type));
  }

  /** Generates a request. `forceRead` makes it a read, if the data type has one. */
  next(process: number, forceRead = false): ObjectRequest {
    const { random, type } = this;
    const key = random.below(this.keys);
    const base = { process, key, nextValue: null, expected: null, micro: [] };
    if (type === 'queue')
      return forceRead || this.shouldRead()
        ? { ...base, effect: DEQUEUE }
        : { ...base, effect: ENQUEUE, nextValue: this.nextValue(key) };
    if (type === 'ids') return { ...base, effect: GENERATE, nextValue: this.nextValue(0) };
    if (type === 'bank' && !forceRead && !this.shouldRead())
      return { ...base, effect: TRANSFER, nextValue: this.transfer() };
    if (type === 'lock') return { ...base, effect: this.lockEffect(process, key) };
    if (type === 'list-append' || type === 'rw-register')
      return { ...base, effect: TXN, micro: this.transaction(forceRead) };
    if (type === 'bank' || forceRead || this.shouldRead()) return { ...base, effect: READ };
    return { ...base, ...this.update(key) };
  }

  private shouldRead(): boolean {
    return this.random.chance(this.readPercent);
  }

  private update(key: number): { readonly effect: number; readonly nextValue: OpValue; readonly expected: OpValue } {
    const { type, random } = this;
    const removed = random.chance(this.removePercent);
    switch (type) {
      case 'counter':
        return { effect: ADD, nextValue: random.pick(['0', '1', '1', '2', '3', '-1']), expected: null };
      case 'set':
        return removed
          ? { effect: REMOVE, nextValue: this.pickKnownValue(key), expected: null }
          : { effect: ADD, nextValue: this.nextValue(key), expected: null };
      case 'list':
        return { effect: APPEND, nextValue: this.nextValue(key), expected: null };
      case 'register':
        return { effect: WRITE, nextValue: removed ? null : this.nextValue(key), expected: null };
    }
    const effect = random.pick(type === 'kv' && this.appends ? [WRITE, APPEND, APPEND, CAS] : [WRITE, WRITE, CAS]);
    const empty = type === 'kv' ? '' : null;
    const nextValue = removed && effect === WRITE ? empty : this.nextValue(key);
    return {
      effect,
      nextValue,
      expected: effect === CAS ? (random.chance(15) ? empty : this.pickKnownValue(key)) : null,
    };
  }

  private nextValue(key: number): string {
    if (this.values !== undefined) return this.random.pick(this.values);
    const counter = this.perKey ? key : 0;
    const n = (this.valueCounters[counter] as number) + 1;
    this.valueCounters[counter] = n;
    return this.formatValue(n);
  }

  /** Picks a value that has probably been written already. */
  pickKnownValue(key: number): string {
    if (this.values !== undefined) return this.random.pick(this.values);
    const last = this.valueCounters[this.perKey ? key : 0] as number;
    return this.formatValue(this.random.range(Math.min(1, last), last + (this.random.chance(10) ? 1 : 0)));
  }

  /**
   * Values are dense integers, sparse integers or a mix of integers and strings, to exercise the
   * checkers' different lookup paths.
   */
  private formatValue(n: number): string {
    if (this.type === 'kv') return `x${n}y`;
    if (this.type === 'bank') return String(n % 2 === 1 ? -n : n);
    if (this.removePercent === 10) return String(n * SPARSE_VALUE_STRIDE);
    return this.removePercent === 30 && n % 2 === 0 ? `v${n}` : String(n);
  }

  /** Returns a random [from, to, amount] over three accounts. */
  private transfer(): readonly string[] {
    return [this.random.below(3), this.random.below(3), this.random.range(1, 6)].map(String);
  }

  private lockEffect(process: number, key: number): number {
    const slot = process * 8 + key;
    // A process usually releases only a lock that it has tried to acquire.
    const holds = this.held.has(slot);
    const release = holds ? this.random.chance(85) : this.random.chance(5);
    if (release) this.held.delete(slot);
    else this.held.add(slot);
    return release ? RELEASE : ACQUIRE;
  }

  private transaction(forceRead: boolean): readonly MicroOp[] {
    const { random, type } = this;
    const size = random.pick([1, 1, 2, 2, 2, 3, 4]);
    return Array.from({ length: size }, () => {
      const key = random.below(this.keys);
      if (forceRead || this.shouldRead()) return { f: READ, key, value: null };
      return { f: type === 'list-append' ? APPEND : WRITE, key, value: this.nextValue(key) };
    });
  }
}

function valuePools(type: string): readonly (readonly string[])[] {
  if (type === 'kv')
    return [
      ['a', 'b'],
      ['a', 'ab', 'b'],
      ['x1y', 'x2y'],
    ];
  return [
    ['1', '2'],
    ['1', '2', '3'],
  ];
}
