import type { MachineId, OpId } from '../core/ids.ts';
import { clipInput, formatCount } from '../core/text.ts';
import { formatDuration } from '../core/units.ts';
import { TRACE_AWAITS, TRACE_HEARTBEAT, TRACE_INVOKED } from '../sim/trace.ts';
import { displayValue } from '../view/operation-result.ts';
import type { ClusterOverview, ResultRecord } from '../view/view-model.ts';
import { fillTemplate, formatNameList, type TraceContext, type TraceIndex } from '../why/index.ts';
import { type Sentence, sentenceFrom } from './sentence.ts';

// Captions about a client's request and its result.

const MAX_QUOTE_LENGTH = 80;

export function describeRequest({ trace, commandText }: TraceContext, index: TraceIndex, op: OpId): Sentence {
  const invoked = index.lastRowOfKind(op, TRACE_INVOKED);
  const receivers = new Set(index.effectsOf(invoked).flatMap((row) => (index.isMessage(row) ? [trace.peer[row] as MachineId] : [])));
  const [client, command] = [[trace.machine[invoked] as MachineId], `\`${withoutClient(commandText(op))}\``];
  return receivers.size === 0 ? [client, ` started ${command}`] : [client, ` sent ${command} to `, [...receivers]];
}

const withoutClient = (text: string): string => clipInput(text.replace(/^[\w@-]+: | ?&$/g, ''), MAX_QUOTE_LENGTH);

/** `namesCommand` is false for the command that is being played. */
export function describeResult(client: MachineId, row: ResultRecord, namesCommand: boolean): Sentence {
  const after = ` after ${formatDuration(row.tookUs)}`;
  const subject = namesCommand ? ` for \`${withoutClient(row.command)}\`` : '';
  const error = row.error === undefined ? '' : ` "${clipInput(row.error, MAX_QUOTE_LENGTH)}"`;
  if (row.outcome === 'fail') return [[client], ` received the error${error}${subject}${after}`];
  if (row.outcome !== 'ok') {
    const isRead = row.kind === 'read' || row.kind === 'get';
    return [[client], ` got no result${subject}${after}, only the error${error}${isRead ? '' : ', so the outcome is unknown'}`];
  }
  if (row.table !== undefined) return [[client], ` received ${formatCount(row.table.length, 'row')}${subject}${after}`];
  if (row.answered === undefined || row.value === undefined) return [[client], ` received the acknowledgement${subject}${after}`];
  const value = row.value === null ? 'an empty result' : `the value ${displayValue(row.value)}`;
  const latest = row.latest === undefined || row.latest === null ? 'a deletion' : `a write of ${displayValue(row.latest)}`;
  return [
    [client],
    ` received ${value}${subject}${after}${row.stale === true ? `, which is stale: ${latest} had already been acknowledged` : ''}`,
  ];
}

/** Says who was still waiting for whom, if the operation's last wait did not end. */
export function describeUnmetWait({ trace }: TraceContext, index: TraceIndex, op: OpId, verb: string): readonly Sentence[] {
  const row = index.lastRowOfKind(op, TRACE_AWAITS);
  if (row === 0) return [];
  const { need, of, have, what, facts = {} } = trace.need(row);
  const missing = of.filter((node) => !have.includes(node));
  if (have.length >= need || missing.length === 0) return [];
  return [
    sentenceFrom((names) => {
      const self = trace.machine[row] as MachineId;
      const awaited = fillTemplate(what, facts, (node) => (node === self ? 'itself' : names(node))).replace(/ on itself$/, '');
      const waiting = `${names(self)} ${verb} for ${awaited}`;
      if (of.length === 1) return waiting;
      const list = formatNameList(missing.filter((node) => node !== self).map(names));
      return list === ''
        ? waiting
        : `${waiting}: it needed ${need - have.length < missing.length ? `${need - have.length} more of ${list}` : list}`;
    }),
  ];
}

/** Names the nodes that an operation's messages have not reached by the end of the trace. */
export function describeUndelivered({ trace }: TraceContext, index: TraceIndex, op: OpId, { nodes }: ClusterOverview): readonly Sentence[] {
  const pending = index
    .rowsOfOperation(op)
    .filter((row) => index.isBetweenMachines(row) && trace.kind[row] !== TRACE_HEARTBEAT && index.deliveryOf(row) === 0);
  const receivers = [...new Set(pending.map((row) => trace.peer[row] as MachineId))];
  const inCondition = (condition: string): readonly MachineId[] => receivers.filter((node) => nodes[node]?.condition === condition);
  const [paused, running] = [inCondition('paused'), inCondition('up')];
  return [
    ...(paused.length === 0 ? [] : [[paused, ' did not handle any message during the pause']]),
    ...(running.length === 0 ? [] : [['a message about this request was still on its way to ', running]]),
  ];
}
