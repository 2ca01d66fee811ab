import type { MachineId } from '../../core/ids.ts';
import { unreachable } from '../../core/unreachable.ts';
import type { Fault } from '../facts/fault-timeline.ts';
import { isReplaced, titleOf } from '../facts/leaders.ts';
import type { NodeCondition } from '../facts/node-conditions.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { Claim } from '../text/claim.ts';
import type { Clause } from '../text/clause.ts';
import { clause, condenseClauses } from '../text/clause.ts';

// Words the conditions that facts/node-conditions.ts defines and finds: states of a running node that can decide a
// result, such as following the wrong leader. `{title}` is the system's word for its leader, such as "primary".

const MAX_CONDITIONS = 2;

type Condition<Kind extends NodeCondition['kind']> = Extract<NodeCondition, { readonly kind: Kind }>;

export function describeConditions(run: IndexedRun, conditions: readonly NodeCondition[]): readonly Clause[] {
  return condenseClauses(conditions.map((condition) => describeCondition(run, condition))).slice(-MAX_CONDITIONS);
}

function describeCondition(run: IndexedRun, condition: NodeCondition): Clause {
  const { node } = condition;
  const title = run.context.facts.leaderTitle;
  switch (condition.kind) {
    case 'follows':
      return describeWrongSource(run, condition);
    case 'old leader': {
      const template = '{node:node} was the old {title}, and did not follow {leader:node}';
      return clause(template, { node, title, leader: condition.leader });
    }
    case 'new leader': {
      const template = '{node:node} had become {title} itself, and no longer followed {leader:node}';
      return clause(template, { node, title, leader: condition.leader });
    }
    case 'unaware':
      return describeUnaware(condition, title);
    case 'not rejoined':
      return describeNotRejoined(run, condition);
    case 'majority':
      return describeMajority(run, condition);
    case 'bypassed':
      return describeBypassedCuts(run, condition);
    case 'clock':
      return describeWrongClock(condition);
    default:
      return unreachable(condition);
  }
}

/** "c followed a rather than the primary, b". */
function describeWrongSource(run: IndexedRun, condition: Condition<'follows'>): Clause {
  const { node, row, source, leader, isConnected } = condition;
  const isDown = (other: MachineId): boolean => run.faults.on(other, ['down', 'off'], row) !== undefined;
  // If a third node has been promoted, calling one of these two "old" would suggest that the other is current.
  const role = isReplaced(run, source, row) && isReplaced(run, leader, row) ? '' : 'the {title}, ';
  const disconnection = isConnected || isDown(source) ? '' : ', and had no connection to {source:node}';
  const template = `{node:each} followed {source:node} rather than ${role}{leader:node}${disconnection}`;
  const claims = isDown(leader) ? [] : [claimLeader(run, leader, row)];
  return clause(template, { node, source, leader, title: titleOf(run, leader, row) }, ...claims);
}

/** "`partition a` was over, but a had not yet detected that b and c were back". */
function describeUnaware({ node, peers, faults, isElecting }: Condition<'unaware'>, title: string): Clause {
  const remaining = isElecting
    ? 'no node had become {title} yet'
    : '{node:node} had not yet detected that {peers:nodes} {peers?was|were} back';
  const facts = { commands: commandsOf(faults), node, peers, title };
  return clause(`{commands:command} {commands?was|were} over, but ${remaining}`, facts);
}

/** "`partition c` was over, but c had not yet rejoined the primary, a: it waits 5 s between attempts". */
function describeNotRejoined(run: IndexedRun, { node, row, leader, ended }: Condition<'not rejoined'>): Clause {
  const retryUs = run.context.facts.leadership.upstreamAt(node, row)?.retryUs;
  // A fact that is absent becomes 0, and the chosen template does not print it.
  const facts = { node, leader, title: titleOf(run, leader, row), command: ended?.command ?? 0, retryUs: retryUs ?? 0 };
  const claim = claimLeader(run, leader, row);
  if (ended === undefined)
    return clause('{node:each} {node?was|were} not connected to the {title}, {leader:node}', facts, claim);

  const template = '{command:command} was over, but {node:each} had not yet rejoined the {title}, {leader:node}';
  const retry = retryUs === undefined ? '' : ': {node?it waits|they wait} {retryUs:time} between attempts';
  return clause(template + retry, facts, claim);
}

/** "despite `partition a`, b and c still formed a majority, and had elected b". */
function describeMajority(run: IndexedRun, { node, side, replicas, faults, elected }: Condition<'majority'>): Clause {
  const hasOtherNodes = replicas.length < (run.context.serverCount ?? 0);
  const scope = hasOtherNodes ? ' of the replicas ({replicas:nodes})' : '';
  const election = elected === undefined ? '' : ', and had elected {elected:node}';
  const facts = { commands: commandsOf(faults), side, replicas, elected: elected ?? node };
  return clause(`despite {commands:command}, {side:nodes} still formed a majority${scope}${election}`, facts);
}

function describeBypassedCuts(run: IndexedRun, { node, row, faults }: Condition<'bypassed'>): Clause {
  const template =
    'despite {commands:command}, every replica could still reach the {title}, {node:node}, which sends them the writes';
  const facts = { commands: commandsOf(faults), title: titleOf(run, node, row), node };
  return clause(template, facts, claimLeader(run, node, row));
}

/** "the clock on b was ahead because of `skew b +60s`". */
function describeWrongClock({ node, fault: { kind, command, amount = 0 } }: Condition<'clock'>): Clause {
  const [fast, slow] =
    kind === 'skew' ? ['was ahead', 'was behind'] : ['and its timers ran fast', 'and its timers ran slow'];
  const error = amount > 0 ? fast : slow;
  return clause('the clock on {node:each} {error} because of {command:command}', { node, command, error });
}

function claimLeader(run: IndexedRun, leader: MachineId, row: number): Claim {
  return { kind: 'leaders', nodes: [leader], atUs: run.timeUs(row) };
}

function commandsOf(faults: readonly Fault[]): readonly number[] {
  return [...new Set(faults.map(({ command }) => command))];
}
