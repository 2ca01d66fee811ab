import { FIRST_ROW, type Trace } from '../sim/trace.ts';
import { combine, isAboutClient, type Moment, RANKS, SIMULTANEOUS_US } from './moment.ts';
import { mergeableNodesIn, mergeCaptions, type Sentence } from './sentence.ts';

// Chooses the moments that become steps: what changed, and the decisions that led to it. There are four ways to make
// the list shorter:
//
//   fold   A decision that is repeated is told once, and counted in `times`.
//   merge  "b stored x" and "c stored x" become one sentence, "b and c stored x", at the time of the later one.
//   join   Two neighbours become one moment, which has the sentences of both.
//   drop   A moment is left out. One of the rank `essential`, such as a change of the picture, never is.
//
// A moment (moment.ts) is an event, with the trace `rows` of its handlers and the `machines` on which they ran. Its
// rank is a number from 0 to 4: `detail`, `progress`, `setback`, `decision` or `essential`. A moment that is about a
// client, because that sent a request or received a result, is never folded, merged or joined.

/** With the closing step, this makes twelve. Essential moments may exceed it. */
const TARGET_MOMENTS = 11;
/** A moment is merged into a similar one only if at most this many others lie between them. */
const MAX_MERGE_DISTANCE = 6;
/** If there are too many moments, those this close in time are also told as one. */
const SOON_AFTER_US = 2_000_000;
/** Added to the rank of a moment that led to an essential one. It then outweighs the next rank, but no higher one. */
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

type JoinTest = (first: Moment, second: Moment) => boolean;
type Shortening = (moments: readonly Moment[]) => readonly Moment[];

export function selectMoments(trace: Trace, moments: readonly Moment[], tests: MomentTests): readonly Moment[] {
  const firstLossRow = moments.find(tests.losesRequest)?.rows[0];
  const isFirstLoss = ({ rows }: Moment): boolean => rows.some((row) => row === firstLossRow);
  const canJoin: JoinTest = (first, second) =>
    !isFirstLoss(first) && !isFirstLoss(second) && canShareStep(first, second, tests);

  const essentialRows = moments.filter(({ rank }) => rank === RANKS.essential).flatMap(({ rows }) => rows);
  const causes = findCauses(trace, essentialRows);
  const isCause = ({ rows }: Moment): boolean => rows.some((row) => causes.has(row));
  const weightOf = (moment: Moment): number => moment.rank + (isCause(moment) ? CAUSE_BONUS : 0);

  // The minor moments are dropped first, then the light ones, which include low-ranking causes, and then any.
  const isMinor = (moment: Moment): boolean => moment.rank < RANKS.decision && !isCause(moment) && !isFirstLoss(moment);
  const isLight = (moment: Moment): boolean => weightOf(moment) < RANKS.decision && !isFirstLoss(moment);

  // Merge before dropping details, so that a vote that came too late to count is told along with the votes that did.
  const merged = mergeSimilar(trace, foldRepeats(moments, tests.wordingOf), SIMULTANEOUS_US);
  const relevant = merged.filter((moment) => moment.rank > RANKS.detail || isCause(moment));

  // Leaving moments out brings others together, so merge again after each stage.
  const selected = shortenToTarget(mergeSimilar(trace, relevant, SIMULTANEOUS_US), [
    (list) => mergeSimilar(trace, list, SOON_AFTER_US),
    (list) => joinRollout(list, canJoin),
    (list) => dropLightest(list, weightOf, isMinor),
    (list) => joinClosest(list, SIMULTANEOUS_US, canJoin),
    (list) => dropLightest(list, weightOf, isLight),
    (list) => joinClosest(list, SOON_AFTER_US, canJoin),
    (list) => dropLightest(list, weightOf, () => true),
  ]);
  return joinRepetitions(joinRollout(mergeSimilar(trace, selected, SIMULTANEOUS_US), canJoin), tests.fits);
}

/** While there are too many moments, applies the first shortening that helps. Later ones lose more. */
function shortenToTarget(moments: readonly Moment[], shortenings: readonly Shortening[]): readonly Moment[] {
  const shortenOnce = (list: readonly Moment[]): readonly Moment[] | undefined => {
    for (const shorten of shortenings) {
      const shorter = shorten(list);
      if (shorter.length < list.length) return shorter;
    }
    return undefined;
  };

  let selected = moments;
  while (selected.length > TARGET_MOMENTS) {
    const shorter = shortenOnce(selected);
    if (shorter === undefined) break;
    selected = shorter;
  }
  return selected;
}

/** Drops up to half of the excess moments: the lightest that may be dropped and, among equals, the latest. */
function dropLightest(
  moments: readonly Moment[],
  weightOf: (moment: Moment) => number,
  mayDrop: (moment: Moment) => boolean,
): readonly Moment[] {
  const optional = moments.filter((moment) => moment.rank < RANKS.essential && mayDrop(moment));
  const lightestFirst = optional.toSorted((a, b) => weightOf(a) - weightOf(b) || b.atUs - a.atUs);
  const dropped = new Set(lightestFirst.slice(0, Math.ceil((moments.length - TARGET_MOMENTS) / 2)));
  return moments.filter((moment) => !dropped.has(moment));
}

function canShareStep(first: Moment, second: Moment, { fits, startOf }: MomentTests): boolean {
  if (first.times !== second.times || first.isFault !== second.isFault) return false;
  if (isAboutClient(first) || isAboutClient(second)) return false;
  const timing = startOf(combine(first, second, second.sentences));
  return fits([...first.sentences, ...second.sentences, ...timing]);
}

const join = (first: Moment, second: Moment): Moment =>
  combine(first, second, [...first.sentences, ...second.sentences]);

/** Joins each moment to the one before it, which may be joined already, if `shouldJoin` agrees. */
function joinNeighbours(moments: readonly Moment[], shouldJoin: JoinTest): readonly Moment[] {
  const result: Moment[] = [];
  for (const moment of moments) {
    const last = result.at(-1);
    if (last !== undefined && shouldJoin(last, moment)) result[result.length - 1] = join(last, moment);
    else result.push(moment);
  }
  return result;
}

/** In Kubernetes, a pod is created, scheduled and started in quick succession, and again for each replica. */
function joinRollout(moments: readonly Moment[], canJoin: JoinTest): readonly Moment[] {
  return joinNeighbours(moments, (first, second) => {
    const isSimultaneous = second.atUs - first.atUs <= SIMULTANEOUS_US;
    return isSimultaneous && isRolloutStep(first) && isRolloutStep(second) && canJoin(first, second);
  });
}

/** True in a cluster with pods if the moment tells only of changes to the picture and of routine reconciliation. */
function isRolloutStep({ cluster, sentences }: Moment): boolean {
  if (sentences.length === 0 || cluster.nodes.every(({ pods }) => pods === undefined)) return false;
  return sentences.every(({ rule }) => rule === undefined || (rule.effect === 'repaired' && rule.isCaptionOnly));
}

/** Joins neighbours that have the same template but cannot merge, as when they differ in two facts. */
function joinRepetitions(moments: readonly Moment[], fits: MomentTests['fits']): readonly Moment[] {
  return joinNeighbours(
    moments,
    (first, second) => isRepetition(first, second) && fits([...first.sentences, ...second.sentences]),
  );
}

function isRepetition(first: Moment, second: Moment): boolean {
  if (isAboutClient(first) || isAboutClient(second) || second.atUs - first.atUs > SOON_AFTER_US) return false;
  if (first.sentences.length === 0 || second.sentences.length !== 1) return false;
  return first.sentences.every(({ template }) => template === second.sentences[0]?.template);
}

/** Joins the pairs of neighbours that are closest in time, and so removes up to half of the excess moments. */
function joinClosest(moments: readonly Moment[], withinUs: number, canJoin: JoinTest): readonly Moment[] {
  const pairs = moments.slice(1).map((second, i) => {
    const first = moments[i] as Moment;
    return { first, second, gapUs: second.atUs - first.atUs };
  });
  const closestFirst = pairs.filter(({ gapUs }) => gapUs <= withinUs).sort((a, b) => a.gapUs - b.gapUs);

  // Of a joined pair, the first is replaced by nothing, and the second by the result.
  const replacements = new Map<Moment, readonly Moment[]>();
  for (const { first, second } of closestFirst) {
    if (replacements.size >= moments.length - TARGET_MOMENTS) break;
    if (replacements.has(first) || replacements.has(second) || !canJoin(first, second)) continue;
    replacements.set(first, []).set(second, [join(first, second)]);
  }
  return moments.flatMap((moment) => replacements.get(moment) ?? [moment]);
}

/** The given rows, and all that led to them from row `first` on. */
function findCauses(trace: Trace, rows: readonly number[], first: number = FIRST_ROW): ReadonlySet<number> {
  const causes = new Set<number>();
  for (const start of rows)
    for (let row = start; row >= first && !causes.has(row); row = trace.cause(row)) causes.add(row);
  return causes;
}

/** A quorum that a retry gathers again is a repetition, even if its members (the fact `have`) are others. */
const withoutVoters = (sentence: Sentence): Sentence =>
  sentence.rule !== undefined && Array.isArray(sentence.facts['have'])
    ? { ...sentence, facts: { ...sentence.facts, have: [] } }
    : sentence;

/** Keeps only the first of several decisions with the same wording, and adds the others to its `times`. */
function foldRepeats(moments: readonly Moment[], wordingOf: MomentTests['wordingOf']): readonly Moment[] {
  const firsts = new Map<string, Moment>();
  return moments.flatMap((moment) => {
    if (moment.rank === RANKS.essential || isAboutClient(moment)) return [moment];
    // A moment without sentences only lost a message. Such moments are alike if they are at the same node.
    const key =
      moment.sentences.length === 0 ? String(moment.machines) : wordingOf(moment.sentences.map(withoutVoters));
    const first = firsts.get(key);
    if (first === undefined) {
      const copy = { ...moment };
      firsts.set(key, copy);
      return [copy];
    }

    const isSameOccasion = moment.atUs - first.atUs < SIMULTANEOUS_US;
    first.times += isSameOccasion ? moment.times - 1 : moment.times;
    return [];
  });
}

/** Merges the same change at several nodes into the last of them, unless that hides a cause. */
function mergeSimilar(trace: Trace, moments: readonly Moment[], windowUs: number): readonly Moment[] {
  const result: Moment[] = [];
  for (const moment of moments) {
    const match = findSimilar(trace, result, moment, windowUs);
    if (match !== undefined) result.splice(match.at, 1);
    result.push(match?.merged ?? moment);
  }
  return result;
}

/**
 * Merges `moment` with the latest of the `preceding` ones that allows it. Returns that one's position, and the result.
 * It must lie within `windowUs`, unless it is the direct predecessor.
 */
function findSimilar(
  trace: Trace,
  preceding: readonly Moment[],
  moment: Moment,
  windowUs: number,
): { readonly at: number; readonly merged: Moment } | undefined {
  if (isAboutClient(moment)) return undefined;
  const last = preceding.length - 1;
  for (let at = last; at >= Math.max(0, last - MAX_MERGE_DISTANCE); at--) {
    const earlier = preceding[at] as Moment;
    const gapUs = moment.atUs - earlier.atUs;
    const isInWindow = gapUs <= windowUs;
    if (isAboutClient(earlier) || (!isInWindow && at < last)) return undefined;

    // After a long gap, the two may differ in their nodes, but not in items such as the values stored.
    const mergesItems = isInWindow || gapUs <= SOON_AFTER_US;
    const sentences = mergeCaptions(earlier.sentences, moment.sentences, mergesItems);
    if (sentences !== undefined && canPostpone(trace, earlier, preceding.slice(at + 1)))
      return { at, merged: combine(earlier, moment, sentences) };
  }
  return undefined;
}

/** True if `moment` can be told after the `later` ones: it caused none, and none is at a node that it concerns. */
function canPostpone(trace: Trace, moment: Moment, later: readonly Moment[]): boolean {
  if (later.length === 0) return true;
  const laterRows = later.flatMap(({ rows }) => rows);
  const causes = findCauses(trace, laterRows, Math.min(...moment.rows));
  if (moment.rows.some((row) => causes.has(row))) return false;

  // A decision about other nodes, such as fencing them, stays before what they did next.
  const named = moment.sentences.flatMap(mergeableNodesIn);
  const isAboutItself = named.some((node) => moment.machines.includes(node));
  const concerned = isAboutItself ? moment.machines : [...moment.machines, ...named];
  return !later.some(({ machines }) => machines.some((node) => concerned.includes(node)));
}
