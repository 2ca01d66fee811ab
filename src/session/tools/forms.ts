import { formatValue } from '../../lang/format.ts';
import { quote } from '../../lang/quoted-strings.ts';
import type { Options, Tool, ToolForm } from '../../systems/system.ts';

// Matches a real tool's command against the forms that its system declares, and fills in our equivalent. For example,
// the form `{ typed: 'put <key> <value>', runs: 'set <key> <value> @<host>' }` matches `put x 1` with the bindings
// `{ key: 'x', value: '1' }`. That gives `set x 1`, since nothing has bound `host`.
//
// In `typed`, `<name>` is a placeholder for one word, `[…]` is optional, `a|b` is either keyword, and `...` matches any
// remaining words.

export interface Word {
  readonly text: string;
  readonly quoted: boolean;
}

/** The values of a form's placeholders. */
export type Bindings = Record<string, string>;

/** A string in double quotes with backslash escapes, in single quotes with `''` for a quote, or in curly quotes. */
const QUOTED = /"(?:[^"\\]|\\.)*"|'(?:[^']|'')*'|“[^”]*”|‘[^’]*’/g;
const WORD = {
  /** A run of strings and other characters up to a space, as in `--user="a b"`, or an unmatched quote. */
  shell: new RegExp(`(?:${QUOTED.source}|[^\\s"'“‘])+|\\S`, 'g'),
  /** A string, MySQL's terminator `\g`, a run of characters without punctuation, or one punctuation mark. */
  query: new RegExp(`${QUOTED.source}|\\\\[gG]|[^\\s"'“‘(){},:;=\\\\]+|\\S`, 'g'),
};
/** In a query, a backslash escapes any character. In a shell, it escapes only these four. */
const ESCAPE = { query: /\\(.)/g, shell: /\\(["\\$`])/g };
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r' };

/** An optional part that has no other inside it. */
const OPTIONAL_PART = /\[([^[\]]*)\]/;
const NUMBER = /^-?\d+(\.\d+)?$/;
const PUNCTUATION = /^["'(){},;=]$/;

/** Splits text into words and removes their quotes. In a query, punctuation is a word too. */
export function splitToolWords(source: string, syntax: Tool['syntax']): readonly Word[] {
  const unquote = (quoted: string): string => {
    const body = quoted.slice(1, -1);
    // In SQL, `''` is a quote. In a shell, it ends one string and begins the next.
    if (quoted.startsWith("'")) return body.replaceAll("''", syntax === 'query' ? "'" : '');
    return body.replace(ESCAPE[syntax], (_, char: string) => ESCAPES[char] ?? char);
  };
  return (source.match(WORD[syntax]) ?? []).map((word) => ({
    text: word.replace(QUOTED, unquote),
    quoted: word.search(QUOTED) === 0,
  }));
}

/** Finds the first form that matches all of the words. */
export function matchForm(
  tool: Tool,
  words: readonly Word[],
  settings: Options,
): { form: ToolForm; bindings: Bindings } | undefined {
  for (const form of tool.forms.filter(({ when }) => when?.(settings) ?? true))
    for (const variant of cachedVariantsOf(form, tool)) {
      const bindings = bind(variant, words, tool);
      if (bindings !== undefined) return { form, bindings };
    }
  return undefined;
}

const variantsByForm = new WeakMap<ToolForm, readonly (readonly Word[])[]>();

/** A form's words, with and without each optional part. A line is tried against hundreds of these. */
function cachedVariantsOf(form: ToolForm, { syntax }: Tool): readonly (readonly Word[])[] {
  const cached = variantsByForm.get(form);
  if (cached !== undefined) return cached;
  const variants = expandOptionalParts(form.typed).map((variant) => splitToolWords(variant, syntax));
  variantsByForm.set(form, variants);
  return variants;
}

function expandOptionalParts(pattern: string): readonly string[] {
  if (!OPTIONAL_PART.test(pattern)) return [pattern];
  const withPart = pattern.replace(OPTIONAL_PART, (_, part: string) => part);
  const withoutPart = pattern.replace(OPTIONAL_PART, '');
  return [...expandOptionalParts(withPart), ...expandOptionalParts(withoutPart)];
}

/** Matches the words against one variant of a form. Undefined if they do not match. */
function bind(
  pattern: readonly Word[],
  words: readonly Word[],
  { syntax, strictArguments }: Tool,
): Bindings | undefined {
  const foldCase = (text: string): string => (strictArguments === true ? text : text.toLowerCase());
  const bindings: Bindings = {};
  for (const [i, { text }] of pattern.entries()) {
    if (text === '...') return bindings;
    const word = words[i];
    if (word === undefined) return undefined;

    const placeholder = /^<(\w+)>$/.exec(text)?.[1];
    if (placeholder === undefined) {
      if (!matchesKeyword(foldCase(text), foldCase(word.text))) return undefined;
      continue;
    }

    // A placeholder that occurs twice must have the same value both times.
    const isConsistent = (bindings[placeholder] ?? word.text) === word.text;
    if (!fits(placeholder, word, syntax) || !isConsistent) return undefined;
    bindings[placeholder] = word.text;
  }
  return pattern.length === words.length ? bindings : undefined;
}

/** Matches alternatives (`replica|slave`) or any method of an object (`rs.*`). */
function matchesKeyword(keyword: string, word: string): boolean {
  return keyword.endsWith('.*') ? word.startsWith(keyword.slice(0, -1)) : keyword.split('|').includes(word);
}

/** A placeholder's name determines which words it accepts. */
function fits(placeholder: string, { text, quoted }: Word, syntax: Tool['syntax']): boolean {
  if (placeholder === 'n' || placeholder === 'port') return /^\d+$/.test(text);
  if (placeholder === 'name') return /^[a-z][\w.-]*$/i.test(text);
  // In a query, an unquoted word such as NULL is an expression, not data.
  if (syntax === 'query' && ['key', 'value', 'old'].includes(placeholder)) return quoted || NUMBER.test(text);
  return quoted || !PUNCTUATION.test(text);
}

/** Fills in a command. Words whose placeholder has no value are left out. */
export function fillToolForm(template: string, bindings: Bindings): string {
  const placeholder = /<(\w+)>/g;
  // In our language, an unquoted `none` means no value.
  const format = (value: string): string => (/^none$/i.test(value) ? quote(value) : formatValue(value));
  return template
    .split(' ')
    .filter((word) => [...word.matchAll(placeholder)].every(([, name = '']) => name in bindings))
    .map((word) => word.replace(placeholder, (_, name: string) => format(bindings[name] ?? '')))
    .join(' ');
}
