import type { Token, Tokens } from 'marked';
import { Problem, type SourceSpan } from '../../core/problem.ts';
import { sanitizeText } from '../parse/fields.ts';
import type { SpeakerNote } from '../types.ts';
import { LimitExceeded, TokenConverter } from './converter.ts';
import { LessonLexer, MAX_NESTING, MAX_PARAGRAPH, MAX_TABLE_CELLS, type RefusedToken } from './lexer.ts';
import type { ProseNode } from './model.ts';
import { prepareSource, type SourceComment, type SourceRun, wholeLineSpan } from './source-runs.ts';

/** The parts that give a lesson its structure. Line numbers start at 1. */
export type Segment = SceneHeading | CodeFence | ProseSegment;

interface TokenRange {
  readonly tokens: readonly Token[];
  readonly line: number;
  readonly lastLine: number;
}

/** A heading of level 1 or 2 that is not inside a list or quote. */
export interface SceneHeading extends TokenRange {
  readonly kind: 'heading';
  readonly level: number;
  /** The title as written, from which its slug derives. */
  readonly source: string;
  /** Given as `## Title <!-- #slug -->`. */
  readonly slug: string | undefined;
  readonly underlined: boolean;
}

/** A `cap`, `guess` or `exercise` fence. */
export interface CodeFence {
  readonly kind: 'fence';
  /** The info string after the backticks, with whitespace normalised: `cap transcript`. */
  readonly info: string;
  /** The lines as they are in the file. */
  readonly body: readonly string[];
  /** Line number of the opening fence. */
  readonly line: number;
}

/** Everything else, up to the next heading, book fence or comment on a line of its own. */
export interface ProseSegment extends TokenRange {
  readonly kind: 'prose';
}

const LIMIT_MESSAGES: Readonly<Record<RefusedToken['limit'], readonly [what: string, remedy: string]>> = {
  paragraph: [`this paragraph has more than ${MAX_PARAGRAPH} characters`, 'split it with a blank line'],
  nesting: [`this is nested more than ${MAX_NESTING} levels deep`, 'use fewer levels of lists, quotes or emphasis'],
  table: [`the tables up to here have more than ${MAX_TABLE_CELLS} cells`, 'shorten them, or split the file'],
};

/** The settings of one slide, which tools such as Slidev put between two `---` lines. */
const SLIDE_SETTINGS = /^[a-z][\w-]*:(?:\s|$)/;

/**
 * A lexed Markdown file. Prose is converted to the model on request, because `verify` needs only
 * the fences.
 */
export class MarkdownDocument {
  readonly segments: Segment[] = [];
  readonly comments: readonly SourceComment[];
  readonly notes: readonly SpeakerNote[];
  readonly problems: readonly Problem[];
  private readonly lines: readonly string[];
  private readonly lexer = new LessonLexer();
  private readonly converter = new TokenConverter(this.lexer);

  /** `start` is the index of the first line after the front matter. */
  constructor(lines: readonly string[], start: number = frontMatterLength(lines)) {
    const { runs, comments, notes, linesWithoutNotes, problems } = prepareSource(lines, start);
    this.lines = linesWithoutNotes;
    this.comments = comments;
    this.notes = notes;
    this.problems = problems;
    for (const [i, run] of runs.entries()) this.addRun(run, runs[i + 1]);
  }

  convert(segment: ProseSegment | SceneHeading): readonly ProseNode[] | Problem {
    return this.withinLimits(segment, () => this.converter.blocks(segment.tokens));
  }

  /** Converts Markdown from a YAML field of `fence`. */
  convertField(source: string, { line, body }: CodeFence): readonly ProseNode[] | Problem {
    const lexer = new LessonLexer();
    return this.withinLimits({ line, lastLine: line + body.length }, () => new TokenConverter(lexer).blocks(lexer.blockTokens(source)));
  }

  /** Rewrites the links in `source` that refer to the document's definitions as inline links. */
  resolveReferences(source: string): string {
    const resolve = (tokens: readonly Token[], text: string): string => {
      let resolved = '';
      let from = 0;
      for (const token of tokens) {
        const at = text.indexOf(token.raw, from);
        if (at < 0) continue;
        resolved += text.slice(from, at) + rewrite(token);
        from = at + token.raw.length;
      }
      return resolved + text.slice(from);
    };
    const rewrite = (token: Token): string => {
      const inner = 'tokens' in token ? (token.tokens ?? []) : [];
      if ((token.type !== 'link' && token.type !== 'image') || !token.raw.endsWith(']')) return resolve(inner, token.raw);
      return `${token.type === 'image' ? '!' : ''}[${resolve(inner, token.text)}](<${token.href.replace(/[\\<>]/g, '\\$&')}>)`;
    };
    // To the inline lexer, a fence is a code span, so its content is left alone.
    const isLexable = source.includes('[') && source.length <= MAX_PARAGRAPH;
    return isLexable ? resolve(this.lexer.inlineTokens(source), source) : source;
  }

  /** Finds the first line of `text` in a range of lines. Falls back to the start of the range. */
  locate(text: string, line: number, lastLine: number): SourceSpan {
    const wanted = text.trim().slice(0, 200).split('\n', 1)[0] ?? '';
    for (let n = line; n <= lastLine && wanted !== ''; n++) {
      const from = this.lines[n - 1]?.indexOf(wanted) ?? -1;
      if (from >= 0) return { from, to: from + wanted.length, line: n };
    }
    return wholeLineSpan(this.lines[line - 1] ?? '', line);
  }

  private withinLimits(
    { line, lastLine }: Omit<TokenRange, 'tokens'>,
    convert: () => readonly ProseNode[],
  ): readonly ProseNode[] | Problem {
    try {
      return convert();
    } catch (error) {
      if (!(error instanceof LimitExceeded)) throw error;
      return new Problem(...LIMIT_MESSAGES[error.limit], this.locate(error.source, line, lastLine));
    }
  }

  private addRun({ lines, lineNumbers, startsWithMark }: SourceRun, next: SourceRun | undefined): void {
    const tokens = this.lexer.blockTokens(sanitizeText(lines.join('\n')));
    // In a slide deck, `---` between text and the next title is a separator, and starts no scene.
    const separator = next?.startsWithMark && next.lines[0]?.trimStart().startsWith('#') ? tokens.findLast(isVisible) : undefined;
    let prose: { kind: 'prose'; tokens: Token[]; line: number; lastLine: number } | undefined;
    let index = 0;
    for (const [i, token] of tokens.entries()) {
      const first = index;
      const line = lineNumbers[first] ?? lineNumbers.at(-1) ?? 1;
      const lastLine = lineNumbers[first + countNewlines(token.raw.trimEnd())] ?? line;
      index += countNewlines(token.raw);
      const isMark = startsWithMark && i === 0;
      const underline = token.type === 'heading' && token.raw.trim().includes('\n') ? this.lines[lastLine - 1]?.trim() : undefined;
      if (!isVisible(token) || (underline === '---' && lines[first - 1]?.trim() === '---' && SLIDE_SETTINGS.test(token.raw))) continue;
      if (isMark && token.type === 'code') this.segments.push(this.fenceOf(token as Tokens.Code, line, lines.length));
      else if (token.type === 'heading' && (isMark || (underline !== undefined && (underline !== '---' || token !== separator)))) {
        this.segments.push(this.headingOf(token as Tokens.Heading, line, lastLine, !isMark));
        prose = undefined;
      } else if (prose === undefined) {
        prose = { kind: 'prose', tokens: [token], line, lastLine };
        this.segments.push(prose);
      } else {
        prose.tokens.push(token);
        prose.lastLine = lastLine;
      }
    }
  }

  private fenceOf({ lang = '' }: Tokens.Code, line: number, length: number): CodeFence {
    const isClosed = !this.problems.some(({ at }) => at?.line === line);
    const body = this.lines.slice(line, line + length - (isClosed ? 2 : 1));
    return { kind: 'fence', info: lang.replace(/\s+/g, ' ').toLowerCase(), body, line };
  }

  private headingOf(token: Tokens.Heading, line: number, lastLine: number, underlined: boolean): SceneHeading {
    const written = underlined ? this.lines.slice(line - 1, lastLine - 1).join(' ') : (this.lines[line - 1] ?? '').replace(/^ *#+/, '');
    const named = /<!--\s*#([\w-]+)\s*-->\s*$/.exec(written);
    const source = written.slice(0, named?.index).trim();
    return { kind: 'heading', level: token.depth, source, slug: named?.[1], underlined, tokens: [token], line, lastLine };
  }
}

const isVisible = ({ type }: Token): boolean => type !== 'space';
const countNewlines = (text: string): number => text.split('\n').length - 1;

/** The number of lines of front matter, with both `---` lines. Front matter has no fences. */
function frontMatterLength(lines: readonly string[]): number {
  if (lines[0]?.trimEnd() !== '---') return 0;
  const end = lines.findIndex((line, i) => i > 0 && (line.trimEnd() === '---' || /^(```|~~~)/.test(line)));
  return lines[end]?.trimEnd() === '---' ? end + 1 : 0;
}

/** True for fences that hold commands together with their recorded output. */
export const isTranscriptFence = (info: string): boolean => info === 'cap transcript' || info === 'cap picture';
export const isCommandFence = (info: string): boolean => /^cap(?: name=\S+)?$/.test(info);

/**
 * True for Markdown with recorded transcripts but no front matter or other book fences. Each of its
 * `#` and `##` headings starts a new session, even without `use`.
 */
export function isTranscriptCollection(lines: readonly string[], { segments }: MarkdownDocument = new MarkdownDocument(lines)): boolean {
  return lines[0]?.trimEnd() !== '---' && segments.every((segment) => segment.kind !== 'fence' || isTranscriptFence(segment.info));
}

/**
 * Removes the speaker notes from a Markdown chapter, keeping its line numbers. Do not pass a
 * script: it has no notes, and its values may look like one.
 */
export function stripNotes(text: string): string {
  const lines = text.replace(/^\ufeff/, '').split(/\r?\n/);
  return prepareSource(lines, frontMatterLength(lines)).linesWithoutNotes.join('\n');
}
