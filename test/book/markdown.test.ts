import fc from 'fast-check';
import { marked } from 'marked';
import { describe, expect, it } from 'vitest';
import { builtInLevels } from '../../src/book/levels.ts';
import { parseFragment } from '../../src/book/markdown/fragment.ts';
import { plainText } from '../../src/book/markdown/model.ts';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { parseTranscript } from '../../src/book/transcripts/transcript.ts';
import type { Chapter } from '../../src/book/types.ts';
import { assertDefined } from '../../src/core/unreachable.ts';
import { printProse } from '../../src/frontends/export/handout/syntax.ts';
import { renderNodes } from '../../src/frontends/export/static/prose.ts';
import { findScene } from '../../src/frontends/present/find-scene.ts';
import { findLocation } from '../../src/reader/controller/locations.ts';
import { resolveBookLink } from '../../src/reader/links/headings.ts';
import { buildCheatSheet, listSources, proseOf } from '../../src/reader/reference/back-matter.ts';
import { formatProblem } from './chapter-fixtures.ts';

function parse(text: string, file: string = 'talk.md'): Chapter {
  const { chapter, problems } = parseLesson(text, file);
  expect(problems).toEqual([]);
  return assertDefined(chapter, 'the lesson parses');
}

const html = (text: string): string => renderNodes(proseOf(parse(text).sections)).replaceAll(' tabindex="0"', '');
const outline = (text: string): string[] =>
  parse(text).sections.map(({ slug, blocks }) => [slug, ...blocks.map(({ kind }) => kind)].join(' '));
const problemsOf = (text: string): string[] => parseLesson(text, 'talk.md').problems.map(formatProblem);
const commandsOf = (text: string): string[][] =>
  parseTranscript(text, 'talk.md').scenarios.map((steps) => steps.map(({ source }) => source.trim()));
const RUN = '```cap\nread x\n```';

describe('the structure of a lesson', () => {
  it('leaves out commented-out blocks and headings, also in `verify`', () => {
    const text = `## A\n<!--\n## Hidden\n\`\`\`cap\ncrash b c\n\`\`\`\nOld. <!-- note: nested --> Older.\n-->\n${RUN}`;
    expect(outline(text)).toEqual(['a run']);
    expect(commandsOf(text)).toEqual([['read x']]);
  });

  it.each([
    ['an HTML line', `<details>\n${RUN}\n</details>\n## B\nText.`, ['start run', 'b prose']],
    ['a comment', `<!-- c -->\n${RUN}\n<!-- c -->\n## B\nText.`, ['start run', 'b prose']],
    ['a comment that is never closed', `<!-- c\n\n${RUN}\n## B\nText.`, ['start run', 'b prose']],
    ['an element that is never closed', `<style>\n${RUN}\n## B\nText.`, ['start run', 'b prose']],
    [
      'a list item',
      '1. Try:\n   ```cap\n   read x\n   ```\n2. Next\n  ## B\nText.',
      ['start prose run prose', 'b prose'],
    ],
    ['a slide separator', `Text.\n\n---\n${RUN}\nText.\n---\n## B\nText.`, ['start prose run prose', 'b prose']],
  ])('finds a fence and a heading after %s', (_, text, expected) => {
    expect(outline(text)).toEqual(expected);
    expect(commandsOf(text)).toEqual([['read x']]);
  });

  it.each([
    ['a quote', '> ```cap\n> read x\n> ```\n> ## B'],
    ['an indented block', 'Text.\n\n    ```cap\n    read x\n    ```'],
    ['another fence', `<div>\n~~~md\n## B\n${RUN}\n~~~\n</div>`],
    ['a pre element', '<pre>\n# ls\n</pre>'],
    ["a slide's settings", 'Text.\n\n---\nlayout: center\n---\n\nMore.'],
  ])('finds neither in %s', (_, text) => {
    expect(outline(text)).toEqual(['start prose']);
  });

  it('reads underlined headings, without giving them the slugs of other headings', () => {
    const { title, sections } = parse('Talk\n====\n\nQuorums\n---\nOne.\n\n## Quorums\nTwo.');
    expect(title).toBe('Talk');
    expect(sections.map(({ slug, at }) => [slug, at.line])).toEqual([
      ['quorums-2', 4],
      ['quorums', 8],
    ]);
  });

  it('keeps the session of a transcript across an underlined heading', () => {
    const text = '```cap transcript\n> set x 1\n```\n\nNext\n----\n\n```cap transcript\n> read x\n```';
    expect(commandsOf(text)).toEqual([['set x 1', 'read x']]);
    expect(parse(text).sections[1]?.continues).toBe(true);
  });

  it.each([
    ['## <!-- new -->.NET <!-- c -->nodes', '.NET nodes', 'new-net-c-nodes'],
    ['## Closed ##', 'Closed', 'closed'],
    ['## The `R + W` _rule_', 'The R + W rule', 'the-r-w-rule'],
    ['## [Raft](https://x.org) &amp; <b>Paxos</b>', 'Raft & Paxos', 'raft-https-x-org-amp-b-paxos-b'],
    ['## Title <!-- draft --> <!-- note: ask -->', 'Title', 'title-draft'],
    ['## ![logo](a.png) Title <!-- #named -->', 'Title', 'named'],
  ])('gives %s a plain title and a slug from its source', (heading, title, slug) => {
    expect(parse(heading).sections).toMatchObject([{ title, slug }]);
  });

  it('has a plain title, and keeps the one under which a page saves progress', () => {
    expect(parse('---\ntitle: Why _quorums_ overlap\n---\n# Why _quorums_ overlap\nText.')).toMatchObject({
      title: 'Why quorums overlap',
      sourceTitle: 'Why _quorums_ overlap',
      sections: [{ slug: 'start', title: 'Why quorums overlap' }],
    });
  });

  it('makes no scene of layout tags', () => {
    const text = '<style>\nh1 { color: red }\n</style>\n<div align="center">\n\n# Talk\n\nText.\n\n</div>';
    expect(parse(text)).toMatchObject({ title: 'Talk', sourceTitle: 'talk', sections: [{ slug: 'talk' }] });
  });

  it('finds a term after a line of HTML or a line end, but not in code', () => {
    const text =
      '<details>\nA **quorum** <!-- word --> and a **read\nindex**\n<!-- word -->, not `**code** <!-- word -->`.';
    expect(parse(text).sections[0]?.terms).toEqual(['quorum', 'read index']);
  });

  it('reads claim marks in the named and numbered forms', () => {
    const text = `A. <!-- claim: stale-read, S7 -->\n${RUN}\n<!-- claim: often-cited -->\n<!-- claim: dated cited -->\n<!-- source 14 cited -->`;
    expect(parse(text).sections[0]?.claims.map(({ id, cited, block }) => [id, cited, block])).toEqual([
      ['stale-read', false, 1],
      ['S7', false, 1],
      ['often-cited', false, 2],
      ['dated', true, 2],
      ['source 14', true, 2],
    ]);
  });
});

describe('prose', () => {
  it.each([
    ['&mu;s &copy; &Auml; &amp;lt; &#38;lt; &nosuch; &#27; &#x202e;', 'μs © Ä &amp;lt; &amp;lt; &amp;nosuch; · ·'],
    [
      '$\\{a, b\\}$ and $2*f*k$ and $$ \\bar{t}_{a} < \\bar{t}_{b} $$',
      '$\\{a, b\\}$ and $2*f*k$ and $$ \\bar{t}_{a} &lt; \\bar{t}_{b} $$',
    ],
    ['*a $x*y$ b* \\(a_{1} * b_{2}\\) \\[plain\\]', '<em>a $x*y$ b</em> \\(a_{1} * b_{2}\\) [plain]'],
    ['$5 *and* $10, $5-*or*-$10, $A/*b*/$C', '$5 <em>and</em> $10, $5-<em>or</em>-$10, $A/<em>b</em>/$C'],
    ['A <span class="x">b</span> <kbd>c</kbd><script>d</script> <node>', 'A b <code>c</code> &lt;node&gt;'],
    ['A <span @click="next">b</span><icon:arrow class="c"/> c', 'A b c'],
    ['`<!-- code -->` a <!-- one\n\ntwo --> b', '<code>&lt;!-- code --&gt;</code> a b'],
    ['[a](javascript:f()) <a href="java&#9;script:f()">b</a>', 'a b'],
    ['![](ring.png) <img src="a.png" alt="A ring">', '[picture: ring.png] [picture: A ring]'],
  ])('%s', (source, expected) => {
    expect(html(source)).toBe(`<p>${expected}</p>`);
  });

  it.each([
    [
      '<details>\n<summary>Why?</summary>\nBecause <b>so</b>.\n</details>',
      '<p>Why?</p>\n<p>Because <strong>so</strong>.</p>',
    ],
    ['<div>\n<!-- c -->\n    <p>Indented</p>\n</div>', '<p>Indented</p>'],
    ['<ul><li>a<li>b</ul>', '<ul><li>a</li><li>b</li></ul>'],
    ['<pre>\n  a\nb\n</pre>', '<pre>  a\nb</pre>'],
    // The export puts headings one level lower.
    ['<h3>A</h3>', '<h4>A</h4>'],
    [
      '<table><tr><th>a<tr><td>b</table>',
      '<table><thead><tr><th>a</th></tr></thead><tbody><tr><td>b</td></tr></tbody></table>',
    ],
    ['Sum:\n$$\na\n- b\n=\nc\n$$', '<p>Sum:</p>\n<pre>$$\na\n- b\n=\nc\n$$</pre>'],
    ['```html\n<!-- kept -->\n```', '<pre>&lt;!-- kept --&gt;</pre>'],
  ])('%j', (source, expected) => {
    expect(html(source)).toBe(expected);
  });

  it('resolves references across the document, also in YAML fields', () => {
    const guess = '```guess\nask: See [the paper][raft], not `[raft]`.\nchoices: [{ value: a }, { value: b }]\n```';
    const text = `## A\n[Paper][raft]\n${guess}\n${RUN}\n## B\n[Raft]: https://raft.example`;
    expect(html(text)).toBe('<p><a href="https://raft.example">Paper</a></p>');
    expect(parse(text).sections[0]?.blocks[1]).toMatchObject({
      name: 'guess-see-the-paper-raft-not-raft',
      prediction: { ask: 'See [the paper](<https://raft.example>), not `[raft]`.' },
    });
  });

  it("keeps tags and banners in a script's comments", () => {
    const banner = '>'.repeat(40);
    expect(plainText(proseOf(parse(`# <key> is <b>\nread x\n# ${banner}\nread x`, 'a.cap').sections))).toBe(
      `<key> is <b> ${banner}`,
    );
  });

  it.each([
    ['Remember', 'Common claim', 'In fact'],
    ['Keep', 'The usual telling', 'Precisely'],
  ])('collects sources and the takeaways labelled %s, %s and %s', (takeaway, claim, correction) => {
    const chapter = parse(
      `# T\n**This is true.** \`**Not this one.**\`\n\n> **${takeaway}.** *Short*.\n\n> **${claim}.** A.\n>\n> **${correction}.** B.\n\n` +
        `|${claim.toLowerCase()}|${correction.toLowerCase()}|\n|-|-|\n|C|D|\n## Sources\nOne · *Two*`,
    );
    expect(printProse(buildCheatSheet([chapter]))).toBe('**1 T**\n\n*Short*.\n\n- This is true.\n- *A?* B.\n- *C?* D');
    expect(printProse(listSources(chapter))).toBe('- One\n- *Two*');
  });
});

describe('links to headings', () => {
  const book = [parse('# Top\n## 1. R + W\n### Détails\n## Next\n#### Détails', '1-a.md'), parse('## Other', '2-b.md')];

  it.each([
    ['#r-w', '#file-1-a-md/r-w'],
    ['#1-r--w', '#file-1-a-md/r-w'],
    ['#top', '#file-1-a-md/r-w'],
    ['#d%C3%A9tails', '#file-1-a-md/r-w/détails'],
    ['#détails-1', '#file-1-a-md/next/détails-1'],
    ['./2-b.md#other', '#file-2-b-md/other'],
    ['#run=read+x', '#run=read+x'],
    ['../elsewhere.md', undefined],
  ])('%s', (href, expected) => {
    expect(resolveBookLink(book, book[0] as Chapter, href)).toBe(expected);
  });

  it("leaves the author's own number out of a title, and still finds the scene by it", () => {
    const chapter = parse('## 0. One\n## 1.2 Two\n## 3) Three\n## 3 nodes\n## 99.9 percent', '1-a.md');
    expect(chapter.sections.map(({ title }) => title)).toEqual(['One', 'Two', 'Three', '3 nodes', '99.9 percent']);
    expect(findScene(chapter, '3) Three')).toEqual({ scene: 2, step: 0 });
  });

  it('finds levels/N in a book that has only levels', () => {
    for (const slug of ['levels', 'mine']) {
      const levels = [{ ...builtInLevels(), slug }];
      for (const prefix of ['levels', slug])
        expect(findLocation(levels, `${prefix}/5`)).toEqual({ chapter: 0, scene: 4 });
      expect(findLocation(levels, 'levels/99')).toMatchObject({ what: 'there is no level "99"' });
    }
  });

  it('opens the block that holds the heading', () => {
    expect(findLocation(book, 'détails-1')).toEqual({ chapter: 0, scene: 1, part: 0, paragraph: 'Détails' });
  });
});

describe('limits', () => {
  it('apply to each paragraph, not to a whole list, table or code block', () => {
    const line = 'a replica can fall behind its leader\n';
    const text = `${`- ${line}`.repeat(200)}\n| a |\n|---|\n${line.repeat(200)}\n~~~\n${line.repeat(200)}~~~`;
    expect(proseOf(parse(text).sections).map(({ kind }) => kind)).toEqual(['list', 'table', 'code-block']);
  });

  it.each([
    [`- a\n- ${'b '.repeat(2001)}`, /^talk\.md:4:3: this paragraph has more than 4000 characters; split it/],
    [`${'>'.repeat(2000)} a`, /^talk\.md:3:\d+: this is nested more than 24 levels deep; use fewer/],
    [`- a\n${'  b\n'.repeat(100_000)}`, /^talk\.md:3:3: this paragraph has more than/],
    ['> a\nb\n'.repeat(20_000), /^talk\.md:3:1: this is nested too deeply for its length; use at most 24/],
    [`${'>'.repeat(23)} a\n> b\nc\n\n`.repeat(1000), /^talk\.md:\d+:\d+: this is nested too deeply/],
    [`${'- '.repeat(25)}deep`, /^talk\.md:3:51: this is nested more than 24/],
    [`${'*a '.repeat(25)}b${' c*'.repeat(25)}`, /^talk\.md:3:\d+: this is nested more than 24/],
    [
      `${'|a'.repeat(500)}\n${'|-'.repeat(500)}\n${'b\n'.repeat(500)}`,
      /^talk\.md:3:1: the tables up to here have more than 100000 cells/,
    ],
    [
      `~~~guess\nask: "${'>'.repeat(25)} deep"\nchoices: [{ value: a }, { value: b }]\n~~~\n${RUN}`,
      /^talk\.md:4:\d+: this is nested/,
    ],
  ])('refuse input %# with its place', (text, message) => {
    expect(problemsOf(`Text.\n\n${text}`)).toEqual([expect.stringMatching(message)]);
  });

  it('accept the deepest nesting that is allowed', () => {
    expect(problemsOf(`${'>'.repeat(24)} a`)).toEqual([]);
  });
});

describe('the handout', () => {
  it.each([
    '1. a\n   - b\n\n     c\n2. [x] d',
    '- a\n\n+ b',
    '> a  \n> \\# b\n> 1\\. c',
    '\\*a\\* \\_b\\_ \\[c\\](d) \\<e> &amp;amp; ``a ` b`` [f](<g h>)',
    '| a | b |\n|:-:|--:|\n| `c\\|d` | |',
    '$2*f*k$ and $a<b$',
  ])('prints %j so that it reads the same', (source) => {
    const nodes = parseFragment(source);
    expect(renderNodes(parseFragment(printProse(nodes)))).toBe(renderNodes(nodes));
  });

  it('prints nothing that a viewer would load or `verify` would run', () => {
    const pieces = [
      '<img src=x>',
      '&lt;img src=x>',
      '![a](b)',
      '&#33;',
      '[a](b)',
      '&#91;',
      ']',
      '(b)',
      '`',
      '$',
      '$$',
      '\\',
      '*',
      '\n',
      '\n\n',
      ' ',
    ];
    const blocks = [
      '- ',
      '> ',
      '## ',
      '```cap\n',
      '---',
      '<code>',
      '</code>',
      '<br>',
      'http://a.b',
      '[a]: javascript:f',
      '<!--',
    ];
    fc.assert(
      fc.property(fc.array(fc.constantFrom(...pieces, ...blocks), { maxLength: 12, size: 'max' }), (parts) => {
        const printed = printProse(parseFragment(parts.join('')));
        expect(marked.parse(printed)).not.toMatch(/<img|<h[12]|<!--|href="javascript/);
        expect(outline(`Text.\n\n${printed}`)).toEqual(['start prose']);
      }),
      { seed: 1, numRuns: 500 },
    );
  });
});

describe('<details>', () => {
  const details = (body: string): string => `<details>\n<summary>Why <b>so</b>?</summary>\n\n${body}\n\n</details>`;

  it.each([
    [details('Secret.'), 'Why so?'],
    [details('```sh\n# Secret </details>\n```'), 'Why so?'],
    [details(details('Secret.')), 'Why so?'],
    ['<DETAILS><summary>Why?</summary>Secret.</DETAILS>', 'Why?'],
    ['<details>\n  <summary>\n  Why?\n  </summary><br><b>\n\nSecret.\n</b></details>', 'Why?'],
    ['<details><summary>2*3*4 __init__</summary>Secret.</details>', '2*3*4 __init__'],
    ['<details>\nSecret.\n</details>', 'Details'],
  ])('folds %j', (source, title) => {
    const text = `Before.\n${source}\nAfter.`;
    expect(outline(text)).toEqual(['start prose background prose']);
    expect(parse(text).sections[0]?.blocks[1]).toMatchObject({ title, isDetails: true });
    expect(html(text)).toContain('Secret');
  });

  it.each([
    ...['### H', '## H', 'H\n---', '<h3>H</h3>', RUN].map(details),
    '<details open>\nText.\n</details>',
    '<details>\nText.',
    '<details>a</details> b',
    '<details>a</details><details>b</details>',
    '<details>\n<!-- n -->\n</details>\n\n## One\nText.',
    '<details>a</details>\nNext\n---',
    '<table><tr><td>\n<details>a</details>\n</td></tr></table>',
    '1. a\n   <details>b</details>\n\n   - c',
  ])('does not fold %j', (source) => {
    expect(outline(source).join()).not.toContain('background');
  });

  it('keeps the numbers of a list that it divides', () => {
    expect(html(`1. a\n${details('Secret.').replace(/^/gm, '   ')}\n1. b`)).toContain('<ol start="2">');
  });
});

it.each(['Brewer', 'Eric Brewer,\n  2000', 'Brewer\n[^2]: Lynch'])(
  'keeps the link definition below the footnote %j',
  (note) => {
    const page = html(`See [a].\n\n[^1]: ${note}\n[a]: https://example.org/a`);
    expect(page).toContain('<a href="https://example.org/a">a</a>');
    expect(page).toContain('Brewer');
  },
);

it.each([
  '- a\n  - b\n  - c\n    - d\n    - e\n  - f\n- g',
  '1. a\n   1. b\n   1. c\n1. d\n   - [x] e\n   - [ ] f',
  '* a\n    * b\n        * c\n    * d\n* e',
  '- a\n\t- b\n\t- c\n- d',
])('keeps the nesting of %j with pauses anywhere', (list) => {
  const lines = list.split('\n');
  for (const pause of ['<!-- pause -->', '  <!-- pause -->\n<!-- note: n -->', '      <!-- pause -->']) {
    expect(html(lines.join(`\n${pause}\n`))).toBe(html(list));
    for (const i of lines.keys()) expect(html(lines.toSpliced(i, 0, pause).join('\n'))).toBe(html(list));
  }
});
