import { type CrdtItem, type CrdtUpdate, type DottedCrdt, hasSeen, kindOf, latestItem, matchesPath } from './crdt.ts';
import { type Dot, descendsFrom, joinVectors } from './version-vector.ts';
import { UpdateLineage, type WriteStatus } from './write-tracking.ts';

// Follows one write through the replicas of a CRDT (crdt.ts), for `System.probeCopy`. The server that applies an update
// calls `trackCrdtWrite`, and `crdtWriteStatus` later tells what any replica has of it. An add of `milk`, for example,
// is absent from a replica until its clock includes the add's dot, then visible, and superseded once `milk` is removed.

/** Identifies an update for `crdtWriteStatus`. A pure removal is recognised by its effect, unless it `usesDot`. */
export interface CrdtWrite {
  readonly update: CrdtUpdate;
  readonly dot: Dot;
  readonly usesDot: boolean;
}

/** Links each dot to its server's previous one. */
const dotLineage = new UpdateLineage<Dot>(({ count }) => count);
/** Links the dot of each increment to that of the counter share which it adds to. */
const shareLineage = new UpdateLineage<Dot>(({ count }) => count);

/** Only the share of a counter has a numeric value. */
const isIncrement = ({ value }: Pick<CrdtItem, 'value'>): boolean => typeof value === 'number';

function itemsAt(crdt: DottedCrdt, paths: CrdtUpdate['removes']): readonly CrdtItem[] {
  if (typeof paths !== 'string') return crdt.items.filter(({ path }) => matchesPath(paths, path));
  return [...crdt.scalars.filter(({ path }) => path === paths), ...crdt.members.at(paths)];
}

/** Starts to follow an update that is applied to `before`. Undefined if it changes nothing. */
export function trackCrdtWrite(
  before: DottedCrdt,
  update: CrdtUpdate,
  dot: Dot,
  usesDot: boolean = update.adds !== undefined,
): CrdtWrite | undefined {
  const { adds, seen } = update;
  if (!usesDot) {
    // If the replica already reflects the removal, there is nothing to follow.
    return removalStatus(before, update) === undefined ? { update, dot, usesDot } : undefined;
  }

  const previousDot = joinVectors(before.clock, seen).find(({ server }) => server === dot.server);
  dotLineage.link(dot, previousDot);
  if (adds !== undefined && isIncrement(adds)) {
    const [previousShare] = itemsAt(before, adds.path);
    shareLineage.link(dot, previousShare?.dot);
  }
  return { update, dot, usesDot };
}

/**
 * Whether a replica shows a write or has superseded it, or undefined if it has not received the write.
 * With `lastWriteWins`, a read returns only the latest of a register's concurrent values.
 */
export function crdtWriteStatus(
  crdt: DottedCrdt,
  { update, dot, usesDot }: CrdtWrite,
  lastWriteWins: boolean,
): WriteStatus | undefined {
  const { adds } = update;
  if (!usesDot) return removalStatus(crdt, update);

  const latestDot = crdt.clock.find(({ server }) => server === dot.server);
  const hasReceived = latestDot !== undefined && dotLineage.includes(latestDot, dot);
  if (!hasReceived) return undefined;
  if (adds === undefined) return itemsAt(crdt, update.removes).length === 0 ? 'visible' : 'superseded';

  const items = itemsAt(crdt, adds.path);
  // A later increment replaces the share, but still counts this one.
  if (isIncrement(adds)) return items.some((share) => shareLineage.includes(share.dot, dot)) ? 'visible' : 'superseded';
  const readable = lastWriteWins && kindOf(adds.path) === 'register' ? [latestItem(items)] : items;
  return readable.some((item) => item?.dot === dot) ? 'visible' : 'superseded';
}

/** A replica has received a removal if it knows all that the writer had seen, and holds none of the removed items. */
function removalStatus(crdt: DottedCrdt, { removes, seen }: CrdtUpdate): WriteStatus | undefined {
  if (!descendsFrom(crdt.clock, seen)) return undefined;
  const remaining = itemsAt(crdt, removes);
  if (remaining.some((item) => hasSeen(seen, item.dot))) return undefined;
  return remaining.length === 0 ? 'visible' : 'superseded';
}
