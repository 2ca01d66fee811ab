import { EXIT_CODE } from '../exit-codes.ts';
import { keyboardDecoder } from '../io/locale.ts';
import { InputDecoder } from '../terminal/input-decoder.ts';
import { type InputEvent, keyId } from '../terminal/keys.ts';
import { createEditor, handleEditorInput, type LineEditor } from '../terminal/line-editor.ts';
import { PasteDetector } from '../terminal/paste-detector.ts';
import type { ReplDriver } from './driver.ts';
import { PlayerScreen } from './player-screen.ts';
import { renderCompletions, renderPromptRow, renderSubmittedLine } from './render-prompt.ts';

const BRACKETED_PASTE_ON = '\u001b[?2004h';
const BRACKETED_PASTE_OFF = '\u001b[?2004l';

/**
 * The REPL prompt with line editing, in raw mode. Keys pressed while a command runs are queued,
 * except Ctrl-C, which cancels the command and clears the queue.
 */
export class InteractivePrompt {
  private readonly driver: ReplDriver;
  private readonly decoder = new InputDecoder();
  private readonly toText = keyboardDecoder();
  private readonly pasteDetector = new PasteDetector();
  private readonly player: PlayerScreen;
  private editor: LineEditor;
  private queue: InputEvent[] = [];
  private timer: NodeJS.Timeout | undefined;
  private busy = false;
  /** Ends the prompt with an exit code. Undefined unless the prompt is running. */
  private exit: ((code: number) => void) | undefined;
  private reject: (error: unknown) => void = () => {};

  constructor(driver: ReplDriver, history: readonly string[]) {
    this.driver = driver;
    this.player = new PlayerScreen(driver.ascii);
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
    this.enterRawMode();
    this.draw();
    try {
      return await ended;
    } finally {
      for (const [emitter, event, listener] of listeners) emitter.off(event, listener);
      clearTimeout(this.timer);
      this.leaveRawMode();
      stdin.pause();
      stdout.write('\n');
    }
  }

  private listeners(): readonly (readonly [NodeJS.EventEmitter, string, (chunk: Uint8Array) => void])[] {
    const { stdin, stdout } = process;
    const exitWith = (code: number) => (): void => this.exit?.(code);
    return [
      [stdin, 'data', (chunk: Uint8Array) => this.enqueue(this.pasteDetector.mark(this.decoder.push(this.toText(chunk))))],
      [stdin, 'end', exitWith(EXIT_CODE.hangUp)],
      [stdin, 'error', exitWith(EXIT_CODE.hangUp)],
      [stdout, 'resize', () => this.draw()],
      // In raw mode Ctrl-C arrives as a character, so this signal comes from another process.
      [process, 'SIGINT', () => this.enqueue([{ type: 'key', name: 'c', ctrl: true, meta: false, shift: false }])],
      [process, 'SIGTERM', exitWith(EXIT_CODE.terminated)],
      [process, 'SIGHUP', exitWith(EXIT_CODE.hangUp)],
      [process, 'SIGCONT', () => this.onResume()],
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
    process.stdout.write(BRACKETED_PASTE_OFF);
    process.stdin.setRawMode(false);
  }

  private onResume(): void {
    this.enterRawMode();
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
      } else this.queue.push(event);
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
    switch (outcome.type) {
      case 'edited':
        if (editor.choices !== before.choices && editor.choices.length > 0) {
          stdout.write(`${renderSubmittedLine(this.driver.prompt, editor.line.text)}${renderCompletions(editor.choices, this.columns)}`);
        }
        return;
      case 'submit':
        return this.submit(outcome.lines);
      case 'interrupt':
        stdout.write(renderSubmittedLine(this.driver.prompt, `${before.line.text}^C`));
        return;
      case 'end':
        this.exit?.(EXIT_CODE.ok);
        return;
      case 'clear':
        stdout.write('\u001b[H\u001b[2J');
        return;
      case 'pass':
        if (event.type === 'key' && keyId(event) === 'C-z') this.suspend();
    }
  }

  private async submit(lines: readonly string[]): Promise<void> {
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
    if (this.driver.play !== undefined && this.exit !== undefined) this.player.open(this.driver.play);
  }

  /** Handles Ctrl-Z: restores the terminal and suspends the process until `fg`. */
  private suspend(): void {
    if (process.platform === 'win32') return;
    this.leaveRawMode();
    process.stdout.write('\n');
    process.kill(process.pid, 'SIGTSTP');
  }

  private get columns(): number {
    return Math.max(12, process.stdout.columns || 80);
  }

  private draw(): void {
    if (this.player.isOpen) this.player.draw();
    else if (!this.busy && this.exit !== undefined) process.stdout.write(renderPromptRow(this.editor, this.driver.prompt, this.columns));
  }
}
