import { createHash } from 'node:crypto';
import { existsSync, linkSync, mkdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { type ExportOptions, runExportCommand } from '../../src/frontends/export/export.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { GUESS } from '../harness/edited-lesson.ts';
import { PROJECT_ROOT } from '../harness/terminal.ts';

const workspace = new CliWorkspace();
afterAll(() => workspace.remove());

const pathOf = (name: string): string => join(workspace.path, name);
const read = (name: string): string => readFileSync(pathOf(name), 'utf8');
const write = (name: string, text: string): string => pathOf(workspace.writeFile(name, text));

const LESSON = `# A &lt;/title>&lt;script> talk
## First
Opening words. <!-- note: private remark -->
\`\`\`cap
set x "<!--<script></script>"
\`\`\`
## Second
Closing words. <!-- TODO: one more private remark -->
\`\`\`cap
read x
\`\`\`
<!-- note:
another private remark
-->
`;
const lesson = write('talk.md', LESSON);

/** Runs the command in this process, which is much faster than starting the CLI. */
async function exportTo(
  name: string,
  options: Partial<ExportOptions> = {},
): Promise<{ code: number; printed: string }> {
  const spies = [process.stderr, process.stdout].map((stream) => vi.spyOn(stream, 'write').mockReturnValue(true));
  try {
    const code = await runExportCommand({ file: lesson, output: pathOf(name), ...options });
    return { code, printed: spies.flatMap(({ mock }) => mock.calls.map(([text]) => text)).join('') };
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}

const unpack = (page: string, id: string): string =>
  gunzipSync(Buffer.from(new RegExp(`id="${id}"[^>]*>([^<]*)`).exec(page)?.[1] ?? '', 'base64')).toString();

describe('an exported page', () => {
  let page = '';
  beforeAll(() => {
    workspace.writeFile('talk.html', 'old');
    const result = workspace.run(['export', '--book', lesson, '--scene', '2', '--force', '-o', 'talk.html']);
    expect(result).toEqual({ code: 0, stderr: '', stdout: expect.stringMatching(/^Wrote talk\.html \(\d+ kB\)\.\n$/) });
    page = read('talk.html');
  });

  it('admits only its own scripts and styles', () => {
    const hash = (text = ''): string => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
    expect(/Content-Security-Policy" content="(.*)"/.exec(page)?.[1]?.split('; ')).toEqual([
      "default-src 'none'",
      `script-src ${hash(/<script>(.*?)<\/script>/s.exec(page)?.[1])} ${hash(unpack(page, 'page-bundle'))}`,
      `style-src ${hash(/<style>(.*?)<\/style>/s.exec(page)?.[1])}`,
      'worker-src blob:',
      'img-src data:',
      "base-uri 'none'",
      "form-action 'none'",
    ]);
  });

  it('keeps markup in the title and in values as text', () => {
    expect(page.match(/<\/?script|<!--|<\/title/g)?.join('')).toBe(`</title${'<script</script'.repeat(3)}`);
    expect(JSON.parse(unpack(page, 'page-data'))).toMatchObject({
      title: 'A </title><script> talk',
      startScene: 'second',
      sources: [{ file: 'talk.md', text: expect.stringContaining('"<!--<script></script>"') }],
    });
  });

  it('has no notes or local paths, even in its compressed parts', () => {
    const all = page + unpack(page, 'page-data') + unpack(page, 'page-bundle');
    expect(
      ['private remark', basename(workspace.path), join(PROJECT_ROOT, 'src')].filter((text) => all.includes(text)),
    ).toEqual([]);
  });

  it('lists the licences of its packages, as the package does', () => {
    const notices = readFileSync(join(PROJECT_ROOT, 'dist/THIRD-PARTY-NOTICES.txt'), 'utf8');
    for (const text of [page.slice(page.indexOf('id="page-licences"')), notices]) {
      for (const name of ['react-dom', 'marked', 'js-yaml'])
        expect(text).toMatch(new RegExp(`^${name} [\\d.]+ \\(MIT\\)`, 'm'));
    }
  });

  it('has the same bytes from another folder and with other line endings', async () => {
    mkdirSync(pathOf('copy'));
    await exportTo('copy.HTML', { file: write('copy/talk.md', LESSON.replaceAll('\n', '\r\n')), scene: 'second' });
    expect(read('copy.HTML') === page).toBe(true);
  });
});

it.each([
  ['md', /^```cap transcript/m],
  ['cast', /^\{"version":2/],
  ['svg', /^<svg/],
])('exports one scene as .%s', async (extension, signature) => {
  expect((await exportTo(`scene.${extension}`, { scene: '1' })).code).toBe(0);
  const text = read(`scene.${extension}`);
  expect(text).toMatch(signature);
  expect(text).toContain('Opening');
  expect(text).not.toMatch(/Closing|private/);
});

it.each(['html', 'md', 'cast', 'svg'])('reports a failed expectation and still writes .%s', async (extension) => {
  const file = write('wrong.cap', 'set x apple\nread x; expect pear\n');
  const { code, printed } = await exportTo(`wrong.${extension}`, { file });
  expect(code).toBe(1);
  expect(printed).toContain(`${file}:2:`);
  expect(read(`wrong.${extension}`)).toMatch(/✗.*read apple/s);
});

describe('text that may be private', () => {
  const deck = '# Deck\n\n## One\n\nA question.\n\n???\nThe answer.\n';
  const commented = `# Stale reads <!-- omit in toc -->\n\n${GUESS.replace('retrun?', 'return? <!-- too easy? -->')}`;

  it.each(['html', 'md', 'cast', 'svg'])('refuses a line ??? in .%s, with both remedies', async (extension) => {
    const { code, printed } = await exportTo(`remark.${extension}`, { file: write('deck.md', deck) });
    expect([code, existsSync(pathOf(`remark.${extension}`))]).toEqual([2, false]);
    expect(printed).toMatch(/deck\.md:7:1: .*<!-- note: … -->.*write \\\?\?\?/s);
  });

  it('refuses a commented-out section with a mark, at the line that `author check` names', async () => {
    const file = write('draft.md', '# Deck\n\nText.\n\n<!--\n## Old <!-- #old -->\n\nDraft.\n-->\n');
    write('draft.svg', 'earlier');
    const { code, printed } = await exportTo('draft.svg', { file, force: true });
    expect([code, read('draft.svg')]).toEqual([2, 'earlier']);
    for (const text of [printed, workspace.run(['author', 'check', file, '--seeds', '1']).stdout])
      expect(text).toMatch(/draft\.md:5:1: .*contains another <!--/);
  });

  it.each([
    ['arrow.md', '# Deck\n\n<!-- note: Draw a --> b. The answer. -->\n', '3:38: '],
    ['remark.cap', 'use etcd\nset x 1  # <!-- note: The answer. -->\n', '2:12: '],
    ['title.md', '---\n# Deck\n---\n\nText.\n', '2:1: '],
    ['cut.md', GUESS.replace('choices:', 'hint: See command #4.\nchoices:'), '5:19: '],
  ])(
    'refuses %s in every format, at the place that `author check` names, and still prints it',
    async (name, text, place) => {
      const file = write(name, text);
      for (const extension of ['html', 'md', 'cast', 'svg']) {
        const { code, printed } = await exportTo(`refused.${extension}`, { file });
        expect([code, existsSync(pathOf(`refused.${extension}`))]).toEqual([2, false]);
        expect(printed).toContain(`${name}:${place}`);
        expect(printed).toMatch(/refuses the lesson\n(?=.*to hide)(?=.*to show)/);
      }
      const checked = workspace.run(['author', 'check', file, '--seeds', '1']);
      expect(checked.stdout).toContain(`${name}:${place}advice`);
      expect(checked).toMatchObject({ code: 0, stdout: expect.stringMatching(/: \d to fix for `export`\n$/) });
      expect(workspace.run(['learn', file]).code).toBe(0);
    },
  );

  it('exports a slide of terms, and warns that it is not hidden as settings are', async () => {
    const file = write('terms.md', 'Text.\n\n---\n# Two terms\nconsistency: fresh\navailability: answered\n---\n');
    const { code, printed } = await exportTo('terms-handout.md', { file });
    expect([code, read('terms-handout.md')]).toEqual([0, expect.stringContaining('availability: answered')]);
    expect(printed).toMatch(/terms\.md:4:1: warning: .*readers see them/);
  });

  it('exports a lesson with ??? after either remedy, and prints it as it is', async () => {
    await exportTo('escaped.md', { file: write('as-text.md', deck.replace('???', '\\???')) });
    expect(read('escaped.md')).toMatch(/\?\?\?\sThe answer/);
    await exportTo('noted.md', { file: write('as-note.md', deck.replace(/\?{3}\n(.*)/, '<!-- note: $1 -->')) });
    expect(read('noted.md')).not.toContain('The answer');
    expect(workspace.run(['learn', write('printed.md', deck)]).stdout).toContain('The answer');
  });

  it.each(['md', 'cast', 'svg'])('leaves a comment in the title or a question out of .%s', async (extension) => {
    expect((await exportTo(`plain.${extension}`, { file: write('commented.md', commented) })).code).toBe(0);
    expect(read(`plain.${extension}`)).toContain('Stale reads');
    expect(read(`plain.${extension}`)).not.toMatch(/omit|easy/);
  });

  it('refuses only the web page for such a comment, at the lines that `author check` names', async () => {
    const file = write('commented.md', commented);
    const placesIn = (text: string) => text.match(/(?<=commented\.md:)\d+:\d+(?=: (advice: )?a web page)/g);
    const { code, printed } = await exportTo('commented.html', { file });
    expect([code, existsSync(pathOf('commented.html'))]).toEqual([2, false]);
    expect(placesIn(printed)).toEqual(['1:15', '6:26']);
    expect(placesIn(workspace.run(['author', 'check', file, '--seeds', '1']).stdout)).toEqual(['1:15', '6:26']);
  });
});

describe('bad input', () => {
  it.each<[string, Partial<ExportOptions>, string]>([
    ['out.pdf', {}, 'use one of .html, .md, .cast, .svg'],
    ['out.html', { file: 'cap-6' }, 'did you mean cap-60?'],
    ['out.html', { file: write('empty.md', '') }, 'no text or commands'],
    ['out.html', { file: write('typo.cap', 'set x 1\nraed x\n') }, 'typo.cap:2:1'],
    ['out.html', { file: write('open.md', 'Text\n\n<!-- note: private\n') }, 'never closed'],
    ['out.html', { scene: '3' }, 'from 1 to 2'],
    ['out.html', { book: lesson }, 'either a file or --book'],
    ['out.html', { file: undefined, scene: '1' }, '--scene needs a single chapter'],
    ['out.svg', { file: undefined }, 'a picture needs a single chapter'],
    ['missing/out.html', {}, 'its folder does not exist'],
  ])('writes nothing (case %#)', async (output, options, message) => {
    expect(await exportTo(output, options)).toEqual({ code: 2, printed: expect.stringContaining(message) });
    expect(existsSync(pathOf(output))).toBe(false);
  });

  it('keeps an existing output without --force', async () => {
    write('kept.html', 'mine');
    expect(await exportTo('kept.html')).toEqual({ code: 2, printed: expect.stringContaining('--force') });
    expect(read('kept.html')).toBe('mine');
  });

  it('never overwrites an input', async () => {
    linkSync(lesson, pathOf('link.md'));
    mkdirSync(pathOf('book'));
    write('book/one.md', LESSON);
    for (const [output, file] of Object.entries({
      'talk.md': lesson,
      'link.md': lesson,
      'book/one.md': pathOf('book'),
    })) {
      expect(await exportTo(output, { file, force: true })).toEqual({
        code: 2,
        printed: expect.stringContaining('it is an input'),
      });
      expect(read(output)).toBe(LESSON);
    }
  });
});
