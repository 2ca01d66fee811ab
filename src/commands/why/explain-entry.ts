import type { OpId } from '../../core/ids.ts';
import type { CommandContext, CommandResult, SessionInternals, TimelineEntry } from '../../session/command.ts';
import { pendingOperationRecord } from '../../session/result-records.ts';
import type { SessionState } from '../../session/state.ts';
import { type Block, type Line, styled, type TreeNode, textBlock, toPlainText } from '../../view/block.ts';
import type { CauseRecord, ResultRecord, VerifiedSuggestions } from '../../view/view-model.ts';
import type { Diagnosis } from '../../why/index.ts';
import {
  type Clause,
  type CommandToExplain,
  clause,
  concludeCommandReplay,
  concludeOperationReplay,
  diagnose,
  type Explanation,
  explainCommand,
  explainOperation,
  findSuspects,
  formatParagraph,
  type OperationToExplain,
  type ReplayFindings,
  SLOW_OPERATION_US,
  withFindings,
} from '../../why/index.ts';
import { namingOf } from '../inspect/trace-context.ts';
import { callOfEntry, describeOperation, recentWritesBefore } from './describe-operation.ts';
import { type ObservedRun, observeRun, type ReplayEnd } from './observe-run.ts';
import { listDefaultsInEffect, listDiskRecoveries } from './system-facts.ts';
import { EVENTS_PER_COMMAND } from './trial-run.ts';
import { verifyCauses } from './verified-causes.ts';
import { renderSuggestions, suggestVerifiedRemedies, suggestWaiting } from './verified-remedies.ts';

// Takes one command of the timeline (an entry) through the stages that src/why/README.md describes. `why` calls
// `explainTimelineEntry`, which runs them all and renders the result. `play` calls `observeEntry` for the replay that
// it animates, and then `concludeEntry` for its closing sentences, which have no remedies.

/** `play` must open at once, so it confirms causes by replay only in a run of up to this size. */
const MAX_VERIFIED_EVENTS = 20_000;

const BLANK_LINE: Line = [];

interface ExplainedEntry {
  readonly explanation: Explanation;
  readonly suggestions: VerifiedSuggestions;
}

/**
 * Explains a command with a summary and suggested remedies. With `more`, adds the tree of causes.
 */
export function* explainTimelineEntry(
  context: CommandContext,
  entry: TimelineEntry,
  more: boolean,
): Generator<void, CommandResult> {
  const { session, state } = context;
  const { explanation, suggestions: found } = yield* explainEntry(context, entry);

  const mayWait = state.open.has(entry.n) || (entry === session.head && found.remedies.length === 0);
  const waiting = mayWait ? yield* suggestWaiting(session, entry.n) : undefined;
  // Any other remedy would repeat an operation that is about to succeed.
  const suggestions = waiting === undefined ? found : { ...found, remedies: [waiting] };

  const { sentences, headline, roots, history, gaps } = explanation;
  const summary = formatParagraph(sentences, namingOf(session));
  const record = {
    n: entry.n,
    summary: toPlainText(summary.length === 0 ? headline : summary),
    causes: roots.map(toCauseRecord),
    history: history.map(toCauseRecord),
    gaps,
  };
  return {
    blocks: renderExplanation(summary, explanation, renderSuggestions(suggestions), more),
    row: { explanation: { ...record, ...suggestions } },
  };
}

function toCauseRecord({ line, children }: TreeNode): CauseRecord {
  return { text: toPlainText(line), children: children.map(toCauseRecord) };
}

/** The summary and the suggestions, and with `more` the details. Without a summary, the details take its place. */
function renderExplanation(
  summary: Line,
  explanation: Explanation,
  suggestions: readonly Block[],
  more: boolean,
): readonly Block[] {
  const paragraph = (...lines: readonly Line[]): Block => ({ kind: 'text', lines, hangingIndent: 2 });
  const { headline } = explanation;
  if (summary.length === 0) return [paragraph(headline), ...renderTrees(explanation), ...suggestions];
  if (!more) return [paragraph(summary), ...suggestions];
  return [paragraph(summary), ...suggestions, paragraph(BLANK_LINE, headline), ...renderTrees(explanation)];
}

function renderTrees({ roots, history, gaps }: Explanation): readonly Block[] {
  const blocks: Block[] = [];
  if (roots.length > 0) blocks.push({ kind: 'tree', roots });
  if (history.length > 0) {
    blocks.push(textBlock(BLANK_LINE, ['History of the writes, each timed from its first copy:']));
    blocks.push({ kind: 'tree', roots: history });
  }
  if (gaps)
    blocks.push(textBlock([styled('Only the start of each long wait was traced, so counts may be too low.', 'dim')]));
  return blocks;
}

/** Collects what a traced replay says about a command that is not a client operation. */
function* describeCommand(
  context: CommandContext,
  entry: TimelineEntry,
  end: ReplayEnd,
): Generator<void, CommandToExplain & ObservedRun> {
  const { session } = context;
  const writes = recentWritesBefore(context, entry);
  // `beforeLast` is set by a caller that draws the command, and so needs all its events.
  const traceInFull = end.beforeLast === undefined ? [] : [entry];
  const run = yield* observeRun(context, entry, { ...end, traceInFull, writes, comparesValues: true });
  return {
    ...run,
    n: entry.n,
    text: session.commandTexts.get(entry.n) ?? '',
    omitsAdvice: session.capabilities.isExercise === true,
    isWait: entry.command.group === 'time',
    defaults: listDefaultsInEffect(session, entry),
    diskRecoveries: listDiskRecoveries(session),
  };
}

/** Explains a command. The causes and remedies of an operation's result are verified by replays. */
export function* explainEntry(context: CommandContext, entry: TimelineEntry): Generator<void, ExplainedEntry> {
  const { session, state } = context;
  const call = callOfEntry(context, entry);
  if (call === undefined) {
    // A wait is replayed up to its end. A fault goes on having effects, so its replay runs up to the present.
    const last = entry.command.group === 'time' ? entry : undefined;
    return {
      explanation: explainCommand(yield* describeCommand(context, entry, { last })),
      suggestions: { remedies: [], preventions: [] },
    };
  }

  // The prompt returns soon after an operation is known to block, which can be before it has reached its wait.
  const isOnItsWay =
    entry === session.head && state.open.get(entry.n)?.waitsFor !== undefined && state.world.pending > 0;
  const input = yield* describeOperation(context, entry, call, { extraUs: isOnItsWay ? SLOW_OPERATION_US : undefined });
  const diagnosis = diagnose(input);
  const row = resultOf(state, input);
  const findings = yield* findCauses(context, diagnosis, { triesSettings: true });
  const explanation = explainOperation(withFindings(diagnosis, findings));

  const { reachedLimit, ...suggestions } = yield* suggestVerifiedRemedies(session, {
    ...input,
    entry,
    call,
    row,
    explanation,
    findings,
    conditions: diagnosis.conditions,
  });
  if (!reachedLimit) return { explanation, suggestions };

  const caveat = clause(
    findings?.reachedLimit === true
      ? 'remedies may be missing too'
      : 'the replay limit was reached, so remedies may be missing',
  );
  return { explanation: { ...explanation, sentences: [...explanation.sentences, caveat] }, suggestions };
}

/** An operation's result. A read that lacks an update is marked as stale. */
function resultOf(
  { results }: SessionState,
  { op, missedWrite, lacksUnknownUpdate }: OperationToExplain,
): ResultRecord | undefined {
  const result = results.get(op);
  return result !== undefined && (missedWrite !== undefined || lacksUnknownUpdate === true)
    ? { ...result, stale: true }
    : result;
}

/** Verifies the suspects by replays. With `triesSettings`, the options are tried too, and not only the commands. */
function* findCauses(
  { session, state }: CommandContext,
  diagnosis: Diagnosis,
  { triesSettings }: { readonly triesSettings: boolean },
): Generator<void, ReplayFindings | undefined> {
  const { op, missedWrite, writeLost, defaults = [] } = diagnosis.input;
  const open = state.open.get(op);
  const result = open === undefined ? resultOf(state, diagnosis.input) : pendingOperationRecord(state, open);
  if (result === undefined) return undefined;

  const isLost = writeLost === true || missedWrite?.isLost === true;
  const disabling = defaults.filter(({ disables }) => disables !== undefined).map(({ option }) => option);
  const isFailover = diagnosis.result.kind === 'stale' && diagnosis.result.absence.isFailover;
  const suspects = findSuspects(diagnosis);
  const { lateFaults } = diagnosis;
  const observed = { result, suspects, lateFaults, missedWrite: missedWrite?.op, isLost, isFailover, disabling };
  return yield* verifyCauses(session, observed, triesSettings);
}

export type ObservedEntry = (CommandToExplain | OperationToExplain) & ObservedRun;

/** Replays the run for `play`. Only an operation's replay may go on after the command. */
export function* observeEntry(
  context: CommandContext,
  entry: TimelineEntry,
  end: ReplayEnd = {},
): Generator<void, ObservedEntry> {
  const call = callOfEntry(context, entry);
  return yield* call === undefined
    ? describeCommand(context, entry, { ...end, last: entry })
    : describeOperation(context, entry, call, end);
}

/** The sentences with which `play` ends. Empty if nothing needs explaining. */
export function* concludeEntry(context: CommandContext, input: ObservedEntry): Generator<void, readonly Clause[]> {
  if (!('op' in input)) return concludeCommandReplay(input);
  const path = context.session.path();
  const isShort = (path.at(-1)?.events ?? 0) + path.length * EVENTS_PER_COMMAND <= MAX_VERIFIED_EVENTS;
  const diagnosis = diagnose(input);
  const findings = isShort ? yield* findCauses(context, diagnosis, { triesSettings: false }) : undefined;
  // Unlike `why`, `play` does not mention the replay limit.
  return concludeOperationReplay(withFindings(diagnosis, findings && { ...findings, reachedLimit: false }));
}

/** The timeline entry of an operation, or the latest entry if `op` is undefined. */
export function findTimelineEntry(session: SessionInternals, op: OpId | undefined): TimelineEntry | undefined {
  return op === undefined ? session.head : session.path().find(({ n }) => n === op);
}
