import { capitalize } from '../../core/text.ts';
import { formatDuration } from '../../core/units.ts';
import { type Block, type Line, styleCommands, styled } from '../block.ts';
import { figureBlock, isFigureBlock } from '../diagram/figure.ts';
import { wrapLine } from '../line-layout.ts';
import type { Play, PlayStep } from '../view-model.ts';

/** The output of `play`: numbered captions, and the steps for a front end that has a player. */
export const playBlock = (play: Play): Block =>
  figureBlock({ kind: 'play', data: play }, (width) => drawCaptions(play, width));

/** The steps of the last `play` among a command's output. */
export const findPlay = (blocks: readonly Block[]): Play | undefined =>
  blocks.flatMap((block) => (isFigureBlock(block) && block.figure.kind === 'play' ? [block.figure.data] : [])).at(-1);

/** Times count from the start of the command, because its steps may be microseconds apart. A conclusion has none. */
export const formatStepTime = ({ before }: Play, { atUs, isConclusion }: PlayStep): string =>
  isConclusion ? '' : `+${formatDuration(Math.max(0, atUs - before.nowUs))}`;

/** The player's heading, if the play has a better one than its command. The outcome waits for the last step. */
export const titleAt = ({ title, topic, steps }: Play, step: number): string | undefined =>
  (step === steps.length - 1 ? title : undefined) ?? (topic && capitalize(topic));

export function drawCaptions(play: Play, width: number): readonly Line[] {
  const { steps } = play;
  const times = steps.map((step) => formatStepTime(play, step));
  const [numberWidth, timeWidth] = [String(steps.length).length, Math.max(...times.map(({ length }) => length))];
  return [
    ...wrapLine(
      [
        styled(play.command, 'command'),
        styled(` (command ${play.n})`, 'dim'),
        play.title === undefined ? '' : `: ${play.title}`,
      ],
      width,
      0,
    ),
    ...steps.flatMap(({ caption }, i) => {
      const time = times[i] === times[i - 1] ? '' : (times[i] ?? '');
      const label = `${String(i + 1).padStart(numberWidth)}. ${time.padStart(timeWidth)}  `;
      return wrapLine([styled(label, 'dim'), ...styleCommands(caption)], width, label.trimStart().length);
    }),
  ];
}
