import { isProblem, Problem } from '../core/problem.ts';
import { resemblesSheet } from '../core/sheet-shape.ts';
import { clipInput } from '../core/text.ts';
import { sourceSpanOf } from './argument-reader.ts';
import { Scanner, type Token } from './scanner.ts';
import type { SourceLocation, Statement, StatementOption, WordToken } from './statement.ts';

/**
 * Parses a line into statements, separated by `;` or `&`. An empty line or a comment has none. The
 * first syntax error rejects the whole line, so that no part of it runs. See
 * chapters/reference/language.md for the grammar.
 */
export function parseLine(source: string, location: SourceLocation = {}): readonly Statement[] | Problem {
  const scanner = new Scanner(source, location);
  const tokens = scanner.scan();
  if (isProblem(tokens)) return tokens;
  const statements: Statement[] = [];
  let start = 0;
  for (let i = 0; i <= tokens.length; i++) {
    const end = tokens[i];
    if (end !== undefined && end.kind !== 'end') continue;
    if (i > start) {
      const statement = parseStatement(
        tokens.slice(start, i),
        end?.background ?? false,
        scanner.texts[statements.length] ?? '',
        location,
      );
      if (isProblem(statement)) return statement;
      const written = sourceOf(statement, source);
      statements.push(written === statement.text ? statement : { ...statement, written });
    }
    start = i + 1;
  }
  const last = statements.at(-1);
  return last === undefined || scanner.comment === undefined
    ? statements
    : statements.with(-1, { ...last, comment: scanner.comment });
}

/** The exercise sheet of a `check` command, if it has one. */
export function findSheetWord({ verb, words }: Statement): WordToken | undefined {
  const last = words.at(-1);
  return verb === 'check' && last?.quoted === true && resemblesSheet(last.text) ? last : undefined;
}

/** Returns the comment, from its `#`, if the line holds a comment and no command. */
export function parseCommentLine(source: string): string | undefined {
  if (!source.includes('#')) return undefined;
  const scanner = new Scanner(source, {});
  const tokens = scanner.scan();
  return isProblem(tokens) || tokens.some(({ kind }) => kind !== 'end') ? undefined : scanner.comment;
}

/** The source text of a statement, including trailing punctuation that is not part of any token. */
function sourceOf({ place: { from, to } }: Statement, line: string): string {
  const text = line.slice(from, to);
  if (to === line.length) return text;
  const closing = /`[\w./:-]+$/.test(text) ? /^`/ : /^(?:\s*[}\]]|\p{DI})+/u;
  return text + (closing.exec(line.slice(to))?.[0].trimEnd() ?? '');
}

function parseStatement(
  tokens: readonly Token[],
  background: boolean,
  text: string,
  location: SourceLocation,
): Statement | Problem {
  const place = { from: startOf(tokens[0]), to: endOf(tokens.at(-1)), ...location };
  const head = tokens[0];
  const client = head?.kind === 'client' ? head : undefined;
  const rest = client === undefined ? tokens : tokens.slice(1);

  const first = rest[0];
  if (first === undefined)
    return new Problem(
      `a command is missing after "${clipInput(client?.name.text ?? '')}:"`,
      { before: 'for example, alice: ', example: 'read x' },
      place,
    );
  if (first.kind !== 'word' || first.word.quoted) {
    return new Problem(
      'expected a command name here',
      { before: 'for example: ', example: 'read x' },
      { from: startOf(first), to: endOf(first), ...location },
    );
  }

  const second = rest[1];
  if (second?.kind === 'operator' && second.word.text === '=') {
    return new Problem(
      `${clipInput(first.word.text)} = … is not a command`,
      `to change an option: config ${clipInput(first.word.text)}=…; to write a value: set ${clipInput(first.word.text)} apple`,
      place,
    );
  }

  const args = parseArguments(rest.slice(1));
  if (isProblem(args)) return args;
  return {
    text,
    verb: first.word.text.toLowerCase(),
    verbAt: sourceSpanOf(first.word),
    ...args,
    ...(client && { client: { name: client.name, ...(client.home && { home: client.home }) } }),
    background,
    place,
  };
}

function parseArguments(tokens: readonly Token[]): Pick<Statement, 'words' | 'options' | 'at'> | Problem {
  const words: WordToken[] = [];
  const options: StatementOption[] = [];
  const optionNames = new Set<string>();
  let at: WordToken | undefined;
  for (const token of tokens) {
    if (token.kind === 'word' || token.kind === 'operator') {
      words.push(token.word);
    } else if (token.kind === 'option') {
      const { name } = token.option;
      if (optionNames.has(name.text)) {
        return new Problem(`${clipInput(name.text)}= is given twice`, 'keep one of the two', sourceSpanOf(name));
      }
      optionNames.add(name.text);
      options.push(token.option);
    } else if (token.kind === 'at') {
      if (at !== undefined) {
        const remedy = `keep @${clipInput(at.text)} or @${clipInput(token.node.text)}`;
        return new Problem('a command can be sent to only one node', remedy, sourceSpanOf(token.node));
      }
      at = token.node;
    }
  }
  return at === undefined ? { words, options } : { words, options, at };
}

function startOf(token: Token | undefined): number {
  if (token === undefined) return 0;
  switch (token.kind) {
    case 'word':
    case 'operator':
      return token.word.from;
    case 'at':
      return token.node.from - 1;
    case 'option':
      return token.option.name.from;
    case 'client':
      return token.name.from;
    case 'end':
      return token.at.from;
  }
}

function endOf(token: Token | undefined): number {
  if (token === undefined) return 0;
  switch (token.kind) {
    case 'word':
    case 'operator':
      return token.word.to;
    case 'at':
      return token.node.to;
    case 'option':
      return token.option.value.to;
    case 'client':
      // Add 1 to include the colon that ends a client prefix such as `alice@b:`.
      return (token.home ?? token.name).to + 1;
    case 'end':
      return token.at.to;
  }
}

/**
 * A line such as `acks = all`, which is short for a `config` command. The groups are the name with its sign, and the
 * value. `set =x apple`, with a space only before the sign, is a mistyped command.
 */
export const SETTING_LINE: RegExp = /^([a-z][\w.-]*(?:\s+=\s+|=\s*))(.+)$/i;
