import '../harness/systems.ts';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { stripVTControlCharacters } from 'node:util';
import chalk from 'chalk';
import { marked } from 'marked';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Chapter } from '../../src/book/types.ts';
import { renderAsciicast } from '../../src/frontends/export/asciicast.ts';
import { findFailedExpectations } from '../../src/frontends/export/failed-expectations.ts';
import { renderHandout } from '../../src/frontends/export/markdown.ts';
import { renderSceneSvg } from '../../src/frontends/export/scene-svg.ts';
import { screenToSvg } from '../../src/frontends/export/screen-to-svg.ts';
import { audienceRows, openPresentation } from '../../src/frontends/export/screens.ts';
import { parse, verifiedHandout } from './helpers.ts';

const { Terminal } = createRequire(import.meta.url)('@xterm/headless') as typeof import('@xterm/headless');

const CHAPTERS = new URL('../../chapters/', import.meta.url);
const load = (path: string): Chapter => parse(readFileSync(new URL(path, CHAPTERS), 'utf8'), path);

const TALK = parse(`# Talk
## Welcome
${'**word** '.repeat(40)}
<!-- note: SECRET -->
## Write
~~~cap
use etcd; set x "<b>&"
~~~
## Read
~~~guess
ask: What does c answer?
choices:
  - { text: The value, expect: expect ok, feedback: No. }
  - { text: Nothing, expect: expect unknown, feedback: No. }
~~~
~~~cap
partition c
read x@c
expect op 4 unknown
~~~
${'A paragraph.\n\n'.repeat(20)}The last words.
`);

describe('the Markdown handout', () => {
  it.each([undefined, 0, 1, 2])('passes verify for scene %s', async (scene) => {
    expect((await verifiedHandout([TALK], scene)).includes('## Write')).toBe(scene === undefined || scene === 1);
  });

  it('asks a prediction in place, and keeps its result and answer for the end', () => {
    const [text = '', answers = ''] = renderHandout('Talk', [TALK]).split('## Hints and answers');
    expect(text).toMatch(
      /All answers are under.*### Question 1.*> partition c.*```cap\nread x@c\n```\n\nWhat does c answer\?\n\n1\. The value/s,
    );
    expect(text).not.toMatch(/> read x@c|unknown|Answer:/);
    expect(answers).toMatch(/### Question 1.*> read x@c\n.*unknown.*Answer:\*\* Nothing/s);
  });

  it('continues with the cluster of a prediction, and adjusts later command numbers', async () => {
    const guess = (op: number): string =>
      `~~~guess\nask: Well?\nchoices: [{ text: Fails, expect: expect op ${op} fail }, { text: Works, expect: expect op ${op} ok }]\n~~~`;
    const lesson = parse(
      [
        guess(2),
        '~~~cap\nuse etcd\nset x 1; expect ok # SPOILER\n~~~',
        guess(4),
        '~~~cap\nset y 2 & wait 1s\nexpect op 4 ok\n~~~',
        '## Later\n~~~cap\nread y\nexpect op 7 ok; expect 2\n~~~',
      ].join('\n'),
    );
    const text = await verifiedHandout([lesson]);
    expect(text).toContain('> expect op 5 ok; expect 2');
    expect(text.match(/Answer:.*/g)).toEqual(['Answer:** Works', 'Answer:** Works']);
    expect(text).not.toContain('SPOILER');
  });

  it('prints what follows a question with its answer, except the lead-in of the next one', async () => {
    const guess =
      '~~~guess\nask: Well?\nchoices: [{ text: Fails, expect: expect fail }, { text: Works, expect: expect ok }]\n~~~';
    const run = (commands: string): string => `~~~cap\n${commands}\n~~~`;
    const first = [
      'Opening.',
      guess,
      run('use etcd; set x 1'),
      'It worked.',
      run('set y pear; expect ok'),
      'So did that.',
      'Now read y.',
    ];
    const second = [guess, run('read y'), 'Closing.', run('read x'), '## Next', 'New topic.', run('use redis')];
    const [text = '', answers = ''] = (await verifiedHandout([parse([...first, ...second].join('\n\n'))])).split(
      '## Hints and answers',
    );
    expect(text).toMatch(/Opening.*Question 1.*```cap\nset y pear\n```\n\nNow read y\.\n\n### Question 2.*New topic/s);
    expect(text).not.toMatch(/It worked|So did that|Closing|read x/);
    expect(answers).toMatch(/Question 1.*It worked.*> set y pear.*So did that.*Question 2.*y=pear.*Closing.*> read x/s);
    expect(answers).not.toContain('Now read y');
  });

  it("puts a book's answers after its last chapter", async () => {
    const [text = '', answers = ''] = (await verifiedHandout([TALK, TALK])).split('\n# Hints and answers\n');
    expect(text).not.toContain('Answer:');
    expect(answers.match(/^#+ \S+/gm)).toEqual(['## 1.', '### Question', '## 1.', '### Question']);
  });

  it('keeps a repair, whose setup shows the fault, away from the diagnosis', async () => {
    const [text, followUps, answers] = (await verifiedHandout([load('12-on-call.md')], 2)).split(
      /^## (?:Follow-up ex|Hints and).*/m,
    );
    expect(text).toMatch(/Possible faults.*do exercise 2/s);
    expect(text).not.toMatch(/promote b|Postmortem/);
    expect(followUps).toMatch(/### Exercise 2.*promote b/s);
    expect(answers).toMatch(/### Exercise 1.*### Exercise 2.*Postmortem/s);
  });

  it('prints exercises, with the answers at the end', async () => {
    const [text = '', answers = ''] = (await verifiedHandout([load('01-cap-theorem.md')])).split(
      '## Hints and answers',
    );
    expect(answers.match(/^### (Exercise|Question).*/gm)).toEqual(text.match(/^### (Exercise|Question).*/gm));
    expect(text).not.toContain('**Answer:**');
    expect(answers).toContain('One solution:');
    expect(text).not.toContain('One solution:');
  });

  it.each([
    'use etcd\nset x 1\nuse redis\nundo\nread x\nexpect 1',
    'set x 1; quit; set x 2\nset x 3',
    'set x "a\tb"\nread x &\nhelp\nhelp partition\nhistory',
    '# Only a comment',
  ])('passes verify for the script %j', async (script) => {
    expect(await verifiedHandout([parse(script, 'a.cap')])).not.toContain('set x 2');
  });

  it('starts a new cluster for a chapter without `use`', async () => {
    const script = parse('set x 1\nexpect op 1 ok', 'a.cap');
    expect(await verifiedHandout([script, TALK, script])).toContain('### 1.3 Read');
  });

  it.each([
    '<script>MARK</script>',
    '![MARK](picture.png)',
    '[MARK](javascript:void(0))',
    '\\`<img alt=MARK>`',
    '```cap\ncrash MARK\n```',
    '```\nMARK',
    '<!-- MARK',
    '## MARK',
  ])('keeps the comment %j as text', async (comment) => {
    const script = `set x "<img> \`\`\`"\n${comment.replace(/^/gm, '# ')}\nread x`;
    const html = await marked(await verifiedHandout([parse(script, '<img>.cap')]));
    expect(html).toContain('MARK');
    expect(html).not.toMatch(/<script|<img|<!--|href="javascript/);
  });
});

describe('the asciicast', () => {
  function record(scene?: number): { readonly header: unknown; readonly events: readonly [number, string, string][] } {
    const [header, ...events] = renderAsciicast('Talk', [TALK], scene)
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    return { header, events };
  }

  it('marks each scene, and leaves time to read', () => {
    const { header, events } = record();
    expect(header).toEqual({ version: 2, width: 90, height: 30, title: 'Talk' });
    expect(events.filter(([, code]) => code === 'm')).toEqual([
      [0, 'm', 'Welcome'],
      [11, 'm', 'Write'],
      [expect.any(Number), 'm', 'Read'],
    ]);
    expect(events).toEqual(events.toSorted(([a], [b]) => a - b));
    expect(record(1).events.filter(([, code]) => code === 'm')).toEqual([[0, 'm', 'Write']]);
  });

  it('shows every screen of `present` in a terminal', async () => {
    const terminal = new Terminal({ cols: 90, rows: 30, allowProposedApi: true });
    const screens: string[] = [];
    for (const [, , data] of record().events.filter(([, code]) => code === 'o')) {
      await new Promise<void>((resolve) => terminal.write(data, resolve));
      screens.push(
        Array.from({ length: 28 }, (_, y) => terminal.buffer.active.getLine(y)?.translateToString().trimEnd()).join(
          '\n',
        ),
      );
    }
    const show = openPresentation(TALK, { scene: 0, step: 0 });
    for (let key = 0; key < 12; key++) {
      expect(screens).toContain(
        audienceRows(show)
          .map((row) => stripVTControlCharacters(row).trimEnd())
          .join('\n'),
      );
      show.press('pagedown');
    }
    expect(screens.at(-1)).toContain('The last words.');
  });
});

describe('a cap play block', () => {
  const guess = '~~~guess\nask: Who leads?\nchoices: [{ outcome: ok }, { outcome: unknown }]\n~~~\n';
  const lesson = parse(
    `## Election\n${guess}~~~cap play=wait\nuse etcd; crash a\nwait 3s; read x@b\n~~~\n## Next\nMore.\n`,
  );

  it('is printed with the answer of a handout, as a diagram and captions', async () => {
    const [questions, answers] = (await verifiedHandout([lesson])).split('## Hints and answers');
    expect(questions).not.toContain('RequestVote');
    expect(answers).toMatch(/┌ b [\s\S]*─ RequestVote[\s\S]*wait 3s \(command 3\): . was elected leader.*\n ?1\. /);
  });

  it('is recorded step by step', () => {
    const cast = renderAsciicast('Talk', [lesson]);
    const steps = [...cast.matchAll(/step (\d+) of (\d+)/g)];
    expect(steps.map(([, step]) => Number(step))).toEqual(
      Array.from({ length: Number(steps[0]?.[2] ?? 1) }, (_, i) => i + 1),
    );
    expect(cast).toContain('More.');
  });
});

describe('the SVG still', () => {
  it('shows the last screen of a scene, with values as text', () => {
    expect(renderSceneSvg(TALK)).toContain('The last words.');
    expect(renderSceneSvg(parse('## Run\n~~~cap\nuse redis\n~~~\n## Thanks\nGoodbye.\n'))).toContain('use redis');
    expect(renderSceneSvg(TALK, 1)).toContain('&lt;b&gt;&amp;');
    expect(renderSceneSvg(TALK, 1)).not.toMatch(/<b>|The last words/);
  });

  it('positions text after leading and repeated spaces', () => {
    expect(screenToSvg([' a b  c'], 7)).toMatch(/x="22.4".*>a b<.*\n<text x="64.4".*>c</);
  });

  it('gives a wide character two columns', () => {
    expect(screenToSvg(['日x'], 3)).toContain('<text x="30.8" y="27" fill="#cdd6f4">x</text>');
  });
});

it('exports no speaker note, and the same bytes at any colour level', () => {
  const { level } = chalk;
  onTestFinished(() => {
    chalk.level = level;
  });
  const [plain, coloured] = ([0, 3] as const).map((supported) => {
    chalk.level = supported;
    const lesson = parse('Some **bold** `code`. <!-- note: SECRET -->');
    return renderHandout('Talk', [lesson]) + renderAsciicast('Talk', [lesson]) + renderSceneSvg(lesson);
  });
  expect(plain).toBe(coloured);
  expect(plain).toContain('font-weight="bold">bold<');
  expect(plain).not.toContain('SECRET');
});

it('reports the failures of a scene and of the commands that it continues', () => {
  const lesson = parse(
    '## A\n~~~cap\nset x 1; expect fail\n~~~\n## B\n~~~cap\ncrash z\n~~~\n## C\n~~~cap\nuse etcd\n~~~',
  );
  const lines = [undefined, 0, 1, 2].map((scene) => findFailedExpectations(lesson, scene).map(({ at }) => at?.line));
  expect(lines).toEqual([[3, 7], [3], [3, 7], []]);
});
