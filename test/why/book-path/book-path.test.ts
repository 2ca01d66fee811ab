import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { builtInLevels } from '../../../src/book/levels.ts';
import { shippedBook } from '../../harness/shipped-book.ts';
import { PROJECT_ROOT } from '../../harness/terminal.ts';
import { readProjectFile } from '../../harness/transcripts.ts';
import { formatPlace, listPlaces } from './places.ts';

describe("the explanations on the book's own path", () => {
  it.each([...shippedBook.chapters, builtInLevels()].map((chapter) => [chapter.slug, chapter]))(
    'are as recorded for %s',
    (slug, chapter) => {
      const path = `test/why/book-path/${slug}.txt`;
      const text = listPlaces(chapter).map(formatPlace).join('\n');
      if (process.env.UPDATE === '1') writeFileSync(join(PROJECT_ROOT, path), text);
      expect(text).toContain('> why');
      expect(text).toBe(readProjectFile(path));
    },
  );
});
