import { isProblem, Problem, type SourceSpan } from '../core/problem.ts';
import { clipInput, toUnicodeEscape } from '../core/text.ts';
import { type NormalizedLine, normalizeCommandLine, originalSpanOf } from './normalize.ts';
import { endOfQuoted, isWellFormedUnicode, unquote } from './quoted-strings.ts';
import type { SourceLocation, StatementOption, WordToken } from './statement.ts';
import { validateName } from './validate-name.ts';

// Splits one line into tokens, from which parse.ts builds statements. The line is first rewritten into standard
// notation (normalize.ts), but the positions of tokens refer to the line as it was typed.
//
//   alice: set x@b "a b" level=one & read x
//
// gives client(alice) word(set) word(x) at(b) word(a b) option(level, one) end(&) word(read) word(x). An option is
// recognised at its `=`, when its name has already been scanned as a word.

/**
 * Maximum line length in UTF-16 code units. A file with longer lines is unlikely to be a script.
 */
export const MAX_LINE_LENGTH = 65_536;

export type Token =
  | { readonly kind: 'word'; readonly word: WordToken }
  | { readonly kind: 'operator'; readonly word: WordToken }
  | { readonly kind: 'at'; readonly node: WordToken }
  | { readonly kind: 'option'; readonly option: StatementOption }
  | { readonly kind: 'client'; readonly name: WordToken; readonly home?: WordToken }
  | { readonly kind: 'end'; readonly background: boolean; readonly at: SourceSpan };

// Control characters and lone surrogates are rejected everywhere. A tab counts as a space.
const ILLEGAL_CHARACTER =
  /[\u0000-\u0008\u000a-\u001f\u007f-\u009f]|[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/;
const SPACE = /\s*/y;
const OPERATOR = /->|\||==|!=|<=|>=|=/y;
/** An unquoted word ends where an operator begins. It may contain `-` unless `>` follows, and `<>!` unless `=` does. */
const BARE_WORD = /(?:[^\s;&|="@<>!-]|-(?!>)|[<>!](?!=))+/y;
/** `alice:` or `alice@b:`. The groups are the client and its node. */
const CLIENT = /([^\s;&|="@:#]+)(?:@([^\s;&|="@:]*))?:/y;
/** An option value may contain operators. It ends only at whitespace, a quote or a command separator. */
const OPTION_VALUE = /[^\s;&"=][^\s;&"]*/y;
/** A single-quoted value, as in postgresql.conf: `'FIRST 2 (b, c)'`. */
const SINGLE_QUOTED_VALUE = /'([^']*)'(?=$|[\s;&])/y;
/** Detects an option with a missing value: the `=` is followed by a comment or by the next option, as in `r= w=2`. */
const NO_VALUE = /(?<=\s)#|(?<=\S=\s+)[A-Za-z][\w.-]*=/y;
/** What may follow a closing quote: the end of the line, a space, a separator, an `@` or an operator. */
const AFTER_QUOTE = /$|[\s;&|=@]|->|[!<>]=/y;
export const OPTION_NAME = /^-{0,2}[A-Za-z][A-Za-z0-9_.-]*$/;

/** Every pattern is sticky and consumes its match, so scanning takes linear time. Call `scan` once. */
export class Scanner {
  /** The line, which `scan` replaces with its standard notation. `position` is an index into it. */
  private source: string;
  /** Maps the indices of `source` back to the original line. */
  private origins: NormalizedLine['origins'];
  readonly tokens: Token[] = [];
  /** The text of each command, in standard notation. */
  readonly texts: string[] = [];
  /** The comment that ends the line, from its `#`. */
  comment: string | undefined;
  private position = 0;
  private readonly location: SourceLocation;
  private atCommandStart = true;
  /** The first word of the current command, in lower case. */
  private verb: string | undefined;

  constructor(source: string, location: SourceLocation) {
    this.source = source.endsWith('\r') ? source.slice(0, -1) : source;
    this.location = location;
  }

  scan(): readonly Token[] | Problem {
    const invalid = this.validateLine();
    if (invalid !== undefined) return invalid;
    const line = normalizeCommandLine(this.source);
    if (isProblem(line)) return this.problem(line.what, line.remedy ?? '', line.at?.from ?? 0, line.at?.to ?? 1);
    this.source = line.text;
    this.origins = line.origins;
    return this.scanCommands() ?? this.tokens;
  }

  private scanCommands(): Problem | undefined {
    let commandStart = 0;
    let commandIndex = 0;
    for (;;) {
      this.take(SPACE);
      if (this.position >= this.source.length) return undefined;
      if (this.source[this.position] === '#') {
        this.comment = this.source.slice(this.position).trimEnd();
        return undefined;
      }

      if (this.atCommandStart) {
        commandStart = this.position;
        commandIndex = this.texts.length;
      }
      const problem = this.scanToken();
      if (problem !== undefined) return problem;
      // Each token but a separator extends the text of its command.
      if (!this.atCommandStart) this.texts[commandIndex] = this.source.slice(commandStart, this.position);
    }
  }

  /** The place in the original line of a range of `source`. */
  private place(from: number, to: number): SourceSpan {
    return this.origins === undefined
      ? { from, to, ...this.location }
      : { ...originalSpanOf(this.origins, from, to), ...this.location };
  }

  private validateLine(): Problem | undefined {
    if (this.source.length > MAX_LINE_LENGTH) {
      return this.problem(
        `this line is ${this.source.length} characters long; the limit is ${MAX_LINE_LENGTH}`,
        'shorten it, or put each command on its own line',
        MAX_LINE_LENGTH,
        MAX_LINE_LENGTH + 1,
      );
    }

    const found = ILLEGAL_CHARACTER.exec(this.source);
    if (found === null) return undefined;
    const isSurrogate = !isWellFormedUnicode(found[0]);
    const escaped = toUnicodeEscape(found[0]);
    const what = isSurrogate ? 'an incomplete character (a lone surrogate)' : 'a control character';
    const remedy = isSurrogate ? 'save the file as UTF-8' : `remove it; in a quoted value write ${escaped}`;
    return this.problem(`this line contains ${what} (${escaped})`, remedy, found.index, found.index + 1);
  }

  private scanToken(): Problem | undefined {
    const from = this.position;
    if (this.atCommandStart) {
      this.atCommandStart = false;
      const client = this.match(CLIENT);
      if (client !== undefined) return this.scanClientPrefix(from, client);
    }

    const char = this.source[from];
    if (char === ';' || char === '&') return this.scanSeparator(char);
    if (char === '"') return this.scanQuoted();
    if (char === '@') return this.scanNode();

    const operator = this.take(OPERATOR);
    if (operator === '=' && this.followsOptionName()) return this.scanOption();
    if (operator !== '') {
      this.tokens.push({
        kind: 'operator',
        word: { text: operator, quoted: false, ...this.place(from, this.position) },
      });
      return undefined;
    }

    const text = this.take(BARE_WORD);
    this.verb ??= text.toLowerCase();
    this.tokens.push({ kind: 'word', word: { text, quoted: false, ...this.place(from, this.position) } });
    return this.rejectQuoteInWord();
  }

  /** In the list of an `expect`, such as `["a b", c]`, a bracket or a comma may touch a quoted item. */
  private isInExpectation(): boolean {
    return this.verb === 'expect' && this.source.includes('[');
  }

  private rejectQuoteInWord(): Problem | undefined {
    if (this.source[this.position] !== '"') return undefined;
    if (this.source[this.position - 1] === '[' && this.isInExpectation()) return undefined;
    return this.problem(
      'a quote begins inside a word',
      'put the whole value in quotes, with \\" for a quote in it',
      this.position,
      this.position + 1,
    );
  }

  private scanClientPrefix(from: number, match: RegExpExecArray): Problem | undefined {
    const name = match[1] ?? '';
    const word: WordToken = { text: name, quoted: false, ...this.place(from, from + name.length) };
    if (match[2] === undefined) {
      this.tokens.push({ kind: 'client', name: word });
      return validateName(word, 'client');
    }
    const home: WordToken = { text: match[2], quoted: false, ...this.place(from + name.length + 1, this.position - 1) };
    this.tokens.push({ kind: 'client', name: word, home });
    return validateName(word, 'client') ?? validateName(home, 'node');
  }

  private scanSeparator(char: string): Problem | undefined {
    const at = this.place(this.position, ++this.position);
    const last = this.tokens.at(-1);
    if (char === '&' && (last === undefined || last.kind === 'end')) {
      return new Problem(
        'there is no command before this &',
        'write & after a client operation, and ; between commands',
        at,
      );
    }
    this.atCommandStart = true;
    this.verb = undefined;
    this.tokens.push({ kind: 'end', background: char === '&', at });
    return undefined;
  }

  private scanQuoted(): Problem | undefined {
    const word = this.readQuoted();
    if (isProblem(word)) return word;
    this.tokens.push({ kind: 'word', word });
    return undefined;
  }

  private readQuoted(): WordToken | Problem {
    const from = this.position;
    const to = endOfQuoted(this.source, from);
    if (to === undefined)
      return this.problem('this quote is not closed', 'end the value with "', from, this.source.length);
    const text = unquote(this.source, from, to, this.location);
    if (isProblem(text)) return this.problem(text.what, text.remedy ?? '', text.at?.from ?? from, text.at?.to ?? to);
    this.position = to;

    AFTER_QUOTE.lastIndex = to;
    const endsListItem = /[,\]]/.test(this.source[to] ?? '') && this.isInExpectation();
    if (!AFTER_QUOTE.test(this.source) && !endsListItem) {
      return this.problem(
        'unexpected text after the closing quote',
        'add a space after the quote, or quote the whole value',
        to,
        to + 1,
      );
    }
    return { text, quoted: true, ...this.place(from, to) };
  }

  private scanNode(): Problem | undefined {
    const sign = this.position++;
    const name = this.take(BARE_WORD);
    if (name === '')
      return this.problem('@ must be followed directly by a node name', 'for example: @b', sign, sign + 1);
    const node: WordToken = { text: name, quoted: false, ...this.place(sign + 1, this.position) };
    this.tokens.push({ kind: 'at', node });
    const problem = validateName(node, 'node');
    return problem && new Problem(problem.what, 'a value with @ in it needs quotes: "bob@example.org"', problem.at);
  }

  /**
   * True if the token before `=` is an option name: an unquoted name that is not the verb and has
   * no node suffix (as in `x@c = apple`).
   */
  private followsOptionName(): boolean {
    const last = this.tokens.at(-1);
    if (last?.kind !== 'word' || last.word.quoted || !OPTION_NAME.test(last.word.text)) return false;
    const before = this.tokens.at(-2)?.kind;
    return before !== undefined && before !== 'end' && before !== 'client';
  }

  private scanOption(): Problem | undefined {
    const last = this.tokens.pop();
    if (last?.kind !== 'word') throw new Error('expected an option name before =');
    const written = last.word.text;
    const name: WordToken = { ...last.word, text: written.replace(/^-+/, '').toLowerCase() };

    this.take(SPACE);
    const value = this.readOptionValue(name);
    if (isProblem(value)) return value;
    this.tokens.push({ kind: 'option', option: { name, written, value } });
    return value.quoted ? undefined : this.rejectQuoteInWord();
  }

  private readOptionValue(name: WordToken): WordToken | Problem {
    const start = this.position;
    if (this.source[start] === '"') return this.readQuoted();

    const singleQuoted = this.match(SINGLE_QUOTED_VALUE)?.[1];
    if (singleQuoted !== undefined) return { text: singleQuoted, quoted: true, ...this.place(start, this.position) };

    const text = this.match(NO_VALUE) !== undefined ? '' : this.take(OPTION_VALUE);
    if (text !== '') return { text, quoted: false, ...this.place(start, this.position) };

    const shownName = clipInput(name.text);
    const fromNameToValue = { ...this.place(start - 1, start), from: name.from };
    return new Problem(
      `${shownName}= has no value`,
      `write ${shownName}=value, or "" for an empty one`,
      fromNameToValue,
    );
  }

  /** Consumes and returns the text that the pattern matches here, or '' if it does not match. */
  private take(pattern: RegExp): string {
    return this.match(pattern)?.[0] ?? '';
  }

  private match(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.position;
    const found = pattern.exec(this.source);
    if (found === null) return undefined;
    this.position = pattern.lastIndex;
    return found;
  }

  private problem(what: string, remedy: string, from: number, to: number): Problem {
    return new Problem(what, remedy, this.place(from, to));
  }
}
