import type { MachineId } from '../../core/ids.ts';
import { unreachable } from '../../core/unreachable.ts';
import type { RuleFacts } from '../../sim/explanation-rules.ts';
import { TRACE_FAULT, TRACE_FINISHED, TRACE_LOST } from '../../sim/trace.ts';
import { CLUSTER_EVENT_EFFECTS, findLostIncoming, findLostOutgoing, findMessagesLostTo } from '../facts/lost-messages.ts';
import { findReplicationObstacles } from '../facts/replication.ts';
import { lifeOf } from '../facts/run-facts.ts';
import { findClientAttempts, findObstacle, involvedServers, missingPeersOf, periodBetween } from '../facts/waits.ts';
import type { WriteLife } from '../facts/write-life.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { findBackgroundReasons, findOperationReasons, unreachableIn } from '../trace/protocol-decisions.ts';
import { collectQuorumWaits } from '../trace/quorum-waits.ts';
import type { OperationToExplain } from '../types.ts';
import type { Diagnosis } from './diagnose.ts';
import { SYMPTOMS } from './diagnose.ts';

// The commands that may have caused a result, by number. Replays then confirm or dismiss them.

/** A server's state depends on its latest failure detections and leader changes. */
const RECENT_EVENTS = 4;

/** The faults that the trace links to a result, most direct first. */
export function findSuspects(diagnosis: Diagnosis): readonly number[] {
  return distinct([...findFaultsBehind(diagnosis), ...findNamedCauses(diagnosis)]);
}

/** The causes to report: those that replays have confirmed or, without replays, those that the nodes named. */
export function listCauses(diagnosis: Diagnosis): readonly number[] {
  const { findings } = diagnosis.run.context;
  const named = findNamedCauses(diagnosis);
  if (findings === undefined) return named;
  // Replays have tried the faults and the administrative commands, but not other clients' operations.
  const isConclusive = findings.causes.length > 0 && !findings.reachedLimit;
  const wasTried = (command: number): boolean =>
    diagnosis.run.faults.injectedBy(command) !== undefined || (isConclusive && diagnosis.input.facts.adminCommands.includes(command));
  const causes = [...findings.causes, ...named.filter((command) => !wasTried(command))];
  return distinct([...findSuspects(diagnosis).filter((command) => causes.includes(command)), ...causes]);
}

function findFaultsBehind({ run, input, result, segments }: Diagnosis): readonly number[] {
  const { op, facts, callUs } = input;
  const { lastRow } = run.index;
  switch (result.kind) {
    case 'refused':
    case 'unanswered': {
      // A comparison that failed got all the answers that it needed.
      if (input.reading !== undefined) return [];
      const since = result.kind === 'refused' ? 1 : run.index.rowAt(callUs);
      const events = findBackgroundReasons(run, involvedServers(run, op), since, lastRow, CLUSTER_EVENT_EFFECTS).slice(-RECENT_EVENTS);
      return [result.broken?.killedBy ?? 0, ...findFaultsInWaits(run, input), ...findFaultsBehindEvents(run, events)];
    }
    case 'slow':
      return [...segments.flatMap(({ obstacle }) => obstacle?.fault.command ?? []), ...findFaultsInWaits(run, input)];
    case 'stale': {
      const { kind, write, life, copies } = result.absence;
      const nodes = copies.map(({ node }) => node);
      const since = run.index.rowsOfOperation(write)[0] ?? 1;
      const lost = kind === 'removed' ? [] : nodes.flatMap((node) => findMessagesLostTo(run, node, kind === 'unapplied' ? 1 : since));
      const obstacles = kind === 'missing' ? findReplicationObstacles(run, life?.origin, nodes, lastRow) : [];
      return [...commandsOfLosses(run, lost), ...obstacles.map(({ fault }) => fault.command), ...findFaultsBehindLoss(run, life)];
    }
    case 'lost':
      return [...findFaultsBehindLoss(run, lifeOf(facts, op)), ...findFaultsInWaits(run, input)];
    case 'ordinary':
      return [];
    default:
      return unreachable(result);
  }
}

/** The faults that held up a server or the client, or lost a message of the operation. */
export function findFaultsInWaits(run: IndexedRun, { op, returnUs, facts }: OperationToExplain): readonly number[] {
  const { index } = run;
  const endUs = returnUs ?? facts.now.atUs;
  const lastRow = index.lastRowOfKind(op, TRACE_FINISHED) || index.lastRow;
  const rows = index.rowsOfOperation(op).filter((row) => row <= lastRow);
  const ofServers = collectQuorumWaits(run, rows).flatMap((wait) => {
    const period = periodBetween(run, wait.rows[0] ?? 0, lastRow, endUs);
    return missingPeersOf(wait).map((peer) => findObstacle(run, wait.proc, peer, period, op));
  });
  const ofClient = findClientAttempts(run, op, endUs).map(({ client, server, period }) => findObstacle(run, client, server, period, op));
  const lost = rows.filter((row) => index.trace.kind(row) === TRACE_LOST);
  return [...[...ofServers, ...ofClient].flatMap((obstacle) => obstacle?.fault.command ?? []), ...commandsOfLosses(run, lost)];
}

/** The faults that erased a copy of a write, and the wrong clocks, which can make it lose a conflict. */
function findFaultsBehindLoss({ index: { trace, lastRow }, faults }: IndexedRun, life: WriteLife | undefined): readonly number[] {
  const erasures = life?.dropsBy(lastRow).filter(({ row, isExact }) => isExact && trace.kind(row) === TRACE_FAULT) ?? [];
  return [...erasures.map(({ row }) => trace.fault(row)), ...faults.active(['skew', 'drift'])].map(({ command }) => command);
}

/** The faults that lost the messages for which these failure detections and leader changes had waited, or which they sent. */
export function findFaultsBehindEvents(run: IndexedRun, events: readonly number[]): readonly number[] {
  return commandsOfLosses(
    run,
    events.flatMap((row) => [...findLostIncoming(run, row), ...findLostOutgoing(run, row)]),
  );
}

function findNamedCauses({ run, input, result, decisions }: Diagnosis): readonly number[] {
  const own = result.kind === 'ordinary' ? [] : findOperationReasons(run, input.op);
  const rows = [...decisions, ...own, ...(result.kind === 'slow' ? result.leaderChanges : [])];
  const probed = input.facts.probed.filter(({ explains }) => explains.includes(SYMPTOMS[result.kind]));
  return distinct([
    ...rows.flatMap((row) => findCausesNamedAt(run, row)),
    ...probed.flatMap(({ row, facts }) => findCausesNamedAt(run, row, facts)),
  ]);
}

/** The commands that a decision identifies through its facts `causedBy` and `unreachable`. */
export function findCausesNamedAt(run: IndexedRun, row: number, facts: RuleFacts = run.index.trace.because(row).facts): readonly number[] {
  const { causedBy } = facts;
  const faults = unreachableIn(facts).map((peer) => findFaultThatHid(run, peer, row));
  return distinct([typeof causedBy === 'number' ? run.index.trace.operationOf(causedBy) : 0, ...faults]);
}

/** The fault that kept the node of a trace row from hearing from `peer`, or 0. */
function findFaultThatHid({ faults, index: { trace, losses } }: IndexedRun, peer: MachineId, row: number): number {
  const fault = faults.on(peer, ['down', 'off', 'paused'], row);
  if (fault !== undefined) return fault.command;
  const touches = (lost: number, node: MachineId | undefined): boolean => trace.machine(lost) === node || trace.peer(lost) === node;
  const candidates = losses.filter((lost) => lost <= row && touches(lost, peer) && ['cut', 'loss'].includes(trace.loss(lost).why));
  // The peer may report through a third node, as a kubelet does through an API server.
  const lost = candidates.findLast((candidate) => touches(candidate, trace.machine(row))) ?? candidates.at(-1);
  return lost === undefined ? 0 : trace.loss(lost).command;
}

function commandsOfLosses({ index }: IndexedRun, lost: readonly number[]): readonly number[] {
  return distinct(lost.map((row) => index.trace.loss(row).command));
}

/** Also drops 0, which stands for no command. */
function distinct(commands: readonly number[]): readonly number[] {
  return [...new Set(commands)].filter((command) => command !== 0);
}
