import fc from 'fast-check';

// Random SQL scripts in which some increments have an unknown outcome, and a judge that tries every serial order of
// their operations. It imports nothing from `src`.

const anyKey = fc.constantFrom('x', 'x', 'x', 'y');
const anyValue = fc.constantFrom(0, 1, 2, 3);
const anyAdd = fc.tuple(anyKey, fc.constantFrom(1, 1, 1, 2, -1)).map(([key, amount]) => `add ${key} ${amount}`);
const anyRead = anyKey.map((key) => `read ${key}`);
const anyStatement = fc.oneof(
  anyAdd,
  anyRead,
  fc.tuple(anyKey, anyValue).map(([key, value]) => `set ${key} ${value}`),
  fc.tuple(anyKey, fc.oneof(anyValue, fc.constant('none')), anyValue).map((words) => `cas ${words.join(' ')}`),
  anyKey.map((key) => `delete ${key}`),
);

/** The increment is applied at once, some time later, or never. */
const anyUnknownAdd = fc
  .tuple(fc.constantFrom('delay a -> bo 5s', 'delay a -> bo 5s', 'delay bo -> a 2s', 'delay bo -> a 1h'), anyAdd)
  .map(([fault, add]) => `${fault}; bo: ${add} timeout=1s`);

const anyStep = fc.oneof(
  { weight: 3, arbitrary: anyStatement },
  { weight: 3, arbitrary: anyUnknownAdd },
  { weight: 4, arbitrary: fc.tuple(anyRead, fc.constantFrom('a', 'c')).map(([read, node]) => `${read}@${node}`) },
  { weight: 1, arbitrary: fc.tuple(anyStatement, anyStatement).map((both) => `begin; ${both.join('; ')}; commit`) },
  { weight: 1, arbitrary: fc.constant('begin; read x; read y; commit') },
  { weight: 1, arbitrary: fc.constant('wait 3s') },
);

/** The replica c misses the writes of the second part. Each unknown increment has a client of its own. */
export const anyScript = fc
  .tuple(
    fc.constantFrom('postgresql', 'mysql'),
    fc.array(anyStatement, { maxLength: 2 }),
    fc.array(anyStep, { minLength: 4, maxLength: 8 }),
  )
  .map(([system, before, after]) => {
    const steps = after.map((step, i) =>
      step.includes('bo:') ? `bo: read z; ${step}`.replaceAll('bo', `bo${i}`) : step,
    );
    return [`use ${system} a b c; begin; read z; commit`, ...before, 'settle; partition c', ...steps].join('; ');
  });

/**
 * The rows after an operation, or undefined if it would have had another result. A row has its value, and the latest call
 * of the unknown increments that it includes. Unless `seesFuture`, no operation sees one that began after it had ended.
 */
function apply(rows, operation, seesFuture) {
  const after = { ...rows };
  for (const { effect, key, value, expected = null, compared, sum } of operation.parts ?? [operation]) {
    const { text: found = null, since = 0 } = after[key] ?? {};
    const text = value === null ? null : String(value);
    if (effect !== 'write' && !seesFuture && since > operation.returnRank) return undefined;
    if (effect === 'read' && text !== found) return undefined;
    if (effect === 'cas' && (found === expected) === (compared === true)) return undefined;
    if (effect === 'write' || (effect === 'cas' && compared !== true)) after[key] = { text };
    if (effect !== 'add') continue;

    const total = Number(found) + Number(value);
    if (sum !== undefined && sum !== total) return undefined;
    after[key] = { text: String(total), since: sum === undefined ? Math.max(since, operation.callRank) : 0 };
  }
  return after;
}

/** Whether some serial order has every result. It may leave out the operations with an unknown outcome. */
export function hasSerialOrder(operations, { realTime = false, seesFuture = false }) {
  const visited = new Set();
  function canFinish(rows, remaining) {
    if (remaining.every(({ status }) => status === 'unknown')) return true;
    const state = JSON.stringify([rows.x, rows.y, remaining.map(({ id }) => id)]);
    if (visited.has(state)) return false;
    visited.add(state);

    return remaining.some((operation, i) => {
      if (realTime && remaining.some(({ returnRank }) => returnRank < operation.callRank)) return false;
      const after = apply(rows, operation, seesFuture);
      return after !== undefined && canFinish(after, remaining.toSpliced(i, 1));
    });
  }

  const counts = ({ status, compared, key }) => (status !== 'fail' || compared === true) && key !== 'z';
  return canFinish({}, operations.filter(counts));
}

/** The operations with another result for one read. No run of these scripts violates serializability by itself. */
export function misread(operations, choice) {
  const reads = operations.filter(({ effect, status, key }) => effect === 'read' && status === 'ok' && key !== 'z');
  const value = [null, -1, 1, 2, 3, 4, 5][choice % 7];
  return operations.map((operation) =>
    operation === reads[choice % reads.length] ? { ...operation, value } : operation,
  );
}
