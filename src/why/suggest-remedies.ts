import { unreachable } from '../core/unreachable.ts';
import { findPurgingCommand } from './causes/stale-and-lost-writes.ts';
import type { BlamedFault, ExplanationBuilder } from './explanation-builder.ts';
import type { OperationToExplain, Prevention, Remedy } from './types.ts';

/**
 * Limits the suggested fixes, because the caller verifies each one by running it on a copy of the
 * session.
 */
const MAX_REMEDY_CANDIDATES = 12;

/**
 * Lists candidate remedies, most informative first: retrying, repairing the blamed faults, the
 * system's alternatives (such as another node), and waiting. The caller must verify each one.
 */
export function suggestRemedies(builder: ExplanationBuilder, input: OperationToExplain): readonly Remedy[] {
  const { transaction } = input;
  const retry = transaction !== undefined && transaction.rollback === undefined ? transaction.text : input.text.replace(/\s*&\s*$/, '');
  const stale = input.missedWrite !== undefined;
  const repairs = repairCommandsFor(builder);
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
  if (stale) for (const repair of input.repairCommands ?? []) result.push({ steps: [repair], command: retry });
  for (const { command, caveat } of input.alternatives) result.push({ steps: [], command, ...(caveat === undefined ? {} : { caveat }) });
  result.push({ steps: ['settle'], command: retry });
  // A write that was lost or overruled can only be restored by repeating it.
  const lost = input.missedWrite?.op;
  if (lost !== undefined) result.push({ steps: [builder.context.commandText(lost)], command: retry, lastResort: true });
  const { retryCaveat } = input;
  const withCaveats = retryCaveat === undefined ? result : result.map((remedy) => ({ ...remedy, caveat: retryCaveat }));
  return withCaveats.slice(0, MAX_REMEDY_CANDIDATES);
}

/**
 * Lists repairs that might have prevented the outcome if made before the operation, before the
 * write it missed, or before that write was purged.
 */
export function suggestPreventions(builder: ExplanationBuilder, input: OperationToExplain): readonly Prevention[] {
  const repairs = repairCommandsFor(builder);
  const repairSets = [...repairs.slice(0, 2).map((repair) => [repair]), ...(repairs.length > 1 ? [repairs.slice(0, 4)] : [])];
  const result: Prevention[] = [];
  // If the missed write was a delete whose tombstone was purged, suggest repairing before the
  // purge, so that the tombstone reaches every replica.
  if (input.missedWrite !== undefined && findPurgingCommand(builder, input, input.missedWrite.op) > 0)
    for (const repair of input.repairCommands ?? [])
      result.push({ steps: [...repairs, 'settle', repair], when: 'after', op: input.missedWrite.op });
  if (repairs.length > 0 && input.missedWrite !== undefined) {
    const { op, observedOp = op } = input.missedWrite;
    // A fault cannot be repaired before it was injected.
    for (const write of new Set([Math.min(op, observedOp), op]))
      if (builder.blamed.some(({ command }) => command < write))
        for (const steps of repairSets) result.push({ steps, when: 'before', op: write });
  }
  for (const steps of repairSets) result.push({ steps, when: 'before', op: input.op });
  return result.slice(0, 6);
}

function repairCommandsFor(builder: ExplanationBuilder): readonly string[] {
  return [...new Set(builder.blamed.flatMap((blamed) => repairCommandFor(builder, blamed) ?? []))];
}

/** The command that removes a blamed fault. */
function repairCommandFor(builder: ExplanationBuilder, { why, nodes }: BlamedFault): string | undefined {
  const names = nodes.map((node) => builder.name(node));
  switch (why) {
    case 'cut':
    case 'loss':
    case 'delay':
      return 'heal';
    case 'down':
    case 'off':
    case 'old-connection':
      return nodes.some((node) => builder.isClient(node)) ? undefined : 'restart';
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
