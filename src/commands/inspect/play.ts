import { isProblem, Problem } from '../../core/problem.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { ArgumentReader } from '../../lang/argument-reader.ts';
import { formatStatement } from '../../lang/format.ts';
import type { Statement } from '../../lang/statement.ts';
import { buildPlay, Recorder } from '../../play/index.ts';
import { buildClusterOverview } from '../../session/cluster-overview.ts';
import type { Command, CommandContext, CommandResult, TimelineEntry, TraceOptions } from '../../session/command.ts';
import { writesOfCommand } from '../../session/missed-writes.ts';
import type { SessionState } from '../../session/state.ts';
import { replayCommand } from '../../session/timeline.ts';
import type { Trace } from '../../sim/trace.ts';
import { playBlock } from '../../view/play/captions.ts';
import type { Play } from '../../view/view-model.ts';
import type { Clause, TraceContext } from '../../why/index.ts';
import { rejectExtraArguments } from '../arguments.ts';
import { lastMilestones } from '../time/milestones.ts';
import { concludeEntry, observeEntry } from '../why/explain-entry.ts';
import { isAdministrative } from '../why/observe-run.ts';
import { countEvents, MAX_TRACED_EVENTS } from './diagram.ts';
import { buildTraceContext, traceSession } from './trace-context.ts';

// The `play` command. It replays the session up to one command, and gives `buildPlay` (see src/play/README.md) two
// things: a `Recorder` that has watched that command, and the conclusion, which is how `why` sums up its result.
//
// The story may go on after the command. In `set x 1 & wait 1s; play 1`, the write finishes during the `wait`, so the
// recorder also watches the later commands for as long as the operation is pending.

/** A bare `play` looks this far back for a command that did something. */
const MAX_IDLE_COMMANDS = 8;
/** Without a conclusion to draw, the steps need only the recent past. */
const MAX_EARLIER_EVENTS = 4000;

export const playCommand: Command<number | null> = {
  verb: 'play',
  usage: ['play', 'play 3'],
  help: 'watch a command step by step, with its messages and decisions; by default the last one that did something',
  example: 'set x apple; play',
  group: 'look',
  changes: 'view',
  parse: (statement) => {
    const reader = new ArgumentReader(statement, 'play 3');
    const n = reader.remaining === 0 ? null : reader.integer('the number of a command', 1, 1_000_000_000);
    return isProblem(n) ? n : (rejectExtraArguments(reader) ?? n);
  },
  *run(context, n): Generator<void, CommandResult | Problem> {
    const { place } = context.statement;
    const path = context.session.path();
    const entries = n === null ? path.slice(-MAX_IDLE_COMMANDS).reverse() : path.filter((entry) => entry.n === n);
    if (n !== null && entries.length === 0)
      return new Problem(
        `command ${n} is not an operation, fault or wait in the current run`,
        'use play without a number for the last one',
        place,
      );

    for (const entry of entries) {
      if (countEvents([entry]) > MAX_TRACED_EVENTS)
        return new Problem(
          `command ${entry.n} has too many events to play`,
          { before: 'play a shorter wait, for example ', example: 'wait 1m; play' },
          place,
        );
      const play = yield* playEntry(context, entry);
      if (play !== undefined) return { blocks: [playBlock(play)], row: { play } };
    }

    const what = n === null ? 'there is nothing to play yet' : `nothing changed during command ${n}`;
    return new Problem(
      what,
      { before: 'make something happen first, for example ', example: 'set x apple; play' },
      place,
    );
  },
};

/** True if later commands have decided the operation's result, or may have decided the fate of its write. */
function dependsOnLaterCommands({ session, state }: CommandContext, entry: TimelineEntry): boolean {
  if (entry === session.head) return false;
  const result = state.results.get(entry.n);
  const finishedLater = result !== undefined && result.atUs + result.tookUs > entry.endUs;
  if (state.open.has(entry.n) || finishedLater) return true;

  const isDisturbed = session
    .path()
    .some((other) => other.command.group === 'faults' || isAdministrative(session, other));
  const isFateInDoubt = isDisturbed || result?.outcome === 'unknown';
  return isFateInDoubt && writesOfCommand(state, entry.n).length > 0;
}

interface ConcludedReplay {
  readonly traced: TraceContext;
  /** The replayed cluster just after the command. It is a copy, which may be run further. */
  readonly state: SessionState;
  readonly conclusion: readonly Clause[];
}

/** One replay gives both the steps and the conclusion, unless the conclusion needs the later commands too. */
function* replayEntry(
  context: CommandContext,
  entry: TimelineEntry,
  beforeLast: NonNullable<TraceOptions['beforeLast']>,
): Generator<void, ConcludedReplay> {
  if (!dependsOnLaterCommands(context, entry)) {
    const observed = yield* observeEntry(context, entry, { last: entry, beforeLast });
    return { traced: observed, state: observed.state, conclusion: yield* concludeEntry(context, observed) };
  }

  const { traceContext, state } = yield* traceSession(context, {
    traceInFull: [entry],
    last: entry,
    maxEvents: MAX_EARLIER_EVENTS,
    beforeLast,
  });
  return {
    traced: traceContext,
    state,
    conclusion: yield* concludeEntry(context, yield* observeEntry(context, entry)),
  };
}

/** Returns undefined if the command did nothing that could be shown. */
function* playEntry(context: CommandContext, entry: TimelineEntry): Generator<void, Play | undefined> {
  const { session } = context;
  const texts = session.commandTexts;

  let started: Recorder | undefined;
  const { conclusion, state, traced } = yield* replayEntry(context, entry, (stateBefore, trace) => {
    started = startRecorder(stateBefore, trace, texts);
  });
  const recorder = assertDefined(started, 'the last command is always replayed');
  const milestones = lastMilestones.get(traced.trace);
  recorder.observe();

  const path = session.path();
  const later = path.slice(path.indexOf(entry) + 1);
  const firstUnplayed = yield* followOperation(context, state, entry, later, recorder);
  recorder.observe();

  // A command is cited with its number if another has the same text.
  const needsNumber = (n: number): boolean =>
    path.some((other) => other.n !== n && texts.get(other.n) === texts.get(n));
  // Build the context again, because later commands may have added clients and nodes.
  const traceContext = { ...traced, ...buildTraceContext(session, state, traced.trace), needsNumber };
  const operationText = (op: number): string => {
    const statement = path.find(({ n }) => n === op)?.statement;
    return statement?.client === undefined ? (texts.get(op) ?? '') : formatWithoutClient(statement);
  };
  // The conclusion may describe commands that were not played. It is then shown with the present cluster.
  const hasSequel = firstUnplayed !== undefined && dependsOnLaterCommands(context, entry);
  return buildPlay({
    entry,
    context: traceContext,
    recorder,
    state,
    texts,
    operationText,
    milestones,
    conclusion,
    sequel: hasSequel ? { n: firstUnplayed.n, cluster: buildClusterOverview(context.state, texts) } : undefined,
    isAdministrative: isAdministrative(session, entry),
  });
}

/** Called just before the played command is replayed. The recorder joins any observer that the trace already has. */
function startRecorder(state: SessionState, trace: Trace, texts: ReadonlyMap<number, string>): Recorder {
  const recorder = new Recorder(state, trace, texts);
  const earlierObserver = trace.observer;
  trace.observer = (process) => {
    earlierObserver?.(process);
    recorder.observe(process);
  };
  // Forget the elections and failovers of an earlier wait, so that they cannot become this play's title.
  lastMilestones.delete(trace);
  return recorder;
}

/** `ana: read x &` becomes `read x`. Option names keep the spelling in which they were typed. */
function formatWithoutClient({ client: _, ...statement }: Statement): string {
  const options = statement.options.map((option) => ({
    ...option,
    name: { ...option.name, text: option.written ?? option.name.text },
  }));
  return formatStatement({ ...statement, options, background: false });
}

/**
 * Replays the `later` commands on `state` for as long as the entry's operation is pending, within the limit on events.
 * Returns the first of them that it did not begin.
 */
function* followOperation(
  context: CommandContext,
  state: SessionState,
  { n }: TimelineEntry,
  later: readonly TimelineEntry[],
  recorder: Recorder,
): Generator<void, TimelineEntry | undefined> {
  const result = context.state.results.get(n);
  // A command stops as soon as it reaches its time limit, which may be before other events of that instant. So the
  // limit is one microsecond after the operation's end.
  const endUs = result === undefined ? Number.POSITIVE_INFINITY : result.atUs + result.tookUs + 1;
  const maxEvents = state.world.events + MAX_TRACED_EVENTS;

  for (const [i, next] of later.entries()) {
    const isEndOutOfReach = next.endUs < endUs && next.events > maxEvents;
    if (!state.open.has(n) || isEndOutOfReach) return next;

    const untilUs = Math.min(endUs, next.untilUs ?? Number.POSITIVE_INFINITY);
    const shortened = next.endUs > untilUs ? { ...next, untilUs } : next;
    for (const _ of replayCommand(context.session, state, shortened, context)) {
      if (state.world.events > maxEvents) return later[i + 1];
      yield;
    }
    // A fault is no event, so it would otherwise be seen only with the next one.
    recorder.observe();
  }
  return undefined;
}
