import { expect } from 'vitest';
import { renderHeader } from '../../src/frontends/tui/views/frame.ts';
import { computeLayout } from '../../src/frontends/tui/views/layout.ts';
import { headerVerdictLine, headerWriteStatusLines } from '../../src/reader/wording/header.ts';
import { toPlainText } from '../../src/view/block.ts';
import { describeConflict } from '../../src/view/cluster/log-grid.ts';
import { describeClients } from '../../src/view/cluster/stage-caption.ts';
import { labelledValue, valueLine } from '../../src/view/cluster/stage-node.ts';
import { formatRoundedTime } from '../../src/view/rounded-time.ts';
import type { HeaderPicture } from './header-pictures.ts';

export type Size = readonly [columns: number, rows: number];

const SIZES: readonly Size[] = [
  [80, 24],
  [91, 27],
  [80, 31],
  [100, 30],
  [120, 40],
  [160, 50],
];

/** A value that is wrapped in a box has line breaks in place of these. */
const withoutSpaces = (text: string): string => text.replace(/[\s·]/g, '');

/** The text inside a node's box or brackets. */
function contentOf(name: string, rows: readonly string[]): string {
  const top = rows.findIndex((row) => row.includes(`┌ ${name} `));
  if (top < 0) {
    const cells = [...rows.join('\n').matchAll(/\[([^:[\]]+): (.*?)\](?= |$|[═─◀])/gm)];
    return cells.find(([, names]) => names.split(/[ ★☆]/).includes(name))?.[2] ?? '';
  }
  const left = rows[top].indexOf(`┌ ${name} `);
  const bottom = rows.findIndex((row, i) => i > top && row[left] === '└');
  const inside = rows.slice(top + 1, bottom).map((row) => row.slice(left + 1, rows[top].indexOf('┐', left)));
  return inside.join('');
}

/** The values and notes that can be read in full. They are looked up on the screen, whatever the form of the picture. */
function wholeFacts({ model, state }: HeaderPicture, rows: readonly string[]): readonly string[] {
  const text = rows.join('\n');
  const values = model.nodes.flatMap((node) => {
    const content = withoutSpaces(contentOf(node.name, rows));
    const isShown = (key: string): boolean => {
      const value = withoutSpaces(toPlainText(valueLine(node, key)));
      const isKeyOnLeft = new RegExp(`^ *${key}(:| desired| running) `, 'm').test(text);
      const pods = node.pods.filter((pod) => pod.key === key);
      const forms = [
        withoutSpaces(toPlainText(labelledValue(node, key))),
        `${key}:desired${value}`,
        ...(isKeyOnLeft ? [value] : []),
      ];
      if (node.group === 'worker' && pods.length === 0) forms.push(`${key}:nopods`);
      return (
        forms.some((form) => content.includes(form)) ||
        (pods.length > 0 && pods.every(({ name }) => content.includes(name)))
      );
    };
    const keys = new Set(node.values.map(({ key }) => key));
    return [...keys].filter(isShown).map((key) => `${key} on ${node.name}`);
  });
  const notes = [
    ...model.faults,
    ...describeConflict(model.logs),
    ...describeClients(model).map((client) => client.text),
    ...model.slowLinks.map(({ roundTripUs }) => `═ ${formatRoundedTime(roundTripUs)} ═`),
    ...model.nodes.flatMap(({ skew, protocolLines }) => [skew, ...protocolLines.flatMap((line) => line.split(', '))]),
    ...[...headerWriteStatusLines(state), headerVerdictLine(state)].map(toPlainText),
  ];
  return [...values, ...notes.filter((note) => text.includes(note))];
}

/** The log table marks the entries that it skips. */
const withoutLogTable = (rows: readonly string[]): string => rows.join('\n').replaceAll('  …  ', '');

function findFaults(picture: HeaderPicture, sizes: readonly Size[]): readonly string[] {
  const views = sizes.map(([columns, rows]) => {
    const state = { ...picture.state, size: { columns, rows } };
    const header = renderHeader(state, computeLayout(state));
    return { columns, rows, header, facts: wholeFacts(picture, header) };
  });
  return views.flatMap(({ columns, rows, header, facts }) => {
    const smaller = views.filter((view) => view.columns <= columns && view.rows <= rows);
    const lost = new Set(smaller.flatMap((view) => view.facts).filter((fact) => !facts.includes(fact)));
    const faults = [
      ...[...lost].map((fact) => `loses "${fact}"`),
      ...(withoutLogTable(header).includes('…') ? ['is cut'] : []),
      ...(header.some((row) => row.length > columns) ? ['is too wide'] : []),
    ];
    return faults.length === 0
      ? []
      : [`${picture.place} at ${columns}x${rows} ${faults.join(', ')}\n${header.join('\n')}`];
  });
}

/** A larger window must show every value and note of a smaller one, and none may be cut. */
export function expectLargerWindowsShowAll(pictures: readonly HeaderPicture[], sizes = SIZES): void {
  expect(pictures.length).toBeGreaterThan(0);
  expect(pictures.flatMap((picture) => findFaults(picture, sizes)).join('\n')).toBe('');
}
