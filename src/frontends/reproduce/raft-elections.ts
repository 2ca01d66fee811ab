import { NO_MACHINE, NO_OP } from '../../core/ids.ts';
import type { Process } from '../../sim/process.ts';
import { type ProcessSpec, type Program, timerKinds } from '../../sim/program.ts';
import { World } from '../../sim/world.ts';
import { type Experiment, type ExperimentCase, mean, quantile } from './experiment.ts';

/** A server's election state. Only Raft's leader election is simulated here. */
interface VoterState {
  term: number;
  voted: boolean;
  votes: number;
}

interface ElectionMessage {
  readonly kind: 'ask' | 'vote';
  readonly term: number;
}

interface Timeouts {
  readonly lowUs: number;
  readonly highUs: number;
}

/**
 * `ask` and `vote` stand for the disk write before a request for votes, or a vote, is sent. A `vote` timer's
 * tag is the candidate.
 */
const timers = timerKinds({ election: 'once', ask: 'once', vote: 'once' });
const SERVERS = 5;
const MAJORITY = 3;
const LATENCY = { loUs: 450, hiUs: 550 };
/**
 * Every vote, including a candidate's own, is persisted before it is sent. Two writes and a round
 * trip make up the paper's 15 ms broadcast time.
 */
const DISK_WRITE_US = [100, 7500] as const;
const TRIAL_TIMEOUT_US = 20_000_000;

/**
 * A server's index doubles as its log length, and it never votes for a shorter log. Server 0 is the
 * crashed leader.
 */
const voter: Process<VoterState, never, ElectionMessage, Timeouts> = {
  boot({ config, self }, effects) {
    // The first timeout starts when the old leader's last heartbeat arrives. A timer fires at a random time in
    // its range.
    if (self > 0) effects.timer(timers.election, 0, config.lowUs + LATENCY.loUs, config.highUs + LATENCY.hiUs);
    return { term: 1, voted: false, votes: 0 };
  },

  onCall() {},

  onMessage({ config, self }, state, effects, from, { kind, term }) {
    if (term > state.term) Object.assign(state, { term, voted: false, votes: 0 });
    if (term < state.term) return;
    if (kind === 'vote') {
      // The write only tells `measureElectionMs` when the election ended.
      if (++state.votes === MAJORITY) effects.recordSystemWrite('leader', String(self));
    } else if (!state.voted && from > self) {
      state.voted = true;
      effects.timer(timers.election, 0, config.lowUs, config.highUs);
      effects.timer(timers.vote, from, ...DISK_WRITE_US);
    }
  },

  onTimer({ config, peers, self }, state, effects, kind, tag) {
    if (kind === timers.election) {
      Object.assign(state, { term: state.term + 1, voted: true, votes: 1 });
      effects.timer(timers.election, 0, config.lowUs, config.highUs);
      effects.timer(timers.ask, 0, ...DISK_WRITE_US);
    } else if (kind === timers.vote) effects.send(tag, { kind: 'vote', term: state.term });
    else for (const peer of peers) if (peer !== self && peer > 0) effects.send(peer, { kind: 'ask', term: state.term });
  },
};

// The cast is safe: the kernel passes a process only the state and messages that its own code
// created.
const spec = { name: 'voter', process: voter, timers } as unknown as ProcessSpec;
const program: Program = {
  processes: [spec],
  // A program must have a client, but this one is never used.
  client: { ...spec, name: 'nobody', timers: {} },
  periodUs: 1,
  describe: String,
};

/** Measures the time from the old leader's last heartbeat until a new leader is elected. */
function measureElectionMs(lowMs: number, highMs: number, seed: number): number {
  const config: Timeouts = { lowUs: lowMs * 1000, highUs: highMs * 1000 };
  const world = World.start(program, {
    size: SERVERS,
    seed,
    latency: LATENCY,
    config,
    start: { leader: NO_MACHINE, cold: true },
  });
  while (world.systemWrites.length === 0 && world.nowUs < TRIAL_TIMEOUT_US)
    world.run(world.nowUs + 1000, NO_OP, Number.POSITIVE_INFINITY);
  return (world.systemWrites[0]?.atUs ?? TRIAL_TIMEOUT_US) / 1000;
}

/**
 * The crash time is spread evenly over the heartbeat interval, which is half the minimum election
 * timeout.
 */
function sampleDowntimes(lowMs: number, highMs: number, trials: number): Float64Array {
  return Float64Array.from(
    { length: trials },
    (_, i) => measureElectionMs(lowMs, highMs, i + 1) - ((i + 0.5) / trials) * (lowMs / 2),
  );
}

const PUBLISHED_RESULTS: readonly (readonly [
  low: number,
  high: number,
  trials: number,
  average?: number | undefined,
  median?: number | undefined,
  worst?: number,
])[] = [
  [150, 150, 50, undefined, 10_000],
  [150, 155, 1000, undefined, 287],
  [150, 200, 1000, undefined, undefined, 513],
  [12, 24, 1000, 35, undefined, 152],
];

export const electionExperiment: Experiment = {
  name: 'elections',
  alias: 'raft',
  question: 'How long does Raft take to replace a crashed leader?',
  source: 'Ongaro, Ousterhout, In Search of an Understandable Consensus Algorithm, 2014, figure 16',
  method:
    'Times are in milliseconds. Five servers have different logs, so only two of the four survivors can win. ' +
    'All receive the last heartbeat together, so equal timeouts cause repeated split votes; a trial stops ' +
    'after 20 s. Only the election is simulated, not etcd. The paper gives a 15 ms broadcast time but no ' +
    'variance; we chose one, and the second row depends on it.',
  columns: ['timeouts, ms', 'mean', 'median', 'longest'],
  *cases(): Generator<ExperimentCase> {
    for (const [low, high, trials, average, median, worst] of PUBLISHED_RESULTS) {
      const samples = sampleDowntimes(low, high, trials);
      // For equal timeouts, the published figure is only a lower bound.
      const figure = (published: number | undefined, ours: number, relative: number) =>
        published === undefined
          ? undefined
          : { published, ours, tolerance: low === high ? ('atLeast' as const) : { relative } };
      yield {
        label: `${low} to ${high}`,
        figures: [
          figure(average, mean(samples), 0.2),
          figure(median, quantile(samples, 0.5), 0.2),
          figure(worst, quantile(samples, 1), 0.3),
        ],
      };
    }
  },
};
