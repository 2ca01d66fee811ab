import { pushAll } from '../../core/arrays.ts';
import { formatValueOrNone, joinWith } from '../../core/text.ts';
import { formatDuration } from '../../core/units.ts';
import type { Outcome, Value } from '../../sim/process.ts';
import type { Line, StyledSpan, TextStyle, TreeNode } from '../../view/block.ts';

export { formatCount as count } from '../../core/text.ts';

export function styledSpan(text: string, style: TextStyle): StyledSpan {
  return { text, style };
}

export function formatInlineValue(value: NonNullable<Value>): string {
  return typeof value === 'object' ? `[${value.join(', ')}]` : formatValueOrNone(String(value)) || 'an empty value';
}

/** Formats a command for use in a sentence. The backticks delimit it when colour is off. */
export function quoteCommand(text: string): Line {
  return [styledSpan('`', 'quote'), styledSpan(text, 'command'), styledSpan('`', 'quote')];
}

const OUTCOME_VERBS: Readonly<Record<Outcome['status'], string>> = {
  ok: 'succeeded',
  fail: 'failed',
  unknown: 'ended with an unknown outcome',
};

export function describeOutcome(command: string, status: Outcome['status']): Line {
  return line(quoteCommand(command), ' ', styledSpan(OUTCOME_VERBS[status], status));
}

export type LinePart = string | StyledSpan | Line | undefined;

/** Concatenates parts into a line, skipping undefined and empty ones. */
export function line(...pieces: readonly LinePart[]): Line {
  const result: (string | StyledSpan)[] = [];
  for (const piece of pieces) {
    if (piece === undefined || piece === '') continue;
    if (typeof piece === 'string' || !isLine(piece)) result.push(piece);
    else pushAll(result, piece);
  }
  return result;
}

function isLine(piece: StyledSpan | Line): piece is Line {
  return Array.isArray(piece);
}

export function tree(head: Line, children: readonly TreeNode[] = []): TreeNode {
  return { line: head, children };
}

/**
 * Formats `a`, `a and b` or `a, b and c`. Lists of more than five show the first four and a count.
 */
export function formatNameList(names: readonly string[], conjunction: 'and' | 'or' = 'and'): string {
  const shown = names.length > 5 ? [...names.slice(0, 4), `${names.length - 4} others`] : names;
  return joinWith(conjunction, shown);
}

/**
 * Describes repetition from timestamps in microseconds: `14 times, every 500 ms`. Returns an empty
 * string for a single occurrence.
 */
export function describeFrequency(timesUs: readonly number[]): string {
  const n = timesUs.length;
  if (n < 2) return '';
  const first = timesUs[0] ?? 0;
  const last = timesUs[n - 1] ?? 0;
  if (n === 2 || last === first) return n === 2 ? 'twice' : `${n} times`;
  const gaps = timesUs.slice(1).map((at, i) => at - (timesUs[i] ?? 0));
  const mean = (last - first) / (n - 1);
  const steady = gaps.every((gap) => Math.abs(gap - mean) <= mean / 8);
  return steady ? `${n} times, every ${formatDuration(mean)}` : `${n} times in ${formatDuration(last - first)}`;
}
