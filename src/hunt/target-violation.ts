import { convergence } from '../checkers/convergence.ts';
import { findModel, models, suggestModelName } from '../checkers/index.ts';
import type { ConsistencyModel } from '../checkers/model.ts';
import { isProblem, Problem } from '../core/problem.ts';
import { didYouMean } from '../core/suggest.ts';
import { clipInput } from '../core/text.ts';
import { parseDuration } from '../core/units.ts';
import type { CommandContext } from '../session/command.ts';
import { canFollowWrites } from '../session/write-fate.ts';
import type { System } from '../systems/index.ts';
import type { StatementCache } from './trial.ts';

/**
 * The violation that a hunt (a randomized search over fault schedules) looks for. For an `expect`
 * assertion, this is a run in which it fails.
 */
export type HuntProperty =
  | { readonly kind: 'stale' }
  /**
   * A violation of a consistency model. For an eventual model, the counterexample must include an
   * operation issued after the cluster has healed and become quiescent.
   */
  | { readonly kind: 'model'; readonly model: ConsistencyModel; readonly bound?: number }
  | { readonly kind: 'leaders' }
  | {
      readonly kind: 'expect';
      readonly line: string;
      readonly args: unknown;
      readonly subject: ExpectationSubject;
      /** The last lines of the generated script, such as the failing expectation or its negation. */
      readonly ending: readonly string[];
    };

/**
 * A `result` expectation is checked after each completed operation, and a `cluster` expectation
 * once the cluster has healed and settled.
 */
type ExpectationSubject = 'result' | 'cluster';

/** Evaluates `expect` lines. It is injected because that logic belongs to the `expect` command. */
export interface ExpectationChecker {
  subjectOf(args: unknown): ExpectationSubject;
  /**
   * Evaluates an `expect` assertion. The result's `held` is undefined if it does not apply, such as
   * a claim about a value when none was read.
   */
  check(
    context: CommandContext,
    args: unknown,
  ): { readonly held: boolean | undefined; readonly actual: string } | Problem;
}

export interface HuntGoal {
  /** The canonical name, such as `stale read`. */
  readonly label: string;
  readonly property: HuntProperty;
  /** A noun phrase for messages, such as `a stale read`. */
  readonly description: string;
}

const NAMED_GOALS = ['stale read', 'lost write', 'two leaders', 'diverged'];

/** Lists the valid properties in error messages. */
export const HUNT_PROPERTIES_HELP =
  'stale read, lost write, two leaders, diverged, not <model> (not linearizable), expect …';

/** Parses a goal such as `not linearizable` and validates it for the system. */
export function parseHuntGoal(
  label: string,
  system: System,
  statementCache: StatementCache,
  expectations: ExpectationChecker,
): HuntGoal | Problem {
  const text = label.trim().replace(/\s+/g, ' ');
  const lower = text.toLowerCase();
  if (lower === 'stale read' || lower === 'stale reads' || lower === 'stale')
    return { label: 'stale read', property: { kind: 'stale' }, description: 'a stale read' };
  if (lower === 'two leaders') {
    if (!system.hasLeader)
      return new Problem(
        `${system.title} has no leader, so it cannot have two`,
        'try stale read, lost write or diverged',
      );
    return { label: 'two leaders', property: { kind: 'leaders' }, description: 'two leaders in the same term' };
  }
  if (lower === 'diverged' || lower === 'not converged')
    return goalOfExpectation(
      'diverged',
      'expect converged',
      'diverged replicas',
      ['expect not converged'],
      statementCache,
      expectations,
    );
  if (lower === 'lost write' || lower === 'lost writes') return goalOfModel('lost write', 'no-lost-write');
  const not = /^not ([a-z][\w+-]*)(?:=(\S+))?$/.exec(lower);
  if (
    not !== null &&
    not[2] === undefined &&
    findModel(not[1] as string) === convergence &&
    canFollowWrites({ system })
  ) {
    const ending = ['check convergence', 'expect check convergence violated'];
    return goalOfExpectation(lower, 'expect converged', 'diverged replicas', ending, statementCache, expectations);
  }
  if (not !== null)
    return goalOfModel(`not ${not[1]}${not[2] === undefined ? '' : `=${not[2]}`}`, not[1] as string, not[2]);
  if (/^expect /i.test(text))
    return goalOfExpectation(text, text, `a failure of "${clipInput(text, 60)}"`, [text], statementCache, expectations);
  return unknownGoalProblem(text);
}

function unknownGoalProblem(text: string): Problem {
  const suggestion = didYouMean(text, [...NAMED_GOALS, ...models.map(({ name }) => `not ${name}`)]);
  const model = findModel(text);
  if (model !== undefined)
    return new Problem(
      `hunt searches for violations, so "${clipInput(text)}" must be negated`,
      `did you mean not ${model.name}?`,
    );
  return new Problem(
    text === '' ? 'a hunt needs a property to look for' : `there is no property "${clipInput(text)}" to hunt for`,
    `${suggestion === undefined ? '' : `did you mean ${suggestion}? `}the properties are ${HUNT_PROPERTIES_HELP}`,
  );
}

function goalOfModel(label: string, name: string, bound?: string): HuntGoal | Problem {
  const model = findModel(name);
  if (model === undefined) {
    const suggestion = suggestModelName(name);
    return new Problem(
      `there is no model "${clipInput(name)}"`,
      `${suggestion === undefined ? '' : `did you mean not ${suggestion}? `}the models are ${models.map((candidate) => candidate.name).join(', ')}`,
    );
  }
  if (!model.dataTypes.includes('register')) {
    const supported = models
      .filter((candidate) => candidate.dataTypes.includes('register'))
      .map((candidate) => candidate.name);
    return new Problem(
      `${model.name} applies to ${model.dataTypes.join(', ')}, but hunt uses registers`,
      `models that hunt supports: ${supported.join(', ')}`,
    );
  }
  const parsedBound = bound === undefined ? undefined : parseBound(model, bound);
  if (isProblem(parsedBound)) return parsedBound;
  if (model.bound !== undefined && parsedBound === undefined)
    return new Problem(
      `${model.name} needs a bound`,
      `for example not ${model.name}=${model.bound === 'us' ? '500ms' : '2'}`,
    );
  return {
    label,
    property: { kind: 'model', model, ...(parsedBound === undefined ? {} : { bound: parsedBound }) },
    description: label === 'lost write' ? 'a lost write' : `a history that is ${label}`,
  };
}

function parseBound(model: ConsistencyModel, text: string): number | Problem {
  if (model.bound === undefined) return new Problem(`${model.name} takes no bound`, `write not ${model.name}`);
  if (model.bound === 'us') return parseDuration(text);
  return /^\d{1,9}$/.test(text) && Number(text) >= 1
    ? Number(text)
    : new Problem(`"${clipInput(text)}" is not a valid number of versions`, `for example not ${model.name}=2`);
}

function goalOfExpectation(
  label: string,
  line: string,
  description: string,
  ending: readonly string[],
  statementCache: StatementCache,
  expectations: ExpectationChecker,
): HuntGoal | Problem {
  const statement = statementCache.parse(line);
  if (isProblem(statement)) return new Problem(statement.what, statement.remedy);
  const { args } = statement;
  return {
    label,
    property: { kind: 'expect', line, args, subject: expectations.subjectOf(args), ending },
    description,
  };
}
