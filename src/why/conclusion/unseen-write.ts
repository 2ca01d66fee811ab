import type { IndexedRun } from '../indexed-run.ts';
import type { Clause } from '../text/clause.ts';
import { clause } from '../text/clause.ts';
import type { UnseenWrite } from '../types.ts';

/** Says which write a client had not seen when it wrote and, for a transaction, that its isolation level allowed this. */
export function describeUnseenWrite(run: IndexedRun, unseen: UnseenWrite): readonly Clause[] {
  const { kind, key, read, missed, write, otherKey = '' } = unseen;
  const facts = { key, read, missed, write, otherKey };
  if (kind === 'overwrite')
    return [
      clause('{write:command} overwrote {missed:command}, which its client had not seen in {read:command}', facts),
    ];
  const anomaly =
    kind === 'lost update'
      ? 'this is a lost update: the transaction had read an older value of {key:code}, and overwrote {missed:command}'
      : 'this is write skew: the transaction had read {key:code} without seeing {missed:command}, and the other transaction had read {otherKey:code}, which this one changed';
  const isolation = run.context.defaults?.find(({ option, isDefault }) => option === 'isolation' && isDefault)?.value;
  const level =
    isolation === undefined
      ? clause('the isolation level')
      : clause('the default {setting:code}', { setting: `isolation=${isolation}` });
  const remedy =
    '{level:clause} allows this, whereas {safer:code} for both transactions would abort or delay one of them';
  return [clause(anomaly, facts), clause(remedy, { level, safer: 'isolation=serializable' })];
}
