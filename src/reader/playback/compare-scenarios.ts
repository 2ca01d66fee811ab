import { runLines } from '../../book/run/statements.ts';
import type { SessionFactory, Task } from '../../book/types.ts';
import { toPlainText } from '../../view/block.ts';
import { displayValue } from '../../view/operation-result.ts';
import { layOutBlock } from '../../view/render.ts';
import type { ComparisonPart } from '../state/page-parts.ts';

/** One node's stored values in two scenarios, and whether it could distinguish them. */
export interface NodeComparison {
  readonly cards: readonly { readonly title: string; readonly holds: readonly string[] }[];
  readonly same: boolean;
}

const WIDTH = 200;

/**
 * Runs both scenarios and compares one node's full state in them, not just the values that are
 * displayed.
 */
export function* compareScenarios({ block }: ComparisonPart, open: SessionFactory): Task<NodeComparison> {
  const { nodeName, scenarios } = block;
  const cards = [];
  const states: string[] = [];
  for (const { title, lines } of scenarios) {
    const session = open({});
    const ran = yield* runLines(session, lines);
    const printed = ran.filter(({ statement }) => statement.verb === 'state').flatMap(({ reply }) => reply.blocks);
    states.push(
      printed
        .flatMap((output) => layOutBlock(output, WIDTH))
        .map(toPlainText)
        .join('\n'),
    );
    const node = session.overview().nodes.find(({ name }) => name === nodeName);
    cards.push({ title, holds: (node?.values ?? []).map(({ key, value }) => `${key}  ${displayValue(value)}`) });
  }
  return { cards, same: states.every((state) => state === states[0]) };
}
