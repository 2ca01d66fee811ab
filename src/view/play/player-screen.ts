import { type Line, styleCommands, styled } from '../block.ts';
import { layOutCaption } from '../cluster/stage-caption.ts';
import { clipLine, fitLine, lineWidth, wrapLine } from '../line-layout.ts';
import type { Play } from '../view-model.ts';
import { formatStepTime, titleAt } from './captions.ts';
import { LaneDiagram } from './lane-diagram.ts';

/** A front end centres the player in a wider window. */
export const MAX_PLAYER_WIDTH = 102;
/** Two borders, one row of text and one of messages. */
const MIN_DIAGRAM_HEIGHT = 4;
/** On a short screen, the boxes get this many rows of text before the messages get more than two. */
const MIN_TEXT_HEIGHT = 3;
/** The logs take at most this share of the picture, and leave this many rows for the rest. */
const MAX_LOG_SHARE = 0.4;
const MIN_HEIGHT_ABOVE_LOGS = 8;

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
  private readonly spacing: number;
  private readonly textHeight: number;
  private readonly messageHeight: number;
  private readonly merge: boolean;
  /** The messages of all steps as they look once they are over, and the first row of each step. */
  private readonly history: Line[] = [];
  private readonly historyStarts: number[] = [];

  constructor(play: Play, width: number, height: number, explainedTerms: ReadonlySet<string> | undefined) {
    this.termCount = explainedTerms?.size;
    this.play = play;
    this.width = width;
    this.height = height;
    // On a narrow screen, the boxes need the margins too.
    this.margin = width < MAX_PLAYER_WIDTH ? '' : ' ';
    const diagram = new LaneDiagram(play, width - 2 * this.margin.length, explainedTerms);
    this.diagram = diagram;
    const indent = (lines: readonly Line[]): readonly Line[] => lines.map((line) => [' ', ...line]);
    const textWidth = Math.max(2, width - 2);
    this.captions = play.steps.map(({ caption }) => indent(wrapLine(styleCommands(caption, 'strong'), textWidth)));
    const faults = play.steps.map((_, step) => diagram.faultsAt(step));
    const hasFaults = faults.some(({ length }) => length > 0);
    this.faults = faults.map((items) => (hasFaults ? indent(layOutCaption(items, textWidth, 1)) : []));
    this.captionHeight = Math.max(...this.captions.map(({ length }) => length));
    const available = height - 1 - Number(hasFaults) - this.captionHeight;
    const logHeight = Math.min(Math.floor(available * MAX_LOG_SHARE), available - MIN_HEIGHT_ABOVE_LOGS);
    const drawLogs = diagram.layOutLogs(textWidth, diagram.hasTellingLogs ? logHeight : 0);
    this.drawLogs = (step) => indent(drawLogs(step));
    const free = available - drawLogs(0).length;
    const wanted = diagram.textHeight + 2 + diagram.maxMessageHeight(false);
    this.spacing = free >= wanted + 6 ? 2 : free >= 10 ? 1 : 0;
    const room = Math.max(MIN_DIAGRAM_HEIGHT, free - this.spacing) - 2;
    const minText = Math.max(1, Math.min(MIN_TEXT_HEIGHT, room - 2));
    this.textHeight = Math.min(diagram.textHeight, Math.max(minText, room - Math.min(6, Math.max(3, diagram.maxMessageHeight(true)))));
    this.merge = diagram.maxMessageHeight(false) > room - this.textHeight;
    const messages = play.steps.map((_, step) => diagram.drawMessages(step, false, this.merge));
    const separatesSteps = messages.flat().length + messages.length <= room - this.textHeight;
    for (const [step, rows] of messages.entries()) {
      if (separatesSteps) this.history.push(diagram.drawLanes(step));
      this.historyStarts.push(this.history.length);
      this.history.push(...rows);
    }
    this.messageHeight = Math.min(room - this.textHeight, this.history.length);
  }

  draw(step: number): readonly Line[] {
    const blank = (count: number): readonly Line[] => Array(Math.max(0, count)).fill([]);
    const caption = this.captions[step] ?? [];
    const picture = [
      ...blank(this.captionHeight - caption.length + Math.min(1, this.spacing)),
      ...[...this.diagram.drawHeads(step, this.textHeight), ...this.drawMessages(step)].map((line) => [this.margin, ...line]),
      ...(this.faults[step] ?? []),
      ...this.drawLogs(step),
    ];
    const top = [this.drawTitle(step), ...blank(this.spacing - 1), ...caption];
    // The caption matters most, so a tiny screen has no picture.
    const lines = top.length + picture.length <= this.height ? [...top, ...picture] : top;
    return [...lines, ...blank(this.height - lines.length)].slice(0, this.height).map((line) => clipLine(line, this.width));
  }

  private drawTitle(step: number): Line {
    const { play } = this;
    const current = play.steps[step];
    const time = (current === undefined ? '' : formatStepTime(play, current)).padStart(11);
    const position: Line = [styled(` step ${step + 1} of ${play.steps.length}`, 'strong'), styled(time, 'dim'), ' '];
    return [
      ...fitLine(
        [styled(' play · ', 'dim'), titleAt(play, step) ?? styled(play.command, 'command')],
        Math.max(0, this.width - lineWidth(position)),
      ),
      ...position,
    ];
  }

  /** The step's messages, below as many earlier ones as fit. */
  private drawMessages(step: number): readonly Line[] {
    const { diagram, messageHeight } = this;
    const current = diagram.drawMessages(step, true, this.merge);
    if (current.length > messageHeight) {
      const shown = Math.max(1, messageHeight - 1);
      return [...current.slice(0, shown), [styled(`   and ${current.length - shown} more`, 'dim')]].slice(0, messageHeight);
    }
    const start = this.historyStarts[step] ?? 0;
    const rows = [...this.history.slice(Math.max(0, start - (messageHeight - current.length)), start), ...current];
    return [...rows, ...Array<Line>(messageHeight - rows.length).fill(diagram.drawLanes(step))];
  }
}

const layouts = new WeakMap<Play, PlayerLayout>();

/** Draws one step of a play in exactly `height` lines. The layout is computed once per size. */
export function drawPlayer(play: Play, step: number, width: number, height: number, explainedTerms?: ReadonlySet<string>): readonly Line[] {
  const cached = layouts.get(play);
  const isCurrent = cached?.width === width && cached.height === height && cached.termCount === explainedTerms?.size;
  const layout = isCurrent ? cached : new PlayerLayout(play, width, height, explainedTerms);
  layouts.set(play, layout);
  return layout.draw(step);
}
