import { StringDecoder } from 'node:string_decoder';
import { decodeIncompleteEscape, scanEscape } from './escape-sequences.ts';
import { controlKeyEvent, type InputEvent, isControlCode, stripControlCharacters } from './keys.ts';

const ESC = '\u001b';
const PASTE_START = `${ESC}[200~`;
const PASTE_END = `${ESC}[201~`;

/**
 * The wait after a lone ESC: long enough for the rest of a local escape sequence, and too short to
 * notice.
 */
const ESCAPE_WAIT_MS = 25;
/** A partial escape sequence was not typed by hand, so allow time for a slow connection. */
const SEQUENCE_WAIT_MS = 250;
/** Ends a paste whose end marker was lost, which would otherwise swallow all further input. */
const PASTE_WAIT_MS = 2000;

/**
 * Decodes raw terminal input into key, text and paste events. Chunk boundaries do not affect the
 * result, except that text may be split into more events. The decoder has no timer: while `waitMs`
 * is defined, the caller must call `flush` after that long without input.
 */
export class InputDecoder {
  private readonly utf8 = new StringDecoder('utf8');
  private pending = '';
  private paste: string | undefined;

  /** Decodes one chunk. An incomplete UTF-8 character is buffered until the next. */
  push(chunk: Uint8Array | string): InputEvent[] {
    this.pending +=
      typeof chunk === 'string'
        ? chunk
        : this.utf8.write(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength));
    const events: InputEvent[] = [];
    while (this.pending !== '') {
      const consumed =
        this.paste === undefined ? this.consumeTyped(this.pending, events) : this.consumePaste(this.paste, events);
      if (!consumed) break;
    }
    return events;
  }

  /** How long to wait for more input before calling `flush`; undefined if nothing is pending. */
  get waitMs(): number | undefined {
    if (this.paste !== undefined) return PASTE_WAIT_MS;
    if (this.pending === '') return undefined;
    return this.pending.length === 1 ? ESCAPE_WAIT_MS : SEQUENCE_WAIT_MS;
  }

  /** Decodes pending input after a timeout. A lone ESC becomes the Escape key. */
  flush(): InputEvent[] {
    const rest = this.pending;
    const paste = this.paste;
    this.pending = '';
    this.paste = undefined;
    if (paste !== undefined) return [{ type: 'paste', text: cleanPaste(paste) }];
    return rest === '' ? [] : [...decodeIncompleteEscape(rest)];
  }

  /**
   * Consumes one key, sequence or run of text outside a paste. Returns false if more input is
   * needed.
   */
  private consumeTyped(rest: string, events: InputEvent[]): boolean {
    if (rest.startsWith(PASTE_START)) {
      this.paste = '';
      this.pending = rest.slice(PASTE_START.length);
      return true;
    }
    const code = rest.charCodeAt(0);
    if (code === 0x1b) {
      const scanned = scanEscape(rest);
      if (!scanned) return false;
      events.push(...scanned.events);
      this.pending = rest.slice(scanned.length);
      return true;
    }
    if (isControlCode(code)) {
      // No key produces a C1 control code, so those are dropped.
      if (code < 0x80) events.push(controlKeyEvent(code));
      this.pending = rest.slice(1);
      return true;
    }
    let end = 1;
    while (end < rest.length && !isControlCode(rest.charCodeAt(end))) end++;
    events.push({ type: 'text', text: rest.slice(0, end) });
    this.pending = rest.slice(end);
    return true;
  }

  /**
   * Buffers a paste until its end marker. The marker may span chunks, so the search starts one
   * marker length before the new input.
   */
  private consumePaste(buffered: string, events: InputEvent[]): boolean {
    const all = buffered + this.pending;
    const end = all.indexOf(PASTE_END, Math.max(0, buffered.length - PASTE_END.length));
    if (end < 0) {
      this.paste = all;
      this.pending = '';
      return false;
    }
    events.push({ type: 'paste', text: cleanPaste(all.slice(0, end)) });
    this.paste = undefined;
    this.pending = all.slice(end + PASTE_END.length);
    return true;
  }
}

function cleanPaste(text: string): string {
  return stripControlCharacters(text.replace(/\r\n?/g, '\n'), '\n\t');
}
