import axe from 'axe-core';
import type { Page } from 'playwright-core';

/** Runs axe-core on the page as it is, and describes each serious or critical finding. */
export async function seriousFindings(page: Page): Promise<readonly string[]> {
  // Evaluated code is exempt from the content security policy, unlike an added script element.
  if (!(await page.evaluate('"axe" in window'))) await page.evaluate(axe.source);
  const { violations } = await page.evaluate<axe.AxeResults>(
    'axe.run({ preload: false, resultTypes: ["violations"] })',
  );
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .flatMap(({ id, nodes }) =>
      nodes.map(({ html, failureSummary }) => `${id}: ${html.slice(0, 200)}: ${failureSummary}`),
    );
}
