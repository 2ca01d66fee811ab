import fc from 'fast-check';
import { expect, it } from 'vitest';
import { openSession } from '../../../src/commands/index.ts';
import { isProblem } from '../../../src/core/problem.ts';
import type { Session } from '../../../src/session/session.ts';
import type { CommandReply } from '../../../src/session/types.ts';
import type { System } from '../../../src/systems/index.ts';
import { propertyRunsPerCase } from '../../harness/run-counts.ts';
import { anySeed, openSeededSession, runToTranscript } from '../../harness/session-scripts.ts';
import { systems } from '../../harness/systems.ts';
import { runJobToCompletion } from '../../harness/transcripts.ts';

/**
 * PENDING stands for the latest pending operation and EARLIER for half the current time, so that
 * both are usually accepted. LATEST is the last command that changed the cluster.
 */
function run(session: Session, source: string): readonly CommandReply[] {
  return source.split('\n').flatMap((line) => {
    session.recordComment(line);
    const pending = [...session.state.open.keys()].at(-1) ?? 1;
    const statements = session.parse(
      line
        .replace('PENDING', String(pending))
        .replace('LATEST', String(session.head?.n ?? 1))
        .replace('EARLIER', `${Math.floor(session.nowUs / 2) / 1000}ms`),
    );
    return isProblem(statements) ? [] : statements.map((statement) => runJobToCompletion(session.execute(statement)));
  });
}

function anyLine({ name, operations, nodes = ['a', 'b', 'c'] }: System): fc.Arbitrary<string> {
  const joined = (...parts: readonly (readonly string[])[]): fc.Arbitrary<string> =>
    fc.tuple(...parts.map((choices) => fc.constantFrom(...choices))).map((words) => words.join(' '));
  const examples = operations.map(({ example }) => example);
  return fc.oneof(
    {
      weight: 3,
      arbitrary: joined(['', 'ana:'], examples, ['', '&', `@${nodes.at(-1)} &`, '&\nstep 2\ncancel PENDING']),
    },
    joined(['partition', 'crash', 'powerloss', 'wipe', 'restart', 'pause', 'resume', 'member remove'], nodes),
    fc.constantFrom('show', 'expect ok', 'crash zz', 'bob@zz: read x', 'bob: read x@zz', 'cancel 999', 'raed x'),
    fc.constantFrom(
      '# note',
      'show # remark',
      'bob: show',
      'why LATEST',
      'expect op LATEST ok',
      'expect not ok',
      'history',
      'branches',
    ),
    fc.constantFrom(
      'undo\nexpect ok\nredo',
      'expect converged',
      'expect not check linearizable violated by 3',
      'reset',
      'rewind 0s',
    ),
    fc.constantFrom('step', 'step 7', 'cancel PENDING', 'wait 3ms', 'wait 2s', 'heal', 'as ana'),
    fc.constantFrom(
      'undo',
      'undo 2',
      'undo 2\nredo',
      'rewind EARLIER',
      'fork other',
      'switch other',
      `use ${name} net=wan`,
    ),
  );
}

/** The cluster and its clients' results, without command numbers. */
function stateOf(session: Session): object {
  const { state, nowUs, client } = session;
  return {
    nowUs,
    client,
    clients: [...state.clients.values()].map((one) => ({ ...one, txn: one.txn !== undefined })),
    events: state.world.events,
    pending: [...state.open.values()].map(({ call, sinceUs }) => ({ call, sinceUs })),
    results: session
      .runHistory()
      .rows.map(({ outcome, value, table, error, stale, atUs, tookUs }) => [
        outcome,
        value,
        table,
        error,
        stale,
        atUs,
        tookUs,
      ]),
    nodes: runToTranscript(session.fork(), ['state']),
    script: session.script(),
  };
}

it.each(systems)('$name: running or loading a saved script rebuilds the same state', (system) => {
  const cancelled = [
    'show',
    'crash zz',
    'wait 3ms',
    'rewind EARLIER',
    `${system.operations[0]?.example} &`,
    'step',
    'undo',
    'cancel PENDING',
  ];
  fc.assert(
    fc.property(anySeed, fc.array(anyLine(system), { minLength: 6, maxLength: 16 }), (seed, lines) => {
      const session = openSeededSession(system.name, seed);
      run(session, lines.join('\n'));
      const script = session.recording();
      expect(script.match(/^# note$/gm) ?? []).toEqual(lines.filter((line) => line === '# note'));
      const expected = stateOf(session);
      for (const source of [script, 'show; show; load saved.cap']) {
        const rebuilt = openSession({ files: { read: () => script, write: () => ({}) } });
        const rows = run(rebuilt, source).flatMap((reply) => reply.rows);
        expect(rows.filter(({ outcome, held }) => outcome === 'invalid' || held === false)).toEqual([]);
        if (source === script) expect(rebuilt.recording()).toBe(script);
        expect(stateOf(rebuilt)).toEqual(expected);
      }
    }),
    { ...propertyRunsPerCase(100, systems.length, 4), examples: [[1, cancelled]] },
  );
});

it.each([
  [
    'the session of a pending read',
    'use riak; ana: set x old; read x & step',
    'wait; ana: set x other; set x new; read x',
  ],
  ['the time at which a standby reconnects', 'use postgresql; wait 2s; set x 1; restart a', 'step; set x 2; wait 1s'],
])('returning to a checkpoint keeps %s', (_, before, after) => {
  const session = openSession();
  run(session, `${before}; fork other; switch other; switch main; ${after}`);
  const rebuilt = openSession();
  run(rebuilt, session.script());
  expect(stateOf(session)).toEqual(stateOf(rebuilt));
});
