import { allExpectationsHold, checkExpectations } from '../../../book/run/statements.ts';
import type { AnswerChoice, ComparisonBlock, PageBlock, RunBlock, SessionFactory } from '../../../book/types.ts';
import { runToCompletion } from '../../../core/run-to-completion.ts';
import { compareScenarios } from '../../../reader/playback/compare-scenarios.ts';
import { recordRun } from '../../../reader/playback/record-run.ts';
import { LABELS } from '../../../reader/wording/labels.ts';
import type { SessionApi } from '../../../session/types.ts';
import { type PrintedExercise, printAnswer, printExercise } from './exercises.ts';
import { bulletList, escapeText, fence, numberedList, printProse, prose } from './syntax.ts';
import { verifiedTranscript } from './transcripts.ts';

/** Converts a block to Markdown. Examples run in `session`, and exercises in new sessions. */
export function printBlock(block: PageBlock, session: SessionApi, open: SessionFactory): readonly string[] | PrintedExercise {
  switch (block.kind) {
    case 'prose':
      return [printProse(block.nodes)];
    case 'run':
      return printRun(block, session);
    case 'picture':
      return [
        fence(
          'text',
          block.lines.flatMap(({ output }) => output ?? []),
        ),
      ];
    case 'comparison':
      return printComparison(block, open);
    case 'timeline':
    case 'exercise':
      return printExercise(block.exercise, open);
    case 'broken':
      return [escapeText(LABELS.brokenBlock + block.problem.toString())];
  }
}

/** A question interrupts the transcript where it does on screen. */
function printRun({ lines, prediction }: RunBlock, session: SessionApi): readonly string[] {
  if (prediction === undefined) return [verifiedTranscript(session, lines)];
  const { steps, firstHiddenStep } = runToCompletion(
    recordRun(session.fork(), { kind: 'run', setup: [], lines, prediction, standalone: false }),
  );
  const questionLine = steps[firstHiddenStep]?.line ?? 0;
  return [
    verifiedTranscript(session, lines.slice(0, questionLine)),
    prose(`**Question:** ${prediction.ask}`),
    numberedList(prediction.choices.map(({ text }) => text)),
    verifiedTranscript(session, lines.slice(questionLine)),
    correctAnswer(session, prediction.choices),
  ];
}

/** Names the choice whose expectations hold in the session. */
function correctAnswer(session: SessionApi, choices: readonly AnswerChoice[]): string {
  const correct = choices.find(({ expects }) => allExpectationsHold(runToCompletion(checkExpectations(session.fork(), expects))));
  return printAnswer(correct?.text ?? 'none of the choices');
}

function printComparison(block: ComparisonBlock, open: SessionFactory): readonly string[] {
  const { cards, same } = runToCompletion(compareScenarios({ kind: 'comparison', block }, open));
  return [
    `The state of ${escapeText(block.nodeName)} ${same ? 'is the same in both' : 'differs between the'} scenarios:`,
    bulletList(cards.map(({ title, holds }) => `${title}: ${holds.join(', ') || 'no values'}`)),
  ];
}
