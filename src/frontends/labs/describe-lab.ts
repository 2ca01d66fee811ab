import type { Lab } from '../../book/labs.ts';
import { capitalize, formatCount, sanitizeForTerminal } from '../../core/text.ts';
import { formatThousands } from '../../hunt/report.ts';
import type { LabFailure } from '../../labs/grading/failure.ts';
import type { Grade } from '../../labs/grading/grade.ts';
import type { LongerWait } from '../../labs/grading/late-convergence.ts';
import { type Block, type Line, styled, textBlock } from '../../view/block.ts';
import { lineWidth, wrapLine } from '../../view/line-layout.ts';
import { describeEvidence, type EvidenceLimits, isCramped } from './describe-evidence.ts';

export const GAP = textBlock([]);

/** The most rows that a report may give to the script, to each operation's messages, to each node's disk, and to the log. */
export interface ReportLimits extends EvidenceLimits {
  readonly commands: number;
  /** How to see the rest, with code in backticks. */
  readonly remedy: string;
}

export const USUAL_LIMITS: ReportLimits = {
  commands: Infinity,
  messages: 5,
  changes: 6,
  logs: 6,
  remedy: '`--full` shows them.',
};
export const NO_LIMITS: ReportLimits = {
  commands: Infinity,
  messages: Infinity,
  changes: Infinity,
  logs: Infinity,
  remedy: 'At the prompt, `log` and `diagram` show more.',
};

/** Styles the parts in backticks as code. */
export function withCode(text: string): Line {
  return sanitizeForTerminal(text)
    .split(/(`[^`]*`)/)
    .map((part, i) => (i % 2 === 0 ? part : styled(part, 'command')));
}

export function describeTask({ name, title, task }: Lab): readonly Block[] {
  return [
    textBlock([styled(`${name}: ${title}`, 'heading')]),
    ...task.flatMap((paragraph) => [GAP, textBlock(withCode(paragraph))]),
  ];
}

export function describeHint({ hints }: Lab, index: number): Block {
  const line = [styled(`Hint ${index + 1} of ${hints.length}: `, 'strong'), ...withCode(hints[index] ?? '')];
  return { kind: 'text', lines: [line], hangingIndent: 2 };
}

export function describeGrade(lab: Lab, grade: Grade, limits: ReportLimits = USUAL_LIMITS): readonly Block[] {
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

/** By the requirement that failed (`LabFailure.check`). Any other is a model, and reads like `not linearizable`. */
const HEADLINES: Readonly<Record<string, string>> = {
  'no errors': 'the code stopped',
  'no stale read': 'a stale read',
  available: 'not available',
  convergence: 'no convergence on the right value',
  expectation: 'a wrong result',
};

const WRAP_INDENT = 14;

/** If a row that is too long ends in a gap and a dimmed remark, such as a cause, a line break replaces the gap. */
function wrapRow(row: Line, width: number): readonly Line[] {
  const last = row.at(-1);
  if (lineWidth(row) <= width || typeof last !== 'object' || last.style !== 'dim')
    return wrapLine(row, width, WRAP_INDENT);
  return [...wrapLine(row.slice(0, -2), width, WRAP_INDENT), ...wrapLine([' '.repeat(WRAP_INDENT), last], width, 2)];
}

/**
 * Folds the earliest commands until the script fits in `limit` rows: consecutive ones become a row such as
 * `… 5 commands without a fault`. A fault and the failed operation, number `op`, keep their rows even so.
 */
function describeScript({ script, op }: LabFailure, limit: number): readonly Line[] {
  const width = Math.max(...script.map(({ command }) => command.length));
  const lines: Line[] = [];
  /** The number of foldable commands that the last row stands for. */
  let foldable = 0;
  for (const [i, { command, result, fault }] of script.entries()) {
    const isFailed = i + 1 === op;
    const commandsLeft = script.length - i;
    const isTooLong = lines.length + commandsLeft > limit;
    foldable = fault || isFailed ? 0 : foldable + 1;
    const number = styled(`${i + 1}`.padStart(3), 'dim');
    if (isTooLong && foldable > 1) lines.splice(-1, 1, [styled(`  …  ${foldable} commands without a fault`, 'dim')]);
    else if (result === undefined) lines.push([number, '  ', styled(command, 'command')]);
    else
      lines.push([
        number,
        '  ',
        styled(command.padEnd(width), 'command'),
        '   ',
        styled(result, isFailed ? 'fail' : 'dim'),
      ]);
  }
  return lines;
}

export function describeLongerWait({ converged, seconds, limitSeconds }: LongerWait): string {
  return converged
    ? `converged after ${seconds} s; the limit is ${limitSeconds} s`
    : `had not converged on the right value after ${seconds} s either`;
}

function describeFailure(lab: Lab, failure: LabFailure, limits: ReportLimits): readonly Block[] {
  const { check, reason, script, explanation, evidence, longerWait } = failure;
  const headline = longerWait?.converged ? 'convergence is too slow' : (HEADLINES[check] ?? `not ${check}`);
  const lines = describeScript(failure, limits.commands);
  const longerRun = longerWait === undefined ? [] : [[`In a longer run, the nodes ${describeLongerWait(longerWait)}.`]];

  // An error begins with a file's name, and the reason for `available` with a node's, so neither is capitalised.
  const verdict =
    check === 'no errors'
      ? [sanitizeForTerminal(reason)]
      : withCode(`${check === 'available' ? reason : capitalize(reason)}.`);
  // The trace shows what an unanswered operation waited for, but not why the code chose a value.
  const wait = check === 'available' && explanation !== undefined ? [withCode(explanation)] : [];
  const { parts, isCut } =
    evidence === undefined ? { parts: [], isCut: false } : describeEvidence(lab, evidence, limits);
  // A `picture` keeps one line for each row, whereas a `drawing` wraps them to the screen's width.
  const toBlock = (rows: readonly Line[]): Block =>
    isCramped(limits)
      ? { kind: 'picture', lines: rows }
      : { kind: 'drawing', draw: (columns) => rows.flatMap((row) => wrapRow(row, columns)) };
  return [
    textBlock([styled(`✗ ${lab.name}: ${headline}`, 'fail')], verdict, ...wait, ...longerRun),
    ...[lines, ...parts].flatMap((rows) => (rows.length === 0 ? [] : [GAP, toBlock(rows)])),
    ...(isCut || lines.length < script.length
      ? [GAP, textBlock(withCode(`Some rows are left out. ${limits.remedy}`))]
      : []),
  ];
}
