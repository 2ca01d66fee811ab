import type { Token, Tokens } from 'marked';
import { listComments } from './html.ts';
import { innermostTokens, LessonLexer } from './lexer.ts';

// Finds the comments among marked's tokens, and empties them in the source. Tokens have no positions, and the source
// may be a quoted YAML string or have `# ` before each line. So each `<!--` and `[` is labelled with its offset in the
// source before it is lexed: a token that starts with `<!--‹7›` starts at offset 7.

/** The comments that change what a reader sees, and Marp's `fit`, which is part of a heading's slug. */
const MARKS: readonly string[] = ['', 'word', 'pause', 'background', '/background', 'fit'];
/** Text without a match has no comment and no link definition, and need not be lexed. */
const MAY_HIDE = /<!--|\]:/;
/** White space, also as YAML escapes it, so that a string and its source have the same openings. */
const GAP = String.raw`(?:\s|\\[nt])*`;
/** A comment other than a mark, or a bracket that may start a link definition. */
const OPENING = new RegExp(String.raw`<!--(?!-?>|${GAP}(?:${MARKS.join('|')})${GAP}-->)|\[(?!\^|${GAP}\])`, 'g');
/** U+FDD0 is reserved for internal use, so no text has it. */
const LABEL = /\ufdd0\d+\ufdd0/g;
const LABELLED_OPENING = /^(?:<!--|\[)\ufdd0(\d+)/;
/** Text that may be a link's label, unless it is that of a definition in a code sample. */
const BRACKETED = /\[(?:\\.|[^\\[\]])*\](?!: #)/gs;

export const isPrivate = (inside: string): boolean => !MARKS.includes(inside.trim());

export interface Replacement {
  readonly from: number;
  readonly to: number;
  readonly text: string;
}

/** The replacements must be in order, and must not overlap. */
export const replaceRanges = (source: string, all: readonly Replacement[]): string =>
  all.map(({ from, text }, i) => source.slice(all[i - 1]?.to, from) + text).join('') + source.slice(all.at(-1)?.to);

/** The offset in `source` after `text`, which starts at `from` and may have quote marks or escapes put into it. */
export function findEnd(source: string, from: number, text: string): number {
  let end = from;
  for (const character of text.replace(/\s/g, '').split('')) end = source.indexOf(character, end) + 1 || end;
  // YAML doubles a single quote.
  return text.trimEnd().endsWith("'") && source[end] === "'" ? end + 1 : end;
}

/** The comments, and the link definitions that serve as comments, such as `[//]: # (text)`, in order. */
export function listHiddenTexts(tokens: readonly Token[], keepsTags: boolean = false): readonly string[] {
  const candidates = tokens.filter(({ raw }) => MAY_HIDE.test(raw));
  return innermostTokens(candidates, keepsTags).flatMap(({ type, raw, href }: Tokens.Generic) => {
    if (type === 'html') return listComments(raw);
    return type === 'def' && (href === '' || href.startsWith('#')) ? raw.trim() : [];
  });
}

export const listHiddenInFragment = (markdown: string, keepsTags: boolean = false): readonly string[] =>
  MAY_HIDE.test(markdown) ? listHiddenTexts(new LessonLexer(keepsTags).blockTokens(markdown), keepsTags) : [];

/** Keeps each line's indentation and its `>` or `#`. `filler` keeps an inner line from ending the paragraph. */
const emptyLines = (text: string, filler: string): string =>
  text
    .replace(/^( *)[^\n]*/, '$1')
    .replace(/(\n[ \t>#]*)[^\n]*(?=(\n?))/g, (_, start, end) => start + (end ? filler : ''));

/** Labels match regardless of case and line wrapping. */
const normalizeLabel = (label: string): string => label.toLowerCase().replace(/\s[\s>#]*/g, ' ');

/**
 * Empties in `source` what `listHidden` finds in `markdown`, keeping the lines. The two differ if the source is a YAML
 * string. A definition keeps its label and target if a link uses it.
 */
export function emptyHiddenTexts(
  source: string,
  listHidden: (labelled: string) => readonly string[],
  markdown: string = source,
): string {
  if (!MAY_HIDE.test(source) || source.search(OPENING) < 0) return source;
  const openings = source.matchAll(OPENING);
  const labelled = markdown.replace(OPENING, (opening) => `${opening}\ufdd0${openings.next().value?.index}\ufdd0`);
  let to = 0;
  const ranges = listHidden(labelled).flatMap((hidden) => {
    const from = Number(LABELLED_OPENING.exec(hidden)?.[1] ?? -1);
    if (from < to) return [];
    const text = hidden.replace(LABEL, '');
    to = text.endsWith('-->') ? source.indexOf('-->', from) + '-->'.length : findEnd(source, from, text);
    return { from, to, text: '' };
  });

  const linkLabels = new Set(replaceRanges(source, ranges).match(BRACKETED)?.map(normalizeLabel));
  const emptied = ranges.map(({ from, to }) => {
    const text = source.slice(from, to);
    const [, inside, end] = /^<!--(.*?)(-->)?$/s.exec(text) ?? [];
    if (inside !== undefined) return { from, to, text: `<!--${emptyLines(inside, '.')}${end ?? ''}` };

    const isLinked = linkLabels.has(normalizeLabel(text.slice(0, text.indexOf(']:') + 1)));
    const kept = isLinked ? /^.*?\]:[\s>]*\S*/s.exec(text)?.[0] : undefined;
    // Without a title, a definition would take a next line in quotes or brackets as one.
    const title = /^[\s>#]*["'(]/.test(source.slice(to)) ? ' ()' : '';
    const lineEnds = emptyLines(text.slice(kept?.length), '').replace(/^ +/, '');
    return { from, to, text: (kept ?? '[//]: #') + title + lineEnds };
  });
  return replaceRanges(source, emptied);
}
