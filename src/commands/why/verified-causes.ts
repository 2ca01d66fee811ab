import type { SessionInternals, TimelineEntry } from '../../session/command.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import { SLOW_OPERATION_US } from '../../why/index.ts';
import { entriesUntilResult, replayEntries, tryCommandLine } from './trial-run.ts';

const FAULT_VERBS: readonly string[] = [
  'partition',
  'cut',
  'delay',
  'loss',
  'crash',
  'powerloss',
  'wipe',
  'pause',
  'slow',
  'skew',
  'drift',
];
/** Longer runs keep the causes found in the trace, so that an explanation stays quick. */
const MAX_REPLAYED_EVENTS = 60_000;
const MAX_REPLAYED_COMMANDS = 300;

/**
 * Finds the commands that caused a bad result, by replaying the run without them. This corrects
 * `blamed`, which comes from the trace: a fault can lose messages without affecting the result, or
 * decide it without touching the operation's messages. Returns undefined if nothing was checked.
 */
export function* verifyCauses(
  session: SessionInternals,
  result: ResultRecord,
  blamed: readonly number[],
): Generator<void, readonly number[] | undefined> {
  if (result.outcome === 'ok' && result.stale !== true && result.tookUs < SLOW_OPERATION_US) return undefined;
  const path = entriesUntilResult(session, result.n);
  const suspects = path.filter((entry) => isSuspect(session, entry, result)).map(({ n }) => n);
  const entries = path.slice(path.findIndex(({ n }) => n === suspects[0] || n === result.n));
  const isEvident = suspects.length === 1 && suspects[0] === blamed[0] && result.outcome !== 'fail';
  if (suspects.length === 0 || isEvident || !isAffordable(entries, suspects.length)) return undefined;

  function* recursWith(kept: readonly number[], exactly: boolean): Generator<void, boolean> {
    const branch = session.forkAt(entries[0]?.prev);
    const remaining = entries.filter(({ n }) => kept.includes(n) || !suspects.includes(n));
    const numbers = yield* replayEntries(branch, remaining, MAX_REPLAYED_EVENTS);
    const replayed = branch.state.results.get(numbers?.get(result.n) ?? 0);
    // An inconclusive replay neither clears a blamed fault nor accuses another.
    return replayed === undefined ? !exactly : isAsBad(result, replayed) && (!exactly || errorKind(replayed) === errorKind(result));
  }

  const traced = suspects.filter((n) => blamed.includes(n));
  let needed: readonly number[] = suspects;
  // Later commands go first, because they may depend on earlier ones, as `follow` does on `promote`.
  for (const n of [...without(suspects, traced).toReversed(), ...traced])
    if (yield* recursWith(without(needed, [n]), traced.includes(n))) needed = without(needed, [n]);
  if (needed.length === 0 && traced.length > 0 && result.stale === true) {
    // Replication lag alone can make a read stale. The faults still count if they blocked a write
    // that would otherwise have arrived.
    const branch = session.forkAt(entries[0]?.prev);
    yield* replayEntries(
      branch,
      entries.filter(({ n }) => !suspects.includes(n)),
      MAX_REPLAYED_EVENTS,
    );
    const settled = yield* tryCommandLine(branch, `settle; ${session.commandTexts.get(result.n)}`, MAX_REPLAYED_EVENTS);
    if (settled?.stale !== true) return blamed;
  }
  // If either of two faults is enough, both are causes.
  const redundant: number[] = [];
  const replaceable = needed.findLast((n) => traced.includes(n));
  if (replaceable !== undefined)
    for (const n of without(traced, needed)) if (yield* recursWith([...without(needed, [replaceable]), n], true)) redundant.push(n);
  return [...needed, ...redundant, ...without(blamed, suspects)];
}

function without(numbers: readonly number[], removed: readonly number[]): readonly number[] {
  return numbers.filter((n) => !removed.includes(n));
}

/** A stale read can also be caused by an operator, for example by stopping a replica. */
function isSuspect({ state }: SessionInternals, { n, statement: { verb } }: TimelineEntry, result: ResultRecord): boolean {
  if (FAULT_VERBS.includes(verb)) return true;
  if (result.stale !== true || n === result.n) return false;
  return (
    verb === 'cancel' ||
    state.system.operations.some((spec) => spec.verb === verb && spec.kind === 'admin' && spec.transaction === undefined)
  );
}

function isAffordable(entries: readonly TimelineEntry[], replays: number): boolean {
  const events = (entries.at(-1)?.events ?? 0) - (entries[0]?.prev?.events ?? 0);
  return events * replays <= MAX_REPLAYED_EVENTS && entries.length * replays <= MAX_REPLAYED_COMMANDS;
}

function isAsBad(original: ResultRecord, replayed: ResultRecord): boolean {
  if (original.outcome !== 'ok') return replayed.outcome !== 'ok';
  if (original.stale === true) return replayed.stale === true;
  return replayed.outcome !== 'ok' || replayed.tookUs * 1.5 > original.tookUs;
}

/** The outcome and error, without numbers such as terms and transaction ids. */
function errorKind({ outcome, error = '' }: ResultRecord): string {
  return `${outcome} ${error.replace(/\d+/g, '')}`;
}
