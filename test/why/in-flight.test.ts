import fc from 'fast-check';
import { expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { propertyRuns } from '../harness/run-counts.ts';
import { executeVerbatim } from '../harness/session-scripts.ts';
import '../harness/systems.ts';
import { outputOf, why } from './why-text.ts';

/** Each system, so configured that b answers a read by itself, and the command that promotes b by hand. */
const SYSTEMS = [
  ['postgresql', 'promote b'],
  ['mysql', 'promote b'],
  ['redis', 'replicaof b no one'],
  ['redis sentinel=true'],
  ['mongodb w=1'],
  ['kafka acks=1'],
  ['cassandra'],
  ['dynamo R=1 W=1'],
  ['riak r=1 w=1'],
  ['cops'],
  ['couchdb cluster=true r=1 w=1'],
  ['redis-active-active'],
  ['dynamodb'],
  ['dynamodb global=MREC'],
  ['etcd level=serializable'],
  ['zookeeper'],
];

const anyScene = fc.record({
  system: fc.constantFrom(...SYSTEMS),
  seed: fc.integer({ min: 1, max: 1000 }),
  net: fc.constantFrom('wan', '"a c | b"', '"a-b 300ms"'),
  // An earlier write in flight can hold the last one back, or share its message.
  earlier: fc.constantFrom('wait 0ms', 'set y 1', 'set y 1; wait 50ms'),
  gapMs: fc.constantFrom(0, 20, 60, 100),
  fault: fc.constantFrom('crash a', 'powerloss a', 'pause a', 'crash a c'),
  waitMs: fc.constantFrom(0, 10, 400),
  promotes: fc.boolean(),
});

/** True if b shows the last write after the script, alone or as a sibling. */
const reachesB = (script) => /^ +b .* x=\S*(\S*1[,| ]+)?2\b/m.test(outputOf(`${script}; show`));
/** These sentences cite the fault, but not as the reason why b lacked the write. */
const IS_NO_BLAME = /had left a before|had received .* before|only in memory|had not flushed|down \(|took|waited/;

it('blames no fault for a write that reaches the replica despite it, and says if that saved the write', () => {
  const seen = { stale: 0, saved: 0, blocked: 0 };
  fc.assert(
    fc.property(anyScene, ({ system: [system, promotion], seed, net, earlier, gapMs, fault, waitMs, promotes }) => {
      const before = `${system} seed=${seed} net=${net}; set x 1; settle; ${earlier}; set x 2; wait ${gapMs}ms`;
      const steps = [before, fault, `wait ${waitMs}ms`, ...(promotes && promotion ? [promotion] : [])].join('; ');
      const replies = executeVerbatim(openSession(), `use ${steps}; read x@b`);
      const read = replies.at(-1).rows.at(-1);
      // A read that waits for a new leader is the fault's doing.
      if (read.outcome !== 'ok' || read.tookUs > 20_000) return;
      const answer = why(`${steps}; read x@b`);

      // The second run: nothing follows the fault. No failover or repair begins within 400 ms.
      if (!reachesB(`${before}; ${fault}; wait 400ms`)) {
        seen.blocked++;
        expect(answer).not.toMatch(/had left a before/);
        // A replica that gets the write may still wait in vain to hear that it is committed.
        if (!/^(etcd|zookeeper|dynamodb$|kafka)/.test(system)) expect(answer).not.toMatch(/on its way/);
        return;
      }

      const sentences = answer.split('\n')[0].split(/(?<=\.) /);
      expect(sentences.filter((each) => each.includes(`\`${fault}\``) && !IS_NO_BLAME.test(each))).toEqual([]);
      if (read.stale) seen.stale++;
      const wasOnlyCopy = net === 'wan' && gapMs <= 20 && !reachesB(before);
      if (read.value === '2' && wasOnlyCopy && !/^(etcd|zookeeper|dynamodb$)/.test(system)) {
        seen.saved++;
        expect(answer).toContain(`only because it had left a before \`${fault}\``);
      }
    }),
    propertyRuns(1000),
  );
  expect(Math.min(...Object.values(seen))).toBeGreaterThan(5);
});

/** What makes b drop its connection to a, on the systems where it does. */
const INTERRUPTIONS = [
  ...SYSTEMS.flatMap(([system]) => ['crash b; restart b', 'powerloss b; restart b'].map((steps) => [system, steps])),
  ['postgresql', 'follow b c'],
  ['mysql', 'follow b c'],
  ['mysql', 'stop_replica b'],
  ['redis', 'replicaof b c'],
];

const anyInterruption = fc.record({
  interruption: fc.constantFrom(...INTERRUPTIONS),
  seed: fc.integer({ min: 1, max: 1000 }),
  // The write leaves before the interruption, or after it but before a knows.
  isWriteFirst: fc.boolean(),
  isRepaired: fc.boolean(),
});

it('says that a write is on its way to a replica that was stopped, restarted or repointed only if it arrives', () => {
  const seen = { arrives: 0, neverArrives: 0 };
  fc.assert(
    fc.property(anyInterruption, ({ interruption: [system, steps], seed, isWriteFirst, isRepaired }) => {
      const events = isWriteFirst
        ? `set x 2; crash a c; ${steps}`
        : `${steps}; ${isRepaired ? 'settle; ' : ''}set x 2; crash a c`;
      const script = `${system} seed=${seed} net=wan; set x 1; settle; ${events}`;
      if (executeVerbatim(openSession(), `use ${script}; read x@b`).at(-1).rows.at(-1).stale !== true) return;
      const answer = why(`${script}; read x@b`);

      // The second run. With a and c down, only a message that has left can bring the write.
      if (reachesB(`${script}; wait 400ms`)) {
        if (answer.includes('on its way')) seen.arrives++;
      } else if (!/^(etcd|zookeeper|dynamodb$|kafka)/.test(system)) {
        seen.neverArrives++;
        expect(answer).not.toMatch(/on its way/);
      }
    }),
    propertyRuns(600),
  );
  expect(Math.min(...Object.values(seen))).toBeGreaterThan(5);
});

it.each([
  'postgresql net=wan; set x 1; crash a b; restart b',
  'postgresql net=wan; set x 1; crash a b; restart b; promote b',
  'postgresql net=wan; set x 1; follow b c',
  'mysql net=wan; set x 1; stop_replica b',
  'redis net=wan; set x 1; settle; replicaof b c; set x 2',
])('after %s, does not say that the write is on its way', (script) => {
  expect(why(`${script}; read x@b`)).toContain('b had not received that write');
  expect(why(`${script}; read x@b`)).not.toContain('on its way');
});

const CRASH = 'net=wan; set x 1; settle; set x 2; crash a';
const LOST_SITE = 'us1 us2 eu net="us1 us2 | eu"; set x 1; crash us1 us2; promote eu; read x@eu';

it.each([
  [`postgresql a b ${CRASH}; promote b; read x@b`, 'without the write, which was still on its way'],
  [`postgresql a b ${CRASH}; promote b; wait 1s`, 'without the write, which was still on its way'],
  [`postgresql a b ${CRASH}; wait 1s`, 'only because it had left a before `crash a`'],
  [`postgresql a b ${CRASH}; wait 1s; why 4 #`, 'The write reached b only because it had left a before `crash a`'],
  [`postgresql a b ${CRASH}; promote b; wait 100ms`, 'without the write, which was still on its way'],
  [`postgresql a b ${CRASH}; promote b; read x`, 'still on its way. The default'],
  [
    'postgresql a b; delay a -> b 2s; set x 1; crash a; wait 5s',
    '`delay a -> b 2s` (command 2), only because it had left',
  ],
  [
    'mysql net=wan; delay a b 2s; set x 1; pause a; wait 1s',
    '`delay a b 2s` (command 2) had delayed it on the way to b',
  ],
  ['postgresql net=wan; partition c; set x 1; heal; wait 1m', 'c had missed it because of `partition c`'],
  [
    'dynamodb global=MREC net=wan; set x 1; wait 5s; powerloss a; set y 1 @b',
    'a and c do not have the write: a had no power',
  ],
  ['postgresql a b; partition b; set x 1; wait 5s; pause a; heal; wait 10s', 'missed because of `partition b`'],
  [`kafka acks=1 ${CRASH}; wait 1m; read x@b`, 'reached b only because it had left a before `crash a`'],
  // A partition does stop a message in flight, and a write that has not left is stopped by its node's crash.
  ['postgresql net=wan; set x 1; partition b; wait 1s; read x@b', 'it was cut off from a by `partition b`'],
  ['dynamodb global=MREC net=wan; set x 1; crash a; wait 5s; read x@b', 'Cause: `crash a`'],
  ['etcd; partition a; set x 1; heal; settle; why 3 #', 'became leader without the write.'],
  [`postgresql a b ${CRASH}; promote b; read x@b`, 'prevented it: synchronous_standby_names=*'],
  [`mysql a b ${CRASH}; promote b; read x@b`, 'prevented it: rpl_semi_sync_source_enabled=true ('],
  [`postgresql ${LOST_SITE}`, 'prevented it: synchronous_standby_names=eu'],
  [`mysql ${LOST_SITE}`, 'rpl_semi_sync_source_wait_for_replica_count=2 (if set from the start'],
])('after %s, says "%s"', (script, wanted) => expect(why(script)).toContain(wanted));
