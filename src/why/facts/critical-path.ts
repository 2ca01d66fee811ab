import type { MachineId, OpId } from '../../core/ids.ts';
import {
  TRACE_CALL_CLOSED,
  TRACE_FLUSH_DONE,
  TRACE_INVOKED,
  TRACE_MESSAGE,
  TRACE_REQUEST,
  TRACE_RESPONSE,
  TRACE_TIMER,
} from '../../sim/trace.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { ObstacleKind } from '../text/claim.ts';
import { findOperationReasons } from '../trace/protocol-decisions.ts';
import { findObstacle, MESSAGE_OBSTACLES, type Obstacle } from './waits.ts';

// Finds where an operation's time went. Its critical path is the chain of trace rows in which each caused the next,
// from the invocation to the result. For a replicated write, that may be: client to a, a to b, a flush on b, b to a, a
// to client. Each step that takes time is a segment. Segments of the same kind are summed, so here the link between a
// and b has one total, with `times` 2.

/** One step on an operation's critical path. Segments do not overlap in time. */
interface PathSegment {
  readonly kind: 'link' | 'flush' | 'timer';
  /** The sender and receiver on a link. For a flush or timer, both are its node. */
  readonly from: MachineId;
  readonly to: MachineId;
  /** The name of a timer, and otherwise empty. */
  readonly name: string;
  readonly us: number;
  /** The trace row that ended the segment. */
  readonly row: number;
  /** The fault that accounts for the segment's time, if any. */
  readonly obstacle: Obstacle | undefined;
}

/**
 * The sum of the segments of one kind, name and fault on one link or node. Its other fields are those of the latest.
 */
export interface SegmentTotal extends PathSegment {
  readonly times: number;
}

/** A shorter segment needs no fault to explain it. */
const MIN_HELD_UP_US = 1000;

/** The causal chain of trace rows from an operation's completion back to its invocation. */
export function criticalPathOf(run: IndexedRun, finished: number, op: OpId): readonly number[] {
  const { trace } = run.index;
  const result: number[] = [];
  for (const row of run.index.causalChain(finished)) {
    result.push(row);
    if (trace.kind(row) === TRACE_INVOKED && trace.op(row) === op) break;
  }
  return result;
}

/**
 * Attributes an operation's latency to the links, flushes and timers on its critical path, largest
 * first. Periodic work that began before the invocation counts only from the invocation.
 */
export function latencyBreakdownOf(run: IndexedRun, path: readonly number[], callUs: number): readonly SegmentTotal[] {
  const result = new Map<string, SegmentTotal>();
  for (let i = 0; i + 1 < path.length; i++) {
    const segment = segmentOf(run, path[i] as number, path[i + 1] as number, callUs);
    if (segment === undefined || segment.us <= 0) continue;

    const key = groupKeyOf(segment);
    const total = result.get(key);
    if (total === undefined) result.set(key, { ...segment, times: 1 });
    else result.set(key, { ...total, us: total.us + segment.us, times: total.times + 1 });
  }
  return [...result.values()].sort((x, y) => y.us - x.us || x.row - y.row);
}

/** Both directions of a link have the same key. */
function groupKeyOf({ kind, from, to, name, obstacle }: PathSegment): string {
  return `${kind} ${Math.min(from, to)} ${Math.max(from, to)} ${name} ${obstacle?.fault.command}`;
}

/** The segment between a row and its cause. Undefined unless the row ends a wait for a link, flush or timer. */
function segmentOf(run: IndexedRun, row: number, cause: number, callUs: number): PathSegment | undefined {
  const { trace } = run.index;
  const period = { first: cause, last: row, fromUs: Math.max(callUs, run.timeUs(cause)), toUs: run.timeUs(row) };
  const us = period.toUs - period.fromUs;
  // The row's event happened on `to`. A message came from `from`, or a connection led there.
  const [from, to, op] = [trace.peer(row), trace.machine(row), trace.op(row)];
  const obstacleFor = (waiter: MachineId, node: MachineId, kinds: readonly ObstacleKind[]): Obstacle | undefined =>
    us < MIN_HELD_UP_US ? undefined : findObstacle(run, waiter, node, period, op, kinds);

  switch (trace.kind(row)) {
    case TRACE_REQUEST:
    case TRACE_MESSAGE:
    case TRACE_RESPONSE: {
      // The sender counts as the waiter. But a faulty link keeps the requester waiting, whether it holds up the request
      // or the reply, so the roles are swapped for a reply.
      const found = obstacleFor(from, to, MESSAGE_OBSTACLES);
      const isLinkFault = found?.fault.nodes.length === 2;
      const isReplyOnFaultyLink = isLinkFault && (findRequester(run, op, [from, to]) ?? trace.machine(cause)) === to;
      const obstacle = isReplyOnFaultyLink ? { ...found, waiter: to, node: from } : found;
      return { kind: 'link', from, to, name: '', us, row, obstacle };
    }
    case TRACE_CALL_CLOSED: {
      // The time until a connection fails counts as a timer. Blame the other end or the link, or else this node.
      const obstacle =
        obstacleFor(to, from, ['off', 'down', 'cut', 'paused', 'delay', 'loss']) ??
        obstacleFor(from, to, ['paused', 'slow']);
      return { kind: 'timer', from: to, to, name: `connection to ${run.name(from)}`, us, row, obstacle };
    }
    case TRACE_FLUSH_DONE:
      return { kind: 'flush', from: to, to, name: '', us, row, obstacle: obstacleFor(to, to, ['paused', 'slow disk']) };
    case TRACE_TIMER: {
      const name = run.context.timers[trace.ref(row)]?.name ?? 'timer';
      return { kind: 'timer', from: to, to, name, us, row, obstacle: obstacleFor(to, to, ['paused']) };
    }
    default:
      return undefined;
  }
}

/** The end of a link that an operation reached first. */
function findRequester({ index }: IndexedRun, op: OpId, ends: readonly MachineId[]): MachineId | undefined {
  const first = index.rowsOfOperation(op).find((row) => ends.includes(index.trace.machine(row)));
  return first === undefined ? undefined : index.trace.machine(first);
}

/** The rows of the answers that led to an operation's end, unlike those that never reached its client. */
export function findFinalAnswers(run: IndexedRun, op: OpId, path: readonly number[]): readonly number[] {
  return findOperationReasons(run, op, ['answered']).filter((row) => path.includes(run.index.handlerOf(row)));
}
