import { defineBugs } from './planted-bug.ts';

const serializable = 'serializable';
const strict = 'strict-serializable';
const list = 'list-append';
const register = 'rw-register';

/** Bugs in the serializability and strict serializability checkers, for lists and registers. */
export const serializabilityCheckerBugs = [
  ...defineBugs({ model: strict, path: 'transactions/serializable.ts' }, [
    [
      'real-time order is ignored',
      'checkSerializability(recorded, options, true)',
      'checkSerializability(recorded, options, false)',
    ],
  ]),
  ...defineBugs({ model: serializable, path: 'transactions/serializable.ts' }, [
    [
      'real-time order is required',
      'checkSerializability(recorded, options, false)',
      'checkSerializability(recorded, options, true)',
    ],
  ]),
  ...defineBugs({ model: strict, path: 'transactions/analysis.ts' }, [
    ['real-time edges are omitted', 'if (realTime) yield* addTimeDerivedEdges(analysis, edges);', ''],
  ]),
  ...defineBugs({ model: strict, path: 'transactions/graph/real-time-edges.ts' }, [
    ['a transaction follows only the first one that completed before it', 'tick = next;', 'if (tick < 0) tick = next;'],
  ]),
  ...defineBugs({ model: serializable, type: list, path: 'transactions/lists/edges.ts' }, [
    ['anti-dependency edges are omitted', 'if (next >= 0) edges.add(t, transactionOf(history, next), RW);', ''],
    [
      'an unobserved append may precede a read of the whole list',
      'transactionsInChain(history, previousInChain, lastFullRead[key])',
      '[]',
    ],
    [
      'write-write edges between appends are omitted',
      'if (writer >= 0) edges.add(transactionOf(history, writer), t, WW);',
      '',
    ],
    ['write-read edges from appends are omitted', 'edges.add(writer, t, WR);', ''],
  ]),
  ...defineBugs({ model: serializable, type: list, path: 'transactions/lists/anomalies.ts' }, [
    [
      'aborted appends may be read',
      'else if (writers.failed.get(key, codes[p]) >= 0) positions.failed[key] = p;',
      'else if (writers.failed.get(key, codes[p]) >= 0) continue;',
    ],
    ['intermediate list states may be read', 'if (next < 0) return;\n', 'return;\n'],
    [
      'duplicate list elements are allowed',
      'if (writer === REPEAT_MARKER) positions.duplicate[key] = p;',
      'if (writer === REPEAT_MARKER) continue;',
    ],
  ]),
  ...defineBugs({ model: serializable, type: register, path: 'transactions/registers/edges.ts' }, [
    [
      'reads of the initial value create no anti-dependencies',
      'connectAllPairs(edges, initialReaders, writers, RW);',
      '',
    ],
    [
      'a reader may follow the transaction that overwrote its version',
      'connectAllPairs(edges, readers, overwriters, RW);',
      '',
    ],
    [
      'write-read edges between register accesses are omitted',
      'edges.add(transactionOf(history, from), transactionOf(history, m), WR);',
      '',
    ],
  ]),
  ...defineBugs({ model: serializable, type: register, path: 'transactions/registers/reads-from.ts' }, [
    [
      'a transaction need not read its own writes',
      '} else if (currentValue[key] !== code) {',
      '} else if (currentValue[key] === -1) {',
    ],
    [
      'the initial value cannot be read',
      'if (code === NO_VALUE) return INITIAL_VERSION;',
      'if (code === NO_VALUE) return NO_SOURCE;',
    ],
    ['intermediate register values may be read', 'if (next < 0) return writer;', 'return writer;'],
  ]),
  ...defineBugs({ model: serializable, type: register, path: 'transactions/writer-index.ts' }, [
    [
      'written values are assumed to be unique',
      'if (value === NO_VALUE || byValue.get(key, value) >= 0) distinct[key] = 0;',
      'if (value === NO_VALUE) distinct[key] = 0;',
    ],
  ]),
  ...defineBugs({ model: strict, type: register, path: 'transactions/transaction-history.ts' }, [
    [
      'a transaction with an unknown outcome never commits',
      '(status[i] === OK || status[i] === UNKNOWN)) indexOfRow[i] = count++;',
      'status[i] === OK) indexOfRow[i] = count++;',
    ],
    ['failed transactions take effect', 'return columns.status[rowOf[m]] === FAIL;', 'return false;'],
    [
      'reads of a transaction with an unknown outcome are checked',
      'return txns.f[m] === READ && columns.status[rowOf[m]] === OK;',
      'return txns.f[m] === READ;',
    ],
  ]),
];
