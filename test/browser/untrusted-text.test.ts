import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { exportChapter, exportPage, openPage } from './harness.ts';

// `openPage` fails a test if the page requests anything or violates its content security policy.

const MARKUP = '</script><img src=x.png onerror=document.title=1>';
/** Markdown drops the closing tag. The rest is not a valid tag, so it is text. */
const SHOWN = MARKUP.replace('</script>', '');
const CHAPTER = `# ${MARKUP}

## Scene ${MARKUP}

Prose ${MARKUP} ![picture](x.png) [link](javascript:alert(1))

~~~guess
ask: "Question ${MARKUP}"
choices:
  - value: "${MARKUP}"
  - outcome: unknown
    feedback: "Feedback ${MARKUP}"
~~~

~~~cap
use etcd; set x "${MARKUP}"
read x
~~~
`;

const injectedElements = (page: Page) => page.locator('img, [onerror], [href^=javascript]').count();

it("shows a chapter's markup as text, with and without scripts", async () => {
  const url = await exportChapter(CHAPTER);
  const page = await openPage(url);
  await page.locator('.choice').last().click();
  await page.getByRole('main').getByText(`Feedback ${SHOWN}`, { exact: true }).waitFor();
  for (const label of [`Scene ${SHOWN}`, `Prose ${SHOWN}`, `Question ${SHOWN}`, MARKUP])
    expect(await page.getByRole('main').innerText()).toContain(label);
  expect(await injectedElements(page)).toBe(0);

  const plain = await openPage(url, { javaScriptEnabled: false });
  expect(await plain.locator('#static').innerText()).toContain(`Prose ${SHOWN}`);
  expect(await injectedElements(plain)).toBe(0);
});

it("shows a link's markup as text in results and figures", async () => {
  // Results abbreviate long values.
  const markup = '<img src=x>';
  const commands = `use etcd; set x "${markup}"; diagram; history; show; read x`;
  const page = await openPage(`${await exportPage('split')}#run=${encodeURIComponent(commands)}`);
  await page.locator('.log-entry', { hasText: 'read x' }).getByText(markup).waitFor();
  expect(await page.getByRole('log').locator('svg').count()).toBeGreaterThan(1);
  expect(await injectedElements(page)).toBe(0);
});

it('blocks scripts and requests even if markup does reach the document', async () => {
  const page = await openPage(await exportPage('split'), { expectedErrors: /Content Security Policy/ });
  await page.evaluate(() => {
    const blocked = new Set();
    document.addEventListener('securitypolicyviolation', ({ effectiveDirective }) => {
      document.body.dataset['blocked'] = [...blocked.add(effectiveDirective)].sort().join(' ');
    });
    document.body.insertAdjacentHTML('beforeend', '<img src="x.png" onerror="window.ran = true">');
    document.body.append(Object.assign(document.createElement('script'), { textContent: 'window.ran = true' }));
    fetch('x.json').catch(() => undefined);
  });
  await expect
    .poll(() => page.getAttribute('body', 'data-blocked'))
    .toBe('connect-src img-src script-src-attr script-src-elem');
  expect(await page.evaluate('window.ran')).toBeUndefined();
});

it('works from a static host with a single request', async () => {
  const html = readFileSync(new URL(await exportPage('split')));
  const requests: unknown[] = [];
  const server = createServer(({ url }, response) => {
    requests.push(url);
    response.setHeader('Content-Type', 'text/html').end(html);
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const page = await openPage(
    `http://127.0.0.1:${server.address().port}/handout.html#run=use+etcd;partition+a+b;read+x@c`,
  );
  await page.getByRole('log').getByText('request timed out').waitFor();
  expect(requests).toEqual(['/handout.html']);
});
