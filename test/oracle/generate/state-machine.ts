import {
  ACQUIRE,
  ADD,
  APPEND,
  CAS,
  CAS_MISMATCH,
  DEQUEUE,
  ENQUEUE,
  FAIL,
  GENERATE,
  OK,
  READ,
  RELEASE,
  REMOVE,
  TXN,
  WRITE,
} from '../../../src/history/columns.ts';
import type { MicroOp, OpValue } from '../history.ts';
import type { Random } from '../random.ts';

export interface ObjectRequest {
  readonly process: number;
  readonly effect: number;
  readonly key: number;
  readonly nextValue: OpValue;
  readonly expected: OpValue;
  readonly micro: readonly MicroOp[];
}

export interface ObjectResponse {
  readonly status: number;
  readonly value: OpValue;
  readonly micro: readonly MicroOp[];
}

export type KeyValueStore = Map<number, OpValue>;

/** Executes a request as a correct object would, updating `store`. */
export function executeRequest(
  type: string,
  store: KeyValueStore,
  request: ObjectRequest,
  random: Random,
): ObjectResponse {
  if (request.effect === TXN)
    return { status: OK, value: null, micro: request.micro.map((item) => executeMicroOp(store, item)) };
  const { key, nextValue, expected, process } = request;
  const current = store.get(key) ?? null;
  const list = Array.isArray(current) ? (current as readonly string[]) : [];
  const respond = (after: OpValue, result: OpValue = nextValue, status: number = OK): ObjectResponse => {
    store.set(key, after);
    return { status, value: result, micro: [] };
  };
  if (type === 'bank') return executeBankRequest(current, request, respond);
  switch (request.effect) {
    case READ:
      return respond(current, type === 'set' ? shuffled(list, random) : (current ?? emptyReadResult(type, random)));
    case WRITE:
      return respond(nextValue);
    case CAS:
      return matchesExpected(type, current, expected)
        ? respond(nextValue)
        : respond(current, nextValue, random.chance(80) ? CAS_MISMATCH : FAIL);
    case APPEND:
      return type === 'kv' ? respond(`${current ?? ''}${nextValue}`) : respond([...list, nextValue as string]);
    case ADD:
      return type === 'counter'
        ? respond(String(Number(current ?? 0) + Number(nextValue)))
        : respond([...new Set([...list, nextValue as string])]);
    case REMOVE:
      return respond(list.filter((item) => item !== nextValue));
    case ENQUEUE:
      return respond([...list, nextValue as string]);
    case DEQUEUE:
      return respond(list.slice(1), list[0] ?? null);
    case ACQUIRE:
      return acquire(current as string | null, process, respond);
    case RELEASE:
      return release(current as string | null, process, respond);
    default:
      return request.effect === GENERATE ? respond(nextValue) : respond(null, null, FAIL);
  }
}

const matchesExpected = (type: string, current: OpValue, expected: OpValue): boolean =>
  (current ?? (type === 'kv' ? '' : null)) === expected;

/** Returns the result of reading a key that was never written. */
function emptyReadResult(type: string, random: Random): OpValue {
  if (type === 'kv') return '';
  if (type === 'counter') return random.chance(70) ? '0' : null;
  return type === 'list' ? (random.chance(50) ? [] : null) : null;
}

type Reply = (after: OpValue, result?: OpValue, status?: number) => ObjectResponse;

/** Each bank has three accounts and a total that depends on the key. Overdrafts are rejected. */
function executeBankRequest(
  current: OpValue,
  { effect, key, nextValue }: ObjectRequest,
  respond: Reply,
): ObjectResponse {
  const balances = ((current ?? [String(10 + key), '0', '0']) as readonly string[]).map(Number);
  if (effect === READ) return respond(current, balances.map(String));
  const [from = 0, to = 0, amount = 0] = (nextValue as readonly string[]).map(Number);
  if ((balances[from] as number) < amount) return respond(current, nextValue, FAIL);
  balances[from] = (balances[from] as number) - amount;
  balances[to] = (balances[to] as number) + amount;
  return respond(balances.map(String));
}

/** A lock's state is the string `holder token largest`, where the holder -1 means unlocked. */
function acquire(current: string | null, process: number, respond: Reply): ObjectResponse {
  const [holder = -1, , largest = 0] = (current ?? '-1 0 0').split(' ').map(Number);
  if (holder !== -1) return respond(current, null, FAIL);
  return respond(`${process} ${largest + 1} ${largest + 1}`, String(largest + 1));
}

function release(current: string | null, process: number, respond: Reply): ObjectResponse {
  const [holder = -1, token = 0, largest = 0] = (current ?? '-1 0 0').split(' ').map(Number);
  if (holder !== process) return respond(current, null, FAIL);
  return respond(`-1 0 ${largest}`, String(token));
}

function executeMicroOp(store: KeyValueStore, microOp: MicroOp): MicroOp {
  const current = store.get(microOp.key) ?? null;
  if (microOp.f === READ) return { ...microOp, value: current };
  if (microOp.f === WRITE) store.set(microOp.key, microOp.value);
  else store.set(microOp.key, [...((current ?? []) as readonly string[]), microOp.value as string]);
  return microOp;
}

export function shuffled<T>(list: readonly T[], random: Random): T[] {
  const rest = [...list];
  return list.map(() => rest.splice(random.below(rest.length), 1)[0] as T);
}
