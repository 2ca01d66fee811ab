import { defineBugs } from './planted-bug.ts';

const sequential = 'sequential';
const causal = 'causal';
const convergent = 'causal-convergent';
const weak = 'weak-causal';
const pram = 'pram';

const sequentialBugs = [
  ...defineBugs({ model: sequential, path: 'sequential/checker-input.ts' }, [
    [
      'failed operations take effect',
      'if (status[row] === FAIL || (effect[row] === READ && status[row] !== OK)) continue;',
      'if (effect[row] === READ && status[row] !== OK) continue;',
    ],
    [
      'an operation with an unknown outcome precedes the rest of its session',
      'if (columns.status[row] !== UNKNOWN) {',
      'if (columns.status[row] !== FAIL) {',
    ],
    ['session order is ignored', 'processIds.intern(columns.process[row])', 'processIds.intern(row)'],
  ]),
  ...defineBugs({ model: sequential, type: 'cas-register', path: 'sequential/infer-register-order.ts' }, [
    [
      'written values are assumed to be unique',
      'writer.set(code, writer.has(code) ? MULTIPLE_WRITERS : i);',
      'writer.set(code, i);',
    ],
    [
      'the initial value cannot be read',
      'new Map<number, number>([[NO_VALUE, INITIAL_STATE]])',
      'new Map<number, number>()',
    ],
  ]),
  ...defineBugs({ model: sequential, type: 'register', path: 'sequential/decide.ts' }, [
    [
      'writes must respect real-time order',
      'if (logOrder.valid === true) return logOrder;',
      'if (logOrder.valid !== undefined) return logOrder;',
    ],
  ]),
  ...defineBugs({ model: sequential, type: 'register', path: 'sequential/search.ts' }, [
    [
      'a write is applied eagerly although pending reads need the old value',
      'if (!observes && this.observersLeft[object[i]] > 0) continue;',
      '',
    ],
  ]),
  ...defineBugs({ model: sequential, type: 'cas-register', path: 'registers/model.ts' }, [
    [
      'a value that a pending read needs cannot be overwritten, even if it is written again',
      'return writer === NONE || (call !== undefined && ret[reader] < call[writer]);',
      'return true;',
    ],
  ]),
  ...defineBugs({ model: sequential, type: 'counter', path: 'objects/data-types/sequential-specifications.ts' }, [
    [
      'counters change in only one direction',
      'counterDirection(operations, amount);',
      'counterDirection(operations, amount) || -1;',
    ],
  ]),
  ...defineBugs({ model: sequential, type: 'set', path: 'objects/data-types/sequential-specifications.ts' }, [
    ['adding an existing element removes it', 'if (sets.has(state, id) === adds) return state;', ''],
  ]),
  ...defineBugs({ model: sequential, type: 'list', path: 'objects/data-types/sequential-specifications.ts' }, [
    ['a list keeps only its last element', 'state = sequences.push(state, code);', 'state = sequences.push(0, code);'],
  ]),
  ...defineBugs({ model: sequential, type: 'queue', path: 'objects/data-types/sequential-specifications.ts' }, [
    [
      'items may be dequeued out of order',
      'if (hasResult(i) && sequences.oldest(state) !== value[i]) return ILLEGAL_STEP;',
      '',
    ],
    [
      'a non-empty queue may appear empty',
      'if (readOnly[i] === 1) return state === EMPTY_SEQUENCE ? state : ILLEGAL_STEP;',
      'if (readOnly[i] === 1) return state;',
    ],
  ]),
];

/** Bugs in the checkers for causal memory, causal convergence, weak causal consistency and PRAM. */
const causalBugs = [
  ...defineBugs({ model: causal, path: 'causal.ts' }, [
    ['reads by other processes create no causal dependencies', "createViewCheck('all')", "createViewCheck('own')"],
  ]),
  ...defineBugs({ model: pram, path: 'causal.ts' }, [
    ['transitive causal dependencies are enforced', "createViewCheck('own')", "createViewCheck('all')"],
  ]),
  ...defineBugs({ model: convergent, path: 'causal.ts' }, [
    ['processes may disagree forever about the last write', '  checkCausalConvergence,\n);', '  checkWeakCausal,\n);'],
  ]),
  ...defineBugs({ model: weak, path: 'causal.ts' }, [
    ['a total order of writes is required', '  checkWeakCausal,\n);', '  checkCausalConvergence,\n);'],
  ]),
  ...defineBugs({ model: causal, path: 'causal/process-views.ts' }, [
    [
      'the initial value may be read after a write was observed',
      'this.staleInitialRead ??= { read, write: newest };',
      '',
    ],
  ]),
  ...defineBugs({ model: pram, path: 'causal/process-views.ts' }, [
    [
      'reads of the initial value are not checked',
      'const hasSource = readFrom >= INITIAL_STATE;',
      'const hasSource = readFrom > INITIAL_STATE;',
    ],
    ['a write that precedes a read need not precede its source', 'this.edges.add(write, source, read);', ''],
  ]),
  ...defineBugs({ model: causal, path: 'causal/effective-operations.ts' }, [
    [
      'an operation with an unknown outcome precedes the rest of its session',
      'status[i] === UNKNOWN && finalRow[session] !== i;',
      'status[i] === UNKNOWN && finalRow[session] === NONE;',
    ],
  ]),
  ...defineBugs({ model: causal, path: 'shared/reads-from.ts' }, [
    [
      'a write with an unknown outcome never takes effect',
      'if (effect[i] === READ || status[i] === FAIL || status[i] === CAS_MISMATCH) continue;',
      'if (effect[i] === READ || status[i] !== OK) continue;',
    ],
  ]),
  ...defineBugs({ model: pram, path: 'causal/checks.ts' }, [
    [
      'a read may return a value that was never written',
      'if (source[i] === THIN_AIR && chain[i] !== NONE)',
      'if (source[i] === THIN_AIR && chain[i] === NONE)',
    ],
  ]),
  ...defineBugs({ model: weak, path: 'causal/vector-clocks.ts' }, [
    [
      'a read does not inherit the causal past of its source',
      'if (other > entries[merged + j]) entries[merged + j] = other;',
      '',
    ],
    [
      'the causal past excludes operations of the same session',
      'if (chain === this.chain[row]) return true;',
      'if (chain === this.chain[row]) return false;',
    ],
  ]),
  ...defineBugs({ model: weak, path: 'causal/effective-operations.ts' }, [
    [
      'an operation with an unknown outcome precedes the rest of its session',
      'status[i] === UNKNOWN && finalRow[session] !== i;',
      'status[i] === UNKNOWN && finalRow[session] === NONE;',
    ],
  ]),
  ...defineBugs({ model: weak, path: 'causal/missed-writes.ts' }, [
    [
      'the test for an overwritten source is reversed',
      'this.clocks.hasInPast(write, source)',
      'this.clocks.hasInPast(source, write)',
    ],
    [
      'the initial value may be read with a write in the causal past',
      'if (source === INITIAL_STATE || this.clocks.hasInPast(write, source)) {',
      'if (source !== INITIAL_STATE && this.clocks.hasInPast(write, source)) {',
    ],
  ]),
  ...defineBugs({ model: convergent, path: 'causal/missed-writes.ts' }, [
    ['conflict edges are reversed', 'this.edges.add(write, source, read);', 'this.edges.add(source, write, read);'],
  ]),
  ...defineBugs({ model: convergent, path: 'causal/effective-operations.ts' }, [
    [
      'failed operations take effect',
      'if (status[i] !== OK) continue;\n    effective[i] = 1;',
      'if (status[i] === UNKNOWN) continue;\n    effective[i] = 1;',
    ],
  ]),
];

export const orderingCheckerBugs = [...sequentialBugs, ...causalBugs];
