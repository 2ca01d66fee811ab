import { progressKeysOf } from '../../book/exercises/progress-keys.ts';
import type { SkillRecord } from '../../book/practice-progress.ts';
import type { ReaderProgress } from '../../book/progress.ts';
import { chapterProgress } from '../../book/progress.ts';
import {
  coursePositionOf,
  courseStopOf,
  hasShortCourse,
  isCourseChapter,
  isOnCourse,
} from '../../book/short-course.ts';
import type { Chapter, PageBlock, Section } from '../../book/types.ts';
import { isProblem, type Problem } from '../../core/problem.ts';
import type { SeededRandom } from '../../core/random.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { contentSectionsOf } from '../reference/back-matter.ts';
import type { SkillStatus, WallClockTime } from './schedule.ts';
import { daysUntilDue, recordOf, statusOf } from './schedule.ts';
import type { Skill } from './skills.ts';
import { findSkills, listSkills, mixSkills, skillsOfSubject, teachingSection } from './skills.ts';

// Chooses the skills for a round of practice, preferring those whose text the learner has read. The `SkillStatus` of
// a skill comes from its earlier answers (see schedule.ts). The short course (book/short-course.ts) is a route through
// some of the book's sections. It leaves a few of them early, at a block that is called the stop.

/** What is known about a learner. */
export interface Learner {
  readonly chapters: readonly Chapter[];
  readonly progress: ReaderProgress;
  readonly now: WallClockTime;
}

export const skillsWithStatus = (
  { progress, now }: Learner,
  skills: readonly Skill[],
  status: SkillStatus,
): readonly Skill[] => skills.filter((skill) => statusOf(recordOf(progress, skill), now.day) === status);

/** The share of a round that is kept for new skills, however many are due or weak. */
const NEW_SKILL_SHARE = 0.3;

/**
 * Chooses the skills of a round: those due first, then the weakest, then new ones, then those that
 * are due soonest. If that gives too few, they repeat. An empty `topic` means a mixed round.
 */
export function planRound(
  learner: Learner,
  topic: string,
  count: number,
  random: SeededRandom,
): readonly Skill[] | Problem {
  const { chapters, progress, now } = learner;
  const found = findSkills(chapters, topic);
  if (isProblem(found)) return found;
  const shuffled = mixSkills(found, random);
  const skills = topic === '' ? selectForMixedRound(learner, shuffled) : shuffled;
  const sortedBy = (status: SkillStatus, measure: (record: SkillRecord) => number): readonly Skill[] => {
    const measureSkill = (skill: Skill): number =>
      measure(assertDefined(recordOf(progress, skill), 'a started skill has a record'));
    return skillsWithStatus(learner, skills, status).toSorted((a, b) => measureSkill(a) - measureSkill(b));
  };
  const reviews = [
    ...sortedBy('due', (record) => daysUntilDue(record, now.day)),
    ...sortedBy('weak', ({ right, wrong }) => right / Math.max(1, right + wrong)),
  ];
  const fresh = skillsWithStatus(learner, topic === '' ? skills : selectToStart(learner, topic, skills), 'not started');
  const reviewPlaces = count - Math.min(fresh.length, Math.floor(count * NEW_SKILL_SHARE));
  const ranked = [
    ...reviews.slice(0, reviewPlaces),
    ...fresh,
    ...sortedBy('strong', (record) => daysUntilDue(record, now.day)),
  ];
  return Array.from({ length: count }, (_, i) => assertDefined(ranked[i % ranked.length], 'a round has a skill'));
}

/**
 * The skills that were read. If there are none, those of the short course in its order, or all
 * skills of a book without one.
 */
export function selectForMixedRound(
  learner: Learner,
  skills: readonly Skill[] = listSkills(learner.chapters),
): readonly Skill[] {
  const { chapters } = learner;
  const read = skills.filter((skill) => hasRead(learner, skill));
  if (read.length > 0) return read;
  const inCourse = hasShortCourse(chapters) ? skills.filter((skill) => isInCourse(chapters, skill)) : [];
  return inCourse.length === 0
    ? skills
    : inCourse.toSorted((a, b) => positionOf(chapters, a) - positionOf(chapters, b));
}

/**
 * The skills of a topic that a round may start, with the read ones first. A subject offers them
 * all. Any other topic keeps to the short course while the learner does, and to the chapters that
 * they have begun, unless that leaves nothing.
 */
function selectToStart(learner: Learner, topic: string, skills: readonly Skill[]): readonly Skill[] {
  const { chapters, progress } = learner;
  const read = skills.filter((skill) => hasRead(learner, skill));
  if (skillsOfSubject(chapters, topic).length > 0) return [...new Set([...read, ...skills])];
  const inCourse = isOnCourse(learner) ? skills.filter((skill) => isInCourse(chapters, skill)) : [];
  const offered = inCourse.length > 0 ? inCourse : skills;
  if (read.length === 0) return offered;
  const begun = offered.filter((skill) => hasBegun(progress, chapterOf(chapters, skill)));
  return [...new Set([...read, ...begun])];
}

/**
 * Names the unread chapter or section that teaches a skill. Undefined for a single lesson, which the learner may
 * have heard as a talk.
 */
export function describeUnread(learner: Learner, skill: Skill): string | undefined {
  const { chapters, progress } = learner;
  if (chapters.length === 1 || hasRead(learner, skill)) return undefined;
  const chapter = chapterOf(chapters, skill);
  return hasBegun(progress, chapter)
    ? `unread section ${teachingSection(chapters, skill).number}`
    : `unread chapter ${chapter.number}`;
}

const chapterOf = (chapters: readonly Chapter[], skill: Skill): Chapter =>
  assertDefined(chapters[skill.chapter], 'a skill belongs to a chapter');

const hasBegun = (progress: ReaderProgress, { slug }: Chapter): boolean =>
  progress.at?.chapter === slug || chapterProgress(progress, slug).exercises.size > 0;

/** The position of the skill's section in the short course, from 1. It is 0 if the course skips the section. */
const positionOf = (chapters: readonly Chapter[], skill: Skill): number =>
  coursePositionOf(`${chapterOf(chapters, skill).slug}/${skill.sectionSlug}`);

const isInCourse = (chapters: readonly Chapter[], skill: Skill): boolean =>
  positionOf(chapters, skill) > 0 && skippedBlocksOf(chapters, skill) === undefined;

/**
 * The blocks that teach a skill, if the short course leaves them out: a whole section, or the part
 * behind a stop if the skill's own exercise is there.
 */
function skippedBlocksOf(chapters: readonly Chapter[], skill: Skill): readonly PageBlock[] | undefined {
  const chapter = chapterOf(chapters, skill);
  const section = assertDefined(
    contentSectionsOf(chapter)[teachingSection(chapters, skill).scene],
    'a skill has a section',
  );
  if (positionOf(chapters, skill) === 0) return section.blocks;
  const stop = courseStopOf(chapter, section);
  const blocks = stop === undefined ? [] : section.blocks.slice(stop.index);
  return progressKeysOf({ blocks }).includes(skill.id) ? blocks : undefined;
}

/**
 * Reading is not recorded, so this looks for a later bookmark, or for an answer there or later. Once
 * the short course has been started, text that it skips needs an answer of its own.
 */
export function hasRead({ chapters, progress }: Learner, skill: Skill): boolean {
  const chapter = chapterOf(chapters, skill);
  const { exercises, finished } = chapterProgress(progress, chapter.slug);
  const bookmarked = progress.at?.chapter === chapter.slug ? progress.at.section : undefined;
  // Return early if possible, because accessing the sections parses the chapter.
  if (!hasBegun(progress, chapter)) return false;
  if (finished === true) return true;

  const sections = contentSectionsOf(chapter).slice(teachingSection(chapters, skill).scene);
  const isAnswered = (section: Pick<Section, 'blocks'>): boolean =>
    progressKeysOf(section).some((name) => exercises.has(name));
  // The bookmark, `at`, has this field once the course is started. `place` is the last of its sections that was opened.
  const course = progress.at?.shortCourse;
  if (course !== undefined && hasShortCourse(chapters) && isCourseChapter(chapter)) {
    const skipped = skippedBlocksOf(chapters, skill);
    if (skipped !== undefined) return isAnswered({ blocks: skipped });
    if (positionOf(chapters, skill) < coursePositionOf(course.place)) return true;
  }

  // A bookmark in the teaching section itself may be at its start.
  return sections.some((section, i) => (i > 0 && section.slug === bookmarked) || isAnswered(section));
}
