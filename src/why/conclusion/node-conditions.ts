import type { MachineId } from '../../core/ids.ts';
import { unreachable } from '../../core/unreachable.ts';
import { isReplaced, titleOf } from '../facts/leaders.ts';
import type { NodeCondition } from '../facts/node-conditions.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { Claim } from '../text/claim.ts';
import type { Clause } from '../text/clause.ts';
import { clause, condenseClauses } from '../text/clause.ts';

const MAX_CONDITIONS = 2;

export function describeConditions(run: IndexedRun, conditions: readonly NodeCondition[]): readonly Clause[] {
  return condenseClauses(conditions.map((condition) => describeCondition(run, condition))).slice(-MAX_CONDITIONS);
}

function describeCondition(run: IndexedRun, condition: NodeCondition): Clause {
  const { node, row } = condition;
  const title = run.context.facts.leaderTitle;
  const claimLeader = (leader: MachineId): Claim => ({ kind: 'leaders', nodes: [leader], atUs: run.timeUs(row) });
  switch (condition.kind) {
    case 'follows': {
      const { source, leader, isConnected } = condition;
      // If a third node has been promoted, calling one of these two "old" would suggest that the other is current.
      const role = isReplaced(run, source, row) && isReplaced(run, leader, row) ? '' : 'the {title}, ';
      const follows = `{node:each} followed {source:node} rather than ${role}{leader:node}`;
      const template =
        isConnected || run.faults.on(source, ['down', 'off'], row) !== undefined
          ? follows
          : `${follows}, and had no connection to {source:node}`;
      const claims = run.faults.on(leader, ['down', 'off'], row) === undefined ? [claimLeader(leader)] : [];
      return clause(template, { node, source, leader, title: titleOf(run, leader, row) }, ...claims);
    }
    case 'old leader':
      return clause('{node:node} was the old {title}, and did not follow {leader:node}', {
        node,
        title,
        leader: condition.leader,
      });
    case 'new leader':
      return clause('{node:node} had become {title} itself, and no longer followed {leader:node}', {
        node,
        title,
        leader: condition.leader,
      });
    case 'unaware': {
      const { peers, faults, isElecting } = condition;
      const commands = [...new Set(faults.map(({ command }) => command))];
      const remaining = isElecting
        ? 'no node had become {title} yet'
        : '{node:node} had not yet detected that {peers:nodes} {peers?was|were} back';
      return clause(`{commands:command} {commands?was|were} over, but ${remaining}`, { commands, node, peers, title });
    }
    case 'not rejoined': {
      const { leader, ended } = condition;
      const template =
        ended === undefined
          ? '{node:each} {node?was|were} not connected to the {title}, {leader:node}'
          : '{command:command} was over, but {node:each} had not yet rejoined the {title}, {leader:node}';
      const { retryUs } = run.context.facts.leadership.upstreamAt(node, row) ?? {};
      const retry =
        ended === undefined || retryUs === undefined
          ? ''
          : ': {node?it waits|they wait} {retryUs:time} between attempts';
      const facts = {
        node,
        leader,
        title: titleOf(run, leader, row),
        command: ended?.command ?? 0,
        retryUs: retryUs ?? 0,
      };
      return clause(template + retry, facts, claimLeader(leader));
    }
    case 'majority': {
      const { side, replicas, faults, elected } = condition;
      const commands = [...new Set(faults.map(({ command }) => command))];
      const scope = replicas.length < (run.context.serverCount ?? 0) ? ' of the replicas ({replicas:nodes})' : '';
      const election = elected === undefined ? '' : ', and had elected {elected:node}';
      const facts = { commands, side, replicas, elected: elected ?? node };
      return clause(`despite {commands:command}, {side:nodes} still formed a majority${scope}${election}`, facts);
    }
    case 'bypassed': {
      const commands = [...new Set(condition.faults.map(({ command }) => command))];
      const template =
        'despite {commands:command}, every replica could still reach the {title}, {node:node}, which sends them the writes';
      return clause(template, { commands, title: titleOf(run, node, row), node }, claimLeader(node));
    }
    case 'clock': {
      const { kind, command, amount = 0 } = condition.fault;
      const [fast, slow] =
        kind === 'skew' ? ['was ahead', 'was behind'] : ['and its timers ran fast', 'and its timers ran slow'];
      return clause('the clock on {node:each} {error} because of {command:command}', {
        node,
        command,
        error: amount > 0 ? fast : slow,
      });
    }
    default:
      return unreachable(condition);
  }
}
