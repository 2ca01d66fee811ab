import { pushAll } from '../../core/arrays.ts';
import { isProblem, Problem, type SourceSpan } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import type { SpeakerNote } from '../types.ts';
import { extractNotes } from './speaker-notes.ts';

/**
 * A segment of a chapter: a level 1 or 2 heading, a book fence, a comment, or the prose between
 * them. Only constructs at the left margin count (CommonMark allows three spaces), so a fence
 * nested in a list is prose.
 */
export type MarkdownSegment =
  | { readonly kind: 'heading'; readonly level: 1 | 2; readonly title: string; readonly slug?: string; readonly line: number }
  | CodeFence
  | { readonly kind: 'prose'; readonly lines: readonly string[]; readonly line: number }
  | { readonly kind: 'comment'; readonly text: string; readonly line: number };

export interface CodeFence {
  readonly kind: 'fence';
  /** The info string after the backticks, with whitespace normalised: `cap transcript`. */
  readonly info: string;
  readonly body: readonly string[];
  /** Line number of the opening fence. */
  readonly line: number;
}

interface SplitMarkdown {
  readonly segments: readonly MarkdownSegment[];
  readonly problems: readonly Problem[];
  readonly notes: readonly SpeakerNote[];
  readonly linesWithoutNotes: readonly string[];
}

const FENCE = /^ {0,3}(`{3,}|~{3,})\s*([^`]*?)\s*$/;
const HEADING = /^ {0,3}(#{1,2})\s+(.*?)\s*$/;
const HEADING_WITH_SLUG = /^(.*?)\s*<!--\s*#([\w-]+)\s*-->$/;
const COMMENT = /^ {0,3}<!--(.*?)-->\s*$/;

/** Splits Markdown into segments. `first` is the 1-based file line of `input[0]`. */
export function splitMarkdown(input: readonly string[], first: number): SplitMarkdown {
  const lines = [...input];
  const notes: SpeakerNote[] = [];
  const segments: MarkdownSegment[] = [];
  const problems: Problem[] = [];
  let prose: string[] = [];
  let proseAt = first;
  const endProse = (): void => {
    if (prose.some((line) => line.trim() !== '')) segments.push({ kind: 'prose', lines: prose, line: proseAt });
    prose = [];
  };
  for (let i = 0; i < lines.length; i++) {
    const line = first + i;
    const found = lines[i]?.includes('<!--') ? extractNotes(lines, i, line) : [];
    if (isProblem(found)) problems.push(found);
    else pushAll(notes, found);
    // Like any comment on its own line, a note ends the prose before it.
    if (lines[i] === '' && input[i] !== '') endProse();
    const source = lines[i] ?? '';
    const opening = FENCE.exec(source);
    if (opening !== null) {
      const end = findClosingFence(lines, i, opening[1] ?? '');
      if (end === undefined)
        problems.push(
          new Problem('this fence is never closed', `end it with a line ${clipInput(opening[1] ?? '')}`, wholeLineSpan(source, line)),
        );
      const info = (opening[2] ?? '').replace(/\s+/g, ' ').toLowerCase();
      const body = lines.slice(i + 1, end ?? lines.length);
      // Fences in other languages stay in the surrounding prose.
      if (isBookFence(info)) {
        endProse();
        segments.push({ kind: 'fence', info, body, line });
      } else {
        if (prose.length === 0) proseAt = line;
        pushAll(prose, lines.slice(i, (end ?? lines.length) + 1));
      }
      i = end ?? lines.length;
      continue;
    }
    const other = parseHeading(source, line) ?? parseComment(source, line);
    if (other !== undefined) {
      endProse();
      segments.push(other);
      continue;
    }
    if (prose.length === 0) proseAt = line;
    prose.push(source);
  }
  endProse();
  return { segments, problems, notes, linesWithoutNotes: lines };
}

export function wholeLineSpan(source: string, line: number): SourceSpan {
  return { from: source.length - source.trimStart().length, to: Math.max(1, source.trimEnd().length), line };
}

function isBookFence(info: string): boolean {
  return /^(cap|guess|exercise)(?: |$)/.test(info);
}

/** True for fences that hold commands together with their recorded output. */
export const isTranscriptFence = (info: string): boolean => info === 'cap transcript' || info === 'cap picture';
export const isCommandFence = (info: string): boolean => /^cap(?: name=\S+)?$/.test(info);

/**
 * True for Markdown with recorded transcripts but no front matter or other book fences. Each of its
 * sections starts a new session, even without `use`.
 */
export function isTranscriptCollection(lines: readonly string[]): boolean {
  return (
    lines[0]?.trimEnd() !== '---' &&
    splitMarkdown(lines, 1).segments.every((segment) => segment.kind !== 'fence' || isTranscriptFence(segment.info))
  );
}

function findClosingFence(lines: readonly string[], opening: number, ticks: string): number | undefined {
  for (let i = opening + 1; i < lines.length; i++) {
    const mark = /^ {0,3}(`{3,}|~{3,})\s*$/.exec(lines[i] ?? '')?.[1];
    if (mark?.startsWith(ticks)) return i;
  }
  return undefined;
}

function parseHeading(source: string, line: number): MarkdownSegment | undefined {
  const match = HEADING.exec(source);
  if (match === null) return undefined;
  const level = match[1] === '#' ? 1 : 2;
  const text = match[2] ?? '';
  const named = HEADING_WITH_SLUG.exec(text);
  if (named === null) return { kind: 'heading', level, title: text, line };
  return { kind: 'heading', level, title: named[1] ?? '', slug: named[2] ?? '', line };
}

function parseComment(source: string, line: number): MarkdownSegment | undefined {
  const match = COMMENT.exec(source);
  return match === null ? undefined : { kind: 'comment', text: (match[1] ?? '').trim(), line };
}
