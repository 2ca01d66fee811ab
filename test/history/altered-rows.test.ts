import { expect, it } from 'vitest';
import { formatJsonRow } from '../../src/frontends/run/jsonl.ts';
import { check } from '../../src/library/index.ts';
import { executeVerbatim, openSeededSession } from '../harness/session-scripts.ts';
import { runJobToCompletion } from '../harness/transcripts.ts';

// The rows of a run get the script's verdict, or none, whatever the script took back and whichever tool rewrote them.

function rowsOf(script) {
  const session = openSeededSession('etcd', 1);
  const replies = [...executeVerbatim(session, script), runJobToCompletion(session.close())];
  return replies.flatMap(({ rows }) => rows).map((row) => JSON.parse(formatJsonRow(row, undefined)));
}

const checkRows = (rows) => check(rows.map((row) => JSON.stringify(row)).join('\n'));
const withLast = (rows, fields) => rows.with(-1, { ...rows.at(-1), ...fields });

/** Gives every row every field, as a table does. */
function fillCells(rows, empty) {
  const cells = Object.fromEntries(rows.flatMap(Object.keys).map((field) => [field, empty]));
  return rows.map((row) => ({ ...cells, ...row }));
}

const STALE_READ = 'use etcd; set x 1; partition c; set x 2; wait 1s; read x@c level=serializable';
const LOST_WRITE = 'use postgresql; partition a; set x 1 @a; promote b; cas x 1 2 @b';

it.each([
  [`${STALE_READ}; rewind 500ms`, true, 2],
  [`${STALE_READ}; rewind 500ms; wait 2s; rewind 2s`, true, 2],
  [`${STALE_READ}; wait 2s; rewind 2s`, false, 3],
  [`${STALE_READ}; rewind 500ms; undo`, false, 3],
  [`${STALE_READ}; rewind 500ms; undo; redo`, true, 2],
  [`${STALE_READ}; rewind 0ms`, true, 0],
  ['use etcd; set x 1 ttl=2s; wait 5s; read x; rewind 1s', true, 1],
])('applies a rewind that no operation follows: %s', (script, valid, operations) => {
  expect(checkRows(rowsOf(script))).toMatchObject({ valid, operations });
});

it('does not take an unsent commit to have ended its transaction', () => {
  const rows = rowsOf(
    'use mysql; set x 0; ana: begin; ana: set x 1; bo: begin; bo: set y 1; bo: set x 2 & bo: commit; ' +
      'wait 60s; bo: begin; ana: commit; read y',
  );
  expect(checkRows(rows).valid).toBe(true);
  expect(checkRows(withLast(rows, { value: null })).valid).toBe(false);
  const flattened = rows.map((row) => (row.history?.commits ? { ...row, history: null, 'history.commits': 1 } : row));
  expect(checkRows(flattened).valid).toBe(true);
  for (const history of ["{'commits': True}", '{"commits":true}', '@{commits=True}']) {
    const asText = rows.map((row) => (row.history?.commits ? { ...row, history } : row));
    expect(checkRows(asText).valid).toBe(true);
    expect(checkRows(withLast(asText, { value: null })).valid).toBe(false);
  }
  expect(checkRows(rowsOf('use postgresql; begin; set x 1 & commit; wait 1s; commit; read x')).valid).toBe(true);
});

it('does not say that a begin has committed a transaction which was aborted meanwhile', () => {
  const rows = rowsOf('use mysql; begin; set x 1; crash a; restart a; wait 2s; set y 1 & begin; ben: read x');
  expect(rows.filter(({ history }) => history !== undefined)).toEqual([]);
});

it('is undecided about a failed `cas x none` in the rows of 1.2.5', () => {
  const rowsWith = (cas) =>
    rowsOf(`use postgresql; partition a; promote b; set x 1 @a timeout=0.06ms; wait 1s; ${cas} @a; read x@b`);
  const asReleased = (rows) => rows.map(({ history, ...row }) => row);
  const rows = rowsWith('cas x none 2');
  expect(checkRows(rows).valid).toBe(false);
  expect(checkRows(asReleased(rows).map((row) => ({ ...row, 'history.expected': null }))).valid).toBe(false);
  expect(checkRows(asReleased(rows)).models).toMatchObject([
    { valid: 'unknown', reason: expect.stringMatching(/line 6.*run the script again/) },
  ]);
  expect(checkRows(asReleased(rowsWith('cas x 7 2'))).valid).toBe(true);
});

it.each([
  ['use postgresql; partition a; set y 10 @a; promote b; delete y @b', false],
  ['use rdbms isolation=repeatable-read; begin; read x; ben: set x 1; delete x; commit; read x', true],
  ['use postgresql; set y 10; delete y; delete y; read y', true],
  ['use postgresql a b; set x 0; begin; set x 1; commit @b; commit; read x', true],
  ['use postgresql a b; set x 0; begin; set x 1; commit @b; ben: read x', true],
])('keeps the verdict in the rows of 1.2.7, which mark no empty delete or unsent commit: %s', (script, valid) => {
  const rows = rowsOf(script);
  expect(rows.some(({ history }) => history !== undefined)).toBe(true);
  expect(checkRows(rows).valid).toBe(valid);
  expect(checkRows(rows.map(({ history, ...row }) => row)).valid).toBe(valid);
});

it.each(['commit', 'rollback'])('is undecided if the client left the transaction after an unsent %s', (verb) => {
  const rows = rowsOf(`use mysql a b; set x 0; begin; set x 1; ${verb} @b; begin; rollback; read x`);
  expect(checkRows(rows).valid).toBe(true);
  expect(checkRows(rows.map(({ history, ...row }) => row)).models).toMatchObject([
    { valid: 'unknown', reason: expect.stringMatching(/line 5 was never sent.*run the script again/) },
  ]);
});

it('still finds a violation that precedes an unsent commit', () => {
  const rows = rowsOf('use mysql a b; partition b; set x 0; read x@b; begin; set x 1; commit @b; begin; rollback');
  expect(checkRows(rows.map(({ history, ...row }) => row)).valid).toBe(false);
});

it.each([
  ['use riak; set x 1; settle; set x 2; read x', "['1', '2']"],
  ['use riak; set x 1; settle; set x 2; read x', '1,2'],
  ['use kafka; append s p; read s', 'System.Object[]'],
  ['use etcd; set x 1; read y', ''],
])('refuses a value that has become text: %s, %j', (script, value) => {
  expect(() => checkRows(withLast(rowsOf(script), { value }))).toThrow('found text that no row wrote');
});

it.each(['set x "[a, b]"; read x', 'set x ""; read x; cas x "" 1', 'cas x "a,b" 1'])(
  'accepts such text if the script had it: %s',
  (script) => expect(checkRows(rowsOf(script)).valid).toBe(true),
);

it.each([0, 'False'])("is undecided if a read's history may be false or another tool's: %j", (history) => {
  expect(checkRows(withLast(rowsOf(STALE_READ), { history })).models).toMatchObject([
    { valid: 'unknown', reason: expect.stringContaining('line 6 is not checked') },
  ]);
});

it.each([
  { history: { value: '2' } },
  { history: { value: 2 } },
  { history: { key: 'run-17' } },
  { 'history.value': '2' },
])("does not let another tool's field replace a read: %j", (fields) => {
  const notes = [expect.stringContaining('"history" is ignored')];
  expect(checkRows(withLast(rowsOf(STALE_READ), fields))).toMatchObject({ valid: false, notes });
  expect(checkRows(withLast(rowsOf('set x 1; read x'), fields))).toMatchObject({ valid: true, notes });
});

it('reads 0 as false in the rows of a Riak map', () => {
  const rows = rowsOf('use riak datatype=map; update m town_register Bonn; read m; delete m; read m');
  expect(checkRows(rows.map((row) => (row.history === false ? { ...row, history: 0 } : row))).valid).toBe(true);
});

it('notes the first failed expectation, and nothing else that has not held', () => {
  expect(checkRows(rowsOf('set x 1; expect ok; expect fail; expect unknown'))).toMatchObject({
    valid: true,
    notes: ['the script failed: `expect fail` did not hold (row on line 3)'],
  });
  expect(checkRows(rowsOf('set x 1; expect ok')).notes).toEqual([]);
  expect(checkRows(withLast(rowsOf('set x 1'), { held: false })).notes).toEqual([]);
  expect(checkRows([{ process: 0, f: 'write', key: 'x', value: 1, call: 1, return: 2, held: false }]).notes).toEqual(
    [],
  );
});

it('takes a null "f" as absent, but only in a row', () => {
  expect(checkRows(fillCells(rowsOf('use riak datatype=set; append s p; read s'), null)).valid).toBe(true);
  expect(() => checkRows([{ process: 0, f: null, value: 1, call: 1, return: 2 }])).toThrow('no data type supports');
});

it('says why rows with empty cells are refused', () => {
  expect(() => checkRows(fillCells(rowsOf('use etcd; set x 1; read x'), ''))).toThrow(
    /"call" is not a number.*CSV.*original rows/s,
  );
});

it.each([
  ['"compared":true', '"compared":"True"'],
  ['"compared":true', '"compared":1.0'],
  ['"expected":"1"', '"expected":1.0'],
])('keeps a violation if %s has become %s', (original, rewritten) => {
  const text = JSON.stringify(rowsOf(LOST_WRITE));
  expect(text).toContain(original);
  expect(check(text.replace(original, rewritten)).valid).toBe(false);
});
