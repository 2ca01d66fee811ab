import type { MachineId } from '../../core/ids.ts';
import { Problem } from '../../core/problem.ts';
import type { CommandContext, CommandResult, TimelineEntry } from '../../session/command.ts';
import type { SessionState } from '../../session/state.ts';
import { figureBlock } from '../../view/diagram/figure.ts';
import { drawSequenceDiagram, type Participant } from '../../view/diagram/sequence-diagram.ts';
import { buildSequenceDiagram } from '../../why/index.ts';
import { isDrawnAsLeader } from './rival-leaders.ts';
import { traceSession } from './trace-context.ts';

/** The limit on events traced for the commands before and after the operation being drawn. */
const SURROUNDING_EVENTS = 60_000;
/**
 * How far a copy of the cluster runs past the reply to find replication that has not started yet.
 */
const LOOKAHEAD_US = 200_000;
const LOOKAHEAD_EVENTS = 2000;

/** Draws the given client operation, or the last one. */
export function* compactDiagram(
  context: CommandContext,
  chosen: TimelineEntry | undefined,
  maxEvents: number,
): Generator<void, CommandResult | Problem> {
  const { session } = context;
  const { results, open, system } = context.state;
  const { place } = context.statement;
  const operations = session.path().filter(({ n }) => open.has(n) || results.get(n) !== undefined);
  const entry = chosen ?? operations.at(-1);
  if (entry === undefined)
    return new Problem('there is no client operation to draw', 'run a read or a write first', place);
  const { n } = entry;
  if (!operations.includes(entry))
    return new Problem(
      `command ${n} (${session.commandTexts.get(n)}) is not a client operation`,
      `use diagram ${n} to see its messages`,
      place,
    );

  const result = open.has(n) ? undefined : results.get(n);
  const endUs = result === undefined ? undefined : result.atUs + result.tookUs;
  const ending = endUs === undefined ? undefined : session.path().find((other) => other.n >= n && other.endUs >= endUs);
  // Only the start of a very long command is traced.
  const traceInFull = [entry, ending ?? entry].filter(({ events, prev }) => events - (prev?.events ?? 0) <= maxEvents);
  const { state: before } = yield* session.record(
    { traceInFull: [], last: entry.prev ?? entry, maxEvents: 0 },
    context,
  );
  const { state: after } = yield* session.record({ traceInFull: [], last: ending, maxEvents: 0 }, context);
  const { traceContext, state } = yield* traceSession(context, { traceInFull, maxEvents: SURROUNDING_EVENTS });
  const present = traceContext.trace.length;
  const { nowUs } = state.world;
  if (endUs !== undefined) state.world.run(endUs + LOOKAHEAD_US, 0, LOOKAHEAD_EVENTS);
  const sequence = yield* buildSequenceDiagram(traceContext, {
    op: n,
    isRead: system.operations.find(({ verb }) => verb === entry.statement.verb)?.kind === 'read',
    finished: result !== undefined,
    present,
    nowUs,
    labels: system.program.compactLabels,
    roleOf: (machineId) => roleOf(before, machineId),
    becameLeader: (machineId) => roleOf(before, machineId) !== 'leader' && roleOf(after, machineId) === 'leader',
  });
  if (sequence === undefined && open.get(n)?.sinceUs === nowUs)
    return new Problem(
      `command ${n} has not sent any messages yet`,
      'let time pass first, for example wait 1ms',
      place,
    );
  if (sequence === undefined)
    return new Problem(`command ${n} spans too many events to draw`, `use why ${n} for an explanation`, place);
  return {
    blocks: [figureBlock({ kind: 'sequence', data: sequence }, (width) => drawSequenceDiagram(sequence, width))],
  };
}

function roleOf(state: SessionState, machineId: MachineId): Participant['role'] {
  const machine = state.world.machines[machineId];
  if (machine === undefined) return undefined;
  if (!machine.up) return 'down';
  if (machine.paused) return 'paused';
  return isDrawnAsLeader(state, machineId) ? 'leader' : undefined;
}
