import { formatValue } from '../../lang/format.ts';
import { quote } from '../../lang/quoted-strings.ts';
import type { Options, Tool, ToolForm } from '../../systems/system.ts';

export interface Word {
  readonly text: string;
  readonly quoted: boolean;
}

/** The values of a form's placeholders. */
export type Bindings = Record<string, string>;

const QUOTED = /"(?:[^"\\]|\\.)*"|'(?:[^']|'')*'|“[^”]*”|‘[^’]*’/g;
const WORD = {
  shell: new RegExp(`(?:${QUOTED.source}|[^\\s"'“‘])+|\\S`, 'g'),
  query: new RegExp(`${QUOTED.source}|\\\\[gG]|[^\\s"'“‘(){},:;=\\\\]+|\\S`, 'g'),
};
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r' };

/** Splits text into words and removes their quotes. In a query, punctuation is a word too. */
export function splitToolWords(source: string, syntax: Tool['syntax']): readonly Word[] {
  const unquote = (quoted: string): string => {
    const body = quoted.slice(1, -1);
    if (quoted.startsWith("'")) return body.replaceAll("''", syntax === 'query' ? "'" : '');
    return body.replace(syntax === 'query' ? /\\(.)/g : /\\(["\\$`])/g, (_, char: string) => ESCAPES[char] ?? char);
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
    for (const variant of variantsOf(form, tool)) {
      const bindings = bind(variant, words, tool);
      if (bindings !== undefined) return { form, bindings };
    }
  return undefined;
}

const variantsByForm = new WeakMap<ToolForm, readonly (readonly Word[])[]>();

/** A form's words, with and without each optional part. A line is tried against hundreds of these. */
function variantsOf(form: ToolForm, { syntax }: Tool): readonly (readonly Word[])[] {
  const variants =
    variantsByForm.get(form) ?? expandOptionalParts(form.typed).map((variant) => splitToolWords(variant, syntax));
  variantsByForm.set(form, variants);
  return variants;
}

function expandOptionalParts(pattern: string): readonly string[] {
  const optional = /\[([^[\]]*)\]/;
  return optional.test(pattern)
    ? ['$1', ''].flatMap((part) => expandOptionalParts(pattern.replace(optional, part)))
    : [pattern];
}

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
    const name = /^<(\w+)>$/.exec(text)?.[1];
    if (name === undefined) {
      if (!matchesKeyword(foldCase(text), foldCase(word.text))) return undefined;
    } else if (fits(name, word, syntax) && (bindings[name] ?? word.text) === word.text) bindings[name] = word.text;
    else return undefined;
  }
  return pattern.length === words.length ? bindings : undefined;
}

/** Matches alternatives (`replica|slave`) or any method of an object (`rs.*`). */
function matchesKeyword(keyword: string, word: string): boolean {
  return keyword.endsWith('.*') ? word.startsWith(keyword.slice(0, -1)) : keyword.split('|').includes(word);
}

function fits(placeholder: string, { text, quoted }: Word, syntax: Tool['syntax']): boolean {
  if (placeholder === 'n' || placeholder === 'port') return /^\d+$/.test(text);
  if (placeholder === 'name') return /^[a-z][\w.-]*$/i.test(text);
  // In a query, an unquoted word such as NULL is an expression, not data.
  if (syntax === 'query' && ['key', 'value', 'old'].includes(placeholder))
    return quoted || /^-?\d+(\.\d+)?$/.test(text);
  return quoted || !/^["'(){},;=]$/.test(text);
}

/** Fills in a command. Words whose placeholder has no value are left out. */
export function fillToolForm(template: string, bindings: Bindings): string {
  const placeholder = /<(\w+)>/g;
  const format = (value: string): string => (/^none$/i.test(value) ? quote(value) : formatValue(value));
  return template
    .split(' ')
    .filter((word) => [...word.matchAll(placeholder)].every(([, name = '']) => name in bindings))
    .map((word) => word.replace(placeholder, (_, name: string) => format(bindings[name] ?? '')))
    .join(' ');
}
