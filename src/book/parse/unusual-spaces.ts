import { Problem } from '../../core/problem.ts';

// Web pages and word processors put no-break, wide and zero-width spaces where YAML needs a plain one.

const ZERO_WIDTH = '\\u200b-\\u200f\\u2060\\ufeff\\u00ad';
const UNUSUAL = `\\u00a0\\u1680\\u2000-\\u200a\\u202f\\u205f\\u3000${ZERO_WIDTH}`;
const BLANK = `[ ${UNUSUAL}]`;
const UNUSUAL_SPACE = new RegExp(`[${UNUSUAL}]`);
const ZERO_WIDTH_CHARACTERS = new RegExp(`[${ZERO_WIDTH}]`, 'g');
const INDENTATION = new RegExp(`^${BLANK}*`);
/** The indentation, the dashes of list items, the key with its colon, and the rest of a line. */
const LINE = new RegExp(`^(${BLANK}*)((?:-${BLANK}+)*)([\\w.${ZERO_WIDTH}-]+${BLANK}*:(?:${BLANK}+|$))?(.*)$`, 's');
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
  for (const candidate of [repairSpaces(lines, false), lines, repairSpaces(lines, true)]) {
    const result = parse(candidate);
    if (!Array.isArray(result)) return result;
    // Prefer the errors of a repaired text, which are the ones that the author can see.
    if (candidate !== lines) best = { lines: candidate, problems: result };
  }
  return best.problems.map((problem) => {
    const index = (problem.at?.line ?? 0) - firstLine;
    const [written = '', repaired = ''] = [lines[index], best.lines[index]];
    const found = UNUSUAL_SPACE.exec(repaired)?.[0];
    if (found === undefined) return problem;
    const name = `U+${found.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`;
    const kind =
      found === '\u00a0'
        ? 'a no-break space'
        : toPlainSpaces(found) === ''
          ? 'an invisible character'
          : 'a special space';
    const column = written.length - repaired.length + repaired.indexOf(found) + 1;
    return new Problem(`${problem.what}; column ${column} has ${kind} (${name})`, problem.remedy, problem.at);
  });
}

function toPlainSpaces(text: string): string {
  return text.replace(ZERO_WIDTH_CHARACTERS, '').replace(/\s/g, ' ');
}

/** `eager` also repairs what may be text, such as `- Note:` with a no-break space after it. */
function repairSpaces(lines: readonly string[], eager: boolean): readonly string[] {
  /** The column of the last key or dash with a value. Lines that are indented further continue that value. */
  let owner = Number.POSITIVE_INFINITY;
  let inFlow = false;
  let textColumn: number | undefined;
  let rootColumn: number | undefined;
  const repairValue = (text: string): string => text.replace(QUOTED_OR_SPACE, (_, quoted?: string) => quoted ?? ' ');
  return lines.map((line) => {
    const [, rawIndent = '', rawDashes = '', rawKey = '', value = ''] = LINE.exec(line) ?? [];
    const indent = toPlainSpaces(rawIndent);
    if (rawIndent === line) return !eager && line.search(/[^ ]/) > owner ? line : indent;
    if (indent.length > owner) {
      // Past the indentation of a text's first line, an unusual space belongs to the text.
      textColumn ??= eager ? indent.length : owner + 1;
      if (eager && inFlow) return indent + repairValue(line.replace(INDENTATION, ''));
      return line.search(/[^ ]/) >= textColumn ? line : line.replace(INDENTATION, indent);
    }
    textColumn = undefined;
    if (value.startsWith('#') && rawDashes + rawKey === '') return indent + value;
    rootColumn ??= indent.length;
    const dashes = toPlainSpaces(rawDashes).replace(/-(?! )/g, '- ');
    const column = indent.length + dashes.length;
    // Below the top level, `Note:` with an unusual space after it may begin a text.
    const isKey =
      rawKey !== '' && (column === rootColumn || /:( |$)/.test(rawKey) || (eager && !/^[A-Z]/.test(rawKey)));
    const key = isKey ? toPlainSpaces(rawKey).replace(/:(?! )/, ': ') : rawKey;
    inFlow = /^[[{]/.test(value);
    const isEmpty = (value === '' || value.startsWith('#')) && (isKey || rawKey === '');
    owner = isEmpty
      ? Number.POSITIVE_INFINITY
      : isKey
        ? column
        : indent.length + (dashes === '' ? -1 : dashes.lastIndexOf('-'));
    const rest = eager && /^[[{|>"']/.test(value) ? repairValue(value) : value;
    // After a plain space, an unusual one is the start of the text.
    const textStart = eager || isEmpty ? '' : (LEADING_TEXT.exec(rawKey || rawDashes)?.[1] ?? '');
    return indent + dashes + key + (isKey || rawKey === '' ? textStart : '') + rest;
  });
}
