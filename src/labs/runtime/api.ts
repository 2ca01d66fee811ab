import { formatValue, type NodeRuntime, type RuntimeHost } from './node-runtime.ts';

/**
 * The functions that a solution can use, by name. They are made once for all nodes, and act on the
 * node that is running.
 */
export function createApi(
  { realm, emit, fail }: RuntimeHost,
  running: () => NodeRuntime,
): Readonly<Record<string, unknown>> {
  const log = (...values: readonly unknown[]): void => emit({ kind: 'log', text: values.map(formatValue).join(' ') });
  const stopTimer = (id: unknown): void => running().stopTimer(id);
  const disk = {
    get: (key: unknown) => running().get(key),
    set: (key: unknown, value: unknown) => running().set(key, value),
    keys: () => running().keys(),
    flush: () => running().flush(),
  };
  const api = {
    send: (to: unknown, message: unknown) => running().send(to, message),
    ask: (to: unknown, message: unknown, count: unknown) => running().ask(to, message, count),
    disk,
    Refused: realm.Refused,
    sleep: (ms: unknown) => realm.createPromise((resolve) => running().startTimer(resolve, ms, [], false)),
    setTimeout: (callback: unknown, ms: unknown, ...args: readonly unknown[]) =>
      running().startTimer(callback, ms, args, false),
    setInterval: (callback: unknown, ms: unknown, ...args: readonly unknown[]) =>
      running().startTimer(callback, ms, args, true),
    clearTimeout: stopTimer,
    clearInterval: stopTimer,
    console: { log, info: log, warn: log, error: log, debug: log },
    structuredClone: (value: unknown) => cloneInRealm(realm, value, new Map()),
    queueMicrotask: (callback: () => unknown) =>
      realm.attempt(() => realm.createPromise((resolve) => resolve(undefined)), callback, fail),
  };

  for (const member of [...Object.values(api), ...Object.values(disk), log]) Object.freeze(member);
  return api;
}

/**
 * The built-in `structuredClone` would return objects of another realm, which fail `instanceof`.
 * `copies` holds the objects copied so far, so that cycles and shared parts are kept.
 */
function cloneInRealm(realm: RuntimeHost['realm'], value: unknown, copies: Map<unknown, unknown>): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (copies.has(value)) return copies.get(value);

  const globals = realm.globals as { Map: MapConstructor; Set: SetConstructor; Date: DateConstructor };
  const clone = (part: unknown): unknown => cloneInRealm(realm, part, copies);
  if (value instanceof globals.Date) return new globals.Date(value.getTime());

  if (value instanceof globals.Map) {
    const map = new globals.Map();
    copies.set(value, map);
    for (const [key, part] of value) map.set(clone(key), clone(part));
    return map;
  }

  if (value instanceof globals.Set) {
    const set = new globals.Set();
    copies.set(value, set);
    for (const part of value) set.add(clone(part));
    return set;
  }

  const copy = realm.parseJson(Array.isArray(value) ? '[]' : '{}') as object;
  copies.set(value, copy);
  for (const [key, part] of Object.entries(value)) Reflect.set(copy, key, clone(part));
  return copy;
}
