import { Problem } from '../../core/problem.ts';
import { frontMatterLength, type MarkdownDocument } from '../markdown/document.ts';
import { KEY, type KeyBlock } from '../markdown/slide-settings.ts';
import { FRONT_MATTER_KEYS } from '../parse/chapter.ts';
import { isMarkdownLesson } from '../parse/lesson.ts';
import { documentOf, findNamingComments } from '../parse/private-text.ts';
import type { Chapter } from '../types.ts';
import { findCutText, findNestedComments } from './surprises.ts';
import { findVisibleNotes } from './visible-notes.ts';

export interface ExportFindings {
  readonly refusals: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/**
 * A lesson is refused if an export may show private text, or lose public text. `stripped` is `text` without its private
 * text. Only a web page stores answers, and so needs their names to stay.
 */
export function checkForExport(chapter: Chapter, text: string, stripped: string, isPage: boolean): ExportFindings {
  const inComments = [...findNestedComments(chapter, text), ...findVisibleNotes(chapter, text, stripped)];
  if (!isMarkdownLesson(text, chapter.file)) return { refusals: inComments, warnings: [] };

  const document = documentOf(text);
  const report = (blocks: readonly { line: number }[], what: string, remedy?: string): readonly Problem[] =>
    blocks.map(({ line }) => new Problem(what, remedy, { file: chapter.file, line, from: 0, to: 1 }));
  const blocksOf = (kind: KeyBlock['kind']): KeyBlock[] => document.keyBlocks.filter((block) => block.kind === kind);
  const titleSlide = findTitleSlide(document);
  const leftOut = [...titleSlide, ...blocksOf('settings')];
  const ranges = leftOut.map(({ line, lastLine }) => (lastLine > line + 1 ? `${line}-${lastLine - 1}` : line));
  const remedies =
    'to hide them, write only key: value lines, one of them layout: default; ' +
    'to show them, put a blank line above and below them';
  return {
    refusals: [
      ...inComments,
      ...(isPage ? findNamingComments(chapter, document) : []),
      ...findCutText(chapter, document),
      ...report(
        document.frontMatter.some((line) => KEY.test(line.replace(/^# ?/, ''))) ? [] : titleSlide,
        'this line may be a heading, but is hidden as a comment of the front matter, so `export` refuses the lesson',
        'to show it, remove the --- on line 1; to hide it, add a line layout: default below it',
      ),
      ...report(
        findHiddenSlides(document),
        'this setting hides a slide that readers would see, so `export` refuses the lesson',
        'remove this setting; to keep the slide hidden, also put its heading and text between <!-- and -->',
      ),
      ...report(
        blocksOf('ambiguous'),
        "these lines may be a slide's settings or its text, so `export` refuses the lesson",
        remedies,
      ),
    ],
    warnings: [
      ...report(blocksOf('text'), "these lines look like a slide's settings, but readers see them", remedies),
      ...report(leftOut.slice(0, 1), `lines left out as slide settings: ${ranges.join(', ')}`),
    ],
  };
}

/** A deck that opens with `---` and `# Title` has a first slide that is valid front matter, but has no known key. */
function findTitleSlide({ frontMatter }: MarkdownDocument): readonly Omit<KeyBlock, 'kind'>[] {
  const first = frontMatter.findIndex((line) => line.trim() !== '');
  const hasKnownKey = frontMatter.some((line) => FRONT_MATTER_KEYS.includes(line.split(':')[0] ?? ''));
  if (hasKnownKey || !/^ *#+\s+\S/.test(frontMatter[first] ?? '')) return [];
  return [{ line: first + 2, lastLine: frontMatter.length + 2 }];
}

const HIDES_SLIDE =
  /^(?:(?:hide|hidden|disabled|exclude)[^\S\n]*:[^\S\n]*["']?(?:true|yes)|export:[^\S\n]*false)["']?[^\S\n]*(?:#.*)?$/gim;
/** An attribute of Quarto's headings, and of reveal.js's `<!-- .slide: -->` and `<section>`. */
const HIDING_ATTRIBUTE =
  /^(?:#+\s[^{\n]*\{[^}\n]*|(?:\.slide:|[^\S\n]*<section\b)[^>]*)visibility *= *["']?hidden\b/gim;
const EMPTY_SLIDE = /^\s*(?:<!--(?:(?!-->).)*-->\s*)*(?:--- *\n|$)/s;

/** remark also takes its settings from the top of a slide's text, and from a comment. */
function findHiddenSlides(document: MarkdownDocument): readonly { line: number }[] {
  const { lines, frontMatter, keyBlocks, segments, comments } = document;
  const blocks = keyBlocks.filter(({ kind }) => kind === 'settings');
  const settings = [{ line: 2, lastLine: frontMatter.length + 2 }, ...blocks]
    .map((at) => ({ ...at, text: lines.slice(at.line - 1, at.lastLine - 1).join('\n') }))
    .filter(({ text, lastLine }) => text.match(HIDES_SLIDE) && !EMPTY_SLIDE.test(lines.slice(lastLine).join('\n')));
  const unfenced = segments.flatMap((at) =>
    at.kind === 'fence' ? [] : at.tokens.map(({ type, raw }) => ({ ...at, type, text: raw })),
  );
  const prose = unfenced.filter(({ type }) => type !== 'code');
  // Markdown takes nested HTML for code if it is indented and follows a blank line.
  const indented = unfenced.filter(({ type, text }) => type === 'code' && /^(?: {4}|\t)/.test(text));
  const hasSlides = lines.slice(frontMatterLength(lines)).some((line) => line.trimEnd() === '---');
  const slideTops = hasSlides ? prose : prose.slice(0, 1).filter(({ text }) => /^exclude\b/im.test(text));
  const find = (
    pattern: RegExp,
    places: readonly { text: string; line: number; lastLine: number }[],
  ): { line: number }[] =>
    places.flatMap(({ text, line, lastLine }) =>
      (text.match(pattern) ?? []).map((setting) => ({ line, ...document.locate(setting, line, lastLine) })),
    );
  return [
    ...find(HIDES_SLIDE, [...settings, ...slideTops, ...comments.filter(({ text }) => /^exclude:.*$/.test(text))]),
    ...find(HIDING_ATTRIBUTE, [...prose, ...indented, ...comments.filter(({ text }) => text.startsWith('.slide:'))]),
  ];
}
