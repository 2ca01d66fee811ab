import { EventEmitter } from 'node:events';
import { useStdin } from 'ink';

/**
 * A `stdin` for Ink that carries only the keys meant for the focused component. Raw terminal input
 * is not safe for `useInput`: ink-text-input would insert paste markers and control characters.
 */
export class InkInput extends EventEmitter {
  readonly isTTY = true;
  /** The terminal's real input stream. */
  readonly keyboard: NodeJS.ReadStream;
  /** Renders pending React updates and runs their effects before it returns. */
  readonly flush: () => void;
  private readonly queue: string[] = [];

  constructor(keyboard: NodeJS.ReadStream, flush: () => void) {
    super();
    this.keyboard = keyboard;
    this.flush = flush;
  }

  /**
   * Delivers one key sequence or a run of printable text. A `useInput` handler sees the state of
   * its last render, so without the flush the second of two fast keys would undo the first.
   */
  send(sequence: string): void {
    this.queue.push(sequence);
    this.emit('readable');
    this.flush();
  }

  read(): string | null {
    return this.queue.shift() ?? null;
  }

  // Ink calls these when a component gains or loses focus. `openScreen` manages the real terminal.
  setRawMode(): void {}
  setEncoding(): void {}
  ref(): void {}
  unref(): void {}
}

export function useInkInput(): InkInput {
  const { stdin } = useStdin();
  if (stdin instanceof InkInput) return stdin;
  throw new Error('components that read keys must be rendered by showFullScreen');
}
