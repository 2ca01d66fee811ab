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
    structuredClone: (value: unknown) => cloneInRealm(value, new Map()),
    queueMicrotask: (callback: () => unknown) =>
      realm.attempt(() => realm.createPromise((resolve) => resolve(undefined)), callback, fail),
  };

  /** The built-in `structuredClone` would return objects of another realm, which fail `instanceof`. */
  function cloneInRealm(value: unknown, copies: Map<unknown, unknown>): unknown {
    if (typeof value !== 'object' || value === null) return value;
    if (copies.has(value)) return copies.get(value);
    const {
      Map: RealmMap,
      Set: RealmSet,
      Date: RealmDate,
    } = realm.globals as { Map: MapConstructor; Set: SetConstructor; Date: DateConstructor };
    if (value instanceof RealmDate) return new RealmDate(value.getTime());
    const clone = (part: unknown): unknown => cloneInRealm(part, copies);
    const copy =
      value instanceof RealmMap
        ? new RealmMap()
        : value instanceof RealmSet
          ? new RealmSet()
          : realm.parseJson(Array.isArray(value) ? '[]' : '{}');
    copies.set(value, copy);
    if (copy instanceof RealmMap)
      for (const [key, part] of value as Map<unknown, unknown>) copy.set(clone(key), clone(part));
    else if (copy instanceof RealmSet) for (const part of value as Set<unknown>) copy.add(clone(part));
    else for (const [key, part] of Object.entries(value)) Reflect.set(copy as object, key, clone(part));
    return copy;
  }

  for (const member of [...Object.values(api), ...Object.values(disk), log]) Object.freeze(member);
  return api;
}
