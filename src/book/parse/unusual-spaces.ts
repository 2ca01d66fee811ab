import { Problem } from '../../core/problem.ts';

// Web pages and word processors put no-break, wide and zero-width spaces where YAML needs a plain one. With `·` for a
// no-break space, `ask:·Why?` has no key, and must be repaired. But the space in `ask: Wait 5·s` is part of the text,
// and must stay.
//
// Some cases could be either, such as the list item `- note:·this`. A cautious repair leaves them as text, and an eager
// repair treats them as syntax.

/** This and `UNUSUAL` are the contents of character classes. `BLANK` is a class that includes the plain space. */
const ZERO_WIDTH = '\\u200b-\\u200f\\u2060\\ufeff\\u00ad';
const UNUSUAL = `\\u00a0\\u1680\\u2000-\\u200a\\u202f\\u205f\\u3000${ZERO_WIDTH}`;
const BLANK = `[ ${UNUSUAL}]`;
const UNUSUAL_SPACE = new RegExp(`[${UNUSUAL}]`);
const ZERO_WIDTH_CHARACTERS = new RegExp(`[${ZERO_WIDTH}]`, 'g');
const INDENTATION = new RegExp(`^${BLANK}*`);
/** The indentation, the dashes of list items, the key with its colon, and the rest of a line. */
const LINE = new RegExp(`^(${BLANK}*)((?:-${BLANK}+)*)([\\w.${ZERO_WIDTH}-]+${BLANK}*:(?:${BLANK}+|$))?(.*)$`, 's');
/** Captures the blanks after `: ` or `- `, from the first unusual one on. */
const LEADING_TEXT = new RegExp(`[:-] +([${UNUSUAL}]${BLANK}*)$`);
/** Quoted strings, and the spaces next to the punctuation of `[a, b]`, `{a: b}`, `|` and comments. */
const QUOTED_OR_SPACE = new RegExp(
  `("(?:[^"\\\\]|\\\\.)*"|'[^']*')|(?<=[,:[{}\\]|>"'+-])${BLANK}+|(?<!${BLANK})${BLANK}+(?=[,:}\\]#]|$)`,
  'g',
);

/**
 * Calls `parse` on YAML that starts on line `firstLine`. If it has unusual spaces, tries it with
 * those repaired that cannot be text, then as it is, then with all repaired that could be syntax.
 * If none of these works, the errors name the characters on their lines.
 */
export function parseWithUnusualSpaces<T extends object>(
  lines: readonly string[],
  firstLine: number,
  parse: (lines: readonly string[]) => T | readonly Problem[],
): T | readonly Problem[] {
  if (!lines.some((line) => UNUSUAL_SPACE.test(line))) return parse(lines);

  let best: { readonly lines: readonly string[]; readonly problems: readonly Problem[] } = { lines, problems: [] };
  const cautious = repairSpaces(lines, false);
  const eager = repairSpaces(lines, true);
  for (const candidate of [cautious, lines, eager]) {
    const result = parse(candidate);
    if (!Array.isArray(result)) return result;
    // Prefer the errors of a repaired text, which are the ones that the author can see.
    if (candidate !== lines) best = { lines: candidate, problems: result };
  }
  return best.problems.map((problem) => {
    const index = (problem.at?.line ?? 0) - firstLine;
    return mentionRemainingSpace(problem, lines[index] ?? '', best.lines[index] ?? '');
  });
}

/** Adds to a problem the first unusual space that the repair has left on its line, if there is one. */
function mentionRemainingSpace(problem: Problem, written: string, repaired: string): Problem {
  const found = UNUSUAL_SPACE.exec(repaired)?.[0];
  if (found === undefined) return problem;
  // The column is that in the written line, assuming that the repair changed only what precedes the space.
  const column = written.length - repaired.length + repaired.indexOf(found) + 1;
  return new Problem(`${problem.what}; column ${column} has ${describeSpace(found)}`, problem.remedy, problem.at);
}

function describeSpace(character: string): string {
  const codePoint = `U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`;
  if (character === '\u00a0') return `a no-break space (${codePoint})`;
  if (toPlainSpaces(character) === '') return `an invisible character (${codePoint})`;
  return `a special space (${codePoint})`;
}

function toPlainSpaces(text: string): string {
  return text.replace(ZERO_WIDTH_CHARACTERS, '').replace(/\s/g, ' ');
}

/** `eager` also repairs what may be text, such as `- note:` with a no-break space after it. */
function repairSpaces(lines: readonly string[], eager: boolean): readonly string[] {
  const repairer = new SpaceRepairer(eager);
  return lines.map((line) => repairer.repairLine(line));
}

/** Makes the spaces next to punctuation plain, outside quoted strings. */
const repairValue = (text: string): string => text.replace(QUOTED_OR_SPACE, (_, quoted?: string) => quoted ?? ' ');

/** The column of the first character that is not a plain space, or -1. */
const plainIndentOf = (line: string): number => line.search(/[^ ]/);

/** Repairs lines from top to bottom, because the lines above decide whether a space is syntax or text. */
class SpaceRepairer {
  private readonly eager: boolean;
  /** The column of the top-level keys. */
  private rootColumn: number | undefined;
  /**
   * The column of the last key or dash, or infinity if that had no value on its line. Lines that are indented further
   * continue that value.
   */
  private entryColumn = Number.POSITIVE_INFINITY;
  /** True if that value is in flow style, such as `[a, b]`. */
  private inFlow = false;
  /** The column from which a space in that value's further lines is text. */
  private textColumn: number | undefined;

  constructor(eager: boolean) {
    this.eager = eager;
  }

  repairLine(line: string): string {
    const [, rawIndent = '', rawDashes = '', rawKey = '', value = ''] = LINE.exec(line) ?? [];
    const indent = toPlainSpaces(rawIndent);

    const isBlank = rawIndent === line;
    if (isBlank) {
      const mayBeText = plainIndentOf(line) > this.entryColumn;
      return mayBeText && !this.eager ? line : indent;
    }
    if (indent.length > this.entryColumn) return this.repairContinuation(line, indent);

    this.textColumn = undefined;
    const isComment = rawDashes === '' && rawKey === '' && value.startsWith('#');
    if (isComment) return indent + value;
    return indent + this.repairEntry(indent.length, rawDashes, rawKey, value);
  }

  private repairContinuation(line: string, indent: string): string {
    // Past the indentation of a text's first line, an unusual space belongs to the text.
    this.textColumn ??= this.eager ? indent.length : this.entryColumn + 1;
    if (this.eager && this.inFlow) return indent + repairValue(line.replace(INDENTATION, ''));
    return plainIndentOf(line) >= this.textColumn ? line : line.replace(INDENTATION, indent);
  }

  /** Repairs a list item or a key with its value. `rawKey` only looks like a key, and may be text. */
  private repairEntry(column: number, rawDashes: string, rawKey: string, rawValue: string): string {
    this.rootColumn ??= column;
    // A dash or colon that had only a zero-width space after it gets a plain one.
    const dashes = toPlainSpaces(rawDashes).replace(/-(?! )/g, '- ');
    const keyColumn = column + dashes.length;
    const hasKey = this.isKey(rawKey, keyColumn);
    const startsWithText = rawKey !== '' && !hasKey;
    const hasValue = startsWithText || (rawValue !== '' && !rawValue.startsWith('#'));

    this.inFlow = /^[[{]/.test(rawValue);
    if (!hasValue) this.entryColumn = Number.POSITIVE_INFINITY;
    else if (hasKey) this.entryColumn = keyColumn;
    else this.entryColumn = column + dashes.lastIndexOf('-');

    const key = hasKey ? toPlainSpaces(rawKey).replace(/:(?! )/, ': ') : rawKey;
    if (this.eager) {
      const startsWithSyntax = /^[[{|>"']/.test(rawValue);
      return dashes + key + (startsWithSyntax ? repairValue(rawValue) : rawValue);
    }
    if (!hasValue || startsWithText) return dashes + key + rawValue;

    // After a plain space, an unusual one is the start of the text.
    const textStart = LEADING_TEXT.exec(rawKey || rawDashes)?.[1] ?? '';
    return dashes + key + textStart + rawValue;
  }

  /**
   * Below the top level, `Note:` with an unusual space after it may begin a text. An eager repair takes it for a key
   * unless it has a capital, as a sentence does.
   */
  private isKey(rawKey: string, column: number): boolean {
    if (rawKey === '') return false;
    const hasPlainSeparator = /:( |$)/.test(rawKey);
    if (column === this.rootColumn || hasPlainSeparator) return true;
    return this.eager && !/^[A-Z]/.test(rawKey);
  }
}
