import { describe, expect, it } from 'vitest';
import type { Session } from '../../src/session/session.ts';
import { executeVerbatim, formatReply } from '../harness/session-scripts.ts';
import { systems } from '../harness/systems.ts';
import { runScript } from '../why/claims/random-sessions.ts';

function assertHolds(session: Session, assertion: string) {
  const [reply] = executeVerbatim(session, `expect ${assertion}`);
  expect.soft(reply.rows.at(-1)?.held, formatReply(reply)).toBe(true);
}

const FAILOVER = 'promote b; heal; follow a b; follow c b; settle';
const ROLLBACK = `use postgresql; partition a; begin; set x 1; commit; ${FAILOVER}`;
const CONFLICT = 'use cassandra; partition c; set x 1; set x 2 @c; heal; settle';
const CART = 'use riak allow_mult=false r=1 w=1; append cart tea; settle';
/** The client times out, and the request waits for a to resume. */
const LATE_WRITE = 'set x 1; settle; pause a 20s; ana: set x 2 @a';
const manyWritesTo = (key: string) => Array.from({ length: 40 }, (_, i) => `set ${key} v${i} @b`).join('; ');

describe('`expect some`', () => {
  it.each([
    ['write of sale paid ok', /^put `and` between two tests; a value of several words needs quotes/],
    ['read stale not lost', /^put `and` between two tests/],
    ['read sold out', /^a value of several words needs quotes.*put `and` between two tests$/],
  ])('gives the likelier remedy first for `%s`', (query, remedy) => {
    expect(runScript('use etcd').parse(`expect some ${query}`).remedy).toMatch(remedy);
  });

  it.each(systems)('finds each operation of $name by the words that ran it', (system) => {
    const start = runScript(`use ${system.name}`);
    for (const { verb, example, params } of system.operations) {
      const spellings = system.options
        .filter(({ on, values }) => on.includes(verb) && typeof values !== 'string')
        .filter(({ name, aliases = [] }) => ![name, ...aliases].some((word) => example.includes(`${word}=`)))
        .flatMap(({ name, aliases = [], values, valueAliases = {} }) =>
          [name, ...aliases].map((word) => `${word}="${Object.keys(valueAliases)[0] ?? values[0]}"`),
        );
      for (const option of ['', ...spellings]) {
        const session = start.fork();
        const { statement, problem } = executeVerbatim(session, `${example} ${option}`).at(-1);
        const key = params[0] === 'key' ? `of ${statement.words[0].text}` : '';
        const options = statement.options.map(({ name, value }) => `${name.text}="${value.text}"`).join(' ');
        assertHolds(session, `${problem === undefined ? '' : 'not'} some ${verb} ${key} ${options}`);
      }
    }
  });

  it.each([
    ['some write of x', 'use postgresql; begin; set x 1; commit'],
    ['not some write', 'use postgresql; begin; read x; commit'],
    ['some read level=majority', 'use mongodb; read x level=majority'],
    ['some write of /x', 'use zookeeper; set /x 1'],
    ['some read level=s', 'use etcd; config level=serializable; read x'],
    ['not some read level=s', 'use etcd; read x'],
    ['some write 1 and lost', 'use dynamodb global=MREC; ana: set x 1 @a; ben: set x 2 @b; settle'],
    ['not some write lost', 'use cassandra level=quorum; delay a c 1s; set x 1; set x 2 @c; settle'],
    ['some cas expected=1 fail', 'use etcd; cas x 1 2'],
    ['not some cas expected=2', 'use etcd; cas x 1 2'],
    ['some write not and ok', 'use etcd; set x not'],
    ['some write ok and not 2', 'use etcd; set x 1'],
    ['not some read not 1', 'use etcd; partition c; read x @c'],
    ['not some write 1 and not lost', CONFLICT],
    ['some write waiting for b and not waiting for c', 'use postgresql synchronous_standby_names=b; crash b; set x 1'],
    ['some commit lost', ROLLBACK],
    ['some set of x lost', ROLLBACK],
    ['some write of x lost', `${ROLLBACK}; ${manyWritesTo('y')}`],
    ['not some write lost', 'use postgresql; begin; set x 1; set x 2; commit; begin; set x 3; rollback'],
    ['some write 1 and lost', `${CONFLICT}; set x 3`],
    ['some write 1 and lost', `${CONFLICT}; ${manyWritesTo('x')}`],
    ['not some write lost count=2', `${CONFLICT}; ${manyWritesTo('x')}`],
    ['some write 2 and unknown and lost', `use cops; ${LATE_WRITE}; ben: set x 3 @b; wait 20s`],
    ['some write 2 and unknown and lost', `use cassandra; ${LATE_WRITE}; ben: set x 3 @b; wait 20s`],
    ['some write 2 and unknown and lost', `use cops; ${LATE_WRITE}; ben: set x 3 @b; wait 20s; ${manyWritesTo('x')}`],
    ['not some write lost', `use cops; ${LATE_WRITE}; wait 20s; set x 3; settle`],
    ['not some write lost', `use cops; ${LATE_WRITE}; crash a; restart a; ben: set x 3 @b; wait 20s`],
    ['not some append lost', `${CART}; append cart milk; append cart eggs; remove cart milk`],
    ['some append lost', `${CART}; partition c; append cart milk; append cart eggs @c; heal; settle; append cart milk`],
    ['not some write lost', 'use cassandra; append s a; append s a; remove s a; remove s a'],
    ['not some write lost', 'use zookeeper; set x 1 @bank; set x 2 @bank'],
    ['some read stale', 'use cassandra; append s a; settle; partition c; append s b; read s@c'],
    ['some read fresh', 'use cassandra; append s a; settle; read s@c'],
  ])('holds for "%s" (case %#)', (assertion, script) => {
    assertHolds(runScript(script), assertion);
  });

  it.each(systems.filter(({ verbs }) => verbs.includes('set') && verbs.includes('delete')))(
    'finds no loss in repeated writes and deletes on $name',
    ({ name }) => {
      const commands = [
        'delete y',
        'set x 1',
        'set x 1',
        'set x 2',
        'delete x',
        'delete x',
        'wait 20s',
        'set x 3',
        'delete x',
        'wait 20s',
      ];
      assertHolds(runScript(`use ${name}; ${commands.join('; settle; ')}`), 'not some write lost');
    },
  );

  it('points out a level that the system lacks, without failing a prohibition', () => {
    const [reply] = executeVerbatim(runScript('use etcd; read x'), 'expect not some read level=quorum');
    expect(formatReply(reply)).toMatch(/✓.*\nNo operation can match: level cannot be "quorum"/);
  });
});

it.each([
  ['partition', 'there was no such partition'],
  ['write count=2', 'there were only 1'],
])('a failed `expect some %s` does not explain the latest command', (filter, actual) => {
  const [reply] = executeVerbatim(runScript('use etcd; set x 1'), `expect some ${filter}`);
  expect(formatReply(reply).trim().split('\n').slice(1)).toEqual([`✗ expected some ${filter} but ${actual}`]);
});

it.each(['constructor', '__proto__'])('a malformed `expect %s` gets the general example', (word) => {
  expect(String(runScript('use etcd').parse(`expect ${word} foo`))).toMatch(/for example: expect ok$/);
});

describe('the level at which an operation ran', () => {
  it.each([
    ['riak; read x', 'read level=quorum r=quorum pr=0', 'read level=one'],
    ['riak; read x level=quorum r=1', 'read level=one r=one', 'read level=quorum'],
    ['riak r=all; read x level=one', 'read level=all r=3', 'read level=one'],
    ['riak r=1; read x r=default; config r=3', 'read level=one', 'read level=all'],
    ['riak; set x 1 w=3', 'write level=all dw=all', 'write level=quorum'],
    ['dynamo; read x', 'read level=quorum R=2', 'read R=9'],
    ['dynamo nodes=5 N=5; read x', 'read R=2', 'read level=quorum'],
    ['dynamo; set x 1 level=one W=3', 'write level=all R=1', 'write level=one'],
    ['couchdb cluster=true; set x 1', 'write level=quorum w=2', 'write level=all'],
    ['couchdb cluster=true; read x level=one r=4', 'read level=all r=4', 'read level=one'],
    ['couchdb; read x', 'read', 'read level=quorum'],
    ['kubernetes; get pods', 'get level=most-recent', 'get level=any'],
    ['kubernetes; get pods level=most-recent rv=0', 'get level=any', 'get level=most-recent'],
    ['mongodb; set x 1', 'write level=majority j=true', 'write w=2'],
    ['mongodb arbiter=c; set x 1', 'write w=1 j=false', 'write level=majority'],
    ['cassandra; read x level=two', 'read level=two', 'read level=quorum'],
  ])('`use %s` has a `%s`, but no `%s`', (script, matching, other) => {
    const session = runScript(`use ${script}`);
    assertHolds(session, `some ${matching}`);
    assertHolds(session, `not some ${other}`);
  });

  const RIAK = 'riak nodes=5; set x 1; partition c d; wait 2m; set x 2';
  const KUBERNETES = 'kubernetes; apply web image=v1; partition cp3; apply web image=v2';
  it.each([
    [`${RIAK}; read x@c r=quorum`, 'quorum', 'one'],
    [`${RIAK}; read x@c level=quorum r=1`, 'one', 'quorum'],
    [`${KUBERNETES}; get deployment web rv=0 @cp3`, 'any', 'most-recent'],
  ])('`use %s` violates linearizability at %s, but not at %s', (script, violated, other) => {
    const session = runScript(`use ${script}`);
    assertHolds(session, `check linearizable violated level=${violated}`);
    assertHolds(session, `check linearizable level=${other}`);
  });
});
