import { describe, expect, it } from 'vitest';
import { followAdvice, systemsWith } from './follow-advice.ts';

// Advice must rest on what a real client could know, and on data that the cluster keeps.

const TWICE = /may apply the change twice: to a real client, the outcome of command \d+ is unknown/;
const advise = (script, n = '') => followAdvice(script, 'show', n);

describe('an increment whose outcome is unknown', () => {
  it.each(systemsWith('add'))('is never repeated without a warning on %s', (system) => {
    const faults = ['crash a', 'powerloss a', 'pause a', 'partition you'];
    const scenes = faults.map((fault) => advise(`${system}; ${fault}; add k 10 @a timeout=1s`));
    const unknown = scenes.filter(({ outcome }) => outcome === 'unknown');
    expect(unknown).not.toEqual([]);
    for (const { command, caveat = '' } of unknown.flatMap(({ remedies }) => remedies)) {
      if (command.includes('add k')) expect(caveat).toMatch(TWICE);
      expect(caveat).not.toMatch(/shows? whether/);
    }
  });

  it('keeps its warning when a second attempt has failed', () => {
    const script = 'dynamodb; crash a; add k 10; restart; settle; crash a b c; add k 10';
    expect(advise(script)).toMatchObject({ outcome: 'fail', remedies: [{ caveat: expect.stringMatching(TWICE) }] });
  });

  it("does not burden another client's increment", () => {
    const script = 'dynamodb; crash a; add k 10; restart; settle; crash a b c; bo: add k 10';
    expect(advise(script).remedies).toMatchObject([{ caveat: undefined }]);
  });
});

describe('a read after an unknown outcome', () => {
  const caveatsOf = (steps) =>
    advise(`dynamodb; set k 5; partition a; ${steps}`, 4).remedies.map(({ caveat }) => caveat);

  it.each(['add k -1; bo@b: add k -1', 'cas k 5 4; bo@b: cas k 5 4', 'cas k 5 4; bo@b: set k 9'])(
    'cannot tell whose change it sees after %s',
    (steps) => {
      expect(caveatsOf(steps)).toEqual(["returns the value, but cannot tell command 4 from another client's change"]);
    },
  );

  it('shows which of two conditions passed', () => {
    expect(caveatsOf('cas k 5 4; bo@b: cas k 5 3')).toEqual(['shows whether command 4 took effect']);
  });
});

it.each([
  'postgresql a b; partition a; powerloss a; promote b; ben@b: cas seat none ben; ana@a: cas seat none ana',
  'mysql a b; partition a; powerloss a; promote b; ben@b: cas seat none ben; ana@a: cas seat none ana',
  'redis sentinel=true; partition a; cas job none early ttl=5m; wait 1m; late@b: read job',
  'postgresql nodes=5; partition a c | b d e; set x 1; promote b; read x@b',
  'mysql; partition a; set x 1; crash a; promote b; read x@b',
])('a replaced leader and its replicas are no remedy: %s', (script) => {
  expect(advise(script).remedies.filter(({ command }) => /@[ac]\b/.test(command))).toEqual([]);
});

it('waiting until a lost lock would have expired is no remedy for missing it', () => {
  const lost = 'redis sentinel=true down-after-milliseconds=5000; partition a; cas job none early ttl=30s; wait 20s';
  expect(advise(`${lost}; late@b: read job`).remedies).toEqual([]);
});

it('a slow success is not offered only a weaker guarantee', () => {
  expect(advise('etcd net=wan; crash a; wait 5s; set x 1; read x')).toMatchObject({ outcome: 'ok', remedies: [] });
});

describe('why names the deciding fact', () => {
  it.each(['', 'cy: read other &;'])('of a failure that a wait has just printed, beside "%s"', (other) => {
    const race = 'postgresql; ana: begin; ana: cas sam none ana; bo: cas sam none bo & ana: commit';
    expect(advise(`${race}; ${other} wait`).summary).toContain('The condition did not hold (sam is ana)');
  });

  it("of a causal session only if the missed write is another client's", () => {
    const start = 'mongodb causalConsistency=true readConcern=majority';
    expect(advise(`${start}; delay a c 200ms; ana: set x 1; bo: read x@c`).summary).toContain('covers one client');
    const own = advise(`${start}; partition b; set x 1 w=1; read x@b readConcern=local causalConsistency=false`);
    expect(own.summary).not.toContain('covers one client');
  });

  it.each(['etcd', 'zookeeper', 'dynamodb'])('of a write that outlasts its timeout on %s', (system) => {
    const script = `${system} net=wan; cas box none order7 timeout=1ms`;
    const { summary } = advise(script);
    expect(summary).toContain('still being committed');
    expect(summary).not.toMatch(/without a majority|no read sees/);
    expect(advise(script.replace(';', '; crash b c;')).summary).not.toMatch(/still being committed|only time/);
  });
});
