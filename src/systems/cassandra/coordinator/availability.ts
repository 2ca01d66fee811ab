import type { MachineId } from '../../../core/ids.ts';
import {
  blockFor,
  type ConsistencyLevel,
  countedReplicas,
  decidingDataCentre,
  localQuorum,
} from '../consistency-levels.ts';
import { unavailableError } from '../errors.ts';
import type { QueryResult } from '../messages.ts';
import { rules } from '../rules.ts';
import type { CassandraEffects, CassandraEnv, CassandraState } from '../state.ts';
import { dataCentreName } from '../topology.ts';

// Before it sends a request, a coordinator checks that enough replicas are *live*, which means that its failure
// detector has not marked them down. If a has marked b and c down, a QUORUM write with rf=3 fails at once as
// Unavailable, and has no effect. Until then, a crashed replica counts as live, and the request times out instead.

/** The live replicas of a key. Avoids copying the list if no node is down. */
export function liveReplicas(env: CassandraEnv, state: CassandraState, key: string): readonly MachineId[] {
  const replicas = env.config.ring.replicas(key);
  return state.peers.downCount === 0 ? replicas : replicas.filter((peer) => state.peers.isUp(peer));
}

/** Whether responses from `replicas` satisfy the level on this coordinator. */
export function meetsLevel(
  { config: { ring }, self }: CassandraEnv,
  level: ConsistencyLevel,
  replicas: readonly MachineId[],
): boolean {
  return countedReplicas(level, ring, self, replicas).length >= blockFor(level, ring);
}

/**
 * Returns an Unavailable error. If `effects` is given, records why the level cannot be met and how
 * long each missing replica has been down. `note` ends the sentence, and says why that level applies.
 */
export function rejectAsUnavailable(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects | undefined,
  key: string,
  level: ConsistencyLevel,
  note: string = '',
): QueryResult {
  const { ring } = env.config;
  // If the level counts data centres separately, the numbers are those of the one that falls short.
  const dc = decidingDataCentre(level, ring, env.self, liveReplicas(env, state, key));
  const replicas = dc === undefined ? ring.replicas(key) : ring.inDataCentre(dc, ring.replicas(key));
  const required = level === 'EACH_QUORUM' ? localQuorum(ring) : blockFor(level, ring);
  const down = replicas.filter((peer) => !state.peers.isUp(peer));
  const alive = replicas.length - down.length;

  if (effects?.because !== undefined) {
    const facts = { note, level, required, replicas, coordinator: env.self, down, alive, unreachable: down };
    if (required > replicas.length) effects.because(rules.tooFewReplicas, { level, required, key, replicas });
    else if (dc === undefined) effects.because(rules.unavailable, facts);
    else effects.because(rules.dataCentreUnavailable, { ...facts, dc: dataCentreName(dc) });
    explainDowntime(env, state, effects, down);
  }

  // The error names the data centre at EACH_QUORUM, but not at a LOCAL_ level.
  const namedDataCentre = level === 'EACH_QUORUM' && dc !== undefined ? dataCentreName(dc) : undefined;
  return unavailableError(level, required, alive, namedDataCentre);
}

function explainDowntime(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  down: readonly MachineId[],
): void {
  for (const peer of down) {
    const downForUs = env.monotonicUs() - (state.peers.downSinceUs[peer] as number);
    effects.because?.(rules.alreadyMarkedDown, { peer, for: downForUs });
  }
}
