import type { Copyable } from '../../core/copy.ts';
import type { MachineId } from '../../core/ids.ts';

/** The value of `downSinceUs` for a peer that is up. */
const NOT_DOWN = -1;

/**
 * Tracks which peers a node considers down. It only keeps the record: the server marks a peer down when it has been
 * silent for too long or has not answered a request, and up when a message from it arrives. The arrays are indexed by
 * node.
 */
export class FailureDetector implements Copyable {
  /** When each peer's last message arrived, by `env.activeUs()`, so that skipped idle time is not taken for silence. */
  readonly lastContactUs: Float64Array;
  /** When each peer was marked down, by `env.monotonicUs()`, or NOT_DOWN. */
  readonly downSinceUs: Float64Array;
  /** The number of peers that are marked down. */
  down = 0;

  constructor(size: number, activeUs: number) {
    this.lastContactUs = new Float64Array(size).fill(activeUs);
    this.downSinceUs = new Float64Array(size).fill(NOT_DOWN);
  }

  isUp(peer: MachineId): boolean {
    return this.down === 0 || this.downSinceUs[peer] === NOT_DOWN;
  }

  /** Records a message from the peer. Returns true if it had been marked down. */
  markUp(peer: MachineId, activeUs: number): boolean {
    this.lastContactUs[peer] = activeUs;
    if (this.isUp(peer)) return false;
    this.downSinceUs[peer] = NOT_DOWN;
    this.down--;
    return true;
  }

  markDown(peer: MachineId, monotonicUs: number): void {
    if (!this.isUp(peer)) return;
    this.downSinceUs[peer] = monotonicUs;
    this.down++;
  }

  copy(): this {
    const clone = new FailureDetector(0, 0);
    return Object.assign(clone, {
      lastContactUs: this.lastContactUs.slice(),
      downSinceUs: this.downSinceUs.slice(),
      down: this.down,
    }) as this;
  }
}
