import type { OpId } from '../core/ids.ts';
import type { ExplanationRule, RuleFacts } from '../sim/explanation-rules.ts';
import type { Effects } from '../sim/process.ts';

// Tells `why` which writes have lost a conflict, in systems that merge concurrent writes.
//
// A losing value can be found in the data, but a losing removal cannot. If a removes `milk` while b adds it, the merge
// just contains `milk`. So a calls `watchRemoval` when it applies the removal, and `takeUndoneRemovals` after a merge.

/** The rule by which the write `op` lost a conflict to the write `winner`. */
export interface LostConflict {
  readonly rule: ExplanationRule;
  readonly op: OpId;
  readonly winner: OpId;
  readonly facts?: RuleFacts;
}

/** Records each loss under the losing operation, unless that operation is among `known`. */
export function recordLostConflicts(
  effects: Pick<Effects<never>, 'because' | 'withOp'>,
  losses: readonly LostConflict[],
  known: readonly LostConflict[] = [],
): void {
  const recorded = new Set(known.map(({ op }) => op));
  for (const { rule, op, winner, facts } of losses) {
    if (recorded.has(op)) continue;
    effects.withOp(op, () => effects.because?.(rule, { op, winner, ...facts }));
  }
}

/** The operation that removed each item of one key. */
type Removals = Map<string, OpId>;

/** The watched removals, by a node's state object and then by key. Only traced runs fill it. */
const removalsByNode = new WeakMap<object, Map<string, Removals>>();

export function watchRemoval(nodeState: object, key: string, item: string, op: OpId): void {
  const byKey = removalsByNode.get(nodeState) ?? new Map<string, Removals>();
  removalsByNode.set(nodeState, byKey);
  const removals: Removals = byKey.get(key) ?? new Map();
  byKey.set(key, removals);
  removals.set(item, op);
}

/**
 * Stops watching the removals whose items are present again, and returns them. `findWinner` names
 * the write that keeps an item present, if there is one.
 */
export function takeUndoneRemovals(
  nodeState: object,
  key: string,
  findWinner: (item: string) => Omit<LostConflict, 'op'> | undefined,
): readonly LostConflict[] {
  const removals = removalsByNode.get(nodeState)?.get(key);
  const undone: LostConflict[] = [];
  for (const [item, op] of removals ?? []) {
    const loss = findWinner(item);
    if (loss === undefined) continue;
    removals?.delete(item);
    undone.push({ ...loss, op });
  }
  return undone;
}
