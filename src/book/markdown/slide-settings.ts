import { isProblem } from '../../core/problem.ts';
import { parseYaml } from '../parse/yaml.ts';

/** `key: value` lines between two `---` lines: a slide's settings in Slidev or remark, or a slide that defines terms. */
export interface KeyBlock {
  /** Only `settings` are hidden, and `export` refuses `ambiguous` ones. */
  readonly kind: 'settings' | 'ambiguous' | 'text';
  readonly line: number;
  /** The line of the closing `---`. */
  readonly lastLine: number;
}

const SLIDEV =
  'background|backgroundSize|camera|clickAnimation|clicks|clicksStart|disabled|export|hide|hideInToc|image|' +
  'layoutClass|level|nested|preload|routeAlias|src|theme|timesplit|title|transition|zoom';
const REMARK = /^(?:background-(?:color|image|position|size)|class|count|exclude|layout|name|template):/;
const DOCUMENTED = new RegExp(`^(?:${SLIDEV}):|${REMARK.source}`);
/** Makes settings of any other keys. remark's `layout: true` does not, because text may follow it. */
const DECISIVE = /^(?:layout(?!: *(?:true|false)\b)|notes?|dragPos):/;
export const KEY: RegExp = /^[a-z][\w-]*:(?=\s|$)/;
export const keysOf = (lines: readonly string[]): string[] => lines.flatMap((line) => KEY.exec(line) ?? []);

/** Undefined for an ordinary slide. `deckKeys` are those of the deck's other settings, such as its theme's `glow:`. */
export function classifyKeyBlock(lines: readonly string[], deckKeys?: Set<string>): KeyBlock['kind'] | undefined {
  const first = lines.find((line) => !/^#(?!#)/.test(line)) ?? '';
  const last = lines.at(-1) ?? '';
  // remark's settings need not be valid YAML.
  const hasOnlyKeys = (): boolean =>
    lines.every((line) => KEY.test(line)) || !isProblem(parseYaml(lines.join('\n'), 1));
  if (lines[0]?.trim() && lines.some((line) => DECISIVE.test(line))) {
    if (hasOnlyKeys()) return /^(?:#|\s*$)/.test(first) ? 'ambiguous' : 'settings';
    if (KEY.test(first)) return 'ambiguous';
  }
  if (!KEY.test(first)) return undefined;
  if (!hasOnlyKeys()) return lines.some((line) => /^ *(?:#|$)/.test(line)) ? undefined : 'text';

  const keys = keysOf(lines);
  // A last `#` line is a title in remark, and a comment in Slidev.
  if (/^ *(?:$|#(?! ?[a-z][\w-]*:))/.test(last) && keys.every((key) => REMARK.test(key)))
    return lines.some((line) => line.trim() === '') ? undefined : 'ambiguous';
  const { length } = keys.filter((key) => DOCUMENTED.test(key) || deckKeys?.has(key));
  if (length === keys.length) return 'settings';
  return last.trim() === '' ? undefined : length > 0 ? 'ambiguous' : 'text';
}
