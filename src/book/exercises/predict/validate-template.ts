import { isProblem, Problem } from '../../../core/problem.ts';
import type { SessionFactory, Task } from '../../types.ts';
import {
  type Combination,
  formatCombination,
  MAX_BROKEN_VARIANTS,
  referencesIn,
  shuffleBySlug,
  variantProblem,
} from '../parameters.ts';
import type { Template } from './parse.ts';
import { findFixedVariant, isUsable, TemplateRunner, type UsableVariant } from './variants.ts';

// A template is a predict exercise with `vary:`, and a variant is the template with one combination of values. Running
// a variant gives a `Problem` if it is broken, "excluded" if its `only:` condition fails, and otherwise a usable
// variant, whose `answer` is the index of the right choice. `strict` adds the editorial rules.

const SAMPLE_SIZE = 200;

/**
 * Runs a sample of the variants, and compares each with its run on the previous seed. `author
 * check` calls this for successive seeds, so it compares them all.
 */
export function* validateTemplate(template: Template, open: SessionFactory, strict: boolean): Task<readonly Problem[]> {
  const runner = new TemplateRunner(template, open);
  const neighbour = new TemplateRunner(template, open, runner.seed > 1 ? runner.seed - 1 : runner.seed + 1);
  const problems: Problem[] = [];
  // For each answer that has occurred, the first variant that has it.
  const examples = new Map<number, UsableVariant>();
  for (const [i, combination] of shuffleBySlug(template).entries()) {
    // Beyond the sample, look only for the answers that have not occurred.
    const isInSample = i < SAMPLE_SIZE;
    const hasEveryAnswer = examples.size === template.choices.length;
    if (problems.length === MAX_BROKEN_VARIANTS || (!isInSample && hasEveryAnswer)) break;

    const result = yield* runner.run(combination);
    if (isProblem(result)) {
      problems.push(variantProblem(template, combination, result));
      continue;
    }

    const isNewAnswer = isUsable(result) && !examples.has(result.answer);
    if (isNewAnswer) examples.set(result.answer, result);
    if (isInSample || isNewAnswer) {
      const problem = yield* compareSeeds(combination, [runner, neighbour]);
      if (problem !== undefined) problems.push(variantProblem(template, combination, problem));
    }
  }
  if (problems.length > 0) return problems;

  // The fixed variant is the one that the lesson shows.
  const fixed = yield* findFixedVariant(runner);
  if (isProblem(fixed)) return [fixed];
  if (examples.size > 1) return strict ? editorialProblems(template, examples) : [];

  const { combination, variant, answer } = fixed;
  const example = formatCombination(template.vary.parameters, combination);
  const what = `exercise ${template.slug}: every variant has the answer "${variant.choices[answer]?.text}", as with ${example}`;
  return [new Problem(what, 'add values that lead to another answer, or remove vary:', template.at)];
}

/** A variant that is broken on only one of the seeds depends on the seed too. */
function* compareSeeds(combination: Combination, runners: readonly TemplateRunner[]): Task<Problem | undefined> {
  // Each distinct outcome, in words, with a seed that gives it.
  const outcomes = new Map<string, number>();
  for (const runner of runners.toSorted((a, b) => a.seed - b.seed)) {
    const result = yield* runner.run(combination);
    const unusable = isProblem(result) ? result.what : 'excluded by only:';
    outcomes.set(isUsable(result) ? `"${result.variant.choices[result.answer]?.text}"` : unusable, runner.seed);
  }
  if (outcomes.size === 1) return undefined;
  return new Problem(
    `the answer depends on the seed: ${[...outcomes].map(([outcome, seed]) => `${outcome} with seed ${seed}`).join(', but ')}`,
    'remove the race, for example with a longer wait, or exclude the variant with except:',
  );
}

/** Every choice must be right in some variant and have a `rule:` that says why, and every parameter must be used. */
function editorialProblems(
  { slug, choices, vary, at }: Template,
  examples: ReadonlyMap<number, UsableVariant>,
): readonly Problem[] {
  const list = vary.source.entries.find(({ key }) => key.text === 'choices')?.value;
  const ofChoices = choices.flatMap(({ text: shown, outcome, rule }, i) => {
    const text = outcome ?? shown;
    const place = (list?.kind === 'list' ? list.items[i]?.at : undefined) ?? at;
    if (!examples.has(i))
      return [
        new Problem(
          `exercise ${slug}: the choice "${text}" is never right`,
          'add values that make it right, or remove it',
          place,
        ),
      ];
    return rule === undefined
      ? [new Problem(`exercise ${slug}: the choice "${text}" has no rule`, 'add rule: to say why it is right', place)]
      : [];
  });

  const used = new Set(referencesIn(vary.source).map(({ name }) => name));
  const ofParameters = vary.parameters
    .filter(({ name }) => !used.has(name))
    .map(
      ({ name, at: place }) =>
        new Problem(
          `exercise ${slug}: the parameter ${name} is not used`,
          `write $${name} somewhere, or remove it`,
          place,
        ),
    );
  return [...ofChoices, ...ofParameters];
}
