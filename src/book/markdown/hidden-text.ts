import type { Token, Tokens } from 'marked';
import { listComments } from './html.ts';
import { innermostTokens, LessonLexer } from './lexer.ts';

// Finds the comments among marked's tokens, and empties them in the source. Tokens have no positions, and the source
// may be a quoted YAML string or have `# ` before each line. So each `<!--` and `[` gets a numbered label before the
// source is lexed: a token that starts with `<!--‹7›` starts at the only such place in the source.

/** The comments that change what a reader sees, and Marp's `fit`, which is part of a heading's slug. */
const MARKS: readonly string[] = ['', 'word', 'pause', 'background', '/background', 'fit'];
/** A comment other than a mark, or a bracket that may start a link definition. */
const OPENING = new RegExp(String.raw`<!--(?!-?>|\s*(?:${MARKS.join('|')})\s*-->)|\[(?!\^|\s*\])`, 'g');
/** U+FDD0 is reserved for internal use, so no text has it. */
const LABEL = /\ufdd0\d+\ufdd0/g;
const LABELLED_OPENING = /^(?:<!--|\[)\ufdd0\d+\ufdd0/;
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
  const candidates = tokens.filter(({ raw }) => raw.includes('<!--') || raw.includes(']:'));
  return innermostTokens(candidates, keepsTags).flatMap(({ type, raw, href }: Tokens.Generic) => {
    if (type === 'html') return listComments(raw);
    return type === 'def' && (href === '' || href.startsWith('#')) ? raw.trim() : [];
  });
}

export const listHiddenInFragment = (markdown: string, keepsTags: boolean = false): readonly string[] =>
  /<!--|\]:/.test(markdown) ? listHiddenTexts(new LessonLexer(keepsTags).blockTokens(markdown), keepsTags) : [];

/** Keeps each line's indentation and its `>` or `#`. `filler` keeps an inner line from ending the paragraph. */
const emptyLines = (text: string, filler: string): string =>
  text
    .replace(/^( *)[^\n]*/, '$1')
    .replace(/(\n[ \t>#]*)[^\n]*(?=(\n?))/g, (_, start, end) => start + (end ? filler : ''));

/** Labels match regardless of case and line wrapping. */
const normalizeLabel = (label: string): string =>
  label
    .replace(LABEL, '')
    .toLowerCase()
    .replace(/\s[\s>#]*/g, ' ');

/** Gives the value of a YAML string the labels of its source. */
export function relabel(value: string, labelled: string): string {
  const labels = labelled.matchAll(LABEL);
  return value.replace(OPENING, (opening) => opening + (labels.next().value?.[0] ?? ''));
}

/** Empties what `listHidden` finds, keeping the lines. A definition keeps its label and target if a link uses it. */
export function emptyHiddenTexts(source: string, listHidden: (labelled: string) => readonly string[]): string {
  if (!source.includes('<!--') && !source.includes(']:')) return source;
  const labelled = source.replace(OPENING, (opening, offset: number) => `${opening}\ufdd0${offset}\ufdd0`);
  if (labelled === source) return source;
  let to = 0;
  const ranges = listHidden(labelled).flatMap((text) => {
    const opening = LABELLED_OPENING.exec(text)?.[0];
    const from = opening === undefined ? -1 : labelled.indexOf(opening, to);
    if (from < 0) return [];
    to = text.endsWith('-->') ? labelled.indexOf('-->', from) + '-->'.length : findEnd(labelled, from, text);
    return { from, to, text: '' };
  });

  const linkLabels = new Set(replaceRanges(labelled, ranges).match(BRACKETED)?.map(normalizeLabel));
  const emptied = ranges.map(({ from, to }) => {
    const text = labelled.slice(from, to).replace(LABEL, '');
    const [, inside, end] = /^<!--(.*?)(-->)?$/s.exec(text) ?? [];
    if (inside !== undefined) return { from, to, text: `<!--${emptyLines(inside, '.')}${end ?? ''}` };

    const isLinked = linkLabels.has(normalizeLabel(text.slice(0, text.indexOf(']:') + 1)));
    const kept = isLinked ? /^.*?\]:[\s>]*\S*/s.exec(text)?.[0] : undefined;
    // Without a title, a definition would take a next line in quotes or brackets as one.
    const title = /^[\s>#]*["'(]/.test(labelled.slice(to)) ? ' ()' : '';
    return {
      from,
      to,
      text: (kept ?? '[//]: #') + title + emptyLines(text.slice(kept?.length), '').replace(/^ +/, ''),
    };
  });
  return replaceRanges(labelled, emptied).replace(LABEL, '');
}
