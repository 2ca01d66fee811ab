import { isProblem, Problem } from '../../core/problem.ts';
import { ArgumentReader, sourceSpanOf } from '../../lang/argument-reader.ts';
import { parseLine } from '../../lang/parse.ts';
import type { Statement, WordToken } from '../../lang/statement.ts';
import type { Command, CommandContext, CommandResult, TimelineEntry } from '../../session/command.ts';
import { formatUseCommand } from '../../session/script.ts';
import { buildUseCommand, type ComparedCluster, renderComparison, runComparison } from './run-comparison.ts';

// The `compare` command. Each word of `compare cassandra "etcd read=lease"` has the arguments of a `use`, and becomes a
// column of the output. This file chooses the clusters and the script, and run-comparison.ts runs them.

function parseArgs(statement: Statement): readonly WordToken[] | Problem {
  const reader = new ArgumentReader(statement, 'compare cassandra "etcd read=lease"');
  const words: WordToken[] = [];
  while (reader.remaining > 0) {
    const word = reader.word('a system');
    if (isProblem(word)) return word;
    words.push(word);
  }
  if (words.length === 0) return reader.word('a system') as Problem;

  const [option] = statement.options;
  if (option !== undefined)
    return new Problem(
      `compare has no option ${option.name.text}=`,
      'put a system and its settings in quotes: compare "etcd read=lease"',
      sourceSpanOf(option.name),
    );
  return reader.rejectNode() ?? reader.rejectBackground() ?? words;
}

/** The current cluster, which `baseline` starts, followed by those of the `words` that name a different one. */
function chooseClusters(
  { session, state, statement }: CommandContext,
  words: readonly WordToken[],
  baseline: string,
): readonly ComparedCluster[] | Problem {
  // Unlike the baseline, the title has only the system and its settings, as a word of the command usually does.
  const { system, options } = state.setup;
  const settings = Object.entries(options).map(([name, value]) => ` ${name}=${value}`);
  const title = `${system.name}${settings.join('')}`;

  const others = words.filter((word) => word.text.trim().toLowerCase() !== title.toLowerCase());
  if (others.length === 0)
    return new Problem(
      `${title} is already in use`,
      'name another system, or other settings in quotes',
      statement.place,
    );

  // Try each word now, so that an error can point at it.
  for (const word of others) {
    const line = buildUseCommand(session, word.text, baseline);
    if (isProblem(line)) return line.withSpan(sourceSpanOf(word));
  }
  return [{ useArgs: baseline, title }, ...others.map(({ text }) => ({ useArgs: text, title: text }))];
}

/** The commands of the timeline, and a final check, whose verdicts become the last row of the table. */
function buildScript(path: readonly TimelineEntry[]): readonly Statement[] {
  const statements = path.map(({ statement }) => statement);
  const finalCheck = parseLine('check linearizable');
  return isProblem(finalCheck) ? statements : [...statements, ...finalCheck];
}

/**
 * Replays the commands since the last `use` on other systems. The current system is always the
 * first column.
 */
export const compareCommand: Command<readonly WordToken[]> = {
  verb: 'compare',
  usage: ['compare cassandra', 'compare cassandra "etcd read=lease"'],
  help: 'replay the commands since the last `use` on other systems and show the results side by side; quote a system together with its settings',
  example: 'compare cassandra',
  group: 'check',
  changes: 'view',
  parse: parseArgs,
  *run(context: CommandContext, words): Generator<void, CommandResult | Problem> {
    const { session, state } = context;
    const baseline = formatUseCommand(state.setup).replace(/^use /, '');
    const path = session.path();
    if (path.length === 0)
      return new Problem(
        'there is nothing to compare yet',
        { before: 'run some commands first, for example ', example: 'set x apple' },
        context.statement.place,
      );

    const clusters = chooseClusters(context, words, baseline);
    if (isProblem(clusters)) return clusters;

    const numbering = path.map(({ n }) => n);
    const comparison = yield* runComparison(session, clusters, buildScript(path), baseline, numbering);
    return isProblem(comparison)
      ? comparison
      : { blocks: renderComparison(comparison), row: { comparison: comparison.rows } };
  },
};
