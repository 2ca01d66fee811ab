import { describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { followAdvice, run, systemsWith } from './follow-advice.ts';

// Some operations are meant to fail, so a remedy's success proves little. These tests follow each printed remedy,
// and check the data that it leaves.

const MREC = 'dynamodb a b c global=MREC';
const SAFE_RESPONSE = /The safe response is to read the latest value of k (\(.+\) )?and decide/;
const READ_AFTER_RECOVERY = 'heal; restart; resume; settle; cy: read k';

/** In each, Ana and Bo start from the same value. */
const RACES = [
  { name: 'lock', start: 'settle', expected: 'none', ana: 'ana', bo: 'bo' },
  { name: 'balance', start: 'set k 100; settle', expected: '100', ana: '70', bo: '50' },
  { name: 'counter', start: 'set k 1; settle', expected: '1', ana: '3', bo: '2' },
  { name: 'document', start: 'set k draft; settle', expected: 'draft', ana: 'edited', bo: 'signed' },
];

// By default, a crash empties a Redis master, so that a restart is no safe remedy.
const withDurableRedis = (name) => (name === 'redis' ? 'redis appendfsync=always' : name);

describe.each([...systemsWith('cas').map(withDurableRedis), MREC])('a cas on %s', (system) => {
  const harmlessFault = system === 'rdbms' ? 'crash a; restart a; settle' : 'partition c';
  // HBase's client waits for a region to move, unless it runs out of retries.
  const atCrashedNode = system === 'hbase' ? '@a retries=1' : '@a';

  describe.each(RACES)('that guards a $name', ({ start, expected, ana, bo }) => {
    const [first, second] = [`ana: cas k ${expected} ${ana}`, `bo: cas k ${expected} ${bo}`];

    it.each(['wait 1ms', harmlessFault])("is told the winner's value, and to read it, after %s", (fault) => {
      const script = `${system}; ${start}; ${fault}; ${first}; ${second}`;
      const { outcome, summary, remedies } = followAdvice(script, READ_AFTER_RECOVERY);
      expect({ outcome, remedies }).toEqual({ outcome: 'fail', remedies: [] });
      expect(summary).toContain(`The value ${ana} comes from`);
      expect(summary).toMatch(SAFE_RESPONSE);
      expect(run(openSession(), `use ${script}; ${READ_AFTER_RECOVERY}`).value).toBe(ana);
    });

    it('does not overwrite the winner after a crash', () => {
      const script = `${system}; ${start}; ${first}; settle; crash a; ${second} ${atCrashedNode}`;
      const { outcome, values } = followAdvice(script, READ_AFTER_RECOVERY);
      expect(outcome).not.toBe('ok');
      expect(values.filter((value) => value !== ana)).toEqual([]);
    });

    it('gets a safe remedy if only a crash stopped it', () => {
      const retry = `bo: cas k ${ana} ${bo} ${atCrashedNode}`;
      const { remedies } = followAdvice(
        `${system}; ${start}; ${first}; settle; crash a; ${retry}`,
        READ_AFTER_RECOVERY,
      );
      expect(remedies[0]).toEqual({ command: expect.stringContaining(retry), caveat: undefined, value: bo });
    });
  });

  it('is told that the key is absent', () => {
    const { summary } = followAdvice(`${system}; cas k 1 2`, 'read k');
    expect(summary).toMatch(/none|absent|no value|did not exist/);
    expect(summary).toMatch(SAFE_RESPONSE);
  });

  it('may try again once the lock is released', () => {
    const script = `${system}; ana: cas k none ana; bo: cas k none bo; ana: delete k`;
    const { remedies } = followAdvice(script, READ_AFTER_RECOVERY, 3);
    expect(remedies).toEqual([{ command: 'bo: cas k none bo', caveat: 'it works now', value: 'bo' }]);
  });
});

describe('a refused condition', () => {
  it('gets no way around a lock that is held on Redis', () => {
    const { summary, remedies } = followAdvice('redis; ana: cas k none ana ttl=1m; bo: cas k none bo ttl=1m', 'read k');
    expect(summary).toMatch(SAFE_RESPONSE);
    expect(remedies).toEqual([]);
  });

  it.each([
    [`${MREC}; ana: cas k none ana; bo: cas k none bo; ana: set k done`, 3],
    [`${MREC}; set k 1; settle; ana: delete k; bo: cas k 1 2`, 5],
    ['postgresql; partition a; promote b; ana: cas k none ana @a; bo: cas k none bo @a', 5],
    ['postgresql; partition a; promote b; ana: cas k none ana @a; bo: cas k none bo @a; ana: set k done @a', 5],
  ])('is not sent to a node that lacks the winner: %s', (script, n) => {
    const { summary, remedies } = followAdvice(script, 'read k', n);
    expect(summary).toMatch(SAFE_RESPONSE);
    expect(remedies).toEqual([]);
  });

  it('keeps a winner that has not been acknowledged yet', () => {
    expect(followAdvice(`${MREC}; ana: cas k none ana &; bo: cas k none bo`, READ_AFTER_RECOVERY).values).toEqual([
      'ana',
    ]);
  });

  it.each(['postgresql', 'mysql'])('is not sent to a replaced primary on %s', (system) => {
    const script = `${system}; set k 1; settle; partition a; set k 2; crash a; promote b; cas k 2 3 @b`;
    expect(followAdvice(script, 'read k')).toMatchObject({ outcome: 'fail', remedies: [] });
  });

  it.each([
    [`${MREC}; set k 2; cas k 2 3 @b`, 'settle; cas k 2 3 @b'],
    ['cassandra; set k 1; settle; partition c; set k 2 @c; cas k 2 3 @a', 'heal; settle; cas k 2 3 @a'],
    ['cassandra; set k 1; settle; partition c; set k 2 @c level=quorum; cas k 2 3 @a', 'heal; settle; cas k 2 3 @a'],
  ])('keeps its safe remedy if it saw a stale value: %s', (script, command) => {
    expect(followAdvice(script, READ_AFTER_RECOVERY).remedies[0]).toEqual({ command, caveat: undefined, value: '3' });
  });

  it('may try again once an increment has given the expected value', () => {
    expect(followAdvice('postgresql; set k 1; cas k 2 3; add k 1', 'read k', 3).values).toEqual(['3']);
  });

  it.each(['etcd', 'cassandra'])('tells the text "none" from an absent key on %s', (system) => {
    expect(followAdvice(`${system}; set k none; cas k none 1`, 'read k').summary).toContain('was "none", not none');
    expect(followAdvice(`${system}; cas k "none" 1`, 'read k').summary).toContain('was none, not "none"');
  });

  it('is not told to read in its transaction, whose snapshot may be stale', () => {
    const script = 'mysql; set k 100; ana: begin; ana: read k; bo: set k 70; ana: cas k 100 50';
    expect(run(openSession(), `use ${script}; ana: read k`).value).toBe('100');
    const { summary, remedies } = followAdvice(script, 'read k');
    expect(summary).toContain('k is 70');
    expect(summary).not.toContain('safe response');
    expect(remedies).toEqual([]);
  });
});

describe.each(systemsWith('add'))('an increment on %s', (name) => {
  const system = { riak: 'riak datatype=counter', redis: 'redis appendfsync=always' }[name] ?? name;
  const start = `${system}; ana: add k 1; settle`;
  const add = name === 'hbase' ? 'bo: add k 10 @a retries=1' : 'bo: add k 10 @a';

  it('is not repeated after it succeeded', () => {
    expect(followAdvice(`${start}; ${add}`, 'read k')).toMatchObject({ outcome: 'ok', remedies: [] });
  });

  it.each(['crash a', 'pause a'])('is applied once, or has its outcome shown, after %s', (fault) => {
    const { remedies, values } = followAdvice(`${start}; ${fault}; ${add}`, READ_AFTER_RECOVERY);
    const [{ command, caveat = '', value }] = remedies;
    const shown = String(run(openSession(), `use ${start}; ${fault}; ${add}; ${command}`).value);
    expect(value).toBe(/^returns the value, but cannot tell/.test(caveat) ? shown : '11');
    expect(values).not.toContain('21');
  });
});

describe('an append to a Kafka log', () => {
  const START = 'kafka min.insync.replicas=2; append k first; settle';
  const countCopies = (log) => log.filter((record) => record === 'second').length;

  it('is not repeated after it succeeded slowly', () => {
    expect(followAdvice(`${START}; pause a b c 5s; append k second`, 'read k')).toMatchObject({
      outcome: 'ok',
      remedies: [],
    });
  });

  it.each(['crash b c', 'partition a', 'pause a', 'pause b c'])('is stored once after timing out on %s', (fault) => {
    const script = `${START}; ${fault}; append k second @a timeout=1s`;
    const { outcome, remedies } = followAdvice(script, READ_AFTER_RECOVERY);
    expect(outcome).toBe('unknown');
    expect(remedies).not.toEqual([]);
    expect(remedies.map(({ value }) => countCopies(value))).toEqual(remedies.map(() => 1));
  });

  it('is repeated if it was refused', () => {
    const script = `${START}; crash b c; wait 1m; append k second`;
    const { remedies } = followAdvice(script, READ_AFTER_RECOVERY);
    expect(remedies[0]).toMatchObject({ command: expect.stringContaining('append k second') });
    expect(remedies[0].value).toEqual(['first', 'second']);
  });
});

describe('a timed-out update of a Riak map', () => {
  const follow = (update) => followAdvice(`riak datatype=map; partition a; ${update}`, READ_AFTER_RECOVERY);

  it('is not repeated for a counter', () => {
    const { remedies, values } = follow('update k n_counter 7 @a');
    expect(remedies).toMatchObject([
      { command: 'heal; settle; read k @a', caveat: expect.stringContaining('cannot tell') },
    ]);
    expect(values).toEqual([[{ field: 'n_counter', value: '7' }]]);
  });

  it.each(['name_register ana', 'seats_set 12', 'vip_flag enable'])('is repeated for %s', (change) => {
    expect(follow(`update k ${change} @a`).remedies[0].command).toBe(`heal; update k ${change} @a`);
  });
});

describe.each(systemsWith('begin'))('an interrupted transfer on %s', (system) => {
  const start = `${system}; set from 100; set to 0; settle; bo: begin; bo: add from -10`;
  const failovers = system === 'rdbms' ? [] : ['crash a; promote b', 'powerloss a; promote b'];

  it.each(['pause a 2s', 'partition bo', 'crash a; restart a; settle', ...failovers])(
    'is repeated whole after %s',
    (fault) => {
      const script = `${start}; ${fault}; bo: set to 10 timeout=1s`;
      expect(followAdvice(script, 'bo: commit; bo: read from').values).toEqual(['90']);
      expect(followAdvice(script, 'bo: commit; bo: read to').values).toEqual(['10']);
    },
  );

  it.each([
    ['goes on to commit', 'bo: add to 10 @a; bo: commit @a'],
    ['goes on writing', 'bo: read to @a; bo: add to 10 @a'],
    ['begins again', 'bo: begin @a; bo: add from -10 @a; bo: add to 10 @a'],
    ['begins again and commits', 'bo: begin @a; bo: add from -10 @a; bo: add to 10 @a; bo: commit @a'],
  ])('is applied whole and once if the client %s while the server is down', (_, steps) => {
    const script = `${start}; crash a; ${steps}`;
    expect(followAdvice(script, 'bo: commit; bo: read from').values).toEqual(['90']);
    expect(followAdvice(script, 'bo: commit; bo: read to').values).toEqual(['10']);
  });

  it.each([
    'crash a; bo: add to 10 @a; bo: add to 10 @a',
    'crash a; restart a; settle; bo: read to; bo: add to 10; crash a; bo: commit @a',
  ])('gets no part of a replay after %s', (steps) => {
    expect(followAdvice(`${start}; ${steps}`, 'bo: read to')).toMatchObject({ outcome: 'fail', remedies: [] });
  });

  it('is not replayed over a second begin that is still pending', () => {
    const { remedies } = followAdvice(`${start}; pause a; bo: begin; bo: add from -10`, 'bo: read from');
    expect(remedies.filter(({ command }) => command.includes('add'))).toEqual([]);
  });

  it('is not finished outside its transaction while a statement is pending', () => {
    const script = `${start}; powerloss a; bo: set to 10 &; wait 1s`;
    expect(followAdvice(script, 'bo: read to', 8).remedies).toEqual([]);
  });

  it('is completed by a repair that keeps its connection', () => {
    const script = `${start}; pause a; bo: set to 10 &; wait 1s`;
    expect(followAdvice(script, 'bo: commit; bo: read from', 8).values).toEqual(['90']);
  });
});

describe('the remedies for a failed transaction', () => {
  const START = 'postgresql isolation=repeatable-read; set k 100; bo: begin';

  it('repeat an increment once, and not together with its second attempt', () => {
    const aborted = `${START}; bo: read y; ana: add k 1; bo: add k 10`;
    expect(followAdvice(`${aborted}; bo: commit`, 'read k').values).toEqual(['111']);
    expect(followAdvice(`${aborted}; bo: add k 10; bo: commit`, 'read k').remedies).toEqual([]);
  });

  it('leave out statements that committed by themselves after the connection broke', () => {
    const script = `${START}; crash a; restart a; settle; bo: set y 1; bo: add k 1; settle; crash a; bo: add z 1`;
    expect(followAdvice(script, 'bo: read k').values).toEqual(['101']);
  });

  it.each(['read k @a', 'set y 1 @a', 'commit @a'])('do not repeat it on a replaced primary after %s', (command) => {
    const script = `postgresql; begin; set k 1; crash a; promote b; ${command}`;
    expect(followAdvice(script, 'read k')).toMatchObject({ outcome: 'fail', remedies: [] });
  });

  it.each([
    ['restart a; read k; read k; crash b; read k @b', '100'],
    ['restart a; read k; read k; crash a; set k 5', '5'],
    ['promote b; read k; read k; set k 5 @c', '5'],
    ['restart a; read k; set k 5 @b', '5'],
  ])('leave later commands their own remedies: %s', (steps, value) => {
    const script = `postgresql; set k 100; settle; begin; set k 1; crash a; ${steps}`;
    expect(followAdvice(script, 'read k').values).toEqual([value]);
  });

  it('do not repeat one that went on to commit', () => {
    const script = 'mysql; ana: begin; ana: set x 1; bo: begin; bo: add k 1; bo: add x 2; wait 60s; ana: commit';
    expect(followAdvice(`${script}; bo: rollback`, 'bo: commit; read k', 6).values).toEqual(['1']);
    expect(followAdvice(`${script}; bo: commit`, 'bo: commit; read k', 6).remedies).toEqual([]);
  });

  it('do not overwrite an update that it never read', () => {
    const script = `${START}; bo: read k; ana: set k 50; pause a 2s; bo: set k 90 timeout=1s`;
    expect(followAdvice(script, 'bo: commit; read k').values).toEqual(['50']);
  });
});

describe('a remedy comes with a warning', () => {
  it.each(['wait 1ms', 'partition c'])("if it overwrites another's edit on CouchDB, after %s", (fault) => {
    const script = `couchdb; set k v1; ${fault}; ana: read k; bo: read k; ana: set k ana; bo: set k bo`;
    expect(followAdvice(script, 'read k@a').remedies).toMatchObject([
      { value: 'bo', caveat: 'overwrites the value that it reads, so merge that first' },
      { value: 'ana', caveat: 'may create a conflict' },
    ]);
  });

  it('if it checks a condition in another region', () => {
    const script = `${MREC}; crash a; bo: cas k none bo @a`;
    expect(followAdvice(script, READ_AFTER_RECOVERY).remedies).toContainEqual(
      expect.objectContaining({ value: 'bo', caveat: expect.stringContaining("may overwrite another's write") }),
    );
  });

  it('or is withheld, if that region would give it a key that another client has taken', () => {
    const script = `${MREC}; ana: cas k none ana; crash a; bo: cas k none bo @a`;
    expect(followAdvice(script, READ_AFTER_RECOVERY).remedies).toEqual([]);
  });

  it("if it skips Kubernetes's version check", () => {
    const follow = (steps) =>
      followAdvice(
        `kubernetes; apply web replicas=2; ana: get deployment web; ${steps}; ana: replace web image=v2 @cp1`,
        'get deployment web',
      ).remedies;
    expect(follow('bo: apply web image=v3')).toMatchObject([
      { value: '2 v2', caveat: 'skips the version check; overwrites web=2 v3, which another client wrote' },
    ]);
    expect(follow('bo: apply web image=v3; crash cp1')).toEqual([]);
    expect(follow('crash cp1')).toEqual([{ command: 'restart; ana: replace web image=v2 @cp1', value: '2 v2' }]);
  });

  it('if it recreates a Kubernetes object that another client deleted', () => {
    const script = 'kubernetes; apply web replicas=3; get deployment web; bo: delete deployment web';
    expect(followAdvice(`${script}; replace web image=v2`, 'get deployment web').remedies).toMatchObject([
      { value: '1 v2', caveat: 'creates the object anew, with defaults for the other fields' },
    ]);
  });

  it('if it recreates a deleted CouchDB document', () => {
    const { remedies } = followAdvice('couchdb; set k 1; delete k; set k 2 rev=1-a', 'read k');
    expect(remedies[0]).toMatchObject({ value: '2', caveat: 'recreates the deleted document' });
  });

  it.each(['35s', '60s'])('if it runs without a lock that was lost in a pause of %s', (pause) => {
    const script = `zookeeper; ana: lock job; pause ana ${pause}; wait 70s; bo: lock job; bo: set k bo; ana: set k ana`;
    const { summary, values } = followAdvice(script, 'read k');
    expect(values).toEqual(['ana']);
    expect(summary).toContain('If the request relied on a lock, take that again first');
  });

  it('that does not assume that the client held a lock', () => {
    const script = 'zookeeper; ana: create k up ephemeral=true; pause ana 60s; wait 70s; ana: read k';
    const sentences = followAdvice(script, 'read k').summary.split('. ');
    expect(sentences.filter((sentence) => /\block/.test(sentence))).toEqual([expect.stringMatching(/^If /)]);
  });
});
