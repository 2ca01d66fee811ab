import { defineBugs } from './planted-bug.ts';

const model = 'linearizable';

/**
 * Bugs in the register linearizability checkers: the zone algorithm for unique values, and the
 * general search.
 */
export const registerCheckerBugs = [
  ...defineBugs({ model, type: 'register', path: 'registers/gibbons-korach-zones.ts' }, [
    [
      'a write with an unknown outcome never takes effect',
      'if (status[i] === FAIL) continue;',
      'if (status[i] !== OK) continue;',
    ],
    ['partly overlapping zones are allowed', 'if (firstReturn < heldUntil[k]) {', 'if (lastCall < heldUntil[k]) {'],
    [
      'reads of the initial value are not checked',
      'const heldUntil = this.lastNilRead.slice();',
      'const heldUntil = new Int32Array(this.lastNilRead.length);',
    ],
    [
      'a completed read does not prove that its write took effect',
      'if (ret[i] < firstReturn) slots[at + FIRST_RETURN_OFFSET] = ret[i];',
      '',
    ],
    [
      'a read may return a value written after it completed',
      'if (readReturn < now) this.recordViolation(k, [readReturn, now]);',
      '',
    ],
    ['a read may return a value that was never written', 'if (this.unwrittenCount > 0) this.reportThinAirReads();', ''],
    ['reads may be ordered before their source write', 'of [true, false]) {', 'of [false, true]) {'],
  ]),
  ...defineBugs({ model, type: 'cas-register', path: 'objects/object-history.ts' }, [
    ['a mismatched compare-and-set still writes', 'status[row] === CAS_MISMATCH && returned(row) ? 1 : 0', '0'],
  ]),
  ...defineBugs({ model, type: 'cas-register', path: 'registers/model.ts' }, [
    [
      'a compare-and-set may report a mismatch in any state',
      'if (unequal[i] === 1) return compared[i] !== state ? state : ILLEGAL_STEP;',
      'if (unequal[i] === 1) return state;',
    ],
    [
      'a compare-and-set may succeed without matching',
      'if (effect[i] === CAS && compared[i] !== state) return ILLEGAL_STEP;',
      '',
    ],
    [
      'a value that a pending read needs cannot be overwritten, even if it is written again in time',
      ' || (call !== undefined && ret[reader] < call[writer])',
      ' || true',
    ],
    ['an unread write is dropped although a mismatched compare-and-set needs it', 'hasFailedCas || readers', 'readers'],
    [
      'a value is dropped although a compare-and-set with an unknown outcome needs it',
      ' || unknownCasCount[state] !== 0',
      '',
    ],
  ]),
  ...defineBugs({ model, type: 'kv', path: 'registers/model.ts' }, [
    ['an append replaces the string', 'stateOf(text + operands[i])', 'stateOf(operands[i])'],
    [
      'a string appended twice is placed where it was last read',
      'if (timesWritten.get(piece) === 1) prefixes',
      'prefixes',
    ],
  ]),
  ...defineBugs({ model, type: 'kv', path: 'shared/reads-from.ts' }, [
    ['the empty string differs from a missing value', 'code === empty && types', 'code === 0 && types'],
  ]),
];
