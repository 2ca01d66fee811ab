import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { builtInLevels } from '../../../src/book/levels.ts';
import { shippedBook } from '../../harness/shipped-book.ts';
import { PROJECT_ROOT } from '../../harness/terminal.ts';
import { readProjectFile } from '../../harness/transcripts.ts';
import { formatPlace, listPlaces } from './places.ts';

const transcripts = [
  ...shippedBook.chapters.map((chapter) => [basename(chapter.file, '.md'), chapter]),
  ['levels', builtInLevels()],
];

describe("the explanations on the book's own path", () => {
  it.each(transcripts)('are as recorded for %s', (name, chapter) => {
    const path = `test/why/book-path/${name}.txt`;
    const text = listPlaces(chapter).map(formatPlace).join('\n');
    if (process.env.UPDATE === '1') writeFileSync(join(PROJECT_ROOT, path), text);
    expect(text).toContain('> why');
    expect(
      text,
      `A changed example needs a new recording: run npm run test:update -- book-path -t ${name}, and read the diff`,
    ).toBe(readProjectFile(path));
  });
});
