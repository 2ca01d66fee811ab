import type { MachineId } from '../core/ids.ts';
import type { ExplanationRule } from '../sim/explanation-rules.ts';
import { findStandingDecisions } from './causes/background-decisions.ts';
import { findDecidingOptions, withOptions } from './causes/defaults-and-recovery.ts';
import { describeCauses } from './causes/replay-findings.ts';
import { describeChangedValues } from './conclusion/cluster-state.ts';
import { concludeCommand, describeAcknowledgedDuring } from './conclusion/conclude-command.ts';
import { findRepairsBehind } from './conclusion/copies.ts';
import type { IndexedRun } from './indexed-run.ts';
import { type Clause, clause, nodesIn } from './text/clause.ts';
import { count } from './text/format.ts';
import { findBackgroundReasons, findReasons, summarizeReasons } from './trace/protocol-decisions.ts';
import type { CommandToExplain } from './types.ts';

const MAX_EVENTS = 4;
const MAX_EVENTS_BEFORE_CONCLUSION = 2;

/**
 * Summarizes the effects of a fault or wait between two rows: the messages in `lost`, leader changes
 * or failure detections, repairs and other background work, and the conclusion.
 */
export function summarizeCommand(
  run: IndexedRun,
  input: CommandToExplain,
  lost: readonly number[],
  first: number,
  last: number,
): readonly Clause[] {
  const conclusion = [...describeAcknowledgedDuring(run), ...concludeCommand(run, input.isWait === true)];
  const progress = findProgress(run, first, last);
  const { events, hasCause } = describeEvents(run, first, last, conclusion.length > 0);
  const messages = `${input.gaps === true ? 'at least ' : ''}${count(lost.length, 'message')}`;
  const losses = lost.length === 0 ? [] : [clause('{n:quote} has caused the loss of {messages} so far', { n: input.n, messages })];
  const work = [...summarizeReasons(run, findRepairs(run, first, last)).slice(-1), ...progress];
  const causes = lost.length === 0 && hasCause ? describeCauses(run, events, [...work, ...conclusion]) : [];
  const account = [...losses, ...events, ...causes, ...work];
  const sentences = [...withOptions(account, findDecidingOptions(run, [...account, ...conclusion])), ...conclusion];
  return input.isWait === true && sentences.length === 0 ? describeChangedValues(run) : sentences;
}

/** The latest step of background work, such as a rollout. A minor step counts only if there was no other. */
function findProgress(run: IndexedRun, first: number, last: number): readonly Clause[] {
  const steps = summarizeReasons(run, findReasons(run, first, last, ['progressed']));
  const notable = steps.filter(({ rule }) => rule?.prominence !== 'minor');
  return (notable.length > 0 ? notable : steps).slice(-1);
}

/** The leader changes or, if there were none, the failure detections. Blames the faults behind them. */
function describeEvents(
  run: IndexedRun,
  first: number,
  last: number,
  hasConclusion: boolean,
): { readonly events: readonly Clause[]; readonly hasCause: boolean } {
  const { trace } = run.index;
  const find = (...effects: readonly ExplanationRule['effect'][]): readonly number[] =>
    findBackgroundReasons(run, undefined, first, last, effects).filter((row) => trace.because(row).rule.summary !== undefined);
  const standing = findStandingDecisions(run, last).map((row) => trace.because(row).rule);
  const isOver = (row: number): boolean => trace.because(row).rule.decides !== undefined && !standing.includes(trace.because(row).rule);
  const leaderChanges = find('elected', 'stepped-down');
  const rows = leaderChanges.length > 0 ? leaderChanges : find('detected').filter((row) => !isOver(row));
  const all = summarizeReasons(run, rows);
  const lasting = all.filter(({ rule }) => rule?.decides !== undefined);
  // The conclusion tells what became of the old leader.
  const untilElection = all.slice(0, all.findLastIndex(({ rule }) => rule?.effect === 'elected') + 1);
  const main = [lasting, untilElection].find(({ length }) => length > 0) ?? all;
  const events = hasConclusion ? main.slice(-MAX_EVENTS_BEFORE_CONCLUSION) : all.slice(-MAX_EVENTS);
  const [row] = rows;
  if (row === undefined) return { events, hasCause: false };
  const leaders = run.context.facts.leadership.leadersAt(row).map(({ node }) => node);
  const causes = findFaultsInEffect(run, row, leaderChanges.length > 0 ? [...leaders, ...events.flatMap(nodesIn)] : []);
  if (causes.length > 0) run.blameOnly(causes);
  return { events, hasCause: causes.length > 0 || !hasConclusion };
}

/** Lost messages can point to a fault that has ended. One that lasts, or that stalls a suspect, is the likelier cause. */
function findFaultsInEffect({ faults, blamedCommands }: IndexedRun, row: number, suspects: readonly MachineId[]): readonly number[] {
  const lasting = blamedCommands.filter((command) => faults.isInEffect(command, row));
  const stalls = faults.active(['paused', 'slow', 'slow disk'], row).filter(({ nodes }) => suspects.some((node) => nodes.includes(node)));
  return lasting.length > 0 ? lasting : stalls.map(({ command }) => command);
}

/** A repair that copied nothing must not be taken for the way in which a replica caught up. */
function findRepairs(run: IndexedRun, first: number, last: number): readonly number[] {
  const changes = run.context.facts.writes.flatMap((life) => life.changes);
  const gains = changes.filter(({ row, after }) => row >= first && row <= last && after === 'visible');
  return gains.length > 0 ? findRepairsBehind(run, gains) : findReasons(run, first, last, ['repaired']);
}
