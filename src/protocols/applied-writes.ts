import type { OpId } from '../core/ids.ts';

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

  replace(key: string, op: OpId): void {
    for (const earlier of this.visibleByKey.get(key)?.splice(0) ?? []) this.states.set(earlier, 'superseded');
    this.extend(key, op);
  }

  stateOf(op: OpId): 'visible' | 'superseded' | undefined {
    return this.states.get(op);
  }
}

interface Replay<S> {
  readonly state: S;
  readonly writes: AppliedWrites;
}

/**
 * Returns a function that replays the first `applied` entries of a node's log, for stores that do
 * not record which write set a value. It continues from its last call for the same `node`, unless
 * the log has been rolled back since.
 */
export function createLogReplayer<E, S>(
  createState: () => S,
  apply: (state: S, writes: AppliedWrites, entry: E, position: number) => void,
): (node: object, log: readonly E[], applied: number) => Replay<S> {
  const replays = new WeakMap<object, Replay<S> & { count: number; last: E | undefined }>();
  return (node, log, applied) => {
    let replay = replays.get(node);
    if (replay === undefined || replay.count > applied || replay.last !== log[replay.count - 1]) {
      replay = { state: createState(), writes: new AppliedWrites(), count: 0, last: undefined };
      replays.set(node, replay);
    }
    while (replay.count < applied) {
      replay.last = log[replay.count++] as E;
      apply(replay.state, replay.writes, replay.last, replay.count);
    }
    return replay;
  };
}
