import { groupBy } from '../../core/arrays.ts';
import { type MachineId, NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import { expandNodeReferences, nodeReference } from '../../core/references.ts';
import { formatDuration } from '../../core/units.ts';
import type { ExplanationRule } from '../../sim/explanation-rules.ts';
import { TRACE_REASON } from '../../sim/trace.ts';
import type { Line } from '../../view/block.ts';
import type { ExplanationBuilder } from '../explanation-builder.ts';
import { individualNodesIn } from '../text/clause.ts';
import { formatExplanationRule } from '../text/explanation-templates.ts';
import { describeFrequency, line, styledSpan } from '../text/format.ts';

/**
 * Repeats of one reason (a protocol decision recorded in the trace) on one node, reported once with
 * a count.
 */
export interface ReasonGroup {
  readonly proc: MachineId;
  readonly rule: ExplanationRule;
  /** The trace rows that record the decision, in order. */
  readonly rows: readonly number[];
}

/**
 * Groups recorded protocol decisions by node, rule and the nodes they mention, in order of first
 * occurrence.
 */
export function groupRepeatedReasons(builder: ExplanationBuilder, rows: readonly number[]): readonly ReasonGroup[] {
  const { trace } = builder.index;
  const result = new Map<string, { proc: MachineId; rule: ExplanationRule; rows: number[] }>();
  for (const row of rows) {
    if (trace.kind[row] !== TRACE_REASON) continue;
    const { rule, facts } = trace.because(row);
    const proc = trace.machine[row] as MachineId;
    const key = `${proc} ${rule.id} ${individualNodesIn({ ...rule, facts }).join()}`;
    const existing = result.get(key);
    if (existing === undefined) result.set(key, { proc, rule, rows: [row] });
    else existing.rows.push(row);
  }
  return [...result.values()];
}

/**
 * Formats the group's last reason with its frequency. With `sinceUs`, prefixes the time of the
 * first occurrence.
 */
export function formatReasonGroup(builder: ExplanationBuilder, reason: ReasonGroup, sinceUs?: number): Line {
  const last = reason.rows.at(-1) as number;
  const frequency = describeFrequency(reason.rows.map((row) => builder.timeUs(row)));
  const first = reason.rows[0] as number;
  const when = sinceUs === undefined ? '' : `after ${formatDuration(builder.timeUs(first) - sinceUs)}: `;
  return line(styledSpan(when, 'dim'), builder.formatReason(last), frequency === '' ? '' : ` (${frequency})`);
}

/**
 * The trace rows of the protocol decisions recorded for an operation, optionally filtered by their
 * effect.
 */
export function findOperationReasons(
  builder: ExplanationBuilder,
  op: OpId,
  effects?: readonly ExplanationRule['effect'][],
): readonly number[] {
  const { trace } = builder.index;
  return builder.index
    .rowsOfOperation(op)
    .filter((row) => trace.kind[row] === TRACE_REASON && (effects === undefined || effects.includes(trace.because(row).rule.effect)));
}

/**
 * The trace rows in a range that record protocol decisions unrelated to any operation, filtered by
 * node and effect.
 */
export function findBackgroundReasons(
  builder: ExplanationBuilder,
  machineIds: ReadonlySet<MachineId> | undefined,
  first: number,
  last: number,
  effects: readonly ExplanationRule['effect'][],
): readonly number[] {
  const { trace, reasons } = builder.index;
  return reasons.filter(
    (row) =>
      row >= first &&
      row <= last &&
      trace.kind[row] === TRACE_REASON &&
      trace.op[row] === NO_OP &&
      (machineIds === undefined || machineIds.has(trace.machine[row] as MachineId)) &&
      effects.includes(trace.because(row).rule.effect),
  );
}

/**
 * Formats reasons, merging those that differ only in the reporting node:
 * `a, b and c ignored version 5: it holds 9`.
 */
export function mergeReasonsAcrossNodes(builder: ExplanationBuilder, reasons: readonly ReasonGroup[]): readonly Line[] {
  const groups = groupBy(reasons, (reason) => formatWithSubject(builder, reason, '\u0000'));
  return [...groups.values()].map((group) => {
    const first = group[0] as ReasonGroup;
    if (group.length === 1) return formatReasonGroup(builder, first);
    return line(formatWithSubject(builder, first, builder.names(group.map(({ proc }) => proc).toSorted(compareNumbers))));
  });
}

/** Formats the group's last reason with `self` in place of the reporting node's name. */
function formatWithSubject(builder: ExplanationBuilder, reason: ReasonGroup, self: string): string {
  const { rule, facts } = builder.index.trace.because(reason.rows.at(-1) as number);
  return formatExplanationRule(rule, facts, (proc) => (proc === reason.proc ? self : builder.name(proc)), builder.context.commandText);
}

export type SummaryForm = 'summary' | 'unansweredSummary' | 'overriddenSummary' | 'decisionSummary' | 'staleSummary';

/**
 * Formats the plain-language text of each reason that has one. Clauses that differ only in their
 * subject node are merged: `a and b kept the other value`.
 */
export function formatSummaryClauses(
  builder: ExplanationBuilder,
  rows: readonly number[],
  form: SummaryForm = 'summary',
): readonly string[] {
  const { trace } = builder.index;
  const groups = new Map<string, { readonly row: number; readonly procs: Set<MachineId> }>();
  for (const row of rows) {
    const { rule, facts } = trace.because(row);
    // Capitalize a leading article "a" now. After the placeholders are filled in, it would be
    // mistaken for the node name `a`, which stays lower case.
    const template = (form === 'decisionSummary' || form === 'staleSummary' ? (rule[form] ?? rule.summary) : rule[form])?.replace(
      /^a /,
      'A ',
    );
    if (template === undefined) continue;
    const mentioned = individualNodesIn({ template, facts });
    const recorder = trace.machine[row] as MachineId;
    const subject = mentioned.includes(recorder) ? recorder : mentioned[0];
    const hasSingleSubject = subject !== undefined && (subject === recorder || mentioned.length === 1);
    const key = formatExplanationRule(
      { ...rule, template },
      facts,
      (proc) => (hasSingleSubject && proc === subject ? nodeReference(NO_MACHINE) : builder.name(proc)),
      builder.context.commandText,
    );
    const machineIds = groups.get(key)?.procs ?? new Set();
    if (hasSingleSubject) machineIds.add(subject);
    // A repeated reason moves to the position of its last occurrence.
    groups.delete(key);
    groups.set(key, { row, procs: machineIds });
  }
  return [...groups].map(([key, { row, procs: machineIds }]) => {
    const clause = expandNodeReferences(key, () => builder.names([...machineIds].toSorted(compareNumbers)));
    builder.rulesByClause.set(clause, trace.because(row).rule);
    return clause;
  });
}
