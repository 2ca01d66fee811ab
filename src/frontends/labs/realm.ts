import type { Realm, RealmHost } from '../../labs/runtime/types.ts';

/**
 * Makes a new realm deterministic, and returns the parts that must be created inside it: a promise
 * callback runs on the microtask queue of the realm that defined it. A realm is the separate set of
 * globals in which a learner's code runs.
 *
 * It also finds unhandled rejections, as when the code calls an async function that throws, and does not
 * await it. Promises are passed to `track`, which notes their rejection. Awaiting one, or calling its
 * `then`, marks it as handled. After each step, `takeUnhandled` returns the errors of the unmarked ones.
 *
 * The sandbox evaluates this function's source, so it must not refer to anything outside itself.
 */
export function prepareRealm(host: RealmHost): Realm {
  const HANDLED = Symbol('handled');
  type Tracked = Promise<unknown> & { [HANDLED]?: true };
  const { Promise: RealmPromise, JSON: json } = globalThis;
  const { then } = RealmPromise.prototype;
  /** The tracked promises that were rejected since the last `takeUnhandled`, with their errors. */
  let rejected: (readonly [Tracked, unknown])[] = [];

  /** True during `callWithoutHandling`, when a lookup of a promise's constructor does not mean an `await`. */
  let isObserving = false;

  /** Calls a built-in function without counting that as handling a promise. */
  function callWithoutHandling(
    method: (...args: never[]) => unknown,
    receiver: unknown,
    args: readonly unknown[],
  ): unknown {
    const wasObserving = isObserving;
    isObserving = true;
    try {
      return Reflect.apply(method, receiver, args);
    } finally {
      isObserving = wasObserving;
    }
  }

  function track<T>(value: T): T {
    if (value instanceof RealmPromise)
      callWithoutHandling(then, value, [undefined, (error: unknown) => rejected.push([value, error])]);
    return value;
  }

  function markHandled<T>(value: T): T {
    if (value instanceof RealmPromise && Object.isExtensible(value)) (value as Tracked)[HANDLED] = true;
    return value;
  }

  /** Tracks the promises that built-in methods return. Older versions of Node.js lack some of them. */
  function trackMethods(owner: object, names: readonly string[]): void {
    for (const name of names.filter((each) => each in owner)) {
      const method = Reflect.get(owner, name);
      Reflect.set(owner, name, function (this: unknown, ...args: unknown[]) {
        // `Promise.resolve(p)` looks up the constructor of p, but does not handle it.
        const result = name === 'resolve' ? callWithoutHandling(method, this, args) : method.apply(this, args);
        track(name === 'withResolvers' ? result.promise : result);
        return result;
      });
    }
  }

  // Every `await` looks up its promise's constructor, including those implied by `for await` and `yield`.
  Reflect.defineProperty(RealmPromise.prototype, 'constructor', {
    get(this: Tracked) {
      if (!isObserving) markHandled(this);
      return RealmPromise;
    },
  });
  // `catch`, `finally`, `Promise.all` and returning a promise all go through `then`.
  Reflect.set(RealmPromise.prototype, 'then', function (this: Tracked, ...callbacks: Parameters<typeof then>) {
    return track(then.apply(markHandled(this), callbacks));
  });
  trackMethods(RealmPromise, ['all', 'allSettled', 'any', 'race', 'reject', 'resolve', 'try', 'withResolvers']);
  trackMethods(Array, ['fromAsync']);
  trackMethods(Object.getPrototypeOf(async function* () {}).prototype, ['next', 'return', 'throw']);
  trackMethods(Reflect.get(globalThis, 'AsyncDisposableStack')?.prototype ?? {}, ['disposeAsync']);
  trackMethods(Reflect, ['construct']);

  // One call of `Array.from` or `fill` could exhaust the heap, which ends the whole process.
  const { from, prototype } = Array;
  const { fill } = prototype;
  const limited = <T>(items: T): T => {
    if (((items as Partial<ArrayLike<unknown>>)?.length ?? 0) <= 5_000_000) return items;
    throw new RangeError('an array of more than 5 million elements needs too much memory');
  };
  Reflect.set(Array, 'from', function (this: unknown, items: unknown, ...rest: unknown[]) {
    return Reflect.apply(from, this, [limited(items), ...rest]);
  });
  Reflect.set(prototype, 'fill', function (this: unknown[], ...args: Parameters<typeof fill>) {
    return fill.apply(limited(this), args);
  });

  Math.random = () => host.random();
  class Refused extends Error {
    override name = 'Refused';
  }

  // These can block, or depend on the machine or its garbage collector.
  const hidden = [
    'Atomics',
    'FinalizationRegistry',
    'Intl',
    'SharedArrayBuffer',
    'Temporal',
    'WeakRef',
    'WebAssembly',
    'console',
  ];
  for (const name of hidden) Reflect.deleteProperty(globalThis, name);

  // The engine passes the globals to the code as parameters, and supplies its own `globalThis`. Strict mode
  // forbids a parameter named `eval`.
  const names = Object.getOwnPropertyNames(globalThis).filter(
    (name) => !['eval', 'globalThis', 'undefined'].includes(name),
  );
  const globals = Object.fromEntries(names.map((name) => [name, Reflect.get(globalThis, name)]));
  // All nodes and runs share the built-in objects, so nothing may be stored in them. A frozen
  // prototype would also forbid an instance to have its own `name` or `toString`.
  for (const value of [...Object.values(globals), Refused]) {
    Object.freeze(value);
    Object.preventExtensions(value.prototype);
  }

  return {
    globals,
    Refused: Refused as unknown as ErrorConstructor,
    parseJson: json.parse,
    toArray: (items) => [...items],
    createPromise: (executor) => new RealmPromise(executor),
    attempt(work, onValue, onError) {
      const finish = (value: unknown): void => {
        try {
          onValue(value);
        } catch (error) {
          onError(error);
        }
      };
      try {
        const result = work();
        if (result instanceof RealmPromise) then.call(markHandled(result), finish, (error) => onError(error));
        else finish(result);
      } catch (error) {
        onError(error);
      }
    },
    track,
    takeUnhandled() {
      if (rejected.length === 0) return rejected;
      const errors = rejected.flatMap(([promise, error]) => (promise[HANDLED] ? [] : [error]));
      rejected = [];
      return errors;
    },
  };
}
