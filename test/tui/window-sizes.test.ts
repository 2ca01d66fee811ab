import { expect, it } from 'vitest';
import { styledWidth } from '../../src/frontends/tui/markdown/ansi-width.ts';
import { readerAt } from './headless-reader.ts';

// The sizes lie on both sides of each threshold of the layout.
const COLUMNS = [1, 12, 49, 50, 79, 81, 103, 200];
const ROWS = [1, 4, 5, 8, 9, 12, 14, 21, 22, 29, 30, 35, 36, 55];

it.each([
  ['levels/fencing', 'ben: lock job'],
  ['levels/kubernetes', 'partition cp1 n1'],
  ['levels/finish', 'use etcd'],
  ['1.1', 'use etcd; partition c; read x@c; play'],
])('%s after `%s` fills a window of any size, and crops no box', async (place, line) => {
  const reader = await readerAt(place);
  await reader.type(line);
  for (const columns of COLUMNS)
    for (const rows of ROWS) {
      reader.dispatch({ type: 'resized', size: { columns, rows } });
      const { screen } = reader;
      const size = `${columns}x${rows}`;
      expect(screen.split('\n'), size).toHaveLength(rows);
      expect(Math.max(...screen.split('\n').map(styledWidth)), size).toBeLessThanOrEqual(Math.max(12, columns));
      expect(screen.split('┌').length, size).toBe(screen.split('└').length);
    }
});

it('keeps the commands and the prompt below the goal in a tall window', async () => {
  const reader = await readerAt('levels/election', { columns: 200, rows: 55 });
  await reader.type('partition a');
  expect(reader.screen.replace(/^ {50}| +$/gm, '')).toMatch(
    /stores x=apple\n\n── your commands ─+\n> partition a\n +a is isolated\n─+\n> /,
  );
});

it('shows every value in a wide, short window', async () => {
  const reader = await readerAt('levels/stale-read', { columns: 120, rows: 12 });
  await reader.type('partition c; set x pear');
  expect(reader.screen).toContain('[a: x=pear]  [b: x=pear]  ╳  [c: x=apple (stale)]');
});
