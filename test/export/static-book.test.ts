import { expect, test } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { renderStaticBook, type StaticBook } from '../../src/frontends/export/static-book.ts';

function render(...texts: readonly string[]): StaticBook {
  return renderStaticBook(
    texts.map((text, i) => parseLesson(text, `${i + 1}.md`, i + 1).chapter ?? expect.unreachable()),
    'Book',
  );
}

const fence = (info: string, ...lines: readonly string[]): string => `\n~~~${info}\n${lines.join('\n')}\n~~~\n`;
const matches = (html: string, pattern: RegExp): readonly string[] =>
  [...html.matchAll(pattern)].map(([, text = '']) => text);

test('commands appear with their results, and speaker notes do not appear', () => {
  const { html, failures } = render(
    `## One\n\n<!-- note: pause here -->\n${fence('cap', 'use etcd', 'set x apple', 'read x', 'expect ok')}`,
  );
  expect(html).toMatch(/<dt>read x<\/dt><dd>.*apple/);
  expect(html).not.toMatch(/pause here|expect/);
  expect(failures).toEqual([]);
});

test('character references and escapes put no control character in the text', () => {
  const references = '&#27;]0;T&#7; &#x202e;abc';
  const prose = `## ${references}\n\n${references} [link](https://example.org/&#27;) ![${references}](a.png)\n`;
  const { html } = render(prose + fence('cap', 'set x "\\u001b\\u202e"', 'read x', 'state a'));
  expect(html).toContain('<p>·]0;T· ·abc');
  expect(html).not.toMatch(/[^\P{Cc}\n]|\u202e/u);
});

test('a cap play block has a diagram and captions, in which values stay text', () => {
  const { html } = render(`## One\n${fence('cap play', 'use etcd', 'set x "<i>"')}`);
  expect(html).toMatch(/<pre.*┌[\s\S]*AppendEntries[\s\S]*\(command 2\)[\s\S]*&lt;i&gt;/);
  expect(html).not.toContain('<i>');
});

test('a failed expectation is shown and reported with its place', () => {
  const { html, failures } = render(`## One\n${fence('cap', 'use etcd', 'set x 1; expect fail')}`);
  expect(html).toContain('the chapter expects a different result');
  expect(failures).toMatchObject([{ at: { file: '1.md', line: 5 } }]);
});

test('every entry of the contents has its own anchor, even if titles repeat', () => {
  const { html } = render('# A\n\n## Summary\n\nText.', '# B\n\n## Summary\n\nText.');
  const targets = matches(html, /href="#(.*?)"/g);
  expect(new Set(targets).size).toBe(4);
  expect(matches(html, / id="(.*?)"/g)).toEqual(targets);
});

test('markup in titles, prose, links and values never becomes an element', () => {
  const tag = '<img src=x>';
  const prose = `${tag}\n\nA <script> <img/src=x [a](javascript:f()) ![${tag}](x.png) [b](#"onclick="f) \`${tag}\``;
  const { html } = render(
    `# ${tag}\n\n## ${tag}\n\n${prose}\n${fence('html', tag)}${fence('cap', `set x "${tag}"`, 'read x', 'show')}`,
  );
  expect(html).not.toMatch(/<img|<script|javascript:|x\.png|"onclick/);
  expect(html).toContain('<p>[picture: x]</p>');
  expect(html).toContain('<code>&lt;img src=x&gt;</code>');
});

test('the result that a prediction asks about appears only with the answer', () => {
  const guess = fence(
    'guess',
    'ask: What is read?',
    'choices:',
    '  - text: an error',
    '    expect: expect fail',
    '  - text: the value',
    '    expect: expect ok',
  );
  const [question, answer] = render(`## One\n${guess}${fence('cap', 'set x apple', 'read x')}`).html.split(
    '<header>Answer</header>',
  );
  expect(question).toContain('<dt>read x</dt><dd></dd>');
  expect(answer).toMatch(/\(2\) the value.*<dt>read x<\/dt><dd>.*apple/);
});
