import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { listLabs } from '../../src/book/labs.ts';
import { createApi } from '../../src/labs/runtime/api.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { chapterFiles } from '../harness/shipped-book.ts';
import { PROJECT_ROOT, startCapTutor, TemporaryHome, TestTerminal } from '../harness/terminal.ts';
import { findLab, resendingEvery } from './helpers.ts';

let place: CliWorkspace;
let home: TemporaryHome;

beforeEach(() => {
  place = new CliWorkspace();
  home = new TemporaryHome();
});

afterEach(() => {
  TestTerminal.killAll();
  place.remove();
  home.remove();
});

const run = (args, input = '') => place.run(args.split(' '), input, home.env);
const read = (name) => readFileSync(join(place.path, name), 'utf8');
const withSet = (body) => place.writeFile('store.js', `function read() {}\nfunction set() { ${body} }`);

describe('cap-tutor lab', () => {
  it('writes a starter once, and leads to a pass that progress shows', () => {
    const first = run('lab durable');
    expect(first).toMatchObject({ code: 1, stderr: '' });
    for (const text of [
      'Write a store for one server',
      '✗ durable: not linearizable',
      '`cap-tutor lab durable --open`',
    ])
      expect(first.stdout).toContain(text);
    expect(read('durable.js')).toBe(findLab('durable').starter);
    expect(run('lab durable --hint').stdout).not.toContain('Hint 2');
    expect(run('lab durable --hint').stdout).toContain('Hint 2 of 3');

    const solution = run('lab durable --solution').stdout;
    place.writeFile('durable.js', solution);
    const result = run('lab durable --json');
    expect(result.code).toBe(0);
    expect(JSON.parse(result.stdout)).toMatchObject({
      format: 1,
      lab: 'durable',
      passed: true,
      tried: { scripts: 5, runs: 5000 },
    });
    expect(read('durable.js')).toBe(solution);
    for (const command of ['lab', 'progress'])
      expect(run(command).stdout).toMatch(/^durable +A server.* {2}passed\nbackup .* not passed$/m);
  });

  it.each([
    ['durable', ['set', 'read']],
    ['counter', ['add', 'read', 'onMessage']],
    ['paxos', ['cas', 'read', 'onMessage']],
    ['raft', ['set', 'cas', 'read', 'onMessage']],
  ])('writes only the signatures of %s with --blank, and overwrites nothing', (name, functions) => {
    expect(run(`lab ${name} --blank`)).toMatchObject({ code: 0, stderr: '' });
    expect(read(`${name}.js`).match(/(?<=^async function )\w+(?=.*\{\}$)/gm)).toEqual(functions);
    expect(run(`lab ${name}`).code).toBe(1);
    place.writeFile('own.js', '// mine');
    expect(run(`lab ${name} own.js --blank`)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('own.js already exists'),
    });
    expect(read('own.js')).toBe('// mine');
  });

  it('writes declarations that match the runtime and accept every starter, but never over a file', () => {
    place.writeFile('jsconfig.json', '{}');
    expect(run('lab abd --blank').stdout).toContain('and lab.d.ts for your editor');
    expect(read('jsconfig.json')).toBe('{}');

    const declared = [...read('lab.d.ts').matchAll(/^declare \w+ (\w+)/gm)].map(([, name]) => name);
    expect(declared.sort()).toEqual(
      [...Object.keys(createApi({ realm: {} })), 'me', 'nodes', 'others', 'majority'].sort(),
    );
    const members = [...read('lab.d.ts').matchAll(/^ {2}(\w+)\(/gm)].map(([, name]) => name);
    const probe = `${declared.map((name) => `void ${name};`).join('')} function set() {}`;
    place.writeFile('probe.js', `${probe} const read = () => [disk, console].flatMap(Object.keys).join('-');`);
    expect(run('run --code probe.js --json -', 'read x').stdout).toContain(members.join('-'));

    place.writeFile('jsconfig.json', findLab('abd').editorFiles['jsconfig.json']);
    for (const { name, starter, solution } of listLabs()) {
      place.writeFile(`${name}.js`, starter);
      place.writeFile(`${name}-solution.js`, solution);
    }
    place.writeFile('probe.js', 'disk.put("x", 1);');
    const tsc = join(PROJECT_ROOT, 'node_modules/typescript/bin/tsc');
    const { stdout } = spawnSync(process.execPath, [tsc, '-p', 'jsconfig.json', '--pretty', 'false'], {
      cwd: place.path,
      encoding: 'utf8',
    });
    expect(stdout.trim().split('\n')).toEqual([expect.stringMatching(/^probe\.js.*'put' does not exist/)]);
  });

  it('gives the same results in any time zone and locale', () => {
    const parts = `new Date().getHours(), new Date(0), +new Date(1970, 0, 1), Date.parse('1970-01-01T00:00'), +new Date('Jan 1 1970'),
      Date.parse('1970-01-01T01:00+01:00'), new Date(0).toLocaleDateString(), (1234.5).toLocaleString(), 'ä'.localeCompare('z'), typeof Temporal,
      Date() === String(new Date())`;
    place.writeFile('store.js', `function set() {}\nfunction read() { return [${parts}].join('|'); }`);
    for (const TZ of ['Asia/Tokyo', 'America/Lima']) {
      const { stdout } = place.run(['run', '--code', 'store.js', '--json', '-'], 'read x', {
        ...home.env,
        TZ,
        LC_ALL: 'sv_SE.UTF-8',
      });
      expect(stdout).toContain(
        '0|Thu Jan 01 1970 00:00:00 GMT+0000 (Coordinated Universal Time)|0|0|0|0|1/1/1970|1,234.5|-1|undefined|true',
      );
    }
  });

  it('prints the same failure every time, with a script that reproduces it', () => {
    place.writeFile('store.js', findLab('abd').starter);
    const result = run('lab abd store.js --json --seed 7');
    expect(run('lab abd store.js --json --seed 7')).toEqual(result);
    const script = JSON.parse(result.stdout).failure.script.map(({ command }) => command);
    const replay = run('run --code store.js -', [...script, 'expect check linearizable violated'].join('\n'));
    expect(replay).toMatchObject({ code: 0, stderr: '' });
  });

  it.each([
    ['lab zab', 'the labs are durable, backup'],
    ['lab abd missing.js', 'missing.js'],
    ['lab abd --seed x', '--seed'],
    ['lab abd --watch --json', 'cannot be used with'],
    ['lab abd broken.js', 'broken.js:1:10: SyntaxError'],
    ['repl --code broken.js', 'broken.js:1:10: SyntaxError'],
  ])('rejects `%s`', (args, message) => {
    place.writeFile('broken.js', 'function (');
    expect(run(args)).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining(message) });
    expect(existsSync(join(place.path, 'abd.js'))).toBe(false);
  });

  it('keeps its memory limit when the heap limit is raised', () => {
    const file = withSet(
      'const kept = []; for (let i = 0; i < 25; i++) kept.push(new Array(1e6).fill(1)); throw new Error("it fitted");',
    );
    const { stdout } = place.run(['lab', 'quorum', file, '--json'], '', {
      ...home.env,
      NODE_OPTIONS: '--max-old-space-size=8192',
    });
    expect(JSON.parse(stdout).failure.reason).toContain('uses too much memory');
  });

  it.each([
    ['sleep(50).then(() => null.x)', /^store.js:2: TypeError/],
    ['for (;;);', /^store.js:2: .*endless loop/],
    ['let a = []; for (;;) a = [...a, 1];', /^store.js:2: .*endless loop/],
    ['let a = [1]; for (;;) a = a.concat(a);', /^store.js:2: .*uses too much memory/],
    [
      'const kept = []; setInterval(() => kept.push(new Array(1e6).fill(1)), 10);',
      /^store.js:2: .*uses too much memory/,
    ],
    ['/(a+)+$/.test("a".repeat(99) + "b");', /^store.js: one call ran without stopping/],
  ])('fails with the cause of `%s`', (body, reason) => {
    const result = run(`lab quorum ${withSet(body)} --json`);
    expect(result).toMatchObject({ code: 1, stderr: '' });
    expect(JSON.parse(result.stdout).failure).toMatchObject({
      check: 'no errors',
      reason: expect.stringMatching(reason),
    });
  });

  it('watches a file, opens a failure at the prompt, and stops on Ctrl-C', async () => {
    const term = startCapTutor(['lab', 'durable', '--watch'], home, { cols: 80, rows: 24, cwd: place.path });
    await term.waitForText('Edit durable.js');
    expect(term.screen()).toContain('Write a store for one server');
    term.send('\r');
    await term.waitForText('o open at the prompt');
    term.send('h');
    await term.waitForText('Hint 1 of 3');
    for (const hint of ['Hint 2 of 3', 'Hint 3 of 3']) {
      term.send('h');
      await term.waitForText(hint);
    }
    expect(term.screen()).toMatch(/✗ durable: not linearizable.*the power loss erased.*Hint 3 of 3/s);
    expect(term.screen()).not.toContain('Hint 2');
    term.send('s');
    await term.waitForText('Press s again');
    expect(term.screen()).not.toContain('function read');
    term.send('f');
    await term.waitUntil((screen) => /Press s again.*✗ durable/s.test(screen));
    term.send('o');
    // Until the prompt is drawn, the terminal itself would consume Ctrl-D.
    await term.waitUntil((screen) => /Ctrl-D leaves the prompt\.\nmine .*>/.test(screen));
    term.send('show\r');
    await term.waitForText('mine · 1 node · time');
    term.send('\u0004');
    place.writeFile('durable.js', 'function (');
    await term.waitForText('durable.js:1:10: SyntaxError');
    place.writeFile('durable.js', findLab('durable').solution);
    await term.waitUntil((screen) => /The last failure is gone.*random runs/s.test(screen));
    expect(term.screen()).not.toContain('✗');
    // A key that is pressed during grading does not count towards showing the solution.
    term.send('s');
    place.writeFile('durable.js', 'function (');
    await term.waitForText('durable.js:1:10: SyntaxError');
    term.send('s');
    await term.waitForText('Press s again');
    term.send('\u0003');
    expect((await term.waitForExit()).code).toBe(130);
  });
});

describe('--code', () => {
  it('works in hunt, on any number of threads, and in compare', () => {
    place.writeFile('store.js', findLab('quorum').starter);
    const found = run('hunt stale read --code store.js --jobs 1');
    expect(found).toMatchObject({ code: 1, stderr: '', stdout: expect.stringContaining('use mine') });
    expect(run('hunt stale read --code store.js --jobs 2')).toEqual(found);
    expect(run('hunt stale read --code store.js -o found.cap').stdout).toContain(
      'cap-tutor run found.cap --code store.js\n',
    );
    const compared = run('compare - --code store.js --systems mine,etcd', 'partition c\nset x 1\nread x@c\n');
    expect(compared).toMatchObject({ code: 0, stdout: expect.stringMatching(/read x@c .*stale/i) });
  });

  it('ends a hunt, and fails a run, with an error in the code', () => {
    const file = withSet('queueMicrotask(() => null.x);');
    expect(run(`hunt stale read --code ${file}`)).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('store.js:2: TypeError'),
    });
    expect(run(`run --code ${file} -`, 'set x 1; wait 1s')).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('a stopped: store.js:2'),
    });
  });

  it("keeps the code's output as text", () => {
    place.writeFile(
      'store.js',
      'function set() { console.log("\\u001b[2J{x:node}"); disk.set("\\u001b[1m", "\\u0007"); } const read = () => "\\u001b[31m";',
    );
    const { stdout, code } = run('run --code store.js -', 'set x 1; play; diagram; why more; read x; why; show; state');
    expect(code).toBe(0);
    expect(stdout).toContain('[2J{x:node}');
    for (const control of ['\u001b', '\u0007']) expect(stdout).not.toContain(control);
  });

  it('is the only way to load code', () => {
    place.writeFile('store.js', 'throw new Error("the file " + "ran");');
    for (const line of [
      'use mine',
      'use store.js',
      'use mine code=store.js',
      'use etcd code=store.js',
      'load store.js',
      'compare mine etcd',
    ]) {
      place.writeFile('script.cap', line);
      place.writeFile('lesson.md', `# A lesson\n\n## A scene\n\n\`\`\`cap\n${line}\n\`\`\`\n`);
      for (const args of ['run script.cap', 'export lesson.md -o out.md --force']) {
        const { code, stdout, stderr } = run(args);
        expect([line, args, code > 0]).toEqual([line, args, true]);
        expect(stdout + stderr).not.toContain('the file ran');
      }
    }
  });
});

it('offers every lab in a chapter', () => {
  const book = chapterFiles.map(({ text }) => text).join('');
  const offers = listLabs().map(({ name }) => `\`cap-tutor lab ${name}\``);
  expect(offers.filter((offer) => !book.includes(offer))).toEqual([]);
});

describe('cap-tutor lab NAME FILE...', () => {
  const submit = (name, source) => {
    mkdirSync(join(place.path, 'class'), { recursive: true });
    place.writeFile(`class/${name}.js`, source);
  };
  const withBody = (body) => `function read() {}\nfunction set() { ${body} }`;

  it('gives every file a result, whatever the others do, and records no pass', () => {
    submit('a-loop', withBody('for (;;) {}'));
    submit('b-memory', withBody('const kept = []; for (;;) kept.push(new Array(1e7).fill(0.5));'));
    submit('c-huge', withBody('"x".repeat(2 ** 28).split("");'));
    submit('d-syntax', 'function (');
    submit('e-right', findLab('durable').solution);
    const { stdout, code } = run('lab durable class missing.js --json');
    const results = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(results.map(({ passed, error, failure }) => (passed ? 'passed' : (failure?.check ?? typeof error)))).toEqual(
      [...['no errors', 'no errors', 'no errors'], ...['string', 'passed', 'string']],
    );
    expect([code, existsSync(home.stateFolder)]).toEqual([2, false]);
  });

  it('names what it skips in a folder, without running it or changing the exit code', () => {
    submit('ana', findLab('durable').starter);
    mkdirSync(join(place.path, 'class/late'));
    submit('late/ben', 'function (');
    for (const name of ['cy.js.txt', 'di.zip', ...Object.keys(findLab('durable').editorFiles)])
      place.writeFile(`class/${name}`, '\0');
    const { stdout, stderr, code } = run('lab durable class --json');
    expect([code, JSON.parse(stdout).file]).toEqual([1, join('class', 'ana.js')]);
    expect(stderr.match(/warning: skipped/g)).toHaveLength(3);
    expect(stderr).toContain(join('class', '*', '*.js'));
    expect(run('lab durable class/di.zip')).toMatchObject({ code: 2, stderr: expect.stringContaining('unpack it') });
  });

  it('treats a folder with one file as a class', () => {
    submit('ana', findLab('durable').starter);
    const { stdout, code } = run('lab durable class');
    expect(stdout).toMatch(/^class.ana\.js +failed +linearizable: .*\n\ndurable: 0 of 1 passed/m);
    expect(code).toBe(1);
    expect(run('lab durable class --watch').code).toBe(2);
  });

  it('tells a store that converges late from one that never does', () => {
    submit('ana', resendingEvery('gossip', 25_000));
    submit('ben', resendingEvery('gossip', 900_000));
    const { stdout } = run('lab gossip class');
    expect(stdout).toMatch(/^class.ana\.js +failed +too slow: .*converged after \d+ s/m);
    expect(stdout).toMatch(/^class.ben\.js +failed +(?! |too slow)/m);
  });
});
