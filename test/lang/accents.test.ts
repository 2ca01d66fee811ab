import { expect, it } from 'vitest';
import { check, cluster } from '../../src/library/index.ts';

const COMPOSED = 'caf\u00e9';
const DECOMPOSED = 'cafe\u0301';

it.each([
  ['etcd', `expect ${DECOMPOSED}`],
  ['etcd', `expect x@a = ${DECOMPOSED}`],
  ['dynamo', `expect siblings ${DECOMPOSED}`],
])('on %s, %s explains an accent in another form', async (system, line) => {
  const session = await cluster(system);
  session.run(`set x ${COMPOSED}; read x`);
  expect(() => session.run(line)).toThrow('cafe\\u0301 and caf\\u00e9 look alike');
});

it('a different value gets no hint about accents', async () => {
  const session = await cluster();
  expect(() => session.run(`set x ${COMPOSED}; read x; expect cafe`)).toThrow(/^(?!.*look alike).*expected cafe/s);
});

const notesOf = (...operations: readonly (readonly [key: string, value: string])[]): readonly string[] =>
  check(operations.map(([key, value], i) => ({ process: 0, f: 'write', key, value, call: 2 * i, return: 2 * i + 1 })))
    .notes;

it('check notes keys or values that differ only in the form of an accent', () => {
  const note = [expect.stringContaining('"caf\\u00e9" and "cafe\\u0301" look alike')];
  expect(notesOf([COMPOSED, 'a'], [DECOMPOSED, 'b'])).toEqual(note);
  expect(notesOf(['x', DECOMPOSED], ['x', COMPOSED])).toEqual(note);
  expect(notesOf(['x', 'a\u0323\u0302'], ['x', '\u1ea1\u0302'])).toHaveLength(1);
  expect(notesOf([DECOMPOSED, 'a'], [DECOMPOSED, '\u00e9'])).toEqual([]);
});
