import { describe, expect, it } from 'vitest';
import type { TimeAxis } from '../../src/book/exercises/view.ts';
import { renderNodeComparison } from '../../src/frontends/tui/views/comparison.ts';
import { createRowRenderer, type RowRenderer } from '../../src/frontends/tui/views/renderer.ts';
import { renderTimeAxes } from '../../src/frontends/tui/views/time-axes.ts';
import type { ComparisonPart } from '../../src/reader/state/page-parts.ts';

const rendererFor = (width: number): RowRenderer => createRowRenderer(width, { colour: false, ascii: false });

describe('a comparison of two scenarios in the terminal', () => {
  const scenarios = [{ title: 'One' }, { title: 'Two' }];
  const part = { kind: 'comparison', block: { nodeName: 'c', scenarios } } as unknown as ComparisonPart;
  const cards = scenarios.map(({ title }) => ({ title, holds: ['x=1'] }));

  it.each([
    [undefined, '│        │        │        │'],
    [{ cards, same: true }, '│ x=1    │  same  │ x=1    │'],
    [{ cards, same: false }, '│ x=1    │ differ │ x=1    │'],
  ])('puts the verdict between the cards once it is known (%#)', (comparison, verdictRow) => {
    expect(renderNodeComparison(part, comparison, rendererFor(28)).map((row) => row.trimEnd())).toEqual([
      'One               Two',
      '┌────────┐        ┌────────┐',
      '│ c      │        │ c      │',
      verdictRow,
      '└────────┘        └────────┘',
    ]);
  });
});

describe('a time axis in the terminal', () => {
  it.each([
    ['in proportion to time', 39, [0, 50, 100], '  w  ─a─1─────b─2──────c─3─'],
    ['apart if their times are equal', 39, [0, 0, 0], '  w  ─a─1───b─2───c─3──────'],
    ['within the axis if they come last', 39, [0, 100, 100], '  w  ─a─1──────────b─2───c─3'],
    ['on an axis of at least 12 columns', 20, [0], '  w  ─a─1────────'],
  ])('places the nodes %s', (_, width, times, row) => {
    const marks = times.map((atUs, i) => ({ node: 'abc'.charAt(i), atUs }));
    const axis: TimeAxis = { label: 'w', marks, spanUs: 100, isActive: true };
    const rows = renderTimeAxes({ kind: 'time-axes', legend: 'Legend', axes: [axis] }, rendererFor(width));
    expect(rows.at(-1)).toBe(row);
  });
});
