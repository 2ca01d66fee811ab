import type { Question, QuestionGenerator, RecordedAnswers } from '../../book/exercises/generator.ts';
import { kindOf } from '../../book/exercises/registry.ts';
import { parseLesson } from '../../book/parse/lesson.ts';
import type { Chapter, SessionFactory, Task } from '../../book/types.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { SeededRandom } from '../../core/random.ts';
import { shippedData } from '../../core/shipped-data.ts';
import { didYouMean, isMisspelling } from '../../core/suggest.ts';
import { clipInput } from '../../core/text.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { termAndAliases } from '../../glossary/glossary.ts';
import { stemWords } from '../../glossary/stemming.ts';
import { PRACTICE_KINDS } from '../../lang/book-commands.ts';
import type { BookLocation } from '../controller/locations.ts';
import { findLocation } from '../controller/locations.ts';
import { draftKey } from '../progress/drafts.ts';
import { storageKeysOf } from '../progress/renames.ts';
import { contentSectionsOf } from '../reference/back-matter.ts';
import { bookGlossary, isBuiltInChapter, isTaughtIn } from '../reference/glossary.ts';

/** Something to practise: a source of questions, and the section that teaches it. */
export interface Skill {
  /** The slug of its exercise. */
  readonly id: string;
  /** The names under which its results are stored: the current one, then any former one. */
  readonly keys: readonly [string, ...string[]];
  readonly title: string;
  readonly generator: QuestionGenerator;
  /** The index of the chapter that teaches it, and the slug of the section. */
  readonly chapter: number;
  readonly sectionSlug: string;
}

/** A file of chapters/practice/, which holds one skill of the built-in book. */
interface PracticeFile {
  readonly file: string;
  readonly text: string;
  readonly answers?: RecordedAnswers;
}

/** An entry of chapters/practice/subjects.yaml. */
interface Subject {
  readonly names: readonly string[];
  readonly skills: readonly string[];
}

const practiceData = shippedData<{ readonly files: readonly PracticeFile[]; readonly subjects: readonly Subject[] }>(
  'practice',
);

/** The practice files whose `see:` line, which names the teaching section, points to one of the chapters. */
const filesFor = (chapters: readonly Chapter[]): readonly PracticeFile[] =>
  chapters.some(isBuiltInChapter)
    ? practiceData().files.filter(({ text }) => chapters.some(({ slug }) => text.includes(`\nsee: ${slug}/`)))
    : [];

/** Parses no built-in skill, so that the first screen can ask. */
export const hasSkills = (chapters: readonly Chapter[]): boolean =>
  filesFor(chapters).length > 0 || listSkills(chapters).length > 0;

const skillLists = new WeakMap<readonly Chapter[], readonly Skill[]>();

/**
 * The skills that the chapters teach, by chapter. Those of another author's lesson are its own
 * exercises that can produce new questions.
 */
export function listSkills(chapters: readonly Chapter[]): readonly Skill[] {
  const cached = skillLists.get(chapters);
  if (cached !== undefined) return cached;
  const shipped = filesFor(chapters).flatMap((file) => shippedSkill(file, chapters));
  const own = chapters.filter((chapter) => !isBuiltInChapter(chapter)).flatMap((lesson) => skillsIn(lesson, chapters));
  const skills = [...shipped, ...own].sort((a, b) => a.chapter - b.chapter);
  skillLists.set(chapters, skills);
  return skills;
}

/**
 * Three consecutive fields of a practice file's exercise, which can be read without a YAML parser. It does not match
 * a title in quotes. For example:
 *
 *     slug: some-skill
 *     title: Some skill
 *     see: one-seat/must-it-answer
 */
const PLAIN_FIELDS = /^slug: (\S+)\ntitle: (\w.*)\nsee: (\S+)\/(\S+)$/m;

/**
 * The skill of a practice file. A round asks only a few skills, so parsing is put off until `generator` is first
 * read, provided that `PLAIN_FIELDS` gives everything else. Otherwise the file is parsed at once.
 */
function shippedSkill({ file, text, answers }: PracticeFile, chapters: readonly Chapter[]): readonly Skill[] {
  const parse = (): readonly Skill[] =>
    skillsIn(assertDefined(parseLesson(text, file).chapter, 'a built-in skill parses'), chapters, answers);
  const [, id, title, chapterSlug, sectionSlug] = PLAIN_FIELDS.exec(text) ?? [];
  // `formerly:` gives a previous slug, which belongs in `keys`.
  const hasFormerSlug = text.includes('\nformerly:');
  if (id === undefined || title === undefined || sectionSlug === undefined || hasFormerSlug) return parse();

  const chapter = chapters.findIndex(({ slug }) => slug === chapterSlug);
  let parsed: Skill | undefined;
  const skill: Skill = {
    id,
    keys: [id],
    title,
    chapter,
    sectionSlug,
    get generator() {
      parsed ??= assertDefined(parse()[0], 'a practice file holds a skill');
      return parsed.generator;
    },
  };
  return [skill];
}

/**
 * The exercises of `lesson` that can generate questions. `lesson` is either one of the `chapters`, or a parsed
 * practice file, which is not among them.
 */
function skillsIn(lesson: Chapter, chapters: readonly Chapter[], answers?: RecordedAnswers): readonly Skill[] {
  // Folders of lessons share a progress file, and a slug is unique only within its lesson.
  const keyOf = (slug: string): string => (chapters.includes(lesson) ? draftKey(lesson.slug, slug) : slug);
  return lesson.sections.flatMap((section) =>
    section.blocks.flatMap((block): readonly Skill[] => {
      const generator =
        block.kind === 'exercise' ? kindOf(block.exercise).generator(block.exercise, answers) : undefined;
      if (block.kind !== 'exercise' || generator === undefined) return [];
      const { slug, title, see = '', formerly } = block.exercise;
      // A skill is taught where its `see:` points, or else in its own section. A practice file has no place of its own
      // in the book, so its chapter index is then -1, and the skill is left out.
      const [chapterSlug, seenSlug = ''] = see.split('/');
      const seen = chapters.findIndex((chapter) => chapter.slug === chapterSlug);
      const place =
        seen < 0
          ? { chapter: chapters.indexOf(lesson), sectionSlug: section.slug }
          : { chapter: seen, sectionSlug: seenSlug };
      // The keys that the lesson's `renamed:` replaces. They follow the current key, which is dropped here.
      const renamed = chapters.includes(lesson) ? storageKeysOf(lesson, chapters, slug).slice(1) : [];
      const keys: Skill['keys'] = [keyOf(slug), ...renamed, ...(formerly === undefined ? [] : [keyOf(formerly)])];
      return place.chapter < 0 ? [] : [{ id: slug, keys, title, generator, ...place }];
    }),
  );
}

/** The section that teaches a skill, or else the start of its chapter. This parses the chapter. */
export function teachingSection(
  chapters: readonly Chapter[],
  { chapter, sectionSlug }: Skill,
): BookLocation & { readonly number: string; readonly title: string } {
  const sections = contentSectionsOf(assertDefined(chapters[chapter], 'a skill belongs to a chapter'));
  const scene = Math.max(
    0,
    sections.findIndex(({ slug }) => slug === sectionSlug),
  );
  return { chapter, scene, number: sections[scene]?.number ?? '', title: sections[scene]?.title ?? '' };
}

/** Lists skills in the order in which the book teaches them. */
export const inReadingOrder = (chapters: readonly Chapter[], skills: readonly Skill[]): readonly Skill[] =>
  skills.toSorted(
    (a, b) => a.chapter - b.chapter || teachingSection(chapters, a).scene - teachingSection(chapters, b).scene,
  );

const MAX_SUGGESTIONS = 4;

/** Resolves a topic: a skill, a subject, a chapter or section, a kind of question, or a glossary term. */
export function findSkills(chapters: readonly Chapter[], topic: string): readonly Skill[] | Problem {
  const skills = listSkills(chapters);
  if (skills.length === 0)
    return new Problem(
      'this book has no skills to practise',
      'add an exercise with vary:, or of kind drill or diagnose',
    );
  if (topic === '') return skills;
  const name = topic.toLowerCase().replace(/^chapter\s+/, '');
  for (const find of [skillsNamed, skillsOfSubject, skillsOfPlace, skillsOfKind, skillsOfTerm]) {
    const found = find(chapters, name);
    if (found.length > 0) return found;
  }
  const remedy = suggestTopics(chapters, skills, name);
  return new Problem(`there is nothing to practise for "${clipInput(topic)}"`, remedy);
}

/** The remedy for a topic that matched nothing: the topics that resemble it, or else the sorts of topic. */
function suggestTopics(chapters: readonly Chapter[], skills: readonly Skill[], name: string): string {
  const longStems = stemWords(name).filter((stem) => stem.length > 3);
  const likeness = (skill: Skill): number =>
    longStems.filter((stem) => stemsOf(skill).some((own) => isMisspelling(stem, own))).length;
  const similarSkills = skills.filter((skill) => likeness(skill) > 0).sort((a, b) => likeness(b) - likeness(a));
  const kinds = PRACTICE_KINDS.filter((kind) => skillsOfKind(chapters, kind).length > 0);
  const ids = skills.map(({ id }) => id);
  const corrections = [didYouMean(name, kinds), didYouMean(name, ids)].flatMap((found) => found ?? []);
  const terms = bookGlossary(chapters)
    .suggest(name)
    .filter((term) => skillsOfTerm(chapters, term).length > 0);

  const near = new Set([...corrections, ...similarSkills.map(({ id }) => id), ...terms]);
  if (near.size > 0) return `did you mean ${[...near].slice(0, MAX_SUGGESTIONS).join(', ')}?`;
  return `give ${[...kinds, 'a skill'].join(', ')}, a chapter or a glossary term, as in \`practice ${skills[0]?.id}\``;
}

const stemsOf = ({ id, title }: Skill): readonly string[] => stemWords(`${id} ${title}`);

const skillsNamed = (chapters: readonly Chapter[], name: string): readonly Skill[] =>
  listSkills(chapters).filter(({ id, title }) => id === name.replaceAll(' ', '-') || title.toLowerCase() === name);

/** The skill of another author's lesson is in no subject, because its key includes that lesson. */
export function skillsOfSubject(chapters: readonly Chapter[], name: string): readonly Skill[] {
  const subject = practiceData().subjects.find(({ names }) => names.includes(name.toLowerCase()));
  return listSkills(chapters).filter(({ keys }) => subject?.skills.includes(keys[0]) === true);
}

function skillsOfKind(chapters: readonly Chapter[], name: string): readonly Skill[] {
  const source = /^designs?$/.test(name) ? 'design' : /^diagnos(?:e|is|es)$/.test(name) ? 'diagnose' : undefined;
  return source === undefined ? [] : listSkills(chapters).filter(({ generator }) => generator.source === source);
}

/**
 * The skills of a place: a number such as `3` or `3.3`, or a chapter's slug. Section slugs are not accepted, because
 * they are often ordinary words. A section without skills gives those of its chapter.
 */
function skillsOfPlace(chapters: readonly Chapter[], query: string): readonly Skill[] {
  // A scene of an exported workshop has a `number` such as 6, and an `outlineNumber` such as 1.5.
  // Plain 1 is the chapter.
  const scenes = chapters.length === 1 && query !== '1' ? (chapters[0]?.sections ?? []) : [];
  const scene = scenes.find(
    ({ number, outlineNumber }) => outlineNumber !== undefined && [number, outlineNumber].includes(query),
  );
  const name = scene?.outlineNumber ?? query;
  const [number] = name.split('.');
  const chapter = chapters.findIndex(
    (candidate) => candidate.slug === name || String(candidate.number) === number?.replace(/^0+/, ''),
  );
  const inChapter = listSkills(chapters).filter((skill) => skill.chapter === chapter);
  if (!name.includes('.') || inChapter.length === 0) return inChapter;
  if (isProblem(findLocation(chapters, name))) return [];
  const inSection = inChapter.filter((skill) => teachingSection(chapters, skill).number === (scene?.number ?? name));
  return inSection.length > 0 ? inSection : inChapter;
}

/**
 * The skills that are named after the term or taught in its section. If there are none, those of
 * the chapter that defines it.
 */
function skillsOfTerm(chapters: readonly Chapter[], name: string): readonly Skill[] {
  const entry = bookGlossary(chapters).lookUp(name);
  // A name of one or two letters, such as the alias N, is too short to identify a skill.
  const phrases = [name, ...(entry === undefined ? [] : termAndAliases(entry))]
    .map(stemWords)
    .filter((stems) => stems.join('').length > 2);
  const named = listSkills(chapters).filter((skill) =>
    phrases.some((stems) => stems.every((stem) => stemsOf(skill).includes(stem))),
  );
  const nearby = entry !== undefined && isTaughtIn(chapters, entry) ? skillsOfPlace(chapters, entry.section) : [];
  const inSection = nearby.filter((skill) => teachingSection(chapters, skill).number === entry?.section);
  return named.length + inSection.length > 0 ? [...new Set([...named, ...inSection])] : nearby;
}

/** Skills from all chapters in turn, in a random order within each. */
export function mixSkills(skills: readonly Skill[], random: SeededRandom): readonly Skill[] {
  const shuffled = random.shuffle(skills);
  const turnOf = (skill: Skill): number => shuffled.filter(({ chapter }) => chapter === skill.chapter).indexOf(skill);
  return shuffled.toSorted((a, b) => turnOf(a) - turnOf(b));
}

/** A skill with few variants repeats itself after this many tries. */
const MAX_DRAWS = 12;

/** Draws a question whose key is not among those `asked`, if the skill has one. */
export function* drawQuestion(
  { generator }: Skill,
  seed: number,
  asked: ReadonlySet<string>,
  open: SessionFactory,
): Task<Question> {
  const random = new SeededRandom(seed, 'round');
  for (let draws = 1; ; draws++) {
    const question = yield* generator.draw(random.uint32(), open);
    if (!asked.has(question.key) || draws === MAX_DRAWS) return question;
  }
}
