import type { Lab } from '../../book/labs.ts';
import { capitalize, formatCount, sanitizeForTerminal } from '../../core/text.ts';
import { formatThousands } from '../../hunt/report.ts';
import type { DiskChange, Evidence } from '../../labs/grading/evidence.ts';
import type { LabFailure } from '../../labs/grading/failure.ts';
import type { Grade } from '../../labs/grading/grade.ts';
import { type Block, type Line, styled, textBlock } from '../../view/block.ts';

export const GAP = textBlock([]);

/** The most rows that a report may give to the script, to each node's disk, and to the log. */
export interface ReportLimits {
  readonly commands: number;
  readonly changes: number;
  readonly logs: number;
}

const NO_LIMITS: ReportLimits = { commands: Infinity, changes: Infinity, logs: Infinity };

/** Longer records push their causes out of the column. */
const MAX_RECORD_COLUMN = 46;

/** Styles the parts in backticks as code. */
export function withCode(text: string): Line {
  return sanitizeForTerminal(text)
    .split(/(`[^`]*`)/)
    .map((part, i) => (i % 2 === 0 ? part : styled(part, 'command')));
}

export function describeTask({ name, title, task }: Lab): readonly Block[] {
  return [textBlock([styled(`${name}: ${title}`, 'heading')]), ...task.flatMap((paragraph) => [GAP, textBlock(withCode(paragraph))])];
}

export function describeHint({ hints }: Lab, index: number): Block {
  const line = [styled(`Hint ${index + 1} of ${hints.length}: `, 'strong'), ...withCode(hints[index] ?? '')];
  return { kind: 'text', lines: [line], hangingIndent: 2 };
}

export function describeGrade(lab: Lab, grade: Grade, limits: ReportLimits = NO_LIMITS): readonly Block[] {
  if (!grade.passed) return describeFailure(lab, grade.failure, limits);
  const { scripts, runs, operations, faults } = grade.tried;
  const [tried, events] = [
    `${formatCount(scripts, 'script')} and ${formatThousands(runs)} random runs`,
    `${formatThousands(operations)} operations and ${formatThousands(faults)} faults and repairs`,
  ];
  return [
    textBlock([styled(`✓ ${lab.name}: passed`, 'ok')]),
    GAP,
    textBlock([`${tried}, with ${events}, found no bug. That is a test, not a proof.`]),
  ];
}

const HEADLINES: Readonly<Record<string, string>> = {
  'no errors': 'the code stopped',
  'no stale read': 'a stale read',
  available: 'not available',
  convergence: 'no convergence on the right value',
  expectation: 'a wrong result',
};

function describeFailure(
  lab: Lab,
  { check, reason, script, op, explanation, evidence }: LabFailure,
  limits: ReportLimits,
): readonly Block[] {
  const width = Math.max(...script.map(({ command }) => command.length));
  const lines = script.map(({ command, result }, i): Line => {
    const number = styled(`${i + 1}`.padStart(3), 'dim');
    if (result === undefined) return [number, '  ', styled(command, 'command')];
    return [number, '  ', styled(command.padEnd(width), 'command'), '   ', styled(result, i + 1 === op ? 'fail' : 'dim')];
  });
  const hidden = lines.length - limits.commands + 1;
  if (hidden > 1) lines.splice(0, hidden, [styled(`  …  ${hidden} earlier commands`, 'dim')]);
  // An error begins with its file, and other reasons may begin with a node.
  const verdict =
    check === 'no errors' ? [sanitizeForTerminal(reason)] : withCode(`${check === 'available' ? reason : capitalize(reason)}.`);
  // The trace shows what an unanswered operation waited for, but not why the code chose a value.
  const wait = check === 'available' && explanation !== undefined ? [withCode(explanation)] : [];
  const pictures = [
    lines,
    ...(evidence === undefined ? [] : [describeDisks(lab, evidence, limits.changes), describeLogs(evidence, limits.logs)]),
  ];
  return [
    textBlock([styled(`✗ ${lab.name}: ${HEADLINES[check] ?? `not ${check}`}`, 'fail')], verdict, ...wait),
    ...pictures.flatMap((picture): readonly Block[] => (picture.length === 0 ? [] : [GAP, { kind: 'picture', lines: picture }])),
  ];
}

const place = (node: string, command: number): Line => ['  ', styled(node, 'node'), styled(`#${command}`.padStart(5), 'dim'), '  '];

function describeDisks({ nodes }: Lab, { changes, changeCount }: Evidence, limit: number): readonly Line[] {
  if (limit === 0) return [];
  if (changes.length === 0) return [['No disk changed.']];
  const shown = nodes.map((name) => {
    const own = changes.filter(({ node }) => node === name);
    const erased = own.findLast(({ erasedBy }) => erasedBy !== undefined);
    return own.filter((change, i) => change === erased || i >= own.length - limit);
  });
  const records = shown.flat().flatMap(({ stored }) => stored ?? []);
  const width = Math.max(0, ...records.map(({ length }) => Math.min(length, MAX_RECORD_COLUMN)));
  const toLines = ({ node, command, stored, cause, erasedBy }: DiskChange, i: number, own: readonly DiskChange[]): readonly Line[] => {
    const row = [
      ...place(node, command),
      stored?.padEnd(width) ?? 'no change by the message',
      stored === undefined ? ' ' : '  ',
      styled(cause, 'dim'),
    ];
    if (erasedBy === undefined || own.findLastIndex((other) => other.erasedBy === erasedBy) > i) return [row];
    const count = own.filter((other) => other.erasedBy === erasedBy).length;
    const erased = count === 1 ? 'that change, which was' : `those ${count} changes, which were`;
    return [row, [...place(node, erasedBy), styled(`the power loss erased ${erased} not flushed`, 'lost')]];
  };
  const title =
    records.length < changeCount ? `The last changes on disk (${records.length} of ${formatThousands(changeCount)})` : 'Changes on disk';
  return [
    [styled(`${title}, by node and command:`, 'strong')],
    ...shown.flatMap((own, i) => (own.length === 0 ? [['  ', styled(nodes[i] ?? '', 'node'), '       no changes']] : own.flatMap(toLines))),
  ];
}

function describeLogs({ logs, logCount }: Evidence, limit: number): readonly Line[] {
  const shown = logs.slice(Math.max(0, logs.length - limit));
  if (shown.length === 0) return [];
  const title = `console.log${shown.length < logCount ? ` (the last ${shown.length} of ${formatThousands(logCount)})` : ''}:`;
  return [[styled(title, 'strong')], ...shown.map(({ node, command, text }) => [...place(node, command), text])];
}
