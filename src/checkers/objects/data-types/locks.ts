import { ACQUIRE, NEVER } from '../../../history/columns.ts';
import { NO_VALUE, type ValueDictionary } from '../../../history/value-dictionary.ts';
import { checkBlockOrder, EXCLUDED, IN_BLOCK } from '../linearize-ordered-groups.ts';
import { invalidResult, type LinearizabilityResult, type ObjectHistory } from '../object-history.ts';
import { parseInteger } from './counters.ts';

// `checkBlockOrder` (../linearize-ordered-groups.ts) tests whether numbered blocks of operations can take effect in
// order. `placement` says whether an operation is in its block or left out. A proof is a few operations that are not
// linearizable on their own. A return of `NEVER` means that the outcome is unknown.

/** Fencing tokens must increase. Non-numeric tokens have no known order and only need to differ. */
export function isNewerToken(texts: ValueDictionary, token: number, last: number): boolean {
  if (token === NO_VALUE || last === NO_VALUE) return true;
  const [newer, older] = [parseInteger(texts.text(token) ?? ''), parseInteger(texts.text(last) ?? '')];
  return Number.isNaN(newer) || Number.isNaN(older) ? token !== last : newer > older;
}

/** True if a release's token matches the acquire's, or either was not recorded. */
export function tokensMatch(release: number, acquire: number): boolean {
  return release === NO_VALUE || acquire === NO_VALUE || release === acquire;
}

/** Stands for the index of an operation or a critical section that does not exist. */
const NONE = -1;

/** The indexes of the operations in the history. Section `n` is `acquire[n]` and `release[n]`. */
interface CriticalSections {
  readonly acquire: number[];
  /** The matching release of each acquire, or `NONE`. */
  readonly release: number[];
}

/**
 * Checks a lock without searching. Returns undefined if a process continues after an operation with
 * unknown outcome.
 *
 * Each process alternates between acquire and release, so they pair up, and the lock is certainly
 * held from the acquire's return to the release's call. Two such intervals have only one possible
 * order: if both were possible, each release would be called before the other acquire returned,
 * which is a cycle. It remains to check that order against real time and the tokens.
 *
 * If A's acquire returns before B's, the order is therefore: A acquires, A releases, B acquires, B releases.
 */
export function checkLock(history: ObjectHistory, wantOrder: boolean): LinearizabilityResult | undefined {
  const sections = pairCriticalSections(history);
  if (sections === undefined || 'valid' in sections) return sections;

  const { acquire, release } = sections;
  const order = Array.from(acquire.keys()).sort((a, b) => history.ret[acquire[a]] - history.ret[acquire[b]]);
  // Each operation is a block of its own: the first section has blocks 0 and 1, the second 2 and 3, and so on.
  const block = new Int32Array(history.count);
  const placement = new Uint8Array(history.count).fill(EXCLUDED);
  let lastWithToken = NONE;
  for (let at = 0; at < order.length; at++) {
    const [acquireOp, releaseOp] = [acquire[order[at]], release[order[at]]];
    const isLast = at === order.length - 1;
    // The lock was never released, yet it was acquired again.
    if (releaseOp === NONE && !isLast) return invalidResult(acquireOp, acquire[order[at + 1]]);

    if (lastWithToken !== NONE && !isNewerToken(history.texts, history.value[acquireOp], history.value[lastWithToken]))
      return { valid: false, proof: enclosingSections(sections, [lastWithToken, acquireOp]) };
    if (history.value[acquireOp] !== NO_VALUE) lastWithToken = acquireOp;

    placement[acquireOp] = IN_BLOCK;
    block[acquireOp] = 2 * at;
    // If the last release is missing or has an unknown outcome, leave the lock held.
    if (releaseOp === NONE || (isLast && history.ret[releaseOp] === NEVER)) continue;
    if (!tokensMatch(history.value[releaseOp], history.value[acquireOp])) return invalidResult(acquireOp, releaseOp);
    placement[releaseOp] = IN_BLOCK;
    block[releaseOp] = 2 * at + 1;
  }

  const result = checkBlockOrder(history, block, placement, wantOrder);
  return result.valid === false ? { valid: false, proof: enclosingSections(sections, result.proof ?? []) } : result;
}

/**
 * Pairs each acquire with its release. Returns a violation instead if a process releases a lock that it does not hold,
 * or undefined if two operations of one process overlap, since they might then pair up in another way.
 */
function pairCriticalSections(history: ObjectHistory): CriticalSections | LinearizabilityResult | undefined {
  const { count, effect, process, call, ret } = history;
  const sections: CriticalSections = { acquire: [], release: [] };
  const states = new Map<number, { lastOp: number; openSection: number }>();
  for (let i = 0; i < count; i++) {
    const state = states.get(process[i]) ?? { lastOp: NONE, openSection: NONE };
    const previous = state.lastOp;
    if (previous !== NONE && ret[previous] > call[i]) return undefined;
    state.lastOp = i;
    states.set(process[i], state);

    const unknown = ret[i] === NEVER;
    if (effect[i] === ACQUIRE) {
      // An acquire with unknown outcome is never released, so assume that it did not take effect.
      if (unknown) continue;
      state.openSection = sections.acquire.length;
      sections.acquire.push(i);
      sections.release.push(NONE);
    } else if (state.openSection !== NONE) {
      sections.release[state.openSection] = i;
      state.openSection = NONE;
    } else if (!unknown) {
      // A release without an open section. If it is a second release, the proof includes the section that the first
      // ended.
      if (previous === NONE) return invalidResult(i);
      return invalidResult(...acquiresEndedBy(sections, previous), previous, i);
    }
  }
  return sections;
}

function acquiresEndedBy({ acquire, release }: CriticalSections, releaseOp: number): readonly number[] {
  return acquire.filter((_, n) => release[n] === releaseOp);
}

/** The acquire and release of every critical section that includes one of the given operations. */
function enclosingSections({ acquire, release }: CriticalSections, subset: readonly number[]): readonly number[] {
  return acquire.flatMap((acquireOp, n) => {
    const releaseOp = release[n];
    if (!subset.includes(acquireOp) && !subset.includes(releaseOp)) return [];
    return releaseOp === NONE ? [acquireOp] : [acquireOp, releaseOp];
  });
}
