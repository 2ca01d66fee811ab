import { startsCluster, statementsOf } from '../../book/command-lines.ts';
import { parseFragment } from '../../book/markdown/fragment.ts';
import type { ProseNode } from '../../book/markdown/model.ts';
import { descendantsOf, paragraphOf, textOf } from '../../book/markdown/model.ts';
import type { CommandLine, PageBlock } from '../../book/types.ts';
import { commandNamed } from '../../commands/index.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { textWithAmpersand } from '../../lang/format.ts';
import { findSystemInfo, systemNameFor } from '../../systems/index.ts';

// A review asks a missed question away from its section, so it must restate the situation. A question is an exercise,
// or the prediction of an example (a `run` block). Its `recap`, if it has one, is the author's text for this purpose.

/**
 * The text above the question in `blocks[index]` when it is repeated: its recap, or else its lead-in
 * and the commands of `setup`. It has no results, so it gives away no more than the chapter did.
 */
export function contextOf(
  blocks: readonly PageBlock[],
  index: number,
  setup: readonly CommandLine[],
): readonly ProseNode[] {
  const block = assertDefined(blocks[index], 'a question has a block');
  const question = 'exercise' in block ? block.exercise : block.kind === 'run' ? block.prediction : undefined;
  if (question?.recap !== undefined) return parseFragment(question.recap);
  const continuesCluster = block.kind === 'run' && !startsCluster(block.lines);
  return [...leadInOf(blocks, index), ...(continuesCluster ? describeSetup(setup) : [])];
}

/** A longer opening teaches something before it comes to the question. */
const MAX_OPENING_PARAGRAPHS = 2;

/**
 * The text that sets up the question in `blocks[index]`: a section's short opening, or else the
 * paragraph above the question.
 */
export function leadInOf(blocks: readonly PageBlock[], index: number): readonly ProseNode[] {
  // Optional background may be unread, so it is taken out, and the index is adjusted.
  const mainPath = blocks.filter(({ kind }) => kind !== 'background');
  if (mainPath.length < blocks.length)
    return leadInOf(mainPath, blocks.slice(0, index).filter(({ kind }) => kind !== 'background').length);

  const [block, above] = [blocks[index], blocks[index - 1]];
  const nodes = above?.kind === 'prose' ? above.nodes : [];
  const followsOpening = index === 1;
  if (followsOpening && nodes.length <= MAX_OPENING_PARAGRAPHS) return nodes;
  // The goal of a task (`cap try`) starts in the last paragraph, and may go on in a list.
  if (block?.kind === 'run' && block.isTry) return nodes.slice(nodes.findLastIndex(({ kind }) => kind === 'paragraph'));
  // Later in a section, an exercise has its own cluster and states its own case.
  if (index > 1 && block?.kind === 'exercise') return [];

  const paragraph = nodes.slice(-1).filter(({ kind }) => kind === 'paragraph' || followsOpening);
  const previousQuestion = blocks.findLastIndex(
    (earlier, i) => i < index && earlier.kind === 'run' && earlier.prediction !== undefined,
  );
  const isFollowUp = previousQuestion >= 0 && block?.kind === 'run' && !startsCluster(block.lines);
  // Between two questions on one cluster, a paragraph that stresses a term explains the first
  // result. The situation is then still that of the first question.
  return isFollowUp && (paragraph.length === 0 || hasEmphasis(paragraph))
    ? leadInOf(blocks, previousQuestion)
    : paragraph;
}

const hasEmphasis = (nodes: readonly ProseNode[]): boolean =>
  descendantsOf(nodes).some(({ kind }) => kind === 'strong' || kind === 'em');

/** Lists the commands that built the last cluster of `setup`, with one row for each source line. */
function describeSetup(setup: readonly CommandLine[]): readonly ProseNode[] {
  const all = statementsOf(setup);
  const use = all.findLast(({ verb }) => verb === 'use');
  const system = findSystemInfo(systemNameFor(use?.words[0]?.text ?? ''));
  const sinceUse = use === undefined ? all : all.slice(all.lastIndexOf(use));
  const changes = sinceUse.filter(
    ({ verb }) => commandNamed(verb)?.changes !== 'view' && system?.viewVerbs?.includes(verb) !== true,
  );
  if (changes.length === 0) return [];
  const changesByLine = setup.map(({ statements }) => statements.filter((statement) => changes.includes(statement)));
  const rows = changesByLine.filter((row) => row.length > 0).map((row) => row.map(textWithAmpersand).join('; '));
  return [paragraphOf(textOf('So far:')), { kind: 'code-block', language: '', text: rows.join('\n') }];
}
