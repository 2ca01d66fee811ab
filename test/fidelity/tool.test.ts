/** The parts of `npm run fidelity` that need no server. */
import { describe, expect, it } from 'vitest';
import { compare, decideVerdict, formatComparison, simulate, summarize } from './compare.ts';
import { generateScript } from './generate.ts';
import { checkVersion, formatRecording, listChanges, parseScene, recordScene } from './record.ts';
import { RECORDINGS } from './recordings.ts';
import { parseScript, Refusal, SYSTEMS } from './script.ts';

describe('scripts for real servers', () => {
  it("sends a request to the node after @, or else to the client's node", () => {
    const { system, commands } = parseScript(
      'use postgres a b # two nodes\nread x; ben@b: set x "1 2"\nben: read x@a; ben: read x',
    );
    expect(system).toBe('postgresql');
    expect(commands.map(({ client, node, args }) => [client, node, args])).toEqual([
      ['you', 'a', ['x']],
      ['ben', 'b', ['x', '1 2']],
      ['ben', 'a', ['x']],
      ['ben', 'b', ['x']],
    ]);
  });

  it.each([
    ['', 'needs `use`'],
    ['set x 1', 'start with `use`'],
    ['use cassandra; read x', 'one of etcd, postgresql, redis'],
    ['use redis cluster-enabled=yes; read x', 'cluster-enabled= is not supported'],
    ['use redis sentinel=maybe; read x', 'write sentinel=true'],
    ['use etcd\nset x 1\npowerloss a', 'line 3: cannot run "powerloss a"'],
    ['use etcd; set x 1; expect ok', 'cannot run "expect ok"'],
    ['use etcd; use redis', 'cannot run "use redis"'],
    ['use etcd; set x 1 &', 'background'],
    ['use etcd; cut a -> b', 'cut NODE NODE'],
    ['use etcd; pause a 8s', 'pause NODES'],
    ['use etcd; heal a', 'forms are: heal'],
    ['use etcd; restart', 'restart NODES'],
    ['use etcd; read x@d', 'no node d'],
    ['use etcd; ana: crash a', 'no client'],
    ['use etcd; wait 30d', 'the limit is 10m'],
    ['use etcd; set x 1 ttl=1.5s', 'whole number of seconds'],
    ['use etcd; cas x "none" 1', 'cas KEY EXPECTED NEW'],
    ['use etcd; wipe c; partition c; restart c', 'would cross the partition'],
    ['use postgres; set x 1 synchronous_commit=off', 'synchronous_commit= is not supported'],
    ['use redis; failover', 'cannot run "failover"'],
  ])('refuses %j', (source, message) => {
    expect(() => parseScript(source)).toThrow(Refusal);
    expect(() => parseScript(source)).toThrow(message);
  });

  it("accepts the simulator's spellings of true and false", () => {
    expect(parseScript('use redis appendonly=yes sentinel=OFF; read x').settings).toEqual({
      appendonly: 'true',
      sentinel: 'false',
    });
  });

  it('refuses a script that the simulator rejects', async () => {
    await expect(simulate(parseScript('use etcd; read x level=quorum'))).rejects.toThrow(
      'the simulator rejects "read x level=quorum"',
    );
  });
});

describe.each(SYSTEMS)('random scripts for %s', (system) => {
  const generate = (): string[] => Array.from({ length: 200 }, (_, seed) => generateScript(system, seed + 1));

  it('depend only on the seed', () => {
    expect(generate()).toEqual(generate());
    expect(new Set(generate()).size).toBeGreaterThan(195);
  });

  it('can run on real servers, and cover every fault', () => {
    const verbs = generate().flatMap((source) => parseScript(source).commands.map(({ verb }) => verb));
    expect([...new Set(verbs)]).toEqual(
      expect.arrayContaining(['partition', 'cut', 'heal', 'crash', 'wipe', 'restart', 'pause', 'resume']),
    );
  });
});

describe('comparison', () => {
  const seeds = [
    ['ok', 'ok "1"'],
    ['unknown', 'ok none'],
  ];

  it('compares outcomes, values, WAIT counts and refusals to start', () => {
    expect(summarize({ outcome: 'fail', error: 'any text' })).toBe('fail');
    expect(summarize({ outcome: 'ok', value: null })).not.toBe(summarize({ outcome: 'ok', value: 'none' }));
    expect(summarize({ outcome: 'ok', value: 3, replicas: 0 })).toBe('ok "3" WAIT=0');
    expect([summarize({}), summarize({ error: 'did not start' })]).toEqual(['', 'refused']);
  });

  it('simulates every command with each seed', async () => {
    const runs = await simulate(parseScript('use postgres; set x 1; wipe b; restart b; read x@c'));
    expect(runs).toEqual(Array(20).fill(['ok', '', 'refused', 'ok "1"']));
  });

  it('needs one seed to give all the results', () => {
    expect(decideVerdict(seeds, [['unknown', 'ok none']])).toBe('match');
    expect(decideVerdict(seeds, [['ok', 'ok none']])).toBe('unstable');
  });

  it.each([
    [['ok "1"'], 'match'],
    [['fail', 'ok "1"'], 'match'],
    [['fail', 'fail', 'fail'], 'mismatch'],
    [['fail', 'unknown', 'fail'], 'unstable'],
  ])('judges the real reads %j as %s', async (reads, verdict) => {
    const remaining = [...reads];
    expect(await compare(seeds, async () => ['ok', remaining.shift()!])).toEqual({
      verdict,
      real: reads.map((read) => ['ok', read]),
    });
  });

  it('marks no difference in a discarded run', () => {
    const text = formatComparison(parseScript('use etcd; set x 1; read x'), [seeds[0]!], [['ok', 'fail'], seeds[0]!]);
    expect(text).toBe('use etcd\nset x 1  # ok\nread x   # simulated: ok "1"; real: fail | ok "1"');
  });

  it('prints a difference as a script that can run again', () => {
    const script = parseScript('use etcd; set x 1; read x');
    const text = formatComparison(script, [seeds[0]!], [['ok', 'fail']]);
    expect(text).toBe('use etcd\nset x 1  # ok\nread x   # DIFFERS simulated: ok "1"; real: fail');
    expect(parseScript(text)).toEqual(script);
  });
});

describe('recording', () => {
  it.each([
    ['3.6.17', '3.4.23'],
    ['3.6.17', '3.6.9'],
    ['17.10', '17.9'],
    ['17.10', '9.6.24'],
  ])('replaces %s with itself, but never with %s', (newer, older) => {
    expect(() => checkVersion({ system: 'etcd', version: newer }, older)).toThrow(
      `${older} is older than the recorded ${newer}`,
    );
    expect(() => checkVersion({ system: 'etcd', version: newer }, newer)).not.toThrow();
    expect(() => checkVersion({ system: 'etcd', version: older }, newer)).not.toThrow();
  });

  it.each(SYSTEMS)('can run every scene of %s, and write it back', (system) => {
    const recording = RECORDINGS.find((candidate) => candidate.system === system && candidate.topic === undefined)!;
    for (const scene of recording.scenes) expect(parseScene(scene).commands).toHaveLength(scene.steps.length - 1);
    expect(JSON.parse(formatRecording(recording))).toEqual(recording);
  });

  it('keeps the results of operations and of failed commands, and lists the changes', () => {
    const results = [
      { command: 'promote b', outcome: 'ok', ms: 1 },
      { command: 'promote a', outcome: 'fail', error: 'not in recovery', ms: 2 },
      { command: 'read x', outcome: 'ok', value: null, ms: 3 },
    ];
    const steps = [{ command: 'use postgres' }, { command: 'promote b' }, results[1]!, { ...results[2]!, value: '1' }];
    const old = { name: 'scene', date: '2026-01-01', section: '', steps };
    const scene = recordScene(old, results, '2026-02-02');
    expect(scene).toEqual({ ...old, date: '2026-02-02', steps: [...steps.slice(0, 3), results[2]] });
    expect(listChanges(old, scene)).toEqual([
      'read x: was {"outcome":"ok","value":"1"}, now {"outcome":"ok","value":null}',
    ]);
  });
});
