import type { ExerciseCluster } from '../../book/exercises/interaction.ts';
import type { Task } from '../../book/types.ts';
import { isProblem } from '../../core/problem.ts';
import { capitalize, fullStopAfter } from '../../core/text.ts';
import { parseLine } from '../../lang/parse.ts';
import type { Statement } from '../../lang/statement.ts';
import type { SessionApi } from '../../session/types.ts';
import { type Block, type Line, styleCommands, styled, textBlock } from '../../view/block.ts';
import { showExerciseTest } from './exercise-test.ts';
import { isRemedies, type LineResult } from './sandbox-command.ts';

/** A `why` or `play` that names no command number, and so may be about an exercise's test. */
interface Request {
  readonly verb: string;
  readonly namesTest: boolean;
  readonly wantsMore: boolean;
}

/** `testCluster` is set if the result is about the cluster as the test has changed it. */
export type ExerciseLineResult = LineResult & { readonly testCluster?: SessionApi };

type LineRunner = (session: SessionApi, line: string) => Task<LineResult>;

const NO_TEST: Line = ['This exercise has no test, so this is about your last command.'];

function parseRequest({ verb, words, options, at, client, background }: Statement): Request | undefined {
  const given = words.map(({ text }) => text.toLowerCase());
  const allowed = verb === 'why' ? ['test', 'more'] : ['test'];
  const isPlain = options.length === 0 && at === undefined && client === undefined && !background;
  if (!['why', 'play'].includes(verb) || !isPlain || !given.every((word) => allowed.includes(word))) return undefined;
  return { verb, namesTest: given.includes('test'), wantsMore: given.includes('more') };
}

/** Gives each such request a line of its own, so that the commands before it are graded first. */
export function splitAtRequests(line: string): readonly string[] {
  const statements = parseLine(line);
  if (isProblem(statements)) return [line];
  const isRequest = statements.map((statement) => parseRequest(statement) !== undefined);
  const starts = statements.flatMap(({ place }, i) =>
    i > 0 && (isRequest[i] || isRequest[i - 1]) ? [place.from] : [],
  );
  return [0, ...starts].map((from, i) =>
    starts.length === 0 ? line : line.slice(from, starts[i]).replace(/;?\s*$/, ''),
  );
}

/** Runs the lines typed in an exercise, and directs `why` and `play` to its test where that decided the result. */
export class TestExplainer {
  /** Whether the last `why` was about the test, for each cluster that has not changed since. */
  private readonly wasAboutTest = new WeakMap<SessionApi, boolean>();

  /** A `why` that finds nothing to remedy ends with `openGoal`, the label of the first open box. */
  *run(
    cluster: ExerciseCluster<unknown>,
    line: string,
    runLine: LineRunner,
    openGoal?: string,
  ): Task<ExerciseLineResult> {
    const { session } = cluster;
    const statements = parseLine(line);
    const [statement, second] = isProblem(statements) ? [] : statements;
    const request = statement === undefined || second !== undefined ? undefined : parseRequest(statement);
    const continued = request?.wantsMore === true ? this.wasAboutTest.get(session) : undefined;
    const isAboutTest = request !== undefined && (request.namesTest || (continued ?? cluster.showsTestResult === true));
    const result = isAboutTest ? yield* explainTest(cluster, request, runLine) : yield* runLine(session, line);
    if (result.changedCluster) this.wasAboutTest.delete(session);
    else if (statement?.verb === 'why') this.wasAboutTest.set(session, isAboutTest);
    if (request?.verb !== 'why' || openGoal === undefined || result.blocks.some(isRemedies)) return result;
    const answer = result.problem === undefined ? result.blocks : [textBlock(['There is nothing to explain yet.'])];
    return {
      ...result,
      problem: undefined,
      blocks: [...answer, textBlock([`Still to do: ${openGoal}${fullStopAfter(openGoal)}`])],
    };
  }
}

function* explainTest(
  cluster: ExerciseCluster<unknown>,
  { verb, namesTest, wantsMore }: Request,
  runLine: LineRunner,
): Task<ExerciseLineResult> {
  const lineFor = (n: number | undefined): string => [verb, n ?? [], wantsMore ? 'more' : []].flat().join(' ');
  const withHeading = (result: LineResult, heading: Line): LineResult => ({
    ...result,
    blocks: [textBlock(heading), ...result.blocks],
  });
  const fork = cluster.forkAtVerdict === undefined ? undefined : yield* cluster.forkAtVerdict();
  if (fork === undefined) return withHeading(yield* runLine(cluster.session, lineFor(undefined)), NO_TEST);
  const answerWith = (...blocks: readonly Block[]): LineResult => ({
    blocks,
    numbers: [],
    quit: false,
    usedCluster: true,
    changedCluster: false,
  });
  if (fork.obstacle !== undefined) return answerWith(textBlock(styleCommands(capitalize(fork.obstacle))));
  const { session, command, hasStarted, awaitsGoal } = fork;
  const subject: Line =
    command === undefined
      ? ['the last command']
      : [command.isOfTest ? "the test's " : '', styled(command.text, 'command')];
  const lead = awaitsGoal ? 'The test starts once an earlier goal is met. About ' : 'About ';
  const heading = textBlock([
    styled(lead, 'dim'),
    ...subject,
    styled(hasStarted && command?.isOfTest !== true ? ', in the test:' : ':', 'dim'),
  ]);
  const { blocks, problem } = yield* runLine(session, lineFor(command?.n));
  // The error would quote a command number that exists only on the fork.
  const answer =
    problem === undefined ? blocks : [textBlock([`There is nothing to ${verb === 'play' ? 'play' : 'explain'}.`])];
  const test = verb === 'why' && namesTest && !wantsMore ? cluster.passedTest : undefined;
  const transcript = test === undefined ? [] : yield* showExerciseTest(cluster.session.fork(), test);
  return { ...answerWith(...transcript, heading, ...answer), ...(hasStarted && { testCluster: session }) };
}
