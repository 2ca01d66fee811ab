import type { NodeComparison } from '../../../reader/playback/compare-scenarios.ts';
import type { ComparisonPart } from '../../../reader/state/page-parts.ts';
import { LABELS } from '../../../reader/wording/labels.ts';
import type { Line } from '../../../view/block.ts';
import { fitToWidth } from '../markdown/ansi-width.ts';
import type { RowRenderer } from './renderer.ts';

/** A card is the box that lists what the node holds in one scenario. Its width excludes its borders. */
const MAX_CARD_WIDTH = 26;
/** The space between the two cards, which is as wide as the verdict. */
const GAP = ' '.repeat(8);
/** The left and right borders of both cards. */
const BORDERS_WIDTH = 4;
/** The verdict is on the row after the title, the top border and the node's name. */
const VERDICT_ROW = 3;

/**
 * Renders a node's state in two scenarios side by side, and whether the node could tell them apart.
 */
export function renderNodeComparison(
  { block }: ComparisonPart,
  comparison: NodeComparison | undefined,
  draw: RowRenderer,
): readonly string[] {
  const width = Math.min(MAX_CARD_WIDTH, Math.floor((draw.width - GAP.length - BORDERS_WIDTH) / 2));
  const height = Math.max(1, ...(comparison?.cards ?? []).map(({ holds }) => holds.length));
  const [left = [], right = []] = block.scenarios.map(({ title }, i) => {
    const holds = comparison?.cards[i]?.holds ?? [];
    const inside = [block.nodeName, ...Array.from({ length: height }, (_, k) => holds[k] ?? '')];
    return [
      fitToWidth(title, width + 2),
      `┌${'─'.repeat(width)}┐`,
      ...inside.map((row) => `│ ${fitToWidth(row, width - 2)} │`),
      `└${'─'.repeat(width)}┘`,
    ];
  });
  const verdict = renderVerdict(comparison);
  return left.map((row, i) => draw.line([row, ...(i === VERDICT_ROW ? verdict : [GAP]), right[i] ?? '']));
}

/** `comparison` is undefined until the scenarios have been simulated. */
function renderVerdict(comparison: NodeComparison | undefined): Line {
  if (comparison === undefined) return [GAP];
  return comparison.same
    ? [{ text: `  ${LABELS.comparisonVerdict(true)}  `, style: 'ok' }]
    : [{ text: ` ${LABELS.comparisonVerdict(false)} `, style: 'lost' }];
}
