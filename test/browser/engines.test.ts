// One reader's visit, in the two engines that the other browser tests do not cover.
import '../harness/systems.ts';
import { By, Key, type WebDriver, type WebElement } from 'selenium-webdriver';
import { expect, it, onTestFinished, vi } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { encodeRunLink } from '../../src/reader/links/fragment.ts';
import { runLink } from '../../src/reader/links/run-link.ts';
import type { Block } from '../../src/view/block.ts';
import { render } from '../../src/view/render.ts';
import { launchFirefox, launchWebKit } from '../harness/engines.ts';
import { DESKTOP, exportPage } from './harness.ts';

const ENGINES = [
  { name: 'Firefox', launch: launchFirefox },
  { name: 'WebKitGTK', launch: launchWebKit },
];

/** The seed decides the latencies, the lost messages and the election. */
const SEEDED_SCRIPT = [
  'use etcd nodes=5 seed=7 net=wan',
  'loss b c 30%',
  'set x apple',
  'crash a',
  'wait 5s',
  'set x pear @b',
  'read x@c',
  'state d',
];

const QUESTION = { link: '#one-seat/whom-do-i-ask', choice: 'the seat is free', feedback: 'Ana never contacted c' };

const PROMPT = By.css('[aria-label="Command"]');
const LOG = By.css('[role="log"]');
const PLAYER = By.css('[aria-label="Player"]');
const SLIDER = By.css('[aria-label="Step"]');
const BANNER = By.css('header');
const MAIN = By.css('main');
const TITLE = By.css('h1');
const button = (name: string): By => By.xpath(`//button[@aria-label="${name}" or .//text()="${name}"]`);

/** Waits for an element, and retries `action` on it until it succeeds. */
async function withElement(
  driver: WebDriver,
  target: By,
  action?: (element: WebElement) => Promise<void>,
): Promise<void> {
  const attempt = async (): Promise<void> => {
    const element = await driver.findElement(target);
    await action?.(element);
  };
  await vi.waitFor(attempt, { timeout: 120_000, interval: 200 }).catch((cause) => {
    // WebKit's driver gives its errors no message.
    throw new Error(`${target}: ${cause}`, { cause });
  });
}

const click = (driver: WebDriver, target: By): Promise<void> =>
  withElement(driver, target, (element) => element.click());

const submit = (driver: WebDriver, target: By, text = ''): Promise<void> =>
  withElement(driver, target, (element) => element.sendKeys(text, Key.RETURN));

const expectText = (driver: WebDriver, target: By, text: string | RegExp): Promise<void> =>
  withElement(driver, target, async (element) => expect(await element.getProperty('innerText')).toMatch(text));

/** The page unpacks itself after it has loaded. */
const waitUntilReady = (driver: WebDriver): Promise<void> => withElement(driver, By.css('html[data-ready]'));

async function solveLevel(driver: WebDriver, book: string): Promise<void> {
  await driver.get(`${book}#levels`);
  await waitUntilReady(driver);
  await expectText(driver, TITLE, 'Replicas');
  await submit(driver, PROMPT, 'set x pear');
  await expectText(driver, MAIN, '✓ Solved.');
}

async function answerQuestion(driver: WebDriver, book: string): Promise<void> {
  await driver.get(book + QUESTION.link);
  await expectText(driver, BANNER, /\b0 of \d+ done/);
  // A click could miss the button while the page scrolls to it.
  await submit(driver, button(QUESTION.choice));
  await expectText(driver, MAIN, QUESTION.feedback);
}

async function search(driver: WebDriver): Promise<void> {
  await click(driver, button('Search'));
  await submit(driver, By.css('[aria-label="Search the book"]'), 'barge drops');
  await expectText(driver, MAIN, 'a barge drops');
}

async function findProgressAfterReload(driver: WebDriver, book: string): Promise<void> {
  await driver.navigate().refresh();
  await waitUntilReady(driver);
  await driver.get(book + QUESTION.link);
  await expectText(driver, BANNER, /\b1 of \d+ done/);
  await driver.get(`${book}#levels/1`);
  await expectText(driver, TITLE, 'Replicas');
  await click(driver, button('Contents'));
  await expectText(driver, By.css('nav[aria-label="Levels"]'), /Replicas\s+✓ solved/);
}

function runInNode(fragment: string): string {
  const output: Block[] = [];
  Array.from(runLink(openSession(), fragment, ({ blocks }) => output.push(...blocks)));
  return render(output, { width: 200, colour: false, ascii: false }).join('\n');
}

/** The terminal wraps and aligns text with white space, and the page with CSS. */
const words = (text: string): string => text.trim().replace(/\s+/g, ' ');

async function compareWithNode(driver: WebDriver, book: string): Promise<void> {
  const fragment = encodeRunLink(SEEDED_SCRIPT);
  const expected = runInNode(fragment);
  expect(expected).toContain('was elected leader');
  await driver.get(book + fragment);
  await withElement(driver, LOG, async (log) => {
    const outputs = await log.findElements(By.css('.output'));
    const texts: string[] = [];
    for (const output of outputs) texts.push(await output.getProperty('innerText'));
    expect(words(texts.join('\n'))).toBe(words(expected));
  });
}

interface MessageLabel {
  readonly text: string;
  readonly isTruncated: boolean;
}

const readMessageLabels = (driver: WebDriver): Promise<MessageLabel[]> =>
  driver.executeScript(`return [...document.querySelectorAll('.message-label > span')]
    .map((label) => ({ text: label.textContent, isTruncated: label.scrollWidth > label.clientWidth }))`);

async function playReplay(driver: WebDriver, book: string): Promise<void> {
  await driver.get(book + encodeRunLink(['use cassandra', 'partition c', 'set x pear']));
  await expectText(driver, LOG, /partition c.*set x pear/s);
  await submit(driver, PROMPT, 'play');
  // The replay advances by itself.
  await withElement(driver, SLIDER, async (slider) => expect(await slider.getProperty('value')).not.toBe('1'));

  // Moving the slider pauses it. A step back shows every message at once, whereas a step forward animates them.
  const slider = await driver.findElement(SLIDER);
  const stepCount = Number(await slider.getProperty('max'));
  const labels: MessageLabel[] = [];
  for (let step = stepCount; step >= 1; step--) {
    await slider.sendKeys(step === stepCount ? Key.END : Key.ARROW_LEFT);
    await expectText(driver, PLAYER, `${step} of ${stepCount}`);
    labels.push(...(await readMessageLabels(driver)));
  }
  expect(labels.map(({ text }) => text)).toContain('write x=pear');
  expect(labels.filter(({ isTruncated }) => isTruncated)).toEqual([]);
  await click(driver, button('Close the player'));
}

it.each(ENGINES)('the exported book works in $name', async ({ launch }) => {
  const book = await exportPage();
  const driver = await launch(onTestFinished);
  await driver.manage().window().setRect(DESKTOP);

  await solveLevel(driver, book);
  await answerQuestion(driver, book);
  await search(driver);
  await playReplay(driver, book);
  await compareWithNode(driver, book);
  await findProgressAfterReload(driver, book);
});
