import { runToCompletion } from '../../core/run-to-completion.ts';
import { FAIL, NEVER, OK, READ, UNKNOWN, WRITE } from '../../history/columns.ts';
import { NO_VALUE } from '../../history/value-dictionary.ts';
import type { CheckProgress } from '../model.ts';
import type { LinearizabilityResult, ObjectHistory } from '../objects/object-history.ts';
import { ScratchBuffers } from './scratch-buffers.ts';
import {
  FIRST_RETURN_OFFSET,
  keyOfSlotTag,
  LAST_CALL_OFFSET,
  NEVER_WRITTEN,
  SLOT_WIDTH,
  slotTagOf,
  type ZoneColumns,
  ZoneTable,
} from './value-interval-table.ts';

// Each value of a key has a slot in a `ZoneTable` (value-interval-table.ts). A slot is three words: a tag that
// identifies the key (0 if the slot is free), the first return of an operation on the value, and the last call (0 until
// the value is written). The table starts with its fastest layout, in which a value's code, without its lowest bit, is
// the slot number. If two values collide or one is out of range, the scan restarts with a more general layout. In the
// per-key layout, a value outside the range that its key's writes span has no slot, but `NEVER_WRITTEN`.

/** The per-key results of the zone algorithm. */
export interface ZoneVerdicts {
  /**
   * The rows of each decided key, in an order that is a linearization if the key is valid. It reads the scratch
   * buffers, so call it before releasing them.
   */
  orders(): Map<number, number[]>;
  /**
   * For each key, 1 if the algorithm does not apply, for example because of a repeated value or a
   * compare-and-set.
   */
  readonly undecided: Uint8Array;
  /** The number of operations on each key. */
  readonly counts: Int32Array;
  /**
   * For each non-linearizable key, the rows of at most six operations that prove it. Meaningful
   * only for decided keys.
   */
  readonly violations: ReadonlyMap<number, readonly number[]>;
}

const NONE = -1;

/**
 * Identifies an operation without its row, which the table does not store: either the rank of its call or return, or
 * for a write the negative number that `referenceToWrite` gives.
 */
type OperationReference = number;

function referenceToWrite(slot: number): OperationReference {
  return ~slot;
}

/** Runs the zone algorithm on one register. Undefined if it does not apply. */
export function checkRegisterByZones(history: ObjectHistory, wantOrder: boolean): LinearizabilityResult | undefined {
  const { count, ret, events } = history;
  const status = Uint8Array.from(ret, (end) => (end === NEVER ? UNKNOWN : OK));
  const scratch = ScratchBuffers.borrow();
  const zones = runToCompletion(
    checkZones({ ...history, status, key: new Int32Array(count), keys: [''], ranks: events.length - 1 }, scratch),
  );
  const result = resultOf(zones, wantOrder);
  scratch.release();
  return result;
}

function resultOf(zones: ZoneVerdicts, wantOrder: boolean): LinearizabilityResult | undefined {
  if (zones.undecided[0] === 1) return undefined;
  const proof = zones.violations.get(0);
  if (proof !== undefined) return { valid: false, proof };
  return wantOrder ? { valid: true, order: zones.orders().get(0) ?? [] } : { valid: true };
}

/**
 * Checks linearizability of registers with unique values, using the zones of Gibbons & Korach,
 * "Testing Shared Memories" (1997). The register must hold a value from the first return to the
 * last call of the operations on it (a forward zone). If the last call precedes the first return,
 * it must hold the value at some point between them (a backward zone). The history is linearizable
 * if and only if no two forward zones overlap and no forward zone contains a backward zone.
 *
 * For example, with ranks in brackets: write 1 [1, 2], write 2 [3, 4], read 1 [5, 6]. Value 1 has the forward zone from
 * 2 to 5. Value 2 has the backward zone from 3 to 4, which lies inside it, so the history is not linearizable.
 *
 * All keys are checked in one pass, in linear time and space regardless of concurrency. Ranks are
 * distinct integers, so zones are sorted by storing them in an array: a forward zone at its first
 * return, a backward zone at its last call.
 */
export function* checkZones(
  columns: ZoneColumns,
  scratch: ScratchBuffers = new ScratchBuffers(),
): Generator<CheckProgress, ZoneVerdicts> {
  return yield* new ZoneChecker(columns, scratch).check();
}

/** The number of rows or ranks processed between yields: a few hundred microseconds of work. */
const CHUNK_SIZE = 1 << 16;

/** In a linearization, the number of the zone that holds the reads of the initial value. */
const INITIAL_ZONE = 0;

/**
 * Scans the rows to find each value's first return and last call, and then sweeps the ranks to compare the zones.
 * Throughout, `at` is the offset of a value's slot in `table.slots`.
 */
class ZoneChecker {
  private readonly columns: ZoneColumns;
  private readonly undecided: Uint8Array;
  private readonly counts: Int32Array;
  /** The proof for each invalid key. */
  private readonly violations = new Map<number, readonly OperationReference[]>();
  private readonly table: ZoneTable;
  /** The number of values that have been read but not yet written. */
  private unwrittenCount = 0;
  /** For each key, the last call of a read that returned nil, or 0. */
  private readonly lastNilRead: Int32Array;
  /**
   * For each event rank, 1 + the table offset of the value whose zone (the interval in which the
   * register holds it) starts there, or 0.
   */
  private readonly zoneAtRank: Int32Array;
  /** A buffer for the ranks at which zones start within one chunk. */
  private readonly zoneRanks: Int32Array;

  constructor(columns: ZoneColumns, scratch: ScratchBuffers) {
    this.columns = columns;
    this.undecided = new Uint8Array(columns.keys.length);
    this.counts = new Int32Array(columns.keys.length);
    this.table = new ZoneTable(columns, scratch);
    this.zoneAtRank = scratch.zeroed('zone begins', columns.ranks + 1);
    this.zoneRanks = scratch.uninitialized('zone found', Math.min(CHUNK_SIZE, columns.ranks + 1));
    this.lastNilRead = new Int32Array(columns.keys.length);
  }

  *check(): Generator<CheckProgress, ZoneVerdicts> {
    const { undecided, counts } = this;
    while (!(yield* this.scanAll())) {
      this.table.switchToNextLayout();
      this.unwrittenCount = 0;
      // Violations found with the previous table layout still hold, so they are not reset.
      for (const column of [counts, this.zoneAtRank]) column.fill(0);
    }

    if (undecided.includes(0)) {
      if (this.unwrittenCount > 0) this.reportThinAirReads();
      yield* this.sweep();
    }
    return { undecided, counts, violations: this.resolveProofs(), orders: () => this.orders() };
  }

  /** Returns false if the table needs another layout. */
  private *scanAll(): Generator<CheckProgress, boolean> {
    const { count } = this.columns;
    for (let from = 0; from < count; from += CHUNK_SIZE) {
      if (from > 0) yield { done: from, of: count };
      if (!this.scanRows(from, Math.min(count, from + CHUNK_SIZE))) return false;
    }
    return true;
  }

  /**
   * Builds the zones for a range of rows. Returns false if the table needs another layout. Rows are
   * in call order, so a valid read follows its write unless they are concurrent, and the current
   * row is always its value's last call. A zone is backward, and stored at its last call, until an
   * operation is called after its first return; it then becomes forward and is stored at that
   * return. This is the hot loop, so the common cases are inlined.
   */
  private scanRows(from: number, to: number): boolean {
    const { effect, status, key, value, call, ret } = this.columns;
    const { undecided, counts, lastNilRead, table, zoneAtRank } = this;
    const { slots, isDirect } = table;
    for (let i = from; i < to; i++) {
      const k = key[i];
      const v = value[i];
      const now = call[i];
      counts[k]++;

      if (effect[i] === READ) {
        if (status[i] !== OK) continue;
        if (v === NO_VALUE) {
          lastNilRead[k] = now;
          continue;
        }

        const at = isDirect ? (v >> 1) * SLOT_WIDTH : table.slotOf(k, v);
        const hasSlot = slots[at] === slotTagOf(k, v);
        if (!hasSlot) {
          if (!this.recordEarlyRead(at, i)) return false;
          continue;
        }

        const firstReturn = slots[at + FIRST_RETURN_OFFSET];
        const lastCall = slots[at + LAST_CALL_OFFSET];
        // A forward zone stays where it is stored, at its first return, and only grows longer.
        const wasForward = firstReturn < lastCall;
        if (wasForward) {
          slots[at + LAST_CALL_OFFSET] = now;
          continue;
        }

        if (ret[i] < firstReturn) slots[at + FIRST_RETURN_OFFSET] = ret[i];
        const hasSeenWrite = lastCall !== 0;
        if (!hasSeenWrite) continue;
        slots[at + LAST_CALL_OFFSET] = now;
        // Move the backward zone from its previous last call.
        zoneAtRank[lastCall] = 0;
        const becomesForward = firstReturn < now;
        zoneAtRank[becomesForward ? firstReturn : now] = at + 1;
        continue;
      }

      if (status[i] === FAIL) continue;
      const isPlainWrite = effect[i] === WRITE && v !== NO_VALUE;
      if (!isPlainWrite) {
        undecided[k] = 1;
        continue;
      }

      const at = isDirect ? (v >> 1) * SLOT_WIDTH : table.slotOf(k, v);
      // A slot past the end of the table reads as undefined, and so counts as taken by another value.
      const isSlotTaken = slots[at] !== 0;
      if (isSlotTaken) {
        if (slots[at] !== slotTagOf(k, v)) return false;
        this.recordWriteOfSeenValue(at, i);
        continue;
      }

      table.claim(at, k, v);
      slots[at + LAST_CALL_OFFSET] = now;
      slots[at + FIRST_RETURN_OFFSET] = NEVER;
      // A write with unknown outcome may never have happened, so it has no zone until it is read.
      if (status[i] !== OK) continue;
      slots[at + FIRST_RETURN_OFFSET] = ret[i];
      zoneAtRank[now] = at + 1;
    }
    return true;
  }

  /**
   * Records a read of a value that has not been written yet. False if its slot is occupied or out
   * of range.
   */
  private recordEarlyRead(at: number, row: number): boolean {
    const { key, value, ret } = this.columns;
    const { slots } = this.table;
    const k = key[row];
    if (at === NEVER_WRITTEN) this.recordViolation(k, [ret[row]]);
    else if (slots[at] !== 0) return false;
    else {
      this.table.claim(at, k, value[row]);
      slots[at + FIRST_RETURN_OFFSET] = ret[row];
      this.unwrittenCount++;
    }
    return true;
  }

  /**
   * Handles a write of a value that already has a slot. Either it is a duplicate, or the value was
   * read, and that read must not have returned yet.
   */
  private recordWriteOfSeenValue(at: number, row: number): void {
    const { key, call, ret, status } = this.columns;
    const { slots } = this.table;
    const k = key[row];
    const now = call[row];
    const isDuplicate = slots[at + LAST_CALL_OFFSET] !== 0;
    if (isDuplicate) {
      this.undecided[k] = 1;
      return;
    }

    this.unwrittenCount--;
    const readReturn = slots[at + FIRST_RETURN_OFFSET];
    // The read returned before this write began.
    if (readReturn < now) this.recordViolation(k, [readReturn, now]);
    if (status[row] === OK && ret[row] < readReturn) slots[at + FIRST_RETURN_OFFSET] = ret[row];
    slots[at + LAST_CALL_OFFSET] = now;
    this.zoneAtRank[now] = at + 1;
  }

  private recordViolation(key: number, proof: readonly OperationReference[]): void {
    if (!this.violations.has(key)) this.violations.set(key, proof);
  }

  /** Reports the values that were read but never written. */
  private reportThinAirReads(): void {
    const { slots } = this.table;
    for (let at = 0; at < slots.length; at += SLOT_WIDTH)
      if (slots[at] !== 0 && slots[at + LAST_CALL_OFFSET] === 0)
        this.recordViolation(keyOfSlotTag(slots[at]), [slots[at + FIRST_RETURN_OFFSET]]);
  }

  /** Sweeps the zones of all keys in rank order, tracking each key's most recent forward zone. */
  private *sweep(): Generator<CheckProgress, void> {
    const { ranks } = this.columns;
    // For each key, the rank at which that zone ends, and its value's slot. At first it is the zone of the initial
    // value, which has no slot, and extends from the start to the last call of a read that returned nil.
    const heldUntil = this.lastNilRead.slice();
    const heldSlot = new Int32Array(heldUntil.length).fill(NONE);
    for (let from = 1; from <= ranks; from += CHUNK_SIZE) {
      this.sweepRanks(from, Math.min(ranks, from + CHUNK_SIZE - 1), heldUntil, heldSlot);
      yield { done: from, of: ranks };
    }
  }

  private sweepRanks(from: number, to: number, heldUntil: Int32Array, heldSlot: Int32Array): void {
    const { slots } = this.table;
    const { zoneAtRank, zoneRanks } = this;
    // Zone starts are too irregular for branch prediction, so collect them without branching: store
    // every rank, but advance only if it has a zone. `-n >>> 31` is 1 if n is positive, and 0 if n is 0.
    let count = 0;
    for (let rank = from; rank <= to; rank++) {
      zoneRanks[count] = rank;
      count += -zoneAtRank[rank] >>> 31;
    }

    for (let zone = 0; zone < count; zone++) {
      const rank = zoneRanks[zone];
      const at = zoneAtRank[rank] - 1;
      const k = keyOfSlotTag(slots[at]);
      const firstReturn = slots[at + FIRST_RETURN_OFFSET];
      const lastCall = slots[at + LAST_CALL_OFFSET];
      // A forward zone must not start inside another, and a backward zone must not be contained in
      // one. Tracking a backward zone as if it were forward is harmless, because all later zones
      // start after it.
      if (firstReturn < heldUntil[k]) {
        this.recordViolation(k, [...this.zoneEvidence(heldSlot[k], k), ...this.zoneEvidence(at, k)]);
      } else if (lastCall > heldUntil[k]) {
        heldUntil[k] = lastCall;
        heldSlot[k] = at;
      }
    }
  }

  /**
   * References to the operations that define a zone: its write, its first return and its last call.
   */
  private zoneEvidence(at: number, key: number): readonly OperationReference[] {
    if (at === NONE) return [this.lastNilRead[key]];
    const { slots } = this.table;
    return [referenceToWrite(at), slots[at + FIRST_RETURN_OFFSET], slots[at + LAST_CALL_OFFSET]];
  }

  /** Converts the references in the proofs to rows, in one pass over the history. */
  private resolveProofs(): ReadonlyMap<number, readonly number[]> {
    const { violations, table } = this;
    if (violations.size === 0) return violations;

    const rows = new Map<OperationReference, number>();
    for (const proof of violations.values()) for (const reference of proof) rows.set(reference, NONE);

    const { count, effect, status, key, value, call, ret } = this.columns;
    for (let i = 0; i < count; i++) {
      if (rows.has(call[i])) rows.set(call[i], i);
      if (rows.has(ret[i])) rows.set(ret[i], i);
      if (effect[i] !== WRITE || status[i] === FAIL) continue;
      const reference = referenceToWrite(table.lookup(key[i], value[i]));
      if (rows.has(reference)) rows.set(reference, i);
    }
    return new Map(
      [...violations].map(([key, proof]) => [key, proof.map((reference) => rows.get(reference) as number)]),
    );
  }

  /**
   * Linearizes each key's values in zone order: the write, then its reads in call order. A zone
   * that starts inside a forward zone is a backward zone that ends outside it, and follows it. This
   * respects real time (the other direction of the theorem): if an operation on value a precedes
   * one on value b, then a's first return precedes b's last call, so their zones cannot be in the
   * opposite order.
   */
  private orders(): Map<number, number[]> {
    const { key, keys } = this.columns;
    const orders = new Map<number, number[]>();
    for (let k = 0; k < keys.length; k++) if (this.undecided[k] === 0) orders.set(k, []);
    for (const row of this.sortRowsByZone()) orders.get(key[row])?.push(row);
    return orders;
  }

  /** A counting sort of the rows that have a zone. It places all writes first, so that each precedes its reads. */
  private sortRowsByZone(): Int32Array {
    const { count, effect } = this.columns;
    const { zoneOfSlot, zoneCount } = this.numberZones();
    const nextIndex = new Int32Array(zoneCount + 1);
    for (let i = 0; i < count; i++) {
      const zone = this.zoneOfRow(i, zoneOfSlot);
      if (zone !== NONE) nextIndex[zone + 1]++;
    }
    for (let zone = 0; zone < zoneCount; zone++) nextIndex[zone + 1] += nextIndex[zone];

    const sorted = new Int32Array(nextIndex[zoneCount]);
    for (const placesWrites of [true, false]) {
      for (let i = 0; i < count; i++) {
        const isWrite = effect[i] === WRITE;
        if (isWrite !== placesWrites) continue;
        const zone = this.zoneOfRow(i, zoneOfSlot);
        if (zone !== NONE) sorted[nextIndex[zone]++] = i;
      }
    }
    return sorted;
  }

  /** Numbers the zones of all keys in rank order, after `INITIAL_ZONE`. A slot without a zone gets `NONE`. */
  private numberZones(): { readonly zoneOfSlot: Int32Array; readonly zoneCount: number } {
    const { table, zoneAtRank } = this;
    const { ranks } = this.columns;
    const zoneOfSlot = new Int32Array(table.slots.length / SLOT_WIDTH).fill(NONE);
    let zoneCount = INITIAL_ZONE + 1;
    for (let rank = 1; rank <= ranks; rank++) {
      const at = zoneAtRank[rank] - 1;
      if (at >= 0) zoneOfSlot[at / SLOT_WIDTH] = zoneCount++;
    }
    return { zoneOfSlot, zoneCount };
  }

  /** The number of the row's zone, or `NONE` if it has none, like a failed operation or an unanswered read. */
  private zoneOfRow(row: number, zoneOfSlot: Int32Array): number {
    const { key, effect, status, value } = this.columns;
    if (status[row] === FAIL || (status[row] !== OK && effect[row] !== WRITE)) return NONE;
    if (effect[row] === READ && value[row] === NO_VALUE) return INITIAL_ZONE;
    const at = this.table.lookup(key[row], value[row]);
    return at < 0 ? NONE : zoneOfSlot[at / SLOT_WIDTH];
  }
}
