import { minOf } from '../core/arrays.ts';
import type { MachineId } from '../core/ids.ts';
import { NO_OP } from '../core/ids.ts';
import type { ExplanationRule } from '../sim/explanation-rules.ts';
import { findDecidingOptions, withOptions } from './causes/defaults-and-recovery.ts';
import { CLUSTER_EVENT_EFFECTS } from './causes/leader-changes.ts';
import { describeCauses } from './causes/replay-findings.ts';
import { findLeaderOutage } from './conclusion/cluster-state.ts';
import { concludeCommand, describeAcknowledgedDuring } from './conclusion/conclude-command.ts';
import { findRoute } from './conclusion/copies.ts';
import { withObstacles } from './conclusion/obstacles.ts';
import { describeQuietWait } from './conclusion/quiet-command.ts';
import { findFaultsBehindEvents } from './diagnosis/suspects.ts';
import { findObstacle, periodBetween } from './facts/waits.ts';
import type { IndexedRun } from './indexed-run.ts';
import { type Clause, clause, durationsIn, nodesIn } from './text/clause.ts';
import { count } from './text/format.ts';
import {
  findBackgroundReasons,
  findReasons,
  findStandingDecisions,
  groupRepeatedReasons,
  summarizeReasons,
  unreachableIn,
} from './trace/protocol-decisions.ts';
import type { CommandToExplain } from './types.ts';

const MAX_EVENTS = 4;
const MAX_EVENTS_BEFORE_CONCLUSION = 2;
/** In a large cluster, many nodes report the same fault. */
const MAX_EXAMINED_EVENTS = 20;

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
  const { events, blamed } = describeEvents(run, first, last, conclusion.length > 0);
  const messages = `${input.gaps === true ? 'at least ' : ''}${count(lost.length, 'message')}`;
  const losses = lost.length === 0 ? [] : [clause('{n:quote} has caused the loss of {messages} so far', { n: input.n, messages })];
  const work = [...summarizeReasons(run, findRepairs(run, first, last)).slice(-1), ...progress];
  const causes = lost.length === 0 ? describeCauses(run, blamed, events, [...work, ...conclusion]) : [];
  const account = [...losses, ...events, ...causes, ...work];
  const sentences = [...withOptions(account, findDecidingOptions(run, [...account, ...conclusion])), ...conclusion];
  return input.isWait === true && sentences.length === 0 ? describeQuietWait(run) : sentences;
}

/** The latest step of background work, such as a rollout. Minor steps count only if there was no other. */
function findProgress(run: IndexedRun, first: number, last: number): readonly Clause[] {
  const steps = summarizeReasons(run, findReasons(run, first, last, ['progressed']));
  const notable = steps.filter(({ rule }) => rule?.prominence !== 'minor');
  return [...describeHeldUpWork(run, first), ...(notable.length > 0 ? notable.slice(-1) : steps.slice(-2))];
}

/** Reports the background work that was waiting, when the command began, for a node that a fault had cut off. */
function describeHeldUpWork(run: IndexedRun, first: number): readonly Clause[] {
  const { trace } = run.index;
  return findStandingDecisions(run, first)
    .filter((row) => trace.because(row).rule.effect === 'waited' && trace.op(row) === NO_OP)
    .flatMap((row) => {
      const nodes = unreachableIn(trace.because(row).facts);
      const obstacles = nodes.flatMap(
        (node) => findObstacle(run, trace.machine(row), node, periodBetween(run, row, row), NO_OP, ['off', 'down', 'cut', 'paused']) ?? [],
      );
      return obstacles.length === 0 ? [] : summarizeReasons(run, [row]).map((wait) => withObstacles(run, wait, [], obstacles));
    });
}

/** The leader changes or, if there were none, the failure detections. `blamed` are the faults behind them. */
function describeEvents(
  run: IndexedRun,
  first: number,
  last: number,
  hasConclusion: boolean,
): { readonly events: readonly Clause[]; readonly blamed: readonly number[] } {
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
  if (row === undefined) return { events, blamed: [] };
  const outage = findLeaderOutage(run, run.index.handlerOf(row) - 1);
  const concernsLeader = leaderChanges.length > 0 || events.flatMap(nodesIn).some((node) => outage?.nodes.includes(node));
  if (outage !== undefined && concernsLeader) return { events, blamed: [outage.command] };
  const firsts = groupRepeatedReasons(run, findBackgroundReasons(run, undefined, first, last, CLUSTER_EVENT_EFFECTS))
    .flatMap((group) => group.rows.slice(0, 1))
    .slice(0, MAX_EXAMINED_EVENTS);
  const behind = findFaultsBehindEvents(run, firsts);
  const inEffect = behind.filter((command) => run.faults.isInEffect(command, row));
  if (inEffect.length > 0) return { events, blamed: inEffect };
  const leaders = run.context.facts.leadership.leadersAt(run.index.handlerOf(row) - 1).map(({ node }) => node);
  const stalls = findStalls(run, row, firsts, leaderChanges.length > 0 ? leaders : events.flatMap(nodesIn));
  return { events, blamed: stalls.length > 0 || hasConclusion ? stalls : behind };
}

/** A paused or slow node loses no messages. Its fault is a cause if it outlasts a timeout that one of the events names. */
function findStalls(run: IndexedRun, row: number, events: readonly number[], involved: readonly MachineId[]): readonly number[] {
  const timeoutUs = minOf(
    events.flatMap((event) => durationsIn(run.reasonAt(event))),
    Number.POSITIVE_INFINITY,
  );
  return run.faults
    .active(['paused', 'slow', 'slow disk'], row)
    .filter(({ nodes, delayUs }) => delayUs >= timeoutUs && involved.some((node) => nodes.includes(node)))
    .map(({ command }) => command);
}

/** A repair that copied nothing must not be taken for the way in which a replica caught up. */
function findRepairs(run: IndexedRun, first: number, last: number): readonly number[] {
  const changes = run.context.facts.writes.flatMap((life) => life.changes);
  const gains = changes.filter(({ row, after }) => row >= first && row <= last && after === 'visible');
  return gains.length > 0
    ? gains.flatMap((gain) => findRoute(run, gain)?.row ?? [])
    : findReasons(run, first, last, ['repaired']).filter((row) => run.index.trace.because(row).rule.route === undefined);
}
