import { type CrdtItem, type CrdtUpdate, type DottedCrdt, hasSeen, kindOf, latestItem } from './crdt.ts';
import { type Dot, descendsFrom, joinVectors } from './version-vector.ts';
import { UpdateLineage, type WriteStatus } from './write-tracking.ts';

/** Identifies an update for `crdtWriteStatus`. A pure removal does not use its dot. */
export interface CrdtWrite {
  readonly update: CrdtUpdate;
  readonly dot: Dot;
}

/** Links each dot to its server's previous one, and each counter share to the one it adds to. */
const dotLineage = new UpdateLineage<Dot>(({ count }) => count);
const shareLineage = new UpdateLineage<Dot>(({ count }) => count);

function itemsAt(crdt: DottedCrdt, paths: CrdtUpdate['removes']): readonly CrdtItem[] {
  if (typeof paths !== 'string') return crdt.items.filter(({ path }) => paths(path));
  return [...crdt.scalars.filter(({ path }) => path === paths), ...crdt.members.at(paths)];
}

/** Starts to follow an update that is applied to `before`. Undefined if it changes nothing. */
export function trackCrdtWrite(before: DottedCrdt, update: CrdtUpdate, dot: Dot): CrdtWrite | undefined {
  const { adds, removes, seen } = update;
  if (adds === undefined) {
    const changesNothing =
      descendsFrom(before.clock, seen) && !itemsAt(before, removes).some((item) => hasSeen(seen, item.dot));
    return changesNothing ? undefined : { update, dot };
  }
  dotLineage.link(
    dot,
    joinVectors(before.clock, seen).find(({ server }) => server === dot.server),
  );
  if (typeof adds.value === 'number') shareLineage.link(dot, itemsAt(before, adds.path)[0]?.dot);
  return { update, dot };
}

/**
 * Whether a replica shows a write or has superseded it, or undefined if it has not received the write.
 * With `lastWriteWins`, a read returns only the latest of a register's concurrent values.
 */
export function crdtWriteStatus(
  crdt: DottedCrdt,
  { update, dot }: CrdtWrite,
  lastWriteWins: boolean,
): WriteStatus | undefined {
  const { adds, removes, seen } = update;
  if (adds === undefined) {
    if (!descendsFrom(crdt.clock, seen)) return undefined;
    const remaining = itemsAt(crdt, removes);
    if (remaining.some((item) => hasSeen(seen, item.dot))) return undefined;
    return remaining.length === 0 ? 'visible' : 'superseded';
  }
  const latestDot = crdt.clock.find(({ server }) => server === dot.server);
  if (latestDot === undefined || !dotLineage.includes(latestDot, dot)) return undefined;
  const items = itemsAt(crdt, adds.path);
  if (typeof adds.value === 'number')
    return items.some((share) => shareLineage.includes(share.dot, dot)) ? 'visible' : 'superseded';
  const candidates = lastWriteWins && kindOf(adds.path) === 'register' ? [latestItem(items)] : items;
  return candidates.some((item) => item?.dot === dot) ? 'visible' : 'superseded';
}
