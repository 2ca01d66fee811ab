/** A key that is not plain text: a named key, or a character with Ctrl or Alt held. */
export interface KeyEvent {
  readonly type: 'key';
  /**
   * `up`, `return`, `f5` …, or the character in lower case (`a` for Ctrl-A and for Alt-Shift-A).
   */
  readonly name: string;
  readonly ctrl: boolean;
  readonly meta: boolean;
  readonly shift: boolean;
  /** Set on a line end in an unbracketed paste; `inner` if more text follows. */
  readonly pasted?: 'inner' | 'final';
}

/**
 * Typed characters. Never holds a control character; several keystrokes may arrive as one event.
 */
interface TextEvent {
  readonly type: 'text';
  readonly text: string;
}

/** Pasted text with LF line endings. All control characters except LF and tab are removed. */
interface PasteEvent {
  readonly type: 'paste';
  readonly text: string;
}

export type InputEvent = KeyEvent | TextEvent | PasteEvent;

/** Xterm's modifier bits. Escape sequences carry their sum plus one. */
const SHIFT = 1;
export const META = 2;
export const CTRL = 4;

/** A key event from a name and xterm's modifier bits. */
export function keyEvent(name: string, modifiers = 0): KeyEvent {
  const has = (bit: number): boolean => Math.floor(modifiers / bit) % 2 === 1;
  return { type: 'key', name, ctrl: has(CTRL), meta: has(META), shift: has(SHIFT) };
}

/**
 * Identifies a key in binding tables, in Emacs notation: `C-a`, `M-backspace`, `S-tab`,
 * `C-M-S-left`.
 */
export function keyId(event: KeyEvent): string {
  return `${event.ctrl ? 'C-' : ''}${event.meta ? 'M-' : ''}${event.shift ? 'S-' : ''}${event.name}`;
}

/**
 * Creates the event for a character typed with modifiers. A capital becomes lower case with Shift.
 */
export function charKeyEvent(char: string, modifiers: number): KeyEvent {
  const lower = char.toLowerCase();
  return keyEvent(lower, lower === char ? modifiers : modifiers | SHIFT);
}

/** Returns the event that the same key would produce without Alt. */
export function withoutAlt(event: KeyEvent): InputEvent {
  if (event.ctrl || event.name.length > 1) return { ...event, meta: false };
  return { type: 'text', text: event.shift ? event.name.toUpperCase() : event.name };
}

/** Creates the event for a C0 control code or DEL received in raw mode. */
export function controlKeyEvent(code: number, modifiers = 0): KeyEvent {
  if (code === 0x0d || code === 0x0a) return keyEvent('return', modifiers);
  if (code === 0x09) return keyEvent('tab', modifiers);
  if (code === 0x7f || code === 0x08) return keyEvent('backspace', modifiers);
  if (code === 0x1b) return keyEvent('escape', modifiers);
  if (code === 0) return keyEvent('space', modifiers | CTRL);
  // Ctrl clears a character's upper bits: codes 1 to 26 are letters, and 28 to 31 are \ ] ^ _.
  return keyEvent(String.fromCharCode(code < 0x1b ? code + 0x60 : code + 0x40), modifiers | CTRL);
}

/** True for C0 and C1 control codes and DEL. */
export function isControlCode(code: number): boolean {
  return code < 0x20 || (code >= 0x7f && code <= 0x9f);
}

/** Removes all control characters except those in `keep`. */
export function stripControlCharacters(text: string, keep = ''): string {
  let out = '';
  let from = 0;
  for (let i = 0; i < text.length; i++) {
    if (!isControlCode(text.charCodeAt(i)) || keep.includes(text.charAt(i))) continue;
    out += text.slice(from, i);
    from = i + 1;
  }
  return from === 0 ? text : out + text.slice(from);
}
