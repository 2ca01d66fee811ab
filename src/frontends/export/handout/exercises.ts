import { kindOf } from '../../../book/exercises/registry.ts';
import { FIGURE_WIDTH, type WorksheetPart } from '../../../book/exercises/worksheet.ts';
import type { Exercise, SessionFactory } from '../../../book/types.ts';
import type { SessionApi } from '../../../session/types.ts';
import { render } from '../../../view/render.ts';
import { bulletList, escapeText, fence, numberedList, prose } from './syntax.ts';
import { commandListing, exerciseTranscript } from './transcripts.ts';

/** An exercise or prediction as Markdown blocks. Empty blocks are left out of the handout. */
export interface PrintedExercise {
  /** A prediction in the text has none. */
  readonly title?: string;
  readonly question: readonly string[];
  /** The line to write on. It and `reminder` are needed only if the answer is elsewhere. */
  readonly blank?: string;
  /** Repeats the question above its answer. */
  readonly reminder?: string;
  readonly answer: readonly string[];
}

export const printAnswer = (text: string): string => `**Answer:** ${escapeText(text)}`;

/** Writes the worksheet of any exercise. */
export function printExercise(exercise: Exercise, open: SessionFactory): PrintedExercise {
  const { task, answer } = kindOf(exercise).print(exercise, open);
  const session = open({});
  const print = (part: WorksheetPart): readonly string[] => {
    const block = printWorksheetPart(part, session, task.includes(part));
    return block === '' || part.label === undefined ? [block] : [part.label, block];
  };
  return {
    title: exercise.title,
    question: [prose(exercise.question), ...task.flatMap(print)],
    answer: [
      ...exercise.hints.map((hint) => prose(`*Hint:* ${hint}`)),
      ...answer.flatMap(print),
      prose(exercise.lesson ?? ''),
    ],
  };
}

function printWorksheetPart(part: WorksheetPart, session: SessionApi, isQuestion: boolean): string {
  switch (part.kind) {
    case 'text':
      return prose(part.markdown);
    case 'answer':
      return printAnswer(part.text);
    case 'bullets': {
      const { items, comments } = part;
      return comments === undefined
        ? bulletList(items)
        : prose(items.map((item, i) => `- ${escapeText(item)} ${comments[i] ?? ''}`).join('\n'));
    }
    case 'numbered':
      return numberedList(part.items);
    case 'figure':
      return fence('text', render([part.block], { width: FIGURE_WIDTH, colour: false, ascii: false }));
    case 'transcript':
      return exerciseTranscript(session, part.lines, isQuestion);
    case 'listing':
      return commandListing(part.lines);
    case 'check':
      // `findFailedExpectations` reports failures for this format.
      return '';
    case 'failure':
      return escapeText(`✗ ${part.problem.what}`);
  }
}
