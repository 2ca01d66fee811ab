import type { Chapter } from '../book/types.ts';
import { openSession } from '../commands/index.ts';
import { isProblem } from '../core/problem.ts';
import { SeededRandom } from '../core/random.ts';
import { runToCompletion } from '../core/run-to-completion.ts';
import { assertDefined } from '../core/unreachable.ts';
import type { Skill } from '../reader/practice/skills.ts';
import { drawQuestion, findSkills, inReadingOrder, mixSkills, teachingSection } from '../reader/practice/skills.ts';
import type { Block } from '../view/block.ts';
import { styled } from '../view/block.ts';
import { render } from '../view/render.ts';
import { formatChapterProblem, formatErrorMessage } from './diagnostics.ts';
import { EXIT_CODE } from './exit-codes.ts';
import { loadBookFolder } from './io/book-folder.ts';
import { prepareWithProgress } from './io/lesson-progress.ts';
import { renderOptionsFor, waitForDrain } from './io/output.ts';

export interface PracticeListing {
  readonly topic: string;
  readonly book: string | undefined;
  readonly ascii: boolean;
  readonly json: boolean;
}

interface Topic {
  readonly chapters: readonly Chapter[];
  readonly skills: readonly Skill[];
}

/** Prints any error and returns undefined. */
function loadTopic({ topic, book: path }: PracticeListing): Topic | undefined {
  const loaded = loadBookFolder(path);
  if (isProblem(loaded)) {
    process.stderr.write(formatErrorMessage(loaded));
    return undefined;
  }

  const book = path === undefined ? loaded : prepareWithProgress(loaded, path);
  for (const problem of book.problems) process.stderr.write(formatChapterProblem(problem));
  if (book.problems.length > 0) return undefined;
  const skills = findSkills(book.chapters, topic);
  if (isProblem(skills)) {
    process.stderr.write(formatErrorMessage(skills));
    return undefined;
  }
  return { chapters: book.chapters, skills };
}

/** `cap-tutor practice --list`. Returns the exit code. */
export function printSkills(options: PracticeListing): number {
  const topic = loadTopic(options);
  if (topic === undefined) return EXIT_CODE.usage;
  const { chapters, skills } = topic;
  const rows = inReadingOrder(chapters, skills).map((skill) => ({
    skill: skill.id,
    title: skill.title,
    section: teachingSection(chapters, skill).number,
    source: skill.generator.source,
  }));
  const table: Block = {
    kind: 'table',
    columns: ['section', 'skill', 'title'].map((title) => ({ title, align: 'left' })),
    rows: rows.map(({ section, skill, title }) => [[section], [styled(skill, 'command')], [title]]),
  };
  const lines = options.json
    ? rows.map((row) => JSON.stringify(row))
    : render([table], renderOptionsFor(process.stdout, options.ascii));
  process.stdout.write(`${lines.join('\n')}\n`);
  return EXIT_CODE.ok;
}

/** `cap-tutor practice --json`: questions with their answers. It touches no progress. */
export async function printQuestions(options: PracticeListing, seed: number, count: number): Promise<number> {
  const topic = loadTopic(options);
  if (topic === undefined) return EXIT_CODE.usage;
  const random = new SeededRandom(seed, 'round');
  const skills = mixSkills(topic.skills, random).map((skill) => ({ skill, asked: new Set<string>() }));
  for (let i = 0; i < count; i++) {
    const { skill, asked } = assertDefined(skills[i % skills.length], 'a topic has a skill');
    const question = runToCompletion(drawQuestion(skill, random.uint32(), asked, openSession));
    // Once a skill has run out of new questions, it starts over.
    if (asked.has(question.key)) asked.clear();
    asked.add(question.key);
    process.stdout.write(
      `${JSON.stringify({ skill: skill.id, ...runToCompletion(question.describe(openSession)) })}\n`,
    );
    await waitForDrain(process.stdout);
  }
  return EXIT_CODE.ok;
}
