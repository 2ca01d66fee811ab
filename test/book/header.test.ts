import { describe, expect, it } from 'vitest';
import { parseGeneratedCommand } from '../../src/book/parse/fields.ts';
import { runLines } from '../../src/book/run/statements.ts';
import { openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { assertDefined } from '../../src/core/unreachable.ts';
import { drawHeaderCluster } from '../../src/reader/format/cluster-model.ts';
import { renderVerdictLine } from '../../src/reader/format/consistency-verdict.ts';
import { renderWriteStatus } from '../../src/reader/format/write-status.ts';
import {
  animatedVirtualTimeUs,
  animationDurationMs,
  frameAt,
  runAndCaptureFrames,
} from '../../src/reader/playback/animation.ts';
import { takeSnapshot } from '../../src/reader/playback/record-run.ts';
import { toPlainText } from '../../src/view/block.ts';
import '../harness/systems.ts';

const NO_NODES: ReadonlySet<string> = new Set();

/** Runs a script and returns the page header as plain text. */
function renderHeader(script: string, hidden: ReadonlySet<string> = NO_NODES): readonly string[] {
  const session = openSession({});
  const rows = runToCompletion(runLines(session, script.trim().split('\n').map(parseGeneratedCommand))).flatMap(
    ({ reply }) => reply.rows,
  );
  expect(rows.filter(({ outcome }) => outcome === 'invalid')).toEqual([]);
  const overview = session.overview();
  const lines = drawHeaderCluster(overview, { hidden, knownTerms: new Set(['leader']) }, { width: 78, maxHeight: 2 });
  return [...lines, ...renderWriteStatus(takeSnapshot(session), [], hidden.size > 0)].map((line) =>
    toPlainText(line).trimEnd(),
  );
}

describe('the page header', () => {
  it('shows a cut link that causes no partition, and an isolated client', () => {
    expect(renderHeader('cut a c')[0]).toMatch(/\] +a ─╳─ c$/);
    expect(renderHeader('ben: read x; partition ben')[0]).toMatch(/\] majority +╳ +ben$/);
  });

  it('shows the nodes in a row and marks the partition', () => {
    expect(renderHeader('use etcd; set seat free; settle; partition c; set seat ana; wait 1ms')).toEqual([
      '[a★: seat=ana]  [b: seat=ana] majority  ╳  [c: seat=free (stale)]',
    ]);
    expect(renderHeader('use etcd; set seat free; settle; partition c', new Set(['c']))).toEqual([
      '[a★: seat=free]  [b: seat=free]  ╳  [c: ?]',
    ]);
  });

  it('lists each value with its nodes if the brackets have no room', () => {
    const script =
      'set seat free; settle; partition a; ana@a: set seat ana; partition c; ben@c: set seat ben &\nwait 1ms';
    expect(renderHeader(script).slice(0, 2)).toEqual([
      '[a b] majority ╳ [c☆]   seat=free on a b c · pending: ana on a, ben on c',
      'c leader',
    ]);
  });

  it('shows the latency of a slow link', () => {
    expect(renderHeader('use etcd; set seat free; settle; delay a c 50ms')).toEqual([
      '[a★: seat=free]  [b: seat=free]  [c: seat=free]   a ═ 50 ms ═ c',
    ]);
    expect(renderHeader('use etcd net=wan; set seat free; settle')).toEqual([
      '[a★: seat=free]═ 80 ms ═[b: seat=free]═ 80 ms ═[c: seat=free]',
    ]);
  });

  it('keeps nodes in place during a failover', () => {
    const steps = ['use postgresql', 'partition a', 'promote b', 'crash a', 'heal'];
    for (const i of steps.keys()) expect(renderHeader(steps.slice(0, i + 1).join(';'))[0]).toMatch(/^\[a.*\[b.*\[c/);
  });

  it('shows the hints on fallback nodes until they are handed off', () => {
    const script = 'use dynamo a b c d e; set x 1; settle; partition d e; ben@e: set x 2';
    expect(renderHeader(script)).toEqual(['[a b c: x=1]  ╳  [d e: x=2 (hint)]']);
    expect(renderHeader(`${script}; heal; settle`)[0]).toMatch(/\[d e\]$/);
  });

  it.each([
    ['dynamo r=1 w=1', '[a: x=milk]  [b: x=milk]  ╳  [c: x=eggs]'],
    ['couchdb nodes=3', '[a: x=milk]  [b]  ╳  [c: x=eggs]'],
    ['cassandra', '[a: x=milk (stale)]  [b: x=milk (stale)]  ╳  [c: x=eggs]'],
  ])('calls the earlier of two concurrent writes stale only if %s will discard one', (system, expected) => {
    expect(renderHeader(`use ${system}; partition c; ana@a: set x milk; ben@c: set x eggs; wait 5s`)).toEqual([
      expected,
    ]);
  });

  it('calls an overwritten value stale in a system that keeps siblings', () => {
    expect(renderHeader('use dynamo; set x 1; settle; partition c; set x 2')).toEqual([
      '[a: x=2]  [b: x=2]  ╳  [c: x=1 (stale)]',
    ]);
  });

  it('labels unreadable writes', () => {
    expect(renderHeader('use postgresql synchronous_standby_names=b; crash b; ana: set order ana; wait 1h')).toEqual([
      '[a★: order=ana (pending)]  [b: crashed]  [c: order=ana]',
      'ana is waiting for b (1 h so far).',
    ]);
  });

  it('groups identical neighbours in a large cluster', () => {
    expect(
      renderHeader('use etcd a b c d e; set seat free; settle; partition a e; wait 3s; set seat ana @b; settle'),
    ).toEqual(['[a e: seat=free (stale)]  ╳  [b d: seat=ana]  [c★: seat=ana] majority']);
  });

  it('uses one row per node role and one column per partition side', () => {
    const script = 'use kubernetes; apply print replicas=1; wait 10s; partition cp1 n1; wait 80s; you@cp2: get pods';
    const before = [
      'desired [cp1: print=1]  ╳  [cp2: print=1]  [cp3★: print=1] majority',
      'running [n1: print ■]   ╳  [n2: print none]',
      'print: 1 pod desired, 1 running',
    ];
    expect(renderHeader(script)).toEqual(before);
    expect(renderHeader(`${script}; wait 7m`).at(-1)).toBe('print: 1 pod desired, 2 running, one too many');
    expect(renderHeader(script, new Set(['n1', 'n2'])).slice(1)).toEqual(['running [n1: ?]         ╳  [n2: ?]']);
  });
});

describe('a long wait', () => {
  it('plays as a time-lapse that pauses at state changes', () => {
    const session = openSession({});
    runToCompletion(runLines(session, ['use etcd', 'set seat free', 'pause a 2m'].map(parseGeneratedCommand)));
    const [wait] = parseGeneratedCommand('wait 10m').statements;
    const { frames, reply } = runToCompletion(
      runAndCaptureFrames(session, assertDefined(wait, 'the line has one statement')),
    );
    const step = { tookUs: assertDefined(reply.rows.at(-1), 'a wait has a row').tookUs, frames };
    // At least two changes: a new leader is elected, and node a resumes.
    expect(frames.length).toBeGreaterThanOrEqual(2);
    const wakes = assertDefined(
      frames.find(({ overview }) => overview.nodes[0]?.condition === 'up'),
      'a wakes up',
    );
    expect(wakes.afterUs / 60e6).toBeCloseTo(2, 1);
    let clock = 0;
    let pausedTicks = 0;
    for (let ms = 0; ms <= animationDurationMs(step); ms += 50) {
      const now = animatedVirtualTimeUs(step, ms);
      expect(now).toBeGreaterThanOrEqual(clock);
      if (now === clock && now > 0) pausedTicks++;
      clock = now;
      expect(frameAt(step, ms)?.nodes[0]?.condition ?? 'paused').toBe(now < wakes.afterUs ? 'paused' : 'up');
    }
    expect(clock).toBe(step.tookUs);
    expect(pausedTicks).toBeGreaterThan(10);
  });
});

describe('the verdict', () => {
  const stale = 'use cassandra; set x a; settle; partition c; ana: set x b; ben@c: read x';
  it.each([
    ['', 'set x a; read x', 'so far: no stale reads'],
    ['', 'use cassandra; add n 1; settle; partition c; add n 1; read n@c', ''],
    ['', stale, 'so far: a stale read by ben'],
    ['linearizable available', stale, 'so far: not linearizable, available'],
    ['linearizable sequential causal', stale, 'so far: not linearizable'],
    ['available', 'partition c; read x@c', 'so far: c was unavailable'],
    ['available', 'use cassandra; partition c; wait 1m; read x@c level=quorum', 'so far: c was unavailable'],
    // A client timeout, an isolated client, a crashed node and a failed compare-and-set do not
    // violate availability.
    ['available', 'set x a timeout=1ms', ''],
    ['available', 'ben: set x a; partition ben; ben: set x b timeout=5s', ''],
    ['available', 'crash c; read x@c; cas x a b; restart c', ''],
  ])('uses only the known terms "%s" after %s', (words, script, expected) => {
    expect(verdictOf(script, words, { showsAvailability: true })).toBe(expected);
  });

  const lost = 'use postgresql; set x a; settle; partition a; ana@a: set x b; crash a; promote b; ben@b: read x';
  const conflict = 'use cassandra; partition c; set x 1 @a; set x 2 @c; heal; settle; read x level=all';
  it.each([
    [['linearizable', 'sequential'], stale, 'so far: not linearizable, but sequential'],
    [['causal'], stale, 'so far: causal'],
    [['serializable'], stale, ''],
    [['no-lost-write'], 'set x a; read x', ''],
    // The write is still on the disk of a.
    [['no-lost-write'], lost, ''],
    [['no-lost-write'], `${lost}; wipe a`, 'so far: an acknowledged write was lost'],
    [['no-lost-write'], conflict, 'so far: an acknowledged write was lost'],
    [['no-lost-write'], `${conflict}; set x 3`, 'so far: an acknowledged write was lost'],
    [['linearizable'], conflict, ''],
    [
      ['linearizable'],
      'use postgresql; set x a; settle; partition a; set x b; crash a; promote b; set x b @b; read x@b',
      '',
    ],
    [['linearizable', 'sequential'], lost, 'so far: not linearizable'],
    [['causal'], lost, ''],
  ])('is only about %j after %s, and never reassures after a loss', (models, script, expected) => {
    expect(verdictOf(script, 'linearizable sequential causal available', { models })).toBe(expected);
  });

  it('does not deny a stale read that the model allows', () => {
    expect(verdictOf(stale, 'linearizable causal available', { models: ['causal'], showsAvailability: true })).toBe(
      'so far: causal, available',
    );
  });

  it('does not take an overwrite and a stale read for a lost write', () => {
    const trackedWrites = [{ key: 'y', value: '1', text: 'Ana paid' }];
    expect(verdictOf(`${stale}; set y 1; set y 2; wait 1s`, '', { models: ['no-lost-write'], trackedWrites })).toBe('');
  });
});

describe('the story line', () => {
  const lost = 'use cassandra; set cart dinner; set cart drink; settle';
  const failover = 'set cart free; ana@a: set cart ana; partition a; wait 5s';
  it.each([
    ['dinner', 'Ana paid', 'set cart dinner; settle', 'Ana paid (stored on all nodes).'],
    ['dinner', 'Ana paid', lost, 'Ana paid, but the cart is "drink".'],
    ['dinner', 'a dinner', 'set cart dinner; settle', 'The write "a dinner" is on all nodes.'],
    ['dinner', 'a dinner', lost, 'The write "a dinner" was acknowledged, but the cart is "drink".'],
    ['once', 'one cart', 'set cart dinner', 'The rule "one cart" holds.'],
    ['once', 'one cart', lost, 'The rule "one cart" is broken: it happened again.'],
    ['once', 'one cart', 'set cart dinner; crash a b c', 'The rule "one cart" holds.'],
    ['once', 'one cart', 'set cart dinner; partition a; set cart drink', 'The rule is "one cart".'],
    ['ana', 'Ana paid', `${failover}; ben@b: set cart ben`, 'Ana paid, but leader c has cart=ben.'],
    ['ana', 'Ana paid', `${failover}; ben@b: set cart free`, 'Ana paid, but leader c has cart=free.'],
    ['ana', 'Ana paid', `${failover}; ben@b: delete cart`, 'Ana paid, but leader c has no cart.'],
    ['ana', 'Ana paid', 'set cart ana; delete cart; settle', 'Ana paid, but no node has the cart.'],
    ['ana', 'Ana paid', 'set cart ana; settle; crash b c', 'Ana paid (stored on a).'],
    ['ana', 'Ana paid', 'delay a b 200ms; cut a c; set cart ana', 'Ana paid (stored on a and b).'],
    ['ana', 'Ana paid', 'use redis; partition a; set cart ana; pause a', 'Ana paid, but no running node has the cart.'],
    [
      'ana',
      'Ana paid',
      'use redis cluster-enabled=yes nodes=6; set cart ana; set cart ben; settle',
      'Ana paid, but the cart is "ben".',
    ],
    ['dinner', 'Ana paid', `${lost}; partition c; set cart tea`, 'Ana paid, but the running nodes have other values.'],
    ['ana', 'Ana paid', 'use postgresql; begin; set cart ana; commit; settle', 'Ana paid (stored on all nodes).'],
    ['ana', 'Ana paid', 'set cart ana; settle; partition c; set cart ana', 'Ana paid (stored on a and b).'],
    [
      'ana',
      'Ana paid',
      'partition a; set cart ana @a; wait 5s; set cart ana @b; settle',
      'Ana paid (stored on b and c).',
    ],
    ['ana', 'Ana paid', 'use postgresql; set cart ana; settle; partition a; set cart ana; crash a', 'Ana paid.'],
    ['ana', 'Ana paid', 'use mongodb w=0; slow a 1s; set cart ana', 'Ana paid, but no node has the cart.'],
    [
      'ana',
      'Ana paid',
      'use mongodb; partition a; set cart ana w=1; wait 15s; set cart ana @b; wait 1s',
      'Ana paid (stored on b and c).',
    ],
    [
      'none',
      'Ana cancelled',
      'use cassandra; partition c; set cart ana; delete cart; settle',
      'Ana cancelled (stored on a and b).',
    ],
    [
      'not tea',
      'no tea',
      'use dynamo; append cart tea; remove cart tea; settle',
      'The removal of "tea" is on all nodes.',
    ],
    [
      'not tea',
      'no tea',
      'use dynamo; partition c; append cart tea; remove cart tea',
      'The removal of "tea" is on a and b.',
    ],
  ])('is a sentence for the value %s and the label "%s" after %s', (value, text, script, expected) => {
    expect(renderWriteStatus(snapshotAfter(script), [{ key: 'cart', value, text }], false).map(toPlainText)).toEqual([
      expected,
    ]);
  });

  it.each(['read cart', 'rollback'])('does not report an uncommitted write after %s', (last) => {
    const snapshot = snapshotAfter(`use postgresql; begin; set cart ana; ${last}`);
    expect(renderWriteStatus(snapshot, [{ key: 'cart', value: 'ana', text: 'Ana paid' }], false)).toEqual([]);
  });
});

function snapshotAfter(script: string) {
  const session = openSession({});
  runToCompletion(runLines(session, [parseGeneratedCommand(script)]));
  return takeSnapshot(session);
}

function verdictOf(script: string, words: string, topic): string {
  const about = { models: [], showsAvailability: false, trackedWrites: [], ...topic };
  return toPlainText(renderVerdictLine(snapshotAfter(script), new Set(words.split(' ')), about));
}
