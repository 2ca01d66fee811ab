import { isDown, type Pod } from '../view-model.ts';
import type { StageModel, StageNode, StageValue } from './stage-model.ts';

// What the cards of the graphical cluster diagram list under a node's name.

export type CardLine =
  | { readonly kind: 'protocol' | 'status'; readonly text: string }
  | { readonly kind: 'value'; readonly value: StageValue }
  | { readonly kind: 'pods'; readonly key: string; readonly pods: readonly Pod[] };

export interface CardContent {
  readonly lines: readonly CardLine[];
  /** The number of the node's keys that are not listed. */
  readonly omitted: number;
}

const TITLE_HEIGHT = 31;
const LINE_HEIGHT = 16;
/** In a larger cluster, a card has one line about the protocol and one key. */
const MAX_ROOMY_NODES = 6;

/** The more nodes there are, the fewer keys fit. */
const maxKeysOf = ({ nodes }: StageModel): number => (nodes.length <= 3 ? 3 : nodes.length <= MAX_ROOMY_NODES ? 2 : 1);

/** Lists the most relevant keys, sorted so that they keep their lines. */
export function cardContent(model: StageModel, node: StageNode): CardContent {
  if (isDown(node)) return { lines: [{ kind: 'status', text: `✗ ${node.condition}` }], omitted: 0 };
  if (node.hidden) return { lines: [{ kind: 'status', text: '?' }], omitted: 0 };
  const keys = [...new Set([...node.values, ...node.pods].map(({ key }) => key))];
  const shown = keys.slice(0, maxKeysOf(model)).sort();
  const linesOf = (key: string): readonly CardLine[] => {
    const pods = node.pods.filter((pod) => pod.key === key);
    return pods.length > 0
      ? [{ kind: 'pods', key, pods }]
      : node.values.filter((value) => value.key === key).map((value) => ({ kind: 'value', value }));
  };
  const protocol = node.protocolLines.slice(0, model.nodes.length > MAX_ROOMY_NODES ? 1 : undefined);
  return {
    lines: [...protocol.map((text): CardLine => ({ kind: 'protocol', text })), ...shown.flatMap(linesOf)],
    omitted: keys.length - shown.length,
  };
}

/** The height that each node needs in all of these models, so that no card moves between steps. */
export function cardHeightsFor(models: readonly StageModel[]): ReadonlyMap<string, number> {
  const heights = new Map<string, number>();
  for (const model of models)
    for (const node of model.nodes) {
      const height = TITLE_HEIGHT + LINE_HEIGHT * Math.max(1, cardContent(model, node).lines.length);
      heights.set(node.name, Math.max(height, heights.get(node.name) ?? 0));
    }
  return heights;
}
