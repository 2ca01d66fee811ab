import { describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { renderVerdictLine } from '../../src/reader/format/consistency-verdict.ts';
import { renderWriteStatus } from '../../src/reader/format/write-status.ts';
import { takeSnapshot } from '../../src/reader/playback/record-run.ts';
import type { Session } from '../../src/session/session.ts';
import { toPlainText } from '../../src/view/block.ts';
import { checkTrackedWrites } from '../../src/view/tracked-writes.ts';
import { isThoroughMode } from '../harness/run-counts.ts';
import { executeVerbatim, formatReply } from '../harness/session-scripts.ts';
import { readerAt } from '../tui/headless-reader.ts';
import { runRandomIncident } from '../why/claims/random-sessions.ts';

// MongoDB is left out, because it stores nothing for a write that changes no value.
const SYSTEMS = ['etcd', 'postgresql', 'zookeeper', 'redis', 'cassandra', 'dynamo'];
const SEEDS = Array.from({ length: isThoroughMode ? 60 : 4 }, (_, i) => i + 1);
const TRACKED = [{ key: 'x', value: '1', text: 'Ana paid' }];

/** The nodes that the header says store the tracked write. */
function claimedHolders(session: Session): readonly string[] {
  const snapshot = takeSnapshot(session);
  const [status = ''] = renderWriteStatus(snapshot, TRACKED, false).map(toPlainText);
  const names = /\(stored on (.*)\)/.exec(status)?.[1]?.split(/, | and /) ?? [];
  const members = snapshot.overview.nodes.filter(({ auxiliary }) => auxiliary !== true).map(({ name }) => name);
  return members.filter((name) => names.includes(name) || names.includes('all nodes'));
}

/** ZooKeeper shows an uncommitted write only in its log. */
function hasLogged(session: Session, node: string, value: string): boolean {
  const [reply] = executeVerbatim(session.fork(), `log ${node}`);
  return formatReply(reply).includes(`set /x ${value})`);
}

function verdictOf(session: Session, model: string): string {
  const topic = { models: [model], showsAvailability: false, trackedWrites: [] };
  return toPlainText(renderVerdictLine(takeSnapshot(session), new Set(['linearizable']), topic));
}

describe.each(SYSTEMS)('in random incidents on %s, the header', (system) => {
  it('does not name a node for having an equal value from another write', () => {
    let claims = 0;
    for (const seed of SEEDS) {
      // The same incident with distinct values shows where each write really is.
      const twinSteps = runRandomIncident(system, seed);
      for (const { session, script } of runRandomIncident(system, seed, true)) {
        const twin: Session = twinSteps.next().value.session;
        const holders = claimedHolders(session);
        if (holders.length === 0) continue;
        const [{ write }] = checkTrackedWrites(session.overview(), session.runHistory().rows, TRACKED);
        const distinct = { ...TRACKED[0], value: String(twin.state.results.get(write.n)?.value) };
        const [{ storedOn }] = checkTrackedWrites(twin.overview(), twin.runHistory().rows, [distinct]);
        const others = holders.filter((name) => !storedOn.includes(name) && !hasLogged(twin, name, distinct.value));
        expect(others, script).toEqual([]);
        claims += 1;
      }
    }
    expect(claims).toBeGreaterThan(0);
  });

  it('reports a loss only if `expect some` finds one, and never reassures beside a lost value', () => {
    for (const seed of SEEDS)
      for (const { session, script } of runRandomIncident(system, seed)) {
        const hasLostValue = session.overview().nodes.some(({ lostValues = [] }) => lostValues.length > 0);
        if (hasLostValue) expect(verdictOf(session, 'linearizable'), script).not.toBe('so far: linearizable');
        const [reply] = executeVerbatim(session.fork(), 'expect some write ok and lost');
        const allowed = reply.rows[0]?.held === true ? ['', 'so far: an acknowledged write was lost'] : [''];
        expect(allowed, script).toContain(verdictOf(session, 'no-lost-write'));
      }
  });
});

describe('in an exercise', () => {
  async function screenAfter(exercise: string, commands: readonly string[]): Promise<string> {
    const reader = await readerAt(exercise);
    await reader.advanceToQuestion();
    for (const command of commands) await reader.type(command);
    return reader.screen;
  }

  it('the picture shows both keys that the reader uses', async () => {
    const commands = [
      'cut a c',
      'ana@a: set ask hello',
      'ben@b: set reply hi',
      'carl@c: read reply',
      'carl@c: read ask',
    ];
    expect(await screenAfter('answer-first', commands)).toContain('[b: ask=hello  reply=hi]  [c: reply=hi]');
  });

  it('an open box does not present a deleted value as a lost one', async () => {
    const screen = await screenAfter('lying-ok', ['ana: set order ana', 'promote b', 'delete order @b']);
    expect(screen.replace(/\s+/g, ' ')).toContain('the read at b returned no value after a delete');
  });
});

// An emptied set is absent in Redis, so its nodes show no trace of the removal. Riak keeps the set.
it.each([
  ['redis-active-active', 'The removal of "parking" was acknowledged, but parking is on c.'],
  ['riak datatype=set', 'The removal of "parking" is on a and b.'],
])(
  'does not say that a removed element is back while a replica of %s has yet to receive the removal',
  (system, text) => {
    const session = openSession({});
    executeVerbatim(
      session,
      `use ${system}; append cart parking; settle; partition c; wait 2m; ana@a: remove cart parking; heal`,
    );
    const [status] = renderWriteStatus(
      takeSnapshot(session),
      [{ key: 'cart', value: 'not parking', text: 'no parking' }],
      false,
    );
    expect(toPlainText(status)).toBe(text);
  },
);

it.each([
  ['etcd', ['shop: 4 pods desired, 3 running, one missing']],
  ['eventual', []],
])('does not take the desired number of pods from a node that is behind (store=%s)', (store, expected) => {
  const session = openSession({});
  executeVerbatim(session, `use kubernetes store=${store}; apply shop replicas=2; wait 10s; partition cp1 n1`);
  executeVerbatim(session, 'wait 30s; apply shop replicas=4 @cp2; wait 5s; heal');
  expect(renderWriteStatus(takeSnapshot(session), [], false).map(toPlainText)).toEqual(expected);
});
