import { type LinkedList, linkedListToArray } from '../core/linked-list.ts';
import { findDisruptions } from '../sim/faults.ts';
import type { World } from '../sim/world.ts';
import type { FaultBand } from '../view/diagram/timeline.ts';

interface FaultCommand {
  readonly n: number;
  readonly verb: string;
}

interface FaultInterval extends FaultCommand {
  readonly fromUs: number;
  /** For an active fault, the time at which it ends by itself, or infinity. */
  readonly toUs: number;
}

/** When each command's fault was in effect. It is immutable, so copies of a state share it. */
export interface FaultLog {
  readonly active: readonly FaultInterval[];
  readonly ended: LinkedList<FaultInterval> | undefined;
}

/** Brings the log up to date with the world's latest change. `injector` may have started a fault. */
export function updateFaultLog(log: FaultLog, world: World, injector: FaultCommand | undefined): FaultLog {
  const disruptions = findDisruptions(world);
  const intervals = [...log.active];
  if (injector !== undefined && disruptions.has(injector.n))
    intervals.push({ ...injector, fromUs: world.changedUs, toUs: disruptions.get(injector.n) as number });
  let { ended } = log;
  for (const interval of intervals.filter(({ n }) => !disruptions.has(n))) {
    const hasExpired = interval.toUs <= world.nowUs;
    ended = { item: hasExpired ? interval : { ...interval, toUs: world.changedUs }, previous: ended };
  }
  return { active: intervals.filter(({ n }) => disruptions.has(n)), ended };
}

/** The faults in order of injection. `texts` maps command numbers to their text. */
export function toFaultBands(
  { active, ended }: FaultLog,
  nowUs: number,
  texts: ReadonlyMap<number, string>,
): readonly FaultBand[] {
  return [...linkedListToArray(ended), ...active]
    .sort((a, b) => a.n - b.n)
    .map(({ n, verb, fromUs, toUs }) => ({
      verb,
      label: texts.get(n) ?? '',
      fromUs,
      toUs: toUs <= nowUs ? toUs : Number.POSITIVE_INFINITY,
    }));
}

interface FaultSource {
  readonly state: { readonly faultLog: FaultLog; readonly world: World };
  readonly commandTexts: ReadonlyMap<number, string>;
}

/** The start and end time of every fault on a session's current timeline. */
export function faultIntervalsOf({ state, commandTexts }: FaultSource): readonly FaultBand[] {
  return toFaultBands(state.faultLog, state.world.nowUs, commandTexts);
}
