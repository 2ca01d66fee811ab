import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import type { Program } from '../../src/sim/program.ts';
import {
  TRACE_FAULT,
  TRACE_HEARTBEAT,
  TRACE_LOST,
  TRACE_MESSAGE,
  TRACE_REPLIED,
  TRACE_REQUEST,
  TRACE_RESPONSE,
  TRACE_SENT,
  type Trace,
} from '../../src/sim/trace.ts';
import { type TreeNode, toPlainText } from '../../src/view/block.ts';
import { diagnose } from '../../src/why/diagnosis/diagnose.ts';
import { buildSpaceTimeDiagram } from '../../src/why/diagrams/space-time.ts';
import { explainCommand } from '../../src/why/explain-command.ts';
import { explainOperation } from '../../src/why/explain-operation.ts';
import { describeSimulationStep } from '../../src/why/text/event-descriptions.ts';
import { MAX_EXPLANATION_DEPTH, MAX_EXPLANATION_LINES, truncateTrees } from '../../src/why/text/truncate-tree.ts';
import { propertyRuns } from '../harness/run-counts.ts';
import { leaderElectionProgram } from './toy-leader-election.ts';
import { registerProgram } from './toy-register.ts';
import { explanationLines, TracedCluster } from './traced-cluster.ts';

/**
 * Under any faults, every operation and command can be explained, and only commands that were run
 * are blamed.
 */
const node = fc.constantFrom('a', 'b', 'c');
const fault = fc.oneof(
  fc
    .tuple(fc.constantFrom('partition', 'crash', 'powerloss', 'restart', 'pause', 'resume', 'skew', 'drift'), node)
    .map((words) => words.join(' ')),
  fc
    .tuple(node, node)
    .filter(([x, y]) => x !== y)
    .map(([x, y]) => `cut ${x} ${y}`),
  fc.tuple(node, fc.constantFrom(0, 3, 700)).map(([at, ms]) => `slow ${at} ${ms}ms`),
  fc.constant('heal'),
);
const action = fc.oneof(
  fc.record({ kind: fc.constant('fault' as const), text: fault }),
  fc.record({ kind: fc.constant('wait' as const), ms: fc.constantFrom(1, 20, 900) }),
  fc.record({
    kind: fc.constant('operation' as const),
    at: fc.nat(2),
    write: fc.boolean(),
    need: fc.integer({ min: 1, max: 4 }),
    open: fc.boolean(),
  }),
);
const programs: Readonly<Record<'register' | 'leadership', Program>> = {
  register: registerProgram,
  leadership: leaderElectionProgram,
};
type Action = typeof action extends fc.Arbitrary<infer T> ? T : never;

function applies(cluster: TracedCluster, text: string): boolean {
  const [verb = '', name = ''] = text.split(' ');
  const target = cluster.world.machines[cluster.machineId(name)];
  switch (verb) {
    case 'crash':
    case 'pause':
      return target?.up === true && !target.paused;
    case 'restart':
      return target?.up === false;
    case 'resume':
      return target?.paused === true;
    default:
      return true;
  }
}

function play(
  name: 'register' | 'leadership',
  seed: number,
  actions: readonly Action[],
): { cluster: TracedCluster; operations: number[] } {
  const cluster = new TracedCluster(programs[name], 3, seed);
  const operations: number[] = [];
  for (const step of actions) {
    if (step.kind === 'wait') cluster.run(`wait ${step.ms}ms`);
    else if (step.kind === 'fault') {
      if (applies(cluster, step.text)) cluster.run(step.text);
    } else {
      const { at, need, open } = step;
      const text = `${step.write ? 'set x v' : 'read x'}@${cluster.name(at)}`;
      const request = step.write ? { write: `v${cluster.commands.length}`, need } : { need };
      operations.push(open ? cluster.begin(text, request, at) : cluster.call(text, request, at));
    }
  }
  return { cluster, operations };
}

function size(trees: readonly TreeNode[]): number {
  return trees.reduce((sum, { children }) => sum + 1 + size(children), 0);
}

function depth(trees: readonly TreeNode[]): number {
  return trees.reduce((max, { children }) => Math.max(max, 1 + depth(children)), 0);
}

function explanations(cluster: TracedCluster, operations: readonly number[]): ReturnType<typeof explainOperation>[] {
  const run = cluster.observedRun(cluster.snapshot(0));
  const commands = cluster.commands.flatMap((text, n) =>
    n === 0 || operations.includes(n) ? [] : [explainCommand({ ...run, n, text })],
  );
  const missedWrite = { op: operations[0] ?? 1, isRemoval: false, returnUs: 0 };
  return [
    ...commands,
    ...operations.flatMap((op) => [
      explainOperation(diagnose(cluster.input(op))),
      explainOperation(diagnose(cluster.input(op, { missedWrite }))),
      explainOperation(diagnose(cluster.input(op, { writeLost: true }))),
    ]),
  ];
}

const scenarios = fc.tuple(
  fc.constantFrom<'register' | 'leadership'>('register', 'leadership'),
  fc.integer({ min: 1, max: 1000 }),
  fc.array(action, { minLength: 1, maxLength: 14 }),
);

const rowsOf = ({ length }: Trace): number[] => Array.from({ length }, (_, i) => i + 1);

function causesPrecedeEffects(trace: Trace): boolean {
  return trace.cause(0) === 0 && rowsOf(trace).every((row) => trace.cause(row) >= 0 && trace.cause(row) < row);
}

/** Counts the messages in `sent` that were handled at or after `fromUs`. */
function countArrivals(trace: Trace, fromUs: number, sent: ReadonlySet<number>): number {
  return rowsOf(trace).filter(
    (row) =>
      [TRACE_REQUEST, TRACE_MESSAGE, TRACE_RESPONSE].includes(trace.kind(row)) &&
      trace.atUs(row) >= fromUs &&
      sent.has(trace.cause(row)),
  ).length;
}

/**
 * Counts the messages between different machines that were sent, delivered or lost at or after
 * `fromUs`.
 */
function countMessages(trace: Trace, fromUs: number): number {
  const isSending = (row: number): boolean => [TRACE_SENT, TRACE_HEARTBEAT, TRACE_REPLIED].includes(trace.kind(row));
  const out = new Set<number>();
  for (let row = 1; row <= trace.length; row++) {
    if (trace.atUs(row) < fromUs) continue;
    const ended = [TRACE_REQUEST, TRACE_MESSAGE, TRACE_RESPONSE, TRACE_LOST].includes(trace.kind(row));
    const message = ended ? trace.cause(row) : row;
    if (message > 0 && isSending(message) && trace.machine(message) !== trace.peer(message)) out.add(message);
  }
  return out.size;
}

const anyLine = fc.tuple(fc.string({ maxLength: 3 }));
const leaves = fc.array(
  anyLine.map((line): TreeNode => ({ line, children: [] })),
  { maxLength: 9 },
);
const level = (below: fc.Arbitrary<TreeNode[]>): fc.Arbitrary<TreeNode[]> =>
  fc.array(fc.record({ line: anyLine, children: below }), { maxLength: 6 });
const anyTree: fc.Arbitrary<TreeNode> = fc.record({ line: anyLine, children: level(level(leaves)) });

describe('a tree that is too large', () => {
  it('is truncated to the line and depth limits and keeps its first root', () => {
    fc.assert(
      fc.property(fc.array(anyTree, { minLength: 1, maxLength: 20 }), (roots) => {
        const truncated = truncateTrees(roots);
        expect(size(truncated)).toBeLessThanOrEqual(MAX_EXPLANATION_LINES);
        expect(depth(truncated)).toBeLessThanOrEqual(MAX_EXPLANATION_DEPTH);
        const first = roots.find(({ line }) => toPlainText(line) !== '');
        if (first !== undefined) expect(toPlainText(truncated[0]?.line ?? [])).toBe(toPlainText(first.line));
      }),
    );
  });
});

describe('under random faults', () => {
  it('every cause is an earlier row', () => {
    fc.assert(
      fc.property(scenarios, ([program, seed, actions]) =>
        causesPrecedeEffects(play(program, seed, actions).cluster.trace),
      ),
    );
  });

  it('every lost message and fault refers to a command that was run', () => {
    fc.assert(
      fc.property(scenarios, ([program, seed, actions]) => {
        const { cluster } = play(program, seed, actions);
        const { trace, commands } = cluster;
        for (let row = 1; row <= trace.length; row++) {
          const kind = trace.kind(row);
          if (kind !== TRACE_LOST && kind !== TRACE_FAULT) continue;
          const { command } = kind === TRACE_LOST ? trace.loss(row) : trace.fault(row);
          expect(command).toBeGreaterThan(0);
          expect(command).toBeLessThan(commands.length);
        }
      }),
    );
  });

  it('every explanation fits the size limits and quotes blamed commands correctly', () => {
    fc.assert(
      fc.property(scenarios, ([program, seed, actions]) => {
        const { cluster, operations } = play(program, seed, actions);
        for (const explanation of explanations(cluster, operations)) {
          expect(size(explanation.roots)).toBeLessThanOrEqual(MAX_EXPLANATION_LINES);
          expect(depth(explanation.roots)).toBeLessThanOrEqual(MAX_EXPLANATION_DEPTH);
          const text = explanationLines(explanation).join('\n');
          for (const [, quoted, n] of text.matchAll(/`([a-z]+ ?[a-z]?)[^`]*` \(command (\d+)\)/g))
            expect(cluster.commands[Number(n)]).toMatch(new RegExp(`^${quoted}`));
          expect(text).not.toContain('no command');
        }
      }),
      propertyRuns(60),
    );
  });

  it('every unknown outcome has a stated cause', () => {
    fc.assert(
      fc.property(scenarios, ([program, seed, actions]) => {
        const { cluster, operations } = play(program, seed, actions);
        const indeterminate = operations.filter((op) => cluster.finished(op)?.outcome.status === 'unknown');
        for (const op of indeterminate) expect(cluster.why(op)[1]).not.toContain('has had no effect');
      }),
    );
  });

  it('a diagram pairs each delivery or loss with an earlier send, and describing steps never throws', () => {
    const unansweredRequest = [
      { kind: 'operation', at: 0, write: false, need: 2, open: true },
      { kind: 'wait', ms: 1 },
    ];
    fc.assert(
      fc.property(scenarios, fc.nat(100), ([program, seed, actions], share) => {
        const { cluster } = play(program, seed, actions);
        const context = cluster.traceContext();
        const fromUs = Math.floor((cluster.world.nowUs * share) / 100);
        const { rows, lanes } = runToCompletion(buildSpaceTimeDiagram(context, { fromUs, toUs: cluster.world.nowUs }));
        const begun = new Set<number>();
        let lastUs = fromUs;
        for (const row of rows) {
          expect(row.atUs).toBeGreaterThanOrEqual(lastUs);
          lastUs = row.atUs;
          if (row.kind === 'send') begun.add(row.id);
          if (row.kind === 'deliver' || row.kind === 'lost') expect(begun.has(row.id)).toBe(true);
          if (row.kind === 'send') expect(Math.max(row.from, row.to)).toBeLessThan(lanes.length);
        }
        expect(rows.filter(({ kind }) => kind === 'deliver').length).toBe(countArrivals(context.trace, fromUs, begun));
        const counted = rows.reduce((sum, row) => sum + (row.kind === 'periodic' ? row.count : 0), 0);
        expect(begun.size + counted).toBe(countMessages(context.trace, fromUs));
        const { trace, names } = context;
        for (let row = 1; row < trace.length; row += 7) {
          const text = toPlainText(describeSimulationStep(context, row, Math.min(row + 5, trace.length)));
          expect(text).not.toMatch(/undefined|NaN|\[object/);
          if (![TRACE_REQUEST, TRACE_MESSAGE, TRACE_RESPONSE].includes(trace.kind(row))) continue;
          const [to, from] = [trace.machine(row), trace.peer(row)];
          const label = context.describe(trace.data(row));
          const action =
            to === from ? `handled a message to itself (${label})` : `received ${label} from ${names(from)}`;
          expect(text.split(': ')[0]).toBe(`${names(to)} ${action}`);
        }
      }),
      // The range starts while the request is in flight.
      { examples: [[['register', 1, unansweredRequest], 1]] },
    );
  });
});
