// The parsers work on undecoded UTF-8, and compare its bytes with these.

export const TAB = 0x09;
export const NEWLINE = 0x0a;
export const CARRIAGE_RETURN = 0x0d;
export const SPACE = 0x20;
export const QUOTE = 0x22;
export const HASH = 0x23;
export const APOSTROPHE = 0x27;
export const OPEN_PAREN = 0x28;
export const CLOSE_PAREN = 0x29;
export const COMMA = 0x2c;
export const DIGIT_ZERO = 0x30;
export const COLON = 0x3a;
export const SEMICOLON = 0x3b;
export const OPEN_BRACKET = 0x5b;
export const BACKSLASH = 0x5c;
export const CLOSE_BRACKET = 0x5d;
export const UNDERSCORE = 0x5f;
export const LETTER_N = 0x6e;
export const OPEN_BRACE = 0x7b;
export const CLOSE_BRACE = 0x7d;
/** The lowest byte that starts a character of several bytes. */
export const FIRST_UTF8_LEAD = 0xc2;

/** True if the bytes from `at` on spell an ASCII word. */
export function hasWordAt(data: Uint8Array, at: number, word: string): boolean {
  for (let i = 0; i < word.length; i++) {
    if (data[at + i] !== word.charCodeAt(i)) return false;
  }
  return true;
}
