import { titleOf } from '../facts/leaders.ts';
import { isFedBy } from '../facts/node-conditions.ts';
import {
  findClientAttempts,
  findObstacle,
  findUnmetWaits,
  isPending,
  MESSAGE_OBSTACLES,
  missingPeersOf,
  OBSTACLES,
  periodBetween,
} from '../facts/waits.ts';
import type { WriteLife } from '../facts/write-life.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { Clause } from '../text/clause.ts';
import { clause } from '../text/clause.ts';
import { lastRowOfWait } from '../trace/quorum-waits.ts';
import type { CommandToExplain } from '../types.ts';
import { describeChangedValues, describeValues, replicasDiffer } from './cluster-state.ts';
import { describeLockRelease } from './locks.ts';
import { withObstacles } from './obstacles.ts';

// What can be said of a wait or fault even if it has set off no decision and moved no followed write: which replicas
// reconnected, which values changed, which write is still pending, or that no time has passed yet. The snapshots
// `before` and `after` enclose the command, and `now` is the end of the trace.

export function describeQuietWait(run: IndexedRun): readonly Clause[] {
  return [...describeRejoined(run), ...describeChangedValues(run)];
}

/** "c rejoined the primary, a". */
function describeRejoined(run: IndexedRun): readonly Clause[] {
  const { leadership, before, after } = run.context.facts;
  const servers = Array.from({ length: run.context.machineCount }, (_, node) => node);
  return leadership.leadersAt(after.row).flatMap(({ node: leader }) => {
    const nodes = servers.filter(
      (node) =>
        !isFedBy(leadership, node, leader, before.row) &&
        isFedBy(leadership, node, leader, after.row) &&
        run.faults.outages(node, leader, after.row, after.row).length === 0,
    );
    if (nodes.length === 0) return [];

    const title = titleOf(run, leader, after.row);
    return [clause('{nodes:nodes} rejoined the {title}, {leader:node}', { nodes, title, leader })];
  });
}

/** Says that the latest unfinished write was still pending at the end of the trace, and what it was waiting for. */
export function describePending(run: IndexedRun): readonly Clause[] {
  const life = run.context.facts.writes.findLast((each) => isPending(run, each));
  if (life === undefined) return [];
  const wait = findUnmetWaits(run, life.write.op).at(-1);
  if (wait === undefined) return [describePendingAtServer(run, life)];

  const period = periodBetween(run, lastRowOfWait(wait), run.index.lastRow, run.context.facts.after.atUs);
  const obstacles = missingPeersOf(wait).flatMap((peer) => findObstacle(run, wait.proc, peer, period, wait.op) ?? []);
  const facts = { op: wait.op, node: wait.proc, what: clause(wait.need.what, wait.need.facts) };
  const pending = clause('{op:command} was still pending while {node:node} waited for {what:clause}', facts);
  return [withObstacles(run, pending, [], obstacles), ...describeLockRelease(run, wait.op)];
}

/** For a write for which no server has recorded a wait: names any fault that holds up the client's own server. */
function describePendingAtServer(run: IndexedRun, life: WriteLife): Clause {
  const { op } = life.write;
  const pending = clause('{op:command} was still pending', { op });
  const attempts = findClientAttempts(run, op, run.context.facts.after.atUs);
  // Of several servers that the client asks at once, it may need only one.
  const [attempt, parallel] = attempts.filter(({ period }) => period.last === run.index.lastRow);
  if (attempt === undefined || parallel !== undefined) return pending;

  // A slow disk counts only if the write has got as far as that.
  const kinds = life.stateOn(attempt.server) === 'stored' ? OBSTACLES : MESSAGE_OBSTACLES;
  const obstacle = findObstacle(run, attempt.client, attempt.server, attempt.period, op, kinds);
  return obstacle === undefined ? pending : withObstacles(run, pending, [], [obstacle]);
}

/**
 * For a fault or repair after which no time has passed: says so, and gives the state from which the cluster goes on.
 * `n` is the number of the command.
 */
export function describeFreshFault(run: IndexedRun, { n, facts, omitsAdvice }: CommandToExplain): readonly Clause[] {
  const { before, now, leadership, writes } = facts;
  if (now.atUs > before.atUs) return [];

  const sentences: Clause[] = [];
  const stoppedLeader = leadership
    .leadersAt(before.row)
    .findLast(({ node }) => run.faults.on(node, ['down', 'off', 'paused'])?.command === n);
  if (stoppedLeader !== undefined) {
    const { node } = stoppedLeader;
    const title = titleOf(run, node, before.row);
    sentences.push(clause('{n:quote} affects the {title}, {node:node}', { n, title, node }));
  }

  sentences.push(
    clause('no time has passed since {n:quote}, so no message or timeout has shown its effect yet', { n }),
  );
  if (omitsAdvice !== true) sentences.push(clause('an operation or {wait:code} lets time pass', { wait: 'wait' }));

  const divergedKey = writes.findLast(({ write }) => replicasDiffer(run, write.key, now))?.write.key;
  return divergedKey === undefined ? sentences : [...sentences, ...describeValues(run, divergedKey, now)];
}
