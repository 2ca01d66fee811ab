import type { Chapter, Section } from '../../book/types.ts';

/**
 * The source lists and the cheat sheet are extracted from the chapters as Markdown, so they cannot
 * go out of date.
 */

const SOURCES_SLUG = 'sources';

/** Returns the text of the `## Sources` section. */
export function extractSources(chapter: Chapter): string {
  return proseOf(chapter.sections.filter(({ slug }) => slug === SOURCES_SLUG));
}

/** Returns all sections except `## Sources`, which is shown as a reference page. */
export const contentSectionsOf = ({ sections }: Chapter): readonly Section[] => sections.filter(({ slug }) => slug !== SOURCES_SLUG);

export function proseOf(sections: readonly Section[]): string {
  return sections
    .flatMap(({ blocks }) => blocks)
    .flatMap((block) => (block.kind === 'prose' ? [block.markdown] : []))
    .join('\n\n');
}

const QUOTE = /(?:^>[^\n]*\n?)+/gm;
const TAKEAWAY_MARKER = /^\*\*Keep\.\*\*\s*/;
const MISCONCEPTION = /^\*\*The usual telling\.\*\*\s*(.*?)\s*\*\*Precisely\.\*\*\s*(.*)$/;

/** Returns the block quotes without their `>` prefixes. */
const extractBlockQuotes = (chapter: Chapter): readonly string[] =>
  (proseOf(chapter.sections).match(QUOTE) ?? []).map((quote) => quote.replace(/^> ?/gm, '').trim());

/** Returns the block quotes that start with `**Keep.**`, without that marker. */
export const extractTakeaways = (chapter: Chapter): readonly string[] =>
  extractBlockQuotes(chapter).flatMap((quote) => (TAKEAWAY_MARKER.test(quote) ? [quote.replace(TAKEAWAY_MARKER, '')] : []));

/** Returns the complete bold sentences outside block quotes. */
const extractKeySentences = (chapter: Chapter): readonly string[] =>
  [
    ...proseOf(chapter.sections)
      .replace(QUOTE, '')
      .matchAll(/\*\*(.+?)\*\*(?!\*)/gs),
  ]
    .map(([, bold = '']) => bold.replace(/\s+/g, ' '))
    .filter((bold) => / .* .*\."?$/.test(bold));

/**
 * Returns pairs of a common claim and its precise version, from block quotes and two-column tables.
 */
export function extractMisconceptions(chapter: Chapter): readonly { readonly usual: string; readonly precise: string }[] {
  const quoted = extractBlockQuotes(chapter).flatMap((quote) => {
    const [, usual, precise] = MISCONCEPTION.exec(quote.replace(/\s+/g, ' ')) ?? [];
    return usual === undefined || precise === undefined ? [] : [{ usual, precise }];
  });
  const tables = proseOf(chapter.sections).match(/^\| (?:they say|the usual telling) \| precisely \|\n\|[-| ]*\|\n(?:\|.*\n?)+/gm) ?? [];
  const rows = tables.flatMap((table) => table.trim().split('\n').slice(2));
  const cells = rows.map((row) => row.split('|').map((cell) => cell.trim()));
  return [...quoted, ...cells.map(([, usual = '', precise = '']) => ({ usual, precise }))];
}

/** Collects each chapter's takeaways, key sentences and misconceptions. */
export function buildCheatSheet(chapters: readonly Chapter[]): string {
  const parts = chapters.flatMap((chapter) => {
    const takeaways = extractTakeaways(chapter);
    const keySentences = extractKeySentences(chapter).map((sentence) => `- ${sentence}`);
    const misconceptions = extractMisconceptions(chapter).map(({ usual, precise }) => `- *${usual.replace(/\.$/, '')}?* ${precise}`);
    return takeaways.length + keySentences.length + misconceptions.length === 0
      ? []
      : [`**${chapter.number} ${chapter.title}**`, ...takeaways, [...keySentences, ...misconceptions].join('\n')];
  });
  return ['**Takeaways**', ...parts].join('\n\n');
}
