import { isProblem } from '../core/problem.ts';
import type { SeededRandom } from '../core/random.ts';
import { parseDuration } from '../core/units.ts';
import type { ClusterSetup } from '../session/state.ts';
import type { OperationSpec, System } from '../systems/index.ts';
import type { FaultKind } from './fault-kinds.ts';
import type { HuntLimits } from './search-limits.ts';

/**
 * The features and weights of one run. In swarm testing (Groce et al., ISSTA 2012), each run uses a
 * random subset of features, which reaches states that a uniform mix rarely does.
 */
export interface SwarmProfile {
  readonly faults: readonly FaultKind[];
  readonly verbs: readonly OperationSpec[];
  readonly keys: readonly string[];
  readonly clients: readonly string[];
  /** If true, `clients` is ignored and each node has a dedicated client. */
  readonly stickyClients: boolean;
  /** The fraction of operations that run in the background. */
  readonly backgroundRate: number;
  /**
   * The probability that a fault targets the leader or the previously targeted node rather than a
   * random one.
   */
  readonly targetingRate: number;
  readonly operations: number;
  readonly weights: {
    readonly operation: number;
    readonly fault: number;
    readonly repair: number;
    readonly wait: number;
    /**
     * The sampling weight of the step that forces an election and injects faults as soon as it is
     * won.
     */
    readonly election: number;
  };
  /**
   * The sampling weights of three kinds of wait: until a node changes role, for a short time, and
   * for about one of the system's timeouts.
   */
  readonly waits: readonly [roleChange: number, short: number, long: number];
  /** Whether the run ends by repairing faults, settling and reading every key. */
  readonly hasFinalPhase: boolean;
  /** The system's characteristic durations in microseconds, ascending. */
  readonly timeScales: readonly number[];
}

/** The register operations for which a hunt can generate arguments. */
export function registerOperationsOf(system: System): readonly OperationSpec[] {
  const known = ['key', 'value', 'value|none', 'expected', 'expected|none'];
  return system.operations.filter(
    ({ kind, params, registerTemplate }) =>
      registerTemplate !== undefined ||
      (['write', 'read', 'delete', 'cas'].includes(kind) && params.every((word) => known.includes(word))),
  );
}

export const failoverCommandsOf = (system: System): readonly OperationSpec[] =>
  system.operations.filter(({ hunt }) => hunt === true);

/**
 * True for unconditional writes, and for those that a store without them offers in their place. The
 * value stored by a `merge` is computed by the client library.
 */
export const isWriteOperation = ({ kind, registerTemplate }: OperationSpec): boolean =>
  kind === 'write' || kind === 'merge' || (registerTemplate !== undefined && (kind === 'add' || kind === 'cas'));

/** Longer durations are ignored, because they are too long to matter in a short schedule. */
const MAX_TIME_SCALE_US = 20_000_000;

/** The system's configured durations (heartbeats, timeouts, leases), plus a few generic ones. */
function timeScalesOf({ system, options, net }: ClusterSetup, maxUs: number): readonly number[] {
  const configured = system.options.flatMap(({ name, values, default: defaultValue }) => {
    const us = values === 'duration' ? parseDuration(options[name] ?? defaultValue ?? '') : 0;
    return isProblem(us) || us === 0 ? [] : [us];
  });
  const times = [...configured, net === 'wan' ? 80_000 : 1000, 150_000, 1_000_000].filter(
    (us) => us <= Math.min(MAX_TIME_SCALE_US, maxUs),
  );
  return [...new Set(times)].sort((a, b) => a - b);
}

/** A sticky client is named with this prefix and the name of its node. */
export const STICKY_CLIENT_PREFIX = 'at-';

const CLIENTS = ['you', 'ann', 'bob'];

export function sampleProfile(
  random: SeededRandom,
  setup: ClusterSetup,
  bounds: HuntLimits,
  finalPhase: 'always' | 'never' | 'mostly',
): SwarmProfile {
  const { system, nodes } = setup;
  const verbs = registerOperationsOf(system);
  const sampled = random.subset(bounds.faults, random.pick([0.2, 0.4, 0.7]));
  const faults = sampled.length === 0 && bounds.faults.length > 0 ? [random.pick(bounds.faults)] : sampled;
  const rare = verbs.filter(({ kind }) => (kind === 'delete' || kind === 'cas') && random.chance(0.25));
  return {
    faults,
    verbs: [...verbs.filter((spec) => isWriteOperation(spec) || spec.kind === 'read'), ...rare],
    keys: random.chance(0.7) ? ['x'] : ['x', 'y'],
    clients: CLIENTS.filter((name) => !nodes.includes(name)).slice(0, random.weightedIndex([6, 2, 2]) + 1),
    stickyClients: bounds.stickyClients,
    backgroundRate: random.pick([0, 0.3, 0.7, 1]),
    targetingRate: random.pick([0, 0.5, 0.9]),
    operations: random.int(Math.min(2, bounds.operations), bounds.operations),
    weights: {
      operation: 4,
      fault: random.pick([0.5, 1, 2, 4]),
      repair: random.pick([0.2, 0.5, 1, 2]),
      wait: random.pick([0.5, 1, 3]),
      election: system.leaderProbe === undefined || faults.length === 0 ? 0 : random.pick([0, 0.5, 2, 8]),
    },
    waits: [random.pick([0, 1, 4]), random.pick([0, 1, 4]), random.pick([0.2, 1, 4])],
    hasFinalPhase: finalPhase === 'always' || (finalPhase === 'mostly' && random.chance(0.7)),
    timeScales: timeScalesOf(setup, bounds.timeUs),
  };
}
