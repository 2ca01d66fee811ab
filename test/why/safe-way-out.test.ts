import { describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { executeVerbatim } from '../harness/session-scripts.ts';
import '../harness/systems.ts';
import { why } from './why-text.ts';

const lastRowOf = (session, line) => executeVerbatim(session, line).at(-1).rows.at(-1);

/** Runs a script whose last operation does not succeed, and then the first remedy that `why` prints. */
function followAdvice(script) {
  const session = openSession();
  expect(['fail', 'unknown']).toContain(lastRowOf(session, `use ${script}`).outcome);
  const [[advice, caveat]] = lastRowOf(session, 'why').explanation.remedies;
  return { advice, caveat, result: lastRowOf(session, advice) };
}

/** The words of a command, apart from its node. */
const wordsOf = (command) => command.replace(/ ?@\w+/, '').split(' ');

function expectGuaranteeKept(scene, operation) {
  const { advice, caveat, result } = followAdvice(`${scene}; ${operation}`);
  const steps = advice.split('; ');
  expect(wordsOf(steps.pop()), advice).toEqual(wordsOf(operation));
  for (const step of steps) expect(step).toMatch(/^(heal|restart|settle|wait)\b/);
  expect([undefined, 'it works now'], advice).toContain(caveat);
  expect([result.outcome, result.stale === true], advice).toEqual(['ok', false]);
}

// CouchDB's quorums, Redis's WAIT and COPS refuse nothing, and so have no row.
describe.each([
  ['etcd', 'read x @a level=linearizable'],
  ['etcd', 'set x 2 @a'],
  ['zookeeper', 'sync @a'],
  ['hbase', 'read x @b consistency=strong retries=3', ['partition a', 'powerloss a']],
  ['cassandra', 'read x @a level=quorum'],
  ['cassandra', 'read x @a level=serial'],
  ['cassandra', 'set x 2 @a level=all'],
  ['cassandra', 'cas x 1 2 @a'],
  ['dynamo', 'read x @a R=3'],
  ['dynamo', 'set x 2 @a W=3'],
  ['riak', 'read x @a pr=2'],
  ['riak', 'set x 2 @a pw=2'],
  ['dynamodb', 'read x @a ConsistentRead=true'],
  ['dynamodb global=MRSC', 'set x 2 @a'],
  ['mongodb', 'read x @a readConcern=linearizable'],
  ['mongodb', 'set x 2 @a w=majority wtimeout=2s'],
  ['postgresql synchronous_standby_names=b', 'set x 2 @a timeout=2s'],
  ['mysql rpl_semi_sync_source_enabled=ON rpl_semi_sync_source_timeout=3600000', 'set x 2 @a timeout=2s'],
  ['redis min-replicas-to-write=1', 'set x 2 @a'],
  ['kafka min.insync.replicas=3', 'append x 2 acks=all retries=0', ['partition c', 'crash c'], 'append x 1'],
  ['kubernetes', 'get pods @cp1', ['partition cp1', 'crash cp2 cp3'], 'apply web replicas=1'],
])(
  'on %s, the first advice for %s keeps the guarantee',
  (system, operation, faults = ['partition a', 'crash b c'], write = 'set x 1') => {
    it.each(faults)('after %s', (fault) => {
      expectGuaranteeKept(`${system}; ${write}; settle; ${fault}; wait 15s`, operation);
    });
  },
);

it.each([
  ['mongodb; set x 1; partition a', 'read x @a readConcern=linearizable'],
  ['dynamodb; set x 1; settle; crash a', 'read x ConsistentRead=true'],
  ['riak; set x 1; settle; partition a', 'set x 2 @a dw=3'],
  ['riak; set x 1; settle; crash b c', 'set x 2 @a pw=3'],
  ['kafka; crash b c; wait 15s; append x 1; crash a; restart b; wait 15s', 'append x 2'],
  ['redis min-replicas-to-write=1; partition a; wait 15s', 'set x 1 @c'],
  ['redis min-replicas-to-write=1; partition a; wait 15s; heal; settle', 'set x 1'],
])('the first advice keeps the guarantee after %s; %s', expectGuaranteeKept);

describe('after a conflict, the advice to read again comes first, and works', () => {
  const LOST_UPDATE = 'ana: begin; ana: read x; set x 11; ana: set x 12';
  const WRITE_SKEW =
    'ana: begin; ben: begin; ana: read x; ben: read y; ana: set y 0; ben: set x 11; ben: commit; ana: commit';

  it.each([
    ['repeatable-read', LOST_UPDATE],
    ['serializable', LOST_UPDATE],
    ['serializable', WRITE_SKEW],
  ])('PostgreSQL at %s: %s', (isolation, steps) => {
    const scene = `postgresql a isolation=${isolation}; set x 10; set y 10; ${steps}`;
    const text = why(scene);
    expect(text.split('Without `isolation=')[0]).toContain('roll back, read again in a new transaction, and decide');
    expect(text).not.toContain('What would change it');

    const session = openSession();
    expect(lastRowOf(session, `use ${scene}; ana: rollback; ana: begin; ana: read x`).value).toBe('11');
    expect(lastRowOf(session, 'ana: set x 13; ana: commit').outcome).toBe('ok');
  });

  it('Kubernetes', () => {
    const change = 'day: replace shop image=v2';
    const scene = `kubernetes; apply shop replicas=2; day: get deployment shop; scale shop replicas=3; settle; ${change}`;
    expect(why(scene)).toMatch(/get the object again.*apply shop image=v2 \(skips the version check\)/s);

    const retried = `${scene}; day: get deployment shop; ${change}`;
    expect(lastRowOf(openSession(), `use ${retried}; get deployment shop`).value).toBe('3 v2');
    expect(why(retried)).toContain('which included that change');
  });
});

it('sends a serializable transaction from a standby to the primary', () => {
  const scene = 'postgresql; begin isolation=serializable @b';
  expect(why(scene)).toMatch(/must begin on the primary.*Without/);
  expect(lastRowOf(openSession(), `use ${scene}; begin isolation=serializable @a`).outcome).toBe('ok');
});
