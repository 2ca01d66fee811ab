import { textWithAmpersand } from '../../../lang/format.ts';
import { textBlock } from '../../../view/block.ts';
import { errorLines, isReadOrFailure, summarizedSteps, summarizeResult } from '../../../view/operation-result.ts';
import { render } from '../../../view/render.ts';
import type { ClusterOverview, ResultRecord } from '../../../view/view-model.ts';
import { visibleCommandsOf } from '../../command-lines.ts';
import { withoutMarkup } from '../../markdown/fragment.ts';
import { runStatement } from '../../run/statements.ts';
import type { CommandLine, SessionFactory, StatementResult, Task } from '../../types.ts';
import type { QuestionText } from '../generator.ts';
import { valuesOf } from '../parameters.ts';
import { codeSpan } from '../substitution.ts';
import { fillMarkdown, type PredictExercise } from './parse.ts';
import type { UsableVariant } from './variants.ts';

// Words the practice questions that come from a predict exercise with `vary:`. A variant is such an exercise with one
// value for each parameter, and its `combination` holds the indexes of those values. A contrast is the variant that is
// asked after a miss.

/** A replaced command that is longer than this is not repeated in full if only one of its words changes. */
const MAX_REPEATED_LENGTH = 20;

const PLAIN_OUTPUT = { width: 200, colour: false, ascii: false };

const visibleCommands = (lines: readonly CommandLine[]): readonly string[] =>
  visibleCommandsOf(lines).map(textWithAmpersand);

/**
 * The question as plain text. `answer` is the index of the correct choice, whose `rule` says why it is right. A choice
 * has an `outcome` if its text only spells that outcome out, and JSON gives it in place of the text.
 */
export function* describeVariant(exercise: PredictExercise, answer: number, open: SessionFactory): Task<QuestionText> {
  const { setup, command, question, choices, lesson = '' } = exercise;
  const { text = '', outcome, rule = '', expects = [] } = choices[answer] ?? {};
  return {
    question: [
      ...(yield* describeSetup(setup, open)),
      ...visibleCommands(command).map((line) => `> ${line}`),
      '',
      withoutMarkup(question),
    ].join('\n'),
    choices: choices.map((choice) => choice.outcome ?? choice.text),
    answer: outcome ?? text,
    explanation: withoutMarkup(`${rule}\n\n${lesson}`),
    script: [...setup, ...command, ...expects].map(({ source }) => `${source}\n`).join(''),
  };
}

interface SetupStep extends StatementResult {
  /** Undefined for an operation that is still running. */
  readonly row: ResultRecord | undefined;
  readonly overview: ClusterOverview;
}

/** Each command, with its result if the page shows it. */
function* describeSetup(setup: readonly CommandLine[], open: SessionFactory): Task<readonly string[]> {
  const session = open({});
  const steps: SetupStep[] = [];
  for (const line of setup) {
    for (const statement of line.statements) {
      const reply = yield* runStatement(session, statement, line.line);
      const row = reply.rows.find(({ n }) => n === reply.n);
      if (statement.verb !== 'expect') steps.push({ line, statement, reply, row, overview: session.overview() });
    }
  }

  // The steps are described after all have run, because a summary may depend on later ones.
  return steps.flatMap((step) => {
    const { line, statement, reply, row } = step;
    // A background operation may have ended during a later command.
    const summary = summarizeResult(
      { statement, n: reply.n, wording: reply.wording },
      row ?? session.runHistory().rows.find(({ n }) => n === reply.n),
      row === undefined ? session.overview() : step.overview,
    );
    // Of several commands on one line, the page shows the results of reads, failures and those that sum the line up.
    const isShown =
      isReadOrFailure(row) || summarizedSteps(steps.filter((other) => other.line === line)).includes(step);
    // A command without a summary keeps its own output.
    const blocks =
      summary.length === 0 ? reply.blocks : [textBlock(...(isShown ? summary : []), ...errorLines(row, true))];
    return [`> ${textWithAmpersand(statement)}`, ...render(blocks, PLAIN_OUTPUT).map((output) => `  ${output}`)];
  });
}

export const SIMILAR_CASE = '**A similar case.**';

/** Says in a line of Markdown how a contrast differs from the question before it. */
export function describeChange(before: UsableVariant, after: UsableVariant): string {
  const { template } = after.variant;
  const { parameters, changes } = template.vary;
  const changedIndexes = parameters.flatMap((_, i) => (before.combination[i] === after.combination[i] ? [] : [i]));
  const [index] = changedIndexes;
  if (index === undefined || changedIndexes.length > 1) return SIMILAR_CASE;

  // The author may have worded the change, under `contrast:`.
  const written = changes.find(({ parameter }) => parameter === parameters[index]?.name)?.change;
  if (written !== undefined)
    return `**One change:** ${withFullStop(fillMarkdown(written, template, after.combination))}`;

  // Otherwise quote the command that differs. If several do, quote the parameter's value, which is shorter.
  const commandsOf = ({ variant }: UsableVariant): readonly string[] =>
    visibleCommands([...variant.setup, ...variant.command]);
  const [removed, added] = withoutCommonEnds(commandsOf(before), commandsOf(after));
  const isOneCommand = Math.max(removed.length, added.length) === 1;
  const [from = '', to = ''] = isOneCommand
    ? [removed[0], added[0]]
    : [before, after].map(({ combination }) => valuesOf(parameters, combination)[index]);
  return `**One change:** ${describeReplacement(from, to)}.`;
}

const withFullStop = (sentence: string): string => sentence.replace(/[^.!?]$/, '$&.');

/** For example "with `heal`", or "`read x@c level=one` instead of `level=quorum`". */
function describeReplacement(from: string, to: string): string {
  if (from === '') return `with ${codeSpan(to)}`;
  if (to === '') return `without ${codeSpan(from)}`;
  const [removed, added] = withoutCommonEnds(from.split(' '), to.split(' '));
  const isOneWord = removed.length === 1 && added.length === 1;
  const replaced = isOneWord && from.length > MAX_REPEATED_LENGTH ? removed.join(' ') : from;
  return `${codeSpan(to)} instead of ${codeSpan(replaced)}`;
}

/** Removes the items that two lists have in common at their start and at their end. */
function withoutCommonEnds(
  a: readonly string[],
  b: readonly string[],
): readonly [readonly string[], readonly string[]] {
  const shorter = Math.min(a.length, b.length);
  let start = 0;
  while (start < shorter && a[start] === b[start]) start++;
  let end = 0;
  while (start + end < shorter && a.at(-1 - end) === b.at(-1 - end)) end++;
  return [a.slice(start, a.length - end), b.slice(start, b.length - end)];
}
