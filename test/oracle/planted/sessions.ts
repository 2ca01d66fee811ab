import { defineBugs } from './planted-bug.ts';

const readYourWrites = 'read-your-writes';
const monotonicReads = 'monotonic-reads';
const monotonicWrites = 'monotonic-writes';
const writesFollowReads = 'writes-follow-reads';

export const sessionGuaranteeBugs = [
  ...defineBugs({ model: readYourWrites, path: 'sessions/read-your-writes.ts' }, [
    [
      'a process may read the initial value after writing',
      'source !== INITIAL_STATE && (',
      'source === INITIAL_STATE || (',
    ],
    ['a process may read only its own last write', '(process[source] !== process[row] || ', '('],
    [
      'a process may read a write again after overwriting it',
      'if (reads.at(-1)?.lastWrite === lastWrite) continue;',
      'if (reads.length > 0) continue;',
    ],
    [
      'a write with an unknown outcome precedes the rest of its session',
      'if (status[row] === OK && isWrite(columns, row)) lastOwnWrite[k] = row;',
      'if (isWrite(columns, row)) lastOwnWrite[k] = row;',
    ],
    ['a process may read any of its earlier writes', 'status[source] !== OK)) sources', 'source >= 0)) sources'],
  ]),
  ...defineBugs({ model: monotonicReads, path: 'sessions/monotonic-reads.ts' }, [
    [
      'an overwritten value may reappear',
      'if (earlierRead !== NONE && lastSource !== source) {',
      'if (earlierRead < NONE) {',
    ],
    ['the initial value may reappear', 'if (lastRead === NONE) return undefined;', 'return undefined;'],
    [
      'a write with an unknown outcome precedes the rest of its session',
      'if (newest > source && status[source] === OK) {',
      'if (newest > source) {',
    ],
    [
      'versions of different keys are compared',
      'this.keyWriters.add(key[row], sessions.sessionOf[source])',
      'this.keyWriters.add(0, sessions.sessionOf[source])',
    ],
  ]),
  ...defineBugs({ model: monotonicWrites, path: 'sessions/monotonic-writes.ts' }, [
    ['writes to different keys are unordered', 'if (overwrite !== NONE && overwrite < seen)', 'if (false)'],
    [
      'reads of the initial value are not checked',
      'if (first < seen) return this.missedWriteViolation(row, first, seen, this.latestRead[writer], []);',
      '',
    ],
  ]),
  ...defineBugs({ model: monotonicWrites, type: 'cas-register', path: 'sessions/monotonic-writes.ts' }, [
    [
      'a write with an unknown outcome precedes the rest of its session',
      'if (status[source] === OK) {',
      'if (source >= 0) {',
    ],
  ]),
  ...defineBugs({ model: monotonicWrites, path: 'sessions/session-index.ts' }, [
    [
      'a write with an unknown outcome overwrites earlier writes of its session',
      'if (columns.status[row] === OK) earliest[k] = row;',
      'earliest[k] = row;',
    ],
    ['a read with an unknown outcome observes a value', 'return status[row] === OK && (effect', 'return (effect'],
  ]),
  ...defineBugs({ model: writesFollowReads, path: 'sessions/write-dependencies.ts' }, [
    [
      'a read does not inherit the dependencies of its source',
      'if (entry > processClocks[processClock + x]) processClocks[processClock + x] = entry;',
      '',
    ],
    [
      'a write carries inherited dependencies but not the reads of its own session',
      'processClocks[processClock + process] = row;',
      '',
    ],
  ]),
  ...defineBugs({ model: writesFollowReads, path: 'sessions/writes-follow-reads.ts' }, [
    [
      'reads of the initial value are not checked',
      'if (source === INITIAL_STATE) return true;',
      'if (source === INITIAL_STATE) continue;',
    ],
    ['dependency cycles are allowed', ' ?? this.findCycle();', ';'],
    [
      'a read may return a value that its session knows to be overwritten',
      'if (before >= 0 && dependencies.hasSeenOverwrite(before, source)) return this.olderVersionViolation(row, source);',
      '',
    ],
  ]),
];
