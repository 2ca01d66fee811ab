import { isProblem, Problem } from '../../core/problem.ts';
import { formatCount } from '../../core/text.ts';
import { formatDuration } from '../../core/units.ts';
import { ArgumentReader } from '../../lang/argument-reader.ts';
import type { Command, CommandContext, CommandResult, TimeTravelResult } from '../../session/command.ts';
import { MAX_WAIT_US } from '../../session/execution-context.ts';
import { textBlock } from '../../view/block.ts';
import { formatRoundedTime } from '../../view/rounded-time.ts';
import { isConverged } from '../../view/view-model.ts';
import { noArgumentsParser, rejectExtraArguments } from '../arguments.ts';
import { reportMilestones } from './milestones.ts';

// Commands that advance virtual time or move along the timeline.

function formatCurrentTime(context: CommandContext): string {
  return `time is now ${formatDuration(context.state.world.nowUs)}`;
}

export const waitCommand: Command<number | null> = {
  verb: 'wait',
  pattern: 'wait DURATION',
  wording: { text: ({ tookUs }) => `${formatRoundedTime(tookUs)} later`, style: 'dim' },
  usage: ['wait', 'wait 12s'],
  help: 'advance virtual time; with no duration, wait for all background (&) operations that can finish',
  example: 'wait 12s',
  group: 'time',
  changes: 'world',
  parse: (statement) => {
    const reader = new ArgumentReader(statement, 'wait 12s');
    if (reader.remaining === 0) return rejectExtraArguments(reader) ?? null;
    const us = reader.duration();
    return isProblem(us) ? us : (rejectExtraArguments(reader) ?? us);
  },
  run: (context, us) => reportMilestones(context, us === null ? waitForAll(context) : waitFor(context, us)),
};

function* waitFor(context: CommandContext, us: number): Generator<void, string> {
  yield* context.advanceTo(context.state.world.nowUs + us);
  return context.needsOutput ? formatCurrentTime(context) : '';
}

function* waitForAll(context: CommandContext): Generator<void, string> {
  const { state } = context;
  const untilUs = state.world.nowUs + MAX_WAIT_US;
  while (state.open.size > 0 && state.world.nowUs < Math.min(untilUs, context.timeLimitUs))
    yield* context.run(untilUs, state.open.keys().next().value as number);
  const remaining = state.open.size;
  return remaining === 0
    ? formatCurrentTime(context)
    : `${formatCurrentTime(context)} · ${formatCount(remaining, 'operation')} still pending after ${formatDuration(MAX_WAIT_US)}`;
}

export const settleCommand: Command<null> = {
  verb: 'settle',
  wording: {
    text: ({ overview, pendingWork }) => {
      if (pendingWork !== undefined) return describeUnsettled(pendingWork);
      return isConverged(overview) ? 'replicas converged' : 'cluster idle';
    },
    style: 'dim',
  },
  usage: ['settle'],
  help: 'advance time until no operation, hint, election, data message or failure detection is pending (at most 1 h)',
  example: 'settle',
  group: 'time',
  changes: 'world',
  parse: noArgumentsParser('settle'),
  run: settle,
};

const describeUnsettled = (pendingWork: string): string =>
  `not settled after ${formatDuration(MAX_WAIT_US)}; still waiting for ${pendingWork}`;

function* settle(context: CommandContext): Generator<void, CommandResult> {
  let pendingWork: string | undefined;
  function* waitUntilSettled(): Generator<void, string> {
    pendingWork = yield* context.settle();
    return pendingWork === undefined ? `settled · ${formatCurrentTime(context)}` : describeUnsettled(pendingWork);
  }
  const result = yield* reportMilestones(context, waitUntilSettled());
  return pendingWork === undefined ? result : { ...result, row: { ...result.row, pendingWork } };
}

export const undoCommand: Command<number> = {
  verb: 'undo',
  usage: ['undo', 'undo 3'],
  help: 'undo the last command that changed the cluster, its clients or its options',
  example: 'undo',
  group: 'time',
  changes: 'travel',
  recorded: false,
  parse: (statement) => parseCount(new ArgumentReader(statement, 'undo 3')),
  *run(context, times) {
    const travel = yield* context.session.undo(times, context);
    if (travel === undefined)
      return new Problem('there is nothing to undo', 'undo applies only to commands that changed the cluster');
    return applyTimeTravel(context, 'undid', travel);
  },
};

export const redoCommand: Command<number> = {
  verb: 'redo',
  usage: ['redo', 'redo 2'],
  help: 'reapply the last command that was undone',
  example: 'redo',
  group: 'time',
  changes: 'travel',
  recorded: false,
  parse: (statement) => parseCount(new ArgumentReader(statement, 'redo')),
  *run(context, times) {
    const travel = yield* context.session.redo(times, context);
    if (travel === undefined)
      return new Problem(
        'there is nothing to redo',
        'redo works after undo, until another command changes the cluster',
      );
    return applyTimeTravel(context, 'redid', travel);
  },
};

/**
 * Installs the state after undo or redo and lists the affected commands by number and text. A
 * rewind is listed by its text alone.
 */
function applyTimeTravel(context: CommandContext, verb: string, { state, traversed }: TimeTravelResult): CommandResult {
  context.state = state;
  const names = traversed.map(
    (entry) => entry.rewindText ?? `${context.session.commandTexts.get(entry.n) ?? ''} (command ${entry.n})`,
  );
  return { blocks: [textBlock([`${verb} ${names.join(', ')} · ${formatCurrentTime(context)}`])] };
}

function parseCount(reader: ArgumentReader): number | Problem {
  if (reader.remaining === 0) return rejectExtraArguments(reader) ?? 1;
  const times = reader.integer('the number of commands', 1, 1_000_000);
  return isProblem(times) ? times : (rejectExtraArguments(reader) ?? times);
}

export const rewindCommand: Command<number> = {
  verb: 'rewind',
  usage: ['rewind 3.2s'],
  help: 'return to an earlier virtual time, restoring the operations pending at that time; `undo` reverses this',
  example: 'rewind 3.2s',
  group: 'time',
  changes: 'travel',
  parse: (statement) => {
    const reader = new ArgumentReader(statement, 'rewind 3.2s');
    const us = reader.duration('a virtual time');
    return isProblem(us) ? us : (rejectExtraArguments(reader) ?? us);
  },
  *run(context, us) {
    const { nowUs } = context.state.world;
    if (us > nowUs)
      return new Problem(
        `the current time is only ${formatDuration(nowUs)}`,
        'give an earlier time, or use wait to move forward',
      );
    context.state = yield* context.session.rewind(us, context.statement, context);
    const open = context.state.open.size;
    return {
      blocks: [
        textBlock([`${formatCurrentTime(context)}${open === 0 ? '' : ` · ${formatCount(open, 'operation')} pending`}`]),
      ],
    };
  },
};
