import { readdirSync, readFileSync } from 'node:fs';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { withoutMarkup } from '../../src/book/markdown/fragment.ts';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { documentOf, findNamingComments, stripPrivateText } from '../../src/book/parse/private-text.ts';
import { cutAfterQuit } from '../../src/book/parse/script.ts';
import { checkForExport } from '../../src/book/validate/export-checks.ts';
import { findCutText, findNestedComments } from '../../src/book/validate/surprises.ts';
import { findVisibleNotes } from '../../src/book/validate/visible-notes.ts';
import { ESSAY, GUESS, parse, QUIZ } from '../harness/edited-lesson.ts';

const NOTES = [
  '<!-- note: SECRET -->',
  '  <!--NOTES: SECRET-->',
  'Before <!-- note: SECRET --> between <!-- note: SECRET --> after.',
  '<!--\nnote: SECRET\n\n## SECRET\n```cap\nSECRET\n```\n--> after <!-- note: SECRET -->',
  '## Heading <!-- note: SECRET -->',
  '- item <!-- note: SECRET\n  SECRET -->',
];
const COMMENTS = [
  '<!-- SECRET -->',
  '<!-- #SECRET -->',
  'Before <!-- SECRET --> between <!--SECRET--> after.',
  '<!-- SECRET\n\n## SECRET\n```cap\nSECRET\n```\n--> after <!-- SECRET -->',
  '## Named <!-- SECRET --> <!-- #named -->',
  '### Aside <!-- SECRET -->',
  '> quote <!-- SECRET\n> SECRET -->',
  '| a |\n| - |\n| b <!-- SECRET --> |',
  '\n<pre>\ntext <!-- SECRET -->\n</pre>\n',
  '\n[//]: # (SECRET)\n',
  '\n[//]: # (SECRET\t<!-- SECRET --> SECRET)\n',
  '\n[SECRET words]: #\n[SECRET\nSECRET]: <>\n',
  '\n1. Item\n\n    [//]: # (SECRET)\n\n- a\n  - b\n\n    [//]: # (SECRET)\n',
  '\n[//]: # (SECRET)\n\n~~~\n[//]: # (code)\n~~~',
  '\n> Quote\n>\n> [//]: # (SECRET)\n',
  '\n- Item\n\n  [//]: # (SECRET)\n- [//]: # "SECRET"\n',
  '\n[//]: # "SECRET (SECRET)\nSECRET \\"SECRET\\"\n  SECRET"\n',
  "\n[comment]: <>\n  (SECRET 'SECRET'\nSECRET)\n[//]: # 'SECRET\nSECRET'\nShown (too)\n",
];
const OTHER = [
  '',
  'Text.',
  '# Title',
  '## Scene',
  '## Scene <!-- #slug -->',
  '\nTwo\nlines <!-- #two -->\n---',
  '<!-- pause -->',
  '\n[Top]: #\n\nBack to the [top].',
  'A **quorum** <!-- word --> decides.',
  '### More <!-- background -->',
  '<!-- /background -->',
  '`<!-- note: code -->`',
  '~~~\n<!-- note: code -->\n<!-- code -->\n~~~',
  '```cap\nset x "<!-- note: value -->"  # shown\n```',
];

const strip = (text: string): string => stripPrivateText(parse(text) ?? parse('Text.'), text);

/** Only `author check` reads the claims. */
const contentOf = (text: string, file = 'talk.md'): string =>
  JSON.stringify(parseLesson(text, file), (key, value: unknown) =>
    ['notes', 'at', 'commentAt', 'claims'].includes(key) ? undefined : value,
  );

describe('stripPrivateText', () => {
  it('removes every form of note and comment, and the rest parses as before', () => {
    const pieces = fc.array(fc.constantFrom(...NOTES, ...COMMENTS, ...OTHER));
    const start = fc.constantFrom('', '\ufeff', '---\n# SECRET\ntitle: "C# basics" # SECRET\n---\n');
    fc.assert(
      fc.property(start, pieces, fc.constantFrom('\n', '\r\n'), (front, body, newline) => {
        const text = `${front}Start.\n\n${body.join('\n')}`.replaceAll('\n', newline);
        expect(strip(text)).not.toContain('SECRET');
        expect(contentOf(strip(text))).toBe(contentOf(text));
      }),
    );
  });

  it('keeps code and the comments that have a meaning', () => {
    expect(strip(OTHER.join('\n'))).toBe(OTHER.join('\n'));
  });

  it('removes a note or a comment that is never closed', () => {
    expect(strip('Text.\n<!-- note: SECRET\nSECRET')).toBe('Text.\n<!-- -->\n<!-- -->');
    expect(strip('Text.\n\n<!-- SECRET\n\nSECRET')).not.toContain('SECRET');
  });

  it('removes the comments of an exercise, but not what looks like one in a command or in code', () => {
    const text = `~~~exercise
# SECRET
kind: do  # SECRET
slug: write
title: "Item #1 <!-- SECRET -->"
question: Write \`<!-- code -->\`.
goal: expect x@a = "<!-- value -->"
solution: |
  set x "<!-- value -->"
hints:
  - It's easy. <!-- SECRET -->
lesson: |
  # A heading
  A stray \` tick.

  <!-- SECRET
  SECRET --> And \`code\`.
~~~`;
    expect(parseLesson(text, 'talk.md').problems).toEqual([]);
    expect(strip(text)).toBe(
      text
        .replace(/# SECRET/g, '#')
        .replace(/ SECRET -->/g, ' -->')
        .replace(/SECRET/, ''),
    );
  });

  it('finds the comments after an escaped line end in brackets', () => {
    const text =
      '~~~guess\nask: What?\nhint: "A [\\n] one <!-- SECRET --> two <!-- SECRET -->"\n~~~\n~~~cap\nread x\n~~~';
    expect(strip(text)).toBe(text.replaceAll('SECRET -->', '-->'));
  });

  it('tells a command from a text that quotes it, in a guess as in an exercise', () => {
    const text = `~~~guess
ask: What?
hint: Not \`expect "<!-- value -->"\`. <!-- SECRET -->
choices:
  - { text: one, expect: expect "<!-- value -->" }
  - { text: two, value: 2 }
~~~
~~~cap
set x "<!-- value -->"; read x
~~~
~~~exercise
kind: do
slug: write
title: Write
question: Write.
goal: expect x@a = "<!-- v -->"
solution: set x "<!-- v -->"
lesson: Type \`set x "<!-- v -->"\`. <!-- SECRET -->
~~~`;
    expect(parseLesson(text, 'talk.md').problems).toEqual([]);
    expect(strip(text)).toBe(text.replaceAll('SECRET -->', '-->'));
  });

  it('removes the # comments among commands that no reader sees', () => {
    const text = `~~~guess
ask: What?
choices:
  - text: one
    expect: |
      # SECRET
      expect "# one" # SECRET
  - { text: two, value: 2 }
~~~
~~~cap
# shown
read x # shown
~~~
~~~exercise
kind: do
slug: write
title: Write
question: Write.
again: |
  # SECRET
  read x; expect 1 # label
goal: |
  # SECRET
  expect x@a = 1 # label
solution: |
  set x 1 # shown
also: ["set x 1 @b # SECRET"]
near:
  - commands: |
      set x "# SECRET" # SECRET
    when: |
      expect ok; # SECRET
    feedback: No.
~~~`;
    expect(parseLesson(text, 'talk.md').problems).toEqual([]);
    expect(strip(text)).toBe(text.replace(/(?<!")# SECRET/g, '#'));
  });

  it.each([
    '[0, 1) is the range.\n\nMore text.\n\n[//]: # (SECRET)',
    'Go [back to\nthe top].\n\n[back to the top]: #',
    '> Go [back to\n> the top].\n\n[back to the top]: #',
    'Text.\n\n[a \\[1\\]]: # (SECRET)\n\nSee [a \\[1\\]].',
  ])('keeps the prose and the links of %j', (text) => {
    expect(strip(text)).toBe(text.replace(' (SECRET)', ''));
  });

  it.each([
    ['Text\n[x]: # (kept)\n\n[y]: # (SECRET)', 'Text\n[x]: # (kept)\n\n[//]: #'],
    ['[//]: # (SECRET)\n(An aside)', '[//]: # ()\n(An aside)'],
    ['See [top]: it links.\n\n[top]: #', 'See [top]: it links.\n\n[top]: #'],
    ['- a\n\n  <!-- SECRET\n\nShown.', '- a\n\n  <!-- \n\nShown.'],
  ])('keeps the prose beside the comment in %j', (text, stripped) => {
    expect(strip(text)).toBe(stripped);
  });

  it('keeps an old title in renamed:, which leads to stored answers', () => {
    const text = '---\nslug: a\nrenamed: { "a/Old <!-- toc -->": "a/Old" }\n---\n# Old\n\nText.';
    expect(strip(text)).toBe(text);
  });

  it('changes nothing that a reader sees in the first chapter and the levels, which have every mark', () => {
    const folder = new URL('../../chapters/', import.meta.url);
    for (const file of [readdirSync(folder).find((name) => name.startsWith('01-')), 'workshops/levels.md']) {
      const text = readFileSync(new URL(file, folder), 'utf8');
      expect(contentOf(strip(text), file)).toBe(contentOf(text, file));
    }
  });
});

it.each([
  ['set x quit\r\n# quit\r\nread x; EXIT; set y SECRET # SECRET\r\n# SECRET', 'set x quit\n# quit\nread x; EXIT'],
  ['\ufeffread x; quit\nSECRET "', 'read x; quit'],
  ['set x "a; quit"\nread x\n', 'set x "a; quit"\nread x\n'],
])('cuts the script %j after its first quit', (text, kept) => {
  expect(cutAfterQuit(text)).toBe(kept);
});

const linesFound = (find, text: string): number[] => find(parse(text), documentOf(text)).map(({ at }) => at.line);

describe('a comment in a text that names stored answers or a link', () => {
  it.each([
    ['the title', '# Title <!-- c -->\n\nText.', 1],
    ['the title in the front matter', '---\ntitle: Title <!-- c -->\n---\nText.', 2],
    ['a heading without a slug', '# Title\n\n## One <!-- c -->\n\nText.', 3],
    ['a heading, from which it goes on', '# Title\n\n## One <!-- c\nd -->\n\nText.', 3],
    ['an underlined heading', '# Title\n\nOne\ntwo <!-- c -->\n---\n\nText.', 4],
    ['a guess', GUESS.replace('retrun?', 'return? <!-- c -->'), 4],
    ['a question', QUIZ.replace('three?', 'three?\n  <!-- c\n  d -->'), 8],
    ['a choice', QUIZ.replace('all of them', 'all <!-- c -->'), 10],
    ['a key point', ESSAY.replace('model:', 'points: [A quorum <!-- c -->]\nmodel:'), 8],
  ])('is found in %s', (_, text, line) => {
    expect(linesFound(findNamingComments, text)).toEqual([line]);
  });

  it.each([
    '<!-- c -->\n# Title\n\n## One <!-- c --> <!-- #one -->\n\n### Two <!-- c -->\n\n## Three <!-- note: c -->\nText.',
    '# <!-- fit --> Title\n\n## <!--fit--> One\n\nText.',
    GUESS.replace('retrun?', 'return `<!-- c -->`? # c\nhint: Think. <!-- c -->'),
  ])('is not found elsewhere (case %#)', (text) => {
    expect(linesFound(findNamingComments, text)).toEqual([]);
  });
});

function findMarks(text: string, file: string = 'talk.md') {
  const chapter = parse(text, file);
  return findVisibleNotes(chapter, text, stripPrivateText(chapter, text, true));
}

it.each([
  ['Text.\n???\nNote.\n\n---\n\nMore.\n\n???  \nNote.', [2, 9]],
  ['- item\n???\nNote.', [2]],
  ['```\n???\n```\n\n???\nNote.', [5]],
  ['Text. <!--\n???\n-->\n\n???', [5]],
  ['Text.\n\n<pre>\n???\n</pre>\n\n    ???\n\n\\???\n\nWhat???\n\n<!-- note:\n???\n-->', []],
])("finds remark's notes outside code and comments in %j", (text, lines) => {
  expect(findMarks(text).map(({ at }) => at.line)).toEqual(lines);
});

describe('the mark of a note that readers would see', () => {
  it.each([
    ['talk.md', '<!-- note: Draw a --> b. SECRET -->', ['1:33']],
    ['talk.md', '\ufeffText.\r\n\r\nA <!-- note: a --> b\r\nSECRET --> and more.', ['4:8']],
    ['talk.md', 'A <!-- old a --> SECRET --> and more.', ['1:25']],
    ['talk.md', '## A <!-- note: a --> SECRET -->\n\n| a |\n| - |\n| <!-- note: a --> b --> |', ['1:30', '5:22']],
    ['talk.md', 'Run `read x <!-- note: SECRET `x` -->', ['1:13', '1:35']],
    ['talk.md', 'Run `read x <!-- note: SECRET --> and `read y`.', ['1:13']],
    ['talk.md', 'Text \\<!-- note: SECRET --> and more.', ['1:25']],
    ['talk.md', '<!-- a\n\nb --> c\nSECRET --> and more.', ['4:8']],
    ['talk.md', '<!--\n    Draw a --> b.\n\n    SECRET -->', ['4:12']],
    ['talk.md', 'Text <!-- SECRET', ['1:6']],
    ['talk.md', '<!-- note:\n    Draw a --> b.\n\n    SECRET -->', ['4:12']],
    ['talk.md', '<!-- note: a --> SECRET!-->', ['1:25']],
    ['talk.md', '<!-- note: draw client --> leader\n\n- SECRET --> then go on', ['3:10']],
    ['talk.md', '<!-- note: a --> b\n\n~~~\nc --> d\n~~~\n\n## `SECRET --> e` f\n\n    SECRET --> g', ['7:12', '9:12']],
    ['talk.md', '<!-- note: a --> **b** <!-- word --> SECRET --> c', ['1:45']],
    ['talk.md', 'Text <!— note: SECRET —>\n\n<!–note: SECRET–>', ['1:6', '3:1']],
    ['talk.cap', '# <!-- note: a --> b\n#\n# - SECRET --> c\nread x', ['3:12']],
    ['talk.md', 'Text.\n[//]: # (SECRET)\n\n> Text.\n> [comment]: <> (SECRET)', ['2:1', '5:3']],
    ['talk.md', 'Text.\nNote:\nSECRET\n\n- a\n  NOTES: \n  SECRET', ['2:1', '6:3']],
    ['talk.md', '<aside class="notes">\nSECRET\n</aside>\n\n::: notes\nSECRET\n:::', ['1:1', '5:1']],
    ['talk.md', '~~~cap\nset x 1  # <!-- note: SECRET -->\n~~~', ['2:12', '2:30']],
    ['talk.md', QUIZ.replace('choices:', 'lesson: A <!-- a --> SECRET -->\nchoices:'), ['8:29']],
    ['talk.md', '---\ntitle: A <!-- a --> SECRET -->\n---\nText.', ['2:28']],
    ['talk.cap', '# <!-- note: Ask.\n#\n# SECRET -->\nread x', ['1:3', '3:10']],
    ['talk.cap', 'set x 1  # <!-- note: SECRET -->', ['1:12', '1:30']],
    ['talk.cap', '# Text.\n  # Note:\n# ???\n# [//]: # (SECRET)\nread x', ['2:5', '3:3', '4:3']],
  ])('is found in %s: %j', (file, text, places) => {
    expect(findMarks(text, file).map(({ at }) => `${at.line}:${at.from + 1}`)).toEqual(places);
  });

  it.each([
    ['talk.md', 'Then a --> b. <!-- note: c -->\nAnd b --> c <!-- note: d --> too.\n\n<!-- e -->\nAnd c --> d.'],
    ['talk.md', 'A **quorum** <!-- word --> sends a --> b, and `<!-- note:` starts a note, b --> c.'],
    ['talk.md', '<!-- note: a -->\n\n    b -->\n\n<!-- note: a --> Text.\n\n- ~~~\n  b -->\n  ~~~'],
    ['talk.md', 'A write <!-- check --> is sent.\n\nclient --> leader\n\n## Next\n\nThen `a --> b`.'],
    ['talk.md', '- A write <!-- check --> is sent.\n- client --> leader'],
    ['talk.cap', '# A write <!-- check --> is sent.\n#\n# client --> leader\nread x'],
    ['talk.md', 'A claim <!-- S7 --> holds.\n\nThen `a --> b`, and b --> c.'],
    ['talk.md', 'A <!-- note: a --> text.\n\nA comment is `<!-- b -->`.'],
    ['talk.md', 'A <!-- note: a --> text.\n\n~~~cap\nset x 1  # a --> b\n~~~'],
    ['talk.md', '~~~html\n<!-- a --> <b>\n~~~\n\n## <!--fit--> Wide\n\nThen a --> b.'],
    ['talk.md', 'Text.\n\n<!--\nA <!-- note: b --> sentence.\n-->'],
    ['talk.md', '~~~\n<!-- note: a --> b\n\n    c -->\n~~~'],
    ['talk.md', '- One item <!-- note: c -->\n- Then a --> b.'],
    ['talk.md', 'Note: a is down.\n\n### Notes:\n\n:::note\nText.\n:::\n\n<aside class="footnotes">A</aside>'],
    ['talk.md', '1. Write.\n2. ???\n3. Read.\n\n[//]: # (hidden)\n\n<!--\nNote:\n-->'],
    ['talk.md', '## The mark `<!--`\n\n~~~\nNote:\na -->\n~~~\n\n    ::: notes\n\n<code>a --></code> `b\nNote:\nc`'],
    ['talk.md', '---\nnotes:\n  - a\n# a -->\n---\n~~~cap\nset x "<!-- note: a -->" # not `<!--`\n~~~'],
    ['talk.md', '~~~cap try\nset x 1\nexpect ok\n# hint: Write. <!-- note: a -->\n~~~'],
    ['talk.cap', '# Then a --> b. <!-- note: c -->\nset x "a -->" # a --> b\nquit\n# <!-- note:'],
  ])('is not found in %s: %j', (file, text) => {
    expect(findMarks(text, file)).toEqual([]);
  });

  it.each(['a <!-- b', 'a <!— b', 'a -->', '[//]: # (a)', 'Notes:', '<aside class="notes">', '::: notes', '???'])(
    'is shown after either remedy: %s',
    (line) => {
      const [{ at, remedy }] = findMarks(`Text.\n${line}`);
      const escaped = /to show the mark, write (.*) or put/.exec(remedy)[1];
      for (const shown of [line.slice(0, at.from) + escaped + line.slice(at.to), `\`${line}\``]) {
        expect(findMarks(`Text.\n${shown}`)).toEqual([]);
        expect(withoutMarkup(`Text.\n${shown}`)).toBe(`Text. ${line}`);
      }
    },
  );
});

it.each([
  'layout: center\n# class: SECRET\ntransition: fade',
  '# class: SECRET\nlayout: center',
  'name: SECRET: not YAML\nclass: SECRET',
  'url: SECRET\nlayout: iframe',
  'glow: SECRET\ndragPos:\n  square: SECRET',
  'layout: true\n---\nclass: SECRET',
  'layout: center\n\n# class: SECRET',
  'layout: SECRET\n\nclass:\n- SECRET\n- wide',
  'notes: SECRET',
  'speaker: SECRET\nnotes: |\n  SECRET\n\n  SECRET',
  'color: amber\nlayout: top-title # SECRET',
  'Color: SECRET\nlayout: top-title',
  'layout: center\n# SECRET\nclass: x',
  '# SECRET\nurl: x\nlayout: center',
  'layout: center\n# SECRET',
  'layout: center\n# SECRET\n',
  'transition: fade\n# SECRET',
  'transition: fade\n# SECRET\n',
  'class: center\n# transition: SECRET',
  'level: 2\n# SECRET\ntitle: SECRET',
])("hides a slide's settings whole: %j", (settings) => {
  for (const before of ['Text.\n', '<div>Text.</div>', '- Text.\n']) {
    const text = `${before}\n---\n${settings}\n---\n\nMore.`;
    expect(contentOf(text)).toBe(contentOf(`${before}\n\n---\n\nMore.`));
    expect(contentOf(strip(text))).toBe(contentOf(text));
    expect(strip(text)).not.toContain('SECRET');
    const { refusals, warnings } = checkForExport(parse(text), text, strip(text), true);
    expect(refusals).toEqual([]);
    expect(warnings.map(({ what }) => what)).toEqual([expect.stringMatching(/^lines left out as slide settings: \d/)]);
  }
});

it.each([
  '# Shown\n\nread: 5 ms\n',
  '# Shown\nread: 5 ms\n',
  '## Shown\nread: 5 ms\n',
  '\nread: Shown\n',
  'read: Shown\n\nMore text.\n',
  'class: center, middle\n\n# Shown\n',
  'class: center, middle\n\n# Shown\n## Below',
  'layout: false\n# Shown\n',
  'level: Shown\nquorum: a majority\n',
  '# Shown\n~~~yaml\nlayout: center\n~~~\n',
  'class: center\n\n# Shown\n## etcd: a store',
  'pros:\n- Shown\n\ncons:\n- stale\n',
  'leader: Shown\n\nfollower: copies\n',
])('takes the slide %j for no settings', (slide) => {
  const text = `Text.\n\n---\n${slide}\n---\n\nMore.`;
  expect(contentOf(text)).toContain('Shown');
  expect(linesFlagged(text)).toEqual({ refusals: [], warnings: [] });
});

function linesFlagged(text: string) {
  const { refusals, warnings } = checkForExport(parse(text), text, strip(text), true);
  return { refusals: refusals.map(({ at }) => at.line), warnings: warnings.map(({ at }) => at.line) };
}

const NOTHING_FLAGGED = { refusals: [], warnings: [] };
const deckWith = (block: string): string => `Text.\n\n---\n${block}\n---\n\nMore.`;

it.each([
  '# Three terms\nconsistency: Shown\navailability: every request gets an answer',
  'system: Shown\nquorum: a majority',
  'class: pic\nShown text',
])('shows %j as text, with a warning that a blank line ends', (block) => {
  expect(contentOf(deckWith(block))).toContain('Shown');
  expect(parse(deckWith(block)).sections.map(({ title }) => title)).not.toContainEqual(
    expect.stringContaining('Shown'),
  );
  expect(linesFlagged(deckWith(block))).toEqual({ refusals: [], warnings: [4] });
  expect(linesFlagged(deckWith(`${block}\n`))).toEqual(NOTHING_FLAGGED);
});

it('takes a key for a setting if the deck uses it beside layout:, and lists all that it leaves out', () => {
  const text = `${deckWith('glow: SECRET')}\n\n${deckWith('glow: SECRET\nclass: x')}\n\n${deckWith('layout: end\nglow: top')}`;
  expect(strip(text)).not.toContain('SECRET');
  const { refusals, warnings } = checkForExport(parse(text), text, strip(text), true);
  expect(refusals).toEqual([]);
  expect(warnings.map(({ what }) => what)).toEqual(['lines left out as slide settings: 4, 12-13, 21-22']);
});

it.each([
  'level: Either\nquorum: a majority',
  'system: Either\nclass: CP',
  'class: center\n\nleader: Either',
  'class: center\n# Either',
  'class: center\n # Either',
  '## Either\nlayout: center',
  'layout: center\nEither',
])('shows %j, but refuses to export it until it is clearly text or settings', (block) => {
  expect(contentOf(deckWith(block))).toContain('Either');
  expect(linesFlagged(deckWith(block))).toEqual({ refusals: [4], warnings: [] });

  const shown = deckWith(`\n${block}\n`);
  expect(contentOf(shown)).toContain('Either');
  expect(linesFlagged(shown)).toEqual(NOTHING_FLAGGED);

  const hidden = deckWith([...block.split('\n').filter((line) => line.includes(': ')), 'layout: default'].join('\n'));
  expect(contentOf(hidden)).not.toMatch(/Either|center/);
  expect(linesFlagged(hidden).refusals).toEqual([]);
});

it.each([
  ['Text.\n\n---\nhide: true\n---\n\nSECRET', 4],
  ['Text.\n\n---\nlayout: center\ndisabled: true # too long\n---\n\nSECRET', 5],
  ['Text.\n\n---\nexport: false\n---\n\nSECRET', 4],
  ['---\ntitle: Talk\nhide: true\n---\n\nSECRET', 3],
  ['Text.\n\n---\nexclude: true\n\nSECRET\n\n---\n\nMore.', 4],
  ['Text.\n\n---\n\nclass: middle\nexclude: True\n\nSECRET', 6],
  ['<div>Text.</div>\n---\nexclude: true\n\nSECRET', 3],
  ['exclude: true\n\nSECRET', 1],
  ['Text.\n\n---\n<!-- exclude: true -->\n\nSECRET', 4],
  ['Text.\n\n---\nlayout: center\nhidden: true\n---\n\nSECRET', 5],
  ['Text.\n\n---\nhidden: true\n---\n\nSECRET', 4],
  ['Text.\n\n---\nhide:\ttrue\n---\n\nSECRET', 4],
  ['Text.\n\n---\nlayout: center\nhide:\u00a0true\u00a0\n---\n\nSECRET', 5],
  ['Text.\n\n## Exam {visibility="hidden"}\n\nSECRET', 3],
  ['Text.\n\n### Exam {#exam .smaller visibility=hidden}\n\nSECRET', 3],
  ['Text.\n\n---\n\n<!-- .slide: data-visibility="hidden" -->\n\nSECRET', 5],
  ['Text.\n\n<section data-visibility="hidden">\n\nSECRET', 3],
])('refuses the hidden slide of %j, until it is commented out', (text, line) => {
  expect(linesFlagged(text).refusals).toEqual([line]);
  const remedied = `${text.replace('SECRET', '<!--\nSECRET\n-->')}\n\nEnd.`
    .split('\n')
    .toSpliced(line - 1, 1)
    .join('\n');
  expect(linesFlagged(remedied).refusals).toEqual([]);
  expect(strip(remedied)).not.toContain('SECRET');
});

it.each([
  ['Text.\n\n---\n\n<!-- .slide: data-background="#fff"\n     data-visibility="hidden" -->\n\nSECRET', 5],
  ['Text.\n\n<section id="exam"\n  data-visibility="hidden">\n\nSECRET', 3],
  ['<div class="slides">\n    <section>Shown</section>\n\n    <section data-visibility="hidden">\n    SECRET', 4],
  ['<div class="slides">\n\t<section>Shown</section>\n\n\t<section data-visibility="hidden">\n\tSECRET', 4],
])('refuses a hidden slide whose tag is wrapped or indented, in %j', (text, line) => {
  expect(linesFlagged(text).refusals).toEqual([line]);
});

it.each([
  'Text.\n\n~~~html\n<section data-visibility="hidden">\n~~~',
  '<section id="css">\nSet visibility=hidden on it.\n</section>',
  deckWith('hide: false'),
  '---\nhide: true\n---\n\n<!-- SECRET -->\n\n---\n\nText.',
  'Text.\n\n<!--\n---\nhide: true\n---\n\nSECRET\n-->',
  'Text.\n\n~~~yaml\n---\nhide: true\n---\n~~~',
  'Write `hide: true` to hide a slide.',
  'Write `## Exam {visibility="hidden"}` to hide a slide.',
  '## Extra {visibility="uncounted"}',
  'Text.\n\n<!--\n## Exam {visibility="hidden"}\n\nSECRET\n-->',
  '# Flags\n\nThe file says:\n\ndisabled: true\n\nSo it is off.',
  '---\ntitle: Flags\n---\n\ndisabled: true',
])('finds no hidden slide in %j', (text) => {
  expect(linesFlagged(text).refusals).toEqual([]);
});

it.each([
  ['# Title', [2], [2]],
  ['\n# Title\n## etcd: a store\n\nSpeaker: Ana\n', [3], [3]],
  ['# Three terms\nconsistency: every read sees the last write', [], [2]],
  ['# deck settings\nmarp: true', [], [2]],
  ['# title: Old', [], [2]],
  ['# A comment\nlayout: default', [], []],
  ['# A comment\nslug: talk', [], []],
  ['author: Ana\n# A comment', [], []],
  ['', [], []],
])('refuses or lists the front matter %j if it may be a title slide', (front, refusals, warnings) => {
  expect(linesFlagged(`---\n${front}\n---\n\nText.`)).toEqual({ refusals, warnings });
});

it('finds a note after a code span that began on the line before', () => {
  expect(parse('Run `set x\n1` <!-- note: Wait. --> and `read x`.').notes).toEqual([{ text: 'Wait.', line: 2 }]);
});

it.each([
  ['talk.md', 'Text.\n\n<!--\n## Old <!-- #old -->\n\nDraft.\n-->', [3]],
  ['talk.md', 'Text.\n\n<!-- note: A **term** <!-- word --> here. -->', [3]],
  ['talk.md', QUIZ.replace('choices:', 'lesson: A <!-- b <!-- c --> d -->\nchoices:'), [8]],
  ['talk.cap', 'read x\n# Text <!-- old\n# <!-- note: b --> c -->\nread y', [2]],
  ['talk.md', 'Text.\n\n<!--\n## Old\n<!-- note: a -->\n-->\n\na --> b <!-- c --> `<!-- <!-- -->` <!-- d -->', []],
  ['talk.md', 'Text.\n\n<!--\nA <!-- note: b\nc\nd --> sentence.\n-->', []],
  ['talk.md', 'Text.\n\n<!-- note: A comment starts with `<!--`. -->', []],
  ['talk.md', 'Text.\n\n<!-- A mark is `<!-- word -->`. SECRET -->', [3]],
  ['talk.cap', '# `<!-- <!-- -->`\nset x "<!-- <!-- -->"\nquit\n# <!-- <!-- -->', []],
])('finds the comments that hold another in %s: %j', (file, text, lines) => {
  expect(findNestedComments(parse(text, file), text).map(({ at }) => at.line)).toEqual(lines);
});

it.each([
  [QUIZ.replace('{ text: all of them }', 'text: all\n    feedback: Because command #4 ran first.'), [11]],
  [QUIZ.replace('{ text: all of them }', 'text: all\n    feedback: #4 ran first.'), [11]],
  [QUIZ.replace('choices:', 'hints:\n  - See #4.\nchoices:'), [9]],
  [QUIZ.replace('{ text: all of them }', 'text: all\n    feedback: The # of replicas decides.'), [11]],
  [QUIZ.replace('{ text: all of them }', 'text: all\n    feedback: Because command\n      #4 ran first.'), [12]],
  [QUIZ.replace('title: Size', 'title:\u00a0The # of nodes'), [6]],
  ['~~~exercise\nkind: do\ngoal: expect ok  # a label\n~~~', [3]],
  ['~~~exercise\nkind: design\nincidents:\n  - goal: expect ok # c\n  - goal: expect ok #c\n~~~', []],
  [QUIZ.replace('title: Size', 'title: Size  # c\n#c').replace('three?', 'three?  # c'), []],
  [QUIZ.replace('three?', 'three? # of replicas is 3.'), [7]],
  [GUESS.replace(/choices:.*/, 'choices:\n  - value: old # c\n  - outcome: ok # c'), [6]],
  [QUIZ.replace('{ text: all of them }', 'text: all\n    feedback: Count them. # of replicas decides.'), [11]],
  [ESSAY.replace('no quorum.', 'no vote #2.'), [8]],
  ['---\ntitle: Talk #2\nauthor: Ana #1\n---\nText.', [2]],
  [
    QUIZ.replace('slug: size', 'slug: size #old').replace('choices:', 'lesson: Yes.  # c\nrecap: "#4"\nchoices: #c'),
    [],
  ],
])('finds the text that a # cuts short (case %#)', (text, lines) => {
  expect(linesFound(findCutText, text)).toEqual(lines);
});
