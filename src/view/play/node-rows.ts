import { type Line, styled, toPlainText } from '../block.ts';
import type { StageModel, StageNode } from '../cluster/stage-model.ts';
import { formatTimer, formatVotes, keyValueLine, podLabel, roleSpan } from '../cluster/stage-node.ts';
import { lineWidth, wrapLine } from '../line-layout.ts';

// The text in the boxes of a play. It is divided into topics, and a topic gets the same rows in every box and step,
// so that the text stays in place as the play goes on:
//
//     role         │ leader        │  │ follower      │
//     protocol 0   │ term 2        │  │ term 2        │
//     key 0        │ x=1 (pending) │  │               │

/** One row of text in a node's box. */
export interface NodeRow {
  readonly line: Line;
  readonly isChanged: boolean;
}

/** From top to bottom. `lost` is for a key's lost values, and `key` for its other values or for a pod. */
const TOPIC_KINDS = ['role', 'protocol', 'votes', 'timer', 'key', 'lost', 'skew'] as const;
type TopicKind = (typeof TOPIC_KINDS)[number];
/** A kind, with a number if a box can have several lines of that kind. */
type Topic = TopicKind | `${TopicKind} ${number}`;
const kindOf = (topic: Topic): TopicKind => topic.split(' ')[0] as TopicKind;

/** The text of one box in one step. A topic that does not apply is absent or empty. */
type BoxText = ReadonlyMap<Topic, Line>;
/** The rows that each topic takes, from top to bottom. */
export type TopicHeights = ReadonlyMap<Topic, number>;

/** If a box is too low for all rows, it keeps those with the lowest numbers. */
const PRIORITY = { essential: 0, changing: 1, unchanged: 2, empty: 3 };

const MAX_KEYS = 3;
/** Up to this many pods get a row each. */
const MAX_POD_ROWS = 4;
const MAX_ROWS_PER_TOPIC = 3;
/** Wide enough that nothing is shortened before it is wrapped. */
const UNLIMITED = 200;

function boxTextOf(node: StageNode, keys: readonly string[]): BoxText {
  const withHeldValues = { ...node, values: node.values.filter(({ kind }) => kind !== 'lost') };
  const withLostValues = { ...node, values: node.values.filter(({ kind }) => kind === 'lost') };
  const pods = node.condition === 'up' ? node.pods.filter(({ key }) => keys.includes(key)) : [];
  const listsPods = pods.length > 0 && pods.length <= MAX_POD_ROWS;
  const values = listsPods ? pods.map(podLabel) : keys.map((key) => keyValueLine(withHeldValues, key, UNLIMITED));

  const text = new Map<Topic, Line>();
  text.set('role', roleSpan(node).text === node.name ? [] : [roleSpan(node)]);
  for (const [i, line] of node.protocolLines.entries()) text.set(`protocol ${i}`, [line]);
  text.set('votes', [formatVotes(node.election)]);
  text.set('timer', [formatTimer(node.election)]);
  for (const [i, line] of values.entries()) text.set(`key ${i}`, line);
  for (const [i, key] of keys.entries()) text.set(`lost ${i}`, keyValueLine(withLostValues, key, UNLIMITED));
  text.set('skew', node.skew === '' ? [] : [styled(`clock ${node.skew}`, 'fault')]);
  return text;
}

/**
 * The contents of all boxes in all steps. An `index` refers to `models`, which starts with the cluster before the
 * first step. The running of an election timer does not count as a change.
 */
export class NodeContents {
  /** For each model, the boxes by node name. */
  private readonly boxes: readonly ReadonlyMap<string, BoxText>[];

  constructor(models: readonly StageModel[], relevantKeys: readonly string[]) {
    const keys =
      relevantKeys.length > 0 ? relevantKeys.slice(0, MAX_KEYS) : models.flatMap((model) => model.keys).slice(0, 1);
    this.boxes = models.map(({ nodes }) => new Map(nodes.map((node) => [node.name, boxTextOf(node, keys)])));
  }

  private boxAt(index: number, name: string): BoxText {
    return this.boxes[index]?.get(name) ?? new Map();
  }

  /** The nodes that look different in the model at `index` than in the one before it. */
  changedNodes(index: number): readonly string[] {
    if (index <= 0) return [];
    const textOf = (box: BoxText): string =>
      [...box].map(([topic, line]) => (topic === 'timer' ? '' : toPlainText(line))).join('\n');
    const names = [...(this.boxes[index]?.keys() ?? [])];
    return names.filter((name) => textOf(this.boxAt(index, name)) !== textOf(this.boxAt(index - 1, name)));
  }

  /** The most rows that each topic needs in any step, in the boxes of the given nodes. */
  measure(names: readonly string[], width: number): TopicHeights {
    const heights = new Map<Topic, number>();
    for (const index of this.boxes.keys())
      for (const name of names)
        for (const [topic, line] of this.boxAt(index, name))
          heights.set(topic, Math.max(heights.get(topic) ?? 0, wrapTopic(line, width).length));
    const order = (topic: Topic): number => TOPIC_KINDS.indexOf(kindOf(topic));
    return new Map([...heights].sort(([a], [b]) => order(a) - order(b)));
  }

  /**
   * At most `maxRows` rows of a node's box. The role, and the values of a node that has lost one, are kept first; then
   * the timer and what changed.
   */
  rows(index: number, name: string, width: number, heights: TopicHeights, maxRows: number): readonly NodeRow[] {
    const box = this.boxAt(index, name);
    const previousBox = this.boxAt(Math.max(0, index - 1), name);
    const hasLoss = [...box].some(([topic, line]) => kindOf(topic) === 'lost' && line.length > 0);
    const priorityOf = (kind: TopicKind, rows: readonly NodeRow[]): number => {
      if (kind === 'role' && maxRows > 1) return PRIORITY.essential;
      if (hasLoss && (kind === 'key' || kind === 'lost')) return PRIORITY.essential;
      return kind === 'timer' || rows.some(({ isChanged }) => isChanged) ? PRIORITY.changing : PRIORITY.unchanged;
    };

    const all = [...heights].flatMap(([topic, height]) => {
      const lines = wrapTopic(box.get(topic) ?? [], width);
      const previousLines = wrapTopic(previousBox.get(topic) ?? [], width);
      const rows = Array.from({ length: height }, (_, i): NodeRow => {
        const line = lines[i] ?? [];
        const isNewText = line.length > 0 && toPlainText(line) !== toPlainText(previousLines[i] ?? []);
        return { line, isChanged: topic !== 'timer' && isNewText };
      });
      const priority = priorityOf(kindOf(topic), rows);
      return rows.map((row) => ({ ...row, priority: row.line.length === 0 ? PRIORITY.empty : priority }));
    });
    const kept = new Set(all.toSorted((a, b) => a.priority - b.priority).slice(0, maxRows));
    return all.filter((row) => kept.has(row));
  }
}

/** An unstyled line such as `term 3, voted c` breaks at its commas first. */
function wrapTopic(line: Line, width: number): readonly Line[] {
  if (lineWidth(line) === 0) return [];
  const [first] = line;
  const breaksAtCommas = lineWidth(line) > width && line.length === 1 && typeof first === 'string';
  const parts = breaksAtCommas ? first.split(', ').map((part) => [part]) : [line];
  const rows = parts.flatMap((part) => wrapLine(part, width, 1));
  if (rows.length <= MAX_ROWS_PER_TOPIC) return rows;

  // The last row takes all the rest, and is clipped when it is drawn.
  const rest = rows.splice(MAX_ROWS_PER_TOPIC - 1);
  return [...rows, rest.flatMap((row) => [...row, ' '])];
}
