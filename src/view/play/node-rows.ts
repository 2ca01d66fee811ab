import { type Line, styled, toPlainText } from '../block.ts';
import type { StageModel, StageNode } from '../cluster/stage-model.ts';
import { formatTimer, formatVotes, keyValueLine, podLabel, roleSpan } from '../cluster/stage-node.ts';
import { lineWidth, wrapLine } from '../line-layout.ts';

/** One row of text in a node's box. */
export interface NodeRow {
  readonly line: Line;
  readonly isChanged: boolean;
}

/** A node's facts by topic. A topic has the same rows in every box and step. */
type Topics = ReadonlyMap<string, Line>;

const MAX_KEYS = 3;
/** Up to this many pods get a row each. */
const MAX_POD_ROWS = 4;
const MAX_ROWS_PER_TOPIC = 3;
/** Wide enough that nothing is shortened before it is wrapped. */
const UNLIMITED = 200;

function topicsOf(node: StageNode | undefined, keys: readonly string[]): Topics {
  if (node === undefined) return new Map();
  const pods = node.condition === 'up' ? node.pods.filter(({ key }) => keys.includes(key)) : [];
  const only = (isLost: boolean): StageNode => ({
    ...node,
    values: node.values.filter(({ kind }) => (kind === 'lost') === isLost),
  });
  const [held, lost] = [only(false), only(true)];
  const values =
    pods.length > 0 && pods.length <= MAX_POD_ROWS
      ? pods.map(podLabel)
      : keys.map((key) => keyValueLine(held, key, UNLIMITED));
  return new Map<string, Line>([
    ['role', roleSpan(node).text === node.name ? [] : [roleSpan(node)]],
    ...node.protocolLines.map((text, i): [string, Line] => [`protocol ${i}`, [text]]),
    ['votes', [formatVotes(node.election)]],
    ['timer', [formatTimer(node.election)]],
    ...values.map((line, i): [string, Line] => [`key ${i}`, line]),
    ...keys.map((key, i): [string, Line] => [`lost ${i}`, keyValueLine(lost, key, UNLIMITED)]),
    ['skew', node.skew === '' ? [] : [styled(`clock ${node.skew}`, 'fault')]],
  ]);
}

const TOPIC_ORDER = ['role', 'protocol', 'votes', 'timer', 'key', 'lost', 'skew'];

/** The contents of all boxes in all steps. `models` starts with the cluster before the first step. */
export class NodeContents {
  /** For each model, the topics of each node. */
  private readonly topics: readonly ReadonlyMap<string, Topics>[];

  constructor(models: readonly StageModel[], relevantKeys: readonly string[]) {
    const keys =
      relevantKeys.length > 0 ? relevantKeys.slice(0, MAX_KEYS) : models.flatMap((model) => model.keys).slice(0, 1);
    this.topics = models.map(({ nodes }) => new Map(nodes.map((node) => [node.name, topicsOf(node, keys)])));
  }

  /** The nodes that look different in the model at `index` than in the one before it. */
  changedNodes(index: number): readonly string[] {
    const textOf = (topics: Topics = new Map()): string =>
      [...topics].map(([topic, line]) => (topic === 'timer' ? '' : toPlainText(line))).join('\n');
    return [...(this.topics[index] ?? [])].flatMap(([name, topics]) =>
      index > 0 && textOf(topics) !== textOf(this.topics[index - 1]?.get(name)) ? [name] : [],
    );
  }

  /** The rows that each topic needs in the boxes of the given nodes, in display order. */
  measure(names: readonly string[], width: number): ReadonlyMap<string, number> {
    const heights = new Map<string, number>();
    for (const [topic, line] of this.topics.flatMap((nodes) => names.flatMap((name) => [...(nodes.get(name) ?? [])])))
      heights.set(topic, Math.max(heights.get(topic) ?? 0, wrapTopic(line, width).length));
    const rank = (topic: string): number => TOPIC_ORDER.findIndex((prefix) => topic.startsWith(prefix));
    return new Map([...heights].sort(([a], [b]) => rank(a) - rank(b)));
  }

  /** If the rows exceed `height`, the role and the values of a node with a loss are kept first, then the timer and what changed. */
  rows(
    index: number,
    name: string,
    width: number,
    heights: ReadonlyMap<string, number>,
    height: number,
  ): readonly NodeRow[] {
    const hasLoss = [...(this.topics[index]?.get(name) ?? [])].some(
      ([topic, line]) => topic.startsWith('lost') && line.length > 0,
    );
    const all = [...heights].flatMap(([topic, count]) => {
      const [now = [], before = []] = [index, Math.max(0, index - 1)].map((i) =>
        wrapTopic(this.topics[i]?.get(name)?.get(topic) ?? [], width),
      );
      const rows = Array.from({ length: count }, (_, i): NodeRow => {
        const line = now[i] ?? [];
        return {
          line,
          isChanged: topic !== 'timer' && line.length > 0 && toPlainText(line) !== toPlainText(before[i] ?? []),
        };
      });
      const isEssential = (topic === 'role' && height > 1) || (hasLoss && /^(key|lost)/.test(topic));
      const isChanging = topic === 'timer' || rows.some(({ isChanged }) => isChanged);
      const rank = isEssential ? 0 : isChanging ? 1 : 2;
      return rows.map((row) => ({ ...row, rank: row.line.length === 0 ? 3 : rank }));
    });
    const kept = new Set(all.toSorted((a, b) => a.rank - b.rank).slice(0, height));
    return all.filter((row) => kept.has(row));
  }
}

/** A line such as `term 3, voted c` breaks at its commas first. */
function wrapTopic(line: Line, width: number): readonly Line[] {
  if (lineWidth(line) === 0) return [];
  const [only] = line;
  const parts =
    lineWidth(line) > width && line.length === 1 && typeof only === 'string'
      ? only.split(', ').map((part) => [part])
      : [line];
  const rows = parts.flatMap((part) => wrapLine(part, width, 1));
  // The overlong last row is clipped when it is drawn.
  return rows.length <= MAX_ROWS_PER_TOPIC
    ? rows
    : [...rows.slice(0, MAX_ROWS_PER_TOPIC - 1), rows.slice(MAX_ROWS_PER_TOPIC - 1).flatMap((row) => [...row, ' '])];
}
