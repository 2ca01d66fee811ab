import { isProblem } from '../../core/problem.ts';
import type { SessionInternals, TimelineEntry } from '../../session/command.ts';
import { type Block, type Line, styled } from '../../view/block.ts';
import type { ResultRecord, SuggestionRecord, VerifiedSuggestions } from '../../view/view-model.ts';
import { type SaferSetting, SLOW_OPERATION_US } from '../../why/index.ts';
import { withStaleness } from './missed-writes.ts';
import { type ExplainedOperation, type Prevention, type Remedy, suggestPreventions, suggestRemedies } from './remedy-candidates.ts';
import { entriesUntilResult, ReplayBudget, replayEntries, tryCommandLine } from './trial-run.ts';

const MAX_REMEDIES = 3;
/** Event limit for all the trials of one explanation. */
const MAX_TOTAL_EVENTS = 200_000;
/** Event limit for one trial, so that a cluster that never settles leaves events for the others. */
const MAX_TRIAL_EVENTS = 100_000;
/** Enough for an operation that is answered without waiting for a timeout. */
const QUICK_RETRY_EVENTS = 1000;
/** Enough for a `settle` that is worth suggesting although another command works right away. */
const QUICK_SETTLE_EVENTS = 7500;

export interface TrialFindings extends VerifiedSuggestions {
  /** True if a trial that might have added a suggestion was stopped or left out. */
  readonly reachedLimit: boolean;
}

const NO_SUGGESTIONS: TrialFindings = { remedies: [], preventions: [], reachedLimit: false };

/** Tries commands on forks of a session, within one budget of events. */
class Trials {
  readonly session: SessionInternals;
  private readonly budget = new ReplayBudget(MAX_TOTAL_EVENTS);
  private readonly shares: ReplayBudget[] = [];
  private readonly results = new Map<string, ResultRecord | undefined>();

  constructor(session: SessionInternals) {
    this.session = session;
  }

  get reachedLimit(): boolean {
    return [this.budget, ...this.shares].some(({ reachedLimit }) => reachedLimit);
  }

  /** Returns the budget for one trial. */
  share(): ReplayBudget {
    const share = new ReplayBudget(MAX_TRIAL_EVENTS, this.budget);
    this.shares.push(share);
    return share;
  }

  /** Returns a remedy's last result. One that needs more than `quickEvents` is of no interest. */
  *run(remedy: Remedy, quickEvents?: number): Generator<void, ResultRecord | undefined> {
    const line = formatRemedy(remedy);
    if (this.results.has(line)) return this.results.get(line);
    const budget = quickEvents === undefined ? this.share() : new ReplayBudget(quickEvents, this.budget);
    const result = yield* tryCommandLine(this.session.fork(), line, budget);
    if (quickEvents !== QUICK_RETRY_EVENTS || !budget.reachedLimit) this.results.set(line, result);
    return result;
  }
}

/**
 * Suggests commands that would fix an outcome now or would have prevented it. Each is first
 * verified on a fork of the session.
 */
export function* suggestVerifiedRemedies(session: SessionInternals, operation: ExplainedOperation): Generator<void, TrialFindings> {
  const safer = operation.findings?.safer;
  const settings = safer?.protectsWrite === true ? [suggestSetting(safer)] : [];
  const found = operation.writeLost === true && settings.length > 0 ? NO_SUGGESTIONS : yield* tryCandidates(session, operation);
  return { ...found, preventions: [...found.preventions, ...settings] };
}

function* tryCandidates(session: SessionInternals, operation: ExplainedOperation): Generator<void, TrialFindings> {
  const { entry, row, explanation, missedWrite, writeLost } = operation;
  if (row?.outcome === 'ok' && row.stale !== true && row.tookUs < SLOW_OPERATION_US) return NO_SUGGESTIONS;
  if (row?.outcome === 'ok' && missedWrite === undefined && writeLost !== true && explanation.blamed.length === 0) return NO_SUGGESTIONS;
  const remedies = suggestRemedies(session, operation);
  const client = row?.client ?? session.state.open.get(entry.n)?.client ?? session.state.currentClient;
  const trials = new Trials(session);
  const candidates = remedies.map((remedy) => ({ ...remedy, command: issuedBy(session, client, remedy.command) }));
  // Waiting for a retry to time out is the expensive part, so do it only if remedies are lacking.
  let verified = yield* selectRemedies(trials, row, candidates, QUICK_RETRY_EVENTS);
  if (verified !== undefined && verified.length < MAX_REMEDIES) verified = yield* selectRemedies(trials, row, candidates, undefined);
  if (verified === undefined) return NO_SUGGESTIONS;
  const prevention = verified.some(({ steps, lastResort }) => steps.length > 0 && lastResort !== true)
    ? undefined
    : yield* findPrevention(trials, entry, row, suggestPreventions(session, operation));
  const retry = remedies.find(({ steps }) => steps.length > 0)?.command;
  const recovery = retry === undefined ? undefined : yield* findManualRecovery(trials, row, issuedBy(session, client, retry));
  if (recovery !== undefined) verified = [...verified.slice(0, MAX_REMEDIES - 1), recovery];
  return {
    remedies: verified.map((candidate) => [formatRemedy(candidate), candidate.caveat]),
    preventions: prevention === undefined ? [] : [[prevention.steps.join('; '), `${prevention.when} command ${prevention.op}`]],
    reachedLimit: trials.reachedLimit && verified.length < MAX_REMEDIES,
  };
}

/**
 * Returns the first candidates that work, or undefined if no remedy is needed. A candidate without
 * preparatory steps is given `retryEvents`, if that is set.
 */
function* selectRemedies(
  trials: Trials,
  row: ResultRecord | undefined,
  candidates: readonly Remedy[],
  retryEvents: number | undefined,
): Generator<void, readonly Remedy[] | undefined> {
  let verified: readonly Remedy[] = [];
  const worksRightAway = (): boolean => verified.some(({ steps }) => steps.length === 0);
  for (const candidate of candidates) {
    if (verified.length === MAX_REMEDIES || (candidate.lastResort === true && verified.length > 0)) break;
    if (verified.some((known) => subsumes(known, candidate))) continue;
    const settleEvents = candidate.steps.join() === 'settle' && worksRightAway() ? QUICK_SETTLE_EVENTS : undefined;
    // `wait` is much cheaper to simulate than `settle`, and shows whether time helps at all.
    if (settleEvents !== undefined && !improves(row, yield* trials.run({ ...candidate, steps: ['wait 10s'] }, settleEvents), true))
      continue;
    const after = yield* trials.run(candidate, candidate.steps.length === 0 ? retryEvents : settleEvents);
    if (improves(row, after, candidate.caveat !== undefined))
      verified = [...verified.filter((known) => !subsumes(candidate, known)), candidate];
    // A slow operation needs no remedy if it is now fast without any repair.
    if (row?.outcome === 'ok' && row.stale !== true && worksRightAway()) return undefined;
  }
  return verified;
}

/** A lost write cannot be recovered, so suggest the setting that would have protected it. */
function suggestSetting({ options, replaced, effect }: SaferSetting): SuggestionRecord {
  return [options, `if set from the start${replaced === '' ? '' : ` instead of ${replaced}`}, ${effect}`];
}

/** Finds the operator commands that make a retry succeed where waiting would not. */
function* findManualRecovery(trials: Trials, row: ResultRecord | undefined, command: string): Generator<void, Remedy | undefined> {
  const { state } = trials.session;
  const up = state.servers.filter((name) => state.world.machines[state.nodeId(name)]?.up === true);
  const down = state.servers.filter((name) => !up.includes(name));
  const recovery = state.system.manualRecovery?.(up, down, row?.error ?? '');
  if (recovery === undefined) return undefined;
  const { repairs = [], commands, risk } = recovery;
  // `settle` can return before the other nodes have learned of the change.
  const remedyWith = (steps: readonly string[]): Remedy => ({ steps: [...steps, 'wait 10s'], command, caveat: risk });
  function* worksWith(steps: readonly string[]): Generator<void, boolean> {
    return improves(row, yield* trials.run(remedyWith(steps)), true);
  }
  let needed = [...repairs, ...commands];
  if (!(yield* worksWith(needed)) || (yield* worksWith(repairs))) return undefined;
  for (const step of needed.toReversed()) {
    const others = needed.filter((other) => other !== step);
    if (others.length > 0 && (yield* worksWith(others))) needed = others;
  }
  return remedyWith(needed);
}

/** Names the client in a line's operations, which would otherwise run as the current client. */
function issuedBy(session: SessionInternals, client: string, line: string): string {
  const { currentClient, system } = session.state;
  if (client === currentClient) return line;
  const statements = session.parse(line);
  if (isProblem(statements)) return line;
  return statements
    .map(({ client: named, verb, text }) =>
      named === undefined && system.operations.some((spec) => spec.verb === verb) ? `${client}: ${text}` : text,
    )
    .join('; ');
}

/**
 * True if `known` ends in the same command as `candidate` and needs only a subset of its
 * preparatory steps.
 */
function subsumes(known: Remedy, candidate: Remedy): boolean {
  return known.command === candidate.command && known.steps.every((line) => candidate.steps.includes(line));
}

function formatRemedy({ steps, command }: Remedy): string {
  return [...steps, command].join('; ');
}

function* findPrevention(
  trials: Trials,
  entry: TimelineEntry,
  row: ResultRecord | undefined,
  candidates: readonly Prevention[],
): Generator<void, Prevention | undefined> {
  const { session } = trials;
  const path = entriesUntilResult(session, entry.n);
  for (const candidate of candidates) {
    const from = path.findIndex(({ n }) => n === candidate.op) + (candidate.when === 'after' ? 1 : 0);
    const since = from < 0 ? [] : path.slice(from);
    if (since.length === 0) continue;
    const budget = trials.share();
    const branch = session.forkAt(since[0]?.prev);
    if ((yield* tryCommandLine(branch, candidate.steps.join('; '), budget)) === undefined) continue;
    const n = (yield* replayEntries(branch, since, budget, entry.n))?.get(entry.n);
    const after = n === undefined ? undefined : withStaleness(branch.state, branch.state.results.get(n));
    if (improves(row, after, false)) return candidate;
    yield;
  }
  return undefined;
}

/**
 * True if the retry had a better outcome. A stale read counts as better than no answer only if the
 * remedy has a caveat.
 */
function improves(row: ResultRecord | undefined, after: ResultRecord | undefined, hasCaveat: boolean): boolean {
  if (after === undefined || after.outcome !== 'ok') return false;
  const unanswered = row === undefined || row.outcome !== 'ok';
  if (after.stale === true) return unanswered && hasCaveat;
  return unanswered || row.stale === true || after.tookUs * 2 <= row.tookUs;
}

export function renderSuggestions({ remedies, preventions }: VerifiedSuggestions): readonly Block[] {
  return [
    ...renderSuggestionList('What would change it: ', remedies),
    ...renderSuggestionList('What would have prevented it: ', preventions),
  ];
}

function renderSuggestionList(label: string, suggestions: readonly SuggestionRecord[]): readonly Block[] {
  if (suggestions.length === 0) return [];
  const pieces: Line[number][] = [label];
  suggestions.forEach(([command, caveat], i) => {
    pieces.push(i === 0 ? '' : ' · ', styled(command, 'command'), caveat === undefined ? '' : ` (${caveat})`);
  });
  return [{ kind: 'text', lines: [pieces.filter((piece) => piece !== '')], hangingIndent: 2, isRemedies: true }];
}
