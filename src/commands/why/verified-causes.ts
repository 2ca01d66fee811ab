import { compareNumbers } from '../../core/order.ts';
import type { SessionInternals, TimelineEntry } from '../../session/command.ts';
import { formatSetting, formatSettings } from '../../session/options.ts';
import type { Options } from '../../systems/index.ts';
import {
  type Counterfactual,
  type Factor,
  type ReplayFindings,
  type SaferSetting,
  SLOW_OPERATION_US,
} from '../../why/index.ts';
import { parseCommands, repeatCommand } from './edit-statement.ts';
import { isImprovement, type Observation, VariantJudge, type Verdict } from './judge-variant.ts';
import { isAdministrative } from './observe-run.ts';
import { describeCosts, listLaterEntries } from './prevention-costs.ts';
import {
  defaultClientOf,
  defaultOf,
  isTimeLimit,
  listConsistencyOptions,
  listDurabilityOptions,
  listSettings,
} from './suspect-settings.ts';
import { collectSettings } from './system-facts.ts';
import { entriesUntilResult, ReplayBudget, tryStatements } from './trial-run.ts';
import { type VariantRun, VariantRunner } from './variant-runs.ts';

// Finds the causes of a bad result by replaying the run without some *factors*: faults, administrative commands and
// settings. A factor is *traced* if it is a command that the trace links to the result. judge-variant.ts gives each
// replay a `Verdict`. Take `partition c; crash c; skew b +1s; read x@c`, in which c refuses the connection:
//
// 1. `minimize` removes factors for as long as the result stays the same. Only `crash c` is left.
// 2. `findCounterfactual` removes each remaining factor from the whole run. Without the crash, the read times out
//    instead, so the partition must go too before it succeeds.
// 3. `confirmCauses` collects the factors that the trace or such a better run supports.
//
// For a lost write or a stale read, `findSaferSetting` also replays the run with stricter options.
//
// The verdicts are: `same` bad result, another that is `as bad`, `moved` to another operation, and `inconclusive`; and
// the *improvements*: a `better` result, `refused` instead of stale or pending, and the lost or missed write being
// `unacknowledged`. A factor has a `setting` unless it is a whole command, and no `commands` if it is an option of `use`.

/** The limit for the `settle` and the second read of `hasBlockedReplication`. */
const MAX_SETTLE_EVENTS = 60_000;

/**
 * Finds the faults, administrative commands and settings that caused a bad result, by replaying the
 * run without them. This corrects the trace: a fault can lose messages without affecting the
 * result, or decide it without touching the operation's messages. Returns undefined for a good
 * result.
 */
export function* verifyCauses(
  session: SessionInternals,
  observed: Observation,
  triesSettings: boolean,
): Generator<void, ReplayFindings | undefined> {
  const { outcome, stale, tookUs } = observed.result;
  if (outcome === 'ok' && stale !== true && !observed.isLost && tookUs < SLOW_OPERATION_US) return undefined;
  return yield* new CauseSearch(session, observed, triesSettings).run();
}

class CauseSearch {
  private readonly session: SessionInternals;
  private readonly observed: Observation;
  private readonly triesSettings: boolean;
  private readonly runner: VariantRunner;
  private readonly variants: VariantJudge;
  /** In the order in which their removal is tried. */
  private factors: readonly Factor[];
  /** A cache for `verdictWithout`. Its keys depend on `factors`, which must not change once it is in use. */
  private readonly verdicts = new Map<string, Verdict>();

  constructor(session: SessionInternals, observed: Observation, triesSettings: boolean) {
    this.triesSettings = triesSettings;
    this.session = session;
    this.observed = observed;

    // A write can be lost after its result, so then the whole run is replayed.
    const lostItsWrite = observed.isLost && observed.missedWrite === undefined;
    const path = lostItsWrite ? session.path() : entriesUntilResult(session, observed.result.n);
    this.runner = new VariantRunner(session, path, lostItsWrite ? undefined : observed.result.n);
    this.variants = new VariantJudge(session, observed, this.runner);

    const commands = path.filter(
      (entry) => entry.n !== observed.result.n && isIntervention(session, entry) && !onlyPassedTime(entry, observed),
    );
    const interventions = commands
      .filter(({ n }) => !observed.lateFaults.includes(n))
      .map(({ n }): Factor => ({ commands: [n] }));
    const traced = interventions.filter((factor) => this.isTraced(factor));
    // Later commands go first, because they may depend on earlier ones, as `follow` does on `promote`.
    this.factors = [
      ...without(interventions, traced).toReversed(),
      ...traced,
      ...(triesSettings ? listSettings(session, path, observed) : []),
    ];
  }

  *run(): Generator<void, ReplayFindings> {
    const { result, isLost } = this.observed;
    // The remedy for a lost write comes first, in case the budget runs out.
    let safer = isLost ? yield* this.findSaferSetting() : undefined;

    yield* this.dismissClientTimeout();
    const decisive = yield* this.findDecisiveFactors();
    const minimal = yield* this.minimize({ kept: decisive });
    const counterfactuals = yield* this.listCounterfactuals(minimal);
    const confirmed = yield* this.confirmCauses(minimal, counterfactuals);

    const isSettingToBlame = confirmed.some(({ setting }) => setting !== undefined);
    if (result.stale === true && !isLost && !isSettingToBlame) safer = yield* this.findSaferSetting();

    let causes = commandsOf(confirmed);
    if (causes.length === 0 && (yield* this.hasBlockedReplication()))
      causes = this.observed.suspects.toSorted(compareNumbers);
    return { causes, counterfactuals, safer, reachedLimit: this.runner.budget.reachedLimit };
  }

  /**
   * Without the `timeout` of `use`, every operation that timed out runs for longer, which makes a
   * replay expensive. It is a cause only if the explained operation itself needed more time.
   */
  private *dismissClientTimeout(): Generator<void, void> {
    const { n, outcome } = this.observed.result;
    const timeouts = this.factors.filter(({ setting }) => setting?.name === 'timeout');
    const ofUse = timeouts.filter(({ commands }) => commands.length === 0);
    if (ofUse.length === 0) return;

    // Giving only the explained operation more time is a cheap test. If the budget runs out, the factor is kept.
    const hasOwnTimeout = timeouts.some(({ commands }) => commands.includes(n));
    if (outcome !== 'ok' && !hasOwnTimeout) {
      const { kind } = yield* this.variants.judge(yield* this.runner.runWithOptions(n, { timeout: '1h' }));
      if (kind === 'better' || this.runner.budget.reachedLimit) return;
    }
    this.factors = without(this.factors, ofUse);
  }

  /**
   * Finds the likely causes without which the whole run has a better result. These replays start
   * late in the run, and they show how each cause mattered.
   */
  private *findDecisiveFactors(): Generator<void, readonly Factor[]> {
    const decisive: Factor[] = [];
    // `minimize` may remove a command that helped, such as `follow d c`, without which a setting seems not to matter.
    const mayHideSettings = this.observed.result.outcome !== 'ok' && this.factors.some((f) => this.isAdministrative(f));
    for (const factor of this.factors) {
      const isOwnSetting = factor.commands.includes(this.observed.result.n);
      const isLikelySetting = isOwnSetting || (mayHideSettings && factor.setting !== undefined);
      const isLikely = this.isAdministrative(factor) || this.isTraced(factor) || isLikelySetting;
      if (isLikely && isImprovement(yield* this.verdictWithout([factor]))) decisive.push(factor);
    }
    return decisive;
  }

  /** Returns a minimal set of factors that still gives the result. It has all of `kept`, and none of `excluded`. */
  private *minimize({
    kept = [],
    excluded = [],
  }: {
    readonly kept?: readonly Factor[];
    readonly excluded?: readonly Factor[];
  }): Generator<void, readonly Factor[]> {
    const candidates = without(this.factors, [...excluded, ...kept]);
    // Usually nothing else matters, which a single replay can show.
    if (kept.length > 0 && candidates.length > 1 && !candidates.some((factor) => this.isTraced(factor))) {
      const { kind } = yield* this.verdictWithout([...excluded, ...candidates]);
      if (kind === 'same') return kept;
    }

    let removed = excluded;
    for (const factor of candidates) {
      const { kind } = yield* this.verdictWithout([...removed, factor]);
      // An untraced fault is dropped too if it only changes which bad result the operation has.
      const isUnneeded = kind === 'same' || (kind === 'as bad' && !this.isTraced(factor) && this.isFault(factor));
      if (isUnneeded) removed = [...removed, factor];
    }
    return without(this.factors, removed);
  }

  /** The counterfactuals of the minimal factors, without those that remove only a subset of an earlier one's factors. */
  private *listCounterfactuals(minimal: readonly Factor[]): Generator<void, readonly Counterfactual[]> {
    const counterfactuals: Counterfactual[] = [];
    for (const factor of minimal) {
      const found = yield* this.findCounterfactual(factor, minimal);
      if (found === undefined) continue;
      const isKnown = counterfactuals.some(({ removed }) => found.removed.every((each) => removed.includes(each)));
      if (!isKnown) counterfactuals.push(found);
    }
    return counterfactuals;
  }

  /**
   * Finds what must be removed from the whole run, together with `factor`, to improve the result.
   * That is more than the factor itself if others can take its place.
   */
  private *findCounterfactual(factor: Factor, minimal: readonly Factor[]): Generator<void, Counterfactual | undefined> {
    const isSetting = factor.setting !== undefined;
    let removed: readonly Factor[] = [factor];
    // As `crash c` hides `partition c` in the example at the top.
    const hidesOthers = (yield* this.verdictWithout(removed)).kind === 'as bad';
    // Each round removes one more factor, so the loop ends.
    for (;;) {
      const verdict = yield* this.verdictWithout(removed);
      if (isImprovement(verdict) && this.isToBlame(factor, verdict)) {
        const mayBeChance = isSetting && this.curesQuorumRead(verdict);
        return { removed, hidesOthers, effect: mayBeChance ? `${verdict.effect} in this run` : verdict.effect };
      }

      const mayHaveSubstitute = verdict.kind === 'same' || (verdict.kind === 'as bad' && this.isFault(factor));
      if (!mayHaveSubstitute) return undefined;
      // A substitute is a factor that has become necessary. It must be of the same kind: a setting, or a command.
      const newlyNeeded = without(yield* this.minimize({ excluded: removed }), minimal);
      const substitute = newlyNeeded.findLast(({ setting }) => (setting !== undefined) === isSetting);
      if (substitute === undefined) return undefined;
      removed = [...removed, substitute];
    }
  }

  /** Returns the necessary factors that the trace or a better run confirms as causes. */
  private *confirmCauses(
    minimal: readonly Factor[],
    counterfactuals: readonly Counterfactual[],
  ): Generator<void, readonly Factor[]> {
    const confirmed = [
      ...minimal.filter((factor) => this.isTraced(factor)),
      ...counterfactuals.flatMap(({ removed }) => removed),
    ];
    if (confirmed.some((factor) => this.isFault(factor))) return confirmed;

    // Removing any one fault may only move a stale read to another command, which confirms none of them. They are still
    // its causes if the run without any fault is better.
    const faults = minimal.filter((factor) => this.isFault(factor));
    if (confirmed.length === 0 && faults.length > 1) {
      const { kind } = yield* this.verdictWithout(this.factors.filter((factor) => this.isFault(factor)));
      if (kind === 'better') return faults;
    }

    // Without `promote b`, a write to b is not acknowledged, which `isToBlame` does not count as a cure. The promotion
    // is a cause all the same if nothing else has a counterfactual, or if another command with its verb has one.
    // Otherwise, it only made the write possible.
    const decidingVerbs = counterfactuals.flatMap(({ removed }) =>
      removed.map((each) => this.entryOf(each)?.statement.verb),
    );
    const mayBeCause = (factor: Factor): boolean =>
      this.isAdministrative(factor) &&
      (decidingVerbs.length === 0 || decidingVerbs.includes(this.entryOf(factor)?.statement.verb));
    for (const factor of minimal.filter(mayBeCause))
      if ((yield* this.verdictWithout([factor])).kind === 'unacknowledged') confirmed.push(factor);
    return confirmed;
  }

  /**
   * Replication lag alone can make a read stale. The traced faults still count if they blocked a
   * write that would otherwise have arrived.
   */
  private *hasBlockedReplication(): Generator<void, boolean> {
    const { result } = this.observed;
    if (result.stale !== true || !this.factors.some((factor) => this.isTraced(factor))) return false;
    const commands = this.factors.filter(({ setting }) => setting === undefined);
    const run = yield* this.runner.run(commands);
    if (run === undefined) return false;

    const retry = [...parseCommands(this.session, 'settle'), ...repeatCommand(this.session, result.n)];
    const reread = yield* tryStatements(run.branch, retry, new ReplayBudget(MAX_SETTLE_EVENTS, this.runner.budget));
    return reread?.stale !== true;
  }

  /** Finds the first of the system's stricter settings under which the result is better. */
  private *findSaferSetting(): Generator<void, SaferSetting | undefined> {
    if (!this.triesSettings) return undefined;
    const { session } = this;
    const { isLost, isFailover, disabling } = this.observed;
    const durable = listDurabilityOptions(session);
    // `disabling` names the options that kept a protection which the script had set from applying. Changing them is
    // tried first.
    const enabling = durable.filter((options) => disabling.some((name) => name in options));
    const forWrite = isLost || isFailover ? durable : [];
    const forRead = isLost ? [] : listConsistencyOptions(session);

    for (const options of new Set([...enabling, ...forWrite, ...forRead])) {
      // The replay has `options` on `use`, and drops the script's own settings of the same names.
      const overrides = listOverrides(this.factors, options);
      const replaced = listConflictingSettings(overrides, options);
      const changed = Object.keys(options).filter(
        (name) => options[name] !== (session.state.setup.options[name] ?? defaultOf(session, name)),
      );
      if (changed.length === 0 && replaced.length === 0) continue;

      const run = yield* this.runner.run(overrides, options);
      const verdict = yield* this.variants.judge(run);
      if (!isImprovement(verdict)) continue;

      const defaults = changed.filter((name) => this.hadDefault(name));
      const clients = [...new Set(defaults.map((name) => defaultClientOf(session, name)))];
      return {
        options: formatSettings(options).join(' '),
        replaced: replaced.join(' '),
        defaults: defaults.map((name) => formatDefault(session, name)).join(' '),
        client: clients.length === 1 ? clients[0] : undefined,
        protectsWrite: durable.includes(options),
        enablesProtection: enabling.includes(options),
        isForBothQuorums: this.curesQuorumRead(verdict),
        effect: verdict.effect,
        cost: durable.includes(options) ? yield* this.findCosts(options, run, verdict) : undefined,
      };
    }
    return undefined;
  }

  /** True if an option had its default value for the explained operation, or for the write that it missed. */
  private hadDefault(name: string): boolean {
    const { session } = this;
    const { result, missedWrite } = this.observed;
    const entries = session.path().filter(({ n }) => n === result.n || n === missedWrite);
    const spec = session.state.system.options.find((each) => each.name === name);
    const accepting = entries.filter(({ statement }) => spec?.on.includes(statement.verb));
    return (accepting.length > 0 ? accepting : entries).some((entry) =>
      [undefined, spec?.default].includes(collectSettings(session, entry, undefined).get(name)),
    );
  }

  /** `run` is the replay with `options`. If it ended before the last success, a longer one takes its place. */
  private *findCosts(
    options: Options,
    run: VariantRun | undefined,
    { kind }: Verdict,
  ): Generator<void, string | undefined> {
    const { session, observed } = this;
    const { n } = observed.result;
    const subjects = { explained: n, told: kind === 'unacknowledged' ? (observed.missedWrite ?? n) : n };
    const later = listLaterEntries(session, n);
    if (later.every((entry) => run?.numbers.has(entry.n))) return describeCosts(session, run, subjects);

    const path = [...entriesUntilResult(session, n), ...later];
    const overrides = listOverrides(listSettings(session, path, observed), options);
    return describeCosts(session, yield* new VariantRunner(session, path, undefined).run(overrides, options), subjects);
  }

  private *verdictWithout(removed: readonly Factor[]): Generator<void, Verdict> {
    const key = this.factors.map((factor) => Number(removed.includes(factor))).join('');
    const verdict = this.verdicts.get(key) ?? (yield* this.judgeWithout(removed));
    this.verdicts.set(key, verdict);
    return verdict;
  }

  /**
   * A setting may have refused an earlier attempt at the same write. If that attempt succeeds, the explained one has
   * nothing left to change, and may succeed for that reason alone. So the variant must be better without it too.
   */
  private *judgeWithout(removed: readonly Factor[]): Generator<void, Verdict> {
    const run = yield* this.runner.run(removed);
    const verdict = yield* this.variants.judge(run);
    if (run === undefined || verdict.kind !== 'better' || removed.every(({ setting }) => !setting)) return verdict;

    const attempts = this.variants.listAcceptedAttempts(run).map((n): Factor => ({ commands: [n] }));
    if (attempts.length === 0) return verdict;
    return yield* this.variants.judge(yield* this.runner.run([...removed, ...attempts]));
  }

  /**
   * True if a factor is to blame, given that its removal is an improvement. That is in doubt if the result merely turns
   * into an error. A setting such as `w=1`, or `cancel`, can acknowledge a write too early, whereas a fault only happens
   * to let it through. A time limit trades no guarantee for an answer.
   */
  private isToBlame(factor: Factor, { kind }: Verdict): boolean {
    const { setting } = factor;
    if (kind === 'better') return true;
    if (setting !== undefined) return !isTimeLimit(this.session, setting.name);
    return kind === 'refused' || this.entryOf(factor)?.command.verb === 'cancel';
  }

  /** True if a variant made a quorum store's read fresh. One setting can do that by chance; only R + W > N guarantees it. */
  private curesQuorumRead({ kind }: Verdict): boolean {
    const { result, isLost } = this.observed;
    const hasQuorums = this.session.state.system.replicationFactor !== undefined;
    return hasQuorums && kind === 'better' && result.stale === true && !isLost;
  }

  private isTraced(factor: Factor): boolean {
    return commandsOf([factor]).some((n) => this.observed.suspects.includes(n));
  }

  private isAdministrative(factor: Factor): boolean {
    return factor.setting === undefined && !this.isFault(factor);
  }

  private isFault(factor: Factor): boolean {
    return this.entryOf(factor)?.command.group === 'faults';
  }

  /** Undefined for a setting. */
  private entryOf(factor: Factor): TimelineEntry | undefined {
    const [n] = commandsOf([factor]);
    return this.session.path().find((entry) => entry.n === n);
  }
}

function without<T>(items: readonly T[], removed: readonly T[]): readonly T[] {
  return items.filter((item) => !removed.includes(item));
}

/** The numbers of the factors that are whole commands. */
function commandsOf(factors: readonly Factor[]): readonly number[] {
  return factors.flatMap(({ setting, commands }) => (setting === undefined ? commands : []));
}

function listOverrides(factors: readonly Factor[], options: Options): readonly Factor[] {
  return factors.filter(({ setting }) => setting !== undefined && setting.name in options);
}

/** The settings, as they were typed, whose values differ from those in `options`. */
function listConflictingSettings(factors: readonly Factor[], options: Options): readonly string[] {
  const settings = factors.flatMap(({ setting }) => setting ?? []);
  const conflicting = settings.filter(({ name, value }) => value !== options[name]);
  return [...new Set(conflicting.map(({ text }) => text))];
}

/** An option with its default value, or its name alone if it is unset by default. */
function formatDefault(session: SessionInternals, name: string): string {
  const value = defaultOf(session, name);
  return value === undefined ? name : formatSetting(name, value);
}

/** True for a fault, an administrative command or `cancel`. */
function isIntervention(session: SessionInternals, entry: TimelineEntry): boolean {
  const { verb, group, repairs } = entry.command;
  return verb === 'cancel' || isAdministrative(session, entry) || (group === 'faults' && repairs !== true);
}

/**
 * True for a command that ran for most of a slow background operation. Without it, whatever ended
 * the wait would merely come sooner.
 */
function onlyPassedTime({ n, prev, endUs }: TimelineEntry, { result, isLost }: Observation): boolean {
  const isSlow = result.outcome === 'ok' && result.stale !== true && !isLost;
  return isSlow && n > result.n && (endUs - (prev?.endUs ?? 0)) * 2 > result.tookUs;
}
