import { formatCount } from '../../core/text.ts';
import type { CommandContext, TraceOptions } from '../../session/command.ts';
import type { ExplanationRule } from '../../sim/explanation-rules.ts';
import { TRACE_REASON } from '../../sim/trace.ts';
import { type Block, type Line, styled, textBlock } from '../../view/block.ts';
import { traceSession } from './trace-context.ts';

// `log` for a system that runs a learner's code, where it shows what the nodes printed with `console.log`. Those lines
// are only recorded in a trace, as the fact `text` of the system's `printRule`, so this replays the session. Each is
// shown with its node and its command's number, as in `a   #3  got a vote`.

const MAX_EVENTS = 300_000;
/** Applies unless the command has `last=`. */
const MAX_LINES = 1000;

/** The lines that some nodes printed, in order, with the commands during which they did. `last` may be infinite. */
export function* listPrintedLines(
  context: CommandContext,
  printRule: ExplanationRule,
  nodes: readonly number[],
  last: number,
): Generator<void, readonly Block[]> {
  // The trace's length when each command began.
  const starts: { readonly row: number; readonly n: number }[] = [];
  const betweenCommands: TraceOptions['betweenCommands'] = (_, trace, next) =>
    next && starts.push({ row: trace.length, n: next.n });
  const { traceContext } = yield* traceSession(context, { traceInFull: [], maxEvents: MAX_EVENTS, betweenCommands });
  const { trace, names, gaps, start } = traceContext;

  const rows: number[] = [];
  for (let row = 1; row <= trace.length; row++)
    if (trace.kind(row) === TRACE_REASON && trace.because(row).rule === printRule && nodes.includes(trace.machine(row)))
      rows.push(row);

  const lines = rows.slice(-(Number.isFinite(last) ? last : MAX_LINES)).map((row): Line => {
    const n = starts.findLast((command) => command.row < row)?.n;
    const text = String(trace.because(row).facts['text']);
    return [
      styled(names(trace.machine(row)), 'node'),
      styled((n === undefined ? '' : `#${n}`).padStart(5), 'dim'),
      '  ',
      text,
    ];
  });

  const notes: string[] = [];
  if (rows.length === 0) notes.push('no lines from console.log');
  if (lines.length < rows.length)
    notes.push(`the last ${lines.length} of ${formatCount(rows.length, 'line')}; last=${rows.length} shows them all`);
  const isTracePartial = gaps || start !== undefined;
  if (isTracePartial) notes.push('the run is too long to replay in full, so some lines may be missing');
  return [{ kind: 'text', lines, hangingIndent: 8 }, textBlock(...notes.map((note) => [styled(note, 'dim')]))];
}
