import type { Copyable } from '../core/copy.ts';
import type { MachineId } from '../core/ids.ts';

// The phi accrual failure detector (Hayashibara et al., SRDS 2004). Phi measures how unlikely a peer's silence would be
// if the peer were up. Like Cassandra's gms/FailureDetector, this one takes the intervals between heartbeats to be
// exponential, so phi = silence / mean interval × log10(e). A peer is *convicted*, or marked down, when phi reaches a
// threshold. With one heartbeat per second and a threshold of 8, that takes 8 × ln 10 = 18.4 s of silence.

const LOG10_E = Math.LOG10E;
/** A longer gap between heartbeats counts as an outage and is left out of the mean interval. */
const MAX_INTERVAL_US = 2_000_000;
/** Intervals are rounded to 100 ms, so that jitter does not change the mean in an idle cluster. */
const RESOLUTION_US = 100_000;
/** The mean heartbeat interval is averaged over roughly this many samples. */
const WINDOW = 1000;
/**
 * After a local pause longer than this, the detector convicts no peer for the same length of time.
 */
const MAX_LOCAL_PAUSE_US = 5_000_000;

const NOT_CONVICTED = -1;
const NO_PEERS: readonly MachineId[] = [];

/** One node's detector, with arrays indexed by peer. Times are `activeUs`, which excludes skipped idle time. */
export class PhiDetector implements Copyable {
  readonly lastHeartbeatUs: Float64Array;
  /** The mean interval between heartbeats. */
  readonly meanUs: Float64Array;
  /** When each peer was convicted, or NOT_CONVICTED. These times are `monotonicUs`, and include skipped time. */
  readonly downSinceUs: Float64Array;
  downCount: number;
  /** When `convict` last ran. */
  checkedUs: number;
  /** When `convict` last found that this node itself had been paused. */
  pausedUs: number;
  /** The earliest time of the next conviction, as of the last check. The caller can check again exactly then. */
  dueUs: number;

  /** All peers start as up, as if a heartbeat had arrived at `nowUs`. */
  constructor(size: number, nowUs: number, intervalUs: number) {
    this.lastHeartbeatUs = new Float64Array(size).fill(nowUs);
    this.meanUs = new Float64Array(size).fill(intervalUs);
    this.downSinceUs = new Float64Array(size).fill(NOT_CONVICTED);
    this.downCount = 0;
    this.checkedUs = nowUs;
    this.pausedUs = Number.NEGATIVE_INFINITY;
    this.dueUs = Number.POSITIVE_INFINITY;
  }

  isUp(peer: MachineId): boolean {
    return this.downCount === 0 || this.downSinceUs[peer] === NOT_CONVICTED;
  }

  /** Marks the peer as up. Returns true if it had been convicted. */
  recordHeartbeat(peer: MachineId, nowUs: number): boolean {
    const intervalUs = nowUs - (this.lastHeartbeatUs[peer] as number);
    this.lastHeartbeatUs[peer] = nowUs;
    // Ignore outages, and bursts of queued heartbeats after a paused process resumes.
    if (intervalUs >= RESOLUTION_US && intervalUs <= MAX_INTERVAL_US) {
      const mean = this.meanUs[peer] as number;
      const roundedUs = Math.round(intervalUs / RESOLUTION_US) * RESOLUTION_US;
      this.meanUs[peer] = mean + (roundedUs - mean) / WINDOW;
    }

    if (this.downSinceUs[peer] === NOT_CONVICTED) return false;
    this.downSinceUs[peer] = NOT_CONVICTED;
    this.downCount--;
    return true;
  }

  phi(peer: MachineId, nowUs: number): number {
    const silenceUs = nowUs - (this.lastHeartbeatUs[peer] as number);
    return (silenceUs / (this.meanUs[peer] as number)) * LOG10_E;
  }

  /** When the peer's phi will reach the threshold, unless a heartbeat arrives first. */
  private deadlineUs(peer: MachineId, threshold: number): number {
    const maxMissedIntervals = threshold / LOG10_E;
    return (this.lastHeartbeatUs[peer] as number) + Math.ceil(maxMissedIntervals * (this.meanUs[peer] as number));
  }

  /**
   * Checks all peers and returns those newly marked down. Call it about once per second, because a long gap between
   * calls is taken for a pause of this node, during which it could not have received heartbeats.
   */
  convict(self: MachineId, threshold: number, nowUs: number, monotonicUs: number): readonly MachineId[] {
    const sleptUs = nowUs - this.checkedUs;
    this.checkedUs = nowUs;
    if (sleptUs > MAX_LOCAL_PAUSE_US) this.pausedUs = nowUs;
    this.dueUs = Number.POSITIVE_INFINITY;
    if (nowUs - this.pausedUs < MAX_LOCAL_PAUSE_US) return NO_PEERS;

    let convicted: MachineId[] | undefined;
    for (let peer = 0; peer < this.lastHeartbeatUs.length; peer++) {
      if (peer === self || this.downSinceUs[peer] !== NOT_CONVICTED) continue;
      const deadlineUs = this.deadlineUs(peer, threshold);
      if (nowUs < deadlineUs) {
        if (deadlineUs < this.dueUs) this.dueUs = deadlineUs;
        continue;
      }
      this.downSinceUs[peer] = monotonicUs;
      this.downCount++;
      convicted ??= [];
      convicted.push(peer);
    }
    return convicted ?? NO_PEERS;
  }

  copy(): this {
    const clone = new PhiDetector(0, 0, 0) as this;
    return Object.assign(clone, this, {
      lastHeartbeatUs: this.lastHeartbeatUs.slice(),
      meanUs: this.meanUs.slice(),
      downSinceUs: this.downSinceUs.slice(),
    });
  }
}
