import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseTranscript } from '../../src/book/transcripts/transcript.ts';
import { checkRequestedModel, listSupportedModels, resolveDataTypes } from '../../src/checkers/model-selection.ts';
import { toCheckableHistory, withEmptySets } from '../../src/commands/check/session-history.ts';
import { isProblem } from '../../src/core/problem.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { formatJsonRow } from '../../src/frontends/run/jsonl.ts';
import { readHistory } from '../../src/history/read.ts';
import { formatEdnHistory, formatJsonHistory } from '../../src/history/serialize.ts';
import { historyOf } from '../../src/library/cluster.ts';
import { check } from '../../src/library/index.ts';
import { parseHistoryInput } from '../../src/library/input.ts';
import { slowPropertyRuns } from '../harness/run-counts.ts';
import {
  anyFaultLine,
  anySeed,
  anyWaitLine,
  executeLine,
  executeVerbatim,
  openSeededSession,
} from '../harness/session-scripts.ts';
import { chapterFiles } from '../harness/shipped-book.ts';
import { systems } from '../harness/systems.ts';
import { runJobToCompletion } from '../harness/transcripts.ts';

// A saved run must get the verdict of the script's own history, under every model that applies. The `check` command
// gives the same, except for the eventual models, about which it asks the nodes.

/** The refusals that "Rows of a run" in histories.md lists, and that only the rows of `run --json` can meet. */
const LISTED_REFUSALS =
  /undoes more commands|undoes a rewind|another timeline|run has transactions|aborted its transaction/;
const SEARCH = { steps: 2_000_000 };

function verdictsOf(recorded, models) {
  const verdictOf = (model) => runToCompletion(checkRequestedModel({ model }, recorded, SEARCH)).valid;
  return Object.fromEntries(models.map((model) => [model.name, verdictOf(model)]));
}

/** The operations that `history --json` and `history --edn` print. */
const savedOperations = (session) => withEmptySets(session.state, session.operations());

/** Ends the script, and reads its history back in each of the three ways in which it can be saved. */
function readSavedForms(session, replies) {
  const rows = [...replies, runJobToCompletion(session.close())].flatMap((reply) => reply.rows);
  const read = (lines) => readHistory(new TextEncoder().encode(lines.join('\n')), 'rows');
  return {
    'run --json': read(rows.map((row) => formatJsonRow(row, undefined))),
    'history --json': read(formatJsonHistory(savedOperations(session), (node) => session.state.name(node))),
    'history()': parseHistoryInput(historyOf(session), undefined, 'rows'),
  };
}

/** Returns the script's verdicts, or undefined if it has none. */
function expectAgreement(session, replies) {
  const forms = readSavedForms(session, replies);
  const script = replies.map(({ statement }) => statement.text).join('; ');
  const own = toCheckableHistory(session.state);
  if (isProblem(own) || own.operations.length === 0) return undefined;

  const models = listSupportedModels(own.recorded);
  const expected = verdictsOf(own.recorded, models);
  for (const [form, columns] of Object.entries(forms)) {
    const recorded = isProblem(columns) ? columns : (columns.refusal ?? resolveDataTypes(columns, undefined, 'rows'));
    if (isProblem(recorded)) {
      expect(`${form}: ${recorded.what}`, script).toMatch(new RegExp(`^run --json: .*(${LISTED_REFUSALS.source})`));
      continue;
    }
    expect(listSupportedModels(recorded), `${form} of ${script}`).toEqual(expect.arrayContaining(models));
    expect(verdictsOf(recorded, models), `${form} of ${script}`).toEqual(expected);
  }
  return expected;
}

const VALUES = ['1', '2', '3'];
/** What a CSV file makes of a list or of no value, but a script may write too. */
const TEXTS = ['"Doe, Jane"', '"[1]"', '""'];

/** Values for the options of one operation, such as `level=one` or `ttl=2s`. */
function anyOption(system, verb) {
  const options = system.options.filter(({ on }) => on.includes(verb));
  const leases = options.some(({ name }) => name === 'ttl') ? ['ttl=2s', 'ttl=8s'] : [];
  const choices = options.flatMap(({ name, values }) => {
    if (values === 'boolean') return [`${name}=true`];
    return Array.isArray(values) ? values.map((value) => `${name}=${value}`) : [];
  });
  return fc.oneof(fc.constantFrom('', ...leases), fc.constantFrom('', ...choices));
}

/** Each data type has its own key, because the script's own `check` refuses a key that mixes them. */
function anyKey({ kind }) {
  if (kind === 'add') return fc.constant('n');
  if (['append', 'insert', 'remove'].includes(kind)) return fc.constant('s');
  return fc.constantFrom('x', 'x', 'y', ...(kind === 'read' ? ['n', 's'] : []));
}

/** One operation, with arguments that follow from its parameters, or else as in its example or its template. */
function anyOperation(system, operation, nodes) {
  const { verb, params, example, registerTemplate } = operation;
  const anyArgument = (param) => {
    if (param.startsWith('key')) return anyKey(operation);
    if (param.startsWith('node')) return fc.constantFrom(...nodes);
    const texts = operation.kind === 'add' ? [] : TEXTS;
    return fc.constantFrom(...VALUES, ...VALUES, ...texts, ...(param.endsWith('|none') ? ['none', 'none'] : []));
  };
  const anyTemplate = fc
    .tuple(fc.constantFrom(example, registerTemplate ?? example), fc.constantFrom(...VALUES))
    .map(([text, value]) => text.replace('{key}', 'web').replace('{value}', value));
  const anyPlain = fc.tuple(...params.map(anyArgument)).map((words) => [verb, ...words].join(' '));
  return fc
    .tuple(
      fc.constantFrom('', 'ana: ', 'bo: '),
      params.includes('rest') ? anyTemplate : anyPlain,
      anyOption(system, verb),
      fc.constantFrom('', '', ...nodes.map((node) => `@${node}`)),
      fc.constantFrom('', '', '', '&'),
    )
    .map(([client, ...words]) => client + words.filter((word) => word !== '').join(' '));
}

/** Each step names the function that runs it, because only the generic faults are adapted to the system. */
function anyScriptFor(system) {
  const { nodes } = openSeededSession(system.name, 1).state;
  const verbatim = (line) => ({ line, execute: executeVerbatim });
  const adapted = (line) => ({ line, execute: executeLine });
  const anyOperationOf = (operations) =>
    fc.oneof(...operations.map((operation) => anyOperation(system, operation, nodes))).map(verbatim);
  const anyClientFault = fc.constantFrom('partition ana; wait 40s; heal', 'partition bo', 'wait 40s', 'settle');
  const anyTimeTravel = fc.constantFrom('undo', 'undo', 'undo 2', 'undo; redo', 'wait 3s; rewind 1s; wait 3s; undo 2');
  const step = fc.oneof(
    { weight: 7, arbitrary: anyOperationOf(system.operations) },
    { weight: 4, arbitrary: anyOperationOf(system.operations.filter(({ kind }) => kind === 'read')) },
    { weight: 2, arbitrary: anyFaultLine.map(adapted) },
    { weight: 2, arbitrary: fc.oneof(anyWaitLine, anyClientFault).map(verbatim) },
    { weight: 1, arbitrary: anyTimeTravel.map(verbatim) },
  );
  // An initial value is special for a counter.
  return fc
    .tuple(fc.constantFrom('wait 1ms', 'set n 10'), fc.array(step, { minLength: 6, maxLength: 20, size: 'max' }))
    .map(([first, steps]) => [verbatim(first), ...steps]);
}

/** Leaves out a line that the system's parser rejects, as `cap-tutor run` would refuse the whole script. */
function runSteps(session, steps) {
  return steps.flatMap(({ line, execute }) =>
    execute === executeVerbatim && isProblem(session.parse(line)) ? [] : execute(session, line),
  );
}

const FORTY_WRITES = Array.from({ length: 40 }, (_, i) => `set k${i} 1`).join('; ');

const hasViolation = (verdicts) => Object.values(verdicts ?? {}).includes(false);

it("gives a random script's saved rows its own verdict, on every system", () => {
  const { numRuns } = slowPropertyRuns(400);
  const counts = { compared: 0, invalid: 0, expired: 0 };
  for (const system of systems) {
    const comparedBefore = counts.compared;
    fc.assert(
      fc.property(anyScriptFor(system), anySeed, (steps, seed) => {
        const session = openSeededSession(system.name, seed);
        const verdicts = expectAgreement(session, runSteps(session, steps));
        if (verdicts === undefined) return;
        counts.compared++;
        if (hasViolation(verdicts)) counts.invalid++;
        if (session.operations().some(({ client }) => client === 'system')) counts.expired++;
      }),
      { numRuns },
    );
    expect(counts.compared - comparedBefore, system.name).toBeGreaterThan(0.3 * numRuns);
  }
  expect(counts.invalid).toBeGreaterThan(0.2 * numRuns);
  expect(counts.expired).toBeGreaterThan(0.02 * numRuns);
});

it('leaves convergence undecided in every saved form if the last reads at two nodes differ', () => {
  const session = openSeededSession('riak', 1);
  const lines = ['use riak r=1 w=1', 'partition c', 'set x 1', 'read x@c', 'read x@a'];
  const steps = lines.map((line) => ({ line, execute: executeVerbatim }));
  expect(expectAgreement(session, runSteps(session, steps)).convergence).toBe('undecided');
});

it.each([
  ['use async; set x 1; partition c; ana: set x 2; ana: read x@c', 'read-your-writes'],
  ['use async; set x 1; delete x; partition c; ana: set x 2; ana: read x@c', 'read-your-writes'],
  ['use async; set x on; partition c; ana: set x off; bo: read x@b; bo: read x@c', 'monotonic-reads'],
  [`use async; set x 1; ${FORTY_WRITES}; partition c; ana: set x 2; ana: read x@c`, 'read-your-writes'],
  ['use couchdb a b; ben@b: set seat ben; ana@a: set seat ana', 'linearizable'],
  ['use couchdb a b; set x 1; replicate a b; bo@b: read x; set x 2; bo@b: delete x', 'linearizable'],
  [
    `use cassandra net=wan; set x 0; ${FORTY_WRITES}; settle; partition c; ana@b: set x 1; ana: read x@c`,
    'read-your-writes',
  ],
  [
    `use mysql; set x 0; ana: begin; ana: read x; bo: set x 1; ${FORTY_WRITES}; ana: set x 2; ana: commit`,
    'serializable',
  ],
  ['use mysql isolation=read-uncommitted; ana: begin; ana: set x 1; bo: read x; restart a', 'read-committed'],
  ['use cassandra; partition c; append s milk; read s@c', 'linearizable'],
  ['use cassandra; partition c; append s 1; read s@c', 'set-full'],
])('finds in every saved form that %s violates %s', (line, model) => {
  const session = openSeededSession('etcd', 1);
  expect(expectAgreement(session, executeVerbatim(session, line))[model]).toBe(false);
  const edn = formatEdnHistory(savedOperations(session)).join('\n');
  expect(check(edn, { models: model }).valid).toBe(false);
});

it.each([
  ['use redis sentinel=true; add n 1; settle; partition a; add n 1@a; wait 1m; heal; wait 20s; add n 1', false],
  ['use redis; ana: cas job none ana ttl=2s; wait 3s; bo: cas job none bo ttl=2s; read job', true],
])('gives every JSON form of %s the verdict %s', (line, isLinearizable) => {
  const session = openSeededSession('etcd', 1);
  expect(expectAgreement(session, executeVerbatim(session, line)).linearizable).toBe(isLinearizable);
});

it.each([
  ['use postgresql; crash b; set x 0; partition c; ana: set x 1; ana: read x@c', 'read-your-writes'],
  ['use redis; partition c; set x 1; read x@c; bo: delete x', 'sequential'],
  ['use redis; partition c; cas x none 1 ttl=1s; read x@c; wait 2s', 'read-your-writes'],
  [
    'use postgresql net=wan; set x 5; set y 5; ana: begin; ana: read x; bo: begin; bo: set x 4; bo: set y 6; bo: commit; ana: read y; ana: commit',
    'serializable',
  ],
  [
    'use rdbms; set x 0; set y -1; ana: begin; ana: read x; bo: begin; bo: add x 4; bo: add y 6; bo: commit; ana: read y; ana: commit',
    'serializable',
  ],
])('finds in every JSON form that %s violates %s', (line, model) => {
  const session = openSeededSession('etcd', 1);
  expect(expectAgreement(session, executeVerbatim(session, line))[model]).toBe(false);
});

it.each([
  ['use cassandra; partition c; set x 1; bo@c: read x; heal; settle; cy@c: read x', true],
  ['use cassandra; partition c; set x 1; bo@c: read x; heal; settle', false],
  [`use cassandra; ${'add n 999999999999999; '.repeat(12)}read n`, 'undecided'],
])('judges the convergence of the saved rows of %s by the last reads', (line, valid) => {
  const session = openSeededSession('etcd', 1);
  expect(expectAgreement(session, executeVerbatim(session, line)).convergence).toBe(valid);
});

describe('a saved run with a setup', () => {
  const session = openSeededSession('async', 1);
  executeVerbatim(session, 'set x 1; partition c; ana: set x 2; ana: read x@c');
  const withAgreed = (agreed) =>
    historyOf(session).map((row, i) => (i === 0 ? row : { ...row, node: undefined, agreed }));
  const judge = (rows) => check(rows, { models: 'read-your-writes' }).valid;

  it('keeps the verdict of a plain history if it has neither nodes nor agreed values', () => {
    expect([undefined, null, '1', 1].map((agreed) => judge(withAgreed(agreed)))).toEqual([true, true, false, false]);
  });

  it.each([[true], [{}], [['1', '2']]])('is refused with its line if an agreed value is %j', (agreed) => {
    const refusal = { line: 2, message: expect.stringContaining('"agreed" is not a value') };
    expect(() => judge(withAgreed(agreed))).toThrow(expect.objectContaining(refusal));
  });
});

describe('a saved increment that repeats a sum', () => {
  const rowsWith = (sum) =>
    [1, sum].map((each, i) => ({
      kind: 'add',
      key: 'n',
      value: '1',
      outcome: 'ok',
      sum: each,
      call: 2 * i,
      return: 2 * i + 1,
    }));

  it('is a violation, unless its sum is empty', () => {
    expect([1, '1', '1.0', null, ''].map((sum) => check(rowsWith(sum)).valid)).toEqual([
      false,
      false,
      false,
      true,
      true,
    ]);
  });

  it.each([['one'], ['1 apple'], [true], [{}], [[1]]])('is refused with its line if the sum is %j', (sum) => {
    const refusal = { line: 2, message: expect.stringContaining('"sum" is not a number') };
    expect(() => check(rowsWith(sum))).toThrow(expect.objectContaining(refusal));
  });
});

it('lets only the eventual models check a read of sibling sets, in every saved form', () => {
  const session = openSeededSession('etcd', 1);
  const script =
    'use dynamo merge=none r=1 w=1; partition c; ana@a: append s 1; bo@c: append s 2; heal; settle; read s';
  for (const columns of Object.values(readSavedForms(session, executeVerbatim(session, script)))) {
    const names = listSupportedModels(resolveDataTypes(columns, undefined, 'rows')).map(({ name }) => name);
    expect(names).toEqual(['convergence', 'no-lost-write', 'set-full']);
  }
  expect(() => check(historyOf(session))).toThrow(/returned siblings.*convergence, no-lost-write, set-full/s);
});

describe('the scripts of the chapters', () => {
  /** The lines of each cluster. A later `use` would add the operations of a second cluster to the rows. */
  function listScripts({ file, text }) {
    const scripts = [];
    for (const scenario of parseTranscript(text, file).scenarios) {
      scripts.push([]);
      for (const { source } of scenario) {
        if (/^\s*(use|reset)\b/.test(source)) scripts.push([]);
        if (!/^\s*(why|hunt|play|diagram|compare|pacelc)\b/.test(source)) scripts.at(-1).push(source);
      }
    }
    return scripts;
  }

  it('get their own verdicts from their saved rows', () => {
    const verdicts = chapterFiles.flatMap(listScripts).map((lines) => {
      const session = openSeededSession('etcd', 1);
      const steps = lines.map((line) => ({ line, execute: executeVerbatim }));
      return expectAgreement(session, runSteps(session, steps));
    });
    expect(verdicts.filter((each) => each !== undefined).length).toBeGreaterThan(50);
    expect(verdicts.filter(hasViolation).length).toBeGreaterThan(10);
  });
});
