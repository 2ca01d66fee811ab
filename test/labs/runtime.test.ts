import { runInNewContext } from 'node:vm';
import { afterAll, describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { loadCode } from '../../src/frontends/labs/load-code.ts';
import { registerLearnerSystem } from '../../src/systems/index.ts';
import { executeLine, formatReply } from '../harness/session-scripts.ts';
import { findLab } from './helpers.ts';

afterAll(() => registerLearnerSystem(undefined));

function open(source) {
  expect(loadCode({ file: 'store.js', source })).toBeUndefined();
  return openSession({ system: 'mine' });
}

const print = (session, line) => executeLine(session, line).map(formatReply).join('\n').replace(/\s+/g, ' ');
const resultOf = (session, line) => executeLine(session, line).at(-1).rows.at(-1);
/** The value of an expression inside `read`. */
const evaluate = (expression, prelude = '') =>
  resultOf(open(`${prelude}\nfunction set() {}\nasync function read() { return String(${expression}); }`), 'read x')
    .value;
/** The error with which a node stops, if `set` has this body. It begins on line 3. */
const defectOf = (body, prelude = '') =>
  executeLine(open(`${prelude}\nfunction read() {} function set() {\n${body}\n}`), 'set x 1; wait 10s').flatMap(
    ({ defects = [] }) => defects,
  )[0];

describe('the API', () => {
  it.each([
    ['[me, nodes, others, majority].join(" ")', 'a a,b,c b,c 2'],
    ['await ask(nodes, 1)', 'a1,b1,c1'.split(',')],
    ['(await ask(nodes, 1, majority)).length', '2'],
    ['(await ask([], 1)).length', '0'],
    ['(await ask("b", 1)) instanceof Array', 'true'],
    ['(disk.set("k", { n: [1] }), disk.get("k").n.push(2), disk.get("k").n + disk.keys())', '1k'],
    ['disk.get("missing")', 'undefined'],
    ['(await sleep(250), new Date().toISOString())', '2025-01-01T00:00:00.250Z'],
    ['await new Promise((resolve) => setTimeout(resolve, 5, "late"))', 'late'],
    ['await new Promise((resolve) => queueMicrotask(() => resolve("soon")))', 'soon'],
    ['structuredClone({ m: new Map([[1, [2]]]) }).m.get(1) instanceof Array', 'true'],
    ['structuredClone(new Set([new Date(5)])).values().next().value.getTime()', '5'],
    ['((a) => (a.push(a), (a = structuredClone(a))[0] === a))([])', 'true'],
    ['typeof process + typeof require + typeof performance', 'undefinedundefinedundefined'],
  ])('gives %s', (expression, expected) => {
    const value = evaluate(expression, 'function onMessage(message) { return me + message; }');
    expect(Array.isArray(expected) ? value.split(',').sort() : value).toEqual(expected);
  });

  it('accepts exports, reused names and every form of async function', () => {
    const prelude = `export const send = 1, nodes = 2; export { send as other };
      class Store { static async load() { return 3; } async get() { return this.n; } n = 4; }
      const object = { async get() { return 5; }, arrow: async (x) => ({ x }), async *each() { yield 7; } };
      let sum = 0; do sum++; while (sum < 8)`;
    const parts =
      'send, nodes, await Store.load(), await new Store().get(), await object.get(), (await object.arrow(6)).x';
    expect(evaluate(`[${parts}, (await object.each().next()).value, sum]`, prelude)).toBe('1,2,3,4,5,6,7,8');
  });

  it('keeps unflushed data through a crash, but not through a power loss', () => {
    const session = open(findLab('durable').starter);
    expect(resultOf(session, 'set x apple; crash a; restart; read x').value).toBe('apple');
    expect(resultOf(session, 'powerloss a; restart; read x').value).toBeNull();
  });

  it('gives each node and each start its own variables and random numbers', () => {
    const session = open(
      'let n = 0; globalThis.k ??= 0; const r = Math.random(); const set = () => { n++; globalThis.k++; }; const read = () => [n, globalThis.k, r].join();',
    );
    const values = ['set x 1; read x', 'read x@b', 'restart a; read x'].map((line) =>
      resultOf(session, line).value.split(','),
    );
    expect(values.map(([n, k]) => n + k)).toEqual(['11', '00', '00']);
    expect(new Set(values.map((value) => value[2])).size).toBe(3);
  });

  it('reports a refusal as a failure, and goes on', () => {
    const session = open('async function set() { await sleep(1); throw new Refused("no quorum"); } function read() {}');
    expect(resultOf(session, 'set x 1')).toMatchObject({ outcome: 'fail', error: 'no quorum' });
    expect(resultOf(session, 'read x').outcome).toBe('ok');
  });
});

describe('instrumented code', () => {
  const FAIL = 'async function fail() { throw "boom"; }';

  it.each([
    'async function f(value) { var value = value.trim(); return value; } return f(" a ")',
    'const f = async (value) => { var value; return value; }; return f(1)',
    'function f() { var g; function g() { return 1; } function g() { return 2; } return g(); } return f()',
    'async function f({ a }) {} return f(null).catch((error) => error.name)',
    'async function f(a, b = a + 1, ...c) { return [a, b, c, arguments.length, f.length, f.name]; } return [await f(1), await f(1, 5, 6, 7)]',
    'const f = async x => async (y = x, ...z) => [y, z]; return [f.name, f.length, await (await f(1))()]',
    'async function f(a = (1), /* ) */ b = async () => (2),)\n{ return a + await b(); } return f()',
    'return (async function again(n) { return n === 0 ? this : again.call(this + n, n - 1); }).call(0, 3)',
    'class A { async f() { return 1; } } class B extends A { async f() { return 1 + await super.f() + await this.#g(); } async #g() { return 3; } } return new B().f()',
    'class A { n = 4\n async ["f"]() { return this.n; }\n static async async() { return 5; } } return [await new A().f(), await A.async()]',
    'const async = "f", o = { async [async]() { return 1; }, async() { return 2; }, get g() { return 3; } }; return [await o.f(), o.async(), o.g]',
    'let n = 1\nasync () => {}\nnew Map([[n++, 1]])\nreturn n',
    'let n = 0; if (n === 0) while (n < 3) n++\nelse n = 9\ndo n++\nwhile (n < 5) return n',
    'const out = []; outer: for (let i = 0; i < 3; i++) for (const j in [0, 1]) { if (j > 0) continue outer; out.push(() => i); } return out.map((f) => f())',
    'function F() { return class { n = 1; }; } return [new new F()().n, new Map().size, typeof new F]',
    'return Promise.missing?.().promise',
    'try { throw 1, 2 } catch (error) { return error }',
    'try { for await (const x of [fail()]); } catch (error) { return error; }',
    'async function* g() { yield fail(); } async function* h() { yield* g(); } try { for await (const x of h()); } catch (error) { return error; }',
    'async function* g() { return fail(); } return g().next().catch((error) => error)',
    'try { await Object.freeze(Promise.resolve(1)); await Promise.resolve(fail()); } catch (error) { return error; }',
    'class P extends Promise {} try { await new P((_, reject) => reject(1)); } catch (error) { return error; }',
    'const out = []; const f = async (n) => { out.push(n); await 0; out.push(n); }; await Promise.all([f(1), Promise.resolve().then(() => out.push(0)), f(2)]); return out',
    'class L extends Array {} return [L.from([1]) instanceof L, new Date(0).constructor === Date, Promise.resolve().constructor === Promise]',
  ])('gives the result of plain evaluation: %s', async (body) => {
    const program = `${FAIL}\nasync function main() { ${body} }`;
    const plain = await runInNewContext(`'use strict'; ${program}; main()`);
    expect(evaluate('JSON.stringify(await main())', program)).toBe(String(JSON.stringify(plain)));
  });
});

describe('an error in the code', () => {
  const fail = 'async function fail() { await sleep(5); throw new Error("boom"); }';

  it.each([
    ['null.x', "3: TypeError: Cannot read properties of null (reading 'x')"],
    ['throw "oops"', '3: oops'],
    ['return fail()', '1: Error: boom'],
    ['fail()', '1: Error: boom'],
    ['others.forEach(async () => fail())', '1: Error: boom'],
    ['Promise.all([fail()])', '1: Error: boom'],
    ['fail().finally(() => {})', '1: Error: boom'],
    ['sleep(1).then(() => missing)', '3: ReferenceError: missing is not defined'],
    ['new Promise((_, reject) => reject(new Error("lost")))', '3: Error: lost'],
    ['Promise.resolve(fail())', '1: Error: boom'],
    ['(async function* () { throw new Error("lost"); })().next()', '3: Error: lost'],
    ['const P = Promise; P.reject(new Error("lost"))', '3: Error: lost'],
    ['class P extends Promise {} new P((_, reject) => reject(new Error("lost")))', '3: Error: lost'],
    ['setInterval(fail, 100)', '1: Error: boom'],
    ['send("z", 1)', '3: RangeError: there is no node "z"; the nodes are a, b, c'],
    ['ask(others, 1, 3)', '3: RangeError: ask cannot get 3 answers from 2 nodes'],
    [
      'disk.set("k", { seen: new Set() })',
      '3: TypeError: a Set in the field "seen" cannot be sent or stored; use a plain object or an array',
    ],
    ['Array.prototype.shared = 1', '3: TypeError: Cannot add property shared, object is not extensible'],
    ['new Array(1e9).fill(0)', '3: RangeError: an array of more than 5 million elements needs too much memory'],
    ['throw new Error("\\u001b[2J")', '3: Error: ·[2J'],
  ])('is reported with its line: %s', (body, expected) => {
    expect(defectOf(body, fail)).toBe(`a stopped: store.js:${expected}`);
  });

  it.skipIf(!('withResolvers' in Promise))('is reported for a promise of withResolvers', () => {
    expect(defectOf('Promise.withResolvers().reject(new Error("lost"))')).toBe('a stopped: store.js:3: Error: lost');
  });

  it('names the handler and the field of an answer that cannot be sent', () => {
    const session = open(`
      const vote = async () => true;
      function onMessage() { return { ok: vote() }; }
      function set() {}
      async function read() { await ask(others, 'vote'); }`);
    expect(executeLine(session, 'read x')[0].defects[0]).toContain(
      'a Promise in the field "ok", returned by onMessage, cannot be sent or stored; await it first',
    );
  });

  it('has no line if none is known', () => {
    const session = open('const entry = () => ({});\nfunction set() {}\nfunction read() { return entry(); }');
    expect(executeLine(session, 'read x')[0].defects[0]).toContain('store.js: TypeError: read must return');
  });

  it.each([
    ['function read() {\r\n  let x = ;\r\n}', 'Unexpected token in `let x = ;`; correct the file'],
    ['function read(key: string) {}', 'if this is TypeScript'],
    ['type Entry = {};', 'if this is TypeScript'],
    ['function read() {\n', 'Unexpected end of file'],
    ['const fs = require("fs");', 'store.js:1: ReferenceError: require is not defined; a solution is not a module'],
    ['module.exports = {};', 'a solution is not a module'],
    ['for await (const x of []);', 'only inside an async function'],
  ])('comes with advice: %j', (source, expected) => {
    expect(String(loadCode({ file: 'store.js', source }))).toContain(expected);
  });

  it.each([
    'fail().catch(() => {})',
    '(async () => { try { await fail(); } catch {} })()',
    'Promise.race([sleep(1), fail()])',
    'Promise.allSettled([fail(), fail()])',
    'Promise.all([fail(), fail()]).catch(() => {})',
    'new Promise((resolve, reject) => { resolve(); fail().then(resolve, reject); })',
    '(async () => { throw new Refused("nobody asked"); })()',
  ])('is none if it is handled: %s', (body) => {
    expect(defectOf(body, fail)).toBeUndefined();
  });

  it.each([
    ['while (true) try { for (;;); } catch {}', 'endless loop'],
    ['const again = () => { Promise.resolve().then(again); }; again()', 'endless loop'],
    ['for (;;) send(me, 1)', 'endless loop'],
    ['send(others, "all")', 'message storm'],
    ['send("b", "back")', 'message storm'],
  ])('stops code that runs away: %s', (body, cause) => {
    const onMessage = 'function onMessage(message, from) { send(message === "all" ? others : from, message); }';
    expect(defectOf(body, onMessage)).toMatch(new RegExp(`stopped: store.js:[13]: .*${cause}`));
  });

  it.each([
    ['function read() {\n  let x = ;\n}', 'store.js:2:11: SyntaxError: Unexpected token'],
    ['\nimport fs from "node:fs";', 'store.js:2: a solution cannot import modules or have a default export'],
    ['\n\nawait sleep(1);', 'store.js:3: SyntaxError: await is only valid'],
    ['\nmissing();', 'store.js:2: ReferenceError: missing is not defined'],
    ['function read() {}', 'store.js is not a store'],
  ])('keeps the file from loading: %j', (source, expected) => {
    expect(loadCode({ file: 'store.js', source }).what).toContain(expected);
  });
});

describe('the reference solution', () => {
  it('of causal applies a long chain of dependencies within the deadline', () => {
    const chain = Array.from({ length: 25 }, (_, i) => `set x a${i} @a; wait 10ms; set x b${i} @b; wait 10ms`).join(
      '; ',
    );
    expect(resultOf(open(findLab('causal').solution), `partition c; ${chain}; heal; wait 10s; read x@c`).value).toBe(
      'b24',
    );
  });

  it('of quorum agrees after concurrent writes', () => {
    const session = open(findLab('quorum').solution);
    executeLine(session, 'set x apple @a &; set x banana @b &; wait 1m');
    for (const node of 'abc') expect(resultOf(session, `read x@${node}`).value).toBe('banana');
  });
});

describe('the system mine', () => {
  const race = 'cas x none apple @a &; cas x none banana @c &; step 14';

  it('restores suspended functions on undo, and gives the same output again', () => {
    const session = open(findLab('paxos').solution);
    executeLine(session, race);
    const first = print(session, 'wait 1s; read x@b; show');
    executeLine(session, 'undo 2; crash b; wait 1s; undo 2');
    expect(print(session, 'wait 1s; read x@b; show')).toBe(first);
    const fresh = open(findLab('paxos').solution);
    executeLine(fresh, race);
    expect(print(fresh, 'wait 1s; read x@b; show')).toBe(first);
  });

  it('follows a write through a power loss', () => {
    const text = print(open(findLab('durable').starter), 'set x apple; powerloss a; restart; read x; why');
    expect(text).toContain('a had not flushed the write to disk before `powerloss a` (command 2)');
  });

  it('explains a missing write-back, and names the messages', () => {
    const session = open(findLab('abd').starter);
    executeLine(
      session,
      'slow disk a 5s; set x apple @a &; wait 1.2ms; partition a; wait 5ms; heal; partition c; read x@b; partition a; read x@c',
    );
    const text = print(session, 'why');
    expect(text).toContain('had already seen `set x apple @a` (command 2), which had not been acknowledged yet');
    expect(text).toContain('c went by the answers of b and c to `get x`');
  });

  it('claims nothing about the copies of a value that was written twice', () => {
    const text = print(open(findLab('durable').starter), 'set y apple; set x apple; powerloss a; restart; read x; why');
    expect(text).toContain('The read is stale');
    expect(text).not.toMatch(/is lost|had not received|had stored/);
  });

  it.each(['some', 'not some'])('cannot decide `expect %s write lost` for a value that no node shows', (words) => {
    const session = open(findLab('durable').starter);
    expect(resultOf(session, 'set x pear; set x apple; expect not some write lost').held).toBe(true);
    const result = resultOf(session, `powerloss a b c; restart; expect ${words} write lost`);
    expect(result).toMatchObject({ held: false, actual: expect.stringContaining('cannot be decided') });
  });

  it('folds periodic gossip', () => {
    const session = open(findLab('gossip').solution);
    executeLine(session, 'partition c; set x apple; heal; wait 1m');
    expect(print(session, 'play')).toContain('c caught up on `set x apple`');
    for (const command of ['play', 'diagram'])
      expect(formatReply(executeLine(session, command)[0]).split('\n').length).toBeLessThan(24);
  });

  it('has help and completion', () => {
    const session = open(findLab('counter').solution);
    expect(print(session, 'help mine')).toContain('Every node runs store.js');
    expect(session.complete('use mi', 6).candidates).toEqual(['mine']);
  });

  it('cannot be loaded by a command', () => {
    registerLearnerSystem(undefined);
    for (const line of ['use mine', 'use store.js'])
      expect(openSession().parse(line).what).toBe('only the command line can load your own code');
  });
});
