import type { Locator, Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { exerciseProgress, parseProgress } from '../../src/book/progress.ts';
import { exportPage, openPage, type PageOptions, PHONE, waitUntilReady } from './harness.ts';

const FIRST_QUESTION = '#one-seat/whom-do-i-ask';

// The static text has the ids that links name, so these tests keep it.
const openBook = async (hash = '', options?: PageOptions): Promise<Page> =>
  openPage(`${await exportPage()}${hash}`, { keepsStaticText: true, ...options });
const title = (page: Page, name: string): Locator => page.getByRole('heading', { level: 1, name });
const button = (page: Page, name: string): Locator => page.getByRole('button', { name, exact: true });
const focusedText = (page: Page): Promise<string> => page.locator(':focus').innerText();
const storedEntries = (page: Page): Promise<[string, string][]> => page.evaluate('Object.entries(localStorage).sort()');

async function answerFirstQuestion(page: Page): Promise<void> {
  await page.getByRole('button', { name: /the seat is Ana/ }).click();
  await page.locator('.feedback', { hasText: 'Correct' }).waitFor();
}

async function reload(page: Page): Promise<void> {
  await page.reload();
  await waitUntilReady(page);
}

describe('links', () => {
  it('reports an unknown scene, and tells repeated slugs apart by chapter', async () => {
    const page = await openBook('#no-such-%scene');
    expect(await page.locator('.book-notice').innerText()).toContain('no section "no-such-%scene"');
    await page.evaluate('location.hash = "ask"');
    await title(page, 'Adding a fourth node').waitFor();
    await page.evaluate('location.hash = "fine-print/ask"');
    await title(page, 'A database that never answers').waitFor();
  });

  it('goes back to a scene as it was left, goes forward, and copies the link', async () => {
    const page = await openBook(FIRST_QUESTION, { permissions: ['clipboard-read', 'clipboard-write'] });
    await answerFirstQuestion(page);
    await button(page, 'Contents').click();
    await page.getByRole('link', { name: 'Compare-and-set' }).click();
    await title(page, 'Compare-and-set').waitFor();
    await page.goBack();
    await title(page, 'A healthy cluster').waitFor();
    expect(await page.locator('.feedback').innerText()).toContain('The nodes pass her write on');
    await page.goForward();
    await title(page, 'Compare-and-set').waitFor();
    await button(page, 'Copy section link').click();
    await page.getByText('Copied the link').waitFor();
    expect(await page.evaluate('navigator.clipboard.readText()')).toBe(`${await exportPage()}#one-seat/update-where`);
  });
});

describe('saved progress', () => {
  it('survives a reload, in the format of the progress file', async () => {
    const page = await openBook(FIRST_QUESTION, { reducedMotion: 'no-preference' });
    await answerFirstQuestion(page);
    await reload(page);
    await page.locator('.feedback', { hasText: 'Correct' }).waitFor();
    const { progress } = parseProgress((await storedEntries(page))[0]?.[1] ?? '');
    expect(exerciseProgress(progress, 'one-seat', 'good-day').state).toBe('solved');
  });

  it('resumes a linked Cassandra exercise with its commands', async () => {
    const page = await openBook('#two-receipts');
    await page.getByRole('heading', { name: 'Exercise commands' }).waitFor();
    await page.locator('.sandbox textarea').fill('crash b');
    await page.keyboard.press('Enter');
    const entry = page.locator('.log-command', { hasText: 'crash b' });
    await entry.waitFor();
    await reload(page);
    expect(await entry.innerText()).toContain('crash b');
  });

  it.each([
    { text: '{"version":1,', warning: 'damaged', entries: 2 },
    { text: '{"version":2}', warning: 'newer version', entries: 1 },
  ])('leaves $text unchanged', async ({ text, warning, entries }) => {
    const page = await openBook(FIRST_QUESTION);
    await page.evaluate(`localStorage.setItem(localStorage.key(0), ${JSON.stringify(text)})`);
    await answerFirstQuestion(page);
    expect(await page.getByRole('alert').innerText()).toContain(warning);
    await reload(page);
    const stored = await storedEntries(page);
    expect(stored).toHaveLength(entries);
    expect(stored[0]?.[1]).toBe(text);
  });

  it('keeps a warning in view while storage is full, and saves once there is room', async () => {
    const page = await openBook(FIRST_QUESTION);
    const before = await storedEntries(page);
    await page.evaluate(`globalThis.setItem = Storage.prototype.setItem;
      void (Storage.prototype.setItem = () => { throw new DOMException('', 'QuotaExceededError') })`);
    await answerFirstQuestion(page);
    const warning = page.getByRole('alert');
    expect(await warning.innerText()).toMatch(/not saved and will be lost.*storage is full/);
    await page.evaluate('scrollTo(0, document.body.scrollHeight)');
    expect((await warning.boundingBox())?.y).toBeGreaterThan(0);
    expect(await storedEntries(page)).toEqual(before);
    await page.evaluate('void (Storage.prototype.setItem = globalThis.setItem)');
    await warning.waitFor({ state: 'detached' });
    expect(await storedEntries(page)).not.toEqual(before);
  });

  it('works without storage and says so', async () => {
    const initScript = (): void => {
      Object.defineProperty(globalThis, 'localStorage', {
        get: () => {
          throw new Error('access denied');
        },
      });
    };
    const page = await openBook(FIRST_QUESTION, { initScript });
    expect(await page.getByRole('alert').innerText()).toContain('Progress is not saved');
    await button(page, 'Switch to dark theme').click();
    await answerFirstQuestion(page);
  });
});

describe('layout', () => {
  it('reports a rendering error instead of going blank', async () => {
    const page = await openBook('', { expectedErrors: /no dialogs/ });
    await page.evaluate('void (HTMLDialogElement.prototype.showModal = () => { throw new Error("no dialogs") })');
    await button(page, 'Search').click();
    expect(await page.getByRole('alert').innerText()).toContain('no dialogs');
  });

  it('reaches the text, the glossary and a search result by keyboard', async () => {
    const page = await openBook('#1');
    await page.keyboard.press('Tab');
    expect(await focusedText(page)).toBe('Skip to the text');
    await page.keyboard.press('Enter');
    expect(await page.locator('main:focus').count()).toBe(1);

    await button(page, 'Jump past the diagram').press('Enter');
    expect(await page.locator('.sandbox textarea:focus').count()).toBe(1);

    await button(page, 'Glossary').press('Enter');
    await page.keyboard.type('quorum');
    expect(await page.getByRole('term').first().innerText()).toBe('quorum');
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    expect(await focusedText(page)).toBe('Glossary');

    await button(page, 'Search').press('Enter');
    await page.keyboard.insertText('barge drops');
    await page.keyboard.press('Enter');
    expect(await page.locator('.search-target').innerText()).toContain('a barge drops');
    await page.goBack();
    await title(page, 'Network partitions and the CAP theorem').waitFor();
  });

  it('has the contents in a dialog on a phone, and remembers the theme', async () => {
    const page = await openBook('', { viewport: PHONE });
    await button(page, 'Contents').click();
    await page.getByRole('dialog').getByRole('link', { name: 'Compare-and-set' }).click();
    await title(page, 'Compare-and-set').waitFor();
    expect(await focusedText(page)).toContain('Compare-and-set');
    await button(page, 'Switch to dark theme').click();
    await reload(page);
    expect(await page.evaluate('getComputedStyle(document.body).colorScheme')).toBe('dark');
  });
});
