import type { Trace } from '../sim/trace.ts';
import { type Moment, RANKS } from './moment.ts';
import { mergeSentences } from './sentence.ts';

/** With the closing step, this makes twelve. Essential moments may exceed it. */
const TARGET_MOMENTS = 11;
/** A moment is merged into a similar one only if at most this many others lie between them. */
const MAX_MERGE_DISTANCE = 3;
/** Moments that others separate are merged only if they are this close in time. */
const MERGE_WINDOW_US = 50_000;

/** Chooses the moments that tell the story: what changed, and the decisions that led to it. */
export function selectMoments(trace: Trace, moments: readonly Moment[]): readonly Moment[] {
  const causes = findCauses(
    trace,
    moments.filter(({ rank }) => rank === RANKS.essential).flatMap(({ rows }) => rows),
  );
  const isCause = ({ rows }: Moment): boolean => rows.some((row) => causes.has(row));
  // A vote that came too late to count is still told along with the votes that did.
  let selected = mergeSimilar(trace, foldRepeats(moments)).filter((moment) => moment.rank > RANKS.detail || isCause(moment));
  const weightOf = (moment: Moment): number => moment.rank + (isCause(moment) ? 1.5 : 0);
  for (;;) {
    selected = mergeSimilar(trace, selected);
    const optional = selected.filter(({ rank }) => rank < RANKS.essential);
    if (selected.length <= TARGET_MOMENTS || optional.length === 0) return selected;
    const excess = Math.ceil((selected.length - TARGET_MOMENTS) / 2);
    const dropped = new Set(optional.toSorted((a, b) => weightOf(a) - weightOf(b) || b.atUs - a.atUs).slice(0, excess));
    selected = selected.filter((moment) => !dropped.has(moment));
  }
}

/** The given rows, and all that led to them from row `first` on. */
function findCauses(trace: Trace, rows: readonly number[], first: number = 1): ReadonlySet<number> {
  const causes = new Set<number>();
  for (const start of rows) for (let row = start; row >= first && !causes.has(row); row = trace.cause[row] as number) causes.add(row);
  return causes;
}

/** Keeps only the first of several decisions with the same wording. */
function foldRepeats(moments: readonly Moment[]): readonly Moment[] {
  const firsts = new Map<string, Moment>();
  return moments.flatMap((moment) => {
    if (moment.rank === RANKS.essential) return [moment];
    const key = JSON.stringify([moment.machines, moment.sentences]);
    const first = firsts.get(key);
    if (first !== undefined) {
      first.times += moment.times;
      return [];
    }
    const copy = { ...moment };
    firsts.set(key, copy);
    return [copy];
  });
}

/** Merges the same change at several nodes into the last of them, unless that hides a cause. */
function mergeSimilar(trace: Trace, moments: readonly Moment[]): Moment[] {
  const result: Moment[] = [];
  for (const moment of moments) {
    let merged = moment;
    for (let i = result.length - 1; i >= Math.max(0, result.length - 1 - MAX_MERGE_DISTANCE); i--) {
      const earlier = result[i] as Moment;
      const sentences = isAboutClient(earlier) || isAboutClient(moment) ? undefined : mergeSentences(earlier.sentences, moment.sentences);
      if (sentences === undefined || !canPostpone(trace, earlier, result.slice(i + 1), moment.atUs)) continue;
      result.splice(i, 1);
      merged = {
        ...moment,
        sentences,
        rows: [...earlier.rows, ...moment.rows],
        machines: [...earlier.machines, ...moment.machines],
        rank: Math.max(earlier.rank, moment.rank),
        times: Math.min(earlier.times, moment.times),
      };
      break;
    }
    result.push(merged);
  }
  return result;
}

const isAboutClient = ({ request, result }: Moment): boolean => request !== undefined || result !== undefined;

function canPostpone(trace: Trace, moment: Moment, past: readonly Moment[], untilUs: number): boolean {
  if (past.length === 0) return true;
  if (untilUs - moment.atUs > MERGE_WINDOW_US || past.some(isAboutClient)) return false;
  const causes = findCauses(
    trace,
    past.flatMap(({ rows }) => rows),
    Math.min(...moment.rows),
  );
  return (
    !moment.rows.some((row) => causes.has(row)) && !past.some(({ machines }) => machines.some((node) => moment.machines.includes(node)))
  );
}
