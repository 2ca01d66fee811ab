import { type LinkedList, linkedListToArray } from '../core/linked-list.ts';
import { findDisruptions } from '../sim/faults.ts';
import type { World } from '../sim/world.ts';
import type { FaultBand } from '../view/diagram/timeline.ts';

// Logs when each fault was in effect, for the bands in a diagram of the history. After `partition c; wait 5s; heal`,
// the log has one ended interval of 5 s, under the number of the `partition` command. A fault counts while it disturbs
// a link, or keeps a process stopped or paused.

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

/**
 * Brings the log up to date after a command during which a fault may have begun or ended. `injector` is that command,
 * if it is one that injects faults. Such a beginning or end is dated at the world's latest change.
 */
export function updateFaultLog(log: FaultLog, world: World, injector: FaultCommand | undefined): FaultLog {
  const endUsByCommand = findDisruptions(world);
  const intervals = [...log.active];
  if (injector !== undefined && endUsByCommand.has(injector.n))
    intervals.push({ ...injector, fromUs: world.changedUs, toUs: endUsByCommand.get(injector.n) as number });

  const active: FaultInterval[] = [];
  let { ended } = log;
  for (const interval of intervals) {
    if (endUsByCommand.has(interval.n)) {
      active.push(interval);
      continue;
    }
    // A fault that ran out, such as a timed pause, keeps its own end.
    const hasExpired = interval.toUs <= world.nowUs;
    ended = { item: hasExpired ? interval : { ...interval, toUs: world.changedUs }, previous: ended };
  }
  return { active, ended };
}

/** The faults in order of injection. One still in effect has no end. `texts` maps command numbers to their text. */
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
