import { isProblem } from '../../core/problem.ts';
import { parseYaml } from '../parse/yaml.ts';

// In Slidev and remark, a slide's settings are `key: value` lines between two `---` lines. A slide of terms and their
// meanings has the same form, and its heading looks like a YAML comment. The first key tells the two apart.

/** Lines of `key: value` between two `---` lines. Only `settings` are hidden, and `export` refuses `ambiguous` ones. */
export interface KeyBlock {
  readonly kind: 'settings' | 'ambiguous' | 'text';
  readonly line: number;
  /** The line of the closing `---`. */
  readonly lastLine: number;
}

const SLIDEV =
  'background|backgroundSize|camera|class|clickAnimation|clicks|clicksStart|disabled|dragPos|export|hide|hideInToc|image|' +
  'layout|layoutClass|level|nested|preload|routeAlias|src|theme|timesplit|title|transition|zoom';
const REMARK = 'background-(?:color|image|position|size)|count|exclude|name|template';
/** A line with a setting that one of the two documents. */
export const SETTING: RegExp = new RegExp(`^(?:${SLIDEV}|${REMARK}):`);
const LAYOUTS =
  'center|cover|default|end|fact|full|(?:iframe|image)(?:-left|-right)?|intro|none|quote|section|statement|two-cols(?:-header)?';
/** A setting that cannot be a term and its meaning: a name such as `dragPos`, or one of Slidev's own layouts. */
const UNMISTAKABLE = new RegExp(`^(?=[a-z]+[A-Z])(?:${SLIDEV}):|^layout: *(?:${LAYOUTS})\\s*$`);
const KEY = /^[a-z][\w-]*:(?:\s|$)/;
/** A `#` line other than a commented-out `# key: value`. */
const HEADING = /^ {0,3}#(?! ?[a-z][\w-]*:(?:\s|$))/;

/** Undefined for the lines of an ordinary slide. */
export function classifyKeyBlock(lines: readonly string[]): KeyBlock['kind'] | undefined {
  const first = lines.find((line) => !/^#(?!#)/.test(line)) ?? '';
  const last = lines.at(-1) ?? '';
  const endsAsSlide = last.trim() === '' || (last.startsWith('#') && HEADING.test(last));
  if (!KEY.test(first) || endsAsSlide) return undefined;

  const [, ...laterParagraphs] = lines.join('\n').split(/\n\s*\n/);
  const hasHeading = lines.some((line) => HEADING.test(line));
  // remark's settings need not be valid YAML.
  const hasOnlyKeys = lines.every((line) => KEY.test(line)) || !isProblem(parseYaml(lines.join('\n'), 1));
  if (!hasOnlyKeys) return hasHeading || laterParagraphs.length > 0 ? undefined : 'text';

  if (!SETTING.test(first) && !lines.some((line) => UNMISTAKABLE.test(line))) return 'text';
  // In remark, a slide's text follows its settings, and starts with a heading or after a blank line.
  const mayHaveText = hasHeading || laterParagraphs.some((text) => !SETTING.test(text) && !text.startsWith('#'));
  return mayHaveText ? 'ambiguous' : 'settings';
}
