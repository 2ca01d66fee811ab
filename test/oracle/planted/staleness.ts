import { defineBugs } from './planted-bug.ts';

const regular = 'regular';
const kStaleness = 'k-staleness';
const tStaleness = 't-staleness';

/** Bugs in the checkers for regularity, k-atomicity and delta-atomicity. */
export const stalenessCheckerBugs = [
  ...defineBugs({ model: regular, path: 'staleness/regular-register.ts' }, [
    [
      'the initial value may be read at any time',
      'if (overwrite < 0 && value[i] === NO_VALUE) continue;',
      'if (value[i] === NO_VALUE) continue;',
    ],
    [
      'a read may return a value overwritten before its invocation',
      'if (source < 0 || (overwrite >= 0 && ret[source] < call[overwrite])) badReads[k] = i;',
      'if (source < 0) badReads[k] = i;',
    ],
    [
      'a read cannot observe a write invoked while it runs',
      'writes.latestBefore(k, value[i], ret[i]);',
      'writes.latestBefore(k, value[i], call[i]);',
    ],
  ]),
  ...defineBugs({ model: regular, path: 'staleness/write-index.ts' }, [
    ['failed writes overwrite the value', 'if (status[row] !== OK) continue;', ''],
  ]),
  ...defineBugs({ model: regular, path: 'shared/reads-from.ts' }, [
    [
      'a write with an unknown outcome never takes effect',
      '!== READ && status[row] !== FAIL && status[row] !== CAS_MISMATCH;',
      '!== READ && status[row] === 0;',
    ],
  ]),
  ...defineBugs({ model: regular, type: 'cas-register', path: 'shared/reads-from.ts' }, [
    [
      'a mismatched compare-and-set still writes',
      'status[row] !== FAIL && status[row] !== CAS_MISMATCH;',
      'status[row] !== FAIL;',
    ],
  ]),
  ...defineBugs({ model: regular, type: 'kv', path: 'staleness/regular-register.ts' }, [
    [
      'a string read is checked without the writes to its key',
      'const subset = sortedUniqueRows([...writes, read]);',
      'const subset = sortedUniqueRows([read]);',
    ],
  ]),
  ...defineBugs({ model: kStaleness, path: 'staleness/k-atomicity-bounds.ts' }, [
    [
      'k is too small by one',
      'if (twoAtomic === true) return { min: 2, max: 2 };',
      'if (twoAtomic === true) return { min: 1, max: 1 };',
    ],
    [
      'the version that was read is not counted in k',
      'max = Math.max(max, inEffect - position);',
      'max = Math.max(max, inEffect - position - 1);',
    ],
    [
      'every history that is not 1-atomic is 2-atomic',
      'const twoAtomic = max > 2 ? yield* isTwoAtomic(columns, clusters, budget) : true;',
      'const twoAtomic = true;',
    ],
  ]),
  ...defineBugs({ model: kStaleness, path: 'staleness/k-atomic-search.ts' }, [
    ['a read may return any of the k + 1 latest values', '.slice(0, this.k);', '.slice(0, this.k + 1);'],
    [
      'the initial value does not count as a version',
      'private window: readonly number[] = [NO_VALUE];',
      'private window: readonly number[] = [];',
    ],
  ]),
  ...defineBugs({ model: kStaleness, path: 'staleness/two-atomic.ts' }, [
    [
      'the reads that constrain the preceding write may return different values',
      'if (forced !== NONE && forced !== cluster) return SEVERAL_CLUSTERS;',
      '',
    ],
    ['any write may be ordered last', "if (!this.mayBeLast(next)) return 'impossible';", ''],
  ]),
  ...defineBugs({ model: kStaleness, path: 'staleness/value-intervals.ts' }, [
    [
      'a zone does not extend to the last read of its value',
      'if (lastRead[c] !== NONE) until[c] = Math.max(until[c], call[lastRead[c]]);',
      '',
    ],
  ]),
  ...defineBugs({ model: tStaleness, path: 'staleness/t-staleness.ts' }, [
    ['delta is too small by one', 'return { min: low + 1, max: high };', 'return { min: low, max: high - 1 };'],
    ['writes are also shifted earlier', 'callUs[lastRead[c]] - deltaUs);', 'callUs[lastRead[c]]) - deltaUs;'],
    ['reads are not shifted earlier in the search', '- (op.read ? deltaUs : 0),', ','],
    ['intervals that touch count as concurrent', 'times[end] === times[first]', 'false'],
  ]),
];
