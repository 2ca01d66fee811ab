import { describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { followAdvice, run } from './follow-advice.ts';

describe('after a write with an unknown outcome, the advised read', () => {
  const cas = (system, fault) => `${system}; set k free; settle; ${fault}; cas k free ana @a`;

  it.each([
    [cas('etcd', 'crash b c'), 'restart; settle; read k @a', 'shows'],
    [cas('etcd level=serializable', 'crash b c'), 'restart; settle; read k @a level=linearizable', 'shows'],
    [cas('etcd read=lease', 'crash b c'), 'restart; settle; read k @a', 'may show'],
    [cas('etcd bug=local-read', 'crash b c'), 'restart; settle; read k @a', 'may show'],
    [cas('cassandra', 'partition b'), 'heal; settle; read k @a level=SERIAL', 'shows'],
    [`${cas('mongodb', 'partition a')} timeout=1s`, 'heal; settle; read k @a readConcern=linearizable', 'shows'],
    [`${cas('dynamodb', 'pause b c')} timeout=100ms`, 'resume b c; settle; read k @a ConsistentRead=true', 'shows'],
    [`${cas('rdbms', 'pause a')} timeout=1s`, 'resume a; settle; read k @a', 'shows'],
    [cas('zookeeper', 'crash b c'), 'restart; settle; sync k @a; read k @a', 'may show'],
  ])('for %s is `%s`', (script, command, verb) => {
    const { outcome, remedies } = followAdvice(script, 'wait 1ms');
    expect(outcome).toBe('unknown');
    expect(remedies).toMatchObject([{ command, caveat: expect.stringMatching(`^${verb} whether command`) }]);
  });

  it('is not sent to another ZooKeeper server than its sync', () => {
    const script = 'zookeeper; set x 1; set y 1; settle; partition c; cas x 1 4; crash a; cas x 1 10 @c';
    expect(followAdvice(script, 'wait 1ms').remedies).toEqual([]);
  });
});

describe('after a refused cas, the advised read returns the latest value', () => {
  const race = (system, options = '') =>
    `${system}; set k free; settle; ana: cas k free ana ${options}; ben: cas k free ben ${options}`;

  it.each([
    ['etcd', ''],
    ['etcd level=serializable', 'level=linearizable'],
    ['cassandra', 'level=SERIAL'],
    ['cassandra level=LOCAL_SERIAL', 'level=LOCAL_SERIAL'],
    ['dynamodb', 'ConsistentRead=true'],
    ['hbase consistency=timeline', 'consistency=strong'],
    ['mongodb', 'readConcern=linearizable'],
    ['mongodb readPreference=secondary', 'readConcern=linearizable readPreference=primary'],
    ['mongodb causalConsistency=true', 'readConcern=linearizable causalConsistency=false'],
  ])('on %s', (system, options) => {
    const script = race(system).replace('set k free', 'cas k none free');
    const how = options === '' ? '' : ` (with \`${options}\`)`;
    expect(followAdvice(script, 'wait 1ms').summary).toContain(`read the latest value of k${how} and decide`);
    expect(run(openSession(), `use ${script}; ben: read k ${options}`).value).toBe('ana');
  });

  it("at the serial level of Cassandra's own transaction", () => {
    expect(followAdvice(race('cassandra', 'level=local_serial'), 'wait 1ms').summary).toContain('`level=LOCAL_SERIAL`');
  });

  it('after a sync on ZooKeeper', () => {
    expect(followAdvice(race('zookeeper'), 'wait 1ms').summary).toContain('value of k (after `sync`) and decide');
  });

  it('with no option on an MREC table, where none would help', () => {
    const { summary } = followAdvice(race('dynamodb a b c global=MREC'), 'wait 1ms');
    expect(summary).toContain('value of k and decide');
  });
});
