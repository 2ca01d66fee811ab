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
import { findObstacle, type Obstacle } from './waits.ts';

/** One step on an operation's critical path. Segments do not overlap in time. */
interface PathSegment {
  readonly kind: 'link' | 'flush' | 'timer';
  readonly from: MachineId;
  readonly to: MachineId;
  readonly name: string;
  readonly us: number;
  /** The trace row that ended the segment. */
  readonly row: number;
  /** The fault that accounts for the segment's time, if any. */
  readonly obstacle: Obstacle | undefined;
}

/** The sum of all segments of the same kind on the same link or node. */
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
    const key = `${segment.kind} ${Math.min(segment.from, segment.to)} ${Math.max(segment.from, segment.to)} ${segment.name} ${segment.obstacle?.fault.command}`;
    const existing = result.get(key);
    result.set(
      key,
      existing === undefined
        ? { ...segment, times: 1 }
        : { ...existing, us: existing.us + segment.us, times: existing.times + 1 },
    );
  }
  return [...result.values()].sort((x, y) => y.us - x.us || x.row - y.row);
}

function segmentOf(run: IndexedRun, row: number, cause: number, callUs: number): PathSegment | undefined {
  const { trace } = run.index;
  const period = { first: cause, last: row, fromUs: Math.max(callUs, run.timeUs(cause)), toUs: run.timeUs(row) };
  const us = period.toUs - period.fromUs;
  const [to, op] = [trace.machine(row), trace.op(row)];
  const obstacleAt = (node: MachineId, waiter: MachineId, kinds: readonly ObstacleKind[]): Obstacle | undefined =>
    us < MIN_HELD_UP_US ? undefined : findObstacle(run, waiter, node, period, op, kinds);
  const from = trace.peer(row);
  switch (trace.kind(row)) {
    case TRACE_REQUEST:
    case TRACE_MESSAGE:
    case TRACE_RESPONSE: {
      const obstacle = obstacleAt(to, from, ['off', 'down', 'cut', 'paused', 'delay', 'slow', 'loss']);
      // A faulty link keeps the requester waiting, whether it holds up the request or the reply.
      const isLinkFault = obstacle?.fault.nodes.length === 2;
      const receiverWaited = isLinkFault && (findRequester(run, op, [from, to]) ?? trace.machine(cause)) === to;
      return {
        kind: 'link',
        from,
        to,
        name: '',
        us,
        row,
        obstacle: receiverWaited ? { ...obstacle, waiter: to, node: from } : obstacle,
      };
    }
    case TRACE_CALL_CLOSED: {
      const obstacle =
        obstacleAt(from, to, ['off', 'down', 'cut', 'paused', 'delay', 'loss']) ??
        obstacleAt(to, from, ['paused', 'slow']);
      return { kind: 'timer', from: to, to, name: `connection to ${run.name(from)}`, us, row, obstacle };
    }
    case TRACE_FLUSH_DONE:
      return { kind: 'flush', from: to, to, name: '', us, row, obstacle: obstacleAt(to, to, ['paused', 'slow disk']) };
    case TRACE_TIMER: {
      const name = run.context.timers[trace.ref(row)]?.name ?? 'timer';
      return { kind: 'timer', from: to, to, name, us, row, obstacle: obstacleAt(to, to, ['paused']) };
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
