import type { Block, Line, TableColumn, TextStyle } from '../../view/block.ts';
import { styled, textBlock } from '../../view/block.ts';
import type { Learner } from '../practice/plan.ts';
import { describeDays, type SkillStatus } from '../practice/schedule.ts';
import { labTable } from './labs.ts';
import { formatSolvedLevels } from './levels.ts';
import { describeWrittenAnswers } from './score.ts';
import { type ChapterSummary, type ProgressSummary, type SkillSummary, summarizeProgress } from './summary.ts';

export { describeDueSkills } from './summary.ts';

const STATUS_STYLES: Readonly<Record<SkillStatus, TextStyle>> = { due: 'accent', weak: 'fail', strong: 'ok', 'not started': 'dim' };
const STATUSES: readonly SkillStatus[] = ['strong', 'due', 'weak', 'not started'];
const GAP = textBlock([]);

const ratio = (count: number, total: number): string => (total === 0 ? '' : `${count} of ${total}`);

/** Where the reader would type a suggested command. */
type Prompt = 'book' | 'shell';

function describeCommand(command: string, prompt: Prompt): Line {
  if (prompt === 'book') return [' Type ', styled(command, 'command'), '.'];
  if (command === 'review') return [' Type ', styled(command, 'command'), ' in the book.'];
  return [' Run ', styled(`cap-tutor ${command}`, 'command'), '.'];
}

/** The page of the `progress` command: the overall result, a next step, chapters, skills and labs. */
export function describeProgress(learner: Learner, prompt: Prompt = 'book'): readonly Block[] {
  const summary = summarizeProgress(learner);
  const labs = [GAP, labTable(learner.progress), textBlock(['Labs run in the shell: ', styled('cap-tutor lab', 'command'), '.'])];
  return [
    ...describeChapters(summary, prompt),
    ...(summary.skills.length === 0 ? [] : [GAP, skillTable(summary.skills)]),
    ...(summary.labs.length === 0 ? [] : labs),
  ];
}

/** The overall result, a next step, and a row per chapter. */
export const describeBookResult = (learner: Learner): readonly Block[] => describeChapters(summarizeProgress(learner), 'book');

export const countWithStatus = (skills: readonly SkillSummary[], status: SkillStatus): number =>
  skills.filter((skill) => skill.status === status).length;

export const describeStatuses = (skills: readonly SkillSummary[]): string =>
  STATUSES.map((status) => `${countWithStatus(skills, status)} ${status}`).join(', ');

export const describeFinished = (chapter: ChapterSummary): string => (chapter.new === 0 ? '✓ done' : `✓ done, ${chapter.new} new`);

function describeChapters(
  { totals, written, chapters, levels, skills, weakTopics, next }: ProgressSummary,
  prompt: Prompt,
): readonly Block[] {
  const finished = chapters.flatMap(({ number, finished, new: added }) =>
    finished ? [added === 0 ? number : `${number} (${added} new)`] : [],
  );
  const lines: readonly (Line | false)[] = [
    finished.length > 0 && [`Finished chapters: ${finished.join(', ')}.`],
    totals.questions > 0 && [`Questions: ${ratio(totals.right, totals.questions)} right at first try, ${totals.unanswered} not answered.`],
    totals.exercises > 0 && [`Exercises: ${ratio(totals.solved, totals.exercises)} solved.`],
    levels.length > 0 && [`Levels: ${formatSolvedLevels(levels)}.`],
    written.total > 0 && [describeWrittenAnswers(written)],
    written.skipped.length > 0 && [`Not written: ${written.skipped.join(', ')}.`],
    skills.length > 0 && [`Skills: ${describeStatuses(skills)}.`],
    weakTopics.length > 0 && [`Weakest topics: ${weakTopics.join('; ')}.`],
    [styled('Next step: ', 'strong'), next.reason, ...(next.command === undefined ? [] : describeCommand(next.command, prompt))],
  ];
  const rows = chapters.map((chapter): readonly Line[] => {
    const own = skills.filter((skill) => skill.chapter === chapter.number);
    const ratios = [
      ratio(chapter.right, chapter.questions),
      ratio(chapter.solved, chapter.exercises),
      ratio(countWithStatus(own, 'strong'), own.length),
    ];
    return [[String(chapter.number)], [chapter.title], ...ratios.map((text) => [text])];
  });
  const columns: readonly TableColumn[] = [
    { title: '', align: 'right' },
    { title: 'chapter', align: 'left', shrink: true },
    ...['questions', 'exercises', 'strong skills'].map((title) => ({ title, align: 'right' }) as const),
  ];
  return [textBlock(...lines.filter((line) => line !== false)), GAP, { kind: 'table', columns, rows }];
}

function skillTable(skills: readonly SkillSummary[]): Block {
  const rows = skills.map(({ section, skill, status, dueInDays }): readonly Line[] => [
    [section],
    [styled(skill, 'command')],
    [styled(status, STATUS_STYLES[status])],
    [dueInDays ? describeDays(dueInDays) : ''],
  ]);
  return { kind: 'table', columns: ['section', 'skill', 'status', 'due again'].map((title) => ({ title, align: 'left' })), rows };
}
