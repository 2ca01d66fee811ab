// Tests the build hooks with the real npm, offline, on a miniature clone: the real scripts, a
// one-line build, and empty local packages as the build tools.
import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { minVersion, satisfies } from 'semver';
import { afterAll, describe, expect, it } from 'vitest';
import { offlineNpmEnv } from './harness/npm.ts';
import { PROJECT_ROOT } from './harness/terminal.ts';

const temporary = mkdtempSync(join(tmpdir(), 'cap-tutor-install-'));
const env = offlineNpmEnv(temporary);
afterAll(() => rmSync(temporary, { recursive: true, force: true }));

function run(line: string, cwd: string, variables: NodeJS.ProcessEnv = {}): SpawnSyncReturns<string> {
  return spawnSync(line, { cwd, env: { ...env, ...variables }, encoding: 'utf8', shell: true });
}

function write(folder: string, path: string, contents: string | object): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), typeof contents === 'string' ? contents : JSON.stringify(contents));
}

function freshClone(): string {
  const clone = mkdtempSync(join(temporary, 'a clone '));
  for (const path of ['.build', 'bin']) cpSync(join(PROJECT_ROOT, path), join(clone, path), { recursive: true });
  const devDependencies: Record<string, string> = {};
  const packages: Record<string, object> = { '': { devDependencies } };
  for (const name of ['esbuild', 'typescript']) {
    write(clone, `${name}/package.json`, { name, version: '1.0.0' });
    devDependencies[name] = `file:${name}`;
    packages[name] = { version: '1.0.0', dev: true };
    packages[`node_modules/${name}`] = { resolved: name, link: true };
  }
  write(clone, 'package.json', {
    ...JSON.parse(readFileSync(join(PROJECT_ROOT, 'package.json'), 'utf8')),
    devDependencies,
  });
  write(clone, 'package-lock.json', { lockfileVersion: 3, packages });
  write(clone, 'esbuild/cli.js', `console.log('running')`);
  write(
    clone,
    '.build/build.mjs',
    `(await import('node:fs')).cpSync('node_modules/esbuild/cli.js', 'dist/cli.js'); console.log('built')`,
  );
  return clone;
}

describe('a fresh clone', () => {
  it('packs a built program and leaves the manifest unchanged', () => {
    const clone = freshClone();
    const manifest = readFileSync(join(clone, 'package.json'), 'utf8');
    const tarball = run('npm pack --silent', clone, { NODE_ENV: 'production' }).stdout.trim();
    expect(run(`tar -xzf ${tarball}`, clone).status).toBe(0);
    expect(run('node package/bin/cap-tutor.js', clone).stdout).toBe('running\n');
    expect(readFileSync(join(clone, 'package/package.json'), 'utf8')).toBe(manifest);
    expect(readFileSync(join(clone, 'package.json'), 'utf8')).toBe(manifest);
    expect(existsSync(join(clone, 'node_modules/esbuild')), 'build tools left in production').toBe(false);
  });

  it('packs a program that also installs from the unpacked folder', () => {
    const clone = freshClone();
    run(`tar -xzf ${run('npm pack --silent', clone).stdout.trim()}`, clone);
    const install = run('npm install --global --prefix global ./package', clone);
    expect(install.status, install.stderr).toBe(0);
    expect(run(join('global', process.platform === 'win32' ? '' : 'bin', 'cap-tutor'), clone).stdout).toBe('running\n');
  });

  it('installs globally from its git URL', () => {
    const clone = freshClone();
    run('git init && git add . && git -c user.name=test -c user.email=test@example.com commit -m test', clone);
    run(`git clone --bare "${clone}" repository.git`, temporary);
    const url = `git+${pathToFileURL(join(temporary, 'repository.git'))}`;
    const install = run(
      `npm install --global --prefix global --allow-git=all --allow-scripts=cap-tutor "${url}"`,
      temporary,
    );
    expect(install.status, install.stderr).toBe(0);
    expect(run(join('global', process.platform === 'win32' ? '' : 'bin', 'cap-tutor'), temporary).stdout).toBe(
      'running\n',
    );
  });

  it('fails with a remedy if the tools cannot be installed', () => {
    const clone = freshClone();
    const prepare = run(`"${process.execPath}" .build/prepare.mjs`, clone, { PATH: clone });
    expect([prepare.status, prepare.stderr]).toEqual([1, expect.stringContaining('install a tarball')]);
  });

  it('names the remedy when built or started too early', () => {
    const clone = freshClone();
    cpSync(join(PROJECT_ROOT, '.build/build.mjs'), join(clone, '.build/build.mjs'));
    const build = run('node .build/build.mjs', clone);
    expect([build.status, build.stderr]).toEqual([1, expect.stringContaining('npm ci --include=dev')]);
    const start = run('node bin/cap-tutor.js', clone);
    expect([start.status, start.stderr]).toEqual([2, expect.stringMatching(/`npm run prepare` in .*a clone /)]);
  });
});

it('does not rebuild when npx starts a built clone', () => {
  const clone = freshClone();
  write(clone, 'dist/cli.js', `console.log('earlier build')`);
  expect(run('npx cap-tutor', clone).stdout).toBe('earlier build\n');
});

it('finds bundled packages in the layouts of npm and pnpm', async () => {
  const { bundledPackages } = await import(pathToFileURL(join(PROJECT_ROOT, '.build/notices.mjs')).href);
  const folders = [
    '../node_modules/a',
    'node_modules/.pnpm/@b+c@1.0.0/node_modules/@b/c',
    'node_modules/d/node_modules/e',
  ];
  const inputs = Object.fromEntries(
    [...folders, 'src'].map((folder) => [`${folder}/lib/index.js`, { bytesInOutput: 1 }]),
  );
  expect(bundledPackages({ outputs: { 'cli.js': { inputs } } })).toEqual(folders);
});

describe('the licence notices', () => {
  /** Collects the notices of one package in a new process, because a failure exits. */
  function collectNotices(name: string, files: Readonly<Record<string, string>>): SpawnSyncReturns<string> {
    const folder = mkdtempSync(join(temporary, 'package-'));
    write(folder, 'package.json', { name, version: '1.0.0', license: 'MIT' });
    for (const [path, text] of Object.entries(files)) write(folder, path, text);
    const script = `import { notices } from './.build/notices.mjs'; process.stdout.write(await notices([process.argv[1]]));`;
    return spawnSync(process.execPath, ['--input-type=module', '-e', script, folder], {
      cwd: PROJECT_ROOT,
      encoding: 'utf8',
    });
  }

  it.each(['LICENSE', 'licence.md', 'LICENSE-MIT.txt', 'COPYING'])('contain the text of %s', (file) => {
    expect(collectNotices('a', { [file]: 'The terms.\n' }).stdout).toContain('a 1.0.0 (MIT)\n\nThe terms.\n');
  });

  it('contain every licence of a package, and its NOTICE', () => {
    const files = { 'LICENSE-APACHE': 'First.', 'LICENSE-MIT': 'Second.', NOTICE: 'Credits.' };
    expect(collectNotices('a', files).stdout).toContain('First.\n\nSecond.\n\nCredits.\n');
  });

  it('use the copy in .build/licences for a package without a licence file', () => {
    expect(collectNotices('yoga-layout', {}).stdout).toMatch(
      /Copyright \(c\) Meta Platforms.*Permission is hereby granted/s,
    );
  });

  it.each<Record<string, string>>([
    {},
    { LICENSE: ' \n' },
    { NOTICE: 'Credits.' },
    { 'license.js': 'code' },
    { 'license/a.js': 'code' },
  ])('fail the build for a package with the files %j', (files) => {
    const stderr = expect.stringMatching(
      /a 1\.0\.0 is bundled, but .* has no licence text\.\n.*\.build\/licences\/a\.txt/,
    );
    expect(collectNotices('a', files)).toMatchObject({ status: 1, stdout: '', stderr });
  });
});

it('has a lock file of the same version that names no registry', () => {
  const lock = readFileSync(join(PROJECT_ROOT, 'package-lock.json'), 'utf8');
  expect(JSON.parse(lock).version).toBe(JSON.parse(readFileSync(join(PROJECT_ROOT, 'package.json'), 'utf8')).version);
  expect(lock.match(/"resolved":.*/)).toBeNull();
});

// npm skips an optional package that needs a newer Node.js, which can leave a tool without its native binary.
it('locks only packages that support the oldest Node.js that the project does', () => {
  const { packages } = JSON.parse(readFileSync(join(PROJECT_ROOT, 'package-lock.json'), 'utf8'));
  const oldest = minVersion(packages[''].engines.node);
  expect(Object.keys(packages).filter((path) => !satisfies(oldest, packages[path].engines?.node ?? '*'))).toEqual([]);
});
