import { defineBugs } from './planted-bug.ts';

/** Bugs in the convergence, lost-write, set-full, bank and unique-id checkers. */
export const finalStateCheckerBugs = [
  ...defineBugs({ model: 'convergence', path: 'convergence/final-reads.ts' }, [
    ['reads count as final even if a write follows them', ' || call[row] <= lastUpdateReturn)', ')'],
    [
      'failed operations take effect',
      ' || status[row] === FAIL || status[row] === CAS_MISMATCH) continue;',
      ') continue;',
    ],
  ]),
  ...defineBugs({ model: 'convergence', type: 'register', path: 'convergence/registers.ts' }, [
    [
      'the last invoked of concurrent writes always wins',
      'const lastWrites = acknowledged.filter((row) => ret[row] > call[lastCalled]);',
      'const lastWrites = acknowledged.slice(-1);',
    ],
    [
      'a write with an unknown outcome cannot take effect late',
      'const checkedReads = reads.filter((read) => !pendingValues.has(value[read]));',
      'const checkedReads = reads;',
    ],
    [
      'final reads may disagree',
      'const other = checkedReads.find((read) => value[read] !== value[first]);',
      'const other = undefined;',
    ],
  ]),
  ...defineBugs({ model: 'convergence', type: 'kv', path: 'convergence/registers.ts' }, [
    [
      'an append with an unknown outcome cannot make final reads differ',
      'if (hasAppends && unknown.length > 0) return { valid: true };',
      '',
    ],
  ]),
  ...defineBugs({ model: 'convergence', type: 'counter', path: 'convergence/counters.ts' }, [
    ['an increment with an unknown outcome never takes effect', '[acknowledgedSum, ...others]', '[acknowledgedSum]'],
  ]),
  ...defineBugs({ model: 'convergence', type: 'set', path: 'convergence/collections.ts' }, [
    [
      'removed elements must still be present',
      'if (!present.has(code) && !removed.has(code))',
      'if (!present.has(code))',
    ],
    [
      'an add with an unknown outcome never takes effect',
      'if (!acked.has(code) && !mayAdd.has(code))',
      'if (!acked.has(code))',
    ],
  ]),
  ...defineBugs({ model: 'convergence', type: 'list', path: 'convergence/collections.ts' }, [
    ['list order is ignored', 'if (!ordered) return undefined;', 'return undefined;'],
  ]),
  ...defineBugs({ model: 'no-lost-write', type: 'register', path: 'elements/no-lost-write.ts' }, [
    [
      'reading any written value proves that no write was lost',
      'const isReflected = source !== NONE && ret[source] > call[i];',
      'const isReflected = source !== NONE;',
    ],
    [
      'a read that returned before the last read began counts as final',
      ' || ret[i] < call[lastRead[k]]) continue;',
      ') continue;',
    ],
  ]),
  ...defineBugs({ model: 'no-lost-write', type: 'set', path: 'elements/no-lost-write.ts' }, [
    ['removed elements count as lost', 'row === NONE || index.removed[e] === 1 ? NEVER', 'row === NONE ? NEVER'],
    [
      'an element missing from one stale read counts as lost',
      'const isLost = missed[e] > index.lastRead[e];',
      'const isLost = missed[e] >= 0;',
    ],
  ]),
  ...defineBugs({ model: 'set-full', type: 'set', path: 'elements/jepsen-set-full.ts' }, [
    [
      'an element missing from one stale read counts as lost',
      'if (missingRead > shown) {',
      'if (missingRead !== NONE) {',
    ],
    [
      'reading an element does not prove that it was added',
      'for (const row of [acked[e], firstRead[e]])',
      'for (const row of [acked[e]])',
    ],
    ['every stable element counts as stale', 'if (missingRead !== NONE) tally.stale++;', 'tally.stale++;'],
  ]),
  ...defineBugs({ model: 'set-full', type: 'list', path: 'elements/element-index.ts' }, [
    [
      'a list may contain an element only once',
      'maxOccurrences[e] = kind === APPEND ? maxOccurrences[e] + 1 : 1;',
      'maxOccurrences[e] = 1;',
    ],
    ['an element may be read before its append is invoked', 'e < 0 || call[index.added[e]] > ret[row]', 'e < 0'],
    [
      'failed appends take effect',
      'if (kind === READ || status[i] === FAIL) continue;',
      'if (kind === READ) continue;',
    ],
  ]),
  ...defineBugs({ model: 'no-debts', path: 'bank-invariants.ts' }, [
    ['a balance of -1 is allowed', 'lowest < 0', 'lowest < -1'],
    ['only the first account is checked', 'minOf(balances)', 'balances[0] ?? 0'],
    [
      'negative balances are allowed if the total is right',
      '!allowNegative && lowest < 0',
      'allowNegative && lowest < 0',
    ],
  ]),
  ...defineBugs({ model: 'constant-total', path: 'bank-invariants.ts' }, [
    ['the total may decrease', 'total !== first.total', 'total > first.total'],
    ['all keys must have the same total', 'firstReads.get(k) ?? { row, total }', 'firstReads.get(0) ?? { row, total }'],
    ['the total may increase', 'total !== first.total', 'total < first.total'],
  ]),
  ...defineBugs({ model: 'unique-ids', path: 'elements/unique-ids.ts' }, [
    ['failed operations issue ids', ' || status[i] !== OK) continue;', ') continue;'],
    ['different keys may issue the same id', 'issued.add(value[i], 0)', 'issued.add(value[i], columns.key[i])'],
    ['at most one duplicate is counted', 'duplicated++;', 'duplicated = 1;'],
    [
      'the counterexample always starts with the first operation',
      'witness ??= [firstOf[index], i];',
      'witness ??= [0, i];',
    ],
  ]),
];
