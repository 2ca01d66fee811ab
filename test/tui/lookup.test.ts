import { describe, expect, it } from 'vitest';
import { buildChapter } from '../book/chapter-fixtures.ts';
import { readerAt } from './headless-reader.ts';

describe('find', () => {
  it.each(['find split brain', 'search split-brain', '/split brain'])(
    '%s opens the defining paragraph, and Esc returns',
    async (line) => {
      const reader = await readerAt('3.8');
      const before = reader.screen;
      await reader.type(line);
      await reader.press('return');
      expect(reader.screen).toMatch(/^ 4\.10 .*In a split brain/s);
      await reader.press('escape');
      expect(reader.screen).toBe(before);
    },
  );

  it('says how to see the start of a section that opens further down, which stays a look-up', async () => {
    const reader = await readerAt('1.1');
    const { at } = reader.state.progress;
    await reader.type('find semi-synchronous fallback');
    await reader.press('return');
    expect(reader.screen).toContain("Type back to return to 1.1. For the section's start, press PgUp.");
    while (reader.state.top > 0) await reader.press('pageup');
    expect(reader.state.progress.at).toBe(at);
    await reader.type('back');
    expect(reader.screen).toMatch(/^ 1\.1 /);
  });

  it.each(['two-receipts', '1.1'])('back restores the cluster and the bookmark of %s', async (name) => {
    const reader = await readerAt(name);
    await reader.type('set note mine');
    await reader.type('set seat mine');
    const [screen, { at }] = [reader.screen, reader.state.progress];
    await reader.type('learn 4.1');
    await reader.type('set note other');
    await reader.type('back');
    expect([reader.screen, reader.state.progress.at]).toEqual([screen, at]);
    await reader.type('read note');
    expect(reader.screen).toMatch(/> read note\s+mine/);
  });

  it('shows three sections for a question, and the whole paragraph of the selected one', async () => {
    const reader = await readerAt('two-receipts');
    await reader.type('why is read repair needed?');
    const { overlay } = reader.state;
    const hits = overlay?.kind === 'search' ? overlay.hits : [];
    expect(hits).toHaveLength(3);
    for (const { number, text } of hits) {
      expect(reader.screen).toContain(`▸ ${number} `);
      expect(reader.screen.replace(/\s/g, '')).toContain(text.replace(/\s/g, ''));
      await reader.press('down');
    }
  });

  it('suggests a term if nothing matches', async () => {
    const reader = await readerAt('1');
    await reader.type('find kuorom');
    expect(reader.screen).toContain('Try: glossary quorum');
  });
});

describe('the glossary in the book', () => {
  it.each(['1', '1.1', 'two-receipts', 'sleep-well', '1/reply'])(
    'answers at %s without changing any result',
    async (name) => {
      for (const verb of ['glossary', 'help']) {
        const reader = await readerAt(name);
        const before = reader.state.progress.chapters;
        await reader.type(`${verb} fencing token`);
        expect(reader.screen).toMatch(/^ +fencing token *$/m);
        expect(reader.state.progress.chapters).toEqual(before);
      }
    },
  );

  it('includes the terms that a third-party chapter marks', async () => {
    const reader = await readerAt('7', {}, [buildChapter('Hello. A **till** <!-- word --> takes payments.')]);
    await reader.type('glossary tills');
    expect(reader.screen).toMatch(/till\s+A till takes payments\.\s+taught in +chapter 7/);
  });
});

it('navigates with next and contents', async () => {
  const reader = await readerAt('1');
  await reader.type('next');
  expect(reader.screen).toMatch(/^ 1\.1 /);
  await reader.type('contents');
  await reader.press('down', 'return');
  expect(reader.screen).toMatch(/^ 1\.2 /);
});

it("runs a command typed under an incident's mail on the incident's cluster", async () => {
  const reader = await readerAt('12.4');
  await reader.type('kubectl get nodes @cp2');
  expect(reader.screen).toMatch(/◆.*> kubectl get nodes @cp2.*Ready/s);
});
