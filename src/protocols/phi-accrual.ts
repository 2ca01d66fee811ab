import type { Copyable } from '../core/copy.ts';
import type { MachineId } from '../core/ids.ts';

/**
 * phi = silence / mean interval × log10(e): the intervals are taken to be exponential, as
 * Cassandra's gms/FailureDetector does.
 */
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

/**
 * One node's phi accrual failure detector (Hayashibara et al., SRDS 2004). Times are microseconds
 * of the node's `activeUs` clock, which excludes skipped idle time. With one heartbeat per second
 * and a threshold of 8, a peer is convicted after 8 × ln 10 = 18.4 s of silence.
 */
export class PhiDetector implements Copyable {
  readonly lastHeartbeatUs: Float64Array;
  readonly meanUs: Float64Array;
  /**
   * When each peer was convicted, or -1 while it is considered up. These times include skipped idle
   * time.
   */
  readonly downSinceUs: Float64Array;
  downCount: number;
  checkedUs: number;
  pausedUs: number;
  /**
   * The earliest time of the next conviction, as of the last check. `convict` need not be called
   * before then.
   */
  dueUs: number;

  /** All peers start as up, as if a heartbeat had arrived at `nowUs`. */
  constructor(size: number, nowUs: number, intervalUs: number) {
    this.lastHeartbeatUs = new Float64Array(size).fill(nowUs);
    this.meanUs = new Float64Array(size).fill(intervalUs);
    this.downSinceUs = new Float64Array(size).fill(-1);
    this.downCount = 0;
    this.checkedUs = nowUs;
    this.pausedUs = Number.NEGATIVE_INFINITY;
    this.dueUs = Number.POSITIVE_INFINITY;
  }

  isUp(peer: MachineId): boolean {
    return this.downCount === 0 || this.downSinceUs[peer] === -1;
  }

  /** Marks the peer as up. Returns true if it had been convicted. */
  recordHeartbeat(peer: MachineId, nowUs: number): boolean {
    const intervalUs = nowUs - (this.lastHeartbeatUs[peer] as number);
    this.lastHeartbeatUs[peer] = nowUs;
    // Ignore outages, and bursts of queued heartbeats after a paused process resumes.
    if (intervalUs >= RESOLUTION_US && intervalUs <= MAX_INTERVAL_US) {
      const mean = this.meanUs[peer] as number;
      this.meanUs[peer] = mean + (Math.round(intervalUs / RESOLUTION_US) * RESOLUTION_US - mean) / WINDOW;
    }
    if (this.downSinceUs[peer] === -1) return false;
    this.downSinceUs[peer] = -1;
    this.downCount--;
    return true;
  }

  phi(peer: MachineId, nowUs: number): number {
    return ((nowUs - (this.lastHeartbeatUs[peer] as number)) / (this.meanUs[peer] as number)) * LOG10_E;
  }

  /** Checks all peers and returns those newly marked down. Call about once per second. */
  convict(self: MachineId, threshold: number, nowUs: number, sinceUs: number): readonly MachineId[] {
    const sleptUs = nowUs - this.checkedUs;
    this.checkedUs = nowUs;
    if (sleptUs > MAX_LOCAL_PAUSE_US) this.pausedUs = nowUs;
    this.dueUs = Number.POSITIVE_INFINITY;
    if (nowUs - this.pausedUs < MAX_LOCAL_PAUSE_US) return NO_PEERS;
    let convicted: MachineId[] | undefined;
    const maxMissedIntervals = threshold / LOG10_E;
    for (let peer = 0; peer < this.lastHeartbeatUs.length; peer++) {
      if (peer === self || this.downSinceUs[peer] !== -1) continue;
      const deadlineUs =
        (this.lastHeartbeatUs[peer] as number) + Math.ceil(maxMissedIntervals * (this.meanUs[peer] as number));
      if (nowUs < deadlineUs) {
        if (deadlineUs < this.dueUs) this.dueUs = deadlineUs;
        continue;
      }
      this.downSinceUs[peer] = sinceUs;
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

const NO_PEERS: readonly MachineId[] = [];
