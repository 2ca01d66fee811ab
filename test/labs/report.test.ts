import { afterAll, describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { describeGrade, USUAL_LIMITS } from '../../src/frontends/labs/describe-lab.ts';
import { compileCode, loadCode } from '../../src/frontends/labs/load-code.ts';
import { parseClusterSetup } from '../../src/hunt/run-trials.ts';
import { StatementCache } from '../../src/hunt/trial.ts';
import { describeFailure } from '../../src/labs/grading/failure.ts';
import { gradeSolution } from '../../src/labs/grading/grade.ts';
import { LabRun } from '../../src/labs/grading/lab-run.ts';
import { formatMessage } from '../../src/labs/system/messages.ts';
import { registerLearnerSystem } from '../../src/systems/index.ts';
import { render } from '../../src/view/render.ts';
import { executeLine, formatReply } from '../harness/session-scripts.ts';
import { findLab, grade, resendingEvery } from './helpers.ts';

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

const GUESSES =
  /retried|put it on disk|own data|without waiting|unflushed data|never stored|had not received that write\.|operation took/;

/** The report of a script, in one line. Neither it, nor `why` or `play`, may guess. */
function report(name, source, script) {
  const failure = describeFailure(runScript(name, source, script));
  const lines = render(describeGrade(findLab(name), { passed: false, run: 0, failure }), {
    width: 80,
    colour: false,
    ascii: false,
  });
  const text = lines.join(' ').replace(/ +/g, ' ');
  const replay = print(`${failure.script.map(({ command }) => command).join('; ')}; why; why more; play`);
  expect(`${text} ${failure.explanation} ${replay}`).not.toMatch(GUESSES);
  return text;
}

/** A lab's solution, in which a function replaces the one of the same name. */
const withFunction = (name, code) =>
  `${findLab(name).solution.replace(/function \w+/.exec(code)[0], 'function unused')}\n${code}`;

describe('the changes on disk', () => {
  it('show a write that a power loss erased', () => {
    const text = report('durable', findLab('durable').starter, 'set x apple; powerloss a; restart; read x');
    expect(text).toContain(
      'a #2 ✗ x = "apple" #2: set x apple a #3 the power loss erased the change marked ✗, which was not flushed',
    );
  });

  it('say when a late message was sent', () => {
    const source = `
      async function add(key, n) { disk.set(key, n); send('a', { key, n }); await disk.flush(); }
      function onMessage({ key, n }) { disk.set(key, n); }
      function read(key) { return disk.get(key) ?? 0; }`;
    const text = report('counter', source, 'delay a b 200ms; add x 4 @b; powerloss b; wait 1s; read x @a; expect 0');
    expect(text).toContain('a #5 x = 4 from b: x n=4 (sent during #3)');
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
    expect(report('counter', source, 'add x 8 @b; wait 10s; read x@a')).toContain(
      'a c #3 x = 8 from b: x n=8 a c #3 x = 16 from b: x n=8',
    );
  });

  it('show a message that a node ignored', () => {
    const source = withFunction(
      'gossip',
      'function isNewer(entry, other) { return !other || entry.time > other.time; }',
    );
    const text = report('gossip', source, 'set x apple @a; set x banana @b; wait 10s; read x@a; read x@b');
    expect(text).toMatch(
      /a #2 x = \{value:"apple",time:1\} #2: set x apple .* a (c )?#4 no change by the message from b: gossip entries=\[\[x \{value=banana time=1\}/,
    );
  });

  it('show a write that its own node replaced with an older one', () => {
    const source = withFunction(
      'gossip',
      'let time = 0; function set(key, value) { disk.set(key, { value, time: ++time }); }',
    );
    const text = report(
      'gossip',
      source,
      'set x pear; set x plum; wait 1s; read x@b; set x apple @b; wait 10s; read x@a',
    );
    expect(text).toMatch(
      /b #6 x = \{value:"apple",time:1\} #6: set x apple b #7 x = \{value:"plum",time:2\} from [ac]: gossip entries=\[\[x \{value=plum time=2\}/,
    );
  });

  it('are the last few, and only the changed part of a long record', () => {
    const source = `function read() {}
      function set(key, value) { disk.set('state', { log: [...(disk.get('state')?.log ?? []), { key, value }], term: 1 }); }`;
    const text = report('durable', source, `${Array.from({ length: 70 }, (_, i) => `set x v${i}`).join('; ')}; read x`);
    expect(text).toContain('(6 of 70)');
    expect(text).toContain('`--full` shows them');
    expect(text).toContain('a #71 state.log[69] = {key:"x",value:"v69"} #71: set x v69');
  });
});

describe('the messages received', () => {
  const COUNTS_DUPLICATES = `const calls = new Map();
    const quorum = (body) => new Promise((resolve) => {
      const id = me + calls.size;
      calls.set(id, { replies: [], resolve });
      for (const ms of [1, 200]) setTimeout(() => send(nodes, { ...body, id }), ms);
    });
    function onMessage({ type, id, key, value }, from) {
      if (type === 'put') disk.set(key, value);
      if (type !== 'reply') return send(from, { type: 'reply', id, value: disk.get(key) ?? null });
      const call = calls.get(id);
      if (call.replies.push(value) === majority) call.resolve(call.replies.find(Boolean));
    }
    const set = (key, value) => quorum({ type: 'put', key, value });
    const read = (key) => quorum({ type: 'get', key });`;

  it("include the node's own, count equal ones, and end at the reply", () => {
    const text = report('quorum', COUNTS_DUPLICATES, 'partition c; set x apple; read x@c; wait 1s');
    expect(text).toContain('a #3 from a: put x apple a0 a #3 from a, b: reply a0 apple c #4');
    expect(text).toContain('c #4 from c (2 times): get x c0 c #4 from c (2 times): reply c0 value=none Changes');
  });

  it('show a local read, and retries do not hide the election', () => {
    const source = findLab('raft').solution.replace("submit(['read', key])", 'values.get(key)');
    const text = report('raft', source, 'wait 1s; partition a; set y one @a; set x apple @b; read x@a');
    expect(text).toContain('a #6 none');
    expect(text).toMatch(/a #2 vote = .* #4 vote = \{term:2/);
  });
});

describe('a message', () => {
  it.each([
    [{ type: 'vote', term: 2, lastIndex: 0 }, 'vote term=2 lastIndex=0'],
    [{ ok: true, result: null }, 'ok=true result=none'],
    [{ x: { a: 1 }, y: { a: 2 } }, 'x={a=1} y={a=2}'],
    [{ ballot: [3, 'a'], entries: [{ term: 1, id: 'q' }], seen: [] }, 'ballot=[3 a] entries=[{term=1 id=q}] seen=[]'],
    [{ n: '1', ok: 'true', text: 'a b', key: '' }, 'n="1" ok="true" text="a b" key=""'],
    [['put', 1, { n: 2 }], '[put 1 {n=2}]'],
    [{ '\u001b': 1 }, '·=1'],
    [false, 'false'],
    [{}, 'empty'],
  ])('%j is shown as %s', (message, text) => expect(formatMessage(JSON.stringify(message))).toBe(text));

  it('is cut with a notice if it is huge', () => {
    const source = "function read() {} function onMessage() {} const set = () => ask(me, { pad: 'z'.repeat(50000) });";
    expect(report('quorum', source, 'set x apple; read x')).toContain('z… (cut from 50,000 characters)');
  });
});

describe('the final disks', () => {
  const reportOf = (code) => report('quorum', `function read() {} function set() {} ${code}`, 'set x apple; read x');

  it('show where two logs differ, after the append that was wrongly accepted', () => {
    const source = findLab('raft').solution.replace('log[prevIndex].term !== request.prevTerm', 'false');
    const text = report(
      'raft',
      source,
      'wait 500ms; partition a; set y apple; set x banana @b; partition b; read x@c; partition c; read x@a',
    );
    expect(text).toMatch(/a #7 log\[2\] = \S+ \.length = 3 from c: append term=3 prevIndex=1 prevTerm=2/);
    expect(text).toMatch(/at the end: .* a log\[1\] = \{term:1\S+ b c log\[1\] = \{term:2\S+ a b c log\[2\]/);
  });

  it('are shown as empty if the nodes keep their state in memory', () => {
    const text = report('paxos', findLab('paxos').starter, 'cas x none apple; crash a b; restart; read x@b');
    expect(text).toContain('at the end: a b c empty');
  });

  it('lack what a power loss erased', () => {
    expect(report('durable', findLab('durable').starter, 'set x apple; powerloss a; restart; read x')).toContain(
      'at the end: a empty',
    );
  });

  it('keep the differences and the other records when a log is cut', () => {
    const text = reportOf(
      "disk.set('term', 1); disk.set('log', Array.from({ length: 90 }, (_, i) => (i === 40 ? me : i)));",
    );
    expect(text).toContain('(12 of 91 parts): a b c term = 1 a log[40] = "a" b log[40] = "b" c log[40] = "c"');
  });

  it.each([
    ['for (let i = 0; i < 2000; i++) disk.set(i, i);', '(12 of 2,000 parts)'],
    ["disk.set('x', 'z'.repeat(99994));", '(cut from 100,000 characters)'],
    ["disk.set('x', Array(20000).fill(1));", '(cut from 40,005 characters)'],
  ])('are cut with a notice after %s', (code, notice) => {
    const [, disks] = reportOf(code).split('On disk at the end');
    expect(disks).toContain(notice);
    expect(disks.length).toBeLessThan(500);
  });
});

describe('the reason', () => {
  it('names no source for a value that was written twice', () => {
    const source =
      "const read = () => (disk.get('x') === 'on' ? 'off' : 'on'); const set = (key, value) => disk.set(key, value);";
    const text = report('durable', source, 'set x on; set x off; set x on; set x off; read x');
    expect(text).toMatch(/wrote off and #6 read on, which no order of the operations allows/);
  });

  it('says that a counter returned 0', () => {
    const text = report('counter', 'const read = () => 0; function add() {}', 'add x 1; wait 10s; read x');
    expect(text).toMatch(/a returned 0, .* read x 0 /);
  });

  it('says what a `cas` cannot have found', () => {
    const source = 'function read() {} function set() {} const cas = () => true;';
    expect(report('raft', source, 'set x apple; cas x pear plum')).toContain(
      'returned true, although x cannot have been pear',
    );
  });

  it('says that both `cas` calls returned true', () => {
    const text = report('paxos', 'function read() {} const cas = () => true;', 'cas x none apple; cas x none banana');
    expect(text).toContain('Both `cas` calls (#2 and #3) returned true');
    expect(text).toMatch(/cas x none banana true .* a #2 none a #3 none No disk changed\./);
  });

  it('does not take a `cas` for a read, or its own timer for a fault', () => {
    const source = 'function read() {} async function cas() { await sleep(200); return false; }';
    expect(report('paxos', source, 'partition c; cas x none apple')).toContain(
      'The `cas` of apple (#3) returned false, although no other',
    );
    const slow = withFunction('paxos', 'async function read() { await sleep(200); }');
    expect(report('paxos', slow, 'cas x none apple; partition c; read x')).toContain(
      '(#2) returned true and #4 read none',
    );
  });

  it('names `Refused` if a refused write took effect', () => {
    const source =
      'const read = (key) => disk.get(key); function set(key, value) { disk.set(key, value); throw new Refused("no"); }';
    expect(report('durable', source, 'set x apple; read x')).toContain(
      '#3 read apple, although its write (#2) failed, as by `Refused`',
    );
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

describe("a client's background operation", () => {
  const FORGETFUL = 'function read() {} function set() {}';

  it.each([
    ['gossip', 'read-your-writes'],
    ['causal', 'causal-convergent'],
  ])("stays that client's in %s", (name, check) => {
    const { violation } = runScript(name, FORGETFUL, 'ann: set x apple @a &; wait 10ms; ann: read x @a');
    expect(violation).toMatchObject({ check, op: 4 });
  });

  it.each([
    ['another client', 'ann: set x apple @a &; wait 10ms; bob: read x @a'],
    ['the client at another node', 'ann: set x apple @a &; wait 10ms; ann: read x @b'],
    ['a read that overlaps it', 'ann: set x apple @a &; ann: read x @a'],
  ])('need not be seen by %s', (_, script) => {
    expect(runScript('gossip', FORGETFUL, script).violation).toBeUndefined();
  });
});

describe('late convergence', () => {
  it.each(['gossip', 'counter', 'causal'])('is measured in %s', (name) => {
    const script = `partition a; ${findLab(name).write} x 1 @b; heal; wait 10s; read x@a`;
    expect(report(name, resendingEvery(name, 12_500), script)).toMatch(
      /too slow .* converged after 13 s; the limit is 10 s/,
    );
    const never = report(name, resendingEvery(name, 90_000), script);
    expect(never).toContain('had not converged on the right value after 60 s either');
    expect(never).not.toContain('too slow');
  });

  it("is measured when a script's expectation fails", () => {
    // The script heals at 60 s, and the next resend is at 82.5 s.
    const { failure } = grade('causal', resendingEvery('causal', 41_250), 0);
    expect(failure).toMatchObject({
      check: 'expectation',
      longerWait: { converged: true, seconds: 23, limitSeconds: 10 },
    });
  });
});

it('keeps every fault and the failed operation in a folded script', () => {
  const script = 'set x a; set x b; crash a; restart; set x c; set x d; set x e; powerloss a; restart; read x';
  const failure = describeFailure(runScript('durable', findLab('durable').starter, script));
  const blocks = describeGrade(
    findLab('durable'),
    { passed: false, run: 0, failure },
    { ...USUAL_LIMITS, commands: 3 },
  );
  const text = render(blocks, { width: 80, colour: false, ascii: false }).join(' ').replace(/ +/g, ' ');
  expect(text).toContain(
    '3 commands without a fault 4 crash a 5 restart … 3 commands without a fault 9 powerloss a 10 restart 11 read x',
  );
});

describe('the last failure', () => {
  function regrade(name, source) {
    const { failure } = grade(name, findLab(name).starter);
    const events = [];
    const plan = {
      seed: 1,
      hasScripts: true,
      runs: [],
      lastFailure: failure,
      onLastFailureGone: () => events.push('gone'),
    };
    const result = gradeSolution(findLab(name), compileCode({ file: 'store.js', source }), plan);
    return [...events, result.passed ? 'passed' : result.isRepeat ? 'repeated' : 'failed'];
  }

  it.each([
    ['abd', 'repeated'],
    ['gossip', 'failed'],
  ])('of %s is gone only if its script passes', (name, withStarter) => {
    expect(regrade(name, findLab(name).starter)).toEqual([withStarter]);
    expect(regrade(name, findLab(name).solution)).toEqual(['gone', 'passed']);
  });
});

describe('console.log', () => {
  const source = `console.log('up');
    function read() {}
    function set(key, value) { for (let i = 0; i < value.length; i++) console.log(i, '\\u001b[2J'); disk.set('\\u001b', '\\u009b'); }`;

  it('is in the report, as text', () => {
    expect(report('durable', source, 'set x v; read x')).toContain(
      'a #2 · = "·" #2: set x v On disk at the end: a · = "·" console.log: a #1 up a #2 0 ·[2J',
    );
    expect(report('durable', source, 'set x cranberry; read x')).toContain('console.log (the last 6 of 10): a #2 3');
  });

  it('is printed whole by `log`, also from before a crash, and a flood is cut with a notice', () => {
    loadCode({ file: 'store.js', source });
    expect(print('set x ab; crash a; restart; log a')).toMatch(/a up a #1 0 ·\[2J a #1 1 ·\[2J a #3 up\s*$/);
    expect(print(`set x ${'v'.repeat(200)}; `.repeat(6).concat('log'))).toContain(
      'the last 1000 of 1203 lines; last=1203 shows them all',
    );
  });

  it('is in the diagram, which shows the end of an `ask` once', () => {
    loadCode({
      file: 'store.js',
      source: withFunction('abd', 'async function read(key) { console.log("hi"); await newest(key); }'),
    });
    const text = print('read x; diagram');
    expect(text).toContain('a logged `hi`');
    expect(text.match(/responses it needs|had the answers/g)).toHaveLength(1);
  });
});
