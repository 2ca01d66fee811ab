import { linearizable } from '../../checkers/linearizable.ts';
import { isProblem } from '../../core/problem.ts';
import { escapeForTerminal } from '../../core/text.ts';
import { type Operation, withCondition } from '../../history/operation.ts';
import { formatEdnHistory, formatJsonHistory } from '../../history/serialize.ts';
import { ArgumentReader } from '../../lang/argument-reader.ts';
import type { Command, CommandContext } from '../../session/command.ts';
import { faultIntervalsOf } from '../../session/fault-intervals.ts';
import { operationHistoryOf, SYSTEM_CLIENT } from '../../session/history-operations.ts';
import type { SessionState } from '../../session/state.ts';
import type { Block } from '../../view/block.ts';
import { type PictureSymbol, symbolTable } from '../../view/cluster/symbols.ts';
import { figureBlock } from '../../view/diagram/figure.ts';
import { drawTimeline, type OperationInterval } from '../../view/diagram/timeline.ts';
import { rejectExtraArguments } from '../arguments.ts';
import {
  checkSessionHistory,
  effectiveModel,
  type SessionVerdict,
  toCheckableHistory,
  toCommandNumbers,
  validateModelApplies,
  withEmptySets,
} from '../check/session-history.ts';
import { formatOperationLabel, formatOperationResult } from './operation-labels.ts';

// The `history` command, and the timeline that `check` draws for a counterexample. Each client operation is a bar,
// such as `3 you  ├──┤ W x=1 ✓ ok`. This file supplies the data, and src/view/diagram/timeline.ts draws it.

type ExportFormat = '--json' | '--edn';

const TIMELINE_SYMBOLS: readonly PictureSymbol[] = [
  {
    symbol: '7 ana@c',
    meaning: 'command 7, from the client ana; the node is named if the client used one other than its own',
  },
  { symbol: 'you', meaning: 'the client of the commands that name none' },
  {
    symbol: 'you#2',
    meaning:
      'the same client while an earlier operation is pending or has an unknown outcome, so that the two may overlap',
  },
  { symbol: 'W x=1', meaning: 'a write of 1 to the key x' },
  { symbol: 'R x', meaning: 'a read of x; the value follows the outcome' },
  { symbol: 'C x 1→2', meaning: 'a compare-and-set of x from 1 to 2' },
  { symbol: 'D x', meaning: 'a delete of x' },
  { symbol: '├──┤', meaning: 'an operation, from its call to its reply' },
  { symbol: '├─╌╌▶', meaning: 'no reply, or an unknown outcome: solid while the client waited' },
  { symbol: '░░░', meaning: 'how long a fault lasted' },
];

/**
 * Draws operations, their results and faults on a timeline. If the history is not linearizable,
 * marks the violating operation.
 */
export const historyCommand: Command<ExportFormat | undefined> = {
  verb: 'history',
  usage: ['history', 'history --json', 'history --edn'],
  help: 'show client operations and faults on a timeline, or print the history as JSON or EDN for `cap-tutor check` and other checkers',
  extraHelp: () => [symbolTable('Symbols on the timeline', TIMELINE_SYMBOLS)],
  example: 'history',
  group: 'look',
  changes: 'view',
  parse: (statement) => {
    const reader = new ArgumentReader(statement, 'history --json');
    const format = reader.keyword('--json', '--edn');
    return rejectExtraArguments(reader) ?? format;
  },
  *run(context, format) {
    const operations = operationHistoryOf(context.state);
    if (format !== undefined) {
      const saved = withEmptySets(context.state, operations);
      const lines =
        format === '--json' ? formatJsonHistory(saved, (node) => context.state.name(node)) : formatEdnHistory(saved);
      return { blocks: [{ kind: 'verbatim', lines: lines.map(escapeForTerminal) }] };
    }

    const violation = yield* findRealTimeViolation(context.state);
    const markOf = ({ id }: Operation): string | undefined =>
      id === violation?.op ? `violates ${violation.model}` : undefined;
    return { blocks: [renderTimeline(context, operations, markOf)] };
  },
};

/**
 * Checks linearizability or, for transactions, strict serializability. `op` completes the violation.
 */
function* findRealTimeViolation(state: SessionState): Generator<void, { op: number; model: string } | undefined> {
  const history = toCheckableHistory(state);
  if (isProblem(history)) return undefined;
  const requested = effectiveModel({ model: linearizable }, history);
  if (validateModelApplies(requested, history) !== undefined) return undefined;
  const op = findCompletingOperation(yield* checkSessionHistory(requested, history))?.id;
  return op === undefined ? undefined : { op, model: requested.model.name };
}

/** The last operation of a counterexample. For transactions, which overlap, that is the one that committed last. */
function findCompletingOperation({ operations, witness = [] }: SessionVerdict): Operation | undefined {
  const shown = witness.flatMap((row) => operations[row] ?? []);
  if (!shown.some(({ effect }) => effect === 'txn')) return shown.at(-1);
  const committed = shown.filter(({ status }) => status === 'ok');
  return committed.sort((a, b) => a.returnRank - b.returnRank).at(-1);
}

/**
 * Draws the operations of a counterexample with the faults, marking the operations that fit no
 * valid order or, if the checker names none, the last one.
 */
export function renderCounterexample(context: CommandContext, verdict: SessionVerdict): Block {
  const { operations, requested, witness = [], unplaced = [] } = verdict;
  const shown = witness.flatMap((row) => operations[row] ?? []);
  const marked = toCommandNumbers(unplaced, operations);
  const last = findCompletingOperation(verdict);
  const isMarked = ({ id }: Operation): boolean => (marked.length > 0 ? marked.includes(id) : id === last?.id);
  return renderTimeline(context, shown, (op) => (isMarked(op) ? `violates ${requested.model.name}` : undefined));
}

/** `markOf` gives the text with which an operation is marked, if it is. */
function renderTimeline(
  { state, session }: CommandContext,
  operations: readonly Operation[],
  markOf: (op: Operation) => string | undefined,
): Block {
  // If a client ever used another node than the one that it is connected to, all its operations name their nodes.
  const roamingClients = new Set(
    operations
      .filter(({ client, node }) => client === SYSTEM_CLIENT || node !== state.client(client).home)
      .map(({ client }) => client),
  );
  const data = {
    operations: operations.map((op) => toInterval(state, op, markOf(op), roamingClients.has(op.client))),
    faults: faultIntervalsOf(session),
    nowUs: state.world.nowUs,
  };
  return figureBlock({ kind: 'timeline', data }, (width) => drawTimeline(data, width));
}

function toInterval(
  state: SessionState,
  op: Operation,
  mark: string | undefined,
  showsNode: boolean,
): OperationInterval {
  const row = state.results.get(op.id);
  // An operation without a definite outcome never returns in the history, but its client waited only for so long.
  const waitedUntilUs = state.open.has(op.id) ? state.world.nowUs : row && row.atUs + row.tookUs;
  return {
    n: op.id,
    client: showsNode ? `${op.process}@${state.name(op.node)}` : op.process,
    label: formatOperationLabel(withCondition(op), true),
    callUs: op.callUs,
    returnUs: op.returnUs,
    ...(Number.isFinite(op.returnUs) || waitedUntilUs === undefined ? {} : { waitedUntilUs }),
    status: op.status,
    result: formatOperationResult({ ...op, value: op.siblingSets ?? op.value }),
    ...(row?.stale === true ? { stale: true } : {}),
    ...(mark === undefined ? {} : { mark }),
  };
}
