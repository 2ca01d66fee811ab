import { formatCount, formatValueOrNone } from '../../core/text.ts';
import { describeRaftMessage as describeLog } from '../raft/message-labels.ts';
import type { EtcdMessage } from './types.ts';

/** A short label for diagrams and logs. */
export function describeEtcdMessage(m: EtcdMessage): string {
  switch (m.kind) {
    case 'put':
      return `put ${m.key} ${m.value}`;
    case 'grant':
      return 'LeaseGrant';
    case 'delete':
      return `delete ${m.key}`;
    case 'cas':
      return `cas ${m.key} ${formatValueOrNone(m.expected)} ${formatValueOrNone(m.value)}`;
    case 'txn':
      return `${m.value === null ? 'delete' : 'put'} ${m.key} if unchanged`;
    case 'watch':
      return `watch from ${m.after + 1}`;
    case 'add-member':
      return 'MemberAdd';
    case 'remove-member':
      return 'MemberRemove';
    case 'member-removed':
      return 'member removed';
    case 'stream-opened':
      return 'connect';
    case 'commit-ready':
      return `apply ${m.commit}`;
    case 'range':
      return `get ${m.key}`;
    case 'written':
      return m.succeeded ? 'ok' : 'FAILURE';
    case 'differs':
      return 'compare failed';
    case 'listed':
      return formatCount(m.items.length, 'key');
    case 'changes':
      return m.items.length === 1 ? `${m.items[0]?.[0]} changed` : `${m.items.length} changes`;
    case 'found':
      return m.value === null ? 'no value' : m.value;
    case 'error':
      return m.text;
    case 'ping':
    case 'pong':
      return m.kind;
    // Label these messages with the RPC names from the Raft paper, which do not apply to the other
    // systems that reuse this Raft code.
    case 'append':
      return m.entries.length === 0 ? describeLog(m) : 'AppendEntries';
    case 'ask-vote':
      return `${m.pre ? 'PreVote' : 'RequestVote'} ${m.term}`;
    case 'install':
      return `InstallSnapshot ${m.snapshot.index}`;
    default:
      return describeLog(m);
  }
}
