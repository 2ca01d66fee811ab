import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { assertDefined } from '../../src/core/unreachable.ts';
import { buildBookClusterModel } from '../../src/reader/format/cluster-model.ts';
import { buildHistoryTimeline } from '../../src/reader/format/history-diagram.ts';
import { takeSnapshot } from '../../src/reader/playback/record-run.ts';
import type { Session } from '../../src/session/session.ts';
import { describeNode, linkCommand, nodeActions } from '../../src/view/cluster/stage-actions.ts';
import { buildStageModel, linkBetween } from '../../src/view/cluster/stage-model.ts';
import { isFigureBlock } from '../../src/view/diagram/figure.ts';
import { describeChart, type LaneChart, sequenceChart, spaceTimeChart } from '../../src/view/diagram/lane-chart.ts';
import { anyFaultLine, executeVerbatim, openSeededSession } from '../harness/session-scripts.ts';
import { systems } from '../harness/systems.ts';

function sessionAfter(script: string): Session {
  const session = openSeededSession('etcd', 1);
  executeVerbatim(session, script);
  return session;
}

const pairsOf = <T>(items: readonly T[]): (readonly [T, T])[] =>
  items.flatMap((a, i) => items.slice(i + 1).map((b) => [a, b] as const));

function linksOf(session: Session): { command: string; passes: boolean[] }[] {
  const model = buildStageModel(session.overview());
  return pairsOf(model.nodes).map(([a, b]) => {
    const { forward, backward } = linkBetween(model, a, b);
    return { command: linkCommand(model, a, b), passes: [forward, backward] };
  });
}

function expectEachLinkToToggle(session: Session): void {
  for (const [i, { command }] of linksOf(session).entries()) {
    const before = linksOf(session).map(({ passes }) => passes);
    const wasCut = before[i]?.includes(false) === true;
    executeVerbatim(session, command);
    expect(
      linksOf(session).map(({ passes }) => passes),
      command,
    ).toEqual(before.with(i, [wasCut, wasCut]));
  }
}

describe('commands of the cluster diagram', () => {
  it('toggle exactly one link after any faults', () => {
    const property = fc.property(fc.array(anyFaultLine, { maxLength: 6 }), (faults) =>
      expectEachLinkToToggle(sessionAfter(['use etcd nodes=4', 'partition a b', ...faults].join('; '))),
    );
    fc.assert(property, { seed: 1, numRuns: 25 });
  });

  it.each(systems.map(({ name }) => name))('work on every machine and link of %s', (system) => {
    const session = openSeededSession(system, 1);
    for (const [i, { name }] of session.overview().nodes.entries()) {
      const click = (): string | undefined => {
        const model = buildStageModel(session.overview(), { complete: true });
        executeVerbatim(
          session,
          nodeActions(model, assertDefined(model.nodes[i], 'the node exists'), undefined).at(-1).command,
        );
        return session.overview().nodes[i]?.condition;
      };
      expect([click(), click()]).toEqual(['crashed', 'up']);
      for (const fault of ['pause', 'powerloss']) {
        executeVerbatim(session, `${fault} ${name}`);
        expect(click(), `${fault} ${name}`).toBe('up');
      }
    }
    expectEachLinkToToggle(session);
    expectEachLinkToToggle(session);
  });
});

describe('cluster diagram', () => {
  it('withholds hidden values, and roles that the text has not introduced', () => {
    const overview = sessionAfter('set x apple; wait 1s').overview();
    const describeAll = (...terms: string[]): string[] => {
      const model = buildBookClusterModel(overview, { hidden: new Set(['c']), knownTerms: new Set(terms), keys: [] });
      return model.nodes.map((node) => describeNode(model, node));
    };
    expect(describeAll()).toEqual(['up, x = apple', 'up, x = apple', 'up, values hidden until you answer']);
    expect(describeAll('leader')).toEqual([
      'leader, x = apple',
      'follower, x = apple',
      'up, values hidden until you answer',
    ]);
  });
});

function chartOf(script: string, command: string): LaneChart {
  const figure = executeVerbatim(sessionAfter(script), command)[0]?.blocks.find(isFigureBlock)?.figure;
  if (figure === undefined || figure.kind === 'timeline') throw new Error(`${command} drew no lanes`);
  return figure.kind === 'sequence' ? sequenceChart(figure.data) : spaceTimeChart(figure.data);
}

describe('figures', () => {
  it('describe lost messages', () => {
    expect(describeChart(chartOf('partition c; set x 1', 'diagram'))).toContain(
      'a to c: AppendEntries, lost, link cut (command 1)',
    );
    expect(describeChart(chartOf('partition c; set x 1', 'diagram compact'))).toContain('a to c: AppendEntries, lost');
  });

  it('end an overtaken message in the row of its delivery', () => {
    const { rows } = chartOf('set x 1', 'diagram');
    const ends = rows.flatMap((row) =>
      row.kind === 'arrow' && row.arrivalRow !== undefined ? [rows[row.arrivalRow]] : [],
    );
    expect(ends).toMatchObject([{ kind: 'arrival', lane: 1, label: 'ack 5' }]);
  });

  it("give the book's history the times of the recorded operations", () => {
    const snapshot = takeSnapshot(
      sessionAfter('set x apple; wait 1s; partition c; set x pear; read x@c level=serializable'),
    );
    const { operations } = buildHistoryTimeline(snapshot);
    expect(operations).toMatchObject(snapshot.operations.map(({ callUs, returnUs }) => ({ callUs, returnUs })));
    expect(operations.at(-1)).toMatchObject({ label: 'read x', result: 'apple', stale: true });
  });
});
