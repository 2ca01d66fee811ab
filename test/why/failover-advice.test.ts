import { expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { executeVerbatim } from '../harness/session-scripts.ts';
import '../harness/systems.ts';
import { why } from './why-text.ts';

const SYNC_B = 'postgresql synchronous_standby_names=b';
const RELEASE = 'config synchronous_standby_names=""';
const PRICE = 'commits then wait for no standby, so a failover can lose them';

const remediesFor = (script: string) =>
  executeVerbatim(openSession(), `use ${script}; why`).at(-1).rows.at(-1).explanation.remedies;

const adviceFor = (script: string) =>
  remediesFor(script).map(([line, caveat]) => (caveat === undefined ? line : `${line} (${caveat})`));

it.each([
  ['postgresql; partition a; set x 1; crash a; heal; set y 2 @b', 'restart a; settle; set y 2 @a'],
  ['postgresql; partition a; promote b; follow c b; set x 2 @c', 'set x 2 @b'],
  ['postgresql; partition a; promote b; set x 1 @c', 'set x 1 @b'],
  ['postgresql; crash a; promote b; set x 2 @a', 'set x 2 @b'],
  ['mysql; crash a; promote b; set x 2 @a', 'set x 2 @b'],
  ['redis; partition a; replicaof b no one; replicaof c b; set x 2 @c', 'set x 2 @b'],
  ['postgresql; partition a; promote b; set x 2 @b; crash b; heal; set y 3 @c', 'restart b; settle; set y 3 @b'],
  ['redis min-replicas-to-write=1; settle; crash a; replicaof b no one; set x 2 @b', 'replicaof c b; set x 2 @b'],
  ['postgresql synchronous_standby_names="*"; partition a; promote b; follow c b; set n 5 @a', 'set n 5 @b'],
])('offers only the safe write after %s', (script, advice) => {
  expect(adviceFor(script)).toEqual([advice]);
});

it('moves a weaker write to the new primary', () => {
  expect(adviceFor(`${SYNC_B}; partition a; promote b; set x 2 @a timeout=2s`)).toEqual([
    'set x 2 @b timeout=2s synchronous_commit=local (may be lost in a failover)',
  ]);
});

it.each(['add n 1 @a timeout=2s', 'add n 1 @a'])('decides %s on the old primary before it reads the result', (add) => {
  expect(adviceFor(`${SYNC_B} nodes=2; partition a; promote b; ${add}`)).toEqual([
    "heal; follow a b; settle; read n @b (returns the value, but cannot tell command 4 from another client's change)",
  ]);
});

it('does not repeat an add that a former source keeps', () => {
  const failover = 'mysql rpl_semi_sync_source_enabled=ON; partition a; promote b; follow c b';
  expect(adviceFor(`${failover}; add n 5 @a timeout=2s`)).toEqual([
    "heal; follow a b; settle; read n @b (returns the value, but cannot tell command 5 from another client's change)",
  ]);
});

it.each([
  ['set x 2 @b', `${RELEASE}; wait (completes command 4; ${PRICE})`],
  ['add n 2 @b timeout=2s', `${RELEASE}; settle (command 4 takes effect, so do not repeat it; ${PRICE})`],
  ['set x 2 @a', `${RELEASE}; set x 2 @b (${PRICE})`],
])("gives the operator's way out of %s, with its price", (write, advice) => {
  expect(adviceFor(`${SYNC_B}; crash a; promote b; ${write}`)).toEqual([advice]);
});

it('gives a promoted Redis master the replica that it needs, unless that loses a write', () => {
  const failover = 'redis nodes=2 min-replicas-to-write=1; set x 1; partition a; replicaof b no one';
  expect(adviceFor(`${failover}; set x 2 @b`)).toEqual(['heal; replicaof a b; settle; set x 2 @b']);
  expect(adviceFor(`${failover}; set y 1 @a; set x 2 @b`)).toEqual([
    'config min-replicas-to-write=0; set x 2 @b (writes then need no replica, so a failover can lose them)',
  ]);
});

it('keeps synchronous replication if a restart completes the commit', () => {
  expect(adviceFor(`${SYNC_B}; crash b; add n 5`)).toEqual(['restart; wait (completes command 3)']);
});

it('warns that waiting completes a write on the old source', () => {
  expect(adviceFor('mysql rpl_semi_sync_source_enabled=ON; partition a; promote b; set x 2 @a &')).toEqual([
    'wait (command 4 needs only time to succeed; may be lost: b also takes writes)',
  ]);
});

it.each([
  ['redis; crash a; replicaof b no one; set x 2 @b; restart a; wait 10s; read x@c', 'replicaof c b; settle; read x@c'],
  ['mysql; set x apple; crash a; restart a; set x banana; read x@c', 'settle; read x@c'],
])('repairs the replica after %s', (script, advice) => {
  expect(adviceFor(script)).toContain(advice);
});

it.each([
  ['sync; set x 1; crash a; promote b; set x@b 2', 'follow c b; follow a b; wait'],
  ['sync; set x 1; promote b; follow a b; set x@b 2', 'follow c b; wait'],
  ['sync; set x 1; partition a; promote b; set x@b 2', 'follow c b; heal; follow a b; wait'],
  ['postgresql synchronous_standby_names="b, c"; set x 1; crash a; promote b; add n@b 1; wait 10s', 'follow c b; wait'],
  [`${SYNC_B}; set x 1; settle; follow b c; set x 2; wait 15s`, 'follow b a; wait'],
])('attaches the standbys instead of giving up synchronous replication after %s', (script, advice) => {
  expect(remediesFor(script).map(([line]) => line)).toEqual([advice]);
});

it.each([
  [
    'a planned failover',
    'redis; set x 1; replicaof b no one; replicaof a b; replicaof c b; settle; failover@b; settle; crash b; set x@c 2',
    'set x@a 2',
  ],
  ['a promotion that changes nothing', 'redis; replicaof b no one; replicaof a no one; set x@c 2', 'set x@b 2'],
  [
    'a promotion that is taken back',
    'redis min-replicas-to-write=1; set x 1; replicaof b no one; replicaof c no one; replicaof c b; settle; set y@b 1; crash c; set x@a 2',
    'restart c; replicaof c b; settle; set x@b 2',
  ],
  ['an undone promotion', 'postgresql; promote b; undo; set x@c 2', 'set x@a 2'],
])('knows which node takes writes after %s', (_, script, advice) => {
  expect(adviceFor(script)).toEqual([advice]);
});

it('warns that a promoted node is cut off, as it does for the first primary', () => {
  expect(adviceFor('postgresql; promote b; follow a b; follow c b; settle; partition b; set x@c 2')).toContain(
    'set x@b 2 (may be lost: b is cut off)',
  );
});

it('lists a repair without a warning first', () => {
  expect(adviceFor('redis min-replicas-to-write=1; set x 1; replicaof c no one; add n@c 1')).toEqual([
    'replicaof b c; add n@c 1',
    'replicaof a c; add n@c 1 (can lose writes that only a has)',
  ]);
});

it.each([
  [
    'postgresql; partition a; promote b; follow c b; crash b; set y 1 @c',
    '`crash b` (command 5) had stopped the primary, b.',
    'taken over',
  ],
  [
    'postgresql; crash a; promote b; follow c b; crash b; restart a; set y 1 @c',
    'had stopped the primary, b',
    'the primary, a',
  ],
  [
    'postgresql; crash a; promote b; follow c b; wipe b; restart a; set y 1 @c',
    'had stopped the primary, b',
    'the primary, a',
  ],
  [
    'mysql rpl_semi_sync_source_enabled=ON; promote b; follow c b; set x 3 @a',
    'rather than the old source, a',
    'the source, a',
  ],
  ['postgresql; promote b; crash a', 'affects the old primary, a', 'the primary, a'],
  [
    'postgresql; set x 1; settle; promote b; promote c; set x 2 @b; follow a b; settle; set x 3 @a',
    'set x 3 @c (may be lost: b was also promoted, and has a write that c lacks)',
    '@b',
  ],
  [
    'redis; replicaof b no one; replicaof c no one; replicaof a b; set x 3 @a',
    'b was also promoted, and has a follower',
    '@b',
  ],
  ['mysql; crash a; promote b; promote c; set x 3 @a', 'set x 3 @c', 'also promoted'],
  [
    'postgresql synchronous_standby_names="ANY 1 (b, c)"; partition b; set x 2; wipe a; heal; promote b; set y 1 @b',
    'config synchronous_standby_names=""; wait',
    'follow c b',
  ],
  [
    'postgresql; partition b; set x 2; crash a; heal; promote b; set y 1 @b; read y@c',
    'follow c b; settle; read y@c (loses the acknowledged write of command 3)',
    'change it: follow',
  ],
  [
    'mysql nodes=2 rpl_semi_sync_source_enabled=ON rpl_semi_sync_source_timeout=1h; promote b; set x 3 @a',
    'follow a b; settle; set x 3 @b',
    'completes',
  ],
  [
    'redis; set x 1; crash a; restart a; read x',
    'b and c still follow a, and will lose `set x 1` if they resynchronise from a',
    'is lost',
  ],
  ['redis; set x 1; crash a; restart a', 'if they resynchronise', 'is lost'],
  ['redis appendonly=yes; set x 1; crash a; restart a; read x', 'comes from', 'resynchronise'],
  [
    'mysql; add x 1; settle; partition a; promote b; cas x 1 2 @a; add x -1 @a; cas x 1 3 @b',
    'split brain',
    'checked the condition',
  ],
  ['postgresql; partition a; promote b; follow c b; wipe b; set x 1 @c', 'promote c; set x 1 @c', '@a'],
  ['postgresql nodes=4; partition a d; promote b; follow c b; set x 1 @d', 'set x 1 @b', 'may be lost'],
  ['mysql; crash a; promote b; set x 1 @b; crash b; read x@c', 'c followed a rather than the source, b', 'source, a'],
  [
    'postgresql; crash a; promote b; follow c b; settle; pg_wal_replay_pause c; set x 2 @b; read x@c',
    'replay is stopped',
    '`promote b`',
  ],
  ['redis; set x 1; crash a; restart a; set x 2; read x@b', 'The read is stale', 'will lose'],
  ['redis; set x 1; crash a; restart a; delete x; read x@b', 'The read is stale', 'will lose'],
  [
    'redis; crash a; replicaof b none; replicaof c b; set x 2@b; settle; restart b; read x@c',
    'from b, which no longer has it',
    'master, a',
  ],
  [
    'redis min-replicas-to-write=1; partition a; replicaof b none; replicaof c b; wait 8s; crash c; wait 15s; set x 3@a',
    'b had become master itself, and no longer followed a',
    'the master, a',
  ],
  [
    'postgresql; crash a; promote b; set x 3@b; crash b; promote c; crash c; begin @a',
    'a and b each return as another primary',
    'a second primary',
  ],
  ['postgresql; crash a; promote b; wipe a; restart a; read x@a', 'If no other node is the primary', 'If it was'],
  [
    'mysql; partition a; promote b; set y 1@a; set y 2@b; heal; follow a b; set x 2@b; settle; read x@a',
    'repair the rows and run `start_replica a`',
    'applies nothing until',
  ],
  [
    'mysql; stop_replica c sql_thread; set x 2; settle; crash a; promote b; pause b; promote c; begin @a',
    'a returns as another source',
    'second',
  ],
  [
    'mysql; stop_replica c sql_thread; set x 2; settle; crash a; promote c; read x@c',
    'c discarded the write during `promote c`',
    'is lost',
  ],
  [
    'redis appendfsync=always; crash a; replicaof b none; replicaof c b; set x 2@b; settle; powerloss b; restart; settle; read x@b',
    'b restarted as a replica, which undid `replicaof b none`',
    'c discarded',
  ],
  [
    'mysql; crash a; promote b; set x 1@b; crash b; promote c; read x@c',
    'c still followed a after `promote b`',
    'Cause: `promote b`',
  ],
  [
    'postgresql; crash a; promote b; set x 1@b; wipe b; promote c; read x@c',
    'c still followed a after `promote b`',
    'Cause: `promote b`',
  ],
  [
    'mysql; crash a; promote b; follow c b; partition c; set x 1@b; crash b; promote c; read x@c',
    'cut off from b',
    'still followed',
  ],
  [
    'postgresql; partition c; add n 3; add n 2; crash a; promote c; read n@c',
    '`add n 2` was acknowledged when',
    'That write was',
  ],
  ['postgresql; partition a; promote b; follow c b; pause b; heal; set x 1@c', 'resume b; settle; set x 1@b', '@a'],
  [
    'mysql super_read_only=true; crash a; promote b; follow c b; restart a; pause b; set x 1@c',
    'resume b; settle; set x 1@b',
    '@a',
  ],
  [
    'redis; partition a; replicaof b none; replicaof c b; pause b; heal; set x 1@c',
    'resume b; settle; set x 1@b',
    '@a',
  ],
  ['redis; crash a; replicaof b none; set x 1@b; crash b; wipe b; read x@c', 'lost it in `crash b`', 'restarted'],
  [
    'redis; failover; settle; replicaof c none; set x 4@a',
    'c had become master through `replicaof c none`',
    'in place of a',
  ],
  [
    'postgresql; promote b; follow a b; settle; promote c; set x 4@a',
    'c had become primary through `promote c`',
    'in place of a',
  ],
  [
    'mysql nodes=4; crash a; promote b; follow c b; set x 1@b; settle; promote c; read x@d',
    'd followed a rather than b',
    'old source',
  ],
  [
    'postgresql synchronous_standby_names=*; crash a; promote b; follow c b; settle; pause c; restart a; set x 1@b timeout=2s',
    'c was paused by `pause c`',
    'primary, a',
  ],
  [
    'postgresql; partition c; add n 10; settle; crash a; promote c; heal; add n 100@c; read n@b',
    'n is now 10 on a (down) and b, and 100 on c',
    'is lost',
  ],
  ['postgresql; crash a; promote b; promote c; follow c a; set x 1@c', 'c was no longer the primary', 'in place of'],
  ['redis; partition a; replicaof b none; restart b; set x 1@b', 'b was no longer the master', 'in place of'],
  [
    'redis; wipe a; replicaof b none; read x@a',
    'If replicas still follow it, first promote a replica, unless another node is the master',
    'If it was',
  ],
  ['redis appendfsync=always; set x 1', 'a replied after flushing to disk', 'from memory'],
])('after %s, says "%s" and not "%s"', (script, wanted, misleading) => {
  const answer = why(script);
  expect(answer).toContain(wanted);
  expect(answer).not.toContain(misleading);
});

it('offers to point a diverged standby at the primary, and warns if that loses a write', () => {
  const failover = 'promote b; heal; follow a b; set x 2 @b; wait 1m; read x@c';
  expect(why(`postgresql; set x 1; settle; ${failover}`)).toContain('change it: follow c b; settle; read x@c ·');
  expect(why(`postgresql; set x 1; settle; partition b; set y 1; settle; ${failover}`)).toContain(
    'follow c b; settle; read x@c (loses the acknowledged write of command 5)',
  );
});
