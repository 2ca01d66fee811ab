import type { Block } from '../../../../view/block.ts';

export const textTable = (titles: readonly string[], rows: readonly (readonly string[])[]): Block => ({
  kind: 'table',
  columns: titles.map((title) => ({ title, align: 'left' })),
  rows: rows.map((row) => titles.map((_, i) => [row[i] ?? ''])),
});
