import { readFileSync } from 'node:fs';
import { listLabs } from '../../src/book/labs.ts';
import { compileCode } from '../../src/frontends/labs/load-code.ts';
import { gradeSolution, RANDOM_RUNS } from '../../src/labs/grading/grade.ts';

export const findLab = (name) => listLabs().find((lab) => lab.name === name);

/** The lab's own solution, with another interval between its resends. */
export const resendingEvery = (name, ms) => `const every = (callback) => setInterval(callback, ${ms});
  ${findLab(name).solution.replace('setInterval(', 'every(')}`;

export function grade(name, source, runs = RANDOM_RUNS, seed = 1) {
  const numbers = Array.from({ length: runs }, (_, i) => i + 1);
  return gradeSolution(findLab(name), compileCode({ file: 'store.js', source }), {
    seed,
    hasScripts: true,
    runs: numbers,
  });
}

/** Each hunk, which starts with `@@`, replaces the one place that has its context and its removed lines. */
function applyDiff(source, diff) {
  return diff
    .split(/^@@\n/m)
    .slice(1)
    .reduce((text, hunk) => {
      const side = (dropped) => hunk.replace(new RegExp(`^[${dropped}].*\\n`, 'gm'), '').replace(/^./gm, '');
      const parts = text.split(side('+'));
      if (parts.length !== 2) throw new Error(`this hunk matches ${parts.length - 1} places:\n${hunk}`);
      return parts.join(side('-'));
    }, source);
}

/**
 * The solutions of corpus/NAME.md, whose headings are `right: …` or `wrong: …`. A `diff` block
 * changes the last whole solution above it, or else the lab's own.
 */
export function readCorpus(name) {
  const text = readFileSync(`test/labs/corpus/${name}.md`, 'utf8');
  let whole = findLab(name).solution;
  return [...text.matchAll(/^## ((right|wrong): .*)\n\n```(js|diff)\n([\s\S]*?)^```$/gm)].map(
    ([, title, label, language, code]) => {
      if (language === 'js') whole = code;
      return { title, isRight: label === 'right', source: language === 'js' ? code : applyDiff(whole, code) };
    },
  );
}
