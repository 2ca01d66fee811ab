import { pushAll } from '../../core/arrays.ts';
import { isProblem, Problem, type SourceSpan } from '../../core/problem.ts';
import { clipInput, sanitizeForTerminal } from '../../core/text.ts';
import type { TrackedWrite } from '../../view/tracked-writes.ts';
import type { ChapterParseResult, ClaimMarker, PageBlock, Prediction, Section } from '../types.ts';
import { parsePrediction } from './choices.ts';
import { parseFence } from './fence.ts';
import { isSlug, sanitizeText, slugify, unusedName, YamlFieldReader } from './fields.ts';
import { type CodeFence, isTranscriptCollection, type MarkdownSegment, splitMarkdown, wholeLineSpan } from './markdown-segments.ts';
import { parseYaml } from './yaml.ts';

const FRONT_MATTER_KEYS = ['title', 'slug', 'minutes', 'summary', 'promises'];
const INLINE_COMMENT = /[ \t]*<!--(.*?)-->/gs;
const DEFINED_TERM = /\*\*([^*]+)\*\*\s*<!--\s*word\s*-->/g;
/**
 * Matches claim ids: `S7` corrects a common misconception; `source 14` is a section of the book's
 * source material.
 */
const CLAIM = /\b(?:S\d{1,3}|source \d{1,2})\b/g;
const CHAPTER_FILE_NAME = /^(?:.*[\\/])?(\d{1,4})-[^\\/]*\.md$/i;
/** File size limit, far above any real chapter. */
const MAX_CHARACTERS = 1024 * 1024;
/**
 * Markdown rendering is quadratic in paragraph length if emphasis markers are unclosed. This limit
 * caps it at about half a second.
 */
export const MAX_PARAGRAPH = 4000;

/** The metadata to use where a file gives none. */
export interface ChapterDefaults {
  readonly title: string;
  readonly slug: string;
  readonly number: number;
}

/**
 * Parses a chapter, reporting each error with its file, line and column. An invalid block becomes a
 * `broken` placeholder, so the rest stays readable. With `defaults`, the numbered file name, front
 * matter, section slugs and guess names are optional, and a missing `minutes:` is 0.
 */
export function parseChapter(text: string, file: string, defaults?: ChapterDefaults): ChapterParseResult {
  const inFile = ({ what, remedy, at }: Problem): Problem => new Problem(what, remedy, { ...(at ?? { from: 0, to: 1, line: 1 }), file });
  const number = CHAPTER_FILE_NAME.exec(file)?.[1] ?? defaults?.number;
  if (number === undefined) {
    return {
      problems: [inFile(new Problem(`${clipInput(file)} is not a valid chapter file name`, 'use a name such as 02-replication.md'))],
    };
  }
  if (text.length > MAX_CHARACTERS) return { problems: [inFile(new Problem('this file is larger than 1 MB', 'split the chapter'))] };
  const lines = text.replace(/^\ufeff/, '').split(/\r\n|\n/);
  const controlProblems = findControlCharacters(lines);
  if (controlProblems.length > 0) return { problems: controlProblems.map(inFile) };
  const lenient = defaults !== undefined;
  const front = parseFrontMatter(lines, lenient);
  const problems = [...front.problems];
  const { segments, notes, problems: splitProblems } = splitMarkdown(lines.slice(front.lineCount), front.lineCount + 1);
  pushAll(problems, splitProblems);
  const first = segments.find(({ kind }) => kind !== 'comment');
  const heading = lenient && first?.kind === 'heading' && first.level === 1 ? first.title : undefined;
  const {
    title = heading ?? defaults?.title,
    slug = defaults?.slug,
    minutes = lenient ? 0 : undefined,
    summary = lenient ? '' : undefined,
    promises,
  } = front;
  const opening = { title: title ?? '', number: Number(number) };
  const builder = new SectionBuilder(opening, lines, lenient);
  for (const segment of segments) builder.add(segment);
  const sections = builder.end();
  pushAll(problems, builder.problems);
  const all = problems.map(inFile);
  if (title === undefined || slug === undefined || minutes === undefined || summary === undefined) return { problems: all };
  return {
    chapter: {
      title,
      slug,
      minutes,
      summary,
      promises: promises ?? [],
      terms: findDefinedTerms(text),
      number: Number(number),
      file,
      sections: lenient && isTranscriptCollection(lines) ? sections.map((section) => ({ ...section, continues: false })) : sections,
      notes,
    },
    problems: all,
  };
}

/**
 * Parses the front matter now and the sections on first access, to keep startup fast. Use it only
 * for chapters known to be valid. Speaker notes are omitted.
 */
export function parseChapterLazily(text: string, file: string): ChapterParseResult {
  const { chapter, problems } = parseChapter(text.slice(0, text.indexOf('\n---') + '\n---'.length), file);
  if (chapter === undefined) return parseChapter(text, file);
  let sections: readonly Section[] | undefined;
  const lazyChapter = {
    ...chapter,
    terms: findDefinedTerms(text),
    get sections(): readonly Section[] {
      sections ??= parseChapter(text, file).chapter?.sections ?? [];
      return sections;
    },
  };
  return { chapter: lazyChapter, problems };
}

const findDefinedTerms = (text: string): readonly string[] =>
  [...text.matchAll(DEFINED_TERM)].map(([, word = '']) => word.replace(/\s+/g, ' ').toLowerCase());

/** Rejects terminal control characters up front, so later stages need not sanitise chapter text. */
function findControlCharacters(lines: readonly string[]): readonly Problem[] {
  const found: Problem[] = [];
  lines.forEach((line, i) => {
    // Tabs are allowed because they are significant in Markdown.
    const tabless = line.replaceAll('\t', ' ');
    const safe = sanitizeForTerminal(tabless);
    if (safe === tabless || found.length >= 20) return;
    const from = [...safe].length === [...tabless].length ? firstDifference(safe, tabless) : 0;
    found.push(new Problem('this line contains a terminal control character', 'remove it', { from, to: from + 1, line: i + 1 }));
  });
  return found;
}

function firstDifference(a: string, b: string): number {
  let i = 0;
  while (i < a.length && a[i] === b[i]) i++;
  return i;
}

interface FrontMatter {
  readonly title?: string | undefined;
  readonly slug?: string | undefined;
  readonly minutes?: number | undefined;
  readonly summary?: string | undefined;
  readonly promises?: readonly TrackedWrite[];
  readonly problems: readonly Problem[];
  /** Length of the front matter in lines, including both `---` delimiters. */
  readonly lineCount: number;
}

function parseFrontMatter(lines: readonly string[], optional: boolean): FrontMatter {
  if (lines[0]?.trimEnd() !== '---') {
    if (optional) return { problems: [], lineCount: 0 };
    const remedy = 'start the file with title:, slug:, minutes: and summary: between two --- lines';
    return { problems: [new Problem('the front matter is missing', remedy, wholeLineSpan(lines[0] ?? '', 1))], lineCount: 0 };
  }
  const end = lines.findIndex((line, i) => i > 0 && line.trimEnd() === '---');
  if (end < 0)
    return {
      problems: [new Problem('the front matter is never closed', 'end it with a --- line', { from: 0, to: 3, line: 1 })],
      lineCount: 1,
    };
  const yaml = parseYaml(lines.slice(1, end).join('\n'), 2);
  if (isProblem(yaml)) return { problems: [yaml], lineCount: end + 1 };
  if (yaml.kind !== 'map') {
    return {
      problems: [new Problem('the front matter must be written as key: value', 'for example title: The CAP theorem', yaml.at)],
      lineCount: end + 1,
    };
  }
  // A lesson may carry keys for other tools, such as `author:`.
  const entries = yaml.entries.filter(({ key }) => !optional || FRONT_MATTER_KEYS.includes(key.text));
  const fields = new YamlFieldReader({ ...yaml, entries }, 'the front matter', FRONT_MATTER_KEYS);
  const isOmitted = (key: string): boolean => optional && !fields.has(key);
  return {
    title: isOmitted('title') ? undefined : fields.text('title', 'The CAP theorem'),
    slug: isOmitted('slug') ? undefined : fields.slug('slug', 'cap'),
    minutes: isOmitted('minutes') ? undefined : fields.integer('minutes', 1, 600, '25'),
    summary: isOmitted('summary') ? undefined : fields.text('summary', 'What the theorem says, and what it does not.'),
    promises: parsePromises(fields),
    problems: fields.problems,
    lineCount: end + 1,
  };
}

/**
 * Parses `promises: { seat: { ana: Ana paid } }`, which labels by key and value the writes that
 * clients rely on once acknowledged.
 */
function parsePromises(fields: YamlFieldReader): readonly TrackedWrite[] {
  const keys = fields.get('promises');
  if (keys === undefined) return [];
  const example = 'for example promises: { seat: { ana: Ana paid } }';
  if (keys.kind !== 'map') return fields.reject('promises', 'promises: must map each key to its values and their labels', example) ?? [];
  return keys.entries.flatMap(({ key, value: values }) => {
    if (values.kind !== 'map') return fields.reject('promises', `promises: has no values for ${clipInput(key.text)}`, example) ?? [];
    return values.entries.map(({ key: value, value: text }) => ({
      key: key.text,
      value: value.text,
      text: text.kind === 'text' ? sanitizeText(text.text) : '',
    }));
  });
}

function checkParagraphLength(lines: readonly string[], first: number): Problem | undefined {
  let from = 0;
  let size = 0;
  for (const [i, line] of lines.entries()) {
    if (/^[ \t]*$/.test(line)) {
      from = i + 1;
      size = 0;
    } else size += line.length + 1;
    if (size > MAX_PARAGRAPH)
      return new Problem(
        `this paragraph has more than ${MAX_PARAGRAPH} characters`,
        'split it with a blank line',
        wholeLineSpan(lines[from] ?? '', first + from),
      );
  }
  return undefined;
}

interface SectionDraft {
  readonly slug: string;
  readonly title: string;
  readonly level: 1 | 2;
  readonly number: string;
  readonly at: SourceSpan;
  readonly blocks: PageBlock[];
  readonly claims: ClaimMarker[];
  readonly terms: string[];
}

/** Groups Markdown segments into sections and checks that slugs are unique. */
class SectionBuilder {
  readonly problems: Problem[] = [];
  private readonly chapter: { readonly title: string; readonly number: number };
  private readonly source: readonly string[];
  private readonly sections: Section[] = [];
  private readonly exercises = new Set<string>();
  /** Whether missing and duplicate names are generated instead of reported. */
  private readonly lenient: boolean;
  private section: SectionDraft;
  /** A prediction waiting to be attached to the next run block. */
  private pendingPrediction: Prediction | undefined;

  constructor(chapter: { readonly title: string; readonly number: number }, source: readonly string[], lenient: boolean) {
    this.lenient = lenient;
    this.chapter = chapter;
    this.source = source;
    const at = { from: 0, to: 1, line: 1 };
    this.section = {
      slug: 'start',
      title: chapter.title,
      level: 1,
      number: String(chapter.number),
      at,
      blocks: [],
      claims: [],
      terms: [],
    };
  }

  add(segment: MarkdownSegment): void {
    const at = wholeLineSpan(this.source[segment.line - 1] ?? '', segment.line);
    switch (segment.kind) {
      case 'prose': {
        const long = checkParagraphLength(segment.lines, segment.line);
        if (long === undefined) this.addProse(sanitizeText(segment.lines.join('\n')), at);
        else this.addBrokenBlock([long], at);
        return;
      }
      case 'comment':
        this.addClaims(segment.text, at);
        return;
      case 'heading':
        if (segment.level === 1) this.addTopHeading(segment.title, segment.slug, at);
        else this.openSection(segment.title, segment.slug, at);
        return;
      case 'fence':
        this.addFence(segment, at);
    }
  }

  /** Adds a prose block, stripping the HTML comments that mark defined terms and claims. */
  private addProse(source: string, at: SourceSpan): void {
    pushAll(this.section.terms, findDefinedTerms(source));
    const markdown = source.replace(INLINE_COMMENT, '').trim();
    if (markdown !== '') this.section.blocks.push({ kind: 'prose', markdown, at });
    // A claim marker (an HTML comment such as `<!-- S7 -->`) refers to the block after this prose,
    // which demonstrates the claim.
    for (const { 1: comment = '', index } of source.matchAll(INLINE_COMMENT)) {
      const line = (at.line ?? 1) + source.slice(0, index).split('\n').length - 1;
      this.addClaims(comment, wholeLineSpan(this.source[line - 1] ?? '', line));
    }
  }

  private addClaims(comment: string, at: SourceSpan): void {
    const block = this.section.blocks.length;
    const cited = /\bcited\b/.test(comment);
    for (const [id] of comment.matchAll(CLAIM)) this.section.claims.push({ id, cited, at, block });
  }

  end(): readonly Section[] {
    this.closeSection();
    return this.sections;
  }

  /**
   * Allows a leading `# Title` that repeats the front matter's title, for people who view the file
   * on the web. In a lesson, any other `#` heading starts a section.
   */
  private addTopHeading(title: string, slug: string | undefined, at: SourceSpan): void {
    if (this.section.level === 1 && this.section.blocks.length === 0 && (title === this.chapter.title || this.chapter.title === '')) return;
    if (this.lenient) this.openSection(title, slug, at);
    else this.problems.push(new Problem('a # heading is allowed only for the chapter title', 'sections begin with ##', at));
  }

  private openSection(title: string, slug: string | undefined, at: SourceSpan): void {
    this.closeSection();
    const isTaken = (name: string): boolean => name === 'start' || this.sections.some((other) => other.slug === name);
    const sectionSlug = slug ?? (this.lenient ? unusedName(slugify(title) || 'scene', isTaken) : slugify(title));
    const number = `${this.chapter.number}.${this.sections.filter(({ level }) => level === 2).length + 1}`;
    if (!isSlug(sectionSlug)) {
      this.problems.push(new Problem('this section needs an explicit slug', 'give it one: ## Title <!-- #my-slug -->', at));
    } else if (isTaken(sectionSlug)) {
      this.problems.push(
        new Problem(`the slug ${sectionSlug} is taken by an earlier section`, 'give this one another: ## Title <!-- #my-slug -->', at),
      );
    }
    this.section = { slug: sectionSlug, title, level: 2, number, at, blocks: [], claims: [], terms: [] };
  }

  private closeSection(): void {
    if (this.pendingPrediction !== undefined) {
      this.problems.push(new Problem('this guess has nothing to run', 'put a cap block after it', this.pendingPrediction.at));
      this.pendingPrediction = undefined;
    }
    const { level, blocks } = this.section;
    const [first] = blocks.flatMap((block) => (block.kind === 'run' ? block.lines.flatMap(({ statements }) => statements) : []));
    // In a lesson, a section without commands passes the cluster on to the next one.
    const continues = this.sections.length > 0 && (first === undefined ? this.lenient : first.verb !== 'use');
    if (level === 2 || blocks.length > 0) this.sections.push({ ...this.section, continues });
  }

  private addFence(fence: CodeFence, at: SourceSpan): void {
    if (fence.info === 'guess') {
      const guess = parsePrediction(fence.body, fence.line);
      if ('ask' in guess) this.pendingPrediction = guess;
      else this.addBrokenBlock(guess, at);
      return;
    }
    const parsed = parseFence(fence, at, this.exercises);
    if (!('kind' in parsed)) this.addBrokenBlock(parsed, at);
    else if (parsed.kind === 'run' && this.pendingPrediction !== undefined) {
      const named = this.lenient && parsed.name === undefined ? { name: this.generateName(this.pendingPrediction) } : {};
      this.section.blocks.push({ ...parsed, ...named, guess: this.pendingPrediction });
      this.pendingPrediction = undefined;
    } else this.section.blocks.push(parsed);
  }

  /**
   * Derives a prediction's name from its question text, so that saved answers survive edits
   * elsewhere in the file.
   */
  private generateName({ ask }: Prediction): string {
    const name = unusedName(slugify(`guess ${ask}`), (candidate) => this.exercises.has(candidate));
    this.exercises.add(name);
    return name;
  }

  private addBrokenBlock(problems: readonly Problem[], at: SourceSpan): void {
    pushAll(this.problems, problems);
    this.section.blocks.push({ kind: 'broken', problem: problems[0] ?? new Problem('this block cannot be read', undefined, at), at });
  }
}
