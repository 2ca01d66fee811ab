import { expect, it } from 'vitest';
import { systems } from './harness/systems.ts';
import { readProjectFile } from './harness/transcripts.ts';

it.each(systems)('$name has a row in the reference, and its help says what is not modelled', ({ name, modelNotes }) => {
  expect(readProjectFile('chapters/reference/systems.md')).toContain(`| \`${name}\` |`);
  expect(modelNotes.join(' ').match(/Not modelled: /g)).toHaveLength(1);
});
