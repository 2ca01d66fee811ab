import type { MachineId, OpId } from '../../core/ids.ts';
import { sampleStream } from '../../core/random.ts';
import { clipInput } from '../../core/text.ts';
import type { BootInput, Input, Output, PeerMessage, Realm, Reply, Verb } from './types.ts';

export type Handlers = Partial<Record<Verb | 'onMessage', (...args: readonly unknown[]) => unknown>>;

/** Where a node's effects and errors go. */
export interface RuntimeHost {
  readonly realm: Realm;
  emit(output: Output): void;
  fail(error: unknown): void;
}

/** As in `setTimeout`. */
const MAX_DELAY_MS = 0x7fffffff;

const ignore = (): void => {};

/**
 * Implements the API (chapters/reference/labs.md) for one start of one node, and passes inputs to the
 * learner's handlers. A call with an effect emits an output, and any result comes as a later input: `flush()`
 * emits `flush` with a new id, and the input `flushed` with that id resolves its promise.
 *
 * The code has its own realm, with its own `Array` and `Promise`, so objects for it are made by `realm`.
 * `realm.attempt(work, onValue, onError)` calls the code, and awaits its result if that is a promise.
 */
export class NodeRuntime {
  /** The engine sets them once the file's top level has run. */
  handlers: Handlers = {};
  private readonly host: RuntimeHost;
  private readonly nodes: readonly string[];
  private readonly seed: number;
  /** The disk as the code sees it, flushed or not: JSON by key. */
  private readonly stored: Map<string, string>;
  private readonly timers = new Map<number, () => void>();
  private readonly flushes = new Map<number, () => void>();
  /** The open `ask` calls, by id. Each takes an answer, and returns true if it was the last one needed. */
  private readonly asks = new Map<string, (from: MachineId, answer: string) => boolean>();
  /** Timers, flushes and asks share this counter. */
  private lastId = 0;
  private randomCount = 0;

  constructor(host: RuntimeHost, { nodes, seed, disk }: BootInput) {
    this.host = host;
    this.nodes = nodes;
    this.seed = seed;
    this.stored = new Map(disk);
  }

  /** Returns false if the input has certainly run no code and resolved no promise. */
  deliver(input: Exclude<Input, BootInput>): boolean {
    if (input.kind === 'message') return this.receive(input.from, input.message);
    if (input.kind === 'request') this.serve(input.call, input.verb, input.args);
    else if (input.kind === 'timer') this.timers.get(input.id)?.();
    else {
      this.flushes.get(input.id)?.();
      this.flushes.delete(input.id);
    }
    return true;
  }

  private serve(call: OpId, verb: Verb, args: readonly unknown[]): void {
    const { realm, emit, fail } = this.host;
    const handler = this.handlers[verb];
    realm.attempt(
      () => handler?.(...args),
      (value) => emit({ kind: 'reply', call, verb, value: toReplyValue(verb, value) }),
      (error) =>
        error instanceof realm.Refused ? emit({ kind: 'refusal', call, reason: String(error.message) }) : fail(error),
    );
  }

  private receive(from: MachineId, message: PeerMessage): boolean {
    const { realm, emit, fail } = this.host;
    const { onMessage } = this.handlers;
    if (message.kind === 'answer') return this.asks.get(message.id)?.(from, message.body) ?? false;
    if (onMessage === undefined)
      fail(new TypeError('a message arrived, but the file has no function onMessage(message, from)'));
    else {
      const answer = (value: unknown): void => {
        if (message.kind !== 'ask') return;
        const body = toJson(value, 'onMessage');
        emit({ kind: 'send', to: from, message: { kind: 'answer', id: message.id, body } });
      };
      realm.attempt(() => onMessage(realm.parseJson(message.body), this.nodes[from]), answer, fail);
    }
    return true;
  }

  send(to: unknown, message: unknown): void {
    const body = toJson(message);
    for (const node of this.findNodes(to)) this.host.emit({ kind: 'send', to: node, message: { kind: 'send', body } });
  }

  /** Sends a message, and resolves with the first `count` answers, by default all of them. */
  ask(to: unknown, message: unknown, count: unknown): Promise<unknown[]> {
    const { realm, emit } = this.host;
    const of = this.findNodes(to);
    const need = count ?? of.length;
    if (typeof need !== 'number' || !Number.isInteger(need) || need < 0 || need > of.length)
      throw new RangeError(
        `ask cannot get ${describeValue(need)} answers from ${of.length === 1 ? '1 node' : `${of.length} nodes`}`,
      );
    // The seed keeps a late answer from being taken for one to an `ask` after a restart.
    const id = `${this.seed}.${++this.lastId}`;
    const body = toJson(message);
    for (const node of of) emit({ kind: 'send', to: node, message: { kind: 'ask', id, body } });
    return realm.createPromise((resolve) => {
      const answers = realm.toArray<unknown>([]);
      let have: readonly MachineId[] = [];
      const settleIfComplete = (): boolean => {
        // For `why`: the node waits for `need` answers from the nodes `of`, and has those of the nodes `have`.
        emit({ kind: 'wait', body, need, of, have });
        if (have.length < need) return false;
        this.asks.delete(id);
        resolve(answers);
        return true;
      };
      this.asks.set(id, (from, answer) => {
        have = [...have, from];
        answers.push(realm.parseJson(answer));
        return settleIfComplete();
      });
      // An `ask` that needs no answer is complete already.
      settleIfComplete();
    });
  }

  private findNodes(to: unknown): readonly MachineId[] {
    return (Array.isArray(to) ? [...to] : [to]).map((name) => {
      const node = this.nodes.indexOf(name);
      if (node < 0)
        throw new RangeError(`there is no node ${describeValue(name)}; the nodes are ${this.nodes.join(', ')}`);
      return node;
    });
  }

  get(key: unknown): unknown {
    const json = this.stored.get(String(key));
    return json === undefined ? undefined : this.host.realm.parseJson(json);
  }

  set(key: unknown, value: unknown): void {
    const record = [String(key), toJson(value)] as const;
    if (this.stored.get(record[0]) === record[1]) return;
    this.stored.set(...record);
    this.host.emit({ kind: 'write', record });
  }

  keys(): string[] {
    return this.host.realm.toArray([...this.stored.keys()]);
  }

  flush(): Promise<void> {
    const id = ++this.lastId;
    this.host.emit({ kind: 'flush', id });
    return this.host.realm.createPromise((resolve) => this.flushes.set(id, resolve));
  }

  startTimer(callback: unknown, delay: unknown, args: readonly unknown[], repeats: boolean): number {
    if (typeof callback !== 'function') throw new TypeError(`a timer needs a function, not ${describeValue(callback)}`);
    const { realm, emit, fail } = this.host;
    const id = ++this.lastId;
    const timer = {
      kind: 'timer',
      id,
      ms: Math.min(MAX_DELAY_MS, Math.max(1, Math.round(Number(delay)) || 1)),
      repeats,
    } as const;
    this.timers.set(id, () => {
      if (repeats) emit(timer);
      else this.timers.delete(id);
      realm.attempt(() => callback(...args), ignore, fail);
    });
    emit(timer);
    return id;
  }

  stopTimer(id: unknown): void {
    if (typeof id === 'number' && this.timers.delete(id)) this.host.emit({ kind: 'cancel', id });
  }

  random(): number {
    return sampleStream(this.seed, this.randomCount++) / 0x1_0000_0000;
  }
}

function toReplyValue(verb: Verb, value: unknown): Reply['value'] {
  if (verb === 'cas') {
    if (typeof value === 'boolean') return value;
    throw new TypeError(`cas must return true or false, not ${describeValue(value)}`);
  }
  if (verb !== 'read' || value === undefined || value === null) return null;
  if (typeof value === 'string' || Number.isFinite(value)) return value as string | number;
  throw new TypeError(`read must return a string, a number or nothing, not ${describeValue(value)}`);
}

const classOf = (value: unknown): string => Object.prototype.toString.call(value).slice('[object '.length, -1);

/** An error about a handler's result has no line number, so it names the handler, `returnedBy`. */
function toJson(value: unknown, returnedBy?: keyof Handlers): string {
  // These classes would silently turn into an empty object.
  const rejectLossy = (field: string, part: unknown): unknown => {
    if (!['Map', 'Set', 'Promise'].includes(classOf(part))) return part;
    const remedy = classOf(part) === 'Promise' ? 'await it first' : 'use a plain object or an array';
    const place = field === '' ? '' : ` in the field ${describeValue(field)}`;
    const origin = returnedBy === undefined ? '' : `, returned by ${returnedBy},`;
    throw new TypeError(`a ${classOf(part)}${place}${origin} cannot be sent or stored; ${remedy}`);
  };
  const json = JSON.stringify(value) ?? 'null';
  // Only a text with an empty object needs the slower check.
  return json.includes('{}') ? JSON.stringify(value, rejectLossy) : json;
}

/** The text of a value for `console.log`. */
export function formatValue(value: unknown): string {
  if (typeof value !== 'object' || value === null || classOf(value) === 'Error') return String(value);
  const expand = (_: string, part: unknown): unknown =>
    ['Map', 'Set'].includes(classOf(part)) ? [...(part as Iterable<unknown>)] : part;
  try {
    return JSON.stringify(value, expand);
  } catch {
    return `[${classOf(value)}]`;
  }
}

const describeValue = (value: unknown): string =>
  clipInput(typeof value === 'string' ? JSON.stringify(value) : formatValue(value));
