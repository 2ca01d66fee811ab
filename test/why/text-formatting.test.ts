import { describe, expect, it } from 'vitest';
import { commandReference } from '../../src/core/references.ts';
import { toPlainText } from '../../src/core/text.ts';
import { defineRules } from '../../src/sim/explanation-rules.ts';
import {
  clause,
  commandsCitedBy,
  condenseClauses,
  durationsIn,
  individualNodesIn,
  nodesIn,
} from '../../src/why/text/clause.ts';
import { describeFrequency, formatNameList } from '../../src/why/text/format.ts';
import { formatClauseAsText, formatParagraph } from '../../src/why/text/format-clause.ts';

const names = (proc: number): string => String.fromCharCode(97 + proc);
const rules = defineRules({
  refused: {
    template: '{node:node} refused {key}: {held:nodes} hold it since {age:time}, {n} needed',
    effect: 'refused',
  },
});
const facts = { node: 2, key: 'x', held: [0, 1], age: 1_400_000, n: 3 };

const naming = { names, commandText: (n) => `crash ${names(n)}` };
const refusal = (given) => ({ template: rules.refused.template, facts: given, rule: rules.refused });
const paragraph = (...clauses) => toPlainText(formatParagraph(condenseClauses(clauses), naming));

describe('a clause', () => {
  it('fills in plain facts, node names and durations', () => {
    expect(formatClauseAsText(refusal(facts), naming)).toBe('c refused x: a and b hold it since 1.4 s, 3 needed');
    expect(formatClauseAsText(clause('votes from {who:any}', { who: [1, 2] }), naming)).toBe('votes from b or c');
    expect(formatClauseAsText(refusal({ ...facts, held: [] }), naming)).toContain(': none hold it');
  });

  it('throws if a fact is missing or has the wrong type', () => {
    const { age: _, ...rest } = facts;
    expect(() => formatClauseAsText(refusal(rest), naming)).toThrow('rule "refused" was stated without its fact {age}');
    expect(() => formatClauseAsText(refusal({ ...facts, node: 'c' }), naming)).toThrow(
      'rule "refused", fact {node:node} is not a number',
    );
    expect(() => formatClauseAsText(refusal({ ...facts, held: 'a' }), naming)).toThrow(
      'fact {held:nodes} is not a number',
    );
  });

  it('knows the nodes, durations and commands that it mentions', () => {
    expect(nodesIn(refusal(facts))).toEqual([2, 0, 1]);
    expect(individualNodesIn(refusal(facts))).toEqual([2]);
    expect(durationsIn(refusal(facts))).toEqual([1_400_000]);
    const inner = clause('a stopped ({why})', { why: commandReference(1) });
    const outer = clause('after {n:command}, {inner:clause}, and {text} is only a value', {
      n: 2,
      inner,
      text: '(command 7)',
    });
    expect(commandsCitedBy(outer)).toEqual([2, 1]);
    expect(paragraph(outer)).toBe(
      'After `crash c` (command 2), a stopped (`crash b`, command 1), and (command 7) is only a value.',
    );
  });

  it('capitalizes its own words, but never a name or a value', () => {
    expect(
      paragraph(
        clause('a majority agreed'),
        clause('{node:node} agreed', { node: 0 }),
        clause('{key} changed', { key: 'the' }),
      ),
    ).toBe('A majority agreed. a agreed. the changed.');
  });

  it('merges with another only where its template allows a list', () => {
    const about = (template) => [2, 1, 2].map((node) => clause(template, { node }));
    expect(paragraph(...about('{node:each} {node?was|were} down'))).toBe('b and c were down.');
    expect(paragraph(...about('{node:node} was down'))).toBe('c was down. b was down.');
    const stored = (node, data) => clause('{node:each} stored {data:item}', { node, data });
    expect(paragraph(stored(0, 'x'), stored(0, 'y'), stored(1, 'z'))).toBe('a stored x and y. b stored z.');
  });
});

describe('text helpers', () => {
  it('describes the frequency of repeated events', () => {
    expect(describeFrequency([5])).toBe('');
    expect(describeFrequency([5, 9])).toBe('twice');
    expect(describeFrequency([0, 500_000, 1_000_000, 1_501_000])).toBe('4 times, every 500 ms');
    expect(describeFrequency([0, 10_000, 3_000_000])).toBe('3 times in 3 s');
    expect(describeFrequency([7, 7, 7])).toBe('3 times');
  });

  it('lists names', () => {
    expect([
      formatNameList([]),
      formatNameList(['a']),
      formatNameList(['a', 'b']),
      formatNameList(['a', 'b', 'c']),
    ]).toEqual(['', 'a', 'a and b', 'a, b and c']);
    expect(formatNameList(['a', 'b', 'c', 'd', 'e', 'f'])).toBe('a, b, c, d and 2 others');
  });
});
