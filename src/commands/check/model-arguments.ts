import { lacksHyphens, parseModel, type RequestedModel } from '../../checkers/model-selection.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { ArgumentReader, sourceSpanOf } from '../../lang/argument-reader.ts';
import type { Statement } from '../../lang/statement.ts';

/**
 * Parses the model names and staleness bounds of a command, in source order. Returns undefined if
 * there are none.
 */
export function parseModelArguments(
  statement: Statement,
  example: string,
): readonly RequestedModel[] | undefined | Problem {
  // `read your writes` is one name that lacks its hyphens.
  const words = statement.words.map(({ text }) => text);
  if (lacksHyphens(words))
    return new Problem(
      `there is no model "${words.join(' ')}"`,
      `did you mean ${words.join('-').toLowerCase()}?`,
      statement.place,
    );

  const reader = new ArgumentReader(statement, example);
  const models: { readonly from: number; readonly requested: RequestedModel }[] = [];
  while (reader.remaining > 0) {
    const word = reader.word('a consistency model');
    if (isProblem(word)) return word;
    for (const name of word.text.split(',').filter((part) => part !== '')) {
      const requested = parseModel(name, undefined, sourceSpanOf(word));
      if (isProblem(requested)) return requested;
      models.push({ from: word.from, requested });
    }
  }
  for (const { name, value } of statement.options) {
    const requested = parseModel(name.text, value.text, sourceSpanOf(name));
    if (isProblem(requested)) return requested;
    models.push({ from: name.from, requested });
  }
  const problem = reader.expectEnd() ?? reader.rejectNode() ?? reader.rejectBackground();
  if (problem !== undefined) return problem;
  return models.length === 0 ? undefined : models.sort((a, b) => a.from - b.from).map(({ requested }) => requested);
}

/**
 * Parses the model of `expect check`. An unquoted model with a bound is scanned as an option, so
 * this also consumes the statement's options.
 */
export function parseSingleModel(
  reader: ArgumentReader,
  { options: [option, second] }: Statement,
): RequestedModel | Problem {
  if (second !== undefined)
    return new Problem(
      'expect check takes only one model',
      'write a separate expect for each model',
      sourceSpanOf(second.name),
    );
  if (option !== undefined) return parseModel(option.name.text, option.value.text, sourceSpanOf(option.name));
  const word = reader.word('a consistency model');
  if (isProblem(word)) return word;
  const [name = '', bound] = word.text.split(/=(.*)/s);
  return parseModel(name, bound, sourceSpanOf(word));
}
