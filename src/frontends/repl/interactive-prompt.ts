import { openPlayer, type PlayerState } from '../../reader/playback/player.ts';
import { EXIT_CODE } from '../exit-codes.ts';
import { keyboardDecoder } from '../io/locale.ts';
import { setTerminalOwner, suspend } from '../io/suspend.ts';
import { InputDecoder } from '../terminal/input-decoder.ts';
import { type InputEvent, keyId } from '../terminal/keys.ts';
import { createEditor, handleEditorInput, type LineEditor } from '../terminal/line-editor.ts';
import { PasteDetector } from '../terminal/paste-detector.ts';
import type { ReplDriver } from './driver.ts';
import { PlayerScreen } from './player-screen.ts';
import { PromptArea } from './prompt-area.ts';
import { renderCompletions, renderPromptRow, renderSubmittedLine } from './render-prompt.ts';

const BRACKETED_PASTE_ON = '\u001b[?2004h';
const BRACKETED_PASTE_OFF = '\u001b[?2004l';
/** The picture returns when the size has been stable for this long. tmux reports it every 250 ms. */
const SETTLE_MS = 300;

/**
 * The REPL prompt with line editing, in raw mode. Keys pressed while a command runs are queued,
 * except Ctrl-Z, and Ctrl-C, which cancels the command and clears the queue.
 */
export class InteractivePrompt {
  private readonly driver: ReplDriver;
  private readonly decoder = new InputDecoder();
  private readonly toText = keyboardDecoder();
  private readonly pasteDetector = new PasteDetector();
  private readonly player: PlayerScreen;
  private readonly area: PromptArea;
  /** True while the window's size is uncertain: a picture drawn then could not be erased exactly. */
  private withholdsPicture = false;
  private settleTimer: NodeJS.Timeout | undefined;
  /** The player that was open when Ctrl-Z suspended the program. */
  private playerToResume: PlayerState | undefined;
  private editor: LineEditor;
  private queue: InputEvent[] = [];
  /** Flushes the decoder if an escape sequence or a paste stays incomplete. */
  private timer: NodeJS.Timeout | undefined;
  /** True while `processQueue` runs. The prompt is not drawn then, because a command may be printing. */
  private busy = false;
  /** Ends the prompt with an exit code. Undefined unless the prompt is running. */
  private exit: ((code: number) => void) | undefined;
  /** Makes `run` fail with an error that was thrown while handling input. */
  private reject: (error: unknown) => void = () => {};

  constructor(driver: ReplDriver, history: readonly string[]) {
    this.driver = driver;
    this.player = new PlayerScreen(driver.ascii);
    this.area = new PromptArea(driver.ascii);
    this.editor = createEditor(history);
  }

  /** Resolves with the exit code when the user quits. */
  async run(): Promise<number> {
    const { stdin, stdout } = process;
    const ended = new Promise<number>((resolve, reject) => {
      this.reject = reject;
      this.exit = (code) => {
        this.exit = undefined;
        resolve(code);
      };
    });
    const listeners = this.listeners();
    for (const [emitter, event, listener] of listeners) emitter.on(event, listener);
    setTerminalOwner({ leave: () => this.onSuspend(), resume: () => this.onResume() });
    this.enterRawMode();
    this.draw();
    try {
      return await ended;
    } finally {
      for (const [emitter, event, listener] of listeners) emitter.off(event, listener);
      setTerminalOwner(undefined);
      clearTimeout(this.timer);
      clearTimeout(this.settleTimer);
      this.leaveRawMode();
      stdin.pause();
      stdout.write('\n');
    }
  }

  private listeners(): readonly (readonly [NodeJS.EventEmitter, string, (chunk: Uint8Array) => void])[] {
    const { stdin, stdout } = process;
    const exitWith = (code: number) => (): void => this.exit?.(code);
    return [
      [stdin, 'data', (chunk: Uint8Array) => this.onInput(this.toText(chunk))],
      [stdin, 'end', exitWith(EXIT_CODE.hangUp)],
      [stdin, 'error', exitWith(EXIT_CODE.hangUp)],
      [stdout, 'resize', () => this.onResize()],
      // In raw mode Ctrl-C arrives as a character, so this signal comes from another process.
      [process, 'SIGINT', () => this.enqueue([{ type: 'key', name: 'c', ctrl: true, meta: false, shift: false }])],
      [process, 'SIGTERM', exitWith(EXIT_CODE.terminated)],
      [process, 'SIGHUP', exitWith(EXIT_CODE.hangUp)],
      // Restore the terminal however the program exits.
      [process, 'exit', () => this.leaveRawMode()],
    ];
  }

  private enterRawMode(): void {
    process.stdin.setRawMode(true);
    process.stdin.resume();
    process.stdout.write(BRACKETED_PASTE_ON);
  }

  private leaveRawMode(): void {
    this.player.close();
    this.area.removePicture();
    process.stdout.write(BRACKETED_PASTE_OFF);
    process.stdin.setRawMode(false);
  }

  private onInput(text: string): void {
    this.area.readInput(text);
    this.enqueue(this.pasteDetector.mark(this.decoder.push(text)));
  }

  private onSuspend(): void {
    this.playerToResume = this.player.state;
    this.leaveRawMode();
    clearTimeout(this.settleTimer);
    process.stdout.write('\n');
  }

  private onResume(): void {
    this.area.forget();
    this.enterRawMode();
    if (this.playerToResume !== undefined) this.player.open(this.playerToResume);
    this.playerToResume = undefined;
    this.onResize();
  }

  private onResize(): void {
    this.area.eraseAfterResize();
    this.withholdsPicture = true;
    clearTimeout(this.settleTimer);
    this.settleTimer = setTimeout(() => {
      this.withholdsPicture = false;
      this.draw();
    }, SETTLE_MS);
    this.draw();
  }

  private enqueue(events: readonly InputEvent[]): void {
    clearTimeout(this.timer);
    const { waitMs } = this.decoder;
    if (waitMs !== undefined) this.timer = setTimeout(() => this.enqueue(this.decoder.flush()), waitMs);
    for (const event of events) {
      if (this.busy && event.type === 'key' && keyId(event) === 'C-c') {
        this.driver.interrupted = true;
        this.queue = [];
      } else if (event.type === 'key' && keyId(event) === 'C-z') suspend();
      else this.queue.push(event);
    }
    if (!this.busy) this.processQueue().catch(this.reject);
  }

  /** Handles the queued input events in order, waiting for each to finish. */
  private async processQueue(): Promise<void> {
    this.busy = true;
    try {
      for (let event = this.queue.shift(); event !== undefined && this.exit !== undefined; event = this.queue.shift()) {
        const forPrompt = this.player.handle(event);
        if (forPrompt !== undefined) await this.handleEvent(forPrompt);
      }
    } finally {
      this.busy = false;
    }
    this.draw();
  }

  private async handleEvent(event: InputEvent): Promise<void> {
    const before = this.editor;
    const { editor, outcome } = handleEditorInput(before, event, (line, cursor) => this.driver.complete(line, cursor));
    this.editor = editor;
    const { stdout } = process;
    // Any outcome but these two may print, and the picture of the cluster must not end up in the scrollback.
    if (outcome.type !== 'edited' && outcome.type !== 'pass') this.area.removePicture();
    switch (outcome.type) {
      case 'edited':
        // A second Tab lists the completions below a copy of the line.
        if (editor.choices !== before.choices && editor.choices.length > 0) {
          this.area.removePicture();
          stdout.write(
            `${renderSubmittedLine(this.driver.prompt, editor.line.text)}${renderCompletions(editor.choices, this.columns)}`,
          );
        }
        return;
      case 'submit':
        return this.submit(outcome.lines);
      case 'interrupt':
        stdout.write(renderSubmittedLine(this.driver.prompt, `${before.line.text}^C`));
        return;
      case 'end':
        // Edits that arrived together with this key have not been drawn yet.
        stdout.write(renderPromptRow(editor, this.driver.prompt, this.columns).text);
        if (this.driver.confirmExit(true)) this.exit?.(EXIT_CODE.ok);
        return;
      case 'clear':
        stdout.write('\u001b[H\u001b[2J');
    }
  }

  private async submit(lines: readonly string[]): Promise<void> {
    this.withholdsPicture = false;
    this.driver.saveHistory(lines);
    for (const line of lines) {
      process.stdout.write(renderSubmittedLine(this.driver.prompt, line));
      if (await this.driver.runLine(line)) {
        this.queue = [];
        this.exit?.(EXIT_CODE.ok);
        return;
      }
      if (this.driver.interrupted) return;
    }
    if (this.driver.play !== undefined && this.exit !== undefined) this.player.open(openPlayer(this.driver.play));
  }

  private get columns(): number {
    return Math.max(12, process.stdout.columns || 80);
  }

  private draw(): void {
    if (this.player.isOpen) this.player.draw();
    else if (!this.busy && this.exit !== undefined) {
      const row = renderPromptRow(this.editor, this.driver.prompt, this.columns);
      this.area.draw(row, () => (this.withholdsPicture ? [] : this.driver.drawPicture()));
    }
  }
}
