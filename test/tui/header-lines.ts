import { renderPodCounts } from '../../src/reader/format/write-status.ts';
import { headerSnapshot, headerVerdictLine, headerWriteStatusLines } from '../../src/reader/wording/header.ts';
import { toPlainText } from '../../src/view/block.ts';
import type { HeadlessReader } from './headless-reader.ts';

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

/** The header must have whole sentences, and a verdict that does not reassure beside a lost write. */
export function findHeaderFaults({ state, screen }: HeadlessReader): readonly string[] {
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
