import { unreachable } from '../../core/unreachable.ts';
import { formatValue } from '../../lang/format.ts';
import type { SessionInternals, TimelineEntry } from '../../session/command.ts';
import type { SessionState } from '../../session/state.ts';
import type { Outcome } from '../../sim/process.ts';
import type { AlternativeCommand, OperationCall } from '../../systems/index.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import type { BlamedFault, Explanation, OperationToExplain, ReplayFindings } from '../../why/index.ts';
import { replicaValuesAt } from './replica-values.ts';

/** An operation and what `why` has found out about it. */
export interface ExplainedOperation extends Pick<OperationToExplain, 'outcome' | 'missedWrite' | 'writeLost'> {
  readonly entry: TimelineEntry;
  readonly call: OperationCall;
  /** Undefined while the operation is pending. */
  readonly row: ResultRecord | undefined;
  readonly explanation: Pick<Explanation, 'blamed' | 'purgedBy'>;
  readonly findings: ReplayFindings | undefined;
}

/**
 * Commands to run now: the preparatory `steps`, then `command`, which retries or replaces the
 * operation.
 */
export interface Remedy {
  readonly steps: readonly string[];
  readonly command: string;
  readonly caveat?: string;
  /** Suggest this remedy only if no other works. */
  readonly lastResort?: true;
}

/** Commands that would have prevented the outcome if run just before or after command `op`. */
export interface Prevention {
  readonly steps: readonly string[];
  readonly when: 'before' | 'after';
  readonly op: number;
}

/**
 * Limits the suggested fixes, because the caller verifies each one by running it on a copy of the
 * session.
 */
const MAX_REMEDY_CANDIDATES = 12;

/**
 * Lists candidate remedies, most informative first: retrying, repairing the blamed faults, the
 * system's alternatives (such as another node), and waiting. The caller must verify each one.
 */
export function suggestRemedies(session: SessionInternals, input: ExplainedOperation): readonly Remedy[] {
  const { state } = session;
  const { entry, call, outcome } = input;
  const transaction = failedTransactionOf(session, state, entry, outcome);
  const text = session.commandTexts.get(entry.n) ?? '';
  const retry = transaction !== undefined && transaction.rollback === undefined ? transaction.text : text.replace(/\s*&\s*$/, '');
  const alternatives =
    outcome === undefined || transaction !== undefined
      ? []
      : alternativesAt(
          session,
          call,
          state.system.alternatives?.(call, outcome, state.servers) ?? retriesAtOtherNodes(session, entry.n, outcome.node),
          entry,
        );
  const stale = input.missedWrite !== undefined;
  const repairs = repairCommandsFor(session.state, input.explanation.blamed);
  const withoutTimeout = retry.replace(/\s+timeout=\S+/, '');
  const result: Remedy[] = [];
  if (withoutTimeout !== retry) result.push({ steps: [], command: withoutTimeout });
  result.push({ steps: [], command: retry, caveat: 'it works now' });
  if (transaction?.rollback !== undefined) result.push({ steps: [transaction.rollback], command: transaction.text });
  // A repair can take time to have an effect (reconnection, catch-up, hint delivery), and a
  // single-replica read does not wait for it.
  for (const repair of repairs.slice(0, 2))
    result.push(...(stale ? [] : [{ steps: [repair], command: retry }]), { steps: [repair, 'settle'], command: retry });
  if (repairs.length > 1) result.push({ steps: [...repairs.slice(0, 4), 'settle'], command: retry });
  // Some stale replicas catch up only after an explicit repair.
  if (stale) for (const repair of session.state.system.repairCommands ?? []) result.push({ steps: [repair], command: retry });
  for (const { command, caveat } of alternatives) result.push({ steps: [], command, ...(caveat === undefined ? {} : { caveat }) });
  result.push({ steps: ['settle'], command: retry });
  // A write that was lost or overruled can only be restored by repeating it.
  const lost = input.missedWrite?.op;
  if (lost !== undefined) result.push({ steps: [session.commandTexts.get(lost) ?? ''], command: retry, lastResort: true });
  const retryCaveat = call.kind === 'add' && outcome?.status === 'unknown' ? `counts twice if command ${entry.n} took effect` : undefined;
  const withCaveats = retryCaveat === undefined ? result : result.map((remedy) => ({ ...remedy, caveat: retryCaveat }));
  return withCaveats.slice(0, MAX_REMEDY_CANDIDATES);
}

/**
 * Lists repairs that might have prevented the outcome if made before the operation, before the
 * write it missed, or before that write was purged.
 */
export function suggestPreventions(session: SessionInternals, input: ExplainedOperation): readonly Prevention[] {
  const repairs = repairCommandsFor(session.state, input.explanation.blamed);
  const repairSets = [...repairs.slice(0, 2).map((repair) => [repair]), ...(repairs.length > 1 ? [repairs.slice(0, 4)] : [])];
  const result: Prevention[] = [];
  // If the missed write was a delete whose tombstone was purged, suggest repairing before the
  // purge, so that the tombstone reaches every replica.
  if (input.missedWrite !== undefined && input.explanation.purgedBy !== undefined)
    for (const repair of session.state.system.repairCommands ?? [])
      result.push({ steps: [...repairs, 'settle', repair], when: 'after', op: input.missedWrite.op });
  if (repairs.length > 0 && input.missedWrite !== undefined) {
    const { op, observedOp = op } = input.missedWrite;
    // A fault cannot be repaired before it was injected.
    for (const write of new Set([Math.min(op, observedOp), op]))
      if (input.explanation.blamed.some(({ command }) => command < write))
        for (const steps of repairSets) result.push({ steps, when: 'before', op: write });
  }
  for (const steps of repairSets) result.push({ steps, when: 'before', op: input.entry.n });
  return result.slice(0, 6);
}

function repairCommandsFor(state: SessionState, blamed: readonly BlamedFault[]): readonly string[] {
  return [...new Set(blamed.flatMap((fault) => repairCommandFor(state, fault) ?? []))];
}

/** The command that removes a blamed fault. */
function repairCommandFor(state: SessionState, { why, nodes }: BlamedFault): string | undefined {
  const names = nodes.map((node) => state.name(node));
  switch (why) {
    case 'cut':
    case 'loss':
    case 'delay':
      return 'heal';
    case 'down':
    case 'off':
    case 'old-connection':
      return nodes.some((node) => node >= state.nodes.length) ? undefined : 'restart';
    case 'paused':
      return `resume ${names.join(' ')}`;
    case 'slow':
      return `slow ${names[0]} 0ms`;
    case 'slow disk':
      return `slow disk ${names[0]} 0ms`;
    case 'skew':
      return `skew ${names[0]} +0s`;
    case 'drift':
      return `drift ${names[0]} 1x`;
    case 'command':
      return undefined;
    default:
      return unreachable(why);
  }
}

/**
 * Rewrites a command to address another node, for example `read x@c` to `read x@a`. Quoted text is
 * unchanged.
 */
export function redirectToNode(text: string, node: string): string {
  const prefix = /^[^\s"]+:\s+/.exec(text)?.[0] ?? '';
  const pieces =
    text
      .slice(prefix.length)
      .replace(/\s*&\s*$/, '')
      .match(/"(?:[^"\\]|\\.)*"|[^"]+/g) ?? [];
  const at = pieces.findIndex((piece) => !piece.startsWith('"') && /@[A-Za-z]/.test(piece));
  if (at >= 0) {
    return prefix + pieces.map((piece, i) => (i === at ? piece.replace(/@[A-Za-z][A-Za-z0-9_./-]*/, `@${node}`) : piece)).join('');
  }
  const command = pieces.join('');
  const key = /^(\S+\s+[A-Za-z][A-Za-z0-9_./-]*)(\s|$)/.exec(command)?.[1];
  return prefix + (key === undefined ? `${command} @${node}` : `${key}@${node}${command.slice(key.length)}`);
}

/**
 * For an operation that failed inside a transaction, returns the transaction's commands from
 * `begin` as one line. A retry must repeat all of them.
 */
function failedTransactionOf(
  session: SessionInternals,
  state: SessionState,
  { n }: TimelineEntry,
  outcome: Outcome | undefined,
): { readonly text: string; readonly rollback?: string } | undefined {
  const role = (entry: TimelineEntry | undefined) =>
    state.system.operations.find(({ verb }) => verb === entry?.statement.verb)?.transaction;
  if (outcome?.status !== 'fail') return undefined;
  const client = state.results.get(n)?.client ?? state.currentClient;
  const clientEntries = session.path().filter((other) => other.n <= n && state.results.get(other.n)?.client === client);
  const since = clientEntries.slice(clientEntries.findLastIndex((entry) => role(entry)?.startsWith('begins')));
  const [begin] = since;
  if (begin === undefined || role(begin)?.startsWith('begins') !== true || since.slice(0, -1).some((entry) => role(entry) === 'ends'))
    return undefined;
  const text = since.map((entry) => session.commandTexts.get(entry.n) ?? '').join('; ');
  return session.state.client(client).txn === begin.n ? { text, rollback: `${client}: rollback` } : { text };
}

/**
 * Sends the alternatives to the same `@node` as the original operation. For a compare-and-set, also
 * suggests retrying with the current value.
 */
function alternativesAt(
  session: SessionInternals,
  call: OperationCall,
  alternatives: readonly AlternativeCommand[],
  { n, statement }: TimelineEntry,
): readonly AlternativeCommand[] {
  const { at } = statement;
  const targeted =
    at === undefined
      ? alternatives
      : alternatives.map((alternative) => ({ ...alternative, command: withDefaultNode(alternative.command, at.text) }));
  if (call.verb !== 'cas' || call.key === undefined) return targeted;
  const node = session.state.nodeId(session.state.results.get(n)?.node ?? '');
  const currentValue = replicaValuesAt(session, call.key, undefined).find((replica) => replica.node === node)?.value;
  if (typeof currentValue !== 'string') return targeted;
  const command = `cas ${call.key} ${formatValue(currentValue)} ${formatValue(call.value ?? '')}`;
  return [{ command: at === undefined ? command : withDefaultNode(command, at.text) }, ...targeted];
}

/** The same command, including its options, sent to each of the other nodes. */
function retriesAtOtherNodes(
  { state, commandTexts }: SessionInternals,
  n: number,
  queriedNode: number | undefined,
): readonly AlternativeCommand[] {
  return state.servers
    .filter((_, node) => node !== queriedNode)
    .map((name) => ({ command: redirectToNode(commandTexts.get(n) ?? '', name) }));
}

function withDefaultNode(command: string, node: string): string {
  return command.includes('@') ? command : redirectToNode(command, node);
}
