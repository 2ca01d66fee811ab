import { expect, it } from 'vitest';
import { findModel } from '../../src/checkers/index.ts';
import { checkSessionHistorySync } from '../../src/commands/check/session-history.ts';
import { formatJsonRow } from '../../src/frontends/run/jsonl.ts';
import { formatEdnHistory, formatJsonHistory } from '../../src/history/serialize.ts';
import { check } from '../../src/library/index.ts';
import { executeVerbatim, openSeededSession } from '../harness/session-scripts.ts';
import { runJobToCompletion } from '../harness/transcripts.ts';

// A SQL script has one verdict, in its own `check`, in its rows and in both exports.

const LEVELS = ['strict-serializable', 'serializable', 'snapshot-isolation', 'read-committed', 'read-uncommitted'];

function run(script) {
  const session = openSeededSession('rdbms', 1);
  const replies = executeVerbatim(session, script);
  const own = LEVELS.map((level) => checkSessionHistorySync(session.state, { model: findModel(level) }).valid);
  const json = formatJsonHistory(session.operations(), () => 'a').join('\n');
  const edn = formatEdnHistory(session.operations()).join('\n');
  const rows = [...replies, runJobToCompletion(session.close())].flatMap((reply) => reply.rows);
  return { own, json, edn, rows: rows.map((row) => formatJsonRow(row, undefined)).join('\n') };
}

const UNTRACKED_CAS =
  'use rdbms isolation=serializable; set x 0; set y 0; ana: begin; ana: read y; bo: begin; bo: cas x none 5; ' +
  'ana: delete x; ana: commit; bo: set y 1; bo: commit';
const RECREATED_ROW = 'set x 0; begin; read x; ben: delete x; add x 2; commit; read x';
const FAILOVER = 'use postgresql; begin; read y; commit; partition a; set x 1 @a; promote b';
const LAGGING = 'use postgresql; begin; set x 5; commit; settle; partition c; set x 7';
const COUNTED = 'use mysql a b c; begin; add x 1; commit; settle; partition c; add x 1';
const UNANSWERED = 'bo: read y; delay a -> bo 5s; bo: add x 1 timeout=1s';

it.each([
  // A delete of no row.
  ['use rdbms isolation=repeatable-read; begin; read x; ben: set x 1; delete x; commit; read x', LEVELS[0]],
  ['use mysql; begin; delete x; ben: set y 1; commit; read x', LEVELS[0]],
  ['set x 1; begin; delete x; commit; read x', LEVELS[0]],
  [`${FAILOVER}; delete x @b`, 'serializable'],
  // An unsent commit or rollback.
  ['use postgresql a b; set x 1; begin; commit @b & set x 2; rollback; read x', LEVELS[0]],
  ['use mysql a b; set x 1; begin; rollback @b & commit @b & set x 2; rollback; read x', LEVELS[0]],
  ['use mysql a b; set x 1; begin; set x 2; commit @b & begin; rollback; read x', LEVELS[0]],
  // A failed comparison.
  [UNTRACKED_CAS, 'snapshot-isolation'],
  ['set x 0; begin; cas x none 5; set y 1; commit; read y', LEVELS[0]],
  ['set x 0; begin; cas x 1 2; set x 1; cas x 0 2; commit; cas x 0 2', LEVELS[0]],
  ['set x 0; begin; read x; ben: set x 1; cas x 0 2; commit', 'read-committed'],
  ['set x 0; begin; read x; ben: set x 1; cas x 0 2; rollback', LEVELS[0]],
  [`${FAILOVER}; cas x 1 2 @b`, 'serializable'],
  [`${FAILOVER}; begin @b; cas x 1 2; rollback`, LEVELS[0]],
  // The setup comes first.
  [
    'set x 1; set y 1; p: begin; q: begin; p: read y; q: read x; p: set x 0; q: set y 0; p: commit; q: commit',
    LEVELS[2],
  ],
  ['set x 5; set y 5; p: begin; p: read x; begin; set x 6; set y 4; commit; p: read y; p: commit', 'read-committed'],
  [
    'add n 1; set x 1; set y 1; p: begin; q: begin; p: read y; q: read x; p: delete x; q: set y 0; p: commit; q: commit',
    LEVELS[2],
  ],
  // A lost update that no later read shows.
  ['set x 1; begin; read x; ben: set x 2; set x 7; commit', 'read-committed'],
  ['use mysql; set x 1; begin; read x; ben: delete x; set x 7; commit', 'read-committed'],
  ['set x 1; begin; read x; ben: set x 2; set x 7; rollback', LEVELS[0]],
  ['set x 1; begin; read x; ben: set x 2; ben: set x 1; set x 7; commit', LEVELS[0]],
  // Text that looks like a list or an empty cell.
  ['use mysql; begin; set name "Doe, Jane"; commit; read name; cas name "Doe, Jane" 1', LEVELS[0]],
  ['begin; set x "[1]"; set y ""; commit; read x; read y', LEVELS[0]],
  ['use mysql isolation=read-uncommitted; begin; set x "a,b"; ben: read x; rollback', 'read-uncommitted'],
  // 0, no value, and other spellings of a count.
  [RECREATED_ROW, 'serializable'],
  ['set x 0; begin; add x 2; commit; read x', LEVELS[0]],
  ['read n; set n 0; begin; add n 1; commit', LEVELS[0]],
  ['set n 1; begin; add n -1; read n; delete n; read n; add n 1; commit', LEVELS[0]],
  ['set n 05; begin; cas n 5 6; add n 1; commit', LEVELS[0]],
  ['use mysql; set n 2e3; begin; add n 1; commit', LEVELS[0]],
  ['use postgresql; set n 0; begin; add n 1; commit; partition you; read n timeout=1s', LEVELS[0]],
  ['use postgresql; set n 0; begin; add n 1; commit; partition you; read n &', LEVELS[0]],
  // An increment with an unknown outcome excuses only the reads that may have seen it.
  [`${LAGGING}; read x@c; ${UNANSWERED}`, 'serializable'],
  [`${LAGGING}; read x@c; bo: read y; delay a -> bo 5s; bo: add x -2 timeout=1s`, 'serializable'],
  [`${LAGGING}; ${UNANSWERED}; read x@c`, 'serializable'],
  [`${LAGGING}; ${UNANSWERED}; read x; add x 1; cas x 7 0`, LEVELS[0]],
  [`${LAGGING}; ${UNANSWERED}; bo: add x -3 timeout=1s; read x`, LEVELS[0]],
  [`${LAGGING}; delete x; ${UNANSWERED}; read x`, LEVELS[0]],
  // Such an increment cannot have found a count that was overwritten before it began.
  [`${COUNTED}; ${UNANSWERED}; read x@c`, 'serializable'],
  [`${COUNTED}; ${UNANSWERED}; read x@a`, LEVELS[0]],
  [`${COUNTED}; ${UNANSWERED}; read x@a; cas x 2 0`, LEVELS[0]],
  [`${COUNTED}; ${UNANSWERED}; cas x 2 0; read x@c`, 'serializable'],
  // It leaves 0, and never no value.
  [`use mysql a b c; begin; read y; commit; partition c; set x -1; ${UNANSWERED}; read x@a`, LEVELS[0]],
  [`use mysql a b c; begin; read y; commit; partition c; set x -1; ${UNANSWERED}; read x@c`, 'serializable'],
])('%s is at most %s', (script, strongest) => {
  const { own, json, edn, rows } = run(script);
  const expected = LEVELS.map((_, i) => i >= LEVELS.indexOf(strongest));
  expect(own).toEqual(expected);
  // Rows do not say what an increment has left.
  for (const text of script.includes('add ') ? [json, edn] : [json, edn, rows])
    expect(check(text, { models: LEVELS }).models.map(({ valid }) => valid)).toEqual(expected);
});

it.each([
  [UNTRACKED_CAS, ['x', 'y'], '#4 found that x was not nil'],
  [RECREATED_ROW, ['x'], '#1 wrote 0 to x; #2 found 0 in x; #3 wrote nil to x'],
])('explains a violation by its constraints, and counts only real keys: %s', (script, keys, facts) => {
  const report = check(run(script).edn);
  expect(report.keys).toEqual(keys);
  expect(report.models[0].reason).toBe(`no-order: no permitted order explains the results of #1, #2, #3, #4; ${facts}`);
});

it('keeps the verdict of a long history that has one failed comparison', () => {
  const round = (i) => `ana: begin; bo: begin; ana: set x ${i + 1}; bo: read x; ana: commit; bo: commit`;
  const rounds = Array.from({ length: 30 }, (_, i) => round(i));
  expect(run(['set x 0; cas x none 1', ...rounds].join('; ')).own).toEqual(LEVELS.map(() => true));
});

it('says what it has assumed of an unknown increment, and cites it', () => {
  const [{ reason, witness }] = check(run(`${COUNTED}; ${UNANSWERED}; read x@a; read x@c`).edn).models;
  expect(reason).toMatch(/^G-single-realtime: .*; this assumes one possible outcome of the unknown increments/);
  expect(witness.map(({ id }) => id)).toContain(4);
});

it('proves a long history valid, with many unknown increments', () => {
  const round = (i) => `${UNANSWERED.replaceAll('bo', `bo${i}`)}; add x 1; read x`;
  const rounds = Array.from({ length: 12 }, (_, i) => round(i));
  expect(run([COUNTED, ...rounds].join('; ')).own).toEqual(LEVELS.map(() => true));
});

it('is undecided if the unknown increments have too many sums, unless another read shows a violation', () => {
  const add = (i) => UNANSWERED.replaceAll('bo', `bo${i}`).replace('x 1', `x ${2 ** i}`);
  const script = [COUNTED, 'set z 1', ...Array.from({ length: 9 }, (_, i) => add(i)), 'read x@a'].join('; ');
  expect(check(run(script).json).models).toMatchObject([
    { valid: 'unknown', reason: expect.stringMatching(/too many/) },
  ]);
  expect(check(run(`${script}; read z@c`).json).valid).toBe(false);
});

it.each([
  'set x 9007199254740992; add x 1; set x 9007199254740993; read x',
  'set x 9007199254740993; add x -5; read x',
  'set x -9007199254740992; begin; add x -1; read x; commit',
  `set x 9007199254740992; ${UNANSWERED}; read x`,
])('is undecided about a sum that is not exact, unless another read shows a violation: %s', (statements) => {
  const script = `use mysql a b c; begin; read y; commit; partition c; set z 1; ${statements}`;
  const { own, json, edn } = run(script);
  expect(own).toEqual(LEVELS.map(() => 'undecided'));
  for (const text of [json, edn])
    expect(check(text).models).toMatchObject([{ valid: 'unknown', reason: expect.stringContaining('below 2^53') }]);
  expect(run(`${script}; read z@c`).own[0]).toBe(false);
});

it.each(['0.1', '19.99', '1.5'])('decides a history that adds to the fraction %s', (fraction) => {
  const script = `use mysql a b c; begin; set x ${fraction}; commit; settle; partition c; add x 1; add x 2`;
  for (const [node, isValid] of Object.entries({ a: true, c: false })) {
    const { own, json, edn } = run(`${script}; read x@${node}`);
    expect([own[0], check(json).valid, check(edn).valid]).toEqual([isValid, isValid, isValid]);
  }
});

it('compares large integers exactly if nothing is added to them', () => {
  const script = 'use mysql a b c; begin; set x 9007199254740992; commit; settle; partition c; set x 9007199254740993';
  expect(['a', 'c'].map((node) => check(run(`${script}; read x@${node}`).json).valid)).toEqual([true, false]);
});
