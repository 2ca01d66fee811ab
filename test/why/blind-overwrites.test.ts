import { describe, expect, it } from 'vitest';
import { followAdvice } from './follow-advice.ts';
import { why } from './why-text.ts';

const READ_AFTER_RECOVERY = 'heal; restart; settle; cy: read seat';
const WARNING = 'overwrites seat=ana, which another client wrote';

/** Ana buys the seat while c is cut off. */
const sale = (system) => `${system}; set seat free; settle; partition c; ana@a: set seat ana`;

function listWarnings(script) {
  const { remedies } = followAdvice(script, READ_AFTER_RECOVERY);
  expect(remedies).not.toEqual([]);
  return remedies.flatMap(({ caveat = '' }) => caveat.match(/overwrites .*/) ?? []);
}

describe("a remedy that overwrites another client's value", () => {
  it.each([
    ['etcd', 'ben@c: set seat ben'],
    ['zookeeper', 'wait 30s; ben@c: set seat ben'],
    ['mongodb', 'ben@c: set seat ben'],
    ['postgresql', 'ben@c: set seat ben'],
    ['redis', 'ben@c: set seat ben'],
    ['cassandra', 'wait 30s; ben@c: set seat ben level=quorum'],
  ])('says so on %s', (system, purchase) => {
    const { remedies } = followAdvice(`${sale(system)}; ${purchase}`, READ_AFTER_RECOVERY);
    const overwriting = remedies.filter(({ value }) => value === 'ben');
    expect(overwriting).not.toEqual([]);
    for (const { caveat } of overwriting) expect(caveat).toContain(WARNING);
  });

  it('says so if its client read only an older value', () => {
    expect(listWarnings(`${sale('etcd')}; ben@c: read seat level=serializable; ben@c: set seat ben`)).toContain(
      WARNING,
    );
  });

  it.each([
    'rdbms; set seat free; ben: begin; partition ben; ana: set seat ana; ben: set seat ben',
    'mysql a; set seat free; ben: begin; crash a; restart a; ana: set seat ana; ben: set seat ben',
    'rdbms isolation=repeatable-read; set seat free; ben: begin; ben: read y; ana: set seat ana; ben: set seat ben',
    'rdbms; ben: begin; ben: set seat ben; crash a; restart a; ana: set seat ana; ben: set paid yes',
  ])('says so if it repeats a transaction that has no commit yet: %s', (script) => {
    expect(followAdvice(script, 'ben: commit; read seat').remedies).toMatchObject([
      { value: 'ben', caveat: expect.stringContaining(WARNING) },
    ]);
  });

  it("says so on Dynamo, whose client reads the other's version before it writes", () => {
    const [first] = followAdvice(`${sale('dynamo')}; ben@c: set seat ben`, READ_AFTER_RECOVERY).remedies;
    expect(first).toEqual({ command: 'heal; ben@c: set seat ben', caveat: WARNING, value: 'ben' });
  });

  it('says so if the other write timed out but took effect', () => {
    const script = 'cassandra; set seat free; settle; crash c; ana: set seat ana level=all; ben: set seat ben @c';
    expect(listWarnings(script)).toContain(WARNING);
  });

  it.each([
    [`${sale('etcd')}; ben@c: delete seat`, 'deletes seat=ana'],
    [`${sale('postgresql')}; ben@c: delete seat`, 'deletes seat=ana'],
    ['mongodb; ana: set seat ana; crash b c; ben: set seat ben & wait 1s', 'overwrites seat=ana'],
    [
      'postgresql synchronous_standby_names=b; partition b; ana: set seat ana; ben: set seat ben',
      'overwrites seat=ana',
    ],
    ['kubernetes; ana: apply web image=v1; partition cp3; ben: apply web image=v2 @cp3', 'overwrites web=1 v1'],
    ...['mysql', 'postgresql'].map((system) => [
      `${system}; cy: begin; cy: set seat cy; ana: set seat ana timeout=1s; cy: commit; settle; crash a; ben: set seat ben @a`,
      'overwrites seat=ana',
    ]),
  ])('says so of a delete, a completion, an object or a late write: %s', (script, warning) => {
    expect(why(script)).toContain(`${warning}, which another client wrote`);
  });

  it('says nothing of a merge that changes another field', () => {
    const answer = why('kubernetes; ana: apply web image=v1; partition cp3; ben: apply web replicas=3 @cp3');
    expect(answer).toContain('heal; ben: apply');
    expect(answer).not.toContain('overwrites');
  });

  it('says so if the default client wrote the value after the fault', () => {
    expect(listWarnings('etcd; partition c; set seat ana @a; ben@c: set seat ben')).toContain(WARNING);
  });
});

describe('a remedy does not warn of overwriting', () => {
  it.each([
    ['a value that its client has read', `${sale('etcd')}; ben: read seat @a; ben@c: set seat ben`],
    ["its client's own value", `${sale('etcd')}; ana@c: set seat ana2`],
    ['the same value', `${sale('etcd')}; ben@c: set seat ana`],
    ['the value that set the scene', 'etcd; set seat free; settle; partition c; ben@c: set seat ben'],
    ['a deleted value', `${sale('etcd')}; ana@a: delete seat; ben@c: set seat ben`],
    ['a value that is kept as a conflict', 'couchdb; ana: set seat ana @a; crash a; ben: set seat ben @a'],
    ['another key', `${sale('etcd')}; ben@c: set aisle ben`],
    ['a value that is kept as a sibling', `${sale('riak')}; ben@c: set seat ben pw=3`],
    [
      'a value that a timed-out attempt has replaced on a majority',
      'cassandra; ana: set seat ana; settle; crash c; ben: set seat ben level=all',
    ],
  ])('%s', (_, script) => {
    expect(listWarnings(script)).toEqual([]);
  });
});
