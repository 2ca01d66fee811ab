import '../harness/systems.ts';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, expect, it } from 'vitest';
import { questionsOf } from '../../src/book/exercises/questions.ts';
import { lessonNameOf } from '../../src/book/renames.ts';
import { EXPORT_FORMATS } from '../../src/frontends/export/formats.ts';
import { loadExportInput } from '../../src/frontends/export/load-input.ts';
import { renderStaticBook } from '../../src/frontends/export/static-book.ts';
import { parse } from '../export/helpers.ts';
import { slowPropertyRuns } from '../harness/run-counts.ts';

// The pieces below have slots. A slot's sign says which comments are valid there, and an empty slot leaves no trace.
// `LISTED` marks the places whose comments export.md says that an export keeps; `SECRET` must be in no export.
// ` TALK` is a slot for a comment that a talk shows, and a web page does not.

const WORDS = ['SECRET', "it's SECRET", 'SECRET `SECRET` (SECRET)', '#SECRET', '秘密 SECRET *x*', '[SECRET] SECRET $w'];
const words = fc.constantFrom(...WORDS);
const plainWords = fc.constantFrom('SECRET', 'SECRET `SECRET` *x*', '秘密 SECRET');
const label = fc.constantFrom('', 'note: ', 'Notes: ');
const comment = (text) => fc.tuple(label, text).map(([start, inside]) => `<!-- ${start}${inside} -->`);
const wrapped = (gap: string) => fc.tuple(words, words, words).map((lines) => lines.join(gap));
const definition = words.chain((text) =>
  fc.constantFrom(`[//]: # "${text}"`, `[comment]: <> "${text}\n${text}"`, '[SECRET]: #', '[//]: #(SECRET)'),
);

/** A line end in a comment is followed by the indentation, and any `>` or `#`, of the slot's own line. */
const SLOTS = {
  /** In the text of a lesson, a `|` block or a script. */
  '¹': comment(fc.oneof(words, wrapped('\n'))).map((text) => ` ${text}`),
  /** In text that must stay on its line, and has no YAML syntax. */
  '²': comment(plainWords).map((text) => ` ${text.replace(/\w+: /, '')}`),
  /** In HTML, which keeps the spaces around a comment. */
  '°': comment(plainWords),
  /** A paragraph of its own. */
  '³': fc.oneof(comment(words), definition).map((text) => `\n\n${text}`),
  /** A paragraph of its own, in the lesson's own text. */
  '⁴': comment(fc.oneof(wrapped('\n\n'), wrapped('\n## '), wrapped('\n~~~\n'))).map((text) => `\n\n${text}`),
  /** The end of a line of YAML, of commands or of a sheet. */
  '⁵': words.map((text) => ` # ${text}`),
  /** The same, or a line of its own. */
  '⁶': words.chain((text) => fc.constantFrom(` # ${text}`, `\n# ${text}`)),
  /** After unquoted YAML text, where a comment needs a wide gap. */
  ⁿ: words.map((text) => `  # ${text}`),
  /** In a YAML string in single quotes. */
  '⁷': fc.constantFrom(" # SECRET ''SECRET''", ' # SECRET'),
  /** In a YAML string in double quotes. */
  '⁸': fc.constantFrom(' # SECRET \\"SECRET\\"', '\\n# note SECRET'),
  /** A note, where a comment would be part of a name. */
  '⁹': words.map((text) => ` <!-- note: ${text} -->`),
  /** A listed place. */
  '⁰': fc.constant(' # LISTED'),
};

const exercise = (kind: string, fields: string): string =>
  `~~~exercise\nkind: ${kind}⁶\nslug: exercise-N⁵\ntitle: Title²ⁿ\nquestion: What is \`<!-- code -->\`?ⁿ\n${fields}\n~~~`;
const HELP = `hints:⁵
  - Count.²ⁿ
  - "Count\\nagain.²"⁵
lesson: |⁵
  Two are¹ enough.³

  > Quoted¹ text.

      <!-- code -->`;
const CHOICES = `choices:
  - text: a valueⁿ
    expect: |
      expect ok⁶
    feedback: >-
      Node c is¹
      alone.
  - { text: none, expect: 'expect not ok⁷', feedback: Yes.² }⁵`;

const LESSON_PIECES = [
  'Plain¹ text, and `code`¹ with `more`.¹³⁴',
  'Run `set x\n1` and¹ then `read x`, or `read\ny` and `<!-- code -->`.¹',
  'A `` ` `` tick¹ and `code`, and \\` another¹ before `code`.',
  '- One¹ `a`\n- Two `set\n  x`¹ and `b`\n  - Three¹\n\nAfter.³',
  '> Quote `set\n> x`¹ and `b`.³\n>\n> More.¹',
  '| a | b² |\n| - | - |\n| ` | c² ` |',
  '<div>\nA ` tick° and ` another.\n</div>',
  '<pre>\nText°\n</pre>',
  '<details>\n<summary>More²</summary>\n\nFolded¹ text.³\n\n</details>',
  '~~~js\n<!-- code -->\n[//]: # (code)\n~~~³',
  'Text\n[x]: # (kept)³',
  'See [the top] and [a link][1].³\n\n[the top]: #\n[1]: https://example.org',
  'A **quorum** <!-- word --> decides.¹\n\n<!-- pause -->\n\nThen.⁴',
  '## Scene N⁹\n\nText.',
  '## <!--fit--> Wide N⁹\n\nText.',
  '## Named² <!-- #named-N -->⁴\n\nText.',
  'Underlined N⁹\n===\n\nText.',
  'Slide.\n\n---\nlayout: center⁵\n# clicks: 2\n\nclass:⁵\n  - wide⁵\n---\n\nText.',
  'Slide.\n\n---\nlayout: center⁵\nclass: "a # b"⁵\n---\n\nText.',
  '### Aside² <!-- background -->\n\nOptional.¹\n\n<!-- /background -->',
  '~~~cap\nuse etcd⁰\nset x "<!-- value -->"⁰\n~~~',
  `~~~guess\nask: What is N?ⁿ\nhint: Think.²\n${CHOICES}\n~~~\n\n~~~cap\nuse etcd; set x 1\n~~~`,
  'Try it.\n\n~~~cap try\nuse etcd⁰\nset x 1 TALK\nread x TALK\nexpect 1⁰\n# hint: Write.²\n~~~',
  '~~~cap timeline\n# one | Fast.²\nuse cassandra; set x 1 level=one⁰\n# all | Slow.\nuse cassandra; set x 1 level=all\n~~~',
  exercise(
    'do',
    `setup: |\n  use etcd⁰\ngoal: |\n  expect x@a = "<!-- v -->"⁰\nagain: |\n  settle⁶\n  read x; expect ok  # label
solution: |\n  set x "<!-- v -->"⁰\nalso: ["set x \\"<!-- v -->\\" @b⁸"]
near:\n  - commands: |\n      set x "# 2"⁶\n    when: 'expect ok⁷'\n    feedback: No.²\n${HELP}`,
  ),
  exercise('predict', `setup: use etcd; partition c⁵\ncommand: |\n  read x@c⁰\n${CHOICES}\n${HELP}`),
  exercise(
    'predict',
    `vary: { w: [b, c] }⁵\nsetup: use etcd; set x 1; settle⁵\nonly: |\n  expect x@\${w} = 1⁶\ncommand: read x@$w\n${CHOICES}`,
  ),
  exercise('judge', `setup: use cassandra⁵\nhistory: |\n  set x 1; read x⁰\n${CHOICES}`),
  exercise('judge', `recorded: |\n  ana: W(x)1⁶\n  ben: R(x)1⁶\nmodels: [causal]⁵\n${HELP}`),
  exercise(
    'order',
    `setup: |\n  use cassandra net=wan⁶\ncommand: "set x 1 @a level=one⁸"\nitems:
  - text: acknowledgedⁿ\n    when: |\n      expect op 2 ok⁶\n  - { text: stored, when: 'expect x@c = 1⁷' }`,
  ),
  exercise(
    'design',
    `choose: { w: [one, all] }⁵\nincidents:\n  - text: a crashⁿ\n    run: |\n      use cassandra; crash c; set x 1 level=$w⁰
    goal: expect ok⁵\n${HELP}`,
  ),
  exercise(
    'diagnose',
    `setup: use etcd⁵\nprobes: |\n  read x@c⁰\nfaults:\n  - text: a crash\n    commands: |\n      crash c⁰
    explanation: Refused.²\n  - { text: a partition, commands: partition c, explanation: Late.² }⁵`,
  ),
  exercise('quiz', 'choices:\n  - { text: two, correct: true, feedback: "Yes.²" }⁵\n  - text: threeⁿ⁶'),
  exercise('explain', 'model: |\n  A quorum¹ is missing.³\npoints: [a quorum]⁵'),
  exercise('drill', `skill: majority-arithmetic⁵\n${HELP}`),
];
const LESSON_STARTS = ['# Title⁹\n\nText.¹', '---\ntitle: "C# basics"⁶\nsummary: Short.²ⁿ\n---\n\nText.⁴'];

const SCRIPT_PIECES = [
  '# Shown¹ text, and `<!-- code -->`.¹³\nset x "<!-- value -->"',
  '# Run `set x\n# 1` and¹ then `read x` with <key>.\nread x⁰',
  '# - One¹\n# - Two¹\n\n## Text\n## [x]: # (kept)³\nuse cassandra',
  '# ~~~\n# <!-- code -->\n# ~~~³\nsettle',
  'quit⁶',
];
const SCRIPT_STARTS = [
  '# My talk¹³\nuse etcd',
  '# My talk¹\n# Three nodes hold¹ a balance¹.\nuse etcd',
  '# A text.¹\nset x 1',
];

const SLOT = /[¹²³⁴⁵⁶⁷⁸⁹⁰°ⁿ]| TALK/g;

/** A text with some of its slots filled, and the same with only the listed ones. */
function fillSlots(template: string, isScript: boolean) {
  const slots = [...template.matchAll(SLOT)].map(([sign]) =>
    fc.option(SLOTS[sign] ?? fc.constant(' # TALK'), { nil: '', freq: 3 }),
  );
  return fc.tuple(...slots).map((comments) => {
    const fill = (keeps: (comment: string) => boolean): string => {
      const rest = [...comments];
      return template.replace(SLOT, (_, at: number) => {
        const [, indent, dash = ''] = /^([ >]*(?:#+ )?)(- )?/.exec(template.slice(0, at).split('\n').at(-1));
        const start = (isScript ? indent : indent.replace(/#+ /, '')) + ' '.repeat(dash.length);
        const comment = rest.shift();
        return keeps(comment) ? comment.replaceAll('\n', `\n${start}`) : '';
      });
    };
    return { marked: fill(() => true), plain: fill((comment) => !comment.includes('SECRET')) };
  });
}

const lessons = (file: string, starts: readonly string[], pieces: readonly string[]) =>
  fc
    .tuple(fc.constantFrom(...starts), fc.array(fc.constantFrom(...pieces), { minLength: 1, maxLength: 3 }))
    .map(([start, body]) => [start, ...body.map((piece, i) => piece.replace(/\bN\b/g, `${i}`))].join('\n\n'))
    .chain((template) => fillSlots(template, file.endsWith('.cap')))
    .map((texts) => ({ file, ...texts }));

const folder = mkdtempSync(join(tmpdir(), 'cap-tutor-private-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** The text that readers see, and the source that a web page carries. */
function exportAs(format: string, file: string, text: string) {
  writeFileSync(join(folder, file), text);
  const input = loadExportInput(join(folder, file), format);
  if (!('chapters' in input)) throw new Error(input.map(({ what, at }) => `line ${at?.line}: ${what}`).join('\n'));
  return render(format, input);
}

function render(format: string, input) {
  const isPage = format === '.html';
  const {
    html,
    failures,
    text: shown = html,
  } = isPage
    ? renderStaticBook(input.chapters, input.title, new Map())
    : EXPORT_FORMATS.get(format)(input, undefined, 'end');
  expect(failures).toEqual([]);
  // In HTML and Markdown, a line end in a paragraph is a space.
  const seen = format === '.md' || isPage ? shown.replace(/(?<!\n)\n(?!\n)[ >]*/g, ' ').replaceAll('> <', '><') : shown;
  return { chapter: input.chapters[0], shown: seen, source: isPage ? input.sources[0].text : '' };
}

const namesOf = (chapter) => [
  lessonNameOf(chapter),
  ...chapter.sections.map(({ slug }) => slug),
  ...[...questionsOf(chapter)].map(([name, { asked }]) => `${name} ${asked}`),
];

it('exports a comment or note only from the listed places, and shows the same text as without it', () => {
  const anyLesson = fc.oneof(
    { arbitrary: lessons('talk.md', LESSON_STARTS, LESSON_PIECES), weight: 4 },
    { arbitrary: lessons('talk.cap', SCRIPT_STARTS, SCRIPT_PIECES), weight: 1 },
  );
  const otherFormat = fc.constantFrom('.md', '.md', '.cast', '.svg');
  fc.assert(
    fc.property(anyLesson, otherFormat, fc.constantFrom('\n', '\r\n'), ({ file, marked, plain }, other, newline) => {
      for (const format of ['.html', other]) {
        const { chapter, shown, source } = exportAs(format, file, marked.replaceAll('\n', newline));
        expect(shown + source).not.toMatch(format === '.html' ? /SECRET|秘密|TALK/ : /SECRET|秘密/);
        expect(shown).toBe(exportAs(format, file, plain).shown);
        expect(namesOf(chapter)).toEqual(namesOf(parse(marked, file)));
      }
    }),
    slowPropertyRuns(400),
  );
});

// Notes that an export cannot always hide. Each `@` below is a place for one, which continues with the line's margin.

const riskyWords = fc.constantFrom(
  'SECRET',
  'Draw a --> b. SECRET',
  'SECRET a-->SECRET',
  'SECRET ` SECRET',
  'SECRET `x` SECRET',
  'SECRET `a --> b` SECRET',
);
const riskyNote = fc
  .tuple(
    fc.constantFrom('', '', '\\', 'Run `read x '),
    fc.constantFrom('note: ', 'NOTES: ', '\nnote: '),
    fc.array(riskyWords, { minLength: 1, maxLength: 3 }),
    fc.constantFrom(' ', '\n', '\n\n', '\n\n- '),
    fc.constantFrom(' -->', '\n-->', ' -->  '),
  )
  .map(([before, start, texts, gap, end]) => `${before}<!-- ${start}${texts.join(gap)}${end}`);
const OTHER_TOOLS = [
  '[//]: # (SECRET)',
  '[comment]: <> (SECRET)',
  '<!— note: SECRET —>',
  'Note:\nSECRET',
  'NOTES: \n\nSECRET',
  '<aside class="notes">SECRET</aside>',
  "<ASIDE id=a\nclass='small notes'>\nSECRET\n</ASIDE>",
  '::: notes\nSECRET\n:::',
  ':::: {.notes}\nSECRET\n::::',
];
const riskyText = fc.oneof(
  riskyNote,
  riskyNote.map((note) => `${note} and more.`),
  fc.constantFrom(...OTHER_TOOLS).map((note) => `\n${note}`),
);
const RISKY_PLACES = [
  ['talk.md', 'Text.\n\n@\n\nMore.'],
  ['talk.md', 'Text @\nMore.'],
  ['talk.md', '- Item\n  text @\n- Next'],
  ['talk.md', '> Text @'],
  ['talk.md', '<details>\n<summary>More</summary>\n\nText @\n\n</details>'],
  ['talk.md', exercise('explain', 'model: |\n  Text @').replace(SLOT, '').replace('-N', '')],
  ['talk.cap', 'use etcd\n# Text @\nset x 1'],
  ['talk.cap', 'use etcd\n# @\nset x 1'],
];
const COMMAND_PLACES = [
  ['talk.cap', 'set x 1  # @'],
  ['talk.md', '~~~cap\nset x 1  # @\n~~~'],
  ['talk.md', '~~~cap\n# @\nset x 1\n~~~'],
  ['talk.md', '~~~cap transcript\n> set x 1 # @\n~~~'],
  ['talk.md', '~~~cap try\nuse etcd\nset x 1 # @\nexpect ok\n~~~'],
  ['talk.md', '~~~cap twins c\n# One @\nuse etcd; state c\n# Two\nuse etcd; state c\n~~~'],
  ['talk.md', exercise('do', 'goal: expect x@a = 1\nsolution: |\n  set x 1 # @').replace(SLOT, '').replace('-N', '')],
];

it('leaves out a note with arrows or backticks, or in the form of another tool, or else refuses the export', () => {
  const anyPlace = fc.oneof(
    { arbitrary: fc.tuple(fc.constantFrom(...RISKY_PLACES), riskyText), weight: 4 },
    fc.tuple(
      fc.constantFrom(...COMMAND_PLACES),
      riskyWords.map((text) => `<!-- note: ${text} -->`),
    ),
  );
  const anyFormat = fc.constantFrom(...EXPORT_FORMATS.keys());
  fc.assert(
    fc.property(anyPlace, anyFormat, fc.constantFrom('\n', '\r\n'), ([[file, place], note], format, newline) => {
      const margin = /^([ >]*(?:# )?)(?:Text |text )?@/m.exec(place)?.[1] ?? '';
      const text = place.replace(/@(?!a)/, () => note.replaceAll('\n', `\n${margin}`));
      writeFileSync(join(folder, file), text.replaceAll('\n', newline));
      const input = loadExportInput(join(folder, file), format);
      if ('chapters' in input) {
        const { shown, source } = render(format, input);
        expect(shown + source).not.toContain('SECRET');
      } else {
        expect(input.map(({ what }) => what).join()).toContain('readers would see');
      }
    }),
    slowPropertyRuns(2400),
  );
});

// The reverse claim. Each `WORD` below is public text, and gets a number of its own.

const TEXT_LINES = ['# WORD', '## WORD', 'WORD and WORD.', '- WORD', 'leader: WORD', 'Leader: WORD # WORD', '', ''];
const slide = fc
  .tuple(
    // Directly below a setting, `leader:` would be a setting too.
    fc.constantFrom(
      '',
      '',
      'class: center\n\n',
      'layout: center\n# WORD\n',
      'name: intro\nWORD\n',
      'layout: center\n---\n',
    ),
    fc.array(fc.constantFrom(...TEXT_LINES), { minLength: 1, maxLength: 4 }),
  )
  .map(([settings, lines]) => settings + lines.join('\n'));
const deck = fc
  .tuple(
    fc.constantFrom('WORD\n\n', '# WORD\n', '---\n# WORD\n', '---\n# WORD\nleader: WORD\n'),
    fc.array(slide, { maxLength: 3 }),
  )
  .map(([start, slides]) => `${start}---\n${slides.join('\n---\n')}\n---\n\nWORD`);
const question = fc
  .tuple(fc.constantFrom('', '.', '?', '!'), fc.constantFrom(' ', ' # ', ' #', '  #'))
  .map(([end, gap]) => exercise('explain', `model: WORD${end}${gap}WORD`).replace(SLOT, '').replace('-N', ''));

it('exports every word of public text, or else lists its line as left out, or refuses the export', () => {
  const anyLesson = fc.oneof({ arbitrary: deck, weight: 6 }, question);
  fc.assert(
    fc.property(anyLesson, fc.constantFrom('.html', '.md'), (template, format) => {
      let count = 0;
      const text = template.replaceAll('WORD', () => `word${count++}x`);
      writeFileSync(join(folder, 'talk.md'), text);
      const input = loadExportInput(join(folder, 'talk.md'), format);
      if ('chapters' in input) {
        const { shown } = render(format, input);
        const listed = input.textWarnings.find(({ what }) => what.startsWith('lines left out'))?.what ?? '';
        const ranges = [...listed.matchAll(/(\d+)(?:-(\d+))?/g)].map(([, from, to = from]) => [+from, +to]);
        const unlisted = text.split('\n').filter((_, i) => !ranges.some(([from, to]) => i + 1 >= from && i + 1 <= to));
        expect((unlisted.join('\n').match(/word\d+x/g) ?? []).filter((word) => !shown.includes(word))).toEqual([]);
      } else {
        for (const { what } of input) expect(what).toContain('`export` refuses the lesson');
      }
    }),
    slowPropertyRuns(800),
  );
});
