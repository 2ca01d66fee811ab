import type { ClusterSetup } from '../session/state.ts';
import {
  type HuntConfig,
  type HuntCounterexample,
  isWaitForChange,
  replayTrial,
  type TrialResult,
  WAIT_FOR_CHANGE,
} from './run-trials.ts';
import { simplerCommands, withoutNode, withReadableValues } from './simplify-script.ts';
import { formatExactDuration } from './trial.ts';

/** The shrinking budget, in candidate scripts and in simulator events. */
const MAX_ATTEMPTS = 4000;
const MAX_EVENTS = 20_000_000;
/**
 * In scripts up to this length, every pair of lines is tried for removal, such as a fault and its
 * repair.
 */
const MAX_LINES_FOR_PAIRS = 24;
/** The highest seed that is tried in place of the run's own: at first, and in each later round. */
const MAX_FIRST_SEED = 12;
const MAX_LATER_SEED = 5;
/** Removing a node changes the timing and winner of elections, so these seeds are tried as well. */
const SEEDS_FOR_FEWER_NODES = [1, 2, 3, 4, 5];
/** The second of the two keys that a run may use. */
const KEY_Y = / y\b/;

export interface ShrinkProgress {
  readonly tries: number;
  readonly events: number;
  /** The smallest counterexample so far. */
  readonly best: HuntCounterexample;
}

export interface ShrinkResult {
  readonly found: HuntCounterexample;
  readonly tries: number;
  readonly events: number;
  /** The number of lines before shrinking. */
  readonly originalLength: number;
}

export interface ShrinkTarget {
  /** The clusters of each size on which a script may run. */
  readonly setups: readonly ClusterSetup[];
  replay(setup: ClusterSetup, lines: readonly string[], fullWaits: boolean): Pick<TrialResult, 'events' | 'found'>;
}

/**
 * Minimizes a counterexample within a budget. Applies delta debugging (Zeller & Hildebrandt, TSE
 * 2002) to the lines, then tries simpler lines, fewer nodes and lower seeds until nothing changes.
 * Each candidate is replayed from the start and must violate the same property, though not
 * necessarily in the same operation. Yields after each candidate.
 */
export function* shrinkScript(
  target: ShrinkTarget,
  found: HuntCounterexample,
): Generator<ShrinkProgress, ShrinkResult> {
  const shrinker = new Shrinker(target, found);
  yield* shrinker.run();
  return { found: shrinker.best, tries: shrinker.tries, events: shrinker.events, originalLength: found.lines.length };
}

export function shrink(hunt: HuntConfig, found: HuntCounterexample): Generator<ShrinkProgress, ShrinkResult> {
  return shrinkScript(
    { setups: hunt.clusters.setups, replay: (setup, lines, fullWaits) => replayTrial(hunt, setup, lines, fullWaits) },
    found,
  );
}

/**
 * Each pass proposes candidates to `try`. A successful one replaces `best` and `lines` at once, so the script can get
 * shorter while a pass is looping over it.
 */
class Shrinker {
  best: HuntCounterexample;
  tries = 0;
  events = 0;
  /**
   * The working script: the lines of `best`, possibly with `WAIT_FOR_CHANGE` in place of fixed
   * waits.
   */
  private lines: readonly string[];
  private readonly target: ShrinkTarget;
  /** If true, each `wait` runs to its end before the run is checked for the violation. */
  private fullWaits = false;
  /** The candidates that have been replayed. None is tried twice, which also ends any cycle of simplifications. */
  private readonly seen = new Set<string>();

  constructor(target: ShrinkTarget, found: HuntCounterexample) {
    this.target = target;
    this.best = found;
    this.lines = found.lines;
  }

  private get exhausted(): boolean {
    return this.tries >= MAX_ATTEMPTS || this.events >= MAX_EVENTS;
  }

  *run(): Generator<ShrinkProgress, void> {
    // Waiting for a change instead of a fixed time makes it possible to drop lines that only affect
    // timing.
    yield* this.generalizeWaits();
    yield* this.dropRanges();
    yield* this.dropPairs();
    yield* this.dropNodes();
    yield* this.lowerSeed(MAX_FIRST_SEED);

    // Return to fixed waits, and repeat the passes until they find nothing.
    this.lines = this.best.lines;
    for (;;) {
      const before = this.best;
      yield* this.dropRanges();
      yield* this.collapseToWaits();
      yield* this.lowerSeed(MAX_LATER_SEED);
      yield* this.dropNodes();
      yield* this.simplify();
      if (this.best === before || this.exhausted) break;
    }
    yield* this.dropPairs();
    yield* this.collapseToWaits();
    yield* this.dropRanges();
    yield* this.simplify();

    // From here on, run each `wait` to its end, so that durations that stopped exactly at the
    // violation can be rounded up.
    this.fullWaits = true;
    yield* this.simplify();

    const renamed = withReadableValues(this.best.lines);
    if (renamed !== undefined) yield* this.try(this.best.setup, renamed, true);
  }

  /** Replays a candidate and adopts it if it still violates the property. */
  private *try(
    setup: ClusterSetup,
    lines: readonly string[],
    ignoreBudget = false,
  ): Generator<ShrinkProgress, boolean> {
    if (this.exhausted && !ignoreBudget) return false;
    const id = `${this.fullWaits} ${setup.nodes.length} ${setup.seed}\n${lines.join('\n')}`;
    if (this.seen.has(id)) return false;
    this.seen.add(id);
    this.tries++;
    const result = this.target.replay(setup, lines, this.fullWaits);
    this.events += result.events;
    yield { tries: this.tries, events: this.events, best: this.best };
    if (result.found === undefined) return false;
    this.best = result.found;
    // Prefer the replayed script, which omits rejected lines and those after the violation. Keep
    // the candidate if it has `WAIT_FOR_CHANGE` lines, which replay turns into fixed waits.
    this.lines = lines.some(isWaitForChange) ? lines : result.found.lines;
    return true;
  }

  private *generalizeWaits(): Generator<ShrinkProgress, void> {
    if (this.target.setups[0]?.system.leaderProbe === undefined) return;
    for (let i = 0; i < this.lines.length; i++) {
      if (this.lines[i]?.startsWith('wait ') !== true) continue;
      for (const wait of [WAIT_FOR_CHANGE.leader, WAIT_FOR_CHANGE.role])
        if (yield* this.try(this.best.setup, this.lines.with(i, wait))) break;
    }
  }

  /** Tries removing ranges of lines, halving the range size in each pass. */
  private *dropRanges(): Generator<ShrinkProgress, void> {
    for (let size = this.lines.length >> 1; size >= 1; size >>= 1) {
      // Start at the end, where lines are most often unnecessary.
      for (let at = this.lines.length - size; at > -size; at -= size) {
        const from = Math.max(0, at);
        if (from >= this.lines.length) continue;
        yield* this.try(this.best.setup, this.lines.toSpliced(from, size));
      }
    }
  }

  /** Tries replacing commands with waits of equal duration, and merging adjacent waits. */
  private *collapseToWaits(): Generator<ShrinkProgress, void> {
    for (let i = 0; i < this.best.lines.length; i++) {
      const { setup, lines, durationsUs } = this.best;
      const us = durationsUs[i] ?? 0;
      const nextUs = durationsUs[i + 1] ?? 0;
      const isWait = (at: number): boolean => lines[at]?.startsWith('wait ') === true;
      if (us > 0 && !isWait(i)) yield* this.try(setup, lines.with(i, `wait ${formatExactDuration(us)}`));
      else if (isWait(i) && isWait(i + 1)) {
        const merged = lines.toSpliced(i, 2, `wait ${formatExactDuration(us + nextUs)}`);
        // After a success, stay on this line: another wait may follow it.
        if (yield* this.try(setup, merged)) i--;
      }
    }
  }

  private *dropPairs(): Generator<ShrinkProgress, void> {
    for (let i = 0; i < this.lines.length && this.lines.length <= MAX_LINES_FOR_PAIRS; i++) {
      for (let j = i + 1; j < this.lines.length; j++) {
        const withoutPair = this.lines.toSpliced(j, 1).toSpliced(i, 1);
        // After a success, another line is at `i`, so start again with its partners.
        if (yield* this.try(this.best.setup, withoutPair)) j = i;
      }
    }
  }

  private *lowerSeed(maxSeed: number): Generator<ShrinkProgress, void> {
    const { setup } = this.best;
    for (let seed = 1; seed <= maxSeed && seed < setup.seed; seed++)
      if (yield* this.try({ ...setup, seed }, this.lines)) return;
  }

  private *dropNodes(): Generator<ShrinkProgress, void> {
    while (yield* this.dropOneNode());
  }

  private *dropOneNode(): Generator<ShrinkProgress, boolean> {
    const { setup } = this.best;
    const smaller = this.target.setups.find(({ nodes }) => nodes.length === setup.nodes.length - 1);
    if (smaller === undefined) return false;

    for (const seed of new Set([setup.seed, ...SEEDS_FOR_FEWER_NODES])) {
      for (let removed = setup.nodes.length - 1; removed >= 0; removed--)
        if (yield* this.try({ ...smaller, seed }, withoutNode(this.lines, setup.nodes, removed))) return true;
    }
    return false;
  }

  /** Simplifies each line as far as possible, and then tries merging the two keys into one. */
  private *simplify(): Generator<ShrinkProgress, void> {
    for (let i = 0; i < this.lines.length; i++) while (yield* this.simplifyLineOnce(i));

    if (!this.lines.some((line) => KEY_Y.test(line))) return;
    const withOneKey = this.lines.map((line) => line.replace(KEY_Y, ' x'));
    yield* this.try(this.best.setup, withOneKey);
  }

  private *simplifyLineOnce(index: number): Generator<ShrinkProgress, boolean> {
    const line = this.lines[index];
    if (line === undefined) return false;
    for (const simpler of simplerCommands(line))
      if (yield* this.try(this.best.setup, this.lines.with(index, simpler))) return true;
    return false;
  }
}
