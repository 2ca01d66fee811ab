import { defineBugs } from './planted-bug.ts';

export const isolationCheckerBugs = [
  ...defineBugs({ model: 'read-uncommitted', path: 'transactions/isolation/check-level.ts' }, [
    ['aborted reads are forbidden', "name === 'garbage-read'", "name === 'garbage-read' || name === 'G1a'"],
  ]),
  ...defineBugs({ model: 'read-uncommitted', type: 'list-append', path: 'transactions/isolation/g0-g1c-cycles.ts' }, [
    ['reads count towards a write cycle', 'isReadCommitted || kind === WW', 'true'],
    ['write cycles are allowed', 'isReadCommitted || kind === WW', 'isReadCommitted'],
  ]),
  ...defineBugs({ model: 'read-committed', path: 'transactions/isolation/check-level.ts' }, [
    ['reads must be repeatable', "name !== 'internal'", 'true'],
    ['intermediate reads are allowed', "name !== 'internal'", "name !== 'internal' && name !== 'G1b'"],
    ['repeated values need no search', 'return analysis.hasRepeatedValues ?', 'return false ?'],
  ]),
  ...defineBugs({ model: 'snapshot-isolation', path: 'transactions/isolation/check-level.ts' }, [
    ['write skew is forbidden', "name !== 'G2-item'", 'true'],
  ]),
  ...defineBugs({ model: 'snapshot-isolation', path: 'transactions/isolation/snapshot-to-serializable.ts' }, [
    ['concurrent writers of a key may both commit', 'emit(READ,', 'emit(WRITE,'],
    ['the snapshot is taken at commit', 'written.size === 0 || reads.length === 0', 'true'],
  ]),
  ...defineBugs({ model: 'strong-session-snapshot-isolation', path: 'transactions/isolation/models.ts' }, [
    ['session order is ignored', "'snapshot', sessions: true", "'snapshot', sessions: false"],
  ]),
  ...defineBugs(
    { model: 'strong-session-snapshot-isolation', path: 'transactions/isolation/snapshot-and-session-cycles.ts' },
    [
      ['adjacent anti-dependencies are forbidden', 'snapshots ? history.count : 0', '0'],
      ['session order runs backwards', 'earlier + commitOffset, later', 'later + commitOffset, earlier'],
    ],
  ),
  ...defineBugs({ model: 'strong-session-serializable', path: 'transactions/isolation/session-order.ts' }, [
    ['all processes share a session', 'history.columns.process[history.row[t]]', '0'],
    [
      'only the first transaction of a session precedes the others',
      'history.ret[t] !== NEVER',
      'previous.length === 0',
    ],
  ]),
  ...defineBugs({ model: 'strong-session-serializable', path: 'transactions/isolation/find-execution-order.ts' }, [
    ['the search ignores session order', 'if (sessions)', 'if (false)'],
  ]),
];
