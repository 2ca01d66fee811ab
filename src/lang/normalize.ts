import { pushAll } from '../core/arrays.ts';
import { isProblem, Problem } from '../core/problem.ts';
import { startsSheet } from '../core/sheet-shape.ts';
import { DURATION_UNIT_PATTERN } from '../core/units.ts';
import { OPENING_QUOTE, readQuotation } from './normalize-quotes.ts';
import { PATH_COMMAND, readQuotedPath } from './quoted-paths.ts';
import { quote } from './quoted-strings.ts';
import { isCommandNumberPrefix, rewriteRulesFor, type SyntaxRewriteRule } from './syntax-rewrite-rules.ts';
import { INVISIBLE_CHARACTERS } from './unicode-characters.ts';

// Rewrites a line as people paste it into the standard notation, before the scanner reads it:
//
//   $ cut a → b   becomes   cut a -> b
//   set x “a b”   becomes   set x "a b"
//
// Errors must still point into the line as it was typed. So the line is handled as a list of `Unit`s, each of which
// remembers where it came from. Invisible characters are removed first. Then, for each command, the `Normalizer` skips
// any prompt, converts the quotations, and applies the rules of syntax-rewrite-rules.ts to the text outside them.

interface Span {
  readonly from: number;
  readonly to: number;
}

/** One UTF-16 unit of the rewritten line, with the part of the original line that it came from. */
interface Unit extends Span {
  readonly char: string;
  readonly quoted?: true;
}

export interface NormalizedLine {
  readonly text: string;
  /**
   * For each index of `text`, its span in the original line. Absent if the indices are the same.
   */
  readonly origins?: readonly Span[];
}

/** Matches lines that may need normalizing. Most lines do not match and are returned unchanged. */
const MAY_DIFFER = new RegExp(
  [
    '[^\\w @.,;&=:/+|-]', // a quote, bracket, prompt or other unusual character
    `[\\d.] +(?:${DURATION_UNIT_PATTERN}|x)\\b`, // wait 2 s
    ' (?:-|t|time|command) ', // cut a - b, rewind time 2s, why command 3
    ': +(?:\\d|loses)', // delay a b: 5ms
    'check ', // may be followed by a sheet
  ].join('|'),
  'i',
);

/** A shell's prompt, or the `▶` or `▌` of the book's examples. */
const SYMBOL_PROMPT = '[>$%›❯▶▌]';
/** `3>`, from `run --echo`. */
const ECHO_PROMPT = String.raw`\d+>`;
/** cap-tutor's own prompt, such as `etcd alice 2.3 s>`. The client is optional. */
const SESSION_PROMPT = String.raw`[a-z][\w-]*\s(?:[A-Za-z][\w./-]*\s)?[\d.]+\s(?:ms|s|min|h|d)>`;
/** Leading spaces, and any prompts that were pasted along with a command. */
const PROMPTS = new RegExp(String.raw`\s*(?:(?:${SYMBOL_PROMPT}|${ECHO_PROMPT}|${SESSION_PROMPT})\s*)*`, 'y');

/** Markdown code, perhaps with a full stop or comma after it. The groups are the backticks and the code. */
const CODE_SPAN = /(`{1,3})((?:"(?:[^"\\]|\\.)*"|[^`"])+)\1[.,]?/y;
/** One word in backticks. */
const CODE_WORD = /^`[\w./:-]+`$/;
/** `alice: ` or `alice@b: ` before the verb. */
const CLIENT_PREFIX = /^[^ :="]+: */;
/** Text that ends with an option's name and its `=`. */
const BEFORE_OPTION_VALUE = / -{0,2}[A-Za-z][\w.-]* *= *$/;
/** A single-quoted value, as in postgresql.conf. After an option's `=`, the scanner handles this form itself. */
const SINGLE_QUOTED_VALUE = /^'[^']*'(?:$|[\s;&])/;

// How many units at the start of a command, or just before a quotation, are examined. With these limits, the cost of
// each word does not grow with the length of the line.
const MAX_HEAD_LENGTH = 200;
const MAX_LOOKBEHIND = 64;

/**
 * Returns the line without prompts, backticks and invisible characters, and with ASCII quotes, dashes and arrows. Text
 * in ASCII double quotes is never changed, except that the backslashes of a Windows path are escaped.
 */
export function normalizeCommandLine(source: string): NormalizedLine | Problem {
  if (!MAY_DIFFER.test(source)) return { text: source };
  const original = source.split('').map((char, from): Unit => ({ char, from, to: from + 1 }));
  const visible = replaceMatches(original, source, { pattern: INVISIBLE_CHARACTERS, standard: '' });
  const units = new Normalizer(original, visible).readCommands();
  return isProblem(units) ? units : { text: textOf(units), origins: units };
}

/**
 * Each `read…` method consumes something at `position` and returns it in standard notation, or returns undefined if
 * there is no such thing. `preceding` is what has been read of the current command.
 */
class Normalizer {
  private readonly original: readonly Unit[];
  /** The units to read, which exclude invisible characters. `line` is their text, and `position` an index of both. */
  private readonly visible: readonly Unit[];
  private readonly line: string;
  private position = 0;

  constructor(original: readonly Unit[], visible: readonly Unit[]) {
    this.original = original;
    this.visible = visible;
    this.line = textOf(visible);
  }

  readCommands(): readonly Unit[] | Problem {
    const parts: (readonly Unit[])[] = [];
    while (this.position < this.line.length) {
      this.match(PROMPTS);
      const command = this.readCodeSpan() ?? this.readCommand();
      if (isProblem(command)) return command;
      const separator = this.visible.slice(this.position, this.position + 1);
      this.position++;
      parts.push(command, separator);
    }
    return parts.flat();
  }

  /** Reads commands that are enclosed in backticks. */
  private readCodeSpan(): readonly Unit[] | Problem | undefined {
    const from = this.position;
    if (this.line[from] !== '`') return undefined;
    const [, ticks = '', body] = this.match(CODE_SPAN) ?? [];
    if (body === undefined)
      return this.line.startsWith('```', from)
        ? new Problem(
            'this line is a Markdown code fence',
            'keep only the commands between the fences',
            this.span(from, from + 3),
          )
        : new Problem('this backtick is not closed', 'write the command without backticks', this.span(from, from + 1));
    const start = from + ticks.length;
    return new Normalizer(this.original, this.visible.slice(start, start + body.length)).readCommands();
  }

  /** Reads up to the next `;` or `&`, or to the end of the line. */
  private readCommand(): readonly Unit[] | Problem {
    const units: Unit[] = [];
    /** True at the start of a word, and at the start of the value in `name=value`. */
    let isWordStart = true;
    /** True from an `=` to the next space. A `#` there does not start a comment. */
    let isInValue = false;
    for (;;) {
      const unit = this.visible[this.position];
      if (unit === undefined || ';&'.includes(unit.char)) return applyRewriteRules(units);
      const { char } = unit;

      const sheet = isWordStart ? this.readSheet(units) : undefined;
      if (sheet !== undefined) return applyRewriteRules(units.concat(sheet));

      const comment = char === '#' && isWordStart && !isInValue ? this.readComment(units) : undefined;
      if (comment !== undefined) return applyRewriteRules(units).concat(comment);

      const opensQuotation = char === '"' || (isWordStart && OPENING_QUOTE.test(char));
      const quotation = opensQuotation ? this.readQuotation(units) : undefined;
      if (isProblem(quotation)) return quotation;

      const isSpace = /\s/.test(char);
      if (quotation !== undefined) {
        pushAll(units, quotation);
      } else {
        units.push(isSpace && char !== '\t' ? { ...unit, char: ' ' } : unit);
        this.position++;
      }

      const startsValue: boolean = char === '=' && !isInValue;
      isWordStart = isSpace || startsValue;
      isInValue = !isSpace && (isInValue || startsValue);
    }
  }

  /** Reads from a `#` to the end of the line, unless it starts a command number such as `#3`. */
  private readComment(preceding: readonly Unit[]): readonly Unit[] | undefined {
    const head = maskQuoted(preceding.slice(0, MAX_HEAD_LENGTH));
    if (isCommandNumberPrefix(head, this.line.slice(this.position + 1))) return undefined;
    const comment = this.visible.slice(this.position);
    this.position = this.line.length;
    return comment;
  }

  /**
   * After `check`, reads a history in course notation (a sheet), such as `P1: W(x)a; P2: R(x)a`. It is quoted to the
   * end of the line, so that its `;` and `|` separate nothing.
   */
  private readSheet(preceding: readonly Unit[]): readonly Unit[] | undefined {
    if (preceding.length > MAX_HEAD_LENGTH || !/^check /i.test(maskQuoted(preceding))) return undefined;
    const from = this.position;
    const text = this.line.slice(from).trimEnd();
    if (!startsSheet(text)) return undefined;
    this.position = this.line.length;
    return asQuoted(unitsOf(quote(text), this.span(from, from + text.length)));
  }

  private readQuotation(preceding: readonly Unit[]): readonly Unit[] | Problem | undefined {
    const before = maskQuoted(preceding.slice(-MAX_LOOKBEHIND));
    const reachesCommandStart = before.length === preceding.length;
    const isPath = reachesCommandStart && PATH_COMMAND.test(before);
    const from = this.position;
    const found = isPath ? readQuotedPath(this.line, from) : readQuotation(this.line, from);
    if (found === undefined) return this.rejectUnclosedQuote(before);

    this.position = found.end;
    const span = this.span(from, found.end);
    const written = this.visible.slice(from, found.end);
    // Backticks around a word mark it as code; it can still be a node name or a keyword.
    if (CODE_WORD.test(textOf(written))) return written.slice(1, -1);
    // Text in ASCII double quotes keeps even its invisible characters.
    if (found.standard === undefined) return asQuoted(this.original.slice(span.from, span.to));

    const isLeftToScanner =
      BEFORE_OPTION_VALUE.test(before) && SINGLE_QUOTED_VALUE.test(this.line.slice(from, found.end + 1));
    return asQuoted(isLeftToScanner ? written : unitsOf(found.standard, span));
  }

  /** An unclosed double quote at the start of a word is an error. Any other is left as text, as is an apostrophe. */
  private rejectUnclosedQuote(before: string): Problem | undefined {
    const isDoubleQuote = '"“„'.includes(this.line.charAt(this.position));
    const startsWord = /(?:^|[ =])$/.test(before);
    if (!isDoubleQuote || !startsWord) return undefined;
    return new Problem('this quote is not closed', 'end the value with "', this.span(this.position, this.line.length));
  }

  private match(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.position;
    const found = pattern.exec(this.line);
    if (found !== null) this.position = pattern.lastIndex;
    return found;
  }

  private span(from: number, to: number): Span {
    return originalSpanOf(this.visible, from, to);
  }
}

/** The span of the original line that the indices from `from` up to `to` came from. */
export function originalSpanOf(origins: readonly Span[], from: number, to: number): Span {
  const end = origins.at(-1)?.to ?? 0;
  return { from: origins[from]?.from ?? end, to: origins[to - 1]?.to ?? end };
}

/** Rewrites one command from its verb on. Each rule sees the result of the previous ones. */
function applyRewriteRules(command: readonly Unit[]): readonly Unit[] {
  const verbAt = CLIENT_PREFIX.exec(maskQuoted(command))?.[0].length ?? 0;
  let units: readonly Unit[] = command.slice(verbAt);
  let text = maskQuoted(units);
  for (const rule of rewriteRulesFor(() => text)) {
    if (text.search(rule.pattern) < 0) continue;
    units = replaceMatches(units, text, rule);
    text = maskQuoted(units);
  }
  return command.slice(0, verbAt).concat(units);
}

/** `text` has one character for each unit. A replacement takes as its origin that of the whole match. */
function replaceMatches(
  units: readonly Unit[],
  text: string,
  { pattern, standard }: SyntaxRewriteRule,
): readonly Unit[] {
  if (text.search(pattern) < 0) return units;
  const parts: (readonly Unit[])[] = [];
  let next = 0;
  for (const { 0: found, index } of text.matchAll(pattern)) {
    parts.push(units.slice(next, index), unitsOf(standard, originalSpanOf(units, index, index + found.length)));
    next = index + found.length;
  }
  return parts.flat().concat(units.slice(next));
}

const unitsOf = (text: string, span: Span): readonly Unit[] => text.split('').map((char) => ({ char, ...span }));
const asQuoted = (units: readonly Unit[]): readonly Unit[] =>
  units.map(({ char, from, to }) => ({ char, from, to, quoted: true }));
const textOf = (units: readonly Unit[]): string => units.map(({ char }) => char).join('');
/**
 * Masks quoted text for pattern matching: replaces every quoted character with `"` and every tab
 * with a space.
 */
const maskQuoted = (units: readonly Unit[]): string =>
  units.map(({ char, quoted }) => (quoted ? '"' : char === '\t' ? ' ' : char)).join('');
