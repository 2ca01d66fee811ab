import type { MissedWrite, Verdict } from '../../checkers/model.ts';
import { contains } from '../../history/missing-updates.ts';
import type { Operation } from '../../history/operation.ts';
import { inspectNode } from '../../session/cluster-overview.ts';
import type { CommandContext } from '../../session/command.ts';
import { compareReplicas, visibleValues } from '../../session/compare-replicas.ts';
import { replayFollowing } from '../../session/find-fates.ts';
import { isBeyondRecovery, leaderTermOf } from '../../session/leaders.ts';
import { observePromotions } from '../../session/promotions.ts';
import type { SessionState } from '../../session/state.ts';
import { canFollowWrites } from '../../session/write-fate.ts';
import { displayValue } from '../../view/operation-result.ts';

// An eventual model sets no deadline, so no history of a run that can go on refutes it. There, the nodes decide. After
// `partition c; set x 1; read x@c`, the last read misses a write and the replicas differ, but a repair will cure both.
// Such a violation is *open*, and `check` prints "not yet". An `expect` is a deadline, so there it counts like any other.
//
// If the nodes run a learner's code, nothing is known about their state, and the last reads decide, as for a file.

export interface RunVerdict extends Verdict {
  readonly isOpen?: true;
}

export const isFinalViolation = ({ valid, isOpen }: RunVerdict): boolean => valid === false && isOpen !== true;

export function judgeConvergence(state: SessionState): RunVerdict {
  const comparison = compareReplicas(state);
  if (comparison.kind === 'incomparable') return { valid: 'undecided', reason: comparison.reason };

  if (comparison.kind === 'diverged') {
    const { key, replicas } = comparison;
    const reason = replicas.map(({ name, value }) => `${name} holds ${key}=${displayValue(value)}`).join(' and ');
    return { valid: false, isOpen: true, reason };
  }

  const { areDown } = comparison;
  if (areDown === undefined) return { valid: true };
  return { valid: true, reason: `only the running nodes were compared, because ${areDown}` };
}

/** If the last reads have missed writes, the violation is open unless one of those is beyond recovery. */
export function* judgeMissedWrites(
  context: CommandContext,
  verdict: RunVerdict,
  operations: readonly Operation[],
): Generator<void, RunVerdict> {
  const { missed } = verdict;
  if (missed === undefined || !canFollowWrites(context.state)) return verdict;

  const isServed = createServedCheck(context.state);
  const writeOf = ({ row }: MissedWrite): Operation => operations[row] as Operation;
  const doubtful = missed.filter((each) => !isServed(writeOf(each)));
  const writes = doubtful.map(writeOf);
  // The session follows only its latest writes, and even their fate can depend on those that it has forgotten.
  const needsReplay = context.state.hasForgottenWrites && writes.length > 0;
  const state = needsReplay ? yield* replayFollowing(context.session, writes, context) : context.state;

  const lost = doubtful.filter((each) => isBeyondRecovery(state, each, operations));
  if (lost.length === missed.length) return verdict;
  // The measurements would count writes as lost that a later read may still return.
  const { figures: _, ...unmeasured } = verdict;
  return lost[0]?.finding ?? { ...unmeasured, isOpen: true };
}

/** Returns a test of whether a running leader, and not a replaced one, has a write's value. That spares most replays. */
function createServedCheck(state: SessionState): (write: Operation) => boolean {
  const { servers, system, world } = state;
  const promoted = observePromotions(state).promoted.at(-1);
  const stores = (promoted === undefined ? [...servers.keys()] : [promoted])
    .filter((node) => world.machines[node]?.up === true && (!system.hasLeader || leaderTermOf(state, node) > 0))
    .map((node) => visibleValues(inspectNode(state, node)));
  return ({ key, value }) => value !== null && stores.some((values) => contains(values.get(key) ?? null, value));
}
