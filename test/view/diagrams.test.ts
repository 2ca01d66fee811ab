import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { type Line, toPlainText } from '../../src/view/block.ts';
import { drawClusterMap } from '../../src/view/cluster/cluster-map.ts';
import { foldDiagram } from '../../src/view/diagram/fold-repeats.ts';
import { drawSpaceTimeDiagram } from '../../src/view/diagram/space-time-diagram.ts';
import {
  buildDiagramSteps,
  type DiagramData,
  type DiagramEvent,
  type DiagramStep,
} from '../../src/view/diagram/steps.ts';
import { drawTimeline } from '../../src/view/diagram/timeline.ts';
import { lineWidth } from '../../src/view/line-layout.ts';
import { render } from '../../src/view/render.ts';
import type { ClusterOverview, NodeOverview } from '../../src/view/view-model.ts';
import { propertyRuns } from '../harness/run-counts.ts';
import { executeVerbatim, openSeededSession } from '../harness/session-scripts.ts';
import { anyText, anyWidth } from './arbitraries.ts';

const value = fc.oneof(anyText, fc.constantFrom(null, 7, ['apple', 'banana']), fc.constant('apple'));
const node: fc.Arbitrary<Omit<NodeOverview, 'name'>> = fc.record({
  condition: fc.constantFrom(
    'up' as const,
    'up' as const,
    'crashed' as const,
    'powered off' as const,
    'paused' as const,
  ),
  role: fc.constantFrom('leader', 'follower', 'no leader', 'replica'),
  leads: fc.boolean(),
  metrics: fc.array(fc.tuple(fc.constantFrom('term', 'rev'), fc.constantFrom('2', '31')), { maxLength: 3 }),
  values: fc.array(fc.record({ key: fc.constantFrom('x', 'y', 'a/long.key'), value }), { maxLength: 5 }),
  note: anyText,
});

const cluster: fc.Arbitrary<ClusterOverview> = fc
  .record({
    nodes: fc.array(node, { minLength: 1, maxLength: 40 }),
    cut: fc.nat({ max: 40 }),
    clients: fc.nat({ max: 3 }),
    fault: anyText,
    nowUs: fc.nat(),
  })
  .map(({ nodes, cut, clients, fault, nowUs }) => {
    const named = nodes.map((member, i) => ({ ...member, name: `n${i + 1}` }));
    const names = named.map((member) => member.name);
    const sides = [names.slice(0, cut), names.slice(cut)].filter((side) => side.length > 0);
    return {
      system: 'etcd',
      seed: 1,
      nowUs,
      client: 'you',
      settings: {},
      nodes: named,
      waits: [],
      roundTripUs: 1000,
      sites: [['n1'], named.map(({ name }) => name)].map((names) => ({ nodes: names, roundTripUs: 1000 })),
      slowLinks: [],
      clients: Array.from({ length: clients }, (_, i) => ({ name: i === 0 ? 'you' : `alice${i}`, home: 'n1' })),
      sides,
      ...(sides.length > 1 ? { partitionCause: { command: 2, text: `partition ${fault}` } } : {}),
      otherFaults: [{ command: 3, text: fault }],
    };
  });

function expectToFit(lines: readonly Line[], width: number): void {
  for (const line of lines) expect(lineWidth(line)).toBeLessThanOrEqual(width);
  for (const line of render([{ kind: 'picture', lines }], { width, colour: false, ascii: true }))
    expect(line).toMatch(/^[\u0020-\u007e]*$/);
}

describe('the cluster map', () => {
  it('fits any screen', () => {
    fc.assert(
      fc.property(cluster, anyWidth, (data, width) => {
        expectToFit(drawClusterMap(data, width), width);
      }),
      propertyRuns(150),
    );
  });

  const liveNode = (name: string, role: string, stored: string, rest: Partial<NodeOverview> = {}): NodeOverview => ({
    name,
    condition: 'up',
    role,
    leads: role === 'leader',
    metrics: [
      ['term', '2'],
      ['rev', '3'],
    ],
    values: [{ key: 'x', value: stored }],
    ...rest,
  });
  const data: ClusterOverview = {
    system: 'etcd',
    seed: 1,
    nowUs: 2_301_000,
    client: 'you',
    settings: {},
    nodes: [
      liveNode('a', 'leader', 'apple'),
      liveNode('b', 'follower', 'apple', { condition: 'crashed' }),
      liveNode('c', 'no leader', 'init', { note: 'asks for votes, 1 of 2' }),
    ],
    waits: [],
    roundTripUs: 1000,
    sites: [],
    slowLinks: [],
    clients: [
      { name: 'you', home: 'a' },
      { name: 'alice', home: 'c' },
    ],
    sides: [['a', 'b'], ['c']],
    partitionCause: { command: 2, text: 'partition a b' },
    otherFaults: [{ command: 4, text: 'slow c 500ms' }],
  };
  const text = (lines: readonly Line[], width: number) =>
    `\n${render([{ kind: 'picture', lines }], { width, colour: false, ascii: false }).join('\n')}\n`;

  it('shows nodes, partitions, faults and clients', () => {
    expect(text(drawClusterMap(data, 80), 80)).toMatchInlineSnapshot(`
      "
      etcd · 3 nodes · time 2.3 s · seed 1
        a ★ leader      term 2   rev 3   x=apple
        b ✗ crashed     term 2   rev 3   x=apple
        ╌╌╌ partition a b (command 2) ╌╌╌
        c   no leader   term 2   rev 3   x=init    asks for votes, 1 of 2
        slow c 500ms  command 4
        clients: you (current) at a, alice at c
      "
    `);
  });

  it('groups identical nodes in a large cluster', () => {
    const nodes = Array.from({ length: 300 }, (_, i) =>
      liveNode(`n${i + 1}`, 'replica', 'apple', i === 7 ? { condition: 'crashed' } : {}),
    );
    const many = { ...data, nodes, sides: [nodes.map((member) => member.name)] };
    expect(text(drawClusterMap(many, 80), 80)).toMatchInlineSnapshot(`
      "
      etcd · 300 nodes · time 2.3 s · seed 1
        n1 … n7     replica   term 2   rev 3   x=apple   7 nodes
        n8        ✗ crashed   term 2   rev 3   x=apple
        n9 … n300   replica   term 2   rev 3   x=apple   292 nodes
        slow c 500ms  command 4
        clients: you (current) at a, alice at c
      "
    `);
  });
});

/**
 * Generates messages between four lanes that are delivered, lost or left in flight, mixed with
 * local events and faults.
 */
const diagram: fc.Arbitrary<DiagramData> = fc
  .array(
    fc.record({
      gapUs: fc.constantFrom(0, 100, 5000, 200_000),
      from: fc.nat({ max: 3 }),
      to: fc.nat({ max: 3 }),
      label: anyText,
      flightUs: fc.constantFrom(50, 450, 6000, Number.POSITIVE_INFINITY),
      what: fc.constantFrom('message', 'message', 'message', 'periodic', 'lost', 'event', 'fault', 'state'),
    }),
    { maxLength: 30 },
  )
  .map((items) => {
    const rows: DiagramEvent[] = [];
    let atUs = 0;
    items.forEach(({ gapUs, from, to, label, flightUs, what }, id) => {
      atUs += gapUs;
      if (what === 'event') rows.push({ kind: 'event', atUs, lane: from, label });
      else if (what === 'fault') rows.push({ kind: 'fault', atUs, label });
      else if (what === 'state') rows.push({ kind: 'state', atUs, lane: from, state: 'cut' });
      else if (what === 'periodic') rows.push({ kind: 'periodic', atUs, untilUs: atUs, count: to });
      else if (from !== to) {
        rows.push({ kind: 'send', atUs, id, from, to, label });
        if (what === 'lost') rows.push({ kind: 'lost', atUs: atUs + 10, id, why: 'cut (2)' });
        else if (flightUs !== Number.POSITIVE_INFINITY) rows.push({ kind: 'deliver', atUs: atUs + flightUs, id });
      }
    });
    const order = rows.map((row, i) => ({ row, i })).sort((a, b) => a.row.atUs - b.row.atUs || a.i - b.i);
    return {
      lanes: ['you', 'a', 'b', 'c'].map((name) => ({
        name,
        kind: name === 'you' ? ('client' as const) : ('node' as const),
      })),
      rows: order.map(({ row }) => row),
    };
  });

/** Lists one lane's events in the order in which they occurred. */
function actualLaneOrder(data: DiagramData, lane: number): string[] {
  const sends = new Map(data.rows.flatMap((row) => (row.kind === 'send' ? [[row.id, row] as const] : [])));
  return data.rows.flatMap((row) => {
    if (row.kind === 'fault' || row.kind === 'state' || row.kind === 'periodic') return [];
    if (row.kind === 'event') return row.lane === lane ? [`event ${row.atUs}`] : [];
    const send = sends.get(row.id);
    if (send === undefined || row.kind === 'lost') return [];
    return row.kind === 'send'
      ? send.from === lane
        ? [`send ${row.id}`]
        : []
      : send.to === lane
        ? [`deliver ${row.id}`]
        : [];
  });
}

/** Lists one lane's events in the order in which they are drawn. */
function drawnLaneOrder(steps: readonly DiagramStep[], lane: number): string[] {
  return steps.flatMap((step) => {
    if (step.kind === 'quiet') return [];
    if (step.kind === 'other')
      return step.row.kind === 'event' && step.row.lane === lane ? [`event ${step.row.atUs}`] : [];
    const { send } = step;
    const ends = step.kind === 'arrive' || (step.kind === 'whole' && step.lost === undefined);
    return [
      ...(step.kind !== 'arrive' && send.from === lane ? [`send ${send.id}`] : []),
      ...(ends && send.to === lane ? [`deliver ${send.id}`] : []),
    ];
  });
}

const outputOf = (script: string, width = 80): readonly string[] =>
  render(executeVerbatim(openSeededSession('etcd', 1), script).at(-1)?.blocks ?? [], {
    width,
    colour: false,
    ascii: false,
  });

describe('the space-time diagram', () => {
  it('preserves the order of events in each lane', () => {
    fc.assert(
      fc.property(diagram, (data) => {
        const { steps } = buildDiagramSteps(data);
        for (const lane of data.lanes.keys()) expect(drawnLaneOrder(steps, lane)).toEqual(actualLaneOrder(data, lane));
      }),
      propertyRuns(2000),
    );
  });

  it('counts every periodic message that it does not draw', () => {
    fc.assert(
      fc.property(diagram, (data) => {
        const { steps, undrawn } = buildDiagramSteps(data);
        const counted = steps.reduce((sum, step) => sum + (step.kind === 'quiet' ? step.periodic : 0), undrawn);
        expect(counted).toBe(data.rows.reduce((sum, row) => sum + (row.kind === 'periodic' ? row.count : 0), 0));
      }),
    );
  });

  it('fits any screen', () => {
    fc.assert(
      fc.property(diagram, anyWidth, (data, width) =>
        expectToFit(drawSpaceTimeDiagram(runToCompletion(foldDiagram(data)), width), width),
      ),
      propertyRuns(150),
    );
  });

  it('cuts no label at any usable width', () => {
    const words = fc.array(fc.stringMatching(/^[A-Z]{1,14}$/), { minLength: 1, maxLength: 6 });
    fc.assert(
      fc.property(diagram, words, fc.integer({ min: 50, max: 140 }), (data, label, width) => {
        const rows = data.rows.map((row) => ('label' in row ? { ...row, label: label.join(' ') } : row));
        const folded = runToCompletion(foldDiagram({ ...data, rows }));
        const labelled = folded.steps.filter(
          (step) => 'send' in step || (step.kind === 'other' && step.row.kind !== 'state'),
        );
        const drawn = drawSpaceTimeDiagram(folded, width).map(toPlainText).join('\n');
        expect(drawn.match(/[A-Z]+/g) ?? []).toEqual(labelled.flatMap(() => label));
      }),
      propertyRuns(150),
    );
  });

  it.each([
    ['set x 1', /a ★/],
    ['set x 1; crash a; wait 3s', /^[^★]+$/],
    ['crash a; wait 3s; set x 1', /c ★/],
  ])('marks only a node that led throughout: %s', (script, heading) => {
    const command = script.startsWith('crash') ? 'diagram 3' : 'diagram';
    expect(outputOf(`${script}; ${command}`)[0]).toMatch(heading);
  });

  it('shows crossing messages, losses and idle periods', () => {
    const rows: DiagramEvent[] = [
      { kind: 'event', atUs: 0, lane: 0, label: 'set x apple' },
      { kind: 'send', atUs: 0, id: 1, from: 0, to: 1, label: 'put x' },
      { kind: 'deliver', atUs: 50, id: 1 },
      { kind: 'send', atUs: 450, id: 2, from: 1, to: 2, label: 'append 3' },
      { kind: 'send', atUs: 450, id: 3, from: 1, to: 3, label: 'append 3' },
      { kind: 'lost', atUs: 450, id: 3, why: 'cut (2)' },
      { kind: 'send', atUs: 600, id: 4, from: 2, to: 1, label: 'vote?' },
      { kind: 'deliver', atUs: 950, id: 2 },
      { kind: 'deliver', atUs: 1100, id: 4 },
      { kind: 'periodic', atUs: 1200, untilUs: 1200, count: 1 },
      { kind: 'event', atUs: 1_000_000, lane: 0, label: 'timed out', sign: '?', style: 'unknown' },
    ];
    const lanes = ['you', 'a', 'b', 'c'].map((name, i) => ({
      name,
      kind: i === 0 ? ('client' as const) : ('node' as const),
      leads: name === 'a',
    }));
    const lines = drawSpaceTimeDiagram(runToCompletion(foldDiagram({ lanes, rows })), 80);
    expect(
      `\n${render([{ kind: 'picture', lines }], { width: 80, colour: false, ascii: false }).join('\n')}\n`,
    ).toMatchInlineSnapshot(`
      "
                   you             a ★             b               c
              0 s  ● set x apple   │               │               │
                   ├─put x────────▶│               │               │
          0.45 ms  │               ├╌append 3╌╌╌╌╌╌│               │
                   │               ├─append 3─────────────────────✗│  cut (2)
           0.6 ms  │               │◀────────vote?─┤               │
          0.95 ms  │               │╌╌╌╌╌╌append 3▶│               │
        … 999 ms, 1 periodic message …
              1 s  ? timed out     │               │               │
      "
    `);
  });
});

it('the timeline fits any screen', () => {
  const operation = fc.record({
    n: fc.integer({ min: 1, max: 999 }),
    client: fc.constantFrom('you', 'alice@c'),
    label: anyText,
    callUs: fc.nat({ max: 10_000_000 }),
    tookUs: fc.constantFrom(100, 1620, 7_000_000, Number.POSITIVE_INFINITY),
    status: fc.constantFrom('ok' as const, 'fail' as const, 'unknown' as const),
    result: anyText,
    stale: fc.boolean(),
    mark: anyText,
  });
  fc.assert(
    fc.property(
      fc.array(operation, { maxLength: 30 }),
      anyWidth,
      fc.nat({ max: 20_000_000 }),
      anyText,
      (list, width, nowUs, label) => {
        const operations = list
          .map(({ tookUs, ...rest }) => ({ ...rest, returnUs: rest.callUs + tookUs }))
          .sort((a, b) => a.callUs - b.callUs);
        expectToFit(
          drawTimeline({ operations, faults: [{ label, fromUs: 5000, toUs: Number.POSITIVE_INFINITY }], nowUs }, width),
          width,
        );
      },
    ),
    propertyRuns(150),
  );
});

describe('history', () => {
  it('draws a timeout as the longest operation, and a later fault after it', () => {
    expect(outputOf('set x 1; partition c; set x 2; read x@c; crash b; history')).toEqual([
      '         0 s        2.7 ms     5.1 ms                7 s',
      '1 you@a  ├────┤ W x=1 ✓ ok',
      '3 you@a             ├────┤ W x=2 ✓ ok',
      '4 you@c                        ├R x──────────────────╌▶ ? unknown after 7 s',
      'fault    ···········░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░ partition c',
      'fault    ············································░░crash b',
      'in time order, not to scale',
    ]);
  });

  it.each([40, 60, 80])('names the node of a client that moved, and cuts no result at %i columns', (width) => {
    const script = 'set x strawberry; settle; partition c; ana@a: set x 2; ana@c: read x level=serializable; history';
    expect(outputOf(script, width).join('\n')).toMatch(/4 ana@a.*5 ana@c.*strawberry\s+STALE/s);
  });
});

it('draws a slow message leaving and arriving at their own times', () => {
  const lanes = ['a', 'c'].map((name) => ({ name, kind: 'node' as const }));
  const send: DiagramEvent = { kind: 'send', atUs: 26_000, id: 1, from: 1, to: 0, label: 'ack' };
  const { steps } = buildDiagramSteps({ lanes, rows: [send, { kind: 'deliver', atUs: 51_000, id: 1 }] });
  expect(steps.map(({ kind, atUs }) => `${kind} ${atUs}`)).toEqual(['leave 26000', 'arrive 51000']);
});
