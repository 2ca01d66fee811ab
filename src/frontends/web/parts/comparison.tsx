// biome-ignore-all lint/suspicious/noArrayIndexKey: these lists are never reordered
import type { ReactNode } from 'react';
import type { ComparisonPart } from '../../../reader/state/page-parts.ts';
import { LABELS } from '../../../reader/wording/labels.ts';
import { useBook } from '../book-context.ts';
import { StyledLine } from '../output/styled-line.tsx';

/** One node's state in two scenarios, and whether the node could tell them apart. */
export function Comparison({ part }: { readonly part: ComparisonPart }): ReactNode {
  const comparison = useBook().state.reading.comparisons.get(part);
  const { scenarios, nodeName } = part.block;
  const [left, right] = scenarios.map(({ title }, i) => (
    <figure className="card" key={i}>
      <figcaption className="part-label">{title}</figcaption>
      <strong>Node {nodeName}</strong>
      {comparison?.cards[i]?.holds.map((value) => (
        <code key={value} translate="no">
          <StyledLine line={[value]} />
        </code>
      ))}
    </figure>
  ));
  return (
    <div className="node-comparison">
      {left}
      <strong className={comparison?.same ? 'text-ok' : 'text-lost'}>
        {comparison && LABELS.comparisonVerdict(comparison.same)}
      </strong>
      {right}
    </div>
  );
}
