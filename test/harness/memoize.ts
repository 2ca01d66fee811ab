/**
 * Computes a result once per key. Tests that need the same expensive result each ask for it, so that
 * none depends on another having run.
 */
export function memoize<Key, Result>(compute: (key: Key) => Result): (key: Key) => Result {
  const results = new Map<Key, Result>();
  return (key) => {
    if (!results.has(key)) results.set(key, compute(key));
    return results.get(key) as Result;
  };
}
