import { shippedData } from '../core/shipped-data.ts';
import { fingerprintOf } from './fingerprint.ts';
import type { Chapter } from './types.ts';

/** The chapters without their prose, commands and choices: enough to count and name tasks, but not to show or run one. */
export interface PreparedOutline {
  readonly fingerprint: string;
  readonly chapters: readonly Chapter[];
}

/** These lists are most of a parsed chapter. */
const EMPTIED_LISTS: ReadonlySet<string> = new Set(['nodes', 'lines', 'statements', 'claims', 'choices', 'near']);

/** An exported page has none. */
const shippedOutline = shippedData<PreparedOutline | undefined>('outline');

/** The build calls this for the built-in book. */
export function prepareOutline(chapters: readonly Chapter[]): PreparedOutline {
  const json = JSON.stringify(chapters, (key, value) => (Array.isArray(value) && EMPTIED_LISTS.has(key) ? [] : value));
  return { fingerprint: fingerprintOf(chapters) ?? '', chapters: JSON.parse(json) };
}

/** The prepared outline, which spares parsing the built-in book. Any other or edited book is returned as it is. */
export function outlineOf(chapters: readonly Chapter[]): readonly Chapter[] {
  const fingerprint = fingerprintOf(chapters);
  const outline = fingerprint === undefined ? undefined : shippedOutline();
  return outline !== undefined && outline.fingerprint === fingerprint ? outline.chapters : chapters;
}
