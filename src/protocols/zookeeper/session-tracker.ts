import { FIRST_CLIENT_ID, type MachineId, NO_MACHINE } from '../../core/ids.ts';
import { nodeReference } from '../../core/references.ts';
import { clientOfSession, type DataTree, ephemeralsOf, ownerSessionsOf } from './data-tree.ts';
import { zkRules } from './rules.ts';
import type { ZnodeChange } from './transaction.ts';
import type { LeaderState, ZkEffects, ZkEnv, ZkState } from './types.ts';

/**
 * Records where sessions are connected. Only the leader expires sessions (SessionTrackerImpl); one
 * stays alive while its server is in contact with the leader. Sessions that own nothing are not
 * tracked, because their expiry has no visible effect.
 */
export function trackSessions(
  leading: LeaderState,
  sessions: readonly number[] | undefined,
  at: MachineId,
  sinceUs: number,
  tree?: DataTree,
): void {
  for (const session of sessions ?? (tree === undefined ? [] : ownerSessionsOf(tree))) leading.sessions.set(session, { at, sinceUs });
}

/** Returns a `close` change for each session that has timed out. */
export function expireSessions(env: ZkEnv, { tree }: ZkState, effects: ZkEffects, leading: LeaderState): readonly ZnodeChange[] {
  const nowUs = env.activeUs();
  const out: ZnodeChange[] = [];
  const owners = ownerSessionsOf(tree);
  for (const session of owners) if (!leading.sessions.has(session)) leading.sessions.set(session, { at: NO_MACHINE, sinceUs: nowUs });
  for (const [session, { at, sinceUs }] of leading.sessions) {
    const lastContactUs = at === env.self ? nowUs : at === NO_MACHINE ? sinceUs : lastContactWith(leading, at);
    if (nowUs - lastContactUs < env.config.sessionUs) continue;
    leading.sessions.delete(session);
    if (!owners.has(session)) continue;
    const keys = ephemeralsOf(tree, session);
    // In another system, the expiry only detects a failure, and that system tells what follows.
    effects.because?.(env.config.embedded === true ? { ...zkRules.expired, effect: 'detected', caption: null } : zkRules.expired, {
      leader: env.self,
      session: `0x${session.toString(16)}`,
      limit: env.config.sessionUs,
      keys: keys.join(', ') || 'none',
      expiredSession: session,
      owner: env.config.embedded === true ? 'a server' : nodeReference(FIRST_CLIENT_ID + clientOfSession(session)),
      unreachable: [FIRST_CLIENT_ID + clientOfSession(session), ...(at === NO_MACHINE ? [] : [at])],
    });
    out.push({ kind: 'close', session, keys });
  }
  return out;
}

function lastContactWith({ learners }: LeaderState, at: MachineId): number {
  return Math.max(...[...learners.values()].map((learner) => (learner.at === at ? learner.lastContactUs : 0)));
}
