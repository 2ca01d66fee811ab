import { escapeMarkdown } from '../../book/exercises/substitution.ts';
import { plainText } from '../../book/markdown/model.ts';
import { concernsLastResult } from '../../commands/expect/expect.ts';
import { commandNamed } from '../../commands/index.ts';
import { teachingSection } from '../practice/skills.ts';
import { choiceExpectationsOf, type ExercisePart, type RunPart, takesCommands } from '../state/page-parts.ts';
import {
  currentInteractivePart,
  exerciseStateOf,
  isPartFinished,
  type ReaderState,
  runStateOf,
} from '../state/reader-state.ts';
import { questionViewOf } from '../state/selectors.ts';
import { type BookState, practiceRoundOf, type ReducerResult, withoutEffects } from './book-state.ts';
import { appendToLog } from './command-log.ts';
import { showReference } from './reference-pages.ts';

// The simulator's `why` explains the last command. If the question at hand was about something else,
// such as an election, a history or a drill's own case, its written explanation answers instead.

const WHY = /^why( test| more)?$/i;
const MAX_PARAGRAPHS = 2;

/** Returns undefined if the line is for the simulator, as any `why` is once the reader has changed the cluster. */
export function explainQuestion(state: BookState, line: string): ReducerResult | undefined {
  const { reading, panel, link } = state;
  if (!WHY.test(line) || link !== undefined || panel.log.some(({ changedCluster }) => changedCluster === true))
    return undefined;

  const part = reading.selectedRun ?? currentInteractivePart(reading);
  const skill = practiceRoundOf(state)?.current?.request.skill;
  // In practice, the written explanation is already on the page.
  if (skill !== undefined && part?.kind === 'run') return undefined;
  const paragraphs = part?.kind === 'run' ? explainRun(reading, part) : part && explainExercise(reading, part);
  if (paragraphs === undefined) return undefined;

  const remark = [...new Set(paragraphs)].filter((text) => text !== '').join('\n\n');
  // Before the first attempt, there is only help to give.
  if (remark === '') return withoutEffects(showReference(state, { kind: 'lesson-help' }, line));

  // In practice, the reply names the section that teaches the question's skill instead.
  const section = skill && teachingSection(state.chapters, skill);
  const pointer = section && `\`learn\` opens ${section.number} ${escapeMarkdown(section.title)}, which teaches this.`;
  return withoutEffects(appendToLog(state, { command: line, blocks: [], remark: pointer ?? remark, isHelp: true }));
}

/** The paragraphs that explain an example's answered prediction. Undefined if the simulator should explain it. */
function explainRun(reading: ReaderState, run: RunPart): readonly string[] | undefined {
  const view = questionViewOf(reading, run);
  if (view?.kind !== 'graded' || isAboutLastOperation(reading, run)) return undefined;
  const written = [view.feedback, run.lesson ?? quoteProseAfter(reading, run)];
  return written.some((text) => text !== '') ? written : [`Correct answer: ${view.answer}`];
}

/** True if the example ends in a client operation, apart from read-only commands, and every choice tests its result. */
function isAboutLastOperation(reading: ReaderState, run: RunPart): boolean {
  const commands = runStateOf(reading, run).recording?.steps ?? [];
  const last = commands.findLast(({ statement }) => commandNamed(statement.verb)?.changes !== 'view');
  return last?.row?.client !== undefined && choiceExpectationsOf(run).every(concernsLastResult);
}

/** A chapter explains a prediction in the text that follows it. A standalone run has nothing to do with that text. */
function quoteProseAfter({ scenes, scene }: ReaderState, run: RunPart): string {
  const parts = scenes[scene]?.parts ?? [];
  const next = run.standalone ? undefined : parts[parts.indexOf(run) + 1];
  const paragraphs =
    next?.kind === 'text' ? next.nodes.slice(0, MAX_PARAGRAPHS).filter(({ kind }) => kind === 'paragraph') : [];
  // A paragraph that ends in a colon introduces an example.
  const texts = paragraphs.map((node) => plainText([node]).trim()).filter((text) => !text.endsWith(':'));
  return texts.map(escapeMarkdown).join('\n\n');
}

/** The exercise's feedback so far (`announcement`) and, once it is finished, the author's explanation (`lesson`). */
function explainExercise(reading: ReaderState, part: ExercisePart): readonly string[] | undefined {
  // A written answer is usually about the example above it.
  if (takesCommands(part) || part.scoring === 'ungraded') return undefined;
  const { announcement, evidence = '' } = part.interaction.view(
    part.exercise,
    exerciseStateOf(reading, part),
    'keyboard',
  );
  return [...announcement, evidence, isPartFinished(reading, part) ? (part.exercise.lesson ?? '') : ''];
}
