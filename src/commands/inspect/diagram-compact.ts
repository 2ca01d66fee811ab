import { type MachineId, NO_OP } from '../../core/ids.ts';
import { Problem } from '../../core/problem.ts';
import type { CommandContext, CommandResult, TimelineEntry } from '../../session/command.ts';
import type { SessionState } from '../../session/state.ts';
import { figureBlock } from '../../view/diagram/figure.ts';
import { drawSequenceDiagram, type Participant } from '../../view/diagram/sequence-diagram.ts';
import { buildSequenceDiagram } from '../../why/index.ts';
import { isDrawnAsLeader } from './rival-leaders.ts';
import { traceSession } from './trace-context.ts';

// `diagram compact`, a sequence diagram of one client operation's main messages. This file replays the session to gather
// what the diagram needs, and `buildSequenceDiagram` in src/why selects the messages.

/** The limit on events traced for the commands before and after the operation being drawn. */
const SURROUNDING_EVENTS = 60_000;
/**
 * How far a copy of the cluster runs past the reply to find replication that has not started yet.
 */
const LOOKAHEAD_US = 200_000;
const LOOKAHEAD_EVENTS = 2000;

/** Draws the given client operation, or the last one. A command with over `maxEvents` events is not traced in full. */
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
  // A background operation ends during a later command.
  const endingEntry =
    endUs === undefined ? undefined : session.path().find((other) => other.n >= n && other.endUs >= endUs);

  // The diagram shows the nodes' roles before the operation, and who had become leader by its end.
  const before = yield* replayUpTo(context, entry.prev ?? entry);
  const after = yield* replayUpTo(context, endingEntry);

  // Only the start of a very long command is traced.
  const traceInFull = [entry, endingEntry ?? entry].filter(
    ({ events, prev }) => events - (prev?.events ?? 0) <= maxEvents,
  );
  const { traceContext, state: replayed } = yield* traceSession(context, {
    traceInFull,
    maxEvents: SURROUNDING_EVENTS,
  });

  // Note where the present is, and then run ahead. The replayed cluster is a copy, and is still being traced.
  const present = traceContext.trace.length;
  const { nowUs } = replayed.world;
  if (endUs !== undefined) replayed.world.run(endUs + LOOKAHEAD_US, NO_OP, LOOKAHEAD_EVENTS);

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

/** The state after the command `last`, or after the latest command if that is undefined. */
function* replayUpTo(context: CommandContext, last: TimelineEntry | undefined): Generator<void, SessionState> {
  const { state } = yield* context.session.record({ traceInFull: [], last, maxEvents: 0 }, context);
  return state;
}

function roleOf(state: SessionState, machineId: MachineId): Participant['role'] {
  const machine = state.world.machines[machineId];
  if (machine === undefined) return undefined;
  if (!machine.up) return 'down';
  if (machine.paused) return 'paused';
  return isDrawnAsLeader(state, machineId) ? 'leader' : undefined;
}
