import { groupBy } from '../../core/arrays.ts';
import type { MachineId } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import { TRACE_REASON } from '../../sim/trace.ts';
import type { Obstacle } from '../facts/waits.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { ObstacleKind } from '../text/claim.ts';
import { type Clause, clause } from '../text/clause.ts';
import { summarizeReasons } from '../trace/protocol-decisions.ts';

// Words obstacles. An obstacle is a fault that kept a `node` from serving a `waiter` during a period; facts/waits.ts
// finds them. Each kind of fault has one predicate, such as "was paused by `pause a`", and the functions here fit it
// into different sentences.

const PREDICATES: Readonly<Record<ObstacleKind, string>> = {
  down: '{nodes?was|were} down after {command:command}',
  off: 'had no power after {command:command}',
  paused: '{nodes?was|were} paused by {command:command}',
  cut: '{nodes?was|were} cut off from {waiter:clause} by {command:command}',
  loss: 'had a lossy link to {waiter:clause} because of {command:command}',
  delay: 'had a slow link to {waiter:clause} because of {command:command}',
  slow: '{nodes?was|were} slowed by {command:command}',
  'slow disk': 'had a slow disk because of {command:command}',
};
const PROCESS_DOWN = 'had no {process} process running after {command:command}';

const MAX_CAUSES_PER_STATEMENT = 2;

/** The nodes that one fault held up, and a predicate that says how: "were paused by `pause a b`". */
export interface HeldUpNodes {
  readonly nodes: readonly MachineId[];
  readonly predicate: Clause;
}

/** Groups obstacles by their fault. */
export function groupObstacles(run: IndexedRun, obstacles: readonly Obstacle[]): readonly HeldUpNodes[] {
  return [...groupBy(obstacles, ({ fault }) => `${fault.kind} ${fault.command}`).values()].map((same) => {
    const { waiter, fault } = same[0] as Obstacle;
    const { kind, command, process } = fault;

    const nodes = [...new Set(same.map(({ node }) => node))].sort(compareNumbers);
    const facts = { nodes, command, waiter: nameWaiter(run, waiter), process: process ?? '' };
    const claims = same.map(({ node, period: { fromUs, toUs }, ...obstacle }) => ({
      kind: 'obstacle' as const,
      waiter: obstacle.waiter,
      nodes: [node],
      obstacle: kind,
      command,
      fromUs,
      toUs,
    }));
    return { nodes, predicate: clause(process === undefined ? PREDICATES[kind] : PROCESS_DOWN, facts, ...claims) };
  });
}

/** One clause for each fault: "b and c were cut off from a by `partition a` (command 3)". */
export function describeObstacles(run: IndexedRun, obstacles: readonly Obstacle[]): readonly Clause[] {
  return groupObstacles(run, obstacles).map((group) => clause('{nodes:nodes} {predicate:clause}', { ...group }));
}

/**
 * "the client waited 20 s for a, which was paused by `pause a` (command 3)". `took` is the duration. The first obstacle
 * decides who is named as the waiter, and the form of the sentences.
 */
export function describeWaitFor(run: IndexedRun, obstacles: readonly Obstacle[], took?: Clause): readonly Clause[] {
  const [first] = obstacles;
  if (first === undefined) return [];
  const groups = groupObstacles(run, obstacles);
  const waiter = nameWaiter(run, first.waiter);
  const waited = took === undefined ? clause('waited') : clause('waited {took:clause}', { took });

  const isOwnFault = first.waiter === first.node;
  if (obstacles.length === 1 && isOwnFault && first.fault.kind === 'slow disk') {
    const template = '{waiter:clause} {waited:clause} for its own disk, slowed by {command:command}';
    const claims = groups[0]?.predicate.claims ?? [];
    return [clause(template, { waiter, waited, command: first.fault.command }, ...claims)];
  }

  // A slow node holds up the replies to it as well, and a crashed one refuses a client at once, so neither is waited
  // for. The form is then "the operation took 4 s: a was slowed by `slow a 2s`".
  const isRefused = first.fault.kind === 'down' && run.isClient(first.waiter);
  if (isOwnFault || first.fault.kind === 'slow' || isRefused) {
    const causes = describeObstacles(run, obstacles);
    const [cause, ...others] = causes;
    if (cause === undefined || took === undefined) return causes;
    return [clause('the operation took {took:clause}: {cause:clause}', { took, cause }), ...others];
  }

  return groups.map((group, i) =>
    clause('{waiter:clause} {waited:clause} for {nodes:nodes}, which {predicate:clause}', {
      ...group,
      waiter,
      waited: i === 0 ? waited : clause('also waited'),
    }),
  );
}

/**
 * Adds the faults behind a statement: "c lacks the write: it was down after …". `nodes` are the subject of the
 * statement. They become "it" or "they" if one fault affected exactly these nodes; pass none to avoid the pronoun.
 */
export function withObstacles(
  run: IndexedRun,
  statement: Clause,
  nodes: readonly MachineId[],
  obstacles: readonly Obstacle[],
): Clause {
  const groups = groupObstacles(run, obstacles).slice(0, MAX_CAUSES_PER_STATEMENT);
  if (groups.length === 0) return statement;
  const isSameSubject =
    groups.length === 1 &&
    groups[0]?.nodes.length === nodes.length &&
    groups[0].nodes.every((node) => nodes.includes(node));
  const causes = groups.map((group) =>
    clause(isSameSubject ? '{nodes?it|they} {predicate:clause}' : '{nodes:nodes} {predicate:clause}', { ...group }),
  );
  return clause('{statement:clause}: {causes:clause}', { statement, causes });
}

/** Gives the rules by which a node refused to start, if it is still down and a command in `causes` had affected it. */
export function describeRefusedStart(run: IndexedRun, causes: readonly number[]): readonly Clause[] {
  const { index, faults } = run;
  const { trace } = index;
  const refusal = index.faults.findLast((row) => {
    if (trace.fault(row).what !== 'refused start') return false;
    const node = trace.machine(row);
    const outage = faults.on(node, ['down', 'off']);
    const isDownEverSince = outage !== undefined && outage.row < row;
    return isDownEverSince && faults.during(node, 0, row).some(({ command }) => causes.includes(command));
  });
  if (refusal === undefined) return [];

  const reasons = index.effectsOf(refusal).filter((row) => trace.kind(row) === TRACE_REASON);
  return summarizeReasons(run, reasons);
}

export function nameWaiter(run: IndexedRun, machine: MachineId): Clause {
  return run.isClient(machine) ? clause('the client') : clause('{machine:node}', { machine });
}
