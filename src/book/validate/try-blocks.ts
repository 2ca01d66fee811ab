import { Problem } from '../../core/problem.ts';
import { runToCompletion } from '../../core/run-to-completion.ts';
import type { SessionApi } from '../../session/types.ts';
import { closingExpectationsOf, setupOf, solutionOf, visibleCommandsOf } from '../command-lines.ts';
import { parseGeneratedCommand } from '../parse/fields.ts';
import { chapterSessionFactory } from '../run/section-setup.ts';
import { runLines, statementProblems } from '../run/statements.ts';
import { type Goal, holdsOn, huntedAnomalyOf, wouldMeet } from '../run/try-block.ts';
import type { Chapter, RunBlock, SessionFactory } from '../types.ts';

// Checks `cap try` blocks, in which the reader must find the hidden commands (the solution) that make the closing
// `expect` lines hold. Each block first runs as an ordinary example, which gives its `Goal`. The solution is then
// judged as a reader's commands would be, both whole and with one command left out.

/** A `cap try` block with the cluster on which the reader starts. */
export interface PreparedTry {
  readonly block: RunBlock;
  readonly start: SessionApi;
  readonly goal: Goal;
}

/** Runs the chapter's examples. A `cap try` block that fails as an example is left out. */
export function prepareTryBlocks(chapter: Chapter, baseFactory: SessionFactory): readonly PreparedTry[] {
  if (!chapter.sections.some(({ blocks }) => blocks.some((block) => block.kind === 'run' && block.isTry))) return [];
  const open = chapterSessionFactory(chapter, baseFactory);
  let session = open({});
  return chapter.sections.flatMap(({ blocks, continues }) => {
    if (!continues) session = open({});
    return blocks.flatMap((block) => (block.kind === 'run' ? runBlock(block, session) : []));
  });
}

/** Runs any block, because later ones depend on its effects. Only a working `cap try` block gives a result. */
function runBlock(block: RunBlock, session: SessionApi): readonly PreparedTry[] {
  const { lines, isTry } = block;
  const setup = setupOf(lines);
  runToCompletion(runLines(session, setup));
  const start = isTry ? session.fork() : undefined;
  const results = runToCompletion(runLines(session, lines.slice(setup.length)));
  if (start === undefined || results.flatMap(statementProblems).length > 0) return [];
  const last = results.findLast(({ statement }) => statement.verb !== 'expect')?.reply;
  return [
    { block, start, goal: { lines, row: last?.rows.find(({ n }) => n === last.n), overview: session.overview() } },
  ];
}

/** A reader may look around first, which shifts the numbers of all later commands. */
const HARMLESS_COMMANDS = visibleCommandsOf([parseGeneratedCommand('show; show')]);

/** `errors` keep a reader from meeting a goal. `advice` is about goals that are met too easily. */
export function checkTryBlocks(
  chapter: Chapter,
  open: SessionFactory,
): { readonly errors: Problem[]; readonly advice: Problem[] } {
  const errors: Problem[] = [];
  const advice: Problem[] = [];
  for (const { block, start, goal } of prepareTryBlocks(chapter, open)) {
    const at = { ...block.at, file: chapter.file };
    const solution = solutionOf(block.lines);
    const meets = (commands: typeof solution): boolean => runToCompletion(wouldMeet(start, commands, goal));
    // The first command, other than the last, without which the goal is still met.
    const needless = solution.find(
      (command, i) => i < solution.length - 1 && meets(solution.filter((other) => other !== command)),
    );
    // A hunt changes nothing that an expectation could test.
    const isHunt = huntedAnomalyOf(solution.at(-1)) !== undefined;
    const findsCounterexample = goal.row?.script !== undefined;

    if (!findsCounterexample && closingExpectationsOf(block.lines).length === 0)
      errors.push(
        new Problem('this try block has no goal', 'end it with an expect, or a hunt that finds a counterexample', at),
      );
    else if (!meets([...HARMLESS_COMMANDS, ...solution])) {
      const remedy = "a reader's commands have other numbers, so test the last result, the cluster or `expect some`";
      errors.push(
        new Problem('a reader who types these commands does not meet the goal of this try block', remedy, at),
      );
    } else if (!isHunt && runToCompletion(holdsOn(start, block.lines)))
      advice.push(
        new Problem(
          'the goal of this try block already holds at its start',
          'end it with an expect that its commands make true',
          at,
        ),
      );
    else if (needless !== undefined)
      advice.push(
        new Problem(
          `the goal of this try block is met without ${needless.text}`,
          'remove that, or expect its effect',
          at,
        ),
      );
  }
  return { errors, advice };
}
