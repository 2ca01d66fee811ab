import { isProblem, Problem } from '../../../core/problem.ts';
import { EVENTS_PER_SLICE } from '../../../session/time-slice.ts';
import type { SessionApi } from '../../../session/types.ts';
import {
  allExpectationsHold,
  checkExpectations,
  describeRejection,
  runLines,
  statementProblems,
} from '../../run/statements.ts';
import type { CommandLine, ExpectationResult, SessionFactory, Task } from '../../types.ts';
import { adviseOnNone } from '../../validate/choices.ts';
import { type Combination, MAX_BROKEN_VARIANTS, shuffleBySlug, variantProblem } from '../parameters.ts';
import { fillTemplate, type Template, type Variant } from './parse.ts';

// A template is a predict exercise with `vary:`, and a variant is the template with one combination of values. The
// author states no answers: each variant is run, and the choice whose expectations hold is right. `only:` holds
// expectations that exclude a variant if they fail after its setup.

/** A lesson runs variants before it opens, where nobody can interrupt them. */
const MAX_EVENTS = 1_000_000;

/** A variant that passes `only:` and has exactly one correct choice. */
export interface UsableVariant {
  readonly combination: Combination;
  readonly variant: Variant;
  /** The index of the correct choice. */
  readonly answer: number;
}

/** A problem is the author's error. It does not name the variant's values yet. */
export type VariantResult = UsableVariant | 'excluded' | Problem;

export const isUsable = (result: VariantResult): result is UsableVariant => result !== 'excluded' && !isProblem(result);

/** Runs the variants of a template on one seed, each at most once. */
export class TemplateRunner {
  /** Shared by all runners. Combinations are compared by identity, so they must come from `template.vary`. */
  private static readonly resultsBySeed = new WeakMap<Template, Map<number, Map<Combination, VariantResult>>>();
  readonly template: Template;
  readonly seed: number;
  private readonly open: SessionFactory;
  private readonly results: Map<Combination, VariantResult>;

  constructor(template: Template, open: SessionFactory, seed: number = open({}).seed) {
    this.template = template;
    this.open = open;
    this.seed = seed;
    const bySeed = TemplateRunner.resultsBySeed.get(template) ?? new Map<number, Map<Combination, VariantResult>>();
    this.results = bySeed.get(seed) ?? new Map();
    TemplateRunner.resultsBySeed.set(template, bySeed.set(seed, this.results));
  }

  *run(combination: Combination): Task<VariantResult> {
    const cached = this.results.get(combination);
    if (cached !== undefined) return cached;
    // A practice question is asked outside its chapter, so it cannot rely on the writes tracked by `promises:`.
    const result = yield* withEventLimit(
      runVariant(this.template, combination, this.open({ seed: this.seed, trackedWrites: [] })),
    );
    this.results.set(combination, result);
    // Short commands never yield, and a search may run many variants.
    yield undefined;
    return result;
  }

  /** Returns the first usable variant that is `wanted`. It gives up on a broken template. */
  *find(
    combinations: readonly Combination[],
    wanted: (usable: UsableVariant) => boolean,
  ): Task<UsableVariant | undefined> {
    let broken = 0;
    for (const combination of combinations) {
      const result = yield* this.run(combination);
      if (isUsable(result) && wanted(result)) return result;
      if (isProblem(result) && ++broken === MAX_BROKEN_VARIANTS) break;
    }
    return undefined;
  }
}

/** A task pauses once per slice of events, so counting its pauses measures its work. */
function* withEventLimit(task: Task<VariantResult>): Task<VariantResult> {
  for (let events = 0; events < MAX_EVENTS; events += EVENTS_PER_SLICE) {
    const step = task.next();
    if (step.done === true) return step.value;
    yield step.value;
  }
  return new Problem('the variant takes too long to simulate', 'shorten its waits, or use fewer nodes or operations');
}

function* runVariant(template: Template, combination: Combination, session: SessionApi): Task<VariantResult> {
  const variant = fillTemplate(template, combination);
  if (isProblem(variant)) return variant;
  const [setupProblem] = (yield* runLines(session, variant.setup)).flatMap(statementProblems);
  if (setupProblem !== undefined) return setupProblem;

  // Expectations take command numbers, so they are checked on a copy.
  const conditions = variant.only.length === 0 ? [] : yield* checkLines(session.fork(), variant.only);
  if (isProblem(conditions)) return conditions;
  if (conditions.some(({ held }) => !held)) return 'excluded';

  const [commandProblem] = (yield* runLines(session, variant.command)).flatMap(statementProblems);
  if (commandProblem !== undefined) return commandProblem;
  // Unlike its parent, a fork does not replay the run to explain each wrong choice.
  const answer = yield* findAnswer(variant, session.fork());
  if (isProblem(answer)) return answer;

  // Feedback explains why a choice is wrong, which it is not in this variant.
  const choices = variant.choices.map(({ feedback, ...choice }, i) =>
    i === answer || feedback === undefined ? choice : { ...choice, feedback },
  );
  return { combination, variant: { ...variant, choices }, answer };
}

/** Returns a problem if an expectation is rejected, as opposed to being false. */
function* checkLines(
  session: SessionApi,
  expects: readonly CommandLine[],
): Task<readonly ExpectationResult[] | Problem> {
  const results = yield* checkExpectations(session, expects);
  return results.flatMap(({ text, problem }) => describeRejection(text, problem))[0] ?? results;
}

/** The index of the one choice whose expectations hold. */
function* findAnswer({ choices }: Variant, session: SessionApi): Task<number | Problem> {
  const repeated = choices.find(({ text }, i) => choices.findIndex((other) => other.text === text) < i);
  if (repeated !== undefined)
    return new Problem(`two choices read "${repeated.text}"`, 'reword one, or exclude the variant with except:');
  const correct: number[] = [];
  // What the first failed expectation found, for the message if no choice is right.
  let actual: string | undefined;
  for (const [i, { expects }] of choices.entries()) {
    const results = yield* checkLines(session, expects);
    if (isProblem(results)) return results;
    if (allExpectationsHold(results)) correct.push(i);
    actual ??= results.find(({ held }) => !held)?.actual;
  }
  const [answer, second] = correct;
  if (answer === undefined)
    return new Problem(
      `no choice is right (${actual ?? 'no result'})`,
      adviseOnNone(choices) ?? 'add a choice, or exclude the variant with only: or except:',
    );
  if (second === undefined) return answer;
  return new Problem(
    `several choices are right: ${correct.map((i) => `"${choices[i]?.text}"`).join(' and ')}`,
    'make their conditions exclude each other',
  );
}

/** Returns the variant that a lesson shows, or the first problem on the way to it. */
export function* findFixedVariant(runner: TemplateRunner): Task<UsableVariant | Problem> {
  const { template } = runner;
  for (const combination of shuffleBySlug(template)) {
    const result = yield* runner.run(combination);
    if (result !== 'excluded') return isProblem(result) ? variantProblem(template, combination, result) : result;
  }
  const only = template.vary.source.entries.find(({ key }) => key.text === 'only');
  return new Problem(
    `exercise ${template.slug}: only: holds for no variant`,
    'loosen it, or change the values in vary:',
    only?.value.at,
  );
}
