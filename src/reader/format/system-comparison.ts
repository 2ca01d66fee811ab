import type { Block, Line } from '../../view/block.ts';
import { summarizeOutcome } from '../../view/operation-result.ts';
import type { CommandComparison } from '../../view/view-model.ts';

/** More command columns would not fit the page. */
const MAX_COLUMNS = 3;

/**
 * Renders a table with one row per system and one column per command whose client result differs.
 */
export function renderSystemComparison(rows: readonly CommandComparison[]): readonly Block[] {
  const systems = [...new Set(rows.flatMap(({ results }) => results.map(({ system }) => system)))];
  const differing = rows
    .filter(({ differs, results }) => differs && results.some(({ row }) => row.client !== undefined))
    .slice(-MAX_COLUMNS);
  if (differing.length === 0) return [{ kind: 'text', lines: [['same results on ', systems.join(' and ')]] }];
  const cell = (command: CommandComparison, system: string): Line => {
    const row = command.results.find((result) => result.system === system)?.row;
    if (row === undefined) return [];
    return row.outcome === 'invalid' ? [{ text: 'not supported', style: 'dim' }] : summarizeOutcome(row);
  };
  return [
    {
      kind: 'table',
      columns: [
        { title: '', align: 'left' },
        ...differing.map(({ command }) => ({ title: command, align: 'left' }) as const),
      ],
      rows: systems.map((system) => [
        [{ text: system, style: 'strong' }],
        ...differing.map((command) => cell(command, system)),
      ]),
    },
  ];
}
