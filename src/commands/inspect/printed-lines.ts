import { formatCount } from '../../core/text.ts';
import type { CommandContext, TraceOptions } from '../../session/command.ts';
import type { ExplanationRule } from '../../sim/explanation-rules.ts';
import { TRACE_REASON } from '../../sim/trace.ts';
import { type Block, type Line, styled, textBlock } from '../../view/block.ts';
import { traceSession } from './trace-context.ts';

const MAX_EVENTS = 300_000;
/** Applies unless the command has `last=`. */
const MAX_LINES = 1000;

/** The lines that some nodes printed, in order, with the commands during which they did. */
export function* listPrintedLines(
  context: CommandContext,
  rule: ExplanationRule,
  nodes: readonly number[],
  last: number,
): Generator<void, readonly Block[]> {
  const starts: { readonly row: number; readonly n: number }[] = [];
  const betweenCommands: TraceOptions['betweenCommands'] = (_, trace, next) =>
    next && starts.push({ row: trace.length, n: next.n });
  const { traceContext } = yield* traceSession(context, { traceInFull: [], maxEvents: MAX_EVENTS, betweenCommands });
  const { trace, names, gaps, start } = traceContext;
  const rows: number[] = [];
  for (let row = 1; row <= trace.length; row++)
    if (trace.kind(row) === TRACE_REASON && trace.because(row).rule === rule && nodes.includes(trace.machine(row)))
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
  const notes = [
    rows.length === 0 && 'no lines from console.log',
    lines.length < rows.length &&
      `the last ${lines.length} of ${formatCount(rows.length, 'line')}; last=${rows.length} shows them all`,
    (gaps || start !== undefined) && 'the run is too long to replay in full, so some lines may be missing',
  ].flatMap((note): readonly Line[] => (note === false ? [] : [[styled(note, 'dim')]]));
  return [{ kind: 'text', lines, hangingIndent: 8 }, textBlock(...notes)];
}
