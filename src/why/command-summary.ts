import { NO_OP } from '../core/ids.ts';
import type { ExplanationRule } from '../sim/explanation-rules.ts';
import { TRACE_REASON } from '../sim/trace.ts';
import { findDecidingOptions, withOptions } from './causes/defaults-and-recovery.ts';
import { describeCauses } from './causes/replay-findings.ts';
import { concludeCommand, describeAcknowledgedDuring } from './conclusion/conclude-command.ts';
import { withObstacles } from './conclusion/obstacles.ts';
import { describePending, describeQuietWait } from './conclusion/quiet-command.ts';
import { type CommandDiagnosis, diagnoseCommand } from './diagnosis/diagnose-command.ts';
import { findRoute } from './facts/replication.ts';
import { findObstacle, periodBetween } from './facts/waits.ts';
import type { IndexedRun } from './indexed-run.ts';
import { type Clause, clause } from './text/clause.ts';
import { count } from './text/format.ts';
import { findLatestDecisions, findReasons, summarizeReasons, unreachableIn } from './trace/protocol-decisions.ts';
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
  const diagnosis = diagnoseCommand(run, first, last);
  const isAside = conclusion.length > 0 && isAftermath(run, diagnosis, first);
  const { events: rows, blamed } = isAside ? { events: [], blamed: [] } : diagnosis;
  const events = withWinningVote(run, rows, describeEvents(run, rows, conclusion.length > 0));
  const messages = `${input.gaps === true ? 'at least ' : ''}${count(lost.length, 'message')}`;
  const losses =
    lost.length === 0 ? [] : [clause('{n:quote} has caused the loss of {messages} so far', { n: input.n, messages })];
  const work = [...summarizeReasons(run, findRepairs(run, first, last)).slice(-1), ...progress];
  const pending = input.isWait === true ? describePending(run) : [];
  const oddities =
    input.isWait === true ? input.facts.after.oddities.map(({ template, facts }) => clause(template, facts)) : [];
  const causes = lost.length === 0 ? describeCauses(run, blamed, events, [...work, ...conclusion]) : [];
  const account = [...losses, ...events, ...causes, ...work];
  const options = findDecidingOptions(run, [...account, ...conclusion]);
  const steps = [...withOptions(account, options), ...pending];
  // The loss of a write matters more than the events around it.
  const hasLostWrite = input.facts.writes.some(
    (life) => (life.lossBy(input.facts.after.row)?.row ?? 0) > input.facts.before.row,
  );
  const sentences = [...oddities, ...(hasLostWrite ? [...conclusion, ...steps] : [...steps, ...conclusion])];
  return input.isWait === true && sentences.length === pending.length
    ? [...describeQuietWait(run), ...pending]
    : sentences;
}

/** True if the events had no lasting effect, and the faults behind them were already over: a late timeout, or a refused vote. */
function isAftermath({ index, faults }: IndexedRun, { events, blamed }: CommandDiagnosis, first: number): boolean {
  const rules = events.map((row) => index.trace.because(row).rule);
  if (rules.some(({ effect, decides }) => effect === 'elected' || effect === 'stepped-down' || decides !== undefined))
    return false;
  return blamed.length > 0 && blamed.every((command) => !faults.isInEffect(command, first));
}

/** The latest step of background work, such as a rollout. Minor steps count only if there was no other. */
function findProgress(run: IndexedRun, first: number, last: number): readonly Clause[] {
  const rows = findReasons(run, first, last, ['progressed']);
  const ruleAt = (row: number): ExplanationRule => run.index.trace.because(row).rule;
  const replacing = rows.filter((row) => ruleAt(row).replaces !== undefined);
  const isOvertaken = (row: number): boolean =>
    replacing.some((later) => later > row && ruleAt(later).replaces?.includes(ruleAt(row).id));
  const steps = summarizeReasons(
    run,
    rows.filter((row) => !isOvertaken(row)),
  );
  const notable = steps.filter(({ rule }) => rule?.prominence !== 'minor');
  return [...describeHeldUpWork(run, first), ...(notable.length > 0 ? notable.slice(-1) : steps.slice(-2))];
}

/** Reports the background work that was waiting, when the command began, for a node that a fault had cut off. */
function describeHeldUpWork(run: IndexedRun, first: number): readonly Clause[] {
  const { trace } = run.index;
  return findLatestDecisions(run, first)
    .filter((row) => trace.because(row).rule.effect === 'waited' && trace.op(row) === NO_OP)
    .flatMap((row) => {
      const nodes = unreachableIn(trace.because(row).facts);
      const obstacles = nodes.flatMap(
        (node) =>
          findObstacle(run, trace.machine(row), node, periodBetween(run, row, row), NO_OP, [
            'off',
            'down',
            'cut',
            'paused',
          ]) ?? [],
      );
      return obstacles.length === 0
        ? []
        : summarizeReasons(run, [row]).map((wait) => withObstacles(run, wait, [], obstacles));
    });
}

/** Words the latest events. Before a conclusion, only those that have a lasting effect are told. */
function describeEvents(run: IndexedRun, rows: readonly number[], hasConclusion: boolean): readonly Clause[] {
  const all = summarizeReasons(run, rows);
  if (!hasConclusion) return all.slice(-MAX_EVENTS);
  const lasting = all.filter(({ rule }) => rule?.decides !== undefined);
  // The conclusion tells what became of the old leader.
  const untilElection = all.slice(0, all.findLastIndex(({ rule }) => rule?.effect === 'elected') + 1);
  const main = [lasting, untilElection].find(({ length }) => length > 0) ?? all;
  return main.slice(-MAX_EVENTS_BEFORE_CONCLUSION);
}

/** Follows the last election with the reason for the vote that decided it, unless a refused vote has given one. */
function withWinningVote(run: IndexedRun, rows: readonly number[], events: readonly Clause[]): readonly Clause[] {
  const { trace } = run.index;
  const at = events.findLastIndex(({ rule }) => rule?.effect === 'elected');
  const election = rows.findLast((row) => trace.because(row).rule === events[at]?.rule);
  if (election === undefined || events.some(({ rule }) => rule?.protectsWrites === true)) return events;
  // The winner became leader on receiving that vote.
  const voting = run.index.handlerOf(trace.cause(run.index.handlerOf(election)));
  const votes = run.index
    .effectsOf(voting)
    .filter(
      (row) => trace.kind(row) === TRACE_REASON && trace.because(row).facts['candidate'] === trace.machine(election),
    );
  return events.toSpliced(at + 1, 0, ...summarizeReasons(run, votes).slice(-1));
}

/** A repair that copied nothing must not be taken for the way in which a replica caught up. */
function findRepairs(run: IndexedRun, first: number, last: number): readonly number[] {
  const changes = run.context.facts.writes.flatMap((life) => life.changes);
  const gains = changes.filter(({ row, after }) => row >= first && row <= last && after === 'visible');
  return gains.length > 0
    ? gains.flatMap((gain) => findRoute(run, gain)?.row ?? [])
    : findReasons(run, first, last, ['repaired']).filter(
        (row) => run.index.trace.because(row).rule.route === undefined,
      );
}
