import { expect, it } from 'vitest';
import { parseSheet } from '../../src/checkers/sheets.ts';
import { judgeSheetModels } from '../../src/commands/check/sheet-report.ts';
import { isProblem } from '../../src/core/problem.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';

const OPERATIONS = ['W(x)1', 'W(x)2', 'W(y)3', 'R(x)1', 'R(x)2', 'R(y)3', 'R(x)nil', 'R(y)nil'];
const sequences = (length) =>
  length === 0 ? [[]] : sequences(length - 1).flatMap((start) => OPERATIONS.map((last) => [...start, last]));

function* enumerateSheets() {
  for (const [a, b, c, d] of sequences(4)) {
    if (`${a}${b}` <= `${c}${d}`) yield { A: [a, b], B: [c, d] };
    if (a === 'W(x)1') yield { A: [a], B: ['W(x)2'], C: [b, c, d] };
    if (a === 'R(x)1') yield { A: ['W(x)1'], B: [a, b], C: [c, d] };
  }
}

/** The operations that a reason ascribes to clients, each list in the order that it claims. */
function* listClaims(reason) {
  for (const [, client, label] of reason.matchAll(/(\w+)'s ([RW]\(.\)\w+)/g)) yield [client, [label]];
  for (const [story, client] of reason.matchAll(/(\w+) (?:reads|writes) .=\w+(?: then (?:\w+ )?.=\w+)*/g)) {
    let verb = '';
    const labels = [...story.matchAll(/(reads |writes )?(.)=(\w+)/g)].map(([, word, key, value]) => {
      verb = word?.[0].toUpperCase() ?? verb;
      return `${verb}(${key})${value}`;
    });
    yield [client, labels];
  }
}

it('mentions only what the clients of a small sheet did', () => {
  let violations = 0;
  for (const rows of enumerateSheets()) {
    const text = Object.entries(rows)
      .map(([client, own]) => `${client}: ${own.join(' ')}`)
      .join('; ');
    const sheet = parseSheet(text);
    if (isProblem(sheet)) continue;
    for (const { valid, reason } of runToCompletion(judgeSheetModels(sheet, []))) {
      const context = `${text}\n${reason}`;
      const claims = [...listClaims(reason)];
      if (valid === false) {
        violations++;
        expect(claims, context).not.toEqual([]);
      }
      for (const [client, labels] of claims)
        expect(rows[client].join(), context).toMatch(new RegExp(labels.join('.*').replace(/[()]/g, '.')));
      for (const [, reader] of reason.matchAll(/what (?:process )?(\w+) (?:reads|saw)/g))
        expect(rows[reader].join(), context).toContain('R');
      for (const [, from, first, to, second] of reason.matchAll(/(\w)'s (\S+) → (?=(\w)'s (\S+))/g)) {
        const follows = from === to && rows[from].indexOf(first) < rows[to].lastIndexOf(second);
        expect(follows || (first[0] === 'W' && second === `R${first.slice(1)}`), context).toBe(true);
      }
    }
  }
  expect(violations).toBeGreaterThan(1000);
});
