import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { loadSystems, type System } from '../src/systems/index.ts';

/** The "Not modelled" items of the systems reference are generated from `System.modelNotes`. */

const PAGE = new URL('../chapters/reference/systems.md', import.meta.url);
const SENTENCE = /Not modelled: .*?\.(?= |$)/g;
const ITEM = /^- Not modelled:.*(\n {2}.*)*/m;
const PAGE_WIDTH = 100;

const systems = await loadSystems();

function notModelledSentence({ name, modelNotes }: System): string {
  const sentences = modelNotes.flatMap((paragraph) => paragraph.match(SENTENCE) ?? []);
  expect(sentences, `the modelNotes of ${name} need one sentence "Not modelled: ..."`).toHaveLength(1);
  return sentences[0] ?? '';
}

function listItem(text: string): string {
  const lines = text.match(new RegExp(`\\S.{0,${PAGE_WIDTH - 3}}(?= |$)|\\S+`, 'g')) ?? [];
  return `- ${lines.join('\n  ')}`;
}

/** Replaces the item in each system's section. The page's table gives the section's title. */
function regenerate(page: string): string {
  const sections = page.split(/^(?=## )/m);
  for (const system of systems) {
    const title = page.match(new RegExp(`^\\| \\[(.+?)\\]\\S+ \\| \`${system.name}\` `, 'm'))?.[1];
    const index = sections.findIndex((section) => section.startsWith(`## ${title}\n`));
    const section = sections[index] ?? '';
    expect(section, `${system.name} needs a table row, and a section with the item "- Not modelled:"`).toMatch(ITEM);
    sections[index] = section.replace(ITEM, () => listItem(notModelledSentence(system)));
  }
  return sections.join('');
}

it('the systems reference lists the same omissions as `help SYSTEM`', () => {
  const expected = regenerate(readFileSync(PAGE, 'utf8'));
  if (process.env['UPDATE'] === '1') writeFileSync(PAGE, expected);
  expect(readFileSync(PAGE, 'utf8'), 'edit modelNotes, then run `npm run test:update -- systems-reference`').toBe(expected);
});
