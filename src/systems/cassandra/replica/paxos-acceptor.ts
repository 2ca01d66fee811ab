import { NO_OP } from '../../../core/ids.ts';
import { isEmptyRow } from '../../../protocols/last-write-wins.ts';
import {
  type Acceptor,
  acceptProposal,
  type Ballot,
  commitProposal,
  INITIAL_ACCEPTOR,
  type Proposal,
  promiseBallot,
} from '../../../protocols/paxos.ts';
import type { CassandraMessage } from '../messages.ts';
import { rules } from '../rules.ts';
import type { CassandraEffects, CassandraEnv, CassandraState } from '../state.ts';
import { applyMutation } from './storage.ts';

/**
 * The Paxos acceptor for lightweight transactions. Promises and accepted proposals are written to
 * the commit log before the replica responds.
 */
export function onPrepare(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  id: number,
  key: string,
  ballot: Ballot,
): CassandraMessage {
  const before = state.paxos.get(key) ?? INITIAL_ACCEPTOR;
  const after = promiseBallot(before, ballot);
  const promised = after !== before;
  if (promised) {
    state.paxos.set(key, after);
    env.disk.write({ kind: 'paxos', key, state: after });
    effects.because?.(rules.promised, { node: env.self, ballot: ballot.ts });
  } else effects.because?.(rules.promiseRefused, { node: env.self, ballot: ballot.ts, promised: before.promised.ts });
  return {
    kind: 'promise',
    id,
    promised,
    ballot: after.promised,
    accepted: after.accepted,
    committed: after.committed,
  };
}

export function onPropose(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  id: number,
  key: string,
  proposal: Proposal,
): CassandraMessage {
  const before = state.paxos.get(key) ?? INITIAL_ACCEPTOR;
  const after = acceptProposal(before, proposal);
  const accepted = after !== before;
  if (accepted) {
    state.paxos.set(key, after);
    env.disk.write({ kind: 'paxos', key, state: after });
    if (effects.because !== undefined) explainReplacedProposal(env, effects, before, after, proposal);
    effects.because?.(rules.proposalAccepted, { node: env.self, ballot: proposal.ballot.ts });
  } else
    effects.because?.(rules.proposalRefused, {
      node: env.self,
      ballot: proposal.ballot.ts,
      promised: before.promised.ts,
    });
  return { kind: 'accept', id, accepted, ballot: after.promised };
}

export function applyCommit(
  env: CassandraEnv,
  state: CassandraState,
  effects: CassandraEffects,
  key: string,
  proposal: Proposal,
): void {
  const before = state.paxos.get(key) ?? INITIAL_ACCEPTOR;
  const after = commitProposal(before, proposal);
  if (after !== before) {
    state.paxos.set(key, after);
    env.disk.write({ kind: 'paxos', key, state: after });
    if (effects.because !== undefined) explainReplacedProposal(env, effects, before, after, proposal);
  }
  if (!isEmptyRow(proposal.row))
    applyMutation(env, state, effects, key, proposal.row, { kind: 'mutate', key, row: proposal.row });
}

/** The replaced proposal may have been committed elsewhere, so this is not recorded as its loss. */
function explainReplacedProposal(
  env: CassandraEnv,
  effects: CassandraEffects,
  before: Acceptor,
  after: Acceptor,
  next: Proposal,
): void {
  const replaced = before.accepted.row.by;
  if (replaced === NO_OP || replaced === next.row.by || after.accepted === before.accepted) return;
  const { op } = effects;
  effects.serving(NO_OP);
  effects.because?.(rules.proposalReplaced, { node: env.self, replaced });
  effects.serving(op);
}
