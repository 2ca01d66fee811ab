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
    for (const peer of down)
      effects.because(rules.alreadyMarkedDown, {
        peer,
        for: env.monotonicUs() - (state.peers.downSinceUs[peer] as number),
      });
  }
  return unavailableError(
    level,
    required,
    alive,
    level === 'EACH_QUORUM' && dc !== undefined ? dataCentreName(dc) : undefined,
  );
}
