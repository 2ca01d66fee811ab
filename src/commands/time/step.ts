import { type MachineId, NO_OP } from '../../core/ids.ts';
import { isProblem } from '../../core/problem.ts';
import { formatCount, joinWithAnd } from '../../core/text.ts';
import { formatDuration } from '../../core/units.ts';
import { ArgumentReader } from '../../lang/argument-reader.ts';
import type { Command } from '../../session/command.ts';
import type { SessionState } from '../../session/state.ts';
import { TRACE_TIMER, Trace } from '../../sim/trace.ts';
import { detachTrace } from '../../sim/world.ts';
import { type Block, type Line, styled, textBlock } from '../../view/block.ts';
import { describeSimulationStep } from '../../why/index.ts';
import { rejectExtraArguments } from '../arguments.ts';
import { buildTraceContext } from '../inspect/trace-context.ts';

const MAX_STEPS = 100_000;
const TIME_WIDTH = 12;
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
  *run(context, n) {
    const { state } = context;
    const { world } = state;
    if (!context.needsOutput) {
      world.run(context.timeLimitUs, NO_OP, n);
      context.collectFinished();
      return { blocks: [] };
    }
    const steps: (IdleTicks | { readonly atUs: number; readonly text: Line })[] = [];
    // Trace only these events, unless a traced replay has already installed its own trace.
    const outer = world.trace;
    const trace = outer ?? new Trace();
    for (let i = 0; i < n; i++) {
      world.trace = trace;
      const before = trace.length;
      const isPeriodic = world.queue.peek()?.background === true;
      const stop = world.run(context.timeLimitUs, 0, 1);
      world.trace = outer;
      context.collectFinished();
      if (stop === 'idle' || stop === 'limit') break;
      const atUs = world.nowUs;
      if (!isPeriodic || trace.length !== before + 1 || trace.kind(trace.length) !== TRACE_TIMER) {
        steps.push({
          atUs,
          text: describeSimulationStep(buildTraceContext(context.session, state, trace), before + 1, trace.length),
        });
        continue;
      }
      const tick = { untilUs: atUs, machine: trace.machine(trace.length) };
      const last = steps.at(-1);
      if (last !== undefined && 'ticks' in last) last.ticks.push(tick);
      else steps.push({ atUs, ticks: [tick] });
    }
    if (outer === undefined) detachTrace(world);
    yield* [];
    const blocks = steps.map((step): Block => {
      const time = formatDuration(step.atUs);
      const line = [
        styled(time.padStart(TIME_WIDTH), 'dim'),
        '  ',
        ...('ticks' in step ? describeIdleTicks(state, step) : step.text),
      ];
      return { kind: 'text', lines: [line], hangingIndent: time.length + 2 };
    });
    return { blocks: blocks.length === 0 ? [textBlock(['no events are pending'])] : blocks };
  },
};

/** Consecutive periodic timers whose handlers neither sent nor decided anything. */
interface IdleTicks {
  readonly atUs: number;
  readonly ticks: { readonly untilUs: number; readonly machine: MachineId }[];
}

function describeIdleTicks(state: SessionState, { atUs, ticks }: IdleTicks): Line {
  const machines = [...new Set(ticks.map(({ machine }) => machine))].sort((a, b) => a - b);
  const names =
    machines.length > MAX_NAMES
      ? `${machines.length} nodes`
      : joinWithAnd(machines.map((machine) => state.name(machine)));
  const end = formatDuration(ticks.at(-1)?.untilUs ?? atUs);
  return [
    styled(
      `${formatCount(ticks.length, 'idle timer tick')} on ${names}${end === formatDuration(atUs) ? '' : `, until ${end}`}`,
      'dim',
    ),
  ];
}
