import { US_PER_MS } from '../../core/units.ts';
import { type Experiment, type ExperimentCase, mean, quantile, quasiRandom } from './experiment.ts';
import { openSession, runCommands } from './run-commands.ts';

/**
 * Samples the milliseconds from a leader crash, at a varying point between heartbeats, until there
 * is a new leader.
 */
function sampleDowntimes(use: string, heartbeatMs: number, trials: number): Float64Array {
  return Float64Array.from({ length: trials }, (_, i) => {
    const session = openSession({ seed: i + 1 });
    runCommands(session, [`use ${use}`, `wait ${Math.round(heartbeatMs * (2 + quasiRandom(i, 0)))}ms`, 'crash a']);
    const crashUs = session.nowUs;
    const hasLeader = (): boolean =>
      session.state.world.machines.some(
        (machine) => machine.up && session.state.system.leaderProbe?.leaderTerm(machine) !== 0,
      );
    while (!hasLeader() && session.nowUs - crashUs < 100 * heartbeatMs * US_PER_MS)
      runCommands(session, [`wait ${heartbeatMs / 4}ms`]);
    return (session.nowUs - crashUs) / US_PER_MS;
  });
}

export const failoverExperiment: Experiment = {
  name: 'failovers',
  question: 'How long does failover take with default settings?',
  source: 'Computed from etcd’s 10 to 19 ticks of 100 ms · MongoDB’s manual, Replica Set Elections',
  method: 'Milliseconds from a leader crash to a new leader, measured on the simulated systems.',
  columns: ['system', 'mean', 'median'],
  *cases(): Generator<ExperimentCase> {
    for (const [size, published] of [
      [3, 1183],
      [5, 1050],
    ] as const) {
      // The computed figure ends at the first election timeout. In the simulation, other servers
      // also withhold votes until their own ten ticks have passed.
      const ours = mean(sampleDowntimes(`etcd nodes=${size}`, 100, 60));
      yield { label: `etcd, ${size} servers`, figures: [{ published, ours, tolerance: { relative: 0.1 } }, undefined] };
    }
    yield {
      label: 'MongoDB',
      figures: [
        undefined,
        { published: 12_000, ours: quantile(sampleDowntimes('mongodb', 2000, 21), 0.5), tolerance: 'atMost' },
      ],
    };
  },
};
