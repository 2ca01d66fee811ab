import { sum } from '../../core/arrays.ts';
import { deepEqual } from '../../core/copy.ts';
import { type Line, type StyledSpan, styled, toPlainText } from '../block.ts';
import { Canvas } from '../canvas.ts';
import { logEndOf, logsDiffer } from '../cluster/log-grid.ts';
import { layOutLogGrids } from '../cluster/log-grid-lines.ts';
import { describeClients, describeCuts, describePartition, describeSlowLinks } from '../cluster/stage-caption.ts';
import { WALL } from '../cluster/stage-layout.ts';
import { buildStageModel, type StageModel } from '../cluster/stage-model.ts';
import { drawFrame } from '../cluster/stage-node.ts';
import { clipLine, clipToWidth, lineWidth } from '../line-layout.ts';
import type { Play } from '../view-model.ts';
import { type Arrow, arrowHeight, drawArrow, NUMBER_WIDTH, toArrows } from './arrows.ts';
import { drawCaptions } from './captions.ts';
import { dividerColumns, type Lane, layOutLanes } from './lanes.ts';
import { NodeContents, type TopicHeights } from './node-rows.ts';
import { findRelevantKeys } from './relevant-keys.ts';

// The picture of a play, which is one command shown in steps. Each node and client has a lane: a vertical line below a
// head, which is a box or a name. The messages of each step are arrows between the lanes. For `partition c; set x 1`:
//
//           ┌ a ★ ──────────────┐ ┌ b ────────────────┐╳┌ c ────────────────┐
//           │ leader            │ │ follower          │╳│ follower          │
//      you  ▶ x=1 (pending)     │ ▶ x=1 (pending)     │╳│                   │
//       │   └─────────┬─────────┘ └─────────┬─────────┘╳└─────────┬─────────┘
//     1 ●── put x 1 ─▶│                     │          ╳          │
//     2 │             ●─── AppendEntries ──▶│          ╳          │
//       │             ●───── AppendEntries ───────────▶✗┈┈┈┈┈┈┈┈┈┈│
//     3 │             ◆                     ◆          ╳          │
//
// `player-screen.ts` assembles these parts for one step at a time, and `drawWholePlay` for a printed page.

/** Boxes narrower than this have no space between their borders and their text. */
const PADDED_WIDTH = 17;

/** A `step` is an index into `play.steps`, or this value for the cluster before the first step. */
const BEFORE_PLAY = -1;
/** The index of a step in the lists that begin with the cluster before the play. */
const modelIndexOf = (step: number): number => step - BEFORE_PLAY;

/** Where a method takes `merge`, it tells whether each broadcast, and each set of replies, becomes a single arrow. */
export class LaneDiagram {
  private readonly play: Play;
  private readonly width: number;
  /** The cluster before the play, and after each step. */
  private readonly models: readonly StageModel[];
  private readonly contents: NodeContents;
  private readonly lanes: readonly Lane[];
  /** The columns between each border of a box and its text. */
  private readonly padding: number;
  private readonly textWidth: number;
  private readonly topicHeights: TopicHeights;

  constructor(play: Play, width: number, explainedTerms?: ReadonlySet<string>) {
    this.play = play;
    this.width = width;
    const clusters = [play.before, ...play.steps.map(({ cluster }) => cluster)];
    const logEnd = logEndOf(clusters.flatMap(({ nodes }) => nodes));
    this.models = clusters.map((cluster) => buildStageModel(cluster, { explainedTerms, logEnd }));
    this.contents = new NodeContents(this.models, findRelevantKeys(play));

    const changeCounts = new Map<string, number>();
    for (const name of this.models.flatMap((_, i) => this.contents.changedNodes(i)))
      changeCounts.set(name, (changeCounts.get(name) ?? 0) + 1);
    this.lanes = layOutLanes(play, this.models, changeCounts, width);

    const boxWidth = this.lanes.find(({ kind }) => kind === 'node')?.width ?? 0;
    this.padding = boxWidth < PADDED_WIDTH ? 0 : 1;
    this.textWidth = Math.max(2, boxWidth - 2 * (1 + this.padding));
    const names = this.lanes.map(({ name }) => name);
    this.topicHeights = this.contents.measure(names, this.textWidth);
  }

  /** The rows of text that the boxes need to leave nothing out. */
  get textHeight(): number {
    return sum([...this.topicHeights.values()]);
  }

  /** The column at which the step numbers begin. */
  private get numberColumn(): number {
    const { left = 0, column = 0 } = this.lanes[0] ?? {};
    return Math.max(0, Math.min(left, column - NUMBER_WIDTH - 1));
  }

  modelAt(step: number): StageModel {
    return this.models[modelIndexOf(step)] as StageModel;
  }

  /** Returns a function that draws the logs at a step. It draws nothing if there are none, or they do not fit. */
  layOutLogs(width: number, height: number): (step: number) => readonly Line[] {
    const grids = this.models.map(({ logs }) => logs);
    const draw = layOutLogGrids(grids, width, height);
    return (step) => draw(modelIndexOf(step));
  }

  /** True if a log changes during the play, or differs from another. */
  get hasLogsWorthShowing(): boolean {
    const grids = this.models.map(({ logs }) => logs);
    return grids.some((grid) => logsDiffer(grid) || !deepEqual(grid?.columns, grids[0]?.columns));
  }

  /** The faults at a step that the boxes and the partition's walls do not show, and the state of notable clients. */
  faultsAt(step: number): readonly StyledSpan[] {
    const model = this.modelAt(step);
    const partition = describePartition(
      model,
      this.lanes.map(({ name }) => name),
    );
    return [
      ...describeClients(model),
      ...partition,
      ...describeCuts(model.cutLinks),
      ...describeSlowLinks(model, ''),
      ...model.faults.map((text) => styled(text, 'fault')),
    ];
  }

  /** The most rows that the messages of one step need. */
  maxMessageHeight(merge: boolean): number {
    const heightOf = (step: number): number =>
      this.arrowsAt(step, merge).reduce((rows, arrow) => rows + arrowHeight(arrow, this.width), 0);
    return Math.max(1, ...this.play.steps.map((_, step) => heightOf(step)));
  }

  /** Draws the boxes and names. A mark in the left border points at each row that the step changed. */
  drawHeads(step: number, textHeight: number): readonly Line[] {
    const canvas = new Canvas(this.width);
    const model = this.modelAt(step);
    const bottom = textHeight + 1;
    for (const column of dividerColumns(this.lanes, model))
      for (let row = 0; row <= bottom; row++) canvas.put(row, column, [WALL]);

    for (const { name, kind, left, width, column } of this.lanes) {
      const node = kind === 'node' ? model.nodes.find((candidate) => candidate.name === name) : undefined;
      if (node === undefined) {
        const label = clipToWidth(name, width - 1);
        const labelColumn = column - Math.floor(lineWidth([label]) / 2);
        canvas.put(bottom - 1, labelColumn, label, kind === 'client' ? 'strong' : 'dim');
        canvas.put(bottom, column, '│', 'dim');
        continue;
      }

      const frame = drawFrame(node, width, Array(textHeight).fill([]));
      for (const [row, line] of frame.entries()) canvas.put(row, left, line);
      canvas.put(bottom, column, '┬', 'dim');

      const rows = this.contents.rows(modelIndexOf(step), name, this.textWidth, this.topicHeights, textHeight);
      for (const [i, { line, isChanged }] of rows.entries()) {
        canvas.put(i + 1, left + 1 + this.padding, clipLine(isChanged ? highlight(line) : line, this.textWidth));
        if (isChanged) canvas.put(i + 1, left, '▶', 'accent');
      }
    }
    return canvas.lines();
  }

  /** Draws a step's number and messages. Without messages, it marks the nodes that changed. */
  drawMessages(step: number, isCurrent: boolean, merge: boolean): readonly Line[] {
    const canvas = new Canvas(this.width);
    const style = isCurrent ? 'accent' : 'dim';
    const arrows = this.arrowsAt(step, merge);
    let top = 0;
    for (const arrow of arrows) {
      const height = arrowHeight(arrow, this.width);
      for (let i = 0; i < height; i++) canvas.put(top + i, 0, this.drawLanes(step));
      drawArrow(canvas, top, arrow, isCurrent);
      top += height;
    }

    if (arrows.length === 0) {
      canvas.put(0, 0, this.drawLanes(step));
      const changed = this.contents.changedNodes(modelIndexOf(step));
      for (const { name, column } of this.lanes)
        if (changed.includes(name)) canvas.put(0, column, isCurrent ? '◆' : '◇', style);
    }
    canvas.put(0, this.numberColumn, String(step + 1).padEnd(NUMBER_WIDTH), style);
    return canvas.lines();
  }

  /** Draws a row without messages. */
  drawLanes(step: number): Line {
    const canvas = new Canvas(this.width);
    const model = this.modelAt(step);
    const stopped = new Set(model.nodes.flatMap(({ name, condition }) => (condition === 'up' ? [] : [name])));
    for (const { name, column } of this.lanes) canvas.put(0, column, stopped.has(name) ? '╎' : '│', 'dim');
    for (const column of dividerColumns(this.lanes, model)) canvas.put(0, column, [WALL]);
    return canvas.lines()[0] ?? [];
  }

  private arrowsAt(step: number, merge: boolean): readonly Arrow[] {
    return toArrows(
      this.play.steps[step]?.messages ?? [],
      this.lanes,
      dividerColumns(this.lanes, this.modelAt(step)),
      merge,
    );
  }
}

/** Styles a changed row. A row with a lost value is left as it is, so that the value stays struck through. */
const highlight = (line: Line): Line =>
  line.some((span) => typeof span !== 'string' && span.style === 'struck')
    ? line
    : [styled(toPlainText(line), 'accent')];

const MAX_PRINTED_LOG_HEIGHT = 11;

/** Draws a whole play for print: the cluster before it, each step's messages, the logs, and the captions. */
export function drawWholePlay(play: Play, width: number, explainedTerms?: ReadonlySet<string>): readonly Line[] {
  const diagram = new LaneDiagram(play, width, explainedTerms);
  const drawLogs = diagram.layOutLogs(width, MAX_PRINTED_LOG_HEIGHT);
  const [before, after] = [drawLogs(BEFORE_PLAY), drawLogs(play.steps.length - 1)];
  const section = (title: string, lines: readonly Line[]): readonly Line[] =>
    lines.length === 0 ? [] : [[], [styled(title, 'strong')], ...lines];
  return [
    ...diagram.drawHeads(BEFORE_PLAY, diagram.textHeight),
    ...play.steps.flatMap((_, step) => diagram.drawMessages(step, false, false)),
    ...(deepEqual(before, after)
      ? section('Logs', after)
      : [...section('Logs before', before), ...section('Logs after', after)]),
    [],
    ...drawCaptions(play, width),
  ];
}
