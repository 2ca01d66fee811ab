import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { assertDefined } from '../../src/core/unreachable.ts';
import {
  type Box,
  centreOf,
  distance,
  distanceToBox,
  overlapArea,
  pointAt,
} from '../../src/view/cluster/graph-geometry.ts';
import {
  boxOf,
  fitGraph,
  type GraphContent,
  type GraphLayout,
  graphHeights,
  layOutGraph,
} from '../../src/view/cluster/graph-layout.ts';
import { layOutLinks } from '../../src/view/cluster/graph-links.ts';
import { arrivalOf, causalRounds, planFlights } from '../../src/view/cluster/graph-messages.ts';
import { formatClock } from '../../src/view/cluster/stage-actions.ts';
import { findClientSides } from '../../src/view/cluster/stage-clients.ts';
import { fitSteadily } from '../../src/view/cluster/steady-layout.ts';
import type { PlayMessage } from '../../src/view/view-model.ts';

const pairsOf = <T>(items: readonly T[]): (readonly [T, T])[] =>
  items.flatMap((a, i) => items.slice(i + 1).map((b) => [a, b] as const));

/** Nodes `a`, `b` and so on, with their sides. Those from index `members` on are workers. */
const clusterOf = (
  sides: readonly number[],
  members = sides.length,
  clients: readonly string[] = [],
): GraphContent => ({
  nodes: sides.map((side, i) => ({ name: String.fromCharCode(97 + i), side, isLower: i >= members, height: 63 })),
  clients: clients.map((name, i) => ({ name, side: sides[i % sides.length] })),
});

const contains = (outer: Box, inner: Box): boolean => overlapArea(outer, inner) > inner.width * inner.height - 0.01;
const linksOf = (layout: GraphLayout): ReturnType<typeof layOutLinks> =>
  layOutLinks(layout, pairsOf([...layout.boxes.keys()]));

describe('the layout of the cluster diagram', () => {
  it('keeps readable cards apart, each in the region of its side, in any frame', () => {
    const sides = fc.array(fc.nat(3), { minLength: 1, maxLength: 25 });
    const size = fc.record({ width: fc.integer({ min: 280, max: 1400 }), spare: fc.nat(900) });
    const property = fc.property(
      sides,
      fc.integer({ min: 1, max: 25 }),
      fc.nat(3),
      size,
      (sides, members, clients, { width, spare }) => {
        const content = clusterOf(sides, members, ['you', 'ana', 'ben'].slice(0, clients));
        const height = graphHeights(content, width).least + spare;
        const layout = fitGraph(content, width, height);
        const boxes = [...layout.boxes.values()];
        expect(layout.height * layout.scale).toBeLessThanOrEqual(height + 1);
        expect(boxes.filter((box) => !contains({ ...layout, x: 0, y: 0 }, box))).toEqual([]);
        expect(pairsOf(boxes).filter(([a, b]) => overlapArea(a, b) > 0)).toEqual([]);
        expect(pairsOf(layout.regions).filter(([a, b]) => overlapArea(a, b) > 0)).toEqual([]);
        for (const { name, side } of content.nodes) {
          expect(boxOf(layout, name).width).toBeGreaterThan(84);
          expect(layout.regions.filter((region) => contains(region, boxOf(layout, name)))).toMatchObject([{ side }]);
        }
      },
    );
    fc.assert(property, { seed: 1, numRuns: 300 });
  });

  it('moves no node when the text of the cards changes, or clients come and go', () => {
    const sides = fc.array(fc.nat(1), { minLength: 1, maxLength: 5 });
    const text = fc.record({
      lines: fc.integer({ min: 1, max: 3 }),
      cardWidth: fc.integer({ min: 60, max: 165 }),
      clients: fc.nat(2),
    });
    const size = fc.record({ width: fc.integer({ min: 650, max: 1400 }), height: fc.integer({ min: 340, max: 800 }) });
    const property = fc.property(sides, text, text, size, (sides, before, after, { width, height }) => {
      const centres = [before, after].map(({ lines, cardWidth, clients }) => {
        const content = clusterOf(sides, sides.length, ['ana', 'ben'].slice(0, clients));
        const nodes = content.nodes.map((node) => ({ ...node, height: 31 + 16 * lines }));
        const layout = fitSteadily({ ...content, nodes, cardWidth }, width, height);
        for (const { name } of nodes)
          expect(boxOf(layout, name).width).toBeGreaterThan(cardWidth * layout.textScale - 0.01);
        return nodes.map(({ name }) => centreOf(boxOf(layout, name)).map((value) => (value * layout.scale).toFixed(1)));
      });
      expect(centres[1]).toEqual(centres[0]);
    });
    fc.assert(property, { seed: 1, numRuns: 100 });
  });

  it('puts the two sides of a replay next to each other on a phone', () => {
    const { dividers } = fitGraph({ ...clusterOf([0, 0, 1], 3, ['ben']), cardWidth: 160 }, 358, 450);
    expect(dividers).toMatchObject([{ width: 0 }]);
  });

  describe.each([340, 600, 1000])('at a width of %i', (width) => {
    it.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])(
      'keeps the link handles of %i nodes clear of the cards and each other',
      (count) => {
        for (const members of [1, 3, count]) {
          const layout = layOutGraph(clusterOf(Array(count).fill(0), members), width);
          expect(layout.dividers).toEqual([]);
          for (const { ends, handle, radius } of linksOf(layout)) {
            expect(radius, `${ends} with ${members} members`).toBeGreaterThanOrEqual(count <= 5 ? 12 : 6);
            expect([...layout.boxes.values()].filter((box) => distanceToBox(handle, box) < 4)).toEqual([]);
          }
        }
      },
    );

    it('has one divider between two sides, and the control plane above the workers', () => {
      const layout = layOutGraph(clusterOf([0, 1, 1, 0, 1], 3), width);
      const tops = [...'abcde'].map((name) => boxOf(layout, name).y);
      expect(layout.dividers).toHaveLength(1);
      expect(Math.max(...tops.slice(0, 3))).toBeLessThan(Math.min(...tops.slice(3)));
    });
  });
});

describe('the messages of a step', () => {
  const message = (from: string, to: string, lostAt?: PlayMessage['lostAt']): PlayMessage => ({
    from,
    to,
    label: 'ping',
    ...(lostAt && { lostAt }),
  });
  const endOf = (layout: GraphLayout, sent: PlayMessage): ReturnType<typeof pointAt> =>
    pointAt(assertDefined(planFlights(layout, linksOf(layout), [sent], () => 40)[0], 'it is drawn').path, 1);

  it('leave together in a broadcast, and after the messages that caused them', () => {
    const messages = [
      message('you', 'a'),
      message('a', 'b'),
      message('a', 'c', 'link'),
      message('b', 'a'),
      message('c', 'b', 'link'),
    ];
    expect(causalRounds(messages)).toEqual([0, 1, 1, 2, 0]);
    expect(['a', 'b', 'c'].map((name) => arrivalOf(messages, name))).toEqual([1, 2 / 3, 0]);
  });

  it('stop at the divider, at the cut or at the receiver', () => {
    const split = layOutGraph(clusterOf([0, 0, 1]), 400);
    expect(
      distanceToBox(endOf(split, message('a', 'c', 'link')), assertDefined(split.dividers[0], 'it is split')),
    ).toBeLessThan(4);
    const whole = layOutGraph(clusterOf([0, 0, 0]), 400);
    expect(
      distance(endOf(whole, message('b', 'a', 'link')), linksOf(whole)[0]?.handle ?? centreOf(boxOf(whole, 'a'))),
    ).toBeLessThan(2);
    expect(distanceToBox(endOf(whole, message('b', 'a', 'receiver')), boxOf(whole, 'a'))).toBeLessThan(1);
  });

  it('start beyond the divider if they were under way when the partition began', () => {
    const split = layOutGraph(clusterOf([0, 0, 1]), 400);
    const [{ path }] = planFlights(split, [], [message('a', 'c')], () => 40);
    expect(Math.min(...path.map(([x]) => x))).toBeGreaterThan(split.dividers[0].x);
    expect(distanceToBox(path.at(-1), boxOf(split, 'c'))).toBeLessThan(1);
  });

  it('never cross a divider between a client and a node, even if the client talks to several sides', () => {
    const sides = fc.array(fc.nat(3), { minLength: 2, maxLength: 7 });
    const size = fc.record({ width: fc.integer({ min: 300, max: 1200 }), height: fc.integer({ min: 300, max: 800 }) });
    const property = fc.property(
      sides,
      fc.array(fc.nat(6), { minLength: 1, maxLength: 3 }),
      size,
      (sides, picks, { width, height }) => {
        const { nodes } = clusterOf(sides);
        const peers = picks.map((pick) => nodes[pick % nodes.length]);
        const messages = peers.flatMap(({ name }) => [message('you', name), message(name, 'you')]);
        const names = [0, 1, 2, 3].map((side) => nodes.filter((node) => node.side === side).map(({ name }) => name));
        const places = findClientSides('you', { sides: names, clients: [] }, [messages]);
        const clients = places.map((side, i) => ({ name: 'you', side, isFurther: i > 0 }));
        for (const layOut of [fitGraph, fitSteadily]) {
          const layout = layOut({ nodes, clients }, width, height);
          const points = planFlights(layout, [], messages, () => 40).flatMap(({ path }) => path);
          expect(points.filter((point) => layout.regions.every((region) => distanceToBox(point, region) > 6))).toEqual(
            [],
          );
        }
      },
    );
    fc.assert(property, { seed: 1, numRuns: 100 });
  });

  it('put a client on the side of its partition, its nearest exchange or its home node', () => {
    const overview = {
      sides: [
        ['a', 'b'],
        ['c', 'ben'],
      ],
      clients: [{ name: 'ana', home: 'c' }],
    };
    const exchanges = [[message('a', 'b')], [message('a', 'ana'), message('ben', 'a', 'link')], [message('ana', 'c')]];
    expect(findClientSides('ben', overview, exchanges)).toEqual([1]);
    expect(findClientSides('ana', overview, exchanges)).toEqual([0]);
    expect(findClientSides('ana', overview, [])).toEqual([1]);
  });

  it('have labels that cover no card and no other label', () => {
    const layout = layOutGraph(clusterOf([0, 0, 0], 3, ['you']), 340);
    const messages = [message('you', 'a'), message('a', 'b'), message('a', 'c'), message('b', 'a')];
    const distinct = messages.map((sent, i) => ({ ...sent, label: `ping ${i}` }));
    const labels = planFlights(layout, [], distinct, () => 90).flatMap(({ label }) => label ?? []);
    expect(labels).toHaveLength(4);
    expect(pairsOf([...labels, ...layout.boxes.values()]).filter(([a, b]) => overlapArea(a, b) > 0)).toEqual([]);
  });
});

it('shows virtual time as a stopwatch does', () => {
  expect([0, 1_127_606, 65_250_000, 3_725_000_000].map(formatClock)).toEqual([
    '0:00.000',
    '0:01.127',
    '1:05.250',
    '1:02:05.000',
  ]);
});
