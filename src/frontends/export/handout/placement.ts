import { kindOf } from '../../../book/exercises/registry.ts';
import type { PageBlock } from '../../../book/types.ts';
import { leadInOf } from '../../../reader/review/context.ts';

/** A worksheet has its answers at the `end`. With `inline`, each follows its question, so the text reads in order. */
export type AnswerPlacement = 'end' | 'inline';

/** A block of a section, and the part of the handout that it is printed in. */
export interface PlacedBlock {
  readonly block: PageBlock;
  /** `answer` is that of the question above it. `follow-ups` come between text and answers. */
  readonly place: 'text' | 'answer' | 'follow-ups';
}

const isQuestion = (block: PageBlock | undefined): boolean =>
  block !== undefined &&
  ('exercise' in block || (block.kind === 'run' && (block.prediction !== undefined || block.isTry === true)));

/** True for a diagnosis: an exercise in which the reader must find a hidden fault. */
function hidesCluster(block: PageBlock): boolean {
  const player = 'exercise' in block ? kindOf(block.exercise).player : undefined;
  return player !== undefined && 'cluster' in player && player.cluster?.hiding !== undefined;
}

/**
 * On screen, the rest of a section appears only once a question has been answered, so it may state
 * the result. On paper it goes with the answer, except for later questions and their lead-ins. An
 * exercise that follows a diagnosis is set apart too, because its setup shows the hidden fault.
 */
export function placeBlocks(blocks: readonly PageBlock[], answers: AnswerPlacement): readonly PlacedBlock[] {
  if (answers === 'inline') return blocks.map((block) => ({ block, place: 'text' }));
  const firstQuestion = blocks.findIndex(isQuestion);
  const diagnosis = blocks.findIndex(hidesCluster);
  return blocks.flatMap((block, i): readonly PlacedBlock[] => {
    if ('exercise' in block && diagnosis >= 0 && i > diagnosis && !hidesCluster(block))
      return [{ block, place: 'follow-ups' }];
    if (firstQuestion < 0 || i < firstQuestion || isQuestion(block)) return [{ block, place: 'text' }];
    if (block.kind !== 'prose' || !isQuestion(blocks[i + 1])) return [{ block, place: 'answer' }];

    // Prose between two questions is split: the part that sets up the next one stays in the text.
    const leadIn = leadInOf(blocks, i + 1);
    return [
      { block: { ...block, nodes: block.nodes.filter((node) => !leadIn.includes(node)) }, place: 'answer' },
      { block: { ...block, nodes: block.nodes.filter((node) => leadIn.includes(node)) }, place: 'text' },
    ];
  });
}
