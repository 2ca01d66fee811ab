import { isProblem, Problem } from '../../core/problem.ts';
import { ArgumentReader } from '../../lang/argument-reader.ts';
import type { Statement } from '../../lang/statement.ts';
import type { Command, CommandContext, CommandResult, TimelineEntry } from '../../session/command.ts';
import { figureBlock } from '../../view/diagram/figure.ts';
import { foldDiagram } from '../../view/diagram/fold-repeats.ts';
import { drawSpaceTimeDiagram } from '../../view/diagram/space-time-diagram.ts';
import { buildSpaceTimeDiagram } from '../../why/index.ts';
import { rejectExtraArguments } from '../arguments.ts';
import { compactDiagram } from './diagram-compact.ts';
import { isDrawnAsLeader } from './rival-leaders.ts';
import { traceSession } from './trace-context.ts';

// The `diagram` command, which draws a space-time diagram: each node has a line, and messages pass between the lines.
// `diagram` covers the run, or as much of its end as fits the limit on events, and `diagram 3` covers command 3. This
// file replays those commands with tracing, and src/why builds the diagram from the trace. For `diagram compact`, see
// diagram-compact.ts.

/** Limit on the number of events traced for one diagram. */
export const MAX_TRACED_EVENTS = 600_000;

interface DiagramArgs {
  /** The command to draw, or null if none is named. */
  readonly n: number | null;
  readonly compact: boolean;
}

/** The word `compact` may come before or after the number. */
function parseArgs(statement: Statement): DiagramArgs | Problem {
  const reader = new ArgumentReader(statement, 'diagram 3 compact');
  const startsWithCompact = reader.keyword('compact') !== undefined;
  const n = reader.remaining === 0 ? null : reader.integer('the number of a command', 1, 1_000_000_000);
  if (isProblem(n)) return n;
  const compact = startsWithCompact || reader.keyword('compact') !== undefined;
  return rejectExtraArguments(reader) ?? { n, compact };
}

export const diagramCommand: Command<DiagramArgs> = {
  verb: 'diagram',
  usage: ['diagram', 'diagram 3', 'diagram compact', 'diagram 3 compact'],
  help: 'draw the messages, operations and faults of the run or of one command; compact shows only the main messages of one client operation',
  example: 'diagram',
  group: 'look',
  changes: 'view',
  parse: parseArgs,
  *run(context, { n, compact }): Generator<void, CommandResult | Problem> {
    const entry = n === null ? undefined : context.session.path().find((candidate) => candidate.n === n);
    if (n !== null && entry === undefined)
      return new Problem(
        `command ${n} is not an operation, fault or wait in the current run`,
        'use diagram without a number to draw the whole run',
        context.statement.place,
      );
    return yield* compact ? compactDiagram(context, entry, MAX_TRACED_EVENTS) : fullDiagram(context, entry);
  },
};

/** Draws the given command or, without one, the recent commands. */
function* fullDiagram(
  context: CommandContext,
  entry: TimelineEntry | undefined,
): Generator<void, CommandResult | Problem> {
  const shown = entry === undefined ? recentEntries(context.session.path()) : [entry];
  const fromUs = shown[0]?.prev?.endUs ?? 0;
  if (countEvents(shown) > MAX_TRACED_EVENTS) return tooManyEventsError(context, shown);

  const { traceContext, state } = yield* traceSession(context, {
    traceInFull: shown,
    last: entry,
    maxEvents: MAX_TRACED_EVENTS,
  });
  const data = yield* buildSpaceTimeDiagram(traceContext, {
    fromUs,
    toUs: entry?.endUs ?? state.world.nowUs,
    leads: (machineId) => isDrawnAsLeader(state, machineId),
    ...(entry && { command: entry.n }),
  });
  if (data.rows.length === 0)
    return new Problem('nothing has happened yet', {
      before: 'run a command first, for example ',
      example: 'set x apple',
    });

  // Folding repeated rows, and then drawing, each start in a new time slice.
  yield;
  const picture = yield* foldDiagram(data);
  yield;
  return {
    blocks: [figureBlock({ kind: 'space-time', data: picture }, (width) => drawSpaceTimeDiagram(picture, width))],
  };
}

/** The most recent commands that together fit the event limit. Always includes the last command. */
function recentEntries(path: readonly TimelineEntry[]): readonly TimelineEntry[] {
  let first = Math.max(0, path.length - 1);
  const total = path.at(-1)?.events ?? 0;
  const countEventsFrom = (index: number): number => total - (path[index]?.prev?.events ?? 0);
  while (first > 0 && countEventsFrom(first - 1) <= MAX_TRACED_EVENTS) first--;
  return path.slice(first);
}

/** The number of events during consecutive commands. An entry's `events` is a running total. */
export function countEvents(entries: readonly TimelineEntry[]): number {
  return (entries.at(-1)?.events ?? 0) - (entries[0]?.prev?.events ?? 0);
}

function tooManyEventsError(context: CommandContext, shown: readonly TimelineEntry[]): Problem {
  const millions = Math.round(countEvents(shown) / 100_000) / 10;
  return new Problem(
    `${millions} million events are too many for one diagram`,
    'use shorter waits, or draw a different command, for example diagram 3',
    context.statement.place,
  );
}
