import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  findAbsolutePaths,
  findDisabledTests,
  findImpureCode,
  findTypeSafetyViolations,
} from './harness/architecture/code-rules.ts';
import { findFileCycles, findLayerCycles } from './harness/architecture/import-cycles.ts';
import { findImportViolations, importsOf, layerOf } from './harness/architecture/layer-rules.ts';
import { formatViolation, listFiles, parseSource, readSource } from './harness/architecture/source-files.ts';
import { listTrackedFiles } from './harness/project-files.ts';
import { PROJECT_ROOT } from './harness/terminal.ts';

/**
 * Enforces the architecture. Each rule is also tested on code that violates it and on similar code
 * that does not, to prove that the rule can fail.
 */

const src = listFiles(PROJECT_ROOT, 'src').map((path) => readSource(PROJECT_ROOT, path));
const tests = listFiles(PROJECT_ROOT, 'test').map((path) => readSource(PROJECT_ROOT, path));
const pureSources = src.filter(({ path }) => !path.startsWith('src/frontends/') && path !== 'src/cli.ts');

describe('layer dependencies', () => {
  it('are respected by every import in src', () => {
    expect(src.flatMap(findImportViolations).map(formatViolation)).toEqual([]);
  });

  const violationsIn = (path: string, code: string): string[] =>
    findImportViolations(parseSource(path, code)).map(({ message }) => message);

  it.each([
    ['src/core/a.ts', "import { b } from '../sim/b.ts'", /core must not import src\/sim/],
    ['src/core/a.ts', "import { readFileSync } from 'node:fs'", /core imports node:fs/],
    ['src/sim/a.ts', "export * from '../protocols/raft.ts'", /sim must not import/],
    ['src/sim/a.ts', "import { x } from 'marked'", /sim imports marked/],
    ['src/protocols/a.ts', "import { x } from '../systems/system.ts'", /protocols must not import/],
    [
      'src/systems/etcd/a.ts',
      "import { x } from '../cassandra/b.ts'",
      /system must not import src\/systems\/cassandra/,
    ],
    ['src/systems/etcd/a.ts', "import type { x } from '../index.ts'", /system must not import src\/systems\/index/],
    ['src/systems/etcd/a.ts', "import { x } from '../../view/table.ts'", /system must not import src\/view/],
    ['src/systems/etcd/deep/a.ts', "import { x } from '../../cassandra/b.ts'", /system must not import/],
    ['src/systems/system.ts', "import { x } from '../protocols/raft.ts'", /may import only types from/],
    ['src/session/a.ts', "import { x } from '../systems/etcd/node.ts'", /session must not import src\/systems\/etcd/],
    ['src/session/a.ts', "import { x } from '../view/render.ts'", /session may import only types from/],
    ['src/session/a.ts', "import { x } from '../commands/index.ts'", /session must not import/],
    ['src/checkers/a.ts', "import { x } from '../sim/kernel.ts'", /checkers must not import/],
    ['src/why/a.ts', "import { x } from '../protocols/raft.ts'", /why must not import/],
    ['src/why/a.ts', "import { x, type Y } from '../view/block.ts'", /why may import only types from/],
    ['src/why/a.ts', "import type { Y } from '../session/types.ts'", /why must not import/],
    ['src/view/a.ts', "import type { Y } from '../session/types.ts'", /view must not import/],
    ['src/view/a.ts', "import { x } from '../sim/world.ts'", /view may import only types from/],
    ['src/view/a.ts', "import '../sim/world.ts'", /view may import only types from/],
    ['src/lang/a.ts', "let x: import('../session/types.ts').X", /lang must not import/],
    ['src/commands/a.ts', "import { x } from '../frontends/repl.ts'", /commands must not import/],
    ['src/hunt/a.ts', "import { x } from '../commands/index.ts'", /hunt must not import/],
    ['src/hunt/a.ts', "import { x } from '../view/render.ts'", /hunt may import only types from/],
    ['src/session/a.ts', "import { x } from '../hunt/run.ts'", /session must not import/],
    ['src/commands/a.ts', "import { x } from '../book/book.ts'", /commands must not import/],
    ['src/commands/a.ts', "await import('../checkers/a.ts')", /lazily/],
    ['src/book/a.ts', "import { x } from '../frontends/repl.ts'", /book must not import/],
    ['src/reader/a.ts', "import { x } from '../frontends/tui/draw.ts'", /reader must not import/],
    ['src/reader/a.ts', "import chalk from 'chalk'", /reader imports chalk/],
    ['src/frontends/repl/a.ts', "import { x } from '../tui/app.tsx'", /use import\(\)/],
    ['src/frontends/repl.ts', "import { x } from './tui/app.tsx'", /use import\(\)/],
    ['src/frontends/run/a.ts', "import chalk from 'chalk'", /only frontends\/tui/],
    ['src/frontends/run/a.ts', "import React from 'react/jsx-runtime'", /only frontends\/tui/],
    ['src/frontends/run/a.ts', "import { x } from '../../systems/etcd/a.ts'", /particular system/],
    ['src/cli.ts', "import { x } from './frontends/tui/app.tsx'", /use import\(\)/],
    ['src/cli.ts', "await import('ink')", /only frontends\/tui/],
    ['src/frontends/run/a.ts', "import '../../cli.ts'", /must not import the entry point/],
    ['src/frontends/web/a.ts', "import 'node:fs'", /not a listed browser package/],
    ['src/frontends/tui/a.ts', "import 'react-dom/client'", /only frontends\/web/],
    ['src/frontends/export/a.ts', "import '../web/main.tsx'", /only in a browser/],
    ['src/helpers/a.ts', '', /no layer/],
    ['src/systems/util.ts', '', /no layer/],
  ])('rejects %s: %s', (path, code, message) => {
    expect(violationsIn(path, code)).toEqual([expect.stringMatching(message)]);
  });

  it.each([
    ['src/sim/a.ts', "import { x } from '../core/a.ts'; import { y } from './b.ts'"],
    [
      'src/systems/etcd/a.ts',
      "import { x } from '../system.ts'; import { y } from '../../protocols/raft.ts'; import { z } from './b.ts'",
    ],
    ['src/systems/etcd/deep/a.ts', "import { x } from '../b.ts'"],
    ['src/systems/index.ts', "import { etcd } from './etcd/index.ts'; await import('./riak/index.ts')"],
    ['src/view/a.ts', "import type { X } from '../sim/process.ts'; import { type Y } from '../sim/trace.ts'"],
    ['src/hunt/a.ts', "import { x } from '../session/session.ts'; import { y } from '../checkers/index.ts'"],
    ['src/commands/a.ts', "import { x } from '../hunt/run.ts'"],
    ['src/book/a.ts', "import { x } from '../commands/index.ts'; import { load } from 'js-yaml'"],
    ['src/frontends/run/a.ts', "import { x } from '../repl/b.ts'; await import('../tui/app.tsx'); import 'node:fs'"],
    ['src/frontends/tui/a.tsx', "import { Text } from 'ink'; import type { Y } from '../../session/types.ts'"],
    ['src/cli.ts', "import { Command } from 'commander'; import type { X } from './frontends/tui/app.tsx'"],
    ['src/core/a.ts', "// import { x } from '../sim/a.ts'\nexport const s = \"import 'node:fs'\""],
  ])('accepts %s: %s', (path, code) => {
    expect(violationsIn(path, code)).toEqual([]);
  });

  it('assigns every file to a layer', () => {
    expect(src.filter(({ path }) => layerOf(path) === undefined).map(({ path }) => path)).toEqual([]);
  });
});

describe('an exercise kind', () => {
  const kindFolderOf = (path: string) => /^src\/book\/exercises\/(?!puzzle\/)([^/]+)\//.exec(path)?.[1];

  it('is imported only by its own folder, the registry and the parser of its fence', () => {
    const importers = src.filter((file) =>
      importsOf(file).some(({ to }) => {
        const folder = kindFolderOf(posix.join(posix.dirname(file.path), to));
        return folder !== undefined && folder !== kindFolderOf(file.path);
      }),
    );
    expect(importers.map(({ path }) => path).sort()).toEqual([
      'src/book/exercises/registry.ts',
      'src/book/parse/fence.ts',
    ]);
  });
});

describe('the diagnosis of `why`', () => {
  it('and its facts import nothing that words them', () => {
    const wording =
      /^src\/why\/(conclusion\/|causes\/|diagrams\/|(mechanism|write-history|explain-\w+|\w+-summary)\.ts)/;
    const files = src.filter(({ path }) => /^src\/why\/(diagnosis|facts)\//.test(path));
    const imports = files.flatMap((file) =>
      importsOf(file).map(({ to }) => [file.path, posix.join(posix.dirname(file.path), to)]),
    );
    expect(imports.length).toBeGreaterThan(50);
    expect(imports.filter(([, to]) => wording.test(to))).toEqual([]);
  });
});

describe('import cycles', () => {
  it('do not exist between layers or between files', () => {
    expect(findLayerCycles(src)).toEqual([]);
    expect(findFileCycles(src)).toEqual([]);
  });

  const files = (imports: Readonly<Record<string, string>>) =>
    Object.entries(imports).map(([path, code]) => parseSource(path, code));

  it('detects indirect cycles between files, including type-only and dynamic imports', () => {
    const cycle = {
      'src/sim/a.ts': "import { b } from './b.ts'; import { d } from './d.ts'",
      'src/sim/b.ts': "export { c } from './deep/c.ts'",
      'src/sim/deep/c.ts': "import { a } from '../a.ts'",
      'src/sim/d.ts': '',
    };
    expect(findFileCycles(files(cycle))).toEqual(['src/sim/a.ts src/sim/b.ts src/sim/deep/c.ts']);
    for (const code of ["import type { A } from '../a.ts'", "let a: import('../a.ts').A", "await import('../a.ts')"])
      expect(findFileCycles(files({ ...cycle, 'src/sim/deep/c.ts': code }))).toHaveLength(1);
    expect(findFileCycles(files({ ...cycle, 'src/sim/deep/c.ts': "import '../d.ts'" }))).toEqual([]);
  });

  it('detects cycles between layers, including type-only ones', () => {
    const oneWay = { 'src/view/a.ts': "import { x } from '../lang/b.ts'", 'src/lang/b.ts': '' };
    expect(findLayerCycles(files(oneWay))).toEqual([]);
    expect(findLayerCycles(files({ ...oneWay, 'src/lang/c.ts': "import type { Y } from '../view/d.ts'" }))).toEqual([
      'lang/ view/',
    ]);
    expect(
      findLayerCycles(
        files({
          'src/frontends/run/a.ts': "import '../repl/b.ts'",
          'src/frontends/repl/b.ts': "import('../run/c.ts')",
        }),
      ),
    ).toEqual(['frontends/repl frontends/run']);
  });
});

describe('determinism', () => {
  it('only front ends and cli.ts use I/O, clocks or the environment', () => {
    expect(pureSources.flatMap(findImpureCode).map(formatViolation)).toEqual([]);
  });

  const violationsIn = (code: string): string[] =>
    findImpureCode(parseSource('src/core/a.ts', code)).map(({ message }) => message);

  it.each([
    'const t = Date.now();',
    'const t = new Date();',
    'const now = performance.now;',
    'if (process.env.X) f();',
    'f(Math.random());',
    'const { random } = Math;',
    'f(Math["log"](2));',
    'f(Math.exp(1));',
    'f(Math.pow(2, x));',
    'f(2 ** x);',
    'x **= 2;',
    'f(Math.sin(x) );',
    'a.sort((x, y) => x.localeCompare(y));',
    'n.toLocaleString();',
    'new Intl.NumberFormat();',
    'console.log(1);',
    'setTimeout(f, 1);',
    'setInterval(f, 1);',
    'f(setImmediate);',
    'fetch("x");',
    'eval("x");',
    'new Function("x");',
    'Function("x")();',
    'globalThis.x = 1;',
    'const x = { now: Date.now };',
    'f(import.meta.url);',
    'const { env } = process;',
    'const o = { process: process };',
    'require("fs");',
  ])('rejects %s', (code) => {
    expect(violationsIn(code)).toHaveLength(1);
  });

  it.each([
    '// Date.now() and console.log',
    'f("Date.now()", `process.env`);',
    'const o = { process: 1, console() {} }; o.process; o.fetch;',
    'interface X { performance: number; Date: string }',
    'f(Math.floor(1.5), Math.imul(1, 2), Math.sqrt(2), Math.max(1, 2));',
    'const big = 2 ** 32;',
    'const { process, at: [fetch = 1] } = operation; f(process, fetch);',
    'ops.map(({ process }) => process.id);',
    'a.sort((x, y) => x - y); function setTimer() {}',
  ])('accepts %s', (code) => {
    expect(violationsIn(code)).toEqual([]);
  });
});

describe('type safety and disabled tests', () => {
  it('no code uses any or suppresses compiler errors', () => {
    expect([...src, ...tests].flatMap(findTypeSafetyViolations).map(formatViolation)).toEqual([]);
  });

  it('no test is focused or skipped unconditionally', () => {
    expect(tests.flatMap(findDisabledTests).map(formatViolation)).toEqual([]);
  });

  const countViolations = (code: string): number =>
    [...findTypeSafetyViolations(parseSource('a.ts', code)), ...findDisabledTests(parseSource('a.ts', code))].length;
  // Built at run time so that this file does not violate the rule.
  const directive = (name: string): string => `// @ts-${name}\nf();`;

  it.each([
    'let x: any;',
    'f(x as any);',
    'const f = (x: Array<any>) => x;',
    directive('ignore'),
    directive('expect-error because'),
    `/* @ts-${'nocheck'} */`,
    'it.skip("x", () => {});',
    'describe.only("x", () => {});',
    'it.concurrent.only("x", () => {});',
    'test.todo("x");',
    'it.only.each([1])("x", () => {});',
    'xit("x", () => {});',
  ])('rejects %s', (code) => {
    expect(countViolations(code)).toBe(1);
  });

  it.each([
    'it.skipIf(x)("y", () => {});',
    'const any = 1; f(any);',
    '// any and it.skip',
    'let x: unknown; lines.skip(2);',
    'it.each([1])("x", () => {});',
  ])('accepts %s', (code) => {
    expect(countViolations(code)).toBe(0);
  });
});

describe('the project root', () => {
  const allowed = [
    'LICENSE',
    'README.md',
    'bin',
    'chapters',
    'package-lock.json',
    'package.json',
    'src',
    'test',
    'tsconfig.json',
  ];
  const tracked = listTrackedFiles(PROJECT_ROOT);

  // Without git, a stray file cannot be told from the user's own.
  it.skipIf(tracked === undefined)('contains only the expected entries', () => {
    const entries = new Set(tracked?.map((path) => path.split('/')[0]));
    const unexpected = [...entries].filter((name) => !name.startsWith('.') && !allowed.includes(name));
    expect(unexpected).toEqual([]);
  });

  it('declares no runtime dependencies or install scripts', () => {
    const manifest = JSON.parse(readFileSync(join(PROJECT_ROOT, 'package.json'), 'utf8')) as Record<string, unknown>;
    expect(Object.keys(manifest)).not.toContain('dependencies');
    const scripts = manifest['scripts'] as Record<string, string>;
    // `prepare` is for clones only: installing a tarball does not run it.
    expect(Object.keys(scripts).filter((name) => /install/.test(name))).toEqual([]);
  });

  it('contains no machine-specific absolute paths', () => {
    const folders = ['src', 'test', 'chapters', 'bin', '.build', '.ci', '.github'].flatMap((folder) =>
      listFiles(PROJECT_ROOT, folder, /./),
    );
    const files = [...folders, 'README.md', 'package.json', 'tsconfig.json'].filter(
      (path) => !/\.(png|gz)$/.test(path),
    );
    const found = files.flatMap((path) => findAbsolutePaths(path, readIfExists(path)));
    expect(found.map(formatViolation)).toEqual([]);

    // Built at run time so that this file does not violate the rule.
    const mentionPath = (...parts: string[]): string => `see ${['', ...parts].join('/')}`;
    expect(
      findAbsolutePaths('a', `\n${mentionPath('work', 'x')} ${mentionPath('root', '.npm')} ${mentionPath('tmp', 'a')}`),
    ).toHaveLength(3);
    expect(findAbsolutePaths('a', `\n${mentionPath('tmp', 'a')}`)[0]?.line).toBe(2);
    expect(findAbsolutePaths('a', 'src/work/x ./tmp/x a/root/ https://x.y/home/z')).toEqual([]);
  });
});

function readIfExists(path: string): string {
  try {
    return readFileSync(join(PROJECT_ROOT, path), 'utf8');
  } catch {
    return ''; // The packaging test checks for required files.
  }
}
