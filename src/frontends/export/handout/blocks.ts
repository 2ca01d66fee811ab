import { escapeMarkdown } from '../../../book/exercises/substitution.ts';
import type { ComparisonBlock, PageBlock, SessionFactory } from '../../../book/types.ts';
import { runToCompletion } from '../../../core/run-to-completion.ts';
import { compareScenarios } from '../../../reader/playback/compare-scenarios.ts';
import { LABELS } from '../../../reader/wording/labels.ts';
import type { ExamplePrinter } from './examples.ts';
import { type PrintedExercise, printExercise } from './exercises.ts';
import { bulletList, escapeText, fence, printProse } from './syntax.ts';

/** Converts a block to Markdown. Examples share a cluster, and each exercise has its own. */
export function printBlock(
  block: PageBlock,
  examples: ExamplePrinter,
  open: SessionFactory,
  isInAnswer: boolean,
): readonly string[] | PrintedExercise {
  switch (block.kind) {
    case 'prose':
      return [printProse(block.nodes)];
    case 'background':
      return printBackground(block, examples, open, isInAnswer);
    case 'run': {
      if (block.isTry) return examples.task(block.lines);
      const steps = examples.steps(block);
      if (block.prediction === undefined) return [examples.transcript(block.lines), steps];
      const printed = examples.prediction(block.lines, block.prediction);
      return { ...printed, answer: [...printed.answer, steps] };
    }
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

/**
 * Optional background, whose examples run on a copy of the cluster. Its first block is its heading. In an
 * answer, runs are plain text, because `verify` no longer has their cluster there.
 */
function printBackground(
  { blocks, title, isDetails }: Extract<PageBlock, { kind: 'background' }>,
  examples: ExamplePrinter,
  open: SessionFactory,
  isInAnswer: boolean,
): readonly string[] {
  const copy = examples.fork();
  const [first = '', ...rest] = blocks
    .map((inner) =>
      isInAnswer && inner.kind === 'run'
        ? [copy.withheld(inner.lines).transcript]
        : printBlock(inner, copy, open, isInAnswer),
    )
    .flatMap((printed) => ('answer' in printed ? [] : printed));
  if (isDetails) return [`<details>\n<summary>${escapeMarkdown(title)}</summary>`, ...rest, '</details>'];
  // The marks make `verify` run these commands on a copy too. The first goes at the end of the heading's line.
  const opening = first.replace(/$/m, ` <!-- background -->\n\n*${LABELS.background}.*`);
  return [opening, ...rest, `*${LABELS.backgroundEnd}.*`, '<!-- /background -->'];
}

function printComparison(block: ComparisonBlock, open: SessionFactory): readonly string[] {
  const { cards, same } = runToCompletion(compareScenarios({ kind: 'comparison', block }, open));
  return [
    `The state of ${escapeText(block.nodeName)} ${same ? 'is the same in both' : 'differs between the'} scenarios:`,
    bulletList(cards.map(({ title, holds }) => `${title}: ${holds.join(', ') || 'no values'}`)),
  ];
}
