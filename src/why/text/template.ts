/**
 * How a placeholder prints its fact. `{x}` has the kind `text`, and `{x:node}` the kind `node`.
 *
 * - `text`: verbatim, except for node and command references
 * - `node`: one node or client
 * - `each`: the same, but clauses that differ only in this fact merge into one with a list
 * - `nodes`, `any`: a list of nodes, joined with "and" or with "or"
 * - `item`: a text or a list of texts, which merges like `each`
 * - `time`: a duration in microseconds
 * - `value`: a stored value
 * - `row`: a row's key, as in "row carl" if a client has the same name
 * - `code`: input such as an option, in backticks
 * - `command`: one or more command numbers, as in "`heal` (command 4)"
 * - `quote`: a command's text without its number
 * - `clause`: a nested clause, or several joined with "and"
 */
export type PlaceholderKind =
  | 'text'
  | 'node'
  | 'each'
  | 'nodes'
  | 'any'
  | 'item'
  | 'time'
  | 'value'
  | 'row'
  | 'code'
  | 'command'
  | 'quote'
  | 'clause';

export interface Placeholder {
  readonly name: string;
  readonly kind: PlaceholderKind;
}

/** `{x?was|were}` prints the second form if the fact `x` is a list of several. */
export interface Agreement {
  readonly name: string;
  readonly singular: string;
  readonly plural: string;
}

export type TemplatePart = string | Placeholder | Agreement;

const FIELD = /\{([A-Za-z][A-Za-z0-9]*)(?::([a-z]+)|\?([^|{}]*)\|([^|{}]*))?\}/g;

/** Templates are constants of the program, so this cache stays small. */
const parsedTemplates = new Map<string, readonly TemplatePart[]>();

export function parseTemplate(template: string): readonly TemplatePart[] {
  const known = parsedTemplates.get(template);
  if (known !== undefined) return known;
  const parts: TemplatePart[] = [];
  let end = 0;
  for (const { 0: field, 1: name = '', 2: kind = 'text', 3: singular, 4: plural = '', index } of template.matchAll(
    FIELD,
  )) {
    if (index > end) parts.push(template.slice(end, index));
    parts.push(singular === undefined ? { name, kind: kind as PlaceholderKind } : { name, singular, plural });
    end = index + field.length;
  }
  if (end < template.length) parts.push(template.slice(end));
  parsedTemplates.set(template, parts);
  return parts;
}

export function placeholdersOf(template: string): readonly Placeholder[] {
  return parseTemplate(template).filter((part) => typeof part !== 'string' && 'kind' in part);
}
