/** A use of a parameter in an exercise: `$name`, `$name.field`, `${name}` or `${name.field}`. */
export interface Reference {
  /** As it appears in the text, including any braces or leading backslash. */
  readonly written: string;
  readonly name: string;
  readonly field: string | undefined;
  readonly offset: number;
}

/** Captures `name` or `name.field`: in group 1 if it is in braces, else in group 2. A backslash may precede it. */
const REFERENCE = /\\?\$(?:\{([a-z]\w*(?:\.[a-z]\w*)?)\}|([a-z]\w*(?:\.[a-z]\w*)?))/gi;

export const isParameterName = (name: string): boolean => /^[a-z]\w*$/i.test(name);

function toReference(written: string, path: string, offset: number): Reference {
  const [name = '', field] = path.split('.');
  return { written, name, field, offset };
}

export const findReferences = (text: string): readonly Reference[] =>
  [...text.matchAll(REFERENCE)].map((match) => toReference(match[0], match[1] ?? match[2] ?? '', match.index));

/** Replaces each reference with the result of `resolve`, which is not searched for further ones. */
export const substitute = (text: string, resolve: (reference: Reference) => string): string =>
  text.replace(REFERENCE, (written, braced: string | undefined, bare: string, offset: number) =>
    resolve(toReference(written, braced ?? bare, offset)),
  );

/** A code span or fenced block: its delimiter, and its content. */
const CODE = /(?<![\\`])(`+)(?!`)([\s\S]*?[^`])\1(?!`)/g;

/** Each pattern matches one character that Markdown would not show as it is. */
const MARKUP_PATTERNS = [
  /[\\`*_~[\]<>&$|#!]/, // special anywhere in a line
  /:(?=\/\/)/, // makes a link of https://example.org
  /(?<=www)\./, // makes a link of www.example.org
  /@(?=[\w-]+\.\w)/, // makes a link of ana@example.org
  /(?<=^ *)[-+=]/, // starts a bullet, or underlines a heading
  /(?<=^ *\d+)[.)](?!\d)/, // starts a numbered list, as in "1." but not "1.5"
];
const MARKUP = new RegExp(MARKUP_PATTERNS.map(({ source }) => source).join('|'), 'gm');

/** Escapes with character references. Backslashes will not do, because `\[` starts a formula. */
export const escapeMarkdown = (text: string): string =>
  text.replace(MARKUP, (character) => `&#${character.charCodeAt(0)};`);

/** Encloses text in at least `ticks`, and in more if it contains them. */
export function codeSpan(text: string, ticks: string = '`'): string {
  let delimiter = ticks;
  while (text.includes(delimiter)) delimiter += '`';
  if (text === '') return '';
  const padding = /^`|`$/.test(text) ? ' ' : '';
  return delimiter + padding + text + padding + delimiter;
}

/** Like `substitute`, but the results are shown as they are instead of being read as Markdown. */
export function substituteInMarkdown(markdown: string, resolve: (reference: Reference) => string): string {
  const inProse = (text: string): string => substitute(text, (reference) => escapeMarkdown(resolve(reference)));

  // Prose and code alternate. A value in code needs no escaping, but may need a longer delimiter.
  let result = '';
  let end = 0;
  for (const { 0: written, 1: ticks, 2: code = '', index } of markdown.matchAll(CODE)) {
    const filled = substitute(code, resolve);
    result += inProse(markdown.slice(end, index)) + (filled === code ? written : codeSpan(filled, ticks));
    end = index + written.length;
  }
  return result + inProse(markdown.slice(end));
}
