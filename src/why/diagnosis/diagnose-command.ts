import { minOf } from '../../core/arrays.ts';
import type { MachineId } from '../../core/ids.ts';
import type { ExplanationRule } from '../../sim/explanation-rules.ts';
import { findLeaderOutage } from '../facts/leaders.ts';
import { CLUSTER_EVENT_EFFECTS } from '../facts/lost-messages.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { durationsIn, nodesIn } from '../text/clause.ts';
import { findBackgroundReasons, findStandingDecisions, groupRepeatedReasons } from '../trace/protocol-decisions.ts';
import { findFaultsBehindEvents } from './suspects.ts';

/** What a fault or wait set off in the cluster. */
export interface CommandDiagnosis {
  /** The rows of the leader changes or, if there were none, of the failure detections that still hold. */
  readonly events: readonly number[];
  /** The numbers of the faults behind them. */
  readonly blamed: readonly number[];
}

/** In a large cluster, many nodes report the same fault. */
const MAX_EXAMINED_EVENTS = 20;

/** Diagnoses the period between two trace rows. */
export function diagnoseCommand(run: IndexedRun, first: number, last: number): CommandDiagnosis {
  const ruleAt = (row: number): ExplanationRule => run.index.trace.because(row).rule;
  const find = (...effects: readonly ExplanationRule['effect'][]): readonly number[] =>
    findBackgroundReasons(run, undefined, first, last, effects).filter((row) => ruleAt(row).summary !== undefined);
  const standing = findStandingDecisions(run, last).map(ruleAt);
  const isOver = (row: number): boolean => ruleAt(row).decides !== undefined && !standing.includes(ruleAt(row));

  const leaderChanges = find('elected', 'stepped-down');
  const events = leaderChanges.length > 0 ? leaderChanges : find('detected').filter((row) => !isOver(row));
  const [row] = events;
  if (row === undefined) return { events, blamed: [] };

  const rowBefore = run.index.handlerOf(row) - 1;
  const outage = findLeaderOutage(run, rowBefore);
  if (outage !== undefined && leaderChanges.length > 0) return { events, blamed: [outage.command] };
  const involved =
    leaderChanges.length > 0
      ? run.context.facts.leadership.leadersAt(rowBefore).map(({ node }) => node)
      : events.flatMap((event) => nodesIn(run.reasonAt(event)));
  if (outage?.nodes.some((node) => involved.includes(node))) return { events, blamed: [outage.command] };

  const examined = groupRepeatedReasons(run, findBackgroundReasons(run, undefined, first, last, CLUSTER_EVENT_EFFECTS))
    .flatMap((group) => group.rows.slice(0, 1))
    .slice(0, MAX_EXAMINED_EVENTS);
  return { events, blamed: findFaults(run, row, examined, involved) };
}

/** Prefers the faults that lost messages and were in effect at `row`, then stalls, then faults that had ended. */
function findFaults(
  run: IndexedRun,
  row: number,
  events: readonly number[],
  involved: readonly MachineId[],
): readonly number[] {
  const behind = findFaultsBehindEvents(run, events);
  const inEffect = behind.filter((command) => run.faults.isInEffect(command, row));
  if (inEffect.length > 0) return inEffect;
  const stalls = findStalls(run, row, events, involved);
  return stalls.length > 0 ? stalls : behind;
}

/** A paused or slow node loses no messages. Its fault is a cause if it outlasts a timeout that one of the events names. */
function findStalls(
  run: IndexedRun,
  row: number,
  events: readonly number[],
  involved: readonly MachineId[],
): readonly number[] {
  const timeoutUs = minOf(
    events.flatMap((event) => durationsIn(run.reasonAt(event))),
    Number.POSITIVE_INFINITY,
  );
  return run.faults
    .active(['paused', 'slow', 'slow disk'], row)
    .filter(({ nodes, delayUs }) => delayUs >= timeoutUs && involved.some((node) => nodes.includes(node)))
    .map(({ command }) => command);
}
