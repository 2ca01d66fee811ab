import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import { formatDuration } from '../../core/units.ts';
import type { DecisionScope, ExplanationRule, RuleFacts } from '../../sim/explanation-rules.ts';
import { TRACE_REASON } from '../../sim/trace.ts';
import type { Line } from '../../view/block.ts';
import { lifeOf } from '../facts/run-facts.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { Claim } from '../text/claim.ts';
import { type Clause, condenseClauses, individualNodesIn } from '../text/clause.ts';
import { describeFrequency, line, styledSpan } from '../text/format.ts';
import { placeholdersOf } from '../text/template.ts';

// Finds the protocol decisions in a trace, and words them.
//
// A handler that decides something, such as to refuse a vote, records an `ExplanationRule` with the facts that fill its
// template (see sim/explanation-rules.ts). That record is one trace row, and is called a reason or a decision. The
// rule's `effect` classifies it, as in `refused` or `elected`. A reason has a full wording, the rule's `template`, and
// may have summaries, which are plainer wordings for the first answer of `why`.
//
// The `find…` functions return trace rows, in order.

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
export function groupRepeatedReasons(run: IndexedRun, rows: readonly number[]): readonly ReasonGroup[] {
  const { trace } = run.index;
  const result = new Map<string, { proc: MachineId; rule: ExplanationRule; rows: number[] }>();
  for (const row of rows) {
    if (trace.kind(row) !== TRACE_REASON) continue;
    const { rule } = trace.because(row);
    const proc = trace.machine(row);
    const key = `${proc} ${rule.id} ${individualNodesIn(run.reasonAt(row)).join()}`;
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
export function formatReasonGroup(run: IndexedRun, reason: ReasonGroup, sinceUs?: number): Line {
  const last = reason.rows.at(-1) as number;
  const frequency = describeFrequency(reason.rows.map((row) => run.timeUs(row)));
  const first = reason.rows[0] as number;
  const when = sinceUs === undefined ? '' : `after ${formatDuration(run.timeUs(first) - sinceUs)}: `;
  return line(styledSpan(when, 'dim'), run.formatReason(last), frequency === '' ? '' : ` (${frequency})`);
}

/**
 * The trace rows of the protocol decisions recorded for an operation, optionally filtered by their
 * effect.
 */
export function findOperationReasons(
  run: IndexedRun,
  op: OpId,
  effects?: readonly ExplanationRule['effect'][],
): readonly number[] {
  const { trace } = run.index;
  return run.index
    .rowsOfOperation(op)
    .filter(
      (row) =>
        trace.kind(row) === TRACE_REASON && (effects === undefined || effects.includes(trace.because(row).rule.effect)),
    );
}

/** The rows in a range that record decisions with these effects, for any operation or none. */
export function findReasons(
  run: IndexedRun,
  first: number,
  last: number,
  effects: readonly ExplanationRule['effect'][],
): readonly number[] {
  const { trace, reasons } = run.index;
  return reasons.filter(
    (row) =>
      row >= first &&
      row <= last &&
      trace.kind(row) === TRACE_REASON &&
      effects.includes(trace.because(row).rule.effect),
  );
}

/**
 * Like `findReasons`, but only for the decisions that belong to no operation and, if given, were made by `machineIds`.
 * A refused vote counts as part of an election, so asking for `elected` finds it too.
 */
export function findBackgroundReasons(
  run: IndexedRun,
  machineIds: ReadonlySet<MachineId> | undefined,
  first: number,
  last: number,
  effects: readonly ExplanationRule['effect'][],
): readonly number[] {
  const { trace } = run.index;
  const refusals = effects.includes('elected')
    ? findReasons(run, first, last, ['refused']).filter((row) => isTimelyVoteRefusal(run, row))
    : [];
  return [...findReasons(run, first, last, effects), ...refusals]
    .sort(compareNumbers)
    .filter((row) => trace.op(row) === NO_OP && (machineIds?.has(trace.machine(row)) ?? true));
}

/** An older vote request says nothing about the candidate as it is now. */
const MAX_VOTE_REQUEST_AGE_US = 500_000;

/** True for a refused vote that has a summary, if the request was recent and the candidate does not lead anyway. */
function isTimelyVoteRefusal(run: IndexedRun, row: number): boolean {
  const { trace } = run.index;
  const { rule, facts } = trace.because(row);
  if (rule.summary === undefined || facts['candidate'] === undefined) return false;

  const requestRow = trace.cause(run.index.handlerOf(row));
  if (run.timeUs(row) - run.timeUs(requestRow) > MAX_VOTE_REQUEST_AGE_US) return false;
  return run.context.facts.leadership.leadersAt(row).every(({ node }) => node !== facts['candidate']);
}

/**
 * Formats reasons, merging those that differ only in the reporting node:
 * `a, b and c ignored version 5: it holds 9`.
 */
export function mergeReasonsAcrossNodes(run: IndexedRun, reasons: readonly ReasonGroup[]): readonly Line[] {
  const clauses = reasons.map(({ rows }) => run.reasonAt(rows.at(-1) as number));
  return condenseClauses(clauses).map((merged) => {
    // A clause that merged with no other is still the same object, and is shown with its frequency.
    const single = reasons[clauses.indexOf(merged)];
    return single === undefined ? run.format(merged) : formatReasonGroup(run, single);
  });
}

/** Which of a rule's summaries to use. `decisionSummary` and `staleSummary` fall back to `summary`. */
export type SummaryForm = 'summary' | 'unansweredSummary' | 'earlySummary' | 'decisionSummary' | 'staleSummary';

/**
 * The plain-language text of each reason that has one. A repeated reason takes the position of its
 * last occurrence, and similar ones are merged: `a and b kept the other value`.
 */
export function summarizeReasons(
  run: IndexedRun,
  rows: readonly number[],
  form: SummaryForm = 'summary',
): readonly Clause[] {
  const hasFallback = form === 'decisionSummary' || form === 'staleSummary';
  const clauses = rows.flatMap((row): readonly Clause[] => {
    const { rule, facts } = run.index.trace.because(row);
    const template = hasFallback ? (rule[form] ?? rule.summary) : rule[form];
    if (template === undefined) return [];

    const resolved = withOperation(run, facts);
    const citesUntracedCall = resolved['op'] === NO_OP && placeholdersOf(template).some(({ name }) => name === 'op');
    return citesUntracedCall ? [] : [{ template, facts: resolved, rule, claims: claimsOfReason(run, row) }];
  });
  return condenseClauses(clauses.toReversed()).toReversed();
}

/** A server may know a write only by the call that brought it, whereas a sentence cites the command. */
function withOperation({ index }: IndexedRun, facts: RuleFacts): RuleFacts {
  const { op: call } = facts;
  if (typeof call !== 'number') return facts;
  const op = index.trace.operationOf(call);
  return op === call ? facts : { ...facts, op };
}

/** If a rule says that some nodes have stored its operation's write, this is the claim that they have. */
function claimsOfReason(run: IndexedRun, row: number): readonly Claim[] {
  const { trace } = run.index;
  const { rule, facts } = trace.because(row);
  const holders = facts[rule.holders ?? ''];
  const write = lifeOf(run.context.facts, trace.op(row))?.write;
  if (write === undefined || holders === undefined || typeof holders === 'string') return [];
  return [
    { kind: 'copies', write: write.op, key: write.key, nodes: [holders].flat(), state: 'held', atUs: run.timeUs(row) },
  ];
}

/** The nodes that, according to a reason, have stored the write. Its rule names the fact that lists them. */
export function holdersIn({ rule, facts }: Pick<Clause, 'rule' | 'facts'>): readonly MachineId[] {
  return [facts[rule?.holders ?? ''] ?? []].flat() as MachineId[];
}

/**
 * Some decisions determine the results of later operations, until the next decision on the same topic (see
 * `DecisionScope`). This finds the latest on each topic up to a row, among those that `concerns` accepts.
 */
export function findLatestDecisions(
  { index: { trace, reasons } }: IndexedRun,
  lastRow: number,
  concerns: (row: number, scope: DecisionScope, facts: RuleFacts) => boolean = () => true,
): readonly number[] {
  const latest = new Map<string, number>();
  for (const row of reasons) {
    if (row > lastRow || trace.kind(row) !== TRACE_REASON) continue;
    const { rule, facts } = trace.because(row);
    if (rule.decides === undefined || !concerns(row, rule.decides, facts)) continue;
    const topic = rule.decides.local === true ? `${rule.decides.topic} ${trace.machine(row)}` : rule.decides.topic;
    // Deleting first moves the topic to the end, which keeps the rows in order.
    latest.delete(topic);
    latest.set(topic, row);
  }
  return [...latest.values()];
}

/** The last plain-language text among an operation's decisions with these effects. */
export function lastSummary(
  run: IndexedRun,
  op: OpId,
  effects: readonly ExplanationRule['effect'][],
): readonly Clause[] {
  return summarizeReasons(run, findOperationReasons(run, op, effects)).slice(-1);
}

/**
 * The rows in which nodes stored, acknowledged, discarded or repaired an operation's write after the run's last row,
 * that is, after its client had given up.
 */
export function findLaterEffects({ whole, index }: IndexedRun, op: OpId): readonly number[] {
  return findOperationReasons(whole, op, ['stored', 'answered', 'dropped', 'repaired']).filter(
    (row) => row > index.lastRow,
  );
}

/** The nodes that a decision names as out of reach. */
export function unreachableIn({ unreachable = [] }: RuleFacts): readonly MachineId[] {
  return typeof unreachable === 'string' ? [] : [unreachable].flat();
}
