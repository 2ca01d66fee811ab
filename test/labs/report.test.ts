import { afterAll, describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { describeGrade } from '../../src/frontends/labs/describe-lab.ts';
import { loadCode } from '../../src/frontends/labs/load-code.ts';
import { parseClusterSetup } from '../../src/hunt/run-trials.ts';
import { StatementCache } from '../../src/hunt/trial.ts';
import { describeFailure } from '../../src/labs/grading/failure.ts';
import { LabRun } from '../../src/labs/grading/lab-run.ts';
import { registerLearnerSystem } from '../../src/systems/index.ts';
import { render } from '../../src/view/render.ts';
import { executeLine, formatReply } from '../harness/session-scripts.ts';
import { findLab } from './helpers.ts';

afterAll(() => registerLearnerSystem(undefined));

function runScript(name, source, script) {
  expect(loadCode({ file: 'store.js', source })).toBeUndefined();
  const lab = findLab(name);
  const statements = new StatementCache(openSession(), 'mine');
  const run = new LabRun(lab, statements, parseClusterSetup(statements, `mine ${lab.nodes.join(' ')}`));
  for (const line of script.split('; ')) run.execute(line);
  expect(run.rejected).toBeUndefined();
  run.finish();
  return run;
}

const print = (line) =>
  executeLine(openSession({ system: 'mine' }), line)
    .map(formatReply)
    .join('\n')
    .replace(/\s+/g, ' ');

const GUESSES = /retried|put it on disk|own data|without waiting|unflushed data|never stored|had not received that write\.|operation took/;

/** The report of a script, in one line. Neither it, nor `why` or `play`, may guess. */
function report(name, source, script) {
  const failure = describeFailure(runScript(name, source, script));
  const lines = render(describeGrade(findLab(name), { passed: false, run: 0, failure }), { width: 100, color: false, ascii: false });
  const text = lines.join(' ').replace(/ +/g, ' ');
  const replay = print(`${failure.script.map(({ command }) => command).join('; ')}; why; why more; play`);
  expect(`${text} ${failure.explanation} ${replay}`).not.toMatch(GUESSES);
  return text;
}

/** A lab's solution, in which a function replaces the one of the same name. */
const withFunction = (name, code) => `${findLab(name).solution.replace(/function \w+/.exec(code)[0], 'function unused')}\n${code}`;

describe('the changes on disk', () => {
  it('show a write that a power loss erased', () => {
    const text = report('durable', findLab('durable').starter, 'set x apple; powerloss a; restart; read x');
    expect(text).toContain('a #2 x = "apple" #2: set x apple a #3 the power loss erased that change, which was not flushed');
  });

  it('show a lost update, and blame no flush', () => {
    const source = withFunction(
      'counter',
      `async function add(key, n) {
        const mine = disk.get(key)?.[me] ?? 0;
        await disk.flush();
        disk.set(key, { ...disk.get(key), [me]: mine + n });
        await disk.flush();
      }`,
    );
    const text = report('counter', source, 'add x 16 &; add x 2; step 3; wait 10s; read x');
    expect(text).toContain('x = {a:16} #2: add x 16 a #3 x = {a:2} #3: add x 2');
    expect(text).not.toContain('flush');
  });

  it('show which node sent an add twice', () => {
    const source = `const read = (key) => disk.get(key);
      const onMessage = ({ key, n }) => disk.set(key, (disk.get(key) ?? 0) + n);
      function add(key, n) { onMessage({ key, n }); for (const ms of [1, 500]) setTimeout(() => send(others, { key, n }), ms); }`;
    expect(report('counter', source, 'add x 8 @b; wait 10s; read x@a')).toContain('x = 8 from b: x 8 a #3 x = 16 from b: x 8');
  });

  it('show a message that a node ignored', () => {
    const source = withFunction('gossip', 'function isNewer(entry, other) { return !other || entry.time > other.time; }');
    const text = report('gossip', source, 'set x apple @a; set x banana @b; wait 10s; read x@a; read x@b');
    expect(text).toContain('a #2 x = {value:"apple",time:1} #2: set x apple a #4 no change by the message from b: gossip x banana 1');
  });

  it('show a write that its own node replaced with an older one', () => {
    const source = withFunction('gossip', 'let time = 0; function set(key, value) { disk.set(key, { value, time: ++time }); }');
    const text = report('gossip', source, 'set x pear; set x plum; wait 1s; read x@b; set x apple @b; wait 10s; read x@a');
    expect(text).toMatch(/b #6 x = \{value:"apple",time:1\} #6: set x apple b #7 x = \{value:"plum",time:2\} from [ac]: gossip x plum 2/);
  });

  it('are the last few, and only the changed part of a long record', () => {
    const source = `function read() {}
      function set(key, value) { disk.set('state', { log: [...(disk.get('state')?.log ?? []), { key, value }], term: 1 }); }`;
    const text = report('durable', source, `${Array.from({ length: 70 }, (_, i) => `set x v${i}`).join('; ')}; read x`);
    expect(text).toContain('(4 of 70)');
    expect(text).toContain('a #71 state.log[69] = {key:"x",value:"v69"} #71: set x v69');
  });
});

describe('the reason', () => {
  it('says that both `cas` calls returned true', () => {
    const text = report('paxos', 'function read() {} const cas = () => true;', 'cas x none apple; cas x none banana');
    expect(text).toContain('Both `cas` calls (#2 and #3) returned true');
    expect(text).toContain('cas x none banana true No disk changed.');
  });

  it('does not take a `cas` for a read, or its own timer for a fault', () => {
    const source = 'function read() {} async function cas() { await sleep(200); return false; }';
    expect(report('paxos', source, 'partition c; cas x none apple')).toContain('The `cas` of apple (#3) returned false, although no other');
    const slow = withFunction('paxos', 'async function read() { await sleep(200); }');
    expect(report('paxos', slow, 'cas x none apple; partition c; read x')).toContain('(#2) returned true and #4 read none');
  });

  it('names `Refused` if a refused write took effect', () => {
    const source = 'const read = (key) => disk.get(key); function set(key, value) { disk.set(key, value); throw new Refused("no"); }';
    expect(report('durable', source, 'set x apple; read x')).toContain('#3 read apple, although its write (#2) failed, as by `Refused`');
  });

  it('names the values if a replaced one returns, unless it was written again', () => {
    const source = `const read = (key) => disk.get(key);
      async function set(key, value) {
        disk.set(key, value);
        if (value !== 'apple') return;
        await sleep(2000);
        disk.set(key, value);
      }`;
    const script = 'set x apple; read x; set x banana; wait 2s';
    expect(report('backup', source, `${script}; read x`)).toContain(
      '#6 read apple, although #4 had replaced it with banana after #3 read it',
    );
    expect(runScript('backup', source, `${script}; set x apple; read x`).violation).toBeUndefined();
  });
});

describe('console.log', () => {
  const source = `console.log('up');
    function read() {}
    function set(key, value) { for (let i = 0; i < value.length; i++) console.log(i, '\\u001b[2J'); disk.set('\\u001b', '\\u009b'); }`;

  it('is in the report, as text', () => {
    expect(report('durable', source, 'set x v; read x')).toContain('a #2 · = "·" #2: set x v console.log: a #1 up a #2 0 ·[2J');
    expect(report('durable', source, 'set x cranberry; read x')).toContain('console.log (the last 6 of 10): a #2 3');
  });

  it('is in the diagram, which shows the end of an `ask` once', () => {
    loadCode({ file: 'store.js', source: withFunction('abd', 'async function read(key) { console.log("hi"); await newest(key); }') });
    const text = print('read x; diagram');
    expect(text).toContain('a logged `hi`');
    expect(text.match(/responses it needs|had the answers/g)).toHaveLength(1);
  });
});
