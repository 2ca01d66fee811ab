import '../harness/systems.ts';
import { describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { ReplicatedLog } from '../../src/core/replicated-log.ts';
import { assertDefined } from '../../src/core/unreachable.ts';
import type { Line } from '../../src/view/block.ts';
import { buildLogGrid } from '../../src/view/cluster/log-grid.ts';
import { layOutLogGrids } from '../../src/view/cluster/log-grid-lines.ts';
import { drawStage } from '../../src/view/cluster/stage.ts';
import { buildStageModel } from '../../src/view/cluster/stage-model.ts';
import { findPlay } from '../../src/view/play/captions.ts';
import { drawPlayer } from '../../src/view/play/player-screen.ts';
import { renderLine } from '../../src/view/render.ts';
import type { ClusterOverview, NodeOverview, Play } from '../../src/view/view-model.ts';
import { executeVerbatim } from '../harness/session-scripts.ts';

function overviewAfter(script: string): ClusterOverview {
  const session = openSession({});
  executeVerbatim(session, script);
  return session.overview();
}

const playOf = (script: string): Play =>
  assertDefined(
    findPlay(executeVerbatim(openSession({}), `${script}; play`).flatMap(({ blocks }) => blocks)),
    'the script can be played',
  );

const textOf = (lines: readonly Line[] = [], ascii = false): string =>
  lines.map((line) => renderLine(line, { colour: false, ascii })).join('\n');

const gridAfter = (script: string, ascii = false): string =>
  textOf(layOutLogGrids([buildStageModel(overviewAfter(script)).logs], 78, 12)(0), ascii);

const screensOf = (play: Play, terms?: ReadonlySet<string>): readonly string[] =>
  play.steps.map((_, step) => textOf(drawPlayer(play, step, 80, 22, terms)));

const STRANDED_ENTRY = 'use etcd; set x 1; partition a; set x 2; set x@b 3; wait 1s';
const FAILOVER = 'use postgresql; set order unpaid; settle; partition a; set order paid; crash a; promote b';

describe('the log grid', () => {
  it('aligns entries, and marks uncommitted, conflicting and missing ones without colour', () => {
    expect(gridAfter(STRANDED_ENTRY)).toMatchInlineSnapshot(`
      "index  4        5      6         7
      a      2 no-op  2 x=1  ≠(2 x=2)  –
      b      2 no-op  2 x=1  3 no-op   3 x=3
      c      2 no-op  2 x=1  3 no-op   3 x=3
      entries: term and change   ≠ conflicts with c   ( ) not known to be committed"
    `);
    expect(gridAfter(STRANDED_ENTRY, true)).toContain('2 x=1  #(2 x=2)  -');
  });

  it.each([
    ['zookeeper', 'set x 2; wait 20s; set x@b 3'],
    ['kafka', 'set x 2 acks=1; wait 1m; set x@b 3'],
    ['mongodb', 'set x 2 w=1; wait 30s'],
    ['postgresql', 'set x 2; promote b'],
    ['mysql', 'set x 2; promote b; set x@b 3'],
    ['redis sentinel=on', 'set x 2; wait 2m; set x@b 3'],
  ])('marks the write that only the old leader of %s has', (system, commands) => {
    const [, a = '', ...others] = gridAfter(`use ${system}; set x 1; settle; partition a; ${commands}`).split('\n');
    expect(a).toMatch(/ x=1 +≠\(?\w+ x=2/);
    expect(others.join()).not.toContain('x=2');
  });

  it('shows on the stage that a promoted standby lacks a commit', () => {
    expect(textOf(drawStage(buildStageModel(overviewAfter(FAILOVER)), 78, 12))).toMatch(
      /a✗ +1 order=unpaid +≠1 order=paid\n +b +1 order=unpaid +2 new/,
    );
  });

  it.each([7, 10, 12])('is explained by a sentence on a stage of %i rows', (height) => {
    expect(textOf(drawStage(buildStageModel(overviewAfter(FAILOVER)), 78, height))).toContain(
      "b lacks a's log entry order=paid",
    );
  });

  it('does not say that a node lacks an entry which reads like one of its own', () => {
    const overview = overviewAfter(`${FAILOVER}; set order paid @b`);
    expect(textOf(drawStage(buildStageModel(overview), 78, 7))).not.toContain('lacks');
  });

  it('reads only the entries around the conflict, the commit point and the end', () => {
    let reads = 0;
    const [template] = overviewAfter('use etcd').nodes as [NodeOverview];
    const nodeWith = (name: string, length: number, newTermFrom: number): NodeOverview => ({
      ...template,
      name,
      term: undefined,
      log: ReplicatedLog.of(
        Array.from({ length }, (_, i) => (i + 1 < newTermFrom ? 1 : 2)),
        { labels: ['index', 'term'], committed: newTermFrom > length ? 2999 : 7000 },
        (term) => {
          reads++;
          return { id: term, term, text: 'x' };
        },
      ),
    });
    const grid = buildLogGrid([nodeWith('a', 5000, Infinity), nodeWith('b', 10_000, 3000)]);
    expect(textOf(layOutLogGrids([grid], 78, 3)(0))).toMatchInlineSnapshot(`
      "index  2999  3000    …  5000    5001  …  7000  7001   …  9998   9999   10000
      a      1 x   ≠(1 x)  …  ≠(1 x)  –     …  –     –      …  –      –      –
      b      1 x   2 x     …  2 x     2 x   …  2 x   (2 x)  …  (2 x)  (2 x)  (2 x)"
    `);
    expect(reads).toBeLessThan(120);
  });

  it('keeps the logs of an earlier step after a node has truncated its own', () => {
    const screens = screensOf(playOf(`${STRANDED_ENTRY}; pause a 1s; heal; wait 3s`));
    expect(screens[0]).toContain('≠(2 x=2)');
    expect(screens.at(-1)).not.toContain('≠');
  });

  it('is hidden while a question is open', () => {
    expect(buildStageModel(overviewAfter(STRANDED_ENTRY), { hidden: new Set(['a']) }).logs).toBeUndefined();
  });
});

describe('elections', () => {
  const timersAfter = (script: string): readonly string[] =>
    buildStageModel(overviewAfter(script)).nodes.flatMap(({ name, election }) =>
      election.timer === undefined ? [] : [name],
    );

  it('show the timers of the nodes that have no leader and could elect one', () => {
    expect(timersAfter('use etcd')).toEqual([]);
    expect(timersAfter('use etcd; partition c; wait 5s')).toEqual([]);
    expect(timersAfter('use etcd; partition a')).toEqual(['b', 'c']);
    expect(timersAfter('use mongodb; crash a')).toEqual(['b', 'c']);
  });

  it("show a candidate's votes, and none once it has won", () => {
    const screens = screensOf(playOf('use etcd; crash a; wait 3s'));
    expect(screens.join()).toMatch(/timer \d\.\d s.*1\/2 votes/s);
    expect(screens.at(-1)).not.toMatch(/timer|\d votes|voted/);
  });
});

describe('internal numbers', () => {
  it('appear in the book once their term has been introduced, and elsewhere with a label', () => {
    const play = playOf('use cassandra; set x 1; settle; set x 2');
    const boxOf = (terms?: ReadonlySet<string>): string => screensOf(play, terms).at(-1)?.split('└')[0] ?? '';
    expect(boxOf(new Set())).not.toMatch(/timestamp|@\d/);
    expect(boxOf(new Set(['timestamp']))).toMatch(/timestamp \d+/);
    expect(boxOf()).toMatch(/timestamp \d+/);
  });

  it('leave no log, term, timer or vote in a picture if no term has been introduced', () => {
    const { logs, nodes } = buildStageModel(overviewAfter('use etcd; set x 1; crash a'), { explainedTerms: new Set() });
    expect(logs).toBeUndefined();
    for (const { protocolLines, election } of nodes) expect([protocolLines, election]).toEqual([[], {}]);
  });

  it.each(['postgresql', 'mysql', 'zookeeper'])('of %s are not in the player', (system) => {
    expect(screensOf(playOf(`use ${system}; set x 1`)).join()).not.toMatch(/LSN|0\/3|0x1|GTID/);
  });
});
