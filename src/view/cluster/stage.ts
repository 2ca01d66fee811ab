import { type Line, type StyledSpan, styled } from '../block.ts';
import { Canvas } from '../canvas.ts';
import { fitLine } from '../line-layout.ts';
import { formatRoundedTime } from '../rounded-time.ts';
import type { ClusterOverview } from '../view-model.ts';
import { SLOW_LINK_US } from './node-state.ts';
import { describeLeadersAndOutages, describeNetwork, describeValues, layOutCaption } from './stage-caption.ts';
import { layOutStage, type Slot, type StageLayout, splitEvenly } from './stage-layout.ts';
import { buildStageModel, type LinkState, linkBetween, type StageContent, type StageModel, type StageNode } from './stage-model.ts';
import { chooseBracketDetail, drawBox, drawBrackets, fitsCondition, nodeMark } from './stage-node.ts';

export interface StageOptions extends StageContent {
  readonly width: number;
  /** The most lines to use. Two suit a small screen, and boxes need at least four. */
  readonly height: number;
}

interface Drawing {
  readonly lines: readonly Line[];
  /** Caption items for the details that did not fit in the nodes. */
  readonly notes: readonly StyledSpan[];
}

/**
 * Draws the cluster diagram of a presentation, followed by a caption that lists the faults. The
 * number of lines and each node's position depend only on the node list and the available space.
 */
export function drawStage(overview: ClusterOverview, options: StageOptions): readonly Line[] {
  const { width, height } = options;
  if (width < 1 || height < 1) return [];
  const model = buildStageModel(overview, options);
  // With a single line, the caption goes to the right of the nodes.
  const [nodesWidth, nodesHeight] = height === 1 ? [Math.ceil((width * 2) / 3), 1] : [width, height - 1];
  const layout = layOutStage(model.nodes, nodesWidth, nodesHeight);
  const { lines, notes } = layout === undefined ? drawSymbols(model, nodesWidth, nodesHeight) : drawNodes(model, layout, nodesWidth);
  const items = [...describeNetwork(model), ...model.faults.map((text) => styled(text, 'cut')), ...notes];
  if (height > 1) return [...lines, ...layOutCaption(items, width, Math.min(2, height - lines.length))];
  const captionLeft = Math.min(width, nodesWidth + 1);
  return [[...fitLine(lines[0] ?? [], captionLeft), ...layOutCaption(items, width - captionLeft, 1).flat()]];
}

function drawNodes(model: StageModel, { rows, nodeHeight, rowHeight }: StageLayout, width: number): Drawing {
  const canvas = new Canvas(width);
  const [key] = model.keys;
  const detail = nodeHeight === 1 ? chooseBracketDetail(rows.flat(), key) : undefined;
  for (const [row, slots] of rows.entries()) {
    const top = row * rowHeight;
    for (const [i, slot] of slots.entries()) {
      const node = detail === undefined ? drawBox(slot, nodeHeight, model) : [drawBrackets(slot, key, detail)];
      for (const [offset, line] of node.entries()) canvas.put(top + offset, slot.left, line);
      const next = slots[i + 1];
      const right = slot.left + slot.width;
      if (next !== undefined)
        canvas.put(top + Math.floor((nodeHeight - 1) / 2), right, drawLink(linkBetween(model, slot.node, next.node), next.left - right));
    }
    if (rowHeight > nodeHeight) drawBypasses(canvas, top + nodeHeight, slots, model);
  }
  const labelled = rows.flat().filter((slot) => detail === undefined || slot.node.condition === 'up' || fitsCondition(slot));
  const drawn = canvas.lines();
  const values = detail === 'clipped' ? describeValues(model) : detail === 'value' ? [styled(`values of ${key}`, 'dim')] : [];
  return {
    lines: Array.from({ length: rows.length * rowHeight }, (_, i) => drawn[i] ?? []),
    notes: [
      ...values,
      ...describeLeadersAndOutages(
        model,
        labelled.map(({ node }) => node),
      ),
    ],
  };
}

/** On a one-way cut, the arrow points in the direction that is blocked. */
function drawLink({ forward, backward, roundTripUs }: LinkState, width: number): Line {
  const centre = (label: StyledSpan, wire: string): Line => {
    const spare = width - label.text.length;
    return [wire.repeat(Math.floor(spare / 2)), label, wire.repeat(Math.ceil(spare / 2))];
  };
  if (forward && backward) {
    const time = formatRoundedTime(roundTripUs);
    return roundTripUs < SLOW_LINK_US ? ['─'.repeat(width)] : centre(styled(time.length <= width ? time : '', 'dim'), '═');
  }
  return centre(styled(width < 3 ? '╳' : forward ? '◀╳─' : backward ? '─╳▶' : ' ╳ ', 'lost'), '─');
}

/** Draws working links around a cut, such as the one from a to c in the partition `a c | b`. */
function drawBypasses(canvas: Canvas, row: number, slots: readonly Slot[], model: StageModel): void {
  let firstFree = 0;
  for (const [i, from] of slots.entries()) {
    if (i < firstFree) continue;
    const index = slots.findIndex(({ node }, k) => {
      const { forward, backward } = linkBetween(model, from.node, node);
      return k > i && forward && backward;
    });
    const to = slots[index];
    if (to === undefined || index === i + 1) continue;
    const [left, right] = [from.left + from.width - 3, to.left + 2];
    canvas.put(row, left, `╰${'─'.repeat(right - left - 1)}╯`);
    firstFree = index;
  }
}

/**
 * Draws a large cluster with one symbol per node, or per run of nodes if there are too many. During
 * a partition, an ordinary node's symbol is the number of its side.
 */
function drawSymbols(model: StageModel, width: number, height: number): Drawing {
  const runs = splitEvenly(model.nodes, Math.ceil(model.nodes.length / (width * height)));
  const symbolOf = (run: readonly StageNode[]): StyledSpan | string => {
    const mark = run.map(nodeMark).find((span) => span !== undefined);
    if (mark !== undefined || model.sides.length === 1) return mark ?? '●';
    const [side = 0, other] = new Set(run.map((node) => node.side));
    return styled(other === undefined && side < 9 ? String(side + 1) : '#', side % 2 === 0 ? 'node' : 'cut');
  };
  const size = runs[0]?.length ?? 1;
  const scale = styled(`${model.nodes.length} nodes${size > 1 ? `, ${size} per symbol` : ''}`, 'dim');
  return { lines: splitEvenly(runs.map(symbolOf), width), notes: [...describeLeadersAndOutages(model), ...describeValues(model), scale] };
}
