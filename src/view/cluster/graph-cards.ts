import { textWidth } from '../../core/text-width.ts';
import { isDown, type Pod } from '../view-model.ts';
import { formatStageValue, type StageModel, type StageNode, type StageValue } from './stage-model.ts';
import { countPods, formatVotes } from './stage-node.ts';

// On the web page, each node is a card with a title, such as `a ★ leader`, and lines below it, such as `term 2` and
// `x = apple`. This file chooses those lines, and estimates the size of the cards in pixels for the layout.

export type CardLine =
  | { readonly kind: 'protocol' | 'status' | 'election'; readonly text: string }
  /** `isContinued` marks a further sibling of the value above, whose key is not repeated. */
  | { readonly kind: 'value'; readonly value: StageValue; readonly isContinued?: boolean }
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
/** About as many characters as fit beside a short key on the widest card. */
const MAX_JOINED_SIBLINGS_WIDTH = 18;
const MAX_SIBLING_LINES = 3;

/** The more nodes there are, the fewer keys fit. */
function maxKeysOf({ nodes }: StageModel): number {
  if (nodes.length <= 3) return 3;
  return nodes.length <= MAX_ROOMY_NODES ? 2 : 1;
}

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
      : node.values.filter((value) => value.key === key).flatMap(valueLines);
  };

  const protocol = model.nodes.length > MAX_ROOMY_NODES ? node.protocolLines.slice(0, 1) : node.protocolLines;
  const { timer, votes } = node.election;
  // The text leaves out the time, whose passing is no change to highlight.
  const election: readonly CardLine[] =
    timer || votes ? [{ kind: 'election', text: formatVotes(node.election) || 'timer' }] : [];
  return {
    lines: [...protocol.map((text): CardLine => ({ kind: 'protocol', text })), ...shown.flatMap(linesOf), ...election],
    omitted: keys.length - shown.length,
  };
}

/** Siblings that are too long for one line get a line each. */
function valueLines(value: StageValue): readonly CardLine[] {
  const { key, text, versions } = value;
  const canSplit = versions.length > 1 && versions.length <= MAX_SIBLING_LINES;
  if (!canSplit || textWidth(text) <= MAX_JOINED_SIBLINGS_WIDTH) return [{ kind: 'value', value }];
  return versions.map((version, i) => ({
    kind: 'value',
    value: { ...value, text: formatStageValue({ key, value: version }), versions: [version] },
    isContinued: i > 0,
  }));
}

/** The height that each node needs in all of these models, so that no card moves between steps. */
export function cardHeightsFor(models: readonly StageModel[]): ReadonlyMap<string, number> {
  const heights = new Map<string, number>();
  for (const model of models)
    for (const node of model.nodes) {
      const minLineCount = node.group === 'auxiliary' ? 0 : 1;
      const height = TITLE_HEIGHT + LINE_HEIGHT * Math.max(minLineCount, cardContent(model, node).lines.length);
      heights.set(node.name, Math.max(height, heights.get(node.name) ?? 0));
    }
  return heights;
}

type MeasureText = (text: string, pixels: number, weight?: number) => number;

/** These must agree with the web page's `cluster.css`. */
const FONT_SIZE = { name: 13.5, role: 11, value: 12, protocol: 10.5 };
const FONT_WEIGHT = { name: 700, value: 600 };

/** The padding and border of a card, and the mark of a changed line. */
const CARD_MARGINS = 22;
const STAR_WIDTH = 20;
/** Room for a tag after a value, such as `stale`, or for the time of an election timer. */
const TAG_WIDTH = 50;
const PODS_WIDTH = 30;
/** The padding of the coloured background that each version of a value has. */
const TINT_PADDING = 6;

/** The width at which no card cuts off its text in any of these models. */
export function cardWidthFor(models: readonly StageModel[], measure: MeasureText): number {
  const widths = models.flatMap((model) =>
    model.nodes.map((node) => {
      const title =
        measure(node.name, FONT_SIZE.name, FONT_WEIGHT.name) + STAR_WIDTH + measure(node.role, FONT_SIZE.role);
      return Math.max(title, ...cardContent(model, node).lines.map((line) => measureLine(line, measure)));
    }),
  );
  return Math.ceil(Math.max(0, ...widths)) + CARD_MARGINS;
}

function measureLine(line: CardLine, measure: MeasureText): number {
  if (line.kind === 'value') return measureValue(line.value, measure);
  if (line.kind === 'pods') return measure(`${line.key} ${line.pods.length}`, FONT_SIZE.value) + PODS_WIDTH;
  if (line.kind === 'election') return measure(line.text, FONT_SIZE.protocol) + TAG_WIDTH;
  if (line.kind === 'protocol') return measure(line.text, FONT_SIZE.protocol);
  return measure(line.text, FONT_SIZE.value, FONT_WEIGHT.value);
}

function measureValue({ key, text, kind, stale, versions }: StageValue, measure: MeasureText): number {
  const label = measure(kind === 'desired' ? `${key} desired ` : `${key} = `, FONT_SIZE.value);
  const value = measure(kind === 'pods' ? countPods(text) : text, FONT_SIZE.value, FONT_WEIGHT.value);
  const hasTag = stale || kind === 'pending' || kind === 'hint' || kind === 'lost';
  const marks = (hasTag ? TAG_WIDTH : 0) + TINT_PADDING * versions.length;
  return label + value + marks;
}
