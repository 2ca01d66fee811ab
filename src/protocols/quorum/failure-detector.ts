import type { Copyable } from '../../core/copy.ts';
import type { MachineId } from '../../core/ids.ts';

/** Tracks which peers are considered down. Times are microseconds on the node's own clock. */
export class FailureDetector implements Copyable {
  readonly lastContactUs: Float64Array;
  /** When each peer was marked down, or -1 while it is up. */
  readonly downSinceUs: Float64Array;
  down = 0;

  constructor(size: number, nowUs: number) {
    this.lastContactUs = new Float64Array(size).fill(nowUs);
    this.downSinceUs = new Float64Array(size).fill(-1);
  }

  isUp(peer: MachineId): boolean {
    return this.down === 0 || this.downSinceUs[peer] === -1;
  }

  /** Records a message from the peer. Returns true if it had been marked down. */
  markUp(peer: MachineId, nowUs: number): boolean {
    this.lastContactUs[peer] = nowUs;
    if (this.isUp(peer)) return false;
    this.downSinceUs[peer] = -1;
    this.down--;
    return true;
  }

  markDown(peer: MachineId, nowUs: number): void {
    if (!this.isUp(peer)) return;
    this.downSinceUs[peer] = nowUs;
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
