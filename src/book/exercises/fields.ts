import type { SourceSpan } from '../../core/problem.ts';
import type { MappingShape, YamlFieldReader } from '../parse/fields.ts';
import type { YamlNode } from '../parse/yaml.ts';
import type { Exercise } from '../types.ts';

export const COMMON_EXERCISE_KEYS = ['kind', 'slug', 'title', 'setup', 'question', 'hints', 'lesson'];

/** Accepted by the kinds that can be skills. */
export const SKILL_KEYS = ['see', 'formerly'];

/** With `defaults`, the slug, title and question are optional. */
export function parseCommonFields(
  fields: YamlFieldReader,
  at: SourceSpan,
  defaults?: Pick<Exercise, 'slug' | 'title' | 'question'>,
): Omit<Exercise, 'kind'> | undefined {
  const defaultOf = (key: 'slug' | 'title' | 'question'): string | undefined =>
    fields.has(key) ? undefined : defaults?.[key];
  const slug = defaultOf('slug') ?? fields.slug('slug', 'stale-follower');
  const title = defaultOf('title') ?? fields.text('title', 'Reading during a partition');
  const question = defaultOf('question') ?? fields.text('question', 'What comes back?');
  const lesson = fields.optional('lesson');
  const recap = fields.optional('recap');
  const setup = fields.commands('setup');
  const hints = fields.texts('hints');
  const see = fields.optional('see');
  const formerly = fields.has('formerly') ? fields.slug('formerly', 'old-slug') : undefined;
  if (slug === undefined || title === undefined || question === undefined) return undefined;
  return {
    slug,
    title,
    question,
    setup,
    hints,
    at,
    ...(lesson === undefined ? {} : { lesson }),
    ...(recap === undefined ? {} : { recap }),
    ...(see === undefined ? {} : { see }),
    ...(formerly === undefined ? {} : { formerly }),
  };
}

/** A likely wrong answer, as option ids. `undefined` matches any option. */
export interface NearMissAnswer {
  readonly answer: readonly (string | undefined)[];
  readonly feedback: string;
}

const NEAR_MISS: MappingShape = {
  what: 'a near miss',
  keys: ['answer', 'feedback'],
  remedy: 'give it answer: and feedback:',
};

/**
 * Parses a `near:` list of likely wrong answers. `parseAnswer` parses each `answer:` value or
 * reports an error.
 */
export function parseNearMissAnswers(
  fields: YamlFieldReader,
  parseAnswer: (answer: YamlNode, nearMissFields: YamlFieldReader) => NearMissAnswer['answer'] | undefined,
): readonly NearMissAnswer[] {
  return fields.mappings('near', NEAR_MISS, (nearMissFields) => {
    const value = nearMissFields.get('answer');
    const answer =
      value === undefined
        ? nearMissFields.reject('answer', 'a near miss needs answer:', 'give the wrong answer that it matches')
        : parseAnswer(value, nearMissFields);
    const feedback = nearMissFields.text('feedback', 'If one node fails, every write fails.');
    return answer === undefined || feedback === undefined ? undefined : { answer, feedback };
  });
}

/** Returns the strings of a scalar or a nested list. */
export function flattenYamlStrings(value: YamlNode): readonly string[] {
  if (value.kind === 'text') return [value.text];
  return value.kind === 'list' ? value.items.flatMap(flattenYamlStrings) : [];
}
