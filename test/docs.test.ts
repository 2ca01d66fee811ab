import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { buildSync } from 'esbuild';
import { describe, expect, it, onTestFinished } from 'vitest';
import { check } from '../src/library/index.ts';
import { SYSTEM_CATALOG } from '../src/systems/catalog.ts';
import { CONCEPT_NAMES } from '../src/systems/concepts.ts';
import { lacksPosix } from './harness/platform.ts';
import { listProjectFiles } from './harness/project-files.ts';
import { CLI_PATH, PROJECT_ROOT } from './harness/terminal.ts';

/** Checks the links, examples and coverage of the docs. transcripts.test.ts replays transcripts. */

const FENCE = /^(`{3,})(.*)\n([\s\S]*?)^\1$/gm;

const read = (path: string): string => readFileSync(join(PROJECT_ROOT, path), 'utf8');
const exists = (path: string): boolean => existsSync(join(PROJECT_ROOT, path));
const proseOf = (page: string): string => read(page).replace(FENCE, '');
const reference = (name: string): string => `chapters/reference/${name}.md`;
const captures = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map((match) => match[1] ?? '');

function pagesIn(folder: string): string[] {
  const names = listProjectFiles(PROJECT_ROOT, folder);
  return names.filter((name) => name.endsWith('.md')).map((name) => join(folder, name));
}

function codeBlocks(page: string): { language: string; code: string; introduction: string }[] {
  return [...read(page).matchAll(FENCE)].map(({ 2: language = '', 3: code = '', index, input }) => ({
    language,
    code,
    introduction: input.slice(0, index).trimEnd().split('\n\n').at(-1) ?? '',
  }));
}

function examples(page: string, language: string): string[] {
  return codeBlocks(page).flatMap((block) => (block.language === language ? [block.code] : []));
}

function anchorsOf(page: string): string[] {
  return captures(proseOf(page).toLowerCase(), /^#+ (.*)/gm).map((title) =>
    title.replace(/[^\w -]/g, '').replaceAll(' ', '-'),
  );
}

function runNode(args: readonly string[], input = ''): string {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: PROJECT_ROOT, input, encoding: 'utf8' });
  expect(status, stderr).toBe(0);
  return stdout;
}

const referencePages = pagesIn('chapters/reference');
const testGuides = pagesIn('test').filter((page) => page.endsWith('README.md') && !page.includes('compat'));

const allPages = ['README.md', ...['.github', 'chapters', 'src'].flatMap(pagesIn), ...testGuides];

describe.each(allPages)('%s', (page) => {
  it('links to files and headings that exist', () => {
    const links = captures(proseOf(page).replace(/`[^`]*`/g, ''), /\]\((?!\w+:)([^)\s]+)\)/g);
    const broken = links.filter((link) => {
      const [file, anchor] = link.split('#');
      const target = file ? join(dirname(page), file) : page;
      return !exists(target) || (anchor !== undefined && !anchorsOf(target).includes(anchor));
    });
    expect(broken).toEqual([]);
  });

  it('names source paths that exist', () => {
    expect(captures(proseOf(page), /`((?:src|test|\.build)\/[\w./-]*)`/g).filter((path) => !exists(path))).toEqual([]);
  });
});

describe('commands can be pasted', () => {
  const outsideQuotes = (line: string): string => line.replace(/"[^"]*"/g, '""');
  /** Interactive zsh and cmd.exe pass a comment on as arguments, and every shell an aligned remark. */
  const hasRemark = (line: string): boolean => /(^|\s)#|\S {2,}\S/.test(outsideQuotes(line).replace(/'[^']*'/g, "''"));
  /** cmd.exe or PowerShell reads each of these differently, or zsh as a pattern. */
  const needsPosix = (line: string): boolean =>
    /['<;,?()]|^\w+=|^(echo|printf) /.test(outsideQuotes(line)) || line.includes('$');

  const shellBlocks = allPages.flatMap(codeBlocks).filter(({ language }) => language === 'sh');
  const linesOf = ({ code }): string[] => code.trim().split('\n');

  it('a block has no comment', () => {
    expect(shellBlocks.length).toBeGreaterThan(10);
    expect(shellBlocks.flatMap(linesOf).filter(hasRemark)).toEqual([]);
  });

  it('a block works in every shell, unless its introduction asks for a POSIX shell', () => {
    const portable = shellBlocks.filter(({ introduction }) => !introduction.includes('POSIX shell'));
    expect(portable.flatMap(linesOf).filter(needsPosix)).toEqual([]);
  });

  it('a command within a sentence or table works in every shell', () => {
    const commands = allPages.flatMap((page) => captures(proseOf(page), /`((?:npx )?cap-tutor [^`]+)`/g));
    expect(commands.length).toBeGreaterThan(50);
    expect(commands.filter((line) => hasRemark(line) || needsPosix(line))).toEqual([]);
  });

  it('the examples of --help work in every shell', () => {
    const help = runNode([CLI_PATH, '--help']);
    const subcommands = captures(help, /^ {2}([a-z]+)[ |]/gm).filter((name) => name !== 'help');
    const pages = [...subcommands, 'author new', 'author check'].map((name) =>
      runNode([CLI_PATH, ...name.split(' '), '--help']),
    );
    const commands = [help, ...pages].flatMap((text) => captures(text, /^ {2}((?:\S.* \| )?cap-tutor .*)/gm));
    expect(commands.length).toBeGreaterThan(50);
    expect(commands.filter((line) => hasRemark(line) || needsPosix(line))).toEqual([]);
  });
});

describe('examples', () => {
  const EXITS_WITH_1 = /^cap-tutor (check stale\.jsonl$|hunt )/;

  // A `text` block that follows a command is its output. The npm commands are left to install.test.ts.
  const pagesWithCommands = referencePages.filter((page) => examples(page, 'sh').length > 0);
  it.skipIf(lacksPosix).each(pagesWithCommands)('the shell commands in %s run as described', async (page) => {
    const cwd = await mkdtemp(join(tmpdir(), 'cap-docs-'));
    onTestFinished(() => rm(cwd, { recursive: true }));
    writeFileSync(join(cwd, 'long.cap'), 'set x 1\n');
    writeFileSync(join(cwd, 'lesson.md'), read(reference('language')));
    for (const [, name = '', content = ''] of read(page).matchAll(/Save this as `(.+)`:\n\n```.*\n([^`]*)/g)) {
      writeFileSync(join(cwd, name), content);
    }
    const blocks = codeBlocks(page);
    for (const [index, { language, code }] of blocks.entries()) {
      if (language !== 'sh') continue;
      let output = '';
      for (const line of captures(code, /^(?!np[mx] )(.+)/gm)) {
        const args = ['-c', line.replaceAll('cap-tutor ', '"$0" "$1" '), process.execPath, CLI_PATH];
        const { status, stdout, stderr } = spawnSync('sh', args, { cwd, encoding: 'utf8' });
        expect({ line, status, stderr }).toMatchObject({ line, status: EXITS_WITH_1.test(line) ? 1 : 0 });
        output += stdout;
      }
      const next = blocks[index + 1];
      if (next?.language === 'text') expect(output).toBe(next.code);
    }
  });

  it('the first lesson and the files of `author new` pass `author check` without advice', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'cap-docs-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    const firstLesson = join(folder, 'talk.md');
    writeFileSync(firstLesson, examples('chapters/README.md', 'md').join('\n'));
    const starters = [join(folder, 'new.md'), join(folder, 'new.cap')];
    for (const starter of starters) runNode([CLI_PATH, 'author', 'new', starter]);

    const files = [firstLesson, ...starters];
    const report = runNode([CLI_PATH, 'author', 'check', ...files]);
    expect(report).toBe(files.map((file) => `${file}: no problems\n`).join(''));
  });

  it('the examples of lost and overwritten writes end as their table says', () => {
    const rows = [...read(reference('play')).matchAll(/^\| `(.+)` \| (lost|overwritten) \|/gm)];
    expect(rows).toHaveLength(3);
    const scripts = rows.map(([, commands, fate]) => {
      const test = fate === 'lost' ? 'lost' : 'not lost';
      return `use cassandra; ${commands}; expect converged; expect x@a = 2; expect some write 1 and ${test}`;
    });
    runNode([CLI_PATH, 'run', '-'], scripts.join('\n'));
  });

  it('every idea has a line that runs', () => {
    const lines = captures(read(reference('language')), /^\| [^|]+ \| `(.+)` \| \d+\.\d+ \|/gm).join('\n');
    expect(captures(lines, /^use ([\w-]+)/gm).sort()).toEqual([...CONCEPT_NAMES].sort());
    runNode([CLI_PATH, 'run', '-'], lines);
  });

  it('the script in the README runs', () => {
    expect(runNode([CLI_PATH, 'run', '-'], examples('README.md', 'cap').join(''))).toContain('STALE');
  });

  it('only the stale read among the JSON histories is invalid', () => {
    expect(examples(reference('histories'), 'json').map((history) => check(history).valid)).toEqual([
      false,
      true,
      true,
    ]);
  });

  const programs = [...referencePages, ...pagesIn('src')].flatMap((page) =>
    examples(page, 'js').map((code) => ({ page, code })),
  );

  it.each(programs)('the JavaScript in $page prints what its comments say', ({ page, code }) => {
    const stdin = { contents: code, resolveDir: join(PROJECT_ROOT, dirname(page)) };
    const { outputFiles } = buildSync({ stdin, bundle: true, write: false, format: 'esm', packages: 'external' });
    expect(runNode(['--input-type=module'], outputFiles[0]?.text)).toBe(captures(code, /^\/\/ (.*\n)/gm).join(''));
  });

  it('the tarball has the current version', () => {
    const versions = captures(read(reference('cli')), /cap-tutor-([\d.]+)\.tgz/g);
    expect([...new Set(versions)]).toEqual([JSON.parse(read('package.json')).version]);
  });
});

describe('the reference mentions', () => {
  function expectMentions(names: readonly string[], ...pages: string[]): void {
    const mentioned = pages.flatMap((page) => captures(proseOf(reference(page)), /`([\w-]+)/g));
    expect(names.length).toBeGreaterThan(10);
    expect(names.filter((name) => !mentioned.includes(name))).toEqual([]);
  }

  it('every subcommand', () => {
    expectMentions(captures(runNode([CLI_PATH, '--help']), /^ {2}([a-z]+) /gm), 'cli');
  });

  it('every command', () => {
    expectMentions(captures(runNode([CLI_PATH, 'repl'], 'help all\n'), /^ {2}([a-z]+) /gm), 'language');
  });

  it('every system and its operations', () => {
    const names = Object.values(SYSTEM_CATALOG).flatMap(({ name, verbs }) => [name, ...verbs]);
    expectMentions(names, 'language', 'systems');
  });
});
