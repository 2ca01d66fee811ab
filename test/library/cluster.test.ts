import { describe, expect, it } from 'vitest';
import { CommandError, check, cluster, ExpectationError, models } from '../../src/library/index.ts';

const STALE_READ = 'set x 1; partition c; set x 2; read x@c level=serializable';

function errorOf(action: () => unknown): unknown {
  try {
    action();
  } catch (error) {
    return error;
  }
  return undefined;
}

describe('shouldCancel', () => {
  it.each([
    ['etcd', 'drift b 1000x; slow c 2m; set x 1', 'settle'],
    ['kubernetes', 'apply web replicas=2; wait 10s; partition n1 n2; kubectl delete pod web-1', 'wait 10d'],
  ])('is asked during a long command, which it can undo: %s', async (system, setup, command) => {
    const c = await cluster(system);
    c.run(setup);
    const before = [c.state(), c.history(), c.script()];
    let calls = 0;
    const error = errorOf(() => c.run(`show\n${command}; heal`, { shouldCancel: () => ++calls === 20 }));
    expect(error).toBeInstanceOf(CommandError);
    expect(error).toMatchObject({ line: 2, column: 1, message: expect.stringContaining('cancelled and undone') });
    expect([c.state(), c.history(), c.script()]).toEqual(before);
  });

  it('undoes the command if it throws, and must be a function', async () => {
    const c = await cluster();
    c.run('drift b 2x');
    const before = c.state();
    let calls = 0;
    expect(() => c.run('wait 10d', { shouldCancel: () => ++calls > 3 && expect.unreachable('stop') })).toThrow('stop');
    expect(c.state()).toEqual(before);
    expect(() => c.run('show', { shouldCancel: true as never })).toThrow('shouldCancel must be a function');
  });
});

describe('run', () => {
  it('returns the last row with its text and no undefined fields', async () => {
    const c = await cluster();
    expect(c.run('show\nset x 1 # a comment')).toStrictEqual({
      ...{
        n: 3,
        line: 2,
        command: 'set x 1',
        kind: 'set',
        at: 0,
        took: 1.679,
        outcome: 'ok',
        client: 'you',
        node: 'a',
      },
      ...{ key: 'x', value: '1', call: 1, return: 2, text: expect.stringMatching(/^✓ ok/) },
    });
    expect(c.run('cas x 5 6').outcome).toBe('fail');
    expect(c.run('partition c; read x@c').outcome).toBe('unknown');
    expect(c.run('use redis; quit; use etcd').kind).toBe('quit');
    expect(c.state().system).toBe('redis');
  });

  it('reports background and blocked operations as pending', async () => {
    const c = await cluster('postgresql');
    expect(c.run('set x 1 &')).toMatchObject({ n: 2, outcome: 'unknown', pending: true });
    expect(c.run('wait').kind).toBe('wait');
    expect(c.history()).toMatchObject([{ n: 2, outcome: 'ok' }]);
    expect(c.run('begin; set x 2; bob: set x 3')).toMatchObject({ n: 6, pending: true });
    expect(c.state().blocked).toEqual([
      { n: 6, client: 'bob', reason: expect.stringContaining('lock'), since: expect.any(Number) },
    ]);
  });

  it('runs nothing after a syntax error, and stops at a refused command', async () => {
    const c = await cluster();
    expect(errorOf(() => c.run('set x 1\n  raed x'))).toMatchObject({
      name: 'CommandError',
      line: 2,
      column: 3,
      source: '  raed x',
    });
    expect(c.history()).toEqual([]);
    expect(() => c.run('set x 1; crash z; set x 2')).toThrow(CommandError);
    expect(c.run('read x').value).toBe('1');
  });

  it('refuses empty input, file access, newer scripts and bad arguments', async () => {
    const c = await cluster();
    for (const input of ['', '# comment', 'save a.cap', 'load a.cap', '# cap-tutor script 9\nshow'])
      expect(() => c.run(input)).toThrow(CommandError);
    expect(() => c.run(7 as never)).toThrow(/takes a string/);
    await expect(cluster({} as never)).rejects.toThrow(/takes a string/);
    await expect(cluster('ectd')).rejects.toThrow(/did you mean etcd/);
  });

  it('explains a failed expectation, also on a fork', async () => {
    const c = await cluster();
    c.run(STALE_READ);
    for (const target of [c.fork(), c]) {
      const error = errorOf(() => target.run('expect fresh'));
      expect(error).toBeInstanceOf(ExpectationError);
      expect(error).toMatchObject({
        message: expect.stringMatching(/cut\s+off\s+from\s+a\s+by\s+`partition/),
        result: { held: false, expected: 'fresh' },
      });
    }
  });
});

describe('a cluster', () => {
  it.each(['etcd', 'cassandra', 'postgresql'])(
    'is independent of its forks, and both scripts replay (%s)',
    async (system) => {
      const [c, twin, replay] = await Promise.all([cluster(system), cluster(system), cluster()]);
      for (const target of [c, twin]) target.run('set x 1; show; set y 1 &');
      const fork = c.fork();
      fork.run('crash b; undo 2; set x 2; partition c; expect ok');
      const forkState = fork.state();
      expect(c.run('wait; read x')).toEqual(twin.run('wait; read x'));
      expect([c.state(), c.history(), c.script()]).toEqual([twin.state(), twin.history(), twin.script()]);
      expect(fork.state()).toEqual(forkState);
      for (const target of [c, fork]) {
        replay.run(target.script());
        const { nodes, sides, at } = target.state();
        expect(replay.state()).toMatchObject({ nodes, sides, at });
      }
    },
  );

  it('returns copies of its data', async () => {
    const c = await cluster('kafka');
    (c.run('append x a; read x').value as string[]).push('b');
    Object.assign(c.state().settings, { acks: '0' });
    expect([c.history()[1]?.value, c.state().settings]).toEqual([['a'], {}]);
  });
});

describe('check(history())', () => {
  /** For these, the command asks the nodes, which a history lacks. */
  const EVENTUAL_MODELS = ['convergence', 'no-lost-write', 'set-full'];

  const writeSkew =
    'set x 1; set y 1; begin; bob: begin; read x; bob: read y; set y 2; bob: set x 2; commit; bob: commit';

  it.each([
    ['etcd', STALE_READ, false],
    ['etcd', 'set x "a b"; cas x 1 2; delete x; read x; partition c; set x@c 3; set y 1 &', true],
    ['postgresql', writeSkew, false],
    ['mysql', 'set x 5; begin; add x 1; rollback; begin; add x 2; commit; begin; read x', true],
    ['redis', 'set x 5; add x -1; read x', true],
    ['kafka', 'append x a; append x b', true],
  ])('agrees with the check command for every model that is not eventual: %s, %s', async (system, commands, valid) => {
    const c = await cluster(system);
    c.run(commands);
    expect(check(c.history()).valid).toBe(valid);
    for (const { name } of models.filter((model) => !EVENTUAL_MODELS.includes(model.name))) {
      if (errorOf(() => c.run(`check ${name}`)) instanceof CommandError) {
        expect(() => check(c.history(), { models: name })).toThrow(/does not support/);
        continue;
      }
      const verdicts = check(c.history(), { models: name }).models.map((result) => [
        result.model,
        { valid: result.valid, witness: result.witness?.map(({ id }) => id) },
      ]);
      expect(Object.fromEntries(verdicts)).toEqual(c.run(`check ${name}`).models);
    }
  });

  it('refuses siblings, as the command does', async () => {
    const c = await cluster('dynamo');
    c.run('set x 1 &; bob: set x@b 2; settle; read x');
    expect(() => c.run('check')).toThrow(/command 5 returned siblings/);
    expect(() => check(c.history())).toThrow(/command 5 returned siblings/);
  });
});

describe('JSON rows', () => {
  it('show has the cluster state', async () => {
    const c = await cluster('etcd seed=7');
    const state = c.run(`${STALE_READ}; show`).cluster;
    const follower = { condition: 'up', role: 'follower', leader: false };
    const latest = { values: [{ key: 'x', value: '2', version: 'rev 3' }], metrics: { term: '2', rev: '3' } };
    expect(state).toStrictEqual({
      ...{ system: 'etcd', seed: 7, at: 5.275, settings: {}, client: 'you', clients: [{ name: 'you', node: 'a' }] },
      nodes: [
        { name: 'a', condition: 'up', role: 'leader', leader: true, term: 2, ...latest },
        { name: 'b', ...follower, ...latest },
        {
          name: 'c',
          ...follower,
          values: [{ key: 'x', value: '1', version: 'rev 2' }],
          metrics: { term: '2', rev: '2' },
        },
      ],
      ...{ sides: [['a', 'b'], ['c']], faults: [{ n: 3, text: 'partition c' }], links: [], blocked: [] },
      sites: [],
    });
    expect(c.state()).toStrictEqual(state);
  });

  it('state lists the sites with their supporting nodes', async () => {
    const c = await cluster();
    c.run('use kafka nodes=4 net="a b k1 | c k2"');
    expect(c.state().sites.map((site) => site.join(' '))).toEqual(['a b k1', 'c k2', 'd k3']);
  });

  it('why has the causes and remedies that work', async () => {
    const c = await cluster();
    const { explanation } = c.run(`${STALE_READ}; why`);
    const blame = expect.stringContaining('`partition c` (command 3)');
    expect(explanation).toStrictEqual({
      n: 5,
      summary: blame,
      causes: expect.arrayContaining([
        { text: expect.stringContaining('set x 2'), causes: [{ text: blame, causes: [] }] },
      ]),
      remedies: expect.arrayContaining([{ text: 'heal; settle; read x@c level=serializable' }]),
      history: expect.arrayContaining([expect.objectContaining({ text: expect.stringContaining('set x 2') })]),
      preventions: [],
      partial: false,
    });
    for (const { text } of explanation?.remedies ?? []) expect(c.fork().run(text).value).toBe('2');
  });

  it('still form a history when show and why are among them', async () => {
    const c = await cluster();
    const rows = `show; ${STALE_READ}; why`.split(';').map((command) => JSON.stringify(c.run(command)));
    expect(check(rows.join('\n'))).toMatchObject({ valid: false, operations: 3, notes: [] });
  });
});
