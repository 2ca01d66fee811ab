import type { OpId } from '../../core/ids.ts';
import type { CommandContext, SessionInternals, TraceOptions } from '../../session/command.ts';
import type { SessionState } from '../../session/state.ts';
import { listActiveFaults } from '../../sim/faults.ts';
import type { Outcome } from '../../sim/process.ts';
import { timersOf } from '../../sim/program.ts';
import { TRACE_FINISHED, type Trace } from '../../sim/trace.ts';
import type { TraceContext } from '../../why/index.ts';

/** A session to replay, and the time slice in which to do it. */
export type ReplayContext = Pick<CommandContext, 'session' | 'budget'>;

/** A traced replay with its final state, as needed by explanations and diagrams. */
export interface TracedSession {
  readonly traceContext: TraceContext;
  readonly state: SessionState;
}

export function* traceSession(context: ReplayContext, options: TraceOptions): Generator<void, TracedSession> {
  const { session } = context;
  const { trace, state, initialState, gaps } = yield* session.record(options, context);
  // Yield so that processing the trace starts in a new time slice.
  yield;
  return {
    traceContext: {
      ...buildTraceContext(session, state, trace),
      ...(initialState === undefined
        ? {}
        : { start: { atUs: initialState.world.nowUs, faults: listActiveFaults(initialState.world) } }),
      gaps,
    },
    state,
  };
}

/** How explanations refer to a session's nodes and commands. */
export function namingOf(
  session: SessionInternals,
  state: SessionState = session.state,
): Pick<TraceContext, 'names' | 'clientNames' | 'commandText' | 'hidesNumbers'> {
  const { isExercise, hidesNumbers } = session.capabilities;
  return {
    names: (machineId) => state.name(machineId),
    clientNames: state.clientNames,
    commandText: (n) => session.commandTexts.get(n) ?? '',
    hidesNumbers: isExercise === true || hidesNumbers === true,
  };
}

/** Bundles a trace with the node names, command texts and message labels needed to describe it. */
export function buildTraceContext(session: SessionInternals, state: SessionState, trace: Trace): TraceContext {
  const { program } = state.system;
  return {
    trace,
    machineCount: state.nodes.length,
    serverCount: state.servers.length,
    participantCount: state.names.length,
    ...namingOf(session, state),
    describe: (message) => program.describe(message),
    timers: timersOf(program),
  };
}

/** The outcome of an operation, if it finished within the trace. */
export function findOutcomeInTrace(trace: Trace, op: OpId): Outcome | undefined {
  for (let row = trace.length; row > 0; row--)
    if (trace.kind(row) === TRACE_FINISHED && trace.op(row) === op) return trace.outcome(row);
  return undefined;
}
