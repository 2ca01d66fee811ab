import type { Question } from '../../book/exercises/generator.ts';
import type { ProseNode } from '../../book/markdown/model.ts';
import { boldText, paragraphOf, textOf } from '../../book/markdown/model.ts';
import type { SessionFactory, Task } from '../../book/types.ts';
import { isProblem, type Problem } from '../../core/problem.ts';
import { SeededRandom } from '../../core/random.ts';
import type { InteractivePart, PagePart, Scene } from '../state/page-parts.ts';
import { ASSUMED_TERMS, exercisePart } from '../state/page-parts.ts';
import type { Learner } from './plan.ts';
import { planRound, selectForMixedRound } from './plan.ts';
import { describeDueDate, recordOf } from './schedule.ts';
import type { Skill } from './skills.ts';
import { drawQuestion, teachingSection } from './skills.ts';

const ROUND_LENGTH = 10;

export interface RoundOptions {
  readonly topic: string;
  /** By default, each round has a new seed. */
  readonly seed?: number | undefined;
  readonly count?: number | undefined;
}

/** A round of practice in progress. Each question is a scene of its own. */
export interface PracticeRound {
  readonly options: RoundOptions;
  readonly plan: readonly { readonly skill: Skill; readonly seed: number }[];
  /** Whether each planned question so far was answered correctly. Contrasts do not count. */
  readonly results: readonly boolean[];
  /** The keys of each skill's questions so far, which later ones avoid. */
  readonly asked: ReadonlyMap<Skill, ReadonlySet<string>>;
  /** Undefined before the first question and on the page of results. */
  readonly current?: AskedQuestion | undefined;
  /** The question that comes next. Undefined if the results do, or are being shown. */
  readonly next: QuestionRequest | undefined;
}

/** A question that may still have to be drawn. Its identity is the key of the job runner's cache. */
export interface QuestionRequest {
  readonly skill: Skill;
  /** True if it follows a miss, as the same case with one change. */
  readonly isContrast: boolean;
  /** True for a contrast that may change more than one thing, or a hidden one. */
  readonly isLoose?: boolean | undefined;
  readonly draw: (open: SessionFactory) => Task<Question>;
}

export interface AskedQuestion {
  readonly request: QuestionRequest;
  readonly question: Question;
  readonly part: InteractivePart;
  /** Its number in the round, from 1. A contrast shares that of the question before it. */
  readonly number: number;
  /** Undefined until it has been answered or passed. */
  readonly isCorrect?: boolean;
  /** True once a wrong first try has been recorded. The question stays open for a second. */
  readonly isMissed?: true;
}

export function createRound(learner: Learner, options: RoundOptions): PracticeRound | Problem {
  const random = new SeededRandom(options.seed ?? learner.now.ms, 'round');
  const planned = planRound(learner, options.topic, options.count ?? ROUND_LENGTH, random);
  if (isProblem(planned)) return planned;
  const round = {
    options,
    plan: planned.map((skill) => ({ skill, seed: random.uint32() })),
    results: [],
    asked: new Map(),
  };
  return { ...round, next: requestFor(round, 0) };
}

function requestFor(
  { plan, asked }: Pick<PracticeRound, 'plan' | 'asked'>,
  index: number,
): QuestionRequest | undefined {
  const planned = plan[index];
  if (planned === undefined) return undefined;
  const { skill, seed } = planned;
  return { skill, isContrast: false, draw: (open) => drawQuestion(skill, seed, asked.get(skill) ?? new Set(), open) };
}

/** Moves on to the question that `round.next` has produced. */
export function withQuestion(
  round: PracticeRound,
  request: QuestionRequest,
  question: Question,
): PracticeRound & { readonly current: AskedQuestion } {
  // Without a name, the answer is not saved among the chapter's.
  const { name: _, ...unnamed } = exercisePart(question.exercise);
  // The scene has the title already.
  const part: InteractivePart = unnamed.kind === 'run' ? { ...unnamed, title: undefined, trackedWrites: [] } : unnamed;
  const number = round.results.length + (request.isContrast ? 0 : 1);
  const asked = new Map(round.asked).set(request.skill, new Set(round.asked.get(request.skill)).add(question.key));
  return {
    ...round,
    asked,
    current: { request, question, part, number },
    next: requestFor({ ...round, asked }, number),
  };
}

/** A miss is followed by a contrast, unless it was one. */
export function withAnswer(round: PracticeRound, current: AskedQuestion, isCorrect: boolean): PracticeRound {
  const answered = { ...round, current: { ...current, isCorrect } };
  if (current.request.isContrast) return answered;
  const contrast = {
    skill: current.request.skill,
    isContrast: true,
    isLoose: current.question.hasLooseContrast,
    draw: (open: SessionFactory) => current.question.contrast(open),
  };
  return { ...answered, results: [...round.results, isCorrect], next: isCorrect ? round.next : contrast };
}

export const isRoundOver = ({ current, next }: PracticeRound): boolean => current === undefined && next === undefined;

export function practiceScene(title: string, parts: readonly PagePart[]): Scene {
  return {
    slug: 'practice',
    number: 'Practice',
    title,
    parts,
    knownTerms: new Set(ASSUMED_TERMS),
    newTerms: [],
    technical: true,
  };
}

/** The score, and each skill with its results and the day on which it comes back. Misses come first. */
export function describeResults(learner: Learner, { plan, results }: PracticeRound): readonly ProseNode[] {
  const { chapters, progress, now } = learner;
  const missed = plan.filter((_, i) => results[i] === false);
  const skills = [...new Set([...missed, ...plan].map(({ skill }) => skill))];
  const mixed = selectForMixedRound(learner);
  const rows = skills.map((skill) => {
    const answers = results.filter((_, i) => plan[i]?.skill === skill);
    const record = recordOf(progress, skill);
    const dueDate = record === undefined ? '' : describeDueDate(record, now.day);
    const cells = [
      skill.title,
      `${answers.filter(Boolean).length} of ${answers.length}`,
      teachingSection(chapters, skill).number,
      mixed.includes(skill) ? dueDate : 'once read',
    ];
    return cells.map((text) => [textOf(text)]);
  });
  return [
    paragraphOf(boldText(`You answered ${results.filter(Boolean).length} of ${results.length} correctly.`)),
    {
      kind: 'table',
      align: [null, null, null, null],
      head: ['skill', 'right', 'section', 'due again'].map((text) => [textOf(text)]),
      rows,
    },
  ];
}
