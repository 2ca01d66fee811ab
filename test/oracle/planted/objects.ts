import { SEARCH_ONLY_MODEL } from '../search-only-model.ts';
import { defineBugs } from './planted-bug.ts';

const model = 'linearizable';

/** Bugs in the linearizability checkers for counters, sets, lists, queues and locks. */
export const objectCheckerBugs = [
  ...defineBugs({ model, type: 'counter', path: 'objects/data-types/counters.ts' }, [
    ['a decrement takes effect only when it returns', 'min[i] += calledDecrements;', 'min[i] += returnedDecrements;'],
    ['counters only increase', 'counterDirection(history, amount);', 'counterDirection(history, amount) || -1;'],
    ['every increment has the same amount', 'if (amount[i] !== unit) return undefined;', ''],
  ]),
  ...defineBugs({ model, type: 'counter', path: 'objects/object-history.ts' }, [
    [
      'failed operations may take effect',
      'if (failed(row) || call[row] > upTo) continue;',
      'if (call[row] > upTo) continue;',
    ],
  ]),
  ...defineBugs({ model, type: 'set', path: 'objects/data-types/sets.ts' }, [
    [
      'a set read may contain duplicates',
      'if (add === undefined || lastRead[element] === i) return invalidResult(i);',
      'if (add === undefined) return invalidResult(i);',
    ],
    [
      'two reads may each contain an element that the other lacks',
      'if (sharedCount !== previousSize) return { incompatibleReads: [previousRead, i] };',
      '',
    ],
    [
      'every add of an element must precede the first read of it',
      'if (firstLevel > 0 && firstAdd[element] !== i) placement[i] = IN_OR_AFTER_BLOCK;',
      '',
    ],
  ]),
  ...defineBugs({ model, type: 'list', path: 'objects/data-types/lists.ts' }, [
    [
      'neither of two list reads has to be a prefix of the other',
      'if (!checkedResults.has(value[i]) && !isPrefix(seen, whole)) return { incompatibleReads: [longest, i] };',
      '',
    ],
  ]),
  ...defineBugs({ model, type: 'list', path: 'objects/data-types/append-only.ts' }, [
    ['an unobserved append may precede observed ones', 'this.size = sequence.length + 1;', ''],
    [
      'among appends of the same element, the last to return is ordered first',
      'if (ret[i] < ret[best]) best = i;',
      'if (ret[i] > ret[best]) best = i;',
    ],
    [
      'a read may return an outdated prefix of the list',
      'return length > this.size && this.growTo(length);',
      'return this.growTo(length);',
    ],
  ]),
  ...defineBugs({ model, type: 'queue', path: 'objects/data-types/queues.ts' }, [
    [
      'items may be dequeued out of order',
      'if (begun !== NO_ITEM && items.dequeueReturn[begun] < slowestCall) return violationOf(items, slowest, begun);',
      '',
    ],
    [
      'an item that is never dequeued does not block later items',
      "(call !== NEVER || scope === 'all')",
      'call !== NEVER',
    ],
    ['an item may be dequeued twice', 'if (dequeues.length > enqueues.length)', 'if (false)'],
    ['a non-empty queue may appear empty', 'if (queued === 0) nextFree[gap] = gap;', 'nextFree[gap] = gap;'],
  ]),
  ...defineBugs({ model, type: 'lock', path: 'objects/data-types/locks.ts' }, [
    ['a token may be issued twice', ': newer > older;', ': newer >= older;'],
    [
      'a lock may be released with the wrong token',
      'return release === NO_VALUE || acquire === NO_VALUE || release === acquire;',
      'return true;',
    ],
    [
      'a lock may be acquired although its holder never releases it',
      'if (releaseOp === NONE && !isLast) return invalidResult(acquireOp, acquire[order[at + 1]]);',
      '',
    ],
    ['a process may release a lock that it does not hold', '} else if (!unknown)', '} else if (false)'],
    ['an acquire with an unknown outcome always succeeds', 'if (unknown) continue;', ''],
  ]),
  ...defineBugs({ model: SEARCH_ONLY_MODEL, type: 'lock', path: 'objects/data-types/sequential-specifications.ts' }, [
    ['any process may release a lock', 'holder === process[i] && tokensMatch(', 'tokensMatch('],
  ]),
  ...defineBugs({ model: SEARCH_ONLY_MODEL, type: 'queue', path: 'objects/data-types/sequential-specifications.ts' }, [
    [
      'a dequeue may return any item',
      'if (hasResult(i) && sequences.oldest(state) !== value[i]) return ILLEGAL_STEP;',
      '',
    ],
  ]),
  ...defineBugs({ model: SEARCH_ONLY_MODEL, type: 'set', path: 'objects/data-types/sequential-specifications.ts' }, [
    ['a set read may contain duplicates', 'new Set(readElements).size < readElements.length ? ILLEGAL_STEP : ', ''],
  ]),
  ...defineBugs({ model: SEARCH_ONLY_MODEL, type: 'lock', path: 'objects/search/linearization-search.ts' }, [
    [
      'an operation with an unknown outcome may take effect before its invocation',
      'if (history.call[i] > firstReturn) return false;',
      '',
    ],
  ]),
];
