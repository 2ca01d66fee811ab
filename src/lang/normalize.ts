import { pushAll } from '../core/arrays.ts';
import { isProblem, Problem } from '../core/problem.ts';
import { startsSheet } from '../core/sheet-shape.ts';
import { DURATION_UNIT_PATTERN } from '../core/units.ts';
import { OPENING_QUOTE, readQuotation } from './normalize-quotes.ts';
import { PATH_COMMAND, readQuotedPath } from './quoted-paths.ts';
import { quote } from './quoted-strings.ts';
import { isCommandNumberPrefix, rewriteRulesFor, type SyntaxRewriteRule } from './syntax-rewrite-rules.ts';
import { INVISIBLE_CHARACTERS } from './unicode-characters.ts';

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
  `[^\\w @.,;&=:/+|-]|[\\d.] +(?:${DURATION_UNIT_PATTERN}|x)\\b| (?:-|t|time|command) |: +(?:\\d|loses)|check `,
  'i',
);
/**
 * Matches prompts pasted along with a command: `> `, `$ `, and cap-tutor's own
 * `etcd alice 2.3 s> `, `3> ` (from `run --echo`) and `▶ ` or `▌ ` (from the book's examples).
 */
const PROMPTS = /\s*(?:(?:[>$%›❯▶▌]|\d+>|[a-z][\w-]*\s(?:[A-Za-z][\w./-]*\s)?[\d.]+\s(?:ms|s|min|h|d)>)\s*)*/y;
const CODE_SPAN = /(`{1,3})((?:"(?:[^"\\]|\\.)*"|[^`"])+)\1[.,]?/y;
const CLIENT_PREFIX = /^[^ :="]+: */;
/** A single-quoted value, as in postgresql.conf. The scanner handles this form itself. */
const SETTING = /^'[^']*'(?:$|[\s;&])/;

/**
 * Rewrites a line as people paste it into the standard notation: without prompts, backticks and
 * invisible characters, and with ASCII quotes, dashes and arrows. Text in ASCII double quotes is
 * never changed, except that the backslashes of a Windows path are escaped.
 */
export function normalizeCommandLine(source: string): NormalizedLine | Problem {
  if (!MAY_DIFFER.test(source)) return { text: source };
  const all = source.split('').map((char, from): Unit => ({ char, from, to: from + 1 }));
  const units = new Normalizer(
    all,
    replaceMatches(all, source, { pattern: INVISIBLE_CHARACTERS, standard: '' }),
  ).commands();
  return isProblem(units) ? units : { text: textOf(units), origins: units };
}

class Normalizer {
  private readonly original: readonly Unit[];
  private readonly visible: readonly Unit[];
  private readonly line: string;
  private position = 0;

  constructor(original: readonly Unit[], visible: readonly Unit[]) {
    this.original = original;
    this.visible = visible;
    this.line = textOf(visible);
  }

  commands(): readonly Unit[] | Problem {
    const parts: (readonly Unit[])[] = [];
    while (this.position < this.line.length) {
      this.match(PROMPTS);
      const command = this.codeSpan() ?? this.command();
      if (isProblem(command)) return command;
      parts.push(command, this.visible.slice(this.position, ++this.position));
    }
    return parts.flat();
  }

  private codeSpan(): readonly Unit[] | Problem | undefined {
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
    return new Normalizer(this.original, this.visible.slice(start, start + body.length)).commands();
  }

  /** Reads up to the next `;` or `&`, or to the end of the line. */
  private command(): readonly Unit[] | Problem {
    const units: Unit[] = [];
    /** True at the start of a word, and at the start of the value in `name=value`. */
    let isWordStart = true;
    let isInValue = false;
    for (;;) {
      const unit = this.visible[this.position];
      if (unit === undefined || ';&'.includes(unit.char)) return applySpellings(units);
      const { char } = unit;

      const sheet = isWordStart ? this.sheet(units) : undefined;
      if (sheet !== undefined) return applySpellings(units.concat(sheet));

      const comment = char === '#' && isWordStart && !isInValue ? this.comment(units) : undefined;
      if (comment !== undefined) return applySpellings(units).concat(comment);

      const opensQuotation = char === '"' || (isWordStart && OPENING_QUOTE.test(char));
      const quotation = opensQuotation ? this.quotation(units) : undefined;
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
  private comment(before: readonly Unit[]): readonly Unit[] | undefined {
    if (isCommandNumberPrefix(maskQuoted(before.slice(0, 200)), this.line.slice(this.position + 1))) return undefined;
    const comment = this.visible.slice(this.position);
    this.position = this.line.length;
    return comment;
  }

  /** After `check`, an exercise sheet is quoted to the end of the line, so its `;` and `|` separate nothing. */
  private sheet(preceding: readonly Unit[]): readonly Unit[] | undefined {
    if (preceding.length > 200 || !/^check /i.test(maskQuoted(preceding))) return undefined;
    const from = this.position;
    const text = this.line.slice(from).trimEnd();
    if (!startsSheet(text)) return undefined;
    this.position = this.line.length;
    return asQuoted(unitsOf(quote(text), this.span(from, from + text.length)));
  }

  private quotation(preceding: readonly Unit[]): readonly Unit[] | Problem | undefined {
    const before = maskQuoted(preceding.slice(-64));
    const isPath = before.length === preceding.length && PATH_COMMAND.test(before);
    const from = this.position;
    const opening = this.line.charAt(from);
    const found = (isPath ? readQuotedPath : readQuotation)(this.line, from);
    if (found === undefined)
      return '"“„'.includes(opening) && /(?:^|[ =])$/.test(before)
        ? new Problem('this quote is not closed', 'end the value with "', this.span(from, this.line.length))
        : undefined;
    this.position = found.end;
    const span = this.span(from, found.end);
    const written = this.visible.slice(from, found.end);
    // Backticks around a word mark it as code; it can still be a node name or a keyword.
    if (/^`[\w./:-]+`$/.test(textOf(written))) return written.slice(1, -1);
    if (found.standard === undefined) return asQuoted(this.original.slice(span.from, span.to));
    const setting = / -{0,2}[A-Za-z][\w.-]* *= *$/.test(before) && SETTING.test(this.line.slice(from, found.end + 1));
    return asQuoted(setting ? written : unitsOf(found.standard, span));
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

function applySpellings(command: readonly Unit[]): readonly Unit[] {
  const verbAt = CLIENT_PREFIX.exec(maskQuoted(command))?.[0].length ?? 0;
  let units: readonly Unit[] = command.slice(verbAt);
  let text = maskQuoted(units);
  for (const spelling of rewriteRulesFor(() => text)) {
    if (text.search(spelling.pattern) < 0) continue;
    units = replaceMatches(units, text, spelling);
    text = maskQuoted(units);
  }
  return command.slice(0, verbAt).concat(units);
}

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
