import { parseSheet } from '../../../checkers/sheets.ts';
import { drawSheet } from '../../../commands/check/sheet-report.ts';
import { isProblem } from '../../../core/problem.ts';
import { capitalize, fullStopAfter } from '../../../core/text.ts';
import { escapeMarkdown } from '../substitution.ts';
import { choiceForm } from './answer-forms.ts';
import type { DrillQuestion } from './drill.ts';

/** A quiz, or a question on a written history. It needs no cluster, so it is played like a drill. */
export interface GivenQuestion {
  readonly choices: readonly GivenChoice[];
  /** The history, as the author wrote it. */
  readonly sheet?: string;
  /** Markdown that says why the checkers chose the answer. */
  readonly explanation?: string;
}

export interface GivenChoice {
  readonly text: string;
  readonly isCorrect: boolean;
  readonly feedback?: string | undefined;
}

export function poseGivenQuestion({ choices, sheet: text, explanation }: GivenQuestion): DrillQuestion {
  const right = choices.find(({ isCorrect }) => isCorrect);
  const answer = right?.text ?? '';
  const findMistake = (given: string): string | undefined => {
    const feedback = choices.find((choice) => choice.text === given)?.feedback ?? '';
    return given === answer
      ? undefined
      : `${feedback} Correct answer: **${escapeMarkdown(answer)}**${fullStopAfter(answer)}`.trim();
  };
  const form = choiceForm(choices.map((choice) => choice.text));
  const question = { prompt: '', form, answer, findMistake, explanation: explanation ?? right?.feedback ?? '' };
  const sheet = text === undefined ? undefined : parseSheet(text);
  if (sheet === undefined || isProblem(sheet)) return question;
  return {
    ...question,
    prompt: sheet.columns.notes.map((note) => `${capitalize(note)}.`).join(' '),
    figure: drawSheet(sheet),
  };
}
