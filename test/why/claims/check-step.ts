import type { MachineId } from '../../../src/core/ids.ts';
import { clausesOfStep } from '../../../src/play/index.ts';
import type { Session } from '../../../src/session/session.ts';
import type { SessionState } from '../../../src/session/state.ts';
import { TRACE_FINISHED, TRACE_LOST, TRACE_SENT } from '../../../src/sim/trace.ts';
import type { Play } from '../../../src/view/view-model.ts';
import { type Clause, commandsCitedBy, nodesIn } from '../../../src/why/text/clause.ts';
import { executeVerbatim } from '../../harness/session-scripts.ts';
import { elementsOf, inspectNode } from './observed-copies.ts';
import { type Replay, replayOf } from './replay.ts';

/**
 * Checks what the steps of `play` say against a separate replay. The wording of a sentence selects
 * its checks. The evidence is messages, outcomes and `inspect`, and never a recorded rule.
 */

interface Statement extends Clause {
  readonly replay: Replay;
  /** The start of the play. A step may merge events from then until its own time, `atUs`. */
  readonly fromUs: number;
  readonly atUs: number;
}

/** Returns undefined if there is no evidence either way. */
type Check = (statement: Statement) => boolean | undefined;

/** A message may wait for an ordinary flush before it leaves. */
const FLUSH_US = 10_000;
/** A message that is lost on arrival is told with its sending. */
const LONGEST_TRANSIT_US = 5_000_000;

const listOf = <T>(fact: unknown): readonly T[] => [fact ?? []].flat() as T[];

function messagesBetween(
  { replay, fromUs, atUs }: Statement,
  from: MachineId | undefined,
  to: MachineId,
): readonly number[] {
  const { trace } = replay;
  const isInTime = (us: number): boolean => us >= fromUs && us <= atUs + FLUSH_US;
  return replay.rows(
    (row) =>
      trace.kind(row) === TRACE_SENT &&
      trace.machine(row) === from &&
      trace.peer(row) === to &&
      isInTime(trace.atUs(row)),
  );
}

function holdsByThen({ replay, fromUs, atUs }: Statement, test: (state: SessionState) => boolean): boolean {
  return replay.statesAt(atUs).some(test) || replay.some(fromUs, atUs, test);
}

function checkStored(statement: Statement): boolean | undefined {
  const { facts, template } = statement;
  const items = listOf<string>(facts['items'] ?? facts['change']).flatMap((item) => {
    const [, key, value] = /^(\w+) = (\w+(?:, \w+)*)$/.exec(item) ?? [];
    return key === undefined ? [] : [{ key, value }];
  });
  const nodes = listOf<MachineId>(facts['node']);
  if (items.length === 0 || nodes.length === 0) return undefined;
  const entriesOn = (
    state: SessionState,
    node: MachineId,
  ): readonly { readonly key: string; readonly value: unknown }[] => {
    const { entries, hints = [] } = inspectNode(state, node);
    if (template.includes('not yet visible')) return entries.filter(({ hidden }) => hidden);
    return template.includes('} visible') ? entries.filter(({ hidden }) => !hidden) : [...entries, ...hints];
  };
  return nodes.every((node) =>
    items.every(({ key, value }) =>
      holdsByThen(statement, (state) =>
        entriesOn(state, node).some((entry) => entry.key === key && elementsOf(entry.value).join(', ') === value),
      ),
    ),
  );
}

function checkSent(statement: Statement): boolean | undefined {
  const [from, ...named] = nodesIn(statement);
  const receivers = named.filter((node) => node !== from);
  // The read that precedes a write goes to the same replicas.
  const isRead = (row: number): boolean => statement.replay.trace.messageKind(row) === 'fetch';
  const isMeant = (row: number): boolean => !(statement.template.includes('sent the write') && isRead(row));
  return receivers.length === 0
    ? undefined
    : receivers.every((to) => messagesBetween(statement, from, to).some(isMeant));
}

/** The cited fault dropped a message, and, unless it drops them at random, all that were sent along with it. */
function checkLost(statement: Statement): boolean {
  const { replay, facts, fromUs, atUs } = statement;
  const { trace } = replay;
  const from = (facts['from'] ?? facts['client']) as MachineId;
  const [command = 0] = commandsCitedBy(statement);
  const timeOf = (row: number): number => trace.atUs(row);
  const sentUs = (row: number): number => timeOf(trace.cause(row));
  return listOf<MachineId>(facts['to']).every((to) => {
    const ends = replay.rows((row) => trace.machine(row) === to && trace.peer(row) === from && timeOf(row) >= fromUs);
    const losses = ends.filter((row) => trace.kind(row) === TRACE_LOST && trace.loss(row).command === command);
    // TCP may retransmit a lost message after the play has ended.
    const receipts = ends.filter((row) => replay.isReceipt(row) && timeOf(row) <= atUs + FLUSH_US);
    const isUnambiguous = (loss: number): boolean =>
      trace.loss(loss).why === 'loss' || !receipts.some((row) => sentUs(row) === sentUs(loss));
    return losses.some((loss) => timeOf(loss) <= atUs + LONGEST_TRANSIT_US && isUnambiguous(loss));
  });
}

function checkResult({ replay, template, facts, atUs }: Statement): boolean {
  const { trace } = replay;
  const rows = replay.rows(
    (row) => trace.kind(row) === TRACE_FINISHED && trace.machine(row) === facts['client'] && trace.atUs(row) === atUs,
  );
  const [, value] = /^the value (\w+)$/.exec(String(facts['answer'])) ?? [];
  return rows.some((row) => {
    const outcome = trace.outcome(row);
    if (template.includes('outcome unknown')) return outcome.status === 'unknown';
    if (template.includes('the error')) return outcome.status !== 'ok';
    return outcome.status === 'ok' && (value === undefined || String(outcome.value) === value);
  });
}

/** On these systems, `inspect` reports the leader of another layer than the one that votes. */
const hasLayers = ({ replay }: Statement): boolean =>
  ['kafka', 'kubernetes', 'hbase'].includes(replay.session.state.system.name);

function checkLeader(statement: Statement): boolean | undefined {
  const { node, term } = statement.facts;
  return hasLayers(statement)
    ? undefined
    : holdsByThen(statement, (state) => inspectNode(state, node as MachineId).leaderTerm === term);
}

/** A refusal is news only while the candidate has not won. */
function checkVoteRefusal(statement: Statement): boolean | undefined {
  const candidate = statement.facts['candidate'] as MachineId;
  return hasLayers(statement)
    ? undefined
    : holdsByThen(statement, (state) => inspectNode(state, candidate).leaderTerm === undefined);
}

function checkPaused(statement: Statement): boolean {
  const [command] = commandsCitedBy(statement);
  return listOf<MachineId>(statement.facts['node']).every((node) =>
    holdsByThen(statement, ({ world }) => world.at(node)?.paused === true && world.at(node)?.pausedBy === command),
  );
}

const CHECKS = {
  stored: [
    /(stored|storing|applied|logged|wrote|made|received|replayed|copied|left with) \{(items|change):item\}/,
    checkStored,
  ],
  sent: [
    /:node\},? .*(sent (\{command:code\}|it|the write|the request again,)|forwarded the \w+|proposed it) to [^{]*\{\w+:nodes?\}/,
    checkSent,
  ],
  lost: [/message.* lost|could not connect/, checkLost],
  result: [/^\{client:node\} received/, checkResult],
  leader: [/(became the leader of|was elected primary for) term/, checkLeader],
  'vote refusal': [/(request from|voted against) \{candidate:node\}/, checkVoteRefusal],
  paused: [/paused by \{fault/, checkPaused],
} as const satisfies Record<string, readonly [RegExp, Check]>;

export type StatementKind = keyof typeof CHECKS;

export interface CheckedStatement {
  /** Ends with the `play` that made the statement. */
  readonly script: string;
  readonly caption: string;
  readonly kind: string;
  readonly isTrue: boolean | undefined;
}

/** Plays every command of a session. */
export function checkSteps(session: Session, script: string): readonly CheckedStatement[] {
  const replay = replayOf(session);
  const plays: readonly Play[] = session
    .path()
    .flatMap(({ n }) => executeVerbatim(session, `play ${n}`)[0]?.rows.at(-1)?.play ?? []);
  return plays.flatMap(({ n, before, steps }) =>
    steps
      .filter(({ isConclusion }) => !isConclusion)
      .flatMap((step) =>
        clausesOfStep(step).map((sentence) => ({ ...sentence, ...step, replay, fromUs: before.nowUs })),
      )
      .flatMap((statement) =>
        Object.entries(CHECKS)
          .filter(([, [wording]]) => wording.test(statement.template))
          .map(([kind, [, check]]) => ({
            script: `${script}; play ${n}`,
            caption: statement.caption,
            kind,
            isTrue: check(statement),
          })),
      ),
  );
}
