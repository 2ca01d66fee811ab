import { type Line, styleCommands, styled } from '../block.ts';
import { layOutCaption } from '../cluster/stage-caption.ts';
import { clipLine, fitLine, lineWidth, wrapLine } from '../line-layout.ts';
import type { Play } from '../view-model.ts';
import { formatStepTime, titleAt } from './captions.ts';
import { LaneDiagram } from './lane-diagram.ts';
import { type DiagramHeights, divideHeight, maxLogHeight } from './player-heights.ts';

/** A front end centres the player in a wider window. */
export const MAX_PLAYER_WIDTH = 102;
const TITLE_HEIGHT = 1;
const TIME_WIDTH = 11;
/** Captions, faults and logs leave this many columns free on each side. */
const TEXT_MARGIN = 1;
/** Room for one wide character. */
const MIN_TEXT_WIDTH = 2;

const indent = (lines: readonly Line[]): readonly Line[] => lines.map((line) => [' '.repeat(TEXT_MARGIN), ...line]);
const blank = (count: number): readonly Line[] => Array(Math.max(0, count)).fill([]);

/** The messages of all steps, as they look once they are over. */
interface MessageHistory {
  readonly rows: readonly Line[];
  /** For each step, the index of its first row. */
  readonly starts: readonly number[];
}

/** An empty row precedes each step if the whole history still fits. */
function drawHistory({ steps }: Play, diagram: LaneDiagram, heights: DiagramHeights): MessageHistory {
  const rowsByStep = steps.map((_, step) => diagram.drawMessages(step, false, heights.mergesArrows));
  const separatesSteps = rowsByStep.flat().length + steps.length <= heights.messages;

  const rows: Line[] = [];
  const starts: number[] = [];
  for (const [step, stepRows] of rowsByStep.entries()) {
    if (separatesSteps) rows.push(diagram.drawLanes(step));
    starts.push(rows.length);
    rows.push(...stepRows);
  }
  return { rows, starts };
}

/** The screens of one play at one size. Every part has the same rows in all steps. */
class PlayerLayout {
  readonly width: number;
  readonly height: number;
  readonly termCount: number | undefined;
  private readonly play: Play;
  private readonly diagram: LaneDiagram;
  private readonly captions: readonly (readonly Line[])[];
  private readonly margin: string;
  private readonly captionHeight: number;
  /** For each step, one row that lists the faults. Empty if no step has any. */
  private readonly faults: readonly (readonly Line[])[];
  private readonly drawLogs: (step: number) => readonly Line[];
  private readonly heights: DiagramHeights;
  private readonly history: MessageHistory;

  constructor(play: Play, width: number, height: number, explainedTerms: ReadonlySet<string> | undefined) {
    this.termCount = explainedTerms?.size;
    this.play = play;
    this.width = width;
    this.height = height;

    // On a narrow screen, the boxes need the margins too.
    this.margin = width < MAX_PLAYER_WIDTH ? '' : ' ';
    const diagram = new LaneDiagram(play, width - 2 * this.margin.length, explainedTerms);
    this.diagram = diagram;

    const textWidth = Math.max(MIN_TEXT_WIDTH, width - 2 * TEXT_MARGIN);
    this.captions = play.steps.map(({ caption }) => indent(wrapLine(styleCommands(caption, 'strong'), textWidth)));
    this.captionHeight = Math.max(...this.captions.map(({ length }) => length));

    const faults = play.steps.map((_, step) => diagram.faultsAt(step));
    const faultHeight = faults.some(({ length }) => length > 0) ? 1 : 0;
    this.faults = faults.map((items) => (faultHeight > 0 ? indent(layOutCaption(items, textWidth, faultHeight)) : []));

    const pictureHeight = height - TITLE_HEIGHT - this.captionHeight - faultHeight;
    this.drawLogs = diagram.layOutLogs(textWidth, diagram.hasLogsWorthShowing ? maxLogHeight(pictureHeight) : 0);
    const logHeight = this.drawLogs(0).length;

    this.heights = divideHeight(diagram, pictureHeight - logHeight);
    this.history = drawHistory(play, diagram, this.heights);
  }

  draw(step: number): readonly Line[] {
    const { heights } = this;
    const caption = this.captions[step] ?? [];
    const top = [this.drawTitle(step), ...blank(heights.titleGap), ...caption];

    const lanes = [...this.diagram.drawHeads(step, heights.text), ...this.drawMessages(step)];
    const picture = [
      ...blank(this.captionHeight - caption.length + heights.captionGap),
      ...lanes.map((line) => [this.margin, ...line]),
      ...(this.faults[step] ?? []),
      ...indent(this.drawLogs(step)),
    ];

    // The caption matters most, so a tiny screen has no picture.
    const lines = top.length + picture.length <= this.height ? [...top, ...picture] : top;
    const padded = [...lines, ...blank(this.height - lines.length)];
    return padded.slice(0, this.height).map((line) => clipLine(line, this.width));
  }

  private drawTitle(step: number): Line {
    const { play } = this;
    const current = play.steps[step];
    const time = current === undefined ? '' : formatStepTime(play, current);
    const counter = ` step ${step + 1} of ${play.steps.length}`;
    const position: Line = [styled(counter, 'strong'), styled(time.padStart(TIME_WIDTH), 'dim'), ' '];

    const title: Line = [styled(' play · ', 'dim'), titleAt(play, step) ?? styled(play.command, 'command')];
    const titleWidth = Math.max(0, this.width - lineWidth(position));
    return [...fitLine(title, titleWidth), ...position];
  }

  /** The step's messages, below as many earlier ones as fit. */
  private drawMessages(step: number): readonly Line[] {
    const { diagram, heights, history } = this;
    const height = Math.min(heights.messages, history.rows.length);
    const current = diagram.drawMessages(step, true, heights.mergesArrows);

    if (current.length > height) {
      const shown = current.slice(0, Math.max(1, height - 1));
      const notice = [styled(`   and ${current.length - shown.length} more`, 'dim')];
      return [...shown, notice].slice(0, height);
    }

    const spareHeight = height - current.length;
    const start = history.starts[step] ?? 0;
    const earlier = history.rows.slice(Math.max(0, start - spareHeight), start);
    const emptyLanes = Array<Line>(spareHeight - earlier.length).fill(diagram.drawLanes(step));
    return [...earlier, ...current, ...emptyLanes];
  }
}

const layouts = new WeakMap<Play, PlayerLayout>();

/** Draws one step of a play in exactly `height` lines. The layout is computed once per size. */
export function drawPlayer(
  play: Play,
  step: number,
  width: number,
  height: number,
  explainedTerms?: ReadonlySet<string>,
): readonly Line[] {
  const cached = layouts.get(play);
  const isCurrent = cached?.width === width && cached.height === height && cached.termCount === explainedTerms?.size;
  const layout = isCurrent ? cached : new PlayerLayout(play, width, height, explainedTerms);
  layouts.set(play, layout);
  return layout.draw(step);
}
