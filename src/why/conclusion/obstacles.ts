import { groupBy } from '../../core/arrays.ts';
import type { MachineId } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import { TRACE_REASON } from '../../sim/trace.ts';
import type { Obstacle } from '../facts/waits.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { ObstacleKind } from '../text/claim.ts';
import { type Clause, clause } from '../text/clause.ts';
import { summarizeReasons } from '../trace/protocol-decisions.ts';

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

/** "the client waited 20 s for a, which was paused by `pause a` (command 3)". `took` is the duration. */
export function describeWaitFor(run: IndexedRun, obstacles: readonly Obstacle[], took?: Clause): readonly Clause[] {
  const [first] = obstacles;
  if (first === undefined) return [];
  const groups = groupObstacles(run, obstacles);
  const waiter = nameWaiter(run, first.waiter);
  const waited = took === undefined ? clause('waited') : clause('waited {took:clause}', { took });
  if (obstacles.length === 1 && first.waiter === first.node && first.fault.kind === 'slow disk') {
    const facts = { waiter, waited, command: first.fault.command };
    return [
      clause(
        '{waiter:clause} {waited:clause} for its own disk, slowed by {command:command}',
        facts,
        ...(groups[0]?.predicate.claims ?? []),
      ),
    ];
  }
  // A slow node holds up the replies to it as well, and a crashed one refuses a client at once, so
  // neither is waited for.
  const isRefused = first.fault.kind === 'down' && run.isClient(first.waiter);
  if (first.waiter === first.node || first.fault.kind === 'slow' || isRefused) {
    const causes = describeObstacles(run, obstacles);
    return causes.map((cause, i) =>
      i > 0 || took === undefined ? cause : clause('the operation took {took:clause}: {cause:clause}', { took, cause }),
    );
  }
  return groups.map((group, i) =>
    clause('{waiter:clause} {waited:clause} for {nodes:nodes}, which {predicate:clause}', {
      ...group,
      waiter,
      waited: i === 0 ? waited : clause('also waited'),
    }),
  );
}

/** Adds the faults behind a statement about some nodes: "c lacks the write: it was down after …". */
export function withObstacles(
  run: IndexedRun,
  statement: Clause,
  nodes: readonly MachineId[],
  obstacles: readonly Obstacle[],
): Clause {
  const groups = groupObstacles(run, obstacles).slice(0, 2);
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

/** Reports that a blamed node is still down because it refused to start. */
export function describeRefusedStart(run: IndexedRun, causes: readonly number[]): readonly Clause[] {
  const { index, faults } = run;
  const row = index.faults.findLast((candidate) => {
    const node = index.trace.machine(candidate);
    const outage = faults.on(node, ['down', 'off']);
    const isBlamed = faults.during(node, 0, candidate).some(({ command }) => causes.includes(command));
    return (
      index.trace.fault(candidate).what === 'refused start' &&
      outage !== undefined &&
      outage.row < candidate &&
      isBlamed
    );
  });
  return row === undefined
    ? []
    : summarizeReasons(
        run,
        index.effectsOf(row).filter((effect) => index.trace.kind(effect) === TRACE_REASON),
      );
}

export function nameWaiter(run: IndexedRun, machine: MachineId): Clause {
  return run.isClient(machine) ? clause('the client') : clause('{machine:node}', { machine });
}
