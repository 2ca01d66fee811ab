import type { Trace } from '../sim/trace.ts';
import { combine, isAboutClient, type Moment, RANKS, SIMULTANEOUS_US } from './moment.ts';
import { mergeableNodesIn, mergeCaptions, type Sentence } from './sentence.ts';

/** With the closing step, this makes twelve. Essential moments may exceed it. */
const TARGET_MOMENTS = 11;
/** A moment is merged into a similar one only if at most this many others lie between them. */
const MAX_MERGE_DISTANCE = 6;
/** If there are too many moments, those this close in time are also told as one. */
const SOON_AFTER_US = 2_000_000;
/** How much more a moment matters if it led to an essential one. */
const CAUSE_BONUS = 1.5;

interface MomentTests {
  /** Whether one caption has room for the sentences. */
  readonly fits: (sentences: readonly Sentence[]) => boolean;
  readonly wordingOf: (sentences: readonly Sentence[]) => string;
  /** What a merged moment has to add about the time of its first event. */
  readonly startOf: (moment: Moment) => readonly Sentence[];
  /** Whether the moment sent a message for a client that was lost. The first to do so stays a step. */
  readonly losesRequest: (moment: Moment) => boolean;
}

/**
 * Chooses the moments that tell the story: what changed, and the decisions that led to it. While
 * there are too many, it shortens the list in ways that lose more and more.
 */
export function selectMoments(
  trace: Trace,
  moments: readonly Moment[],
  { fits, wordingOf, startOf, losesRequest }: MomentTests,
): readonly Moment[] {
  const firstLoss = moments.find(losesRequest)?.rows[0];
  const isFirstLoss = ({ rows }: Moment): boolean => rows.some((row) => row === firstLoss);
  const canJoin = (first: Moment, second: Moment): boolean =>
    first.times === second.times &&
    first.isFault === second.isFault &&
    ![first, second].some((moment) => isAboutClient(moment) || isFirstLoss(moment)) &&
    fits([...first.sentences, ...second.sentences, ...startOf(combine(first, second, second.sentences))]);
  const causes = findCauses(
    trace,
    moments.filter(({ rank }) => rank === RANKS.essential).flatMap(({ rows }) => rows),
  );
  const isCause = ({ rows }: Moment): boolean => rows.some((row) => causes.has(row));
  const weightOf = (moment: Moment): number => moment.rank + (isCause(moment) ? CAUSE_BONUS : 0);
  const dropLightest = (list: readonly Moment[], mayDrop: (moment: Moment) => boolean): readonly Moment[] => {
    const optional = list.filter((moment) => moment.rank < RANKS.essential && mayDrop(moment));
    const excess = Math.ceil((list.length - TARGET_MOMENTS) / 2);
    const dropped = new Set(optional.toSorted((a, b) => weightOf(a) - weightOf(b) || b.atUs - a.atUs).slice(0, excess));
    return list.filter((moment) => !dropped.has(moment));
  };
  const shortenings: readonly ((list: readonly Moment[]) => readonly Moment[])[] = [
    (list) => mergeSimilar(trace, list, SOON_AFTER_US),
    (list) => joinRollout(list, canJoin),
    (list) => dropLightest(list, (moment) => moment.rank < RANKS.decision && !isCause(moment) && !isFirstLoss(moment)),
    (list) => joinClosest(list, SIMULTANEOUS_US, canJoin),
    (list) => dropLightest(list, (moment) => weightOf(moment) < RANKS.decision && !isFirstLoss(moment)),
    (list) => joinClosest(list, SOON_AFTER_US, canJoin),
    (list) => dropLightest(list, () => true),
  ];
  // A vote that came too late to count is still told along with the votes that did.
  const relevant = mergeSimilar(trace, foldRepeats(moments, wordingOf), SIMULTANEOUS_US).filter(
    (moment) => moment.rank > RANKS.detail || isCause(moment),
  );
  let selected: readonly Moment[] = mergeSimilar(trace, relevant, SIMULTANEOUS_US);
  for (let i = 0; i < shortenings.length && selected.length > TARGET_MOMENTS; i++) {
    const shorter = shortenings[i]?.(selected) ?? selected;
    if (shorter.length < selected.length) i = -1;
    selected = shorter;
  }
  return joinRepetitions(joinRollout(mergeSimilar(trace, selected, SIMULTANEOUS_US), canJoin), fits);
}

const isRolloutStep = ({ cluster, sentences }: Moment): boolean =>
  cluster.nodes.some(({ pods }) => pods !== undefined) &&
  sentences.length > 0 &&
  sentences.every(({ rule }) => rule === undefined || (rule.effect === 'repaired' && rule.isCaptionOnly));

/** A pod is created, scheduled and started within moments, and again for each replica. */
function joinRollout(
  moments: readonly Moment[],
  canJoin: (first: Moment, second: Moment) => boolean,
): readonly Moment[] {
  const result: Moment[] = [];
  for (const moment of moments) {
    const last = result.at(-1);
    if (
      last !== undefined &&
      moment.atUs - last.atUs <= SIMULTANEOUS_US &&
      [last, moment].every(isRolloutStep) &&
      canJoin(last, moment)
    )
      result.splice(-1, 1, combine(last, moment, [...last.sentences, ...moment.sentences]));
    else result.push(moment);
  }
  return result;
}

/** Makes one step of the neighbours that are closest in time, if one caption has room for both. */
function joinClosest(
  moments: readonly Moment[],
  withinUs: number,
  canJoin: (first: Moment, second: Moment) => boolean,
): readonly Moment[] {
  const pairs = moments
    .slice(1)
    .map((second, i) => [moments[i] as Moment, second] as const)
    .filter(([a, b]) => b.atUs - a.atUs <= withinUs)
    .sort(([a, b], [c, d]) => b.atUs - a.atUs - (d.atUs - c.atUs));
  const replacements = new Map<Moment, readonly Moment[]>();
  for (const [first, second] of pairs) {
    if (replacements.size >= moments.length - TARGET_MOMENTS) break;
    if (replacements.has(first) || replacements.has(second) || !canJoin(first, second)) continue;
    replacements.set(first, []).set(second, [combine(first, second, [...first.sentences, ...second.sentences])]);
  }
  return moments.flatMap((moment) => replacements.get(moment) ?? [moment]);
}

/** The given rows, and all that led to them from row `first` on. */
function findCauses(trace: Trace, rows: readonly number[], first: number = 1): ReadonlySet<number> {
  const causes = new Set<number>();
  for (const start of rows)
    for (let row = start; row >= first && !causes.has(row); row = trace.cause(row)) causes.add(row);
  return causes;
}

/** A quorum that a retry gathers again is a repetition, even if it has other members. */
const withoutVoters = (sentence: Sentence): Sentence =>
  sentence.rule !== undefined && Array.isArray(sentence.facts['have'])
    ? { ...sentence, facts: { ...sentence.facts, have: [] } }
    : sentence;

/** Keeps only the first of several decisions with the same wording. */
function foldRepeats(moments: readonly Moment[], wordingOf: MomentTests['wordingOf']): readonly Moment[] {
  const firsts = new Map<string, Moment>();
  return moments.flatMap((moment) => {
    if (moment.rank === RANKS.essential || isAboutClient(moment)) return [moment];
    const key =
      moment.sentences.length === 0 ? String(moment.machines) : wordingOf(moment.sentences.map(withoutVoters));
    const first = firsts.get(key);
    if (first !== undefined) {
      first.times += moment.times - (moment.atUs - first.atUs < SIMULTANEOUS_US ? 1 : 0);
      return [];
    }
    const copy = { ...moment };
    firsts.set(key, copy);
    return [copy];
  });
}

/** Merges the same change at several nodes into the last of them, unless that hides a cause. */
function mergeSimilar(trace: Trace, moments: readonly Moment[], windowUs: number): Moment[] {
  const result: Moment[] = [];
  for (const moment of moments) {
    let merged = moment;
    for (let i = result.length - 1; i >= Math.max(0, result.length - 1 - MAX_MERGE_DISTANCE); i--) {
      const earlier = result[i] as Moment;
      if (isAboutClient(earlier) || isAboutClient(moment)) break;
      const isNear = moment.atUs - earlier.atUs <= windowUs;
      if (!isNear && i < result.length - 1) break;
      const isNext = i === result.length - 1;
      const mergesItems = isNear || (isNext && moment.atUs - earlier.atUs <= SOON_AFTER_US);
      const sentences = mergeCaptions(earlier.sentences, moment.sentences, mergesItems);
      if (sentences === undefined || !canPostpone(trace, earlier, result.slice(i + 1))) continue;
      result.splice(i, 1);
      merged = combine(earlier, moment, sentences);
      break;
    }
    result.push(merged);
  }
  return result;
}

/** Joins neighbours of the same wording that cannot merge. */
function joinRepetitions(moments: readonly Moment[], fits: MomentTests['fits']): readonly Moment[] {
  const result: Moment[] = [];
  for (const moment of moments) {
    const previous = result.at(-1);
    const sentences = [...(previous?.sentences ?? []), ...moment.sentences];
    if (previous !== undefined && isRepetition(previous, moment) && fits(sentences))
      result.splice(-1, 1, combine(previous, moment, sentences));
    else result.push(moment);
  }
  return result;
}

function isRepetition(first: Moment, second: Moment): boolean {
  if (isAboutClient(first) || isAboutClient(second) || first.sentences.length === 0 || second.sentences.length !== 1)
    return false;
  return (
    second.atUs - first.atUs <= SOON_AFTER_US &&
    first.sentences.every(({ template }) => template === second.sentences[0]?.template)
  );
}

function canPostpone(trace: Trace, moment: Moment, past: readonly Moment[]): boolean {
  if (past.length === 0) return true;
  const causes = findCauses(
    trace,
    past.flatMap(({ rows }) => rows),
    Math.min(...moment.rows),
  );
  // A decision about other nodes, such as fencing them, stays before what they did next.
  const named = moment.sentences.flatMap(mergeableNodesIn);
  const subjects = named.some((node) => moment.machines.includes(node))
    ? moment.machines
    : [...moment.machines, ...named];
  return (
    !moment.rows.some((row) => causes.has(row)) &&
    !past.some(({ machines }) => machines.some((node) => subjects.includes(node)))
  );
}
