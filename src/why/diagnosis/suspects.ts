import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { unreachable } from '../../core/unreachable.ts';
import type { RuleFacts } from '../../sim/explanation-rules.ts';
import { FIRST_ROW, NO_ROW, TRACE_FAULT, TRACE_FINISHED, TRACE_LOST, type TraceRow } from '../../sim/trace.ts';
import {
  CLUSTER_EVENT_EFFECTS,
  findLostIncoming,
  findLostOutgoing,
  findMessagesLostTo,
} from '../facts/lost-messages.ts';
import { findReplicationObstacles } from '../facts/replication.ts';
import { lifeOf } from '../facts/run-facts.ts';
import {
  findClientAttempts,
  findObstacle,
  involvedServers,
  isUnattached,
  missingPeersOf,
  periodBetween,
} from '../facts/waits.ts';
import type { WriteLife } from '../facts/write-life.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { findBackgroundReasons, findOperationReasons, unreachableIn } from '../trace/protocol-decisions.ts';
import { collectQuorumWaits } from '../trace/quorum-waits.ts';
import type { OperationToExplain } from '../types.ts';
import type { Absence } from './absence.ts';
import type { Diagnosis } from './diagnose.ts';
import { SYMPTOMS } from './diagnose.ts';

// The commands that may have caused a result, by number. Replays then confirm or dismiss them.
//
// Every function here goes from evidence, which is rows of the trace, to the commands behind it.
// Evidence that no command caused gives `NO_OP`, and `distinct` removes that from the suspects.
//
// There are two kinds of evidence. A fault may have lost a message, held up a wait or erased a copy
// (`findFaultsBehind`). Or a node's recorded decision may name another command, or the peers that it could not reach
// (`findNamedCauses`). `findings` are the results of the replays, if any have been run.

/** The numbers of commands. Faults share the numbering of operations. */
type Commands = readonly OpId[];

/** A server's state depends on its latest failure detections and leader changes. */
const RECENT_EVENTS = 4;

/** The faults that the trace links to a result, most direct first. */
export function findSuspects(diagnosis: Diagnosis): Commands {
  const linked = distinct([...findFaultsBehind(diagnosis), ...findNamedCauses(diagnosis)]);
  return linked.filter((command) => !diagnosis.lateFaults.includes(command));
}

/** The causes to report: those that replays have confirmed or, without replays, those that the nodes named. */
export function listCauses(diagnosis: Diagnosis): Commands {
  const { findings } = diagnosis.run.context;
  const named = findNamedCauses(diagnosis);
  if (findings === undefined) return named;

  // Replays have tried the faults and the administrative commands, but not other clients' operations.
  const isConclusive = findings.causes.length > 0 && !findings.reachedLimit;
  const wasTried = (command: OpId): boolean =>
    diagnosis.run.faults.injectedBy(command) !== undefined ||
    (isConclusive && diagnosis.input.facts.adminCommands.includes(command));
  const causes = [...findings.causes, ...named.filter((command) => !wasTried(command))];

  const mostDirectFirst = findSuspects(diagnosis).filter((command) => causes.includes(command));
  return distinct([...mostDirectFirst, ...causes]);
}

/** True for a stale read of replicas that a manual failover had taken from the write's leader before the write. */
export function isMissedByPromotion({ run, result }: Diagnosis): boolean {
  if (result.kind !== 'stale' || result.absence.kind !== 'missing') return false;
  const { origin } = result.absence.life;
  return (
    origin !== undefined &&
    result.absence.copies.every(({ node, row }) => isUnattached(run, node, origin.node, origin.row, row))
  );
}

function findFaultsBehind({ run, input, result, segments }: Diagnosis): Commands {
  const { op, facts, callUs } = input;
  const { lastRow } = run.index;
  switch (result.kind) {
    case 'refused':
    case 'unanswered': {
      // A compare-and-set that has read a value failed on its comparison, with all the answers that it needed.
      if (input.reading !== undefined) return [];

      // A server refuses because of what it already knew, so earlier events count too.
      const firstRow = result.kind === 'refused' ? FIRST_ROW : run.index.rowAt(callUs);
      const servers = involvedServers(run, op);
      const events = findBackgroundReasons(run, servers, firstRow, lastRow, CLUSTER_EVENT_EFFECTS).slice(
        -RECENT_EVENTS,
      );
      const brokeConnection = result.broken?.killedBy ?? NO_OP;
      return [brokeConnection, ...findFaultsInWaits(run, input), ...findFaultsBehindEvents(run, events)];
    }
    case 'slow':
      return [...segments.flatMap(({ obstacle }) => obstacle?.fault.command ?? []), ...findFaultsInWaits(run, input)];
    case 'stale':
      return findFaultsBehindAbsence(run, result.absence);
    case 'lost':
      return [...findFaultsBehindLoss(run, lifeOf(facts, op)), ...findFaultsInWaits(run, input)];
    case 'ordinary':
      return [];
    default:
      return unreachable(result);
  }
}

/** The faults that kept a write from the replicas that a stale read asked. */
function findFaultsBehindAbsence(run: IndexedRun, { kind, write, life, copies }: Absence): Commands {
  const nodes = copies.map(({ node }) => node);
  const writeRow = run.index.rowsOfOperation(write)[0] ?? FIRST_ROW;

  // An unapplied write may be waiting for an earlier message. Lost messages do not explain a removed one.
  const firstRow = kind === 'unapplied' ? FIRST_ROW : writeRow;
  const lost = kind === 'removed' ? [] : nodes.flatMap((node) => findMessagesLostTo(run, node, firstRow));

  const obstacles = kind === 'missing' ? findReplicationObstacles(run, life, nodes, run.index.lastRow) : [];
  const blockedReplication = obstacles.map(({ fault }) => fault.command);
  return [...commandsOfLosses(run, lost), ...blockedReplication, ...findFaultsBehindLoss(run, life)];
}

/** The faults that held up a server or the client, or lost a message of the operation. */
export function findFaultsInWaits(run: IndexedRun, { op, returnUs, facts }: OperationToExplain): Commands {
  const { index } = run;
  const endUs = returnUs ?? facts.now.atUs;
  const finishRow = index.lastRowOfKind(op, TRACE_FINISHED);
  const lastRow = finishRow === NO_ROW ? index.lastRow : finishRow;
  const rows = index.rowsOfOperation(op).filter((row) => row <= lastRow);

  const ofServers = collectQuorumWaits(run, rows).flatMap((wait) => {
    const period = periodBetween(run, wait.rows[0] ?? NO_ROW, lastRow, endUs);
    return missingPeersOf(wait).map((peer) => findObstacle(run, wait.proc, peer, period, op));
  });
  const ofClient = findClientAttempts(run, op, endUs).map(({ client, server, period }) =>
    findObstacle(run, client, server, period, op),
  );
  const heldUp = [...ofServers, ...ofClient].flatMap((obstacle) => obstacle?.fault.command ?? []);

  const lost = rows.filter((row) => index.trace.kind(row) === TRACE_LOST);
  return [...heldUp, ...commandsOfLosses(run, lost)];
}

/** The faults that erased a copy of a write, and the wrong clocks, which can make it lose a conflict. */
function findFaultsBehindLoss(
  { index: { trace, lastRow }, faults }: IndexedRun,
  life: WriteLife | undefined,
): Commands {
  const erasures =
    life?.dropsBy(lastRow).filter(({ row, isExact }) => isExact && trace.kind(row) === TRACE_FAULT) ?? [];
  const erasingFaults = erasures.map(({ row }) => trace.fault(row));
  const clockFaults = faults.active(['skew', 'drift']);
  return [...erasingFaults, ...clockFaults].map(({ command }) => command);
}

/** The faults that lost the messages for which these failure detections and leader changes had waited, or which they sent. */
export function findFaultsBehindEvents(run: IndexedRun, events: readonly TraceRow[]): Commands {
  const lost = events.flatMap((row) => [...findLostIncoming(run, row), ...findLostOutgoing(run, row)]);
  return commandsOfLosses(run, lost);
}

/** The commands that the nodes named in their decisions, or when they were probed afterwards. */
function findNamedCauses({ run, input, result, decisions }: Diagnosis): Commands {
  const own = result.kind === 'ordinary' ? [] : findOperationReasons(run, input.op);
  const leaderChanges = result.kind === 'slow' ? result.leaderChanges : [];
  const rows = [...decisions, ...own, ...leaderChanges];

  const probed = input.facts.probed.filter(({ explains }) => explains.includes(SYMPTOMS[result.kind]));
  return distinct([
    ...rows.flatMap((row) => findCausesNamedAt(run, row)),
    ...probed.flatMap(({ row, facts }) => findCausesNamedAt(run, row, facts)),
  ]);
}

/** The commands that a decision identifies through its facts `causedBy` and `unreachable`. */
export function findCausesNamedAt(
  run: IndexedRun,
  row: TraceRow,
  facts: RuleFacts = run.index.trace.because(row).facts,
): Commands {
  const { causedBy } = facts;
  const faults = unreachableIn(facts).flatMap((peer) => findFaultsThatHid(run, peer, row));
  const operation = typeof causedBy === 'number' ? run.index.trace.operationOf(causedBy) : NO_OP;
  return distinct([operation, ...faults]);
}

/**
 * The faults that kept the node of a trace row from hearing from `peer`. In order of preference: the peer's own outage,
 * the last loss on the link between the two, or the losses on the peer's other links.
 */
function findFaultsThatHid(run: IndexedRun, peer: MachineId, row: TraceRow): Commands {
  const { faults } = run;
  const { trace, losses } = run.index;
  const fault = faults.on(peer, ['down', 'off', 'paused'], row);
  if (fault !== undefined) return [fault.command];

  const touches = (lost: TraceRow, node: MachineId | undefined): boolean =>
    trace.machine(lost) === node || trace.peer(lost) === node;
  const wasLostOnLink = (lost: TraceRow): boolean => ['cut', 'loss'].includes(trace.loss(lost).why);
  const candidates = losses.filter((lost) => lost <= row && touches(lost, peer) && wasLostOnLink(lost));

  const direct = candidates.findLast((candidate) => touches(candidate, trace.machine(row)));
  if (direct !== undefined) return commandsOfLosses(run, [direct]);

  // The peer may report through a third node, as a kubelet does through an API server. After `cut cp2 n2; cut cp3 n2`,
  // both cuts are to blame for the silence of n2. With at most one active fault, the last loss decides.
  const isActive = (command: OpId): boolean => faults.injectedBy(command)?.isOver === false;
  const active = commandsOfLosses(run, candidates).filter(isActive);
  if (active.length <= 1) return commandsOfLosses(run, candidates.slice(-1));

  // For a replica, the faults that matter are those that keep it from the other replicas. No key is at hand, so the
  // empty one stands in, which is exact if all keys have the same replicas.
  const replicas = run.context.facts.replicasOf('');
  const isBetweenReplicas = (lost: TraceRow): boolean =>
    replicas.includes(trace.machine(lost)) && replicas.includes(trace.peer(lost));
  const isolating = commandsOfLosses(run, candidates.filter(isBetweenReplicas)).filter(isActive);
  return isolating.length > 0 ? isolating : active;
}

function commandsOfLosses({ index }: IndexedRun, lost: readonly TraceRow[]): Commands {
  return distinct(lost.map((row) => index.trace.loss(row).command));
}

/** Keeps the first of each command, and drops `NO_OP`. */
function distinct(commands: Commands): Commands {
  return [...new Set(commands)].filter((command) => command !== NO_OP);
}
