import {
  ACQUIRE,
  ADD,
  APPEND,
  CAS,
  DEQUEUE,
  ENQUEUE,
  GENERATE,
  OTHER,
  READ,
  RELEASE,
  REMOVE,
  TRANSFER,
  TXN,
  WRITE,
} from './columns.ts';

/** The operation that dequeues until the queue is empty and returns all the elements. */
export const DRAIN_OPERATION = 'drain';

/** The operation names accepted in histories, without a leading colon. */
const EFFECT_BY_NAME: ReadonlyMap<string, number> = new Map([
  ...['read', 'r', 'get'].map((name) => [name, READ] as const),
  ...['write', 'w', 'set', 'put', 'delete'].map((name) => [name, WRITE] as const),
  ['cas', CAS],
  ['append', APPEND],
  ...['add', 'inc', 'incr', 'increment', 'dec', 'decr', 'decrement'].map((name) => [name, ADD] as const),
  // Maelstrom's broadcast workload is checked as a grow-only set of messages.
  ['broadcast', ADD],
  ['remove', REMOVE],
  ['enqueue', ENQUEUE],
  ...['dequeue', DRAIN_OPERATION].map((name) => [name, DEQUEUE] as const),
  ...['acquire', 'lock'].map((name) => [name, ACQUIRE] as const),
  ...['release', 'unlock'].map((name) => [name, RELEASE] as const),
  ['generate', GENERATE],
  ['transfer', TRANSFER],
  ...['txn', 'transaction'].map((name) => [name, TXN] as const),
]);

/**
 * Maps an operation name such as `get` or `put` to its type code, or to `OTHER` if the name is not
 * recognized.
 */
export function operationEffectOf(name: string): number {
  return EFFECT_BY_NAME.get(name) ?? OTHER;
}

/** Returns 1 for an increment, -1 for a decrement and 0 for any other operation. */
export function counterSignOf(name: string): number {
  return name.startsWith('dec') ? -1 : name.startsWith('inc') ? 1 : 0;
}

/**
 * Maps the name of a read, write or append inside a transaction to its type code. Returns undefined
 * for any other name.
 */
export function microOpEffectOf(name: string): number | undefined {
  const effect = EFFECT_BY_NAME.get(name);
  return effect === READ || effect === WRITE || effect === APPEND ? effect : undefined;
}

/**
 * True if a successful operation takes its value from the completion rather than the invocation.
 */
export function takesValueFromCompletion(effect: number): boolean {
  return effect === READ || effect === DEQUEUE || effect === GENERATE || effect === ACQUIRE;
}

/** True if an operation's successful completion carries its result. A read without a value returned nil. */
export function completionHasResult(effect: number, hasValue: boolean): boolean {
  return (takesValueFromCompletion(effect) || effect === RELEASE) && (hasValue || effect === READ);
}

/**
 * True if the fast-path parser can handle this operation, because its value is stored without any
 * conversion.
 */
export function supportsFastPathParsing(name: string): boolean {
  const effect = operationEffectOf(name);
  return (
    effect !== OTHER && effect !== TXN && counterSignOf(name) === 0 && name !== 'delete' && name !== DRAIN_OPERATION
  );
}

/** True if an operation is meaningless without a value. `delete`, `inc` and `dec` imply theirs. */
export function requiresValueArgument(effect: number, name = ''): boolean {
  if (effect === WRITE) return name !== 'delete';
  if (effect === ADD) return counterSignOf(name) === 0;
  return effect === CAS || effect === APPEND || effect === REMOVE || effect === ENQUEUE || effect === TXN;
}

/** True if a successful operation always has a result. */
export function alwaysReturnsResult(effect: number): boolean {
  return takesValueFromCompletion(effect) && effect !== ACQUIRE;
}
