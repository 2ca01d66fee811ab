import type { OpId } from '../core/ids.ts';

// Helps `System.probeCopy` tell what became of a write, for stores that do not record which write set a value. It
// replays a node's log on the side. After `set x 1`, `incr x`, both writes are visible, since both contribute to the
// value. A later `set x 5` supersedes the two of them.

/** Which of the writes in a replicated log took effect, and which of those still determine a value. */
export class AppliedWrites {
  private readonly states = new Map<OpId, 'visible' | 'superseded'>();
  private readonly visibleByKey = new Map<string, OpId[]>();

  /** Records a write that builds on the key's value, such as an increment. */
  extend(key: string, op: OpId): void {
    this.states.set(op, 'visible');
    const visible = this.visibleByKey.get(key);
    if (visible === undefined) this.visibleByKey.set(key, [op]);
    else visible.push(op);
  }

  /** Records a write that supersedes the earlier writes of its key. */
  replace(key: string, op: OpId): void {
    for (const earlier of this.visibleByKey.get(key) ?? []) this.states.set(earlier, 'superseded');
    this.visibleByKey.delete(key);
    this.extend(key, op);
  }

  /** Undefined if the write has not taken effect. */
  stateOf(op: OpId): 'visible' | 'superseded' | undefined {
    return this.states.get(op);
  }
}

/** The store's state after some entries, and the fate of their writes. */
interface Replay<S> {
  readonly state: S;
  readonly writes: AppliedWrites;
}

interface ResumableReplay<E, S> extends Replay<S> {
  /** The number of entries that have been applied, and the last of them. */
  count: number;
  last: E | undefined;
}

/** False if the replay has gone too far, or if the log has been rolled back and no longer has its last entry. */
function canResume<E, S>({ count, last }: ResumableReplay<E, S>, log: readonly E[], applied: number): boolean {
  return count <= applied && last === log[count - 1];
}

/**
 * Returns a function that replays the first `applied` entries of a node's log. `apply` must update the state and record
 * the entry's writes; its `position` starts at 1.
 *
 * `node` is any object that identifies the log, such as the node's disk. A call continues the previous replay for that
 * object if it can, and so may change what the previous call returned.
 */
export function createLogReplayer<E, S>(
  createState: () => S,
  apply: (state: S, writes: AppliedWrites, entry: E, position: number) => void,
): (node: object, log: readonly E[], applied: number) => Replay<S> {
  const replays = new WeakMap<object, ResumableReplay<E, S>>();
  return (node, log, applied) => {
    let replay = replays.get(node);
    if (replay === undefined || !canResume(replay, log, applied)) {
      replay = { state: createState(), writes: new AppliedWrites(), count: 0, last: undefined };
      replays.set(node, replay);
    }

    while (replay.count < applied) {
      const entry = log[replay.count] as E;
      replay.last = entry;
      replay.count++;
      apply(replay.state, replay.writes, entry, replay.count);
    }
    return replay;
  };
}
