import { type MachineId, NO_MACHINE } from '../../core/ids.ts';
import { sortedByKey } from '../../core/order.ts';
import { nodeReference } from '../../core/references.ts';
import { ReplicatedLog } from '../../core/replicated-log.ts';
import { upstreamOf } from '../../protocols/log-shipping/types.ts';
import type { Machine } from '../../sim/entities.ts';
import type { Outcome } from '../../sim/process.ts';
import type { TracedReason } from '../../sim/trace.ts';
import { createDetectorEnv } from '../helpers.ts';
import type { ElectionState, KeyFilter, LeaderProbe, NodeState, ProbedReason } from '../system.ts';
import { oplogShipping, readRollbackFile, recoverMember } from './oplog.ts';
import { rules } from './rules.ts';
import { isPeerUp } from './topology.ts';
import {
  type MemberState,
  type MongoConfig,
  type MongoEnv,
  type MongoMessage,
  mongodTimers,
  type OplogOperation,
} from './types.ts';

const runningMember = (machine: Machine): MemberState | undefined =>
  machine.process('mongod').memory as MemberState | undefined;

/** Describes a member's `rs.status()` fields and documents, read from disk if it is down. */
export function inspect(
  machine: Machine,
  config: object,
  all: readonly Machine[],
  nowUs: number,
  filter: KeyFilter,
): NodeState {
  const disk = machine.process('mongod').disk as MongoEnv['disk'];
  const member = runningMember(machine) ?? oplogShipping.recoverState(disk, recoverMember);
  const { term, log, commit, source } = member;
  const role = runningMember(machine)?.role ?? 'down';
  const documents = sortedByKey([...filter(member.documents.map)].filter(([, value]) => value !== null));
  const rolledBack = readRollbackFile(disk).map(formatOplogOperation);

  const details: (readonly [string, string])[] = [
    ['role', role],
    ['term', String(term)],
    ['oplog entries', String(log.length)],
    ['majority commit point', commit === 0 ? 'unknown' : String(commit)],
  ];
  const env = createDetectorEnv(machine, 'mongod', config as MongoConfig, all, nowUs);
  const hasSource = source !== NO_MACHINE && isPeerUp(env, member, source);
  // A paused process does not notice that its peers fall silent.
  const watchesPeers = role !== 'down' && !machine.paused;
  if (watchesPeers && role === 'secondary') details.push(['sync source', hasSource ? nodeReference(source) : 'none']);
  const unreachable = watchesPeers ? all.filter(({ self }) => !isPeerUp(env, member, self)) : [];
  if (unreachable.length > 0)
    details.push(['not reachable/healthy', unreachable.map(({ self }) => nodeReference(self)).join(' ')]);
  for (const [key, value] of documents) details.push([`key ${key}`, String(value)]);
  if (rolledBack.length > 0) details.push(['rollback/…/removed.….bson', rolledBack.join(', ')]);

  return {
    role,
    ...(role === 'primary' ? { leaderTerm: term } : {}),
    stats: [
      ['term', String(term)],
      ['oplog', String(log.length), 'oplog entries'],
    ],
    entries: documents.map(([key, value]) => ({ key, value })),
    internals: { topic: 'term', lines: [`term ${term}`] },
    election: role === 'secondary' ? inspectElection(machine, member, config as MongoConfig, nowUs) : undefined,
    details,
    json: { role, term, last: log.length, commit, keys: Object.fromEntries(documents), rollback: rolledBack },
    logTopic: (config as MongoConfig).dataNodes.includes(machine.self) ? 'log' : undefined,
    log: (isDetailed) => snapshotLog(member, isDetailed),
  };
}

function inspectElection(
  machine: Machine,
  member: MemberState,
  { majority }: MongoConfig,
  nowUs: number,
): ElectionState {
  const { election, randomizedTimeoutUs: timeoutUs } = member;
  const timer = machine.process('mongod').timers.get(mongodTimers.electionTimeout, 0);
  return {
    timer: timer && { leftUs: Math.max(0, timer.at - nowUs), timeoutUs },
    // A candidate has voted for itself, even if it has not counted that vote yet.
    votes: election && { granted: Math.max(1, election.votes.length), needed: majority, isTrial: election.dryRun },
  };
}

function snapshotLog({ log, commit }: MemberState, isDetailed: boolean): ReplicatedLog {
  const note = commit === 0 ? 'majority commit point unknown' : `majority-committed up to entry ${commit}`;
  return ReplicatedLog.of(log, { labels: ['entry', 'term'], committed: commit, note }, ({ term, change }) => ({
    id: term,
    term,
    text: isDetailed || !('noop' in change) ? formatOplogOperation(change) : 'no-op',
  }));
}

export const leaderProbe: LeaderProbe = {
  leaderTerm(machine) {
    const member = runningMember(machine);
    return member?.role === 'primary' ? member.term : 0;
  },
  fingerprint(machine) {
    const member = runningMember(machine);
    if (member === undefined) return -1;
    const primaryBit = member.role === 'primary' ? 1 : 0;
    return member.term * 2 + primaryBit;
  },
  upstream: (machine) => (runningMember(machine)?.role === 'arbiter' ? undefined : upstreamOf(runningMember(machine))),
};

function formatOplogOperation(change: OplogOperation): string {
  if ('noop' in change) return `no-op: ${change.noop}`;
  return change.value === null ? `delete ${change.key}` : `${change.key}=${change.value}`;
}

/** Returns a short message label for diagrams and logs. */
export function describeMessage(message: MongoMessage): string {
  switch (message.kind) {
    case 'update':
    case 'find':
      return `${message.kind} ${message.key}`;
    case 'result':
      return describeOutcome(message.outcome);
    case 'vote?':
      return `replSetRequestVotes, ${message.dryRun ? 'dry run' : `term ${message.term}`}`;
    case 'vote':
      return message.dryRun ? 'vote, dry run' : `vote, term ${message.term}`;
    case 'follow':
      return `oplog after ${message.length}`;
    case 'entries':
      return `oplog to ${message.after + message.entries.length}`;
    case 'progress':
      return message.flushed < message.received ? `written ${message.received}` : `durable ${message.flushed}`;
    case 'committed':
      return `commit point ${message.commit.at}`;
    case 'logged':
      return 'journaled';
    case 'position':
      return 'replSetUpdatePosition';
    case 'stepUp':
      return 'replSetStepUp';
    case 'stepDown':
      return 'replSetStepDown';
    default:
      return message.kind;
  }
}

/** Shortens an error to its code name: `NotWritablePrimary (10107): not primary` to `NotWritablePrimary`. */
function describeOutcome({ error, value }: Outcome): string {
  if (error !== undefined) return error.replace(/ \(.*/, '');
  return value === undefined ? 'ok' : String(value ?? 'none');
}

/** Says why a secondary that refused a request has not replaced the primary. */
export function probeDecision(
  { rule, facts }: TracedReason,
  machines: readonly Machine[],
  config: MongoConfig,
): ProbedReason | undefined {
  if (rule !== rules.notPrimary) return undefined;
  const member = runningMember(machines[facts['node'] as MachineId] as Machine);
  if (member?.role !== 'secondary') return undefined;
  // The timeout is not the reason if it has already expired. A member that has stepped down on request since it
  // started is left out too, even after its freeze has ended.
  const wasFrozen = member.frozenUntilUs > 0;
  if (member.electionOverdue || wasFrozen) return undefined;

  const template = 'a secondary calls an election only after {limit:time} without a primary (electionTimeoutMillis)';
  return { template, facts: { limit: config.electionTimeoutUs }, explains: ['leader down'] };
}
