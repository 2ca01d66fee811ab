import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { ArgumentReader } from '../../lang/argument-reader.ts';
import type { Statement } from '../../lang/statement.ts';
import type { Command, CommandContext, CommandResult, TimelineEntry } from '../../session/command.ts';
import { rejectExtraArguments } from '../arguments.ts';
import { parseCommands } from './edit-statement.ts';
import { explainTimelineEntry } from './explain-entry.ts';

interface WhyArgs {
  /** The number of the command to explain. Defaults to the most recent one. */
  readonly n: number | undefined;
  /** Whether to include the full tree of causes. */
  readonly more: boolean;
}

function parseArgs(statement: Statement): WhyArgs | Problem {
  const reader = new ArgumentReader(statement, 'why 3');
  const early = reader.keyword('more') !== undefined;
  const n = reader.remaining === 0 ? undefined : reader.integer('a command number', 1, 1_000_000_000);
  if (isProblem(n)) return n;
  const more = early || reader.keyword('more') !== undefined;
  return rejectExtraArguments(reader) ?? { n, more };
}

/** `why more` stays on the command that the last `why` named, for as long as the cluster is only looked at. */
function resolveCommandNumber({ session, n: current }: CommandContext, { n, more }: WhyArgs): number | undefined {
  if (n !== undefined || !more) return n;
  for (let earlier = current - 1; earlier > (session.head?.n ?? 0); earlier--) {
    const [statement] = parseCommands(session, session.commandTexts.get(earlier) ?? '');
    const args = statement?.verb === whyCommand.verb ? parseArgs(statement) : undefined;
    if (args === undefined || isProblem(args) || (args.more && args.n === undefined)) continue;
    return session.path().find((entry) => entry.n === args.n)?.n;
  }
  return undefined;
}

/**
 * Defaults to the last command, unless a background operation finished during it; then that
 * operation is explained. Of several, the last that did not succeed is preferred.
 */
function findEntryToExplain(context: CommandContext, n: number | undefined): TimelineEntry | Problem {
  const { session, state } = context;
  const path = session.path();
  if (n === undefined) {
    const { head } = session;
    if (head === undefined || path.length === 0)
      return new Problem('nothing has happened yet', 'run a read, a write, a fault or a wait, and why explains it');
    if (state.lastResult?.n === head.n) return head;
    const finished = state.lateResults.during === head.n ? state.lateResults.rows : [];
    const row = finished.findLast(({ outcome }) => outcome !== 'ok') ?? finished.at(-1);
    return path.find((entry) => entry.n === row?.n) ?? head;
  }
  const found = path.find((entry) => entry.n === n);
  if (found !== undefined) return found;
  const commandText = session.commandTexts.get(n);
  const label = (entry: TimelineEntry): string => `${entry.n} (\`${clipInput(entry.statement.text)}\`)`;
  const remedy =
    path.length === 0
      ? 'run a command first'
      : `recent commands that can be explained: ${path.slice(-8).map(label).join(', ')}`;
  return new Problem(
    commandText === undefined
      ? `there is no command ${n}`
      : `\`${commandText}\` (command ${n}) did not affect the current cluster`,
    remedy,
    context.statement.place,
  );
}

export const whyCommand: Command<WhyArgs> = {
  verb: 'why',
  usage: ['why', 'why 3', 'why more'],
  help: 'explain the result of the last command, or of a numbered one, and what would change it; `why more` adds the full tree of causes, and the history of a value',
  example: 'why',
  group: 'look',
  changes: 'view',
  parse: parseArgs,
  *run(context, args): Generator<void, CommandResult | Problem> {
    const entry = findEntryToExplain(context, resolveCommandNumber(context, args));
    return isProblem(entry) ? entry : yield* explainTimelineEntry(context, entry, args.more);
  },
};
