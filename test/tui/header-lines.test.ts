import { expect, it } from 'vitest';
import { hasMoreBelow } from '../../src/frontends/tui/state/scroll.ts';
import { renderPodCounts } from '../../src/reader/format/write-status.ts';
import { nextEnterAction } from '../../src/reader/state/navigation.ts';
import { currentExercise } from '../../src/reader/state/reader-state.ts';
import { headerSnapshot, headerVerdictLine, headerWriteStatusLines } from '../../src/reader/wording/header.ts';
import { toPlainText } from '../../src/view/block.ts';
import { book, type HeadlessReader, readerAt } from './headless-reader.ts';

const HOLDERS = 'on [\\w, ]+';
const LOSS =
  '(\\w+ has the \\w+|the \\w+ is (\\d+|".+"|\\[.*)|\\w+ is (back|on [\\w, ]+)|leader \\w+ has (no \\w+|\\w+=.+)|no (running )?node has the \\w+|the running nodes have other values|no node is running)';
const SENTENCES = [
  `(Ana|Ben|Carl) [\\w ]+( \\(stored ${HOLDERS}\\)|, but ${LOSS})?`,
  `The (write|removal of) ".+" (is ${HOLDERS}|was acknowledged(, but ${LOSS})?)`,
  'The rule (is ".+"|".+" (holds|is broken: .+))',
  '\\w+ is waiting for .+',
];
const SENTENCE = new RegExp(`^(${SENTENCES.join('|')})\\.$`);

function findFaults({ state, screen }: HeadlessReader): readonly string[] {
  const { snapshot } = headerSnapshot(state);
  const counts = snapshot === undefined ? [] : renderPodCounts(snapshot.overview).map(toPlainText);
  const lines = headerWriteStatusLines(state).map(toPlainText);
  const verdict = toPlainText(headerVerdictLine(state));
  const isLost = lines.some((line) => /, but (?!leader)/.test(line));
  const isPageShown = state.player === undefined && state.overlay === undefined;
  return [
    ...lines.filter((line) => !SENTENCE.test(line) && !counts.includes(line)).map((line) => `not a sentence: ${line}`),
    ...[...lines, verdict].filter((line) => isPageShown && !screen.includes(line)).map((line) => `cut off: ${line}`),
    ...(isLost && /(: |, )(but|no|linearizable|sequential|causal|available)\b/.test(verdict)
      ? [`reassuring: ${verdict}`]
      : []),
  ];
}

it.each(book.map(({ number }) => number))(
  'has whole sentences and a short verdict in the header of chapter %i',
  async (number) => {
    const reader = await readerAt(String(number));
    const { chapter } = reader.state;
    const faults = new Set<string>();
    const inspect = async (): Promise<void> => {
      await reader.finishPlayback();
      for (const fault of findFaults(reader))
        faults.add(`${reader.state.reading.scenes[reader.state.reading.scene].number} ${fault}`);
    };
    const solved = new Set();
    for (let keys = 0; reader.state.chapter === chapter; keys++) {
      expect(keys).toBeLessThan(2000);
      const action = hasMoreBelow(reader.state) ? 'more' : nextEnterAction(reader.state.reading).action;
      if (action === 'chapter') break;
      const { exercise } = currentExercise(reader.state.reading) ?? {};
      if (action === 'exercise' && exercise?.kind === 'do' && !solved.has(exercise)) {
        solved.add(exercise);
        for (const { source } of exercise.solution) await reader.type(source).then(inspect);
      } else await reader.press('return').then(inspect);
    }
    expect([...faults]).toEqual([]);
  },
);
