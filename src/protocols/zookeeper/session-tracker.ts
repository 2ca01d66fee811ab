import { FIRST_CLIENT_ID, type MachineId } from '../../core/ids.ts';
import { nodeReference } from '../../core/references.ts';
import { clientOfSession, ephemeralsOf, ownerSessionsOf } from './data-tree.ts';
import { zkRules } from './rules.ts';
import type { ZnodeChange } from './transaction.ts';
import type { LeaderState, ZkEffects, ZkEnv, ZkState } from './types.ts';

/**
 * Records where sessions are connected. Only the leader expires sessions (SessionTrackerImpl); one
 * stays alive while its server is in contact with the leader. Sessions that own nothing are not
 * tracked, because their expiry has no visible effect.
 */
export function attachSession({ sessions }: LeaderState, session: number, at: MachineId): void {
  sessions.set(session, { servers: [...(sessions.get(session)?.servers ?? []), at], sinceUs: 0 });
}

/** Records the end of one connection. The client may already have opened another. */
export function detachSession({ sessions }: LeaderState, session: number, at: MachineId, lastContactUs: number): void {
  const servers = sessions.get(session)?.servers ?? [];
  sessions.set(session, { servers: servers.filter((_, i) => i !== servers.indexOf(at)), sinceUs: lastContactUs });
}

/** Gives a full timeout to each session that owns something and is not tracked yet. */
export function trackOwners({ sessions }: LeaderState, owners: ReadonlySet<number>, nowUs: number): void {
  for (const session of owners) if (!sessions.has(session)) sessions.set(session, { servers: [], sinceUs: nowUs });
}

/** Returns a `close` change for each session that has timed out. */
export function expireSessions(
  env: ZkEnv,
  { tree, tickedUs }: ZkState,
  effects: ZkEffects,
  leading: LeaderState,
): readonly ZnodeChange[] {
  const nowUs = env.activeUs();
  const out: ZnodeChange[] = [];
  const owners = ownerSessionsOf(tree);
  trackOwners(leading, owners, nowUs);
  for (const [session, { servers, sinceUs }] of leading.sessions) {
    const contactsUs = servers.map((at) => (at === env.self ? tickedUs : lastContactWith(leading, at)));
    const lastContactUs = servers.length === 0 ? sinceUs : Math.max(...contactsUs);
    if (nowUs - lastContactUs < env.config.sessionUs) continue;
    leading.sessions.delete(session);
    if (!owners.has(session)) continue;
    const keys = ephemeralsOf(tree, session);
    if (effects.because !== undefined) traceExpiry(env, effects, session, keys, servers);
    out.push({ kind: 'close', session, keys });
  }
  return out;
}

function lastContactWith({ learners }: LeaderState, at: MachineId): number {
  return Math.max(...[...learners.values()].map((learner) => (learner.at === at ? learner.lastContactUs : 0)));
}

function traceExpiry(
  env: ZkEnv,
  effects: ZkEffects,
  session: number,
  keys: readonly string[],
  servers: readonly MachineId[],
): void {
  const { embedded = false, sessionUs } = env.config;
  const client = FIRST_CLIENT_ID + clientOfSession(session);
  const facts = {
    leader: env.self,
    session: `0x${session.toString(16)}`,
    limit: sessionUs,
    keys: keys.join(', ') || 'none',
    expiredSession: session,
    owner: embedded ? 'a server' : nodeReference(client),
    unreachable: [client, ...servers],
  };
  // In another system, the expiry only detects a failure, and that system tells what follows.
  effects.because?.(embedded ? { ...zkRules.expired, effect: 'detected', caption: null } : zkRules.expired, facts);
  if (!embedded && keys.length > 0) effects.because?.(zkRules.locksReleased, { ...facts, holderSession: session });
}
