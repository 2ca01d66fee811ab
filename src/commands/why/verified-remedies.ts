import { isProblem } from '../../core/problem.ts';
import type { SessionInternals, TimelineEntry } from '../../session/command.ts';
import { type Block, type Line, styled } from '../../view/block.ts';
import type { ResultRecord, SuggestionRecord, VerifiedSuggestions } from '../../view/view-model.ts';
import { type Explanation, type Prevention, type Remedy, type SaferSetting, SLOW_OPERATION_US } from '../../why/index.ts';
import { entriesUntilResult, replayEntries, tryCommandLine } from './trial-run.ts';

const MAX_REMEDIES = 3;
/**
 * Event limit for trying a remedy (about 0.1 s). A cluster stuck in elections would otherwise never
 * settle.
 */
const MAX_TRIAL_EVENTS = 100_000;

export const NO_SUGGESTIONS: VerifiedSuggestions = { remedies: [], preventions: [] };

/**
 * Suggests commands that would fix an outcome now or would have prevented it. Each is first
 * verified on a fork of the session.
 */
export function* suggestVerifiedRemedies(
  session: SessionInternals,
  entry: TimelineEntry,
  row: ResultRecord | undefined,
  explanation: Explanation,
): Generator<void, VerifiedSuggestions> {
  if (row?.outcome === 'ok' && row.stale !== true && row.tookUs < SLOW_OPERATION_US) return NO_SUGGESTIONS;
  const client = row?.client ?? session.state.open.get(entry.n)?.client ?? session.state.currentClient;
  let verified: Remedy[] = [];
  for (const remedy of explanation.remedies) {
    const candidate = { ...remedy, command: issuedBy(session, client, remedy.command) };
    if (verified.length === MAX_REMEDIES || (candidate.lastResort === true && verified.length > 0)) break;
    if (verified.some((known) => subsumes(known, candidate))) continue;
    // Waiting a long time is not worth suggesting if another command works right away.
    const hasQuickerRemedy = candidate.steps.join() === 'settle' && verified.some(({ steps }) => steps.length === 0);
    const maxEvents = hasQuickerRemedy ? MAX_TRIAL_EVENTS / 20 : MAX_TRIAL_EVENTS;
    if (improves(row, yield* tryCommandLine(session.fork(), formatRemedy(candidate), maxEvents), candidate.caveat !== undefined))
      verified = [...verified.filter((known) => !subsumes(candidate, known)), candidate];
    // A slow operation needs no remedy if it is now fast without any repair.
    if (row?.outcome === 'ok' && row.stale !== true && verified.some(({ steps }) => steps.length === 0)) return NO_SUGGESTIONS;
    yield;
  }
  const prevention = verified.some(({ steps, lastResort }) => steps.length > 0 && lastResort !== true)
    ? undefined
    : yield* findPrevention(session, entry, row, explanation.preventions);
  const retry = explanation.remedies.find(({ steps }) => steps.length > 0)?.command;
  const recovery = retry === undefined ? undefined : yield* findManualRecovery(session, row, issuedBy(session, client, retry));
  if (recovery !== undefined) verified = [...verified.slice(0, MAX_REMEDIES - 1), recovery];
  return {
    remedies: verified.map((candidate) => [formatRemedy(candidate), candidate.caveat]),
    preventions: prevention === undefined ? [] : [[prevention.steps.join('; '), `${prevention.when} command ${prevention.op}`]],
  };
}

/** A lost write cannot be recovered, so suggest the setting that would have protected it. */
export function suggestSetting({ options, replaced, effect }: SaferSetting): SuggestionRecord {
  return [options, `if set from the start${replaced === '' ? '' : ` instead of ${replaced}`}, ${effect}`];
}

/** Finds the operator commands that make a retry succeed where waiting would not. */
function* findManualRecovery(
  session: SessionInternals,
  row: ResultRecord | undefined,
  command: string,
): Generator<void, Remedy | undefined> {
  const { state } = session;
  const up = state.servers.filter((name) => state.world.machines[state.nodeId(name)]?.up === true);
  const down = state.servers.filter((name) => !up.includes(name));
  const recovery = state.system.manualRecovery?.(up, down, row?.error ?? '');
  if (recovery === undefined) return undefined;
  const { repairs = [], commands, risk } = recovery;
  // `settle` can return before the other nodes have learned of the change.
  const remedyWith = (steps: readonly string[]): Remedy => ({ steps: [...steps, 'wait 10s'], command, caveat: risk });
  function* worksWith(steps: readonly string[]): Generator<void, boolean> {
    return improves(row, yield* tryCommandLine(session.fork(), formatRemedy(remedyWith(steps)), MAX_TRIAL_EVENTS), true);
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
  session: SessionInternals,
  entry: TimelineEntry,
  row: ResultRecord | undefined,
  candidates: readonly Prevention[],
): Generator<void, Prevention | undefined> {
  const path = entriesUntilResult(session, entry.n);
  for (const candidate of candidates) {
    const from = path.findIndex(({ n }) => n === candidate.op) + (candidate.when === 'after' ? 1 : 0);
    const since = from < 0 ? [] : path.slice(from);
    if (since.length === 0) continue;
    const branch = session.forkAt(since[0]?.prev);
    if ((yield* tryCommandLine(branch, candidate.steps.join('; '), MAX_TRIAL_EVENTS)) === undefined) continue;
    const n = (yield* replayEntries(branch, since, MAX_TRIAL_EVENTS))?.get(entry.n);
    const after = n === undefined ? undefined : branch.state.results.get(n);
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
  return [{ kind: 'text', lines: [pieces.filter((piece) => piece !== '')], hangingIndent: 2 }];
}
