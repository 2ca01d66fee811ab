import type { MutantResult } from './mutant-runner.ts';
import type { Mutation } from './mutations.ts';

export interface TestedMutation {
  readonly mutation: Mutation;
  readonly result: MutantResult;
}

export const survivingMutants = (results: readonly TestedMutation[]): readonly TestedMutation[] =>
  results.filter(({ result }) => !result.killed);

const folderOf = ({ path }: Mutation): string =>
  path
    .split('/')
    .slice(0, path.split('/').length > 3 ? 3 : 2)
    .join('/');

const formatRow = (name: string, cells: readonly (string | number)[]): string =>
  `${name.padEnd(36)}${cells.map((cell) => String(cell).padStart(15)).join('')}\n`;

/**
 * Formats the counts per folder, then lists every survivor. Mutants killed only for being slower
 * are included in the killed count.
 */
export function formatMutationReport(results: readonly TestedMutation[]): string {
  const survivors = survivingMutants(results);
  let text = `\n${formatRow('folder', ['mutants', 'killed', 'by slowdown', 'never reached', 'survived'])}`;
  const line = (name: string, matches: (tested: TestedMutation) => boolean): string => {
    const [all, alive] = [results.filter(matches), survivors.filter(matches)];
    const uncovered = alive.filter(({ result }) => result.reached === 0).length;
    const slow = all.filter(({ result }) => result.slow === true).length;
    return formatRow(name, [all.length, all.length - alive.length, slow, uncovered, alive.length - uncovered]);
  };
  const folders = [...new Set(results.map(({ mutation }) => folderOf(mutation)))];
  for (const folder of folders) text += line(folder, ({ mutation }) => folderOf(mutation) === folder);
  if (folders.length > 1) text += line('all', () => true);
  for (const { mutation, result } of survivors) {
    const { path, line: at, column, from, to, lineText } = mutation;
    const status =
      result.reached === 0 ? 'never reached' : `survived, reached by ${result.reached}, tested on ${result.tested}`;
    text += `\n${path}:${at} ${status}\n  ${lineText}\n  ${' '.repeat(column)}${from.replaceAll('\n', ' ')} -> ${to}\n`;
  }
  return text;
}
