import { type MachineId, NO_OP } from '../../core/ids.ts';
import { isProblem } from '../../core/problem.ts';
import { formatCount, joinWithAnd } from '../../core/text.ts';
import { formatDuration } from '../../core/units.ts';
import { ArgumentReader } from '../../lang/argument-reader.ts';
import { type Command, type CommandContext, synchronousCommand } from '../../session/command.ts';
import type { SessionState } from '../../session/state.ts';
import { TRACE_TIMER, Trace } from '../../sim/trace.ts';
import { detachTrace } from '../../sim/world.ts';
import { type Block, type Line, styled, textBlock } from '../../view/block.ts';
import { describeSimulationStep } from '../../why/index.ts';
import { rejectExtraArguments } from '../arguments.ts';
import { buildTraceContext } from '../inspect/trace-context.ts';

// The `step` command, which runs single simulation events. It traces each one in order to describe it, and folds a run
// of uneventful timers into one line. `use etcd; step 3` prints:
//
//   23 ms  2 idle timer ticks on b and c, until 27 ms
//   84 ms  a's tick timer fired: sent heartbeat to b and c

const MAX_STEPS = 100_000;
const TIME_WIDTH = 12;
/** More nodes than this are counted instead of named. */
const MAX_NAMES = 5;

export const stepCommand: Command<number> = {
  verb: 'step',
  usage: ['step', 'step 5'],
  help: 'run the next simulation event, or several, and describe each',
  example: 'step 5',
  group: 'time',
  changes: 'world',
  parse: (statement) => {
    const reader = new ArgumentReader(statement, 'step 5');
    if (reader.remaining === 0) return rejectExtraArguments(reader) ?? 1;
    const n = reader.integer('the number of events', 1, MAX_STEPS);
    return isProblem(n) ? n : (rejectExtraArguments(reader) ?? n);
  },
  run: synchronousCommand((context: CommandContext, n) => {
    if (!context.needsOutput) {
      context.state.world.run(context.timeLimitUs, NO_OP, n);
      context.collectFinished();
      return { blocks: [] };
    }
    const blocks = runSteps(context, n).map((step) => renderStep(context.state, step));
    return { blocks: blocks.length === 0 ? [textBlock(['no events are pending'])] : blocks };
  }),
};

/** One line of the output. */
type Step = DescribedEvent | IdleTicks;

interface DescribedEvent {
  readonly atUs: number;
  readonly text: Line;
}

/** Consecutive periodic timers whose handlers neither sent nor decided anything. */
interface IdleTicks {
  readonly atUs: number;
  readonly ticks: { readonly untilUs: number; readonly machine: MachineId }[];
}

/** Runs up to `count` events, one at a time. */
function runSteps(context: CommandContext, count: number): readonly Step[] {
  const { state } = context;
  const { world } = state;
  // Trace only these events, unless a traced replay has already installed its own trace.
  const replayTrace = world.trace;
  const trace = replayTrace ?? new Trace();

  const steps: Step[] = [];
  for (let i = 0; i < count; i++) {
    const firstRow = trace.length + 1;
    const isPeriodic = world.queue.peek()?.background === true;
    world.trace = trace;
    const stop = world.run(context.timeLimitUs, NO_OP, 1);
    world.trace = replayTrace;
    context.collectFinished();
    if (stop === 'idle' || stop === 'limit') break;

    const atUs = world.nowUs;
    const lastRow = trace.length;
    const isIdleTick = isPeriodic && lastRow === firstRow && trace.kind(lastRow) === TRACE_TIMER;
    if (!isIdleTick) {
      const text = describeSimulationStep(buildTraceContext(context.session, state, trace), firstRow, lastRow);
      steps.push({ atUs, text });
      continue;
    }

    const tick = { untilUs: atUs, machine: trace.machine(lastRow) };
    const previous = steps.at(-1);
    if (previous !== undefined && 'ticks' in previous) previous.ticks.push(tick);
    else steps.push({ atUs, ticks: [tick] });
  }
  if (replayTrace === undefined) detachTrace(world);
  return steps;
}

function renderStep(state: SessionState, step: Step): Block {
  const time = formatDuration(step.atUs);
  const description = 'ticks' in step ? describeIdleTicks(state, step) : step.text;
  const line = [styled(time.padStart(TIME_WIDTH), 'dim'), '  ', ...description];
  return { kind: 'text', lines: [line], hangingIndent: time.length + 2 };
}

function describeIdleTicks(state: SessionState, { atUs, ticks }: IdleTicks): Line {
  const machines = [...new Set(ticks.map(({ machine }) => machine))].sort((a, b) => a - b);
  const names =
    machines.length > MAX_NAMES
      ? `${machines.length} nodes`
      : joinWithAnd(machines.map((machine) => state.name(machine)));
  const end = formatDuration(ticks.at(-1)?.untilUs ?? atUs);
  const until = end === formatDuration(atUs) ? '' : `, until ${end}`;
  return [styled(`${formatCount(ticks.length, 'idle timer tick')} on ${names}${until}`, 'dim')];
}
