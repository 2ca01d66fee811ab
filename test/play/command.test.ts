import { describe, expect, it } from 'vitest';
import { cluster } from '../../src/library/index.ts';
import { executeVerbatim, openSeededSession, sessionFingerprint } from '../harness/session-scripts.ts';

function sessionAfter(system: string, script: string) {
  const session = openSeededSession(system, 1);
  executeVerbatim(session, script);
  return session;
}

const lastReply = (system: string, script: string, command = 'play') =>
  executeVerbatim(sessionAfter(system, script), command).at(-1);
const playOf = (system: string, script: string, command?: string) =>
  lastReply(system, script, command).rows.at(-1).play;
const captionsOf = ({ steps }) => steps.map(({ caption }) => caption);

describe('bad input', () => {
  it.each([
    ['show', 'play', 'there is nothing to play yet', 'set x apple; play'],
    ['wait 1s', 'play', 'there is nothing to play yet', 'set x apple; play'],
    ['wait 1s', 'play 1', 'nothing changed during command 1', 'set x apple; play'],
    [
      'set x 1',
      'play 9',
      'command 9 is not an operation, fault or wait in the current run',
      'use play without a number',
    ],
    [
      'set x 1; show',
      'play 2',
      'command 2 is not an operation, fault or wait in the current run',
      'use play without a number',
    ],
    [
      'set x 1; set x 2; undo',
      'play 2',
      'command 2 is not an operation, fault or wait in the current run',
      'use play without a number',
    ],
    ['loss a b 1%; wait 4h', 'play', 'command 2 has too many events to play', 'wait 1m; play'],
  ])('after "%s", "%s" says what to type instead', (script, command, what, remedy) => {
    const { problem } = lastReply('etcd', script, command);
    expect(problem.what).toBe(what);
    expect(problem.toString()).toContain(remedy);
  });
});

describe('a long run', () => {
  it('keeps its beginning and its end, and says how much is left out', () => {
    const leases = Array.from({ length: 40 }, (_, i) => `set k${i} v ttl=${10 + 5 * i}s`).join('; ');
    const captions = captionsOf(playOf('etcd', `${leases}; wait 5m`));
    expect(captions).toHaveLength(30);
    expect(captions[0]).toContain('k0');
    expect(captions.slice(-3).join(' ')).toContain('k39');
    expect(
      captions.filter((caption) => /^The \d+ steps in the next .* are left out\. Play a shorter wait/.test(caption)),
    ).toHaveLength(1);
  });

  it('can be cancelled, which changes nothing', () => {
    const script = 'set x 1; loss a b 1%; crash c; wait 2m';
    const session = sessionAfter('etcd', script);
    const job = session.execute(session.parse('play')[0]);
    expect(job.step(100).done).toBe(false);
    job.cancel();
    expect(sessionFingerprint(session)).toBe(sessionFingerprint(sessionAfter('etcd', script)));
    expect(executeVerbatim(session, 'play 1')[0].rows[0].play).toEqual(playOf('etcd', script, 'play 1'));
  });
});

describe('after time travel', () => {
  it('plays the last command that `undo` kept', () => {
    expect(playOf('etcd', 'set x 1; set x 2; undo')).toEqual(playOf('etcd', 'set x 1'));
  });

  it('stops where `rewind` cut a wait short', () => {
    const play = playOf('etcd', 'crash a; wait 3s; rewind 1s');
    expect(play.steps.at(-1).cluster.nowUs).toBe(1_000_000);
    expect(captionsOf(play)[0]).toContain('asked for pre-votes');
    expect(captionsOf(play).join(' ')).not.toContain('became the leader');
  });

  it('plays only the events that `step` ran', () => {
    const session = sessionAfter('etcd', 'set x 1 &; step 2');
    const { play } = executeVerbatim(session, 'play')[0].rows[0];
    expect(play.command).toBe('step 2');
    expect(captionsOf(play).join(' ')).not.toContain('acknowledgement');
    expect(play.steps.at(-1).cluster).toEqual(session.overview());
  });
});

describe('other cluster sizes', () => {
  const names = ({ nodes }) => nodes.map(({ name }) => name).join('');

  it('shows a member from the step that adds it', () => {
    const play = playOf('etcd', 'member add d');
    expect([names(play.before), names(play.steps.at(-1).cluster)]).toEqual(['abc', 'abcd']);
    expect(captionsOf(play)).toContain('d started.');
  });

  it('shows the removal of a member', () => {
    const play = playOf('etcd', 'wait 6s; member remove c');
    expect(captionsOf(play).join(' ')).toContain('the members were now a and b, with a quorum of 2');
    expect(captionsOf(play).join(' ')).toContain('c exited');
    expect(play.steps.at(-1).cluster.nodes[2].condition).toBe('removed');
  });

  it.each([
    ['etcd', 'set x 1'],
    ['etcd', 'crash n1; wait 3s'],
    ['zookeeper', 'crash n1; wait 3s'],
    ['redis', 'set x 1'],
  ])('tells %s with 100 nodes briefly: %s', async (system, script) => {
    const { steps } = (await cluster()).run(`use ${system} nodes=100; ${script}; play`);
    expect(steps.length).toBeGreaterThan(2);
    expect(steps.length).toBeLessThanOrEqual(12);
    expect(steps.filter(({ caption, messages }) => caption.length > 200 || messages.length > 12)).toEqual([]);
  });
});

it('the library returns the steps with their messages and clusters', async () => {
  const etcd = await cluster();
  const { kind, steps, text } = etcd.run('use etcd; partition c; set x apple; play');
  expect(kind).toBe('play');
  expect(steps[0]).toEqual({
    at: 0,
    caption: 'You sent `set x apple` to a.',
    messages: [{ from: 'you', to: 'a', label: 'put x apple', lost: false }],
    cluster: expect.objectContaining({ system: 'etcd' }),
  });
  expect(steps.flatMap(({ messages }) => messages.filter(({ lost }) => lost))).toEqual([
    { from: 'a', to: 'c', label: 'AppendEntries', lost: true },
    { from: 'a', to: 'c', label: 'commit 5', lost: true },
  ]);
  expect(steps.at(-1).cluster).toEqual(etcd.state());
  expect(text).toContain(steps[0].caption);
});

describe('arrows', () => {
  it('are in the step whose caption tells of sending them', () => {
    const { steps } = playOf(
      'cassandra',
      'set x old; settle; partition c; set x new @a; crash a; heal; read x@c level=quorum',
    );
    const labelsToB = (words: string) =>
      steps
        .find(({ caption }) => caption.includes(words))
        .messages.flatMap(({ to, label }) => (to === 'b' ? [label] : []));
    expect(labelsToB('also asked b')).toEqual(['digest x?']);
    expect(labelsToB('full rows')).toEqual(['read x?']);
  });

  it('of a pre-vote and its answers are in one step', () => {
    const [first] = playOf('etcd', 'set x 1; settle; crash a; wait 3s').steps;
    expect(first.messages.map(({ from, to }) => from + to)).toEqual(['ca', 'cb', 'bc']);
  });
});

it("a wait's title is in the text, but not in the JSON", async () => {
  const row = (await cluster()).run('use etcd; crash a; wait 3s; play');
  expect(row.text).toMatch(/^wait 3s \(command \d\): [bc] was elected leader/);
  expect(row).not.toHaveProperty('title');
});

describe('beside an operation', () => {
  const textOf = (system: string, script: string, command?: string) =>
    captionsOf(playOf(system, script, command)).join(' ');

  it('an election is told by its outcome, unless the operation never reached a node', () => {
    const text = textOf('etcd', 'partition a; set x 2 @a');
    expect(text).toContain('became the leader of term 3');
    expect(text).not.toContain('candidate');
    expect(textOf('etcd', 'powerloss a; set x 2 @a')).not.toContain('leader');
  });

  it("a driver's lookup is not told as the request, whose options keep their spelling", () => {
    expect(textOf('mongodb', 'ana: read x readPreference=secondary')).toContain(
      'server for `read x readPreference=secondary`, ana asked a',
    );
  });

  it('a result in the last instant of a later command is told', () => {
    const text = textOf(
      'rdbms',
      'ana: begin; ben: begin; ana: set x 2; ben: set x 3; wait 15s; ana: commit; wait 1s',
      'play 4',
    );
    expect(text).toContain('ben received the acknowledgement');
  });
});
