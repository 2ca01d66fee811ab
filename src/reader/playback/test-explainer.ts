import type { ExerciseCluster, TestFork } from '../../book/exercises/interaction.ts';
import type { Task } from '../../book/types.ts';
import { isProblem } from '../../core/problem.ts';
import { capitalize, fullStopAfter } from '../../core/text.ts';
import { parseLine } from '../../lang/parse.ts';
import type { Statement } from '../../lang/statement.ts';
import type { SessionApi } from '../../session/types.ts';
import { type Block, type Line, styleCommands, styled, textBlock } from '../../view/block.ts';
import { showExerciseTest } from './exercise-test.ts';
import { isRemedies, type LineResult } from './sandbox-command.ts';

// An exercise may have a test: commands that run on a copy of the reader's cluster after each typed line, and decide
// whether it is solved. If the reader changes a setting and the test's read then fails, `why` should explain that read,
// and not the setting. So this file runs such a `why` or `play` on a fork where the test has run (`TestFork`).
//
// `why test` asks for the test explicitly. `why more` keeps the subject of the previous `why`.

/** A `why` or `play` that names no command number, and so may be about an exercise's test. */
interface Request {
  readonly verb: string;
  readonly namesTest: boolean;
  readonly wantsMore: boolean;
}

/** `testCluster` is set if the result is about the cluster as the test has changed it. */
export type ExerciseLineResult = LineResult & { readonly testCluster?: SessionApi };

type LineRunner = (session: SessionApi, line: string) => Task<LineResult>;

const TRAILING_SEPARATOR = /;?\s*$/;

const NO_TEST: Line = ['This exercise has no test, so this is about your last command.'];

function parseRequest({ verb, words, options, at, client, background }: Statement): Request | undefined {
  const given = words.map(({ text }) => text.toLowerCase());
  const allowed = verb === 'why' ? ['test', 'more'] : ['test'];
  const isPlain = options.length === 0 && at === undefined && client === undefined && !background;
  if (!['why', 'play'].includes(verb) || !isPlain || !given.every((word) => allowed.includes(word))) return undefined;
  return { verb, namesTest: given.includes('test'), wantsMore: given.includes('more') };
}

/**
 * Gives each request a line of its own, so that the commands before it are graded first: `heal; wait 1s; why` becomes
 * `heal; wait 1s` and `why`.
 */
export function splitAtRequests(line: string): readonly string[] {
  const statements = parseLine(line);
  if (isProblem(statements)) return [line];
  const isRequest = statements.map((statement) => parseRequest(statement) !== undefined);
  // The offsets at which a new line starts: at a request, and after one.
  const starts = statements.flatMap(({ place }, i) =>
    i > 0 && (isRequest[i] || isRequest[i - 1]) ? [place.from] : [],
  );
  if (starts.length === 0) return [line];
  return [0, ...starts].map((from, i) => line.slice(from, starts[i]).replace(TRAILING_SEPARATOR, ''));
}

/** Runs the lines typed in an exercise, and directs `why` and `play` to its test where that decided the result. */
export class TestExplainer {
  /** Whether the last `why` was about the test, for each cluster that has not changed since. */
  private readonly wasAboutTest = new WeakMap<SessionApi, boolean>();

  /** A `why` that suggests no remedy ends with `openGoal`, the first item of the exercise's checklist that is unmet. */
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

    // Unless the request names the test or continues a `why`, the exercise decides (`showsTestResult`).
    const continued = request?.wantsMore === true ? this.wasAboutTest.get(session) : undefined;
    const isAboutTest = request !== undefined && (request.namesTest || (continued ?? cluster.showsTestResult === true));
    const result = isAboutTest ? yield* explainTest(cluster, request, runLine) : yield* runLine(session, line);
    if (result.changedCluster) this.wasAboutTest.delete(session);
    else if (statement?.verb === 'why') this.wasAboutTest.set(session, isAboutTest);

    if (request?.verb !== 'why' || openGoal === undefined || result.blocks.some(isRemedies)) return result;
    // If `why` was rejected, as before any command has run, the goal is more useful than the error.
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
  /** The request as a plain command, such as `why 7 more`. */
  const lineFor = (n: number | undefined): string => [verb, n ?? [], wantsMore ? 'more' : []].flat().join(' ');

  const fork = cluster.forkAtVerdict === undefined ? undefined : yield* cluster.forkAtVerdict();
  if (fork === undefined) {
    const result = yield* runLine(cluster.session, lineFor(undefined));
    return { ...result, blocks: [textBlock(NO_TEST), ...result.blocks] };
  }
  // The test could not get as far as its verdict.
  if (fork.obstacle !== undefined) return answerWith(textBlock(styleCommands(capitalize(fork.obstacle))));

  const { session, command, hasStarted } = fork;
  const heading = describeSubject(fork);
  const { blocks, problem } = yield* runLine(session, lineFor(command?.n));
  // The error would quote a command number that exists only on the fork.
  const answer =
    problem === undefined ? blocks : [textBlock([`There is nothing to ${verb === 'play' ? 'play' : 'explain'}.`])];

  // Once the exercise is solved, `why test` also lists the test's commands with their results.
  const test = verb === 'why' && namesTest && !wantsMore ? cluster.passedTest : undefined;
  const transcript = test === undefined ? [] : yield* showExerciseTest(cluster.session.fork(), test);
  return { ...answerWith(...transcript, heading, ...answer), ...(hasStarted && { testCluster: session }) };
}

/** The result of a line that ran no command on the reader's own cluster. */
const answerWith = (...blocks: readonly Block[]): LineResult => ({
  blocks,
  numbers: [],
  quit: false,
  usedCluster: true,
  changedCluster: false,
});

/**
 * A heading such as "About the test's read x:". `command` decided the verdict, and may be older than the test.
 * `hasStarted` is true if any command of the test is in effect on the fork.
 */
function describeSubject({ command, hasStarted, awaitsGoal }: TestFork): Block {
  const subject: Line =
    command === undefined
      ? ['the last command']
      : [command.isOfTest ? "the test's " : '', styled(command.text, 'command')];
  const lead = awaitsGoal ? 'The test starts once an earlier goal is met. About ' : 'About ';
  const ending = hasStarted && command?.isOfTest !== true ? ', in the test:' : ':';
  return textBlock([styled(lead, 'dim'), ...subject, styled(ending, 'dim')]);
}
