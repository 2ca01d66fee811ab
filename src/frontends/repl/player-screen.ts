import { type PlayerState, reducePlayer, stepDurationMs, tickPlayer } from '../../reader/playback/player.ts';
import { type Line, styled } from '../../view/block.ts';
import { clipLine } from '../../view/line-layout.ts';
import { drawPlayer, MAX_PLAYER_WIDTH } from '../../view/play/player-screen.ts';
import { renderLine } from '../../view/render.ts';
import { ENTER_ALTERNATE_SCREEN, LEAVE_ALTERNATE_SCREEN, renderOptionsFor } from '../io/output.ts';
import { type InputEvent, keyId } from '../terminal/keys.ts';
import { PLAYER_HELP, playerActionForKey, playerKeyHint } from '../terminal/player-keys.ts';

const ENTER_SCREEN = `${ENTER_ALTERNATE_SCREEN}\u001b[?25l`;
const LEAVE_SCREEN = `\u001b[?25h${LEAVE_ALTERNATE_SCREEN}`;
const HELP_KEY_WIDTH = 14;

/** The `keyId` or character of an event's first key. Several typed characters may arrive as one event. */
function firstKeyOf(event: InputEvent): string {
  if (event.type === 'key') return keyId(event);
  return event.type === 'text' ? event.text.charAt(0) : '';
}

/** The REPL's player. It uses the alternate screen, so the scrollback keeps only the captions. */
export class PlayerScreen {
  private readonly ascii: boolean;
  private player: PlayerState | undefined;
  private showsHelp = false;
  private timer: NodeJS.Timeout | undefined;

  constructor(ascii: boolean) {
    this.ascii = ascii;
  }

  get isOpen(): boolean {
    return this.player !== undefined;
  }

  get state(): PlayerState | undefined {
    return this.player;
  }

  open(player: PlayerState): void {
    if (!this.isOpen) process.stdout.write(ENTER_SCREEN);
    this.showsHelp = false;
    this.show(player);
  }

  close(): void {
    if (this.isOpen) this.show(undefined);
  }

  /** Returns the part of the event that is for the prompt. Such input closes the player. */
  handle(event: InputEvent): InputEvent | undefined {
    const { player } = this;
    if (player === undefined) return event;
    const id = firstKeyOf(event);
    const action = playerActionForKey(player, id);
    if (action === undefined && id !== '?') {
      this.close();
      return event;
    }

    // While the help is shown, any of the player's keys only closes it.
    const next = action === undefined || this.showsHelp ? player : reducePlayer(player, action);
    this.showsHelp = id === '?' && !this.showsHelp;
    this.show(next);

    const hasMoreKeys = event.type === 'text' && event.text.length > 1;
    return hasMoreKeys ? this.handle({ ...event, text: event.text.slice(1) }) : undefined;
  }

  draw(): void {
    const { player } = this;
    if (player === undefined) return;
    const options = renderOptionsFor(process.stdout, this.ascii);
    const width = Math.min(MAX_PLAYER_WIDTH, options.width - 1);
    // The rule and the hint take two rows.
    const height = Math.max(1, (process.stdout.rows || 24) - 2);
    const help = PLAYER_HELP.map(([key, text]): Line => [' ', styled(key.padEnd(HELP_KEY_WIDTH), 'strong'), text]);
    const body = this.showsHelp
      ? Array.from({ length: height }, (_, i) => help[i] ?? [])
      : drawPlayer(player.play, player.step, width, height);
    const hint: Line = this.showsHelp ? [styled('Enter', 'strong'), ' back'] : playerKeyHint(player);
    const margin = ' '.repeat(Math.floor((options.width - width) / 2));
    const lines = [...body, [' ', styled('─'.repeat(Math.max(0, width - 2)), 'dim')], [' ', ...hint]];
    const rows = lines.map((line) => renderLine([margin, ...clipLine(line, width)], options));
    process.stdout.write(rows.map((row, i) => `\u001b[${i + 1};1H${row}\u001b[K`).join(''));
  }

  /** Draws a state and, if it is playing, schedules its next step. Undefined leaves the alternate screen. */
  private show(player: PlayerState | undefined): void {
    clearTimeout(this.timer);
    this.player = player;
    if (player === undefined) process.stdout.write(LEAVE_SCREEN);
    else if (player.isPlaying)
      this.timer = setTimeout(() => this.show(tickPlayer(player, Infinity)), stepDurationMs(player) - player.elapsedMs);
    this.draw();
  }
}
