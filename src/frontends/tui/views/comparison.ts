import type { NodeComparison } from '../../../reader/playback/compare-scenarios.ts';
import type { ComparisonPart } from '../../../reader/state/page-parts.ts';
import { LABELS } from '../../../reader/wording/labels.ts';
import type { Line } from '../../../view/block.ts';
import { fitToWidth } from '../markdown/ansi-width.ts';
import type { RowRenderer } from './renderer.ts';

const MAX_CARD_WIDTH = 26;

/**
 * Renders a node's state in two scenarios side by side, and whether the node could tell them apart.
 */
export function renderNodeComparison(
  { block }: ComparisonPart,
  comparison: NodeComparison | undefined,
  draw: RowRenderer,
): readonly string[] {
  const width = Math.min(MAX_CARD_WIDTH, Math.floor((draw.width - 12) / 2));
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
  const verdict: Line =
    comparison === undefined
      ? ['        ']
      : comparison.same
        ? [{ text: `  ${LABELS.comparisonVerdict(true)}  `, style: 'ok' }]
        : [{ text: ` ${LABELS.comparisonVerdict(false)} `, style: 'lost' }];
  return left.map((row, i) => draw.line([row, ...(i === 3 ? verdict : ['        ']), right[i] ?? '']));
}
