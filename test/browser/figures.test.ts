import type { Locator } from 'playwright-core';
import { expect, it } from 'vitest';
import { exportPage, nodeButton, openPage } from './harness.ts';

it('runs fault commands from the cluster diagram by mouse and keyboard', async () => {
  const page = await openPage(`${await exportPage('split')}#run=use+etcd;partition+c`);
  const control = (name: string): Locator =>
    page.getByRole('toolbar', { name: 'Nodes and links' }).getByRole('button', { name });
  await control('heal a c').click();
  await control('cut a c (link is up)').waitFor();
  expect(await control('heal b c (link is cut)').count()).toBe(1);
  await nodeButton(page, 'a').press('ArrowRight');
  for (const key of ['Enter', 'Escape', 'Enter', 'End', 'Enter']) await page.keyboard.press(key);
  await control('b (crashed)').waitFor();
  for (const key of ['Space', 'ArrowUp', 'Space']) await page.keyboard.press(key);
  await page.locator('.log-command', { hasText: 'restart b' }).waitFor();
  expect(await page.getByRole('log').innerText()).toMatch(/heal a c.*crash b.*restart b/s);
});

it('draws diagrams, histories and counterexamples with every label inside the picture', async () => {
  const script =
    'use etcd;partition c;set x apple;diagram;diagram compact;read x@c level=serializable;check;read x@a;history';
  const page = await openPage(`${await exportPage('split')}#run=${encodeURIComponent(script)}`);
  const figures = page.getByRole('log').getByRole('img');
  await page.getByRole('img', { name: 'History of 3 operations' }).waitFor();
  expect(await figures.count()).toBe(4);
  const clipped = await figures.locator('text').evaluateAll((labels) =>
    labels.flatMap((label) => {
      const [box, frame] = [label.getBoundingClientRect(), label.closest('svg')?.getBoundingClientRect()];
      return frame !== undefined && box.left >= frame.left - 1 && box.right <= frame.right + 1
        ? []
        : [label.textContent];
    }),
  );
  expect(clipped).toEqual([]);
});
