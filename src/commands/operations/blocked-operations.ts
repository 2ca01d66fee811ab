import type { OpId } from '../../core/ids.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { nodeReference } from '../../core/references.ts';
import { ArgumentReader } from '../../lang/argument-reader.ts';
import type { Command, CommandContext } from '../../session/command.ts';
import { MAX_WAIT_US } from '../../session/execution-context.ts';
import type { Blocker } from '../../session/state.ts';
import { EVENTS_PER_SLICE } from '../../session/time-slice.ts';
import { cloneWorld } from '../../sim/clone-world.ts';
import { skipBlockedTime } from '../../sim/idle-skip.ts';
import { TRACE_AWAITS, Trace } from '../../sim/trace.ts';
import { detachTrace, type World } from '../../sim/world.ts';
import { textBlock } from '../../view/block.ts';
import { type Clause, clause } from '../../why/text/clause.ts';
import { formatClauseAsText, type Naming } from '../../why/text/format-clause.ts';
import { rejectExtraArguments } from '../arguments.ts';

// Handles operations that block until another command runs, such as a request for a held lock or a commit whose standby
// is partitioned. Waiting for one would use up an hour of virtual time. So client-operations.ts first looks ahead with
// `findOperationBlocker`, and moves a blocked operation to the background, where `cancel` can end it.

/** A blocked operation records what it is waiting for within this time. */
const TRACE_WINDOW_US = 20_000_000;
/** An operation that has waited this long is not waiting for periodic work, which can be skipped. */
const SKIP_AFTER_US = 300_000_000;

/**
 * Describes what a new operation is waiting for if it would still be pending after an hour, or after the statement's
 * own limit; otherwise returns undefined. Runs on a clone of the simulation, so no time passes in the session.
 */
export function* findOperationBlocker(context: CommandContext, op: OpId): Generator<void, Blocker | undefined> {
  const clone = cloneWorld(context.state.world);
  const trace = new Trace();
  clone.trace = trace;
  if (yield* finishesInTime(clone, op, context.statement.foregroundLimitUs ?? MAX_WAIT_US)) return undefined;

  const { state } = context;
  const naming: Naming = { names: (machineId) => state.name(machineId), clientNames: state.clientNames };
  const lastWait = describeLastWait(trace, op, naming);
  if (lastWait !== undefined) return lastWait;

  // A paused node records no wait, because it has not handled the request.
  const pausedNode = clone.machines.find(
    ({ paused, inbox }) => paused && inbox.some(({ call }) => call?.parentOp === op),
  );
  return { waitsFor: pausedNode === undefined ? 'another command' : naming.names(pausedNode.self) };
}

/** Runs the clone for up to `limitUs`, in steps of `TRACE_WINDOW_US`. Only the first step is traced. */
function* finishesInTime(clone: World, op: OpId, limitUs: number): Generator<void, boolean> {
  const startUs = clone.nowUs;
  const endUs = startUs + limitUs;
  let sliceEnd = clone.events + EVENTS_PER_SLICE;
  while (clone.nowUs < endUs) {
    const untilUs = Math.min(endUs, clone.nowUs + TRACE_WINDOW_US);
    while (clone.run(untilUs, op, sliceEnd - clone.events) === 'budget') {
      sliceEnd = clone.events + EVENTS_PER_SLICE;
      yield;
    }
    if (!clone.open.has(op)) return true;
    detachTrace(clone);
    if (clone.nowUs - startUs >= SKIP_AFTER_US) skipBlockedTime(clone, endUs);
  }
  return false;
}

/** What the operation's last recorded wait lacks: a local resource, enough servers, or the responses of some nodes. */
function describeLastWait(trace: Trace, op: OpId, naming: Naming): Blocker | undefined {
  for (let row = trace.length; row > 0; row--) {
    if (trace.kind(row) !== TRACE_AWAITS || trace.op(row) !== op) continue;
    const { need: required, of: asked, have: responded, what, facts } = trace.need(row);
    // A node that waits only on itself is blocked on a local resource, such as a lock.
    if (asked.length === 1 && asked[0] === trace.machine(row)) return describeLocalWait(clause(what, facts), naming);
    if (required > asked.length) return { waitsFor: `${required} servers, and there are only ${asked.length}` };
    const silent = asked.filter((peer) => !responded.includes(peer));
    return { waitsFor: silent.map(naming.names).join(' ') };
  }
  return undefined;
}

/** The wait for a lock has the fact `holder`. */
function describeLocalWait(wait: Clause, naming: Naming): Blocker {
  const waitsFor = formatClauseAsText(wait, naming);
  const { holder } = wait.facts;
  if (typeof holder !== 'number') return { waitsFor };
  return { waitsFor, lock: { holder, text: formatClauseAsText(wait, { ...naming, names: nodeReference }) } };
}

export const cancelCommand: Command<number> = {
  verb: 'cancel',
  wording: { text: 'cancelled', style: 'dim' },
  usage: ['cancel 7'],
  help: 'cancel a pending operation, as if its client had disconnected',
  example: 'cancel 7',
  group: 'time',
  changes: 'world',
  parse: (statement) => {
    const reader = new ArgumentReader(statement, 'cancel 7');
    const n = reader.integer('an operation number', 1, 1_000_000_000);
    return isProblem(n) ? n : (rejectExtraArguments(reader) ?? n);
  },
  *run(context, n) {
    const { state } = context;
    if (!state.open.has(n)) {
      const open = [...state.open.keys()];
      const remedy = open.length === 0 ? 'no operations are pending' : `pending operations: ${open.join(', ')}`;
      return new Problem(
        state.results.get(n) === undefined ? `there is no operation ${n}` : `operation ${n} has already finished`,
        remedy,
        context.statement.place,
      );
    }

    state.world.cancel(n);
    yield* context.run(state.world.nowUs + MAX_WAIT_US, n);
    if (state.open.has(n))
      return { blocks: [textBlock([`[${n}] was not cancelled and is still pending`])], showInFull: true };
    if (state.results.get(n)?.outcome === 'ok')
      return { blocks: [textBlock([`[${n}] succeeded despite the request to cancel it`])], showInFull: true };
    return { blocks: [textBlock([`cancelled operation ${n}`])] };
  },
};
