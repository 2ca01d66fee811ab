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
  for (const [i, command] of splitAtSeparators(tokens).entries()) {
    const statement = parseStatement(command.tokens, command.background, scanner.texts[i] ?? '', location);
    if (isProblem(statement)) return statement;
    const written = sourceOf(statement, source);
    statements.push(written === statement.text ? statement : { ...statement, written });
  }

  const last = statements.at(-1);
  if (last === undefined || scanner.comment === undefined) return statements;
  return statements.with(-1, { ...last, comment: scanner.comment });
}

interface CommandTokens {
  readonly tokens: readonly Token[];
  /** True if the command ends with `&`. */
  readonly background: boolean;
}

/** Groups a line's tokens by command. Empty commands, as in `;;`, are left out. */
function splitAtSeparators(tokens: readonly Token[]): readonly CommandTokens[] {
  const commands: CommandTokens[] = [];
  let current: Token[] = [];
  for (const token of tokens) {
    if (token.kind !== 'end') current.push(token);
    else if (current.length > 0) {
      commands.push({ tokens: current, background: token.background });
      current = [];
    }
  }
  if (current.length > 0) commands.push({ tokens: current, background: false });
  return commands;
}

/** The argument of a `check` command that is a sheet: a history as courses write it, such as `"P1: W(x)a"`. */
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

/** A word after an opening backtick, at the end of a text. */
const UNCLOSED_CODE_WORD = /`[\w./:-]+$/;
/** Closing braces and brackets, and invisible (default ignorable) characters, at the start of a text. */
const CLOSING_PUNCTUATION = /^(?:\s*[}\]]|\p{DI})+/u;

/**
 * A statement as it was typed. Normalizing removes some punctuation, such as the `}` of `crash {a b}`, which then comes
 * after the statement's last token. It is added back here.
 */
function sourceOf({ place: { from, to } }: Statement, line: string): string {
  const text = line.slice(from, to);
  if (to === line.length) return text;
  const closing = UNCLOSED_CODE_WORD.test(text) ? /^`/ : CLOSING_PUNCTUATION;
  return text + (closing.exec(line.slice(to))?.[0].trimEnd() ?? '');
}

/** Parses the tokens of one command: an optional client prefix, the verb, and its arguments. */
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
      // Subtract 1 to include the `@`.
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
 * A line such as `acks = all`, which is short for a `config` command. The groups are the name with its `=`, and the
 * value. A space on the left of the `=` alone does not match: `set =x apple` is a mistyped command.
 */
export const SETTING_LINE: RegExp = /^([a-z][\w.-]*(?:\s+=\s+|=\s*))(.+)$/i;
