import { CTRL, charKeyEvent, controlKeyEvent, type InputEvent, isControlCode, keyEvent, META } from './keys.ts';

// Terminals send most special keys as sequences that start with ESC:
//
//   ESC [ 1 ; 5 C     CSI: numbers and a last character; here Ctrl-→, as the second number is the modifier bits plus one
//   ESC O A           SS3: one letter; here ↑
//   ESC b             Alt and a character
//   ESC ] … BEL       a control string, which is a report and not a key

/** The length of an escape sequence and the events it encodes (none if it is unknown). */
export interface ScannedEscape {
  readonly length: number;
  readonly events: readonly InputEvent[];
}

const ESC = 0x1b;
const BEL = 0x07;
/**
 * Longer than any unsolicited terminal report. A longer control string must be text typed after
 * Alt-].
 */
const MAX_SEQUENCE_LENGTH = 4096;

/**
 * Keys by the last letter of CSI and SS3 sequences. `I` and `O` (focus) and `R` (cursor report) are
 * left out.
 */
const KEYS_BY_LETTER: ReadonlyMap<string, string> = new Map([
  ['A', 'up'],
  ['B', 'down'],
  ['C', 'right'],
  ['D', 'left'],
  ['F', 'end'],
  ['H', 'home'],
  ['P', 'f1'],
  ['Q', 'f2'],
  ['S', 'f4'],
]);

/** Keys by the number before `~`. The paste markers 200 and 201 are handled by `InputDecoder`. */
const KEYS_BY_NUMBER: ReadonlyMap<number, string> = new Map([
  ...['home', 'insert', 'delete', 'end', 'pageup', 'pagedown', 'home', 'end'].map((name, i): [number, string] => [
    i + 1,
    name,
  ]),
  ...[11, 12, 13, 14, 15, 17, 18, 19, 20, 21, 23, 24].map((n, i): [number, string] => [n, `f${i + 1}`]),
]);

/**
 * Scans the escape sequence at the start of `text`. Returns undefined if more input is needed. A
 * sequence interrupted by a control character is dropped up to that character, so line noise cannot
 * swallow Ctrl-C.
 */
export function scanEscape(text: string): ScannedEscape | undefined {
  if (text.length < 2) return undefined;
  const second = text.charAt(1);
  if (second === '[') return scanCsi(text);
  if (second === 'O') return text.length < 3 ? undefined : scanSs3(text);
  if (']P_^X'.includes(second)) return scanControlString(text);
  if (second === '\u001b') return scanDoubleEscape(text);
  const code = text.codePointAt(1) ?? 0;
  const char = String.fromCodePoint(code);
  const event = isControlCode(code) ? controlKeyEvent(code, META) : charKeyEvent(char, META);
  return { length: 1 + char.length, events: [event] };
}

/**
 * Decodes an incomplete escape sequence: ESC plus one character is Alt+character, and longer ones
 * are dropped.
 */
export function decodeIncompleteEscape(text: string): readonly InputEvent[] {
  if (text.length === 1) return [keyEvent('escape')];
  if (text.length > 2) return [];
  return text.charCodeAt(1) === ESC ? [keyEvent('escape'), keyEvent('escape')] : [charKeyEvent(text.charAt(1), META)];
}

/**
 * ESC ESC is either Alt plus an escape sequence (rxvt), or the Escape key followed by a new
 * sequence.
 */
function scanDoubleEscape(text: string): ScannedEscape | undefined {
  const third = text.charAt(2);
  if (third === '') return undefined;
  if (third !== '[' && third !== 'O') return { length: 1, events: [keyEvent('escape')] };
  const inner = scanEscape(text.slice(1));
  return (
    inner && {
      length: inner.length + 1,
      events: inner.events.map((e) => (e.type === 'key' ? { ...e, meta: true } : e)),
    }
  );
}

/**
 * SS3: cursor and function keys, and the keypad in application mode, where j … y stand for * … 9.
 */
function scanSs3(text: string): ScannedEscape {
  const letter = text.charAt(2);
  const onlyInSs3 = letter === 'R' ? 'f3' : letter === 'M' ? 'return' : undefined;
  const name = KEYS_BY_LETTER.get(letter) ?? onlyInSs3;
  if (name) return { length: 3, events: [keyEvent(name)] };
  if (letter >= 'j' && letter <= 'y')
    return { length: 3, events: [{ type: 'text', text: String.fromCharCode(letter.charCodeAt(0) - 0x40) }] };
  // rxvt sends Ctrl and an arrow as the arrow's letter in lower case.
  const rxvt = letter >= 'a' && letter <= 'd' ? KEYS_BY_LETTER.get(letter.toUpperCase()) : undefined;
  if (rxvt) return { length: 3, events: [keyEvent(rxvt, CTRL)] };
  // A non-letter cannot end an SS3 sequence, so this is Alt-O followed by other input.
  return /[A-Za-z]/.test(letter) ? { length: 3, events: [] } : { length: 2, events: [charKeyEvent('O', META)] };
}

/** CSI: parameters (0x30 … 0x3f), intermediates (0x20 … 0x2f), one last character (0x40 … 0x7e). */
function scanCsi(text: string): ScannedEscape | undefined {
  if (text.charAt(2) === '[') return text.length < 4 ? undefined : scanLinuxFunctionKey(text);
  let i = 2;
  while (i < text.length && i < MAX_SEQUENCE_LENGTH && text.charCodeAt(i) >= 0x20 && text.charCodeAt(i) <= 0x3f) i++;
  if (i === text.length) return undefined;
  const code = text.charCodeAt(i);
  if (code < 0x40 || code > 0x7e) return { length: i, events: [] };
  const letter = text.charAt(i);
  // An X10 mouse report is followed by three arbitrary characters.
  if (letter === 'M' && i === 2) return text.length < 6 ? undefined : { length: 6, events: [] };
  return { length: i + 1, events: csiEvents(text.slice(2, i), letter) };
}

/** The Linux console sends F1 to F5 as `ESC [ [ A` to `ESC [ [ E`. */
function scanLinuxFunctionKey(text: string): ScannedEscape {
  const n = text.charCodeAt(3) - 0x40;
  return n >= 1 && n <= 5 ? { length: 4, events: [keyEvent(`f${n}`)] } : { length: 3, events: [] };
}

function csiEvents(parameters: string, letter: string): readonly InputEvent[] {
  // `<`, `=`, `>`, `?` and the intermediates mark reports (mouse, device attributes, modes), never
  // keys.
  if (!/^[\d;:]*$/.test(parameters)) return [];
  const [first = 0, second = 1, third = 0] = parameters.split(';').map((p) => Number.parseInt(p, 10) || 0);
  const modifiers = Math.max(0, second - 1);
  // `Z` is Shift-Tab. Kitty sends a character as `CODE ; MODIFIERS u`, and xterm as `27 ; MODIFIERS ; CODE ~`.
  if (letter === 'Z') return [keyEvent('tab', 1)];
  if (letter === 'u') return decodeCodePointKey(first, modifiers);
  if (letter === '~' && first === 27) return decodeCodePointKey(third, modifiers);
  const name = letter === '~' ? KEYS_BY_NUMBER.get(first) : KEYS_BY_LETTER.get(letter);
  return name ? [keyEvent(name, modifiers)] : [];
}

/**
 * Decodes a key sent as a code point (xterm's modifyOtherKeys, kitty's CSI u), as some key mappings
 * do.
 */
function decodeCodePointKey(code: number, modifiers: number): readonly InputEvent[] {
  // Kitty uses code points from 0xe000 for keys without a character, including lone modifiers.
  // The surrogates just below them, and numbers beyond Unicode, are not characters either.
  if (code > 0x10ffff || (code >= 0xd800 && code < 0xf900)) return [];
  if (isControlCode(code)) return code < 0x80 ? [controlKeyEvent(code, modifiers)] : [];
  const char = String.fromCodePoint(code);
  const isAtMostShifted = modifiers < META;
  if (isAtMostShifted) return [{ type: 'text', text: modifiers ? char.toUpperCase() : char }];
  return [charKeyEvent(char, modifiers)];
}

/**
 * Skips an OSC, DCS, APC, PM or SOS string up to BEL or ESC \. These are replies to an earlier
 * program's queries.
 */
function scanControlString(text: string): ScannedEscape | undefined {
  for (let i = 2; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code === BEL) return { length: i + 1, events: [] };
    if (code === ESC) {
      if (i + 1 === text.length) return undefined;
      return { length: text.charAt(i + 1) === '\\' ? i + 2 : i, events: [] };
    }
    if (isControlCode(code) || i >= MAX_SEQUENCE_LENGTH) return { length: i, events: [] };
  }
  return undefined;
}
