import { setupOf } from '../../../book/command-lines.ts';
import { introWorkshopTermsOf } from '../../../book/intro-workshop.ts';
import type { Chapter, Prediction } from '../../../book/types.ts';
import type { RunRecording } from '../../../reader/playback/record-run.ts';
import type { RunPart } from '../../../reader/state/page-parts.ts';
import { type CommandRow, commandRowOf, feedbackFor } from '../../../reader/state/selectors.ts';
import { LABELS } from '../../../reader/wording/labels.ts';
import { styled } from '../../../view/block.ts';
import { drawWholePlay } from '../../../view/play/lane-diagram.ts';
import { layOutBlock } from '../../../view/render.ts';
import { exitIfMemoryIsFull } from '../../io/memory-guard.ts';
import { box, element, escapeText, list, renderStyledLine, SCROLLABLE } from './markup.ts';
import { renderProse } from './prose.ts';

/** The width of drawings and tables, in columns. It fits A4 and US Letter paper. */
const OUTPUT_WIDTH = 76;

/**
 * Renders a run, which is an example's commands with their recorded results. It may be a task (`isTry`), in
 * which the reader types the commands, or have a prediction. Results that would give either away appear only
 * with the answer.
 */
export function renderRun(run: RunPart, recording: RunRecording, chapter: Chapter): string {
  // One row for each line, as the interactive book shows it after that many steps of the recording.
  const rowsAfter = (shownSteps: number, state: 'asked' | 'done'): readonly string[] =>
    run.lines.map((_, line) =>
      renderRow(commandRowOf({ state, recording, shownSteps, elapsedMs: 0 }, run, line, chapter.technical === true)),
    );
  const rows = rowsAfter(recording.steps.length, 'done');
  const { prediction, title, lesson } = run;
  const diagram = recording.play && drawWholePlay(recording.play, OUTPUT_WIDTH, introWorkshopTermsOf(chapter));
  const steps = diagram === undefined ? '' : element('pre', diagram.map(renderStyledLine).join('\n'), SCROLLABLE);

  if (run.isTry === true) {
    const { length } = setupOf(run.lines);
    return (
      box('ask', 'Your turn', [commandList(rows.slice(0, length))]) +
      box('key', 'Answer', [commandList(rows.slice(length))])
    );
  }

  if (prediction === undefined) return commandList(rows) + steps;

  const asked = rowsAfter(recording.firstHiddenStep, 'asked');
  const choices = list(
    'ol',
    prediction.choices.map(({ text }) => escapeText(text)),
  );
  // The answer repeats only the rows that the question showed differently.
  const revealed = commandList(rows.filter((row, i) => row !== asked[i]));
  return (
    box('ask', title === undefined ? 'Predict' : `Predict: ${title}`, [
      commandList(asked),
      renderProse(prediction.ask),
      choices,
    ]) + box('key', 'Answer', [renderCorrectChoices(prediction, recording), revealed, steps, renderProse(lesson)])
  );
}

function renderCorrectChoices(prediction: Prediction, { correctChoices }: RunRecording): string {
  const answers = prediction.choices.flatMap(({ text }, i) =>
    correctChoices.includes(i)
      ? [element('p', element('b', `(${i + 1}) ${escapeText(text)}`)), renderProse(feedbackFor(prediction, i, i))]
      : [],
  );
  return answers.join('') || element('p', 'None of these.');
}

const commandList = (rows: readonly string[]): string =>
  rows.every((row) => row === '') ? '' : element('dl', rows, SCROLLABLE);

function renderRow(row: CommandRow | undefined): string {
  if (row === undefined) return '';
  exitIfMemoryIsFull();
  const { source, settings, result, output, failedExpectation } = row;
  const failure =
    failedExpectation === undefined ? [] : [[styled(LABELS.unexpectedResult(failedExpectation), 'error')]];
  const outputLines = output.flatMap((block) => layOutBlock(block, OUTPUT_WIDTH)).map(renderStyledLine);
  return [
    element('dt', escapeText([source, ...settings].join('\n  '))),
    element('dd', [...result, ...failure].map(renderStyledLine).join('\n')),
    outputLines.length === 0 ? '' : element('dd', outputLines.join('\n')),
  ].join('');
}
