import { groupBy } from '../../core/arrays.ts';
import { CLOSE_REASONS } from '../../sim/network/calls.ts';
import {
  TRACE_BOOT,
  TRACE_CALL_CLOSED,
  TRACE_FAULT,
  TRACE_FINISHED,
  TRACE_FLUSH_DONE,
  TRACE_HEARTBEAT,
  TRACE_INVOKED,
  TRACE_LOST,
  TRACE_MESSAGE,
  TRACE_REASON,
  TRACE_REPLIED,
  TRACE_REQUEST,
  TRACE_RESPONSE,
  TRACE_SENT,
  TRACE_TIMER,
} from '../../sim/trace.ts';
import type { Line } from '../../view/block.ts';
import type { TraceContext } from '../types.ts';
import { describeOutcome, formatNameList, line, quoteCommand, styledSpan } from './format.ts';
import { formatClause } from './format-clause.ts';

// Describes single events of the simulation, for `step`. A line has the event that triggered a handler, and then what
// the handler did, as in "a's tick timer fired: sent heartbeat to b and c". In the trace, the trigger is one row, and
// its effects are the rows that follow it.

/** The part of a TraceContext needed to describe single events. */
export type StepContext = Pick<TraceContext, 'trace' | 'names' | 'commandText' | 'describe' | 'timers'>;

/**
 * Describes one event and its handler's effects in a line. `first` to `last` (inclusive) are the
 * trace rows that the event added. An empty range means that it was queued at a paused or slow
 * process.
 */
export function describeSimulationStep(context: StepContext, first: number, last: number): Line {
  if (last < first) return line(styledSpan('an event is queued at a paused or slow process', 'dim'));

  const trigger = describeTrigger(context, first);
  const effects = describeEffects(context, trigger === undefined ? first : first + 1, last);
  const effectList = line(...effects.flatMap((effect, i) => (i === 0 ? [effect] : ['; ', effect])));
  const separator = trigger !== undefined && effects.length > 0 ? ': ' : '';
  return line(trigger, separator, effectList);
}

/** Undefined if the row is no trigger, such as a lost message. */
function describeTrigger(context: StepContext, row: number): Line | undefined {
  const { trace } = context;
  const subject = styledSpan(context.names(trace.machine(row)), 'node');
  const peer = context.names(trace.peer(row));
  switch (trace.kind(row)) {
    case TRACE_BOOT:
      return line(subject, ' started');
    case TRACE_REQUEST:
    case TRACE_MESSAGE:
    case TRACE_RESPONSE:
      return trace.machine(row) === trace.peer(row)
        ? line(subject, ` handled a message to itself (${context.describe(trace.data(row))})`)
        : line(subject, ` received ${context.describe(trace.data(row))} from ${peer}`);
    case TRACE_TIMER:
      return line(subject, `'s ${context.timers[trace.ref(row)]?.name ?? 'unnamed'} timer fired`);
    case TRACE_INVOKED:
      return line(subject, ' started ', quoteCommand(context.commandText(trace.op(row))));
    case TRACE_CALL_CLOSED: {
      const isRefused = CLOSE_REASONS[trace.ref(row)] === 'refused';
      return line(subject, isRefused ? ` was refused by ${peer}` : ` lost its connection to ${peer}`);
    }
    case TRACE_FLUSH_DONE:
      return line(subject, ' finished a disk flush');
    default:
      return undefined;
  }
}

/** Messages with the same label are merged, at the place of the first: `sent append 3 to b and c`. */
function describeEffects(context: StepContext, first: number, last: number): readonly Line[] {
  const { trace, names } = context;
  const rows = Array.from({ length: last - first + 1 }, (_, i) => first + i);
  const lostMessages = new Set(rows.filter((row) => trace.kind(row) === TRACE_LOST).map((row) => trace.cause(row)));

  // A message that is lost at once is told as a loss, and one from a node to itself is left out.
  const isShownSend = (row: number): boolean => {
    const isSend = trace.kind(row) === TRACE_SENT || trace.kind(row) === TRACE_HEARTBEAT;
    return isSend && trace.peer(row) !== trace.machine(row) && !lostMessages.has(row);
  };
  const sendsByFirstRow = new Map<number, Line>();
  for (const [label, sends] of groupBy(rows.filter(isShownSend), (row) => context.describe(trace.data(row)))) {
    const recipients = sends.map((row) => names(trace.peer(row)));
    sendsByFirstRow.set(sends[0] as number, line(`sent ${label} to ${formatNameList(recipients)}`));
  }

  const lines = rows.map((row) => sendsByFirstRow.get(row) ?? describeEffect(context, row));
  return lines.filter((each) => each !== undefined);
}

/** Undefined for a row that is not shown, and for a send, which `describeEffects` words. */
function describeEffect(context: StepContext, row: number): Line | undefined {
  const { trace } = context;
  switch (trace.kind(row)) {
    case TRACE_LOST:
      return describeLoss(context, row);
    case TRACE_REPLIED:
      return line(`replied to ${context.names(trace.peer(row))}: ${context.describe(trace.data(row))}`);
    case TRACE_FINISHED: {
      const { status } = trace.outcome(row);
      return describeOutcome(context.commandText(trace.op(row)), status);
    }
    case TRACE_REASON: {
      const { rule, facts } = trace.because(row);
      return formatClause({ template: rule.template, facts, rule }, { names: context.names });
    }
    case TRACE_FAULT:
      return line(styledSpan(context.commandText(trace.fault(row).command), 'command'));
    default:
      return undefined;
  }
}

function describeLoss(context: StepContext, row: number): Line {
  const { trace, names, describe } = context;
  const cause = trace.cause(row);
  // The lost item may be a connection-close notification, which has no send event to take a label
  // from.
  const label =
    cause !== 0 && [TRACE_SENT, TRACE_HEARTBEAT, TRACE_REPLIED].includes(trace.kind(cause))
      ? describe(trace.data(cause))
      : 'a message';
  return line(
    `${label} from ${names(trace.peer(row))} to ${names(trace.machine(row))} `,
    styledSpan('lost', 'lost'),
    `: ${formatLossReason(context, row)}`,
  );
}

const LOSS_LABELS = {
  cut: 'link cut',
  loss: 'packet loss',
  down: 'node down',
  off: 'no power',
  'old-connection': 'connection broken',
} as const;

/** A short label for the cause of a message loss, such as `link cut (command 2)`. */
export function formatLossReason(
  { trace, hidesNumbers }: Pick<TraceContext, 'trace' | 'hidesNumbers'>,
  row: number,
): string {
  const { why, command } = trace.loss(row);
  return command === 0 || hidesNumbers === true ? LOSS_LABELS[why] : `${LOSS_LABELS[why]} (command ${command})`;
}
