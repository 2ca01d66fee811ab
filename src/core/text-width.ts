import { lowerBound } from './order.ts';

// Measures the width of text in terminal columns, using Unicode 17 tables. East Asian Width W and F take two columns;
// categories Mn, Me and Cf and conjoining Hangul vowels and finals take none. The tables are embedded so that output
// does not depend on the engine's Unicode version.

// Code point ranges, delta-encoded in base 36 from the end of the previous range: `step` or
// `step+length`. So `3cw+2n` at the start is U+1100 to U+115F.
const WIDE_RANGES =
  '3cw+2n 3i3+1 e+1 5b+3 4 3 ei+1 m+1 r+7 h+b 18 b+5 4 e 9+1 i+1 6+1 9 6 m 8+1 2 5 3 8 5+1 t 10 2 5+2 2 1q+2 p f nw+1 1g ' +
  '5 mj+p 2+2g d+5x r+1l 5+g 3+2d 5+2s 6+16 2+2l 2+2d a+1b 2+13 9+mkc 4+1i wq+s hw+8mb 6l9+e7 lt+9 n+y 2+i 2+3 46+2n 3k+6 ' +
  'm4a+3 d+6 a+5p6 11+x 2o+36 e+pd f+1e 5y6+3 2+6 2+1 2+88 a u+2 3 f+4 8+az 6bp+2e a+m 5n2 5n 5b 3+9 k 2a+2 e+17 5+8 8+1 ' +
  'f+5 4b+w d+8 2+1x 2+l d+16 5+4 d+g 4 4+1y 2 2+56 3+1q e+3 2+n j r+1 e 2f+2c 1d+1x 7 4+2 3+4 3+3 c+1 8+8 66 6+b 5 7w+1a ' +
  '2+9 2+54 35+c 4+1y 2 4+h 2+c 4+b';
const ZERO_WIDTH_RANGES =
  'lc+33 7o+6 7c+18 2 2+1 2+1 2 1l+5 b+a 2 1b+k h 2u+7 2+5 3+1 2+3 y 2 v+q 2k+a 1n+8 a p+3 2+8 2+2 2+4 18+2 1h+1 6+8 ' +
  '17+1k 1k 2 5+7 5 4+6 b+1 u 1n 5+3 9 l+1 r 3+1 1m 5+1 5+1 3+2 4 v+1 4 c+1 1m 5+4 2+1 5 l+1 n+5 2 1n 3 2+3 9 8+1 c+1 v ' +
  '1q d 1f 4 1k 2+2 6+2 2+3 8+1 c+1 u 1n 3 7 6+1 l+1 t+1 1m+1 5+3 9 l+1 u 21 8+2 2 2j 3+6 d+7 2r 3+8 c+6 22+1 s 2 2 1k+d ' +
  '2+4 2+1 6+a 2+z a 2v+3 2+5 2+1 3+1 q+1 5+2 h+3 e 3+1 7 g 5f+4f 9q+2 qb+2 u+1 v+1 v+1 1t+1 2+6 9 3+a a 1a+4 3a+1 z 3b+2 ' +
  '5+1 a 7+2 64+1 3 1n 2+6 2 2 3+7 7+9 3 1d+19 3+b l+3 1d 2+4 2 6 15+8 d+1 x+3 3+1 2+2 1l 2+1 4 2+2 1n+7 3+1 49+2 2+c 2+6 ' +
  '5 7 4+1 5j+1r ek+4 r+4 1e+4 2+9 2p+w 2db+2 3y 2p+v ff+3 30+1 n9x+3 2+9 x+1 29+1 7l 4 5 q+1 6 48+1 r+h e 13+7 q+a 1b+2 ' +
  '1d 3+3 3+1 14 1w+5 3+1 3+1 d 9 1c 1g 2+2 3+1 6+1 2 17+1 9 6n 3 5 fn5 ki+f h+f 5s 6y+2 ea 6b 46+4 1af+2 2+1 6+3 15+2 5 ' +
  '4m+1 fy+3 1u+4 8u+1 26+5 1z+a 1e+3 3g 1j+e 16 3+1 b+2 1e+3 3+1 3 5 b 1f+2 11+4 2+7 1r d+1 1h+8 b+3 3 2o+2 3 2+1 7 3 4e ' +
  '4+7 m+1 1m+1 4 12+6 4+4 1z+5 e 2 2 f+1 2e+7 3+2 2 o 2d+5 2 5+1 2+1 6n+3 7+1 2+1 s+1 2e+7 3 2+1 2z 2 3+5 2 2u 2 3+3 2+4 ' +
  '78+8 2+1 75+1 2 5 41+3 3+1 5 x+9 15+5 3+3 9 a+5 3+2 1b+c 2+1 5j 2+2 2 5m+6 2+5 2 2b+l 3+6 2+1 2+1 3f+5 4 2+1 2+6 2 ' +
  '21+1 4 2 9o+1 c+1 1h+4 6 2 o 446+g 7+e 8uh+b 4+2 1xd+4 1o+6 t5 1s+3 2a f5l+1 2+3 3ml+19 3+m f5+2 a+f 3+6 v+3 45+2 ' +
  '1j0+1i 5+1d 9 f n+4 2+e 11t+6 2+g 3+6 2+1 2+4 2t 4h+6 ag 1q+3 e5+3 73+1 6s 3 8+1 6 d7+6 32+6';

function decodeRanges(encoded: string): readonly number[] {
  const out: number[] = [];
  let at = 0;
  for (const range of encoded.split(' ')) {
    const [step = '', length = '0'] = range.split('+');
    const from = at + Number.parseInt(step, 36);
    at = from + Number.parseInt(length, 36);
    out.push(from, at);
  }
  return out;
}

// The tables, decoded on first use.
let wide: readonly number[] | undefined;
let zero: readonly number[] | undefined;

/** `list` holds inclusive `from, to` pairs in ascending order. */
function isInRanges(list: readonly number[], code: number): boolean {
  const index = lowerBound(list, code);
  // The first bound that is not below `code` is either the end of its range (an odd index), or `code` itself.
  return index % 2 === 1 || list[index] === code;
}

function codePointWidth(code: number): 0 | 1 | 2 {
  // Fast path for code points below the first combining mark, and for box-drawing and block
  // characters.
  if (code < 0x300 || (code >= 0x2500 && code <= 0x259f)) return 1;
  // The tables end here. Beyond are the wide CJK ideographs, and from U+E0000 the tags and variation selectors.
  if (code >= 0x20000) return code < 0xe0000 ? 2 : 0;
  zero ??= decodeRanges(ZERO_WIDTH_RANGES);
  if (isInRanges(zero, code)) return 0;
  wide ??= decodeRanges(WIDE_RANGES);
  return isInRanges(wide, code) ? 2 : 1;
}

/** One displayed character, including its combining marks. */
export interface CharacterCell {
  readonly text: string;
  readonly columns: 0 | 1 | 2;
}

const ZERO_WIDTH_JOINER = 0x200d;
/** The variation selector that shows the preceding character as an emoji. */
const EMOJI_STYLE = 0xfe0f;

/** Two regional indicators make a flag. */
const isRegionalIndicator = (code: number): boolean => code >= 0x1f1e6 && code <= 0x1f1ff;
const isSkinTone = (code: number): boolean => code >= 0x1f3fb && code <= 0x1f3ff;

/**
 * Splits text into cells. Combining marks, joined emoji, skin tones and the second half of a flag
 * attach to the preceding cell.
 */
export function splitIntoCells(text: string): CharacterCell[] {
  const cells: CharacterCell[] = [];
  // What the previous character was: a joiner after a wide character, or the first half of a flag.
  let afterJoiner = false;
  let afterHalfFlag = false;
  for (const char of text) {
    const code = char.codePointAt(0) ?? 0;
    const columns = codePointWidth(code);
    const last = cells.at(-1);
    const afterWide = last?.columns === 2;
    const continuesEmoji = afterJoiner || (afterWide && isSkinTone(code));
    const completesFlag = afterHalfFlag && isRegionalIndicator(code);

    if (last !== undefined && (columns === 0 || continuesEmoji || completesFlag)) {
      // A flag's second regional indicator and the emoji variation selector widen the cell; a
      // combining mark does not.
      const widens = (code === EMOJI_STYLE || isRegionalIndicator(code)) && last.columns !== 0;
      cells[cells.length - 1] = { text: last.text + char, columns: widens ? 2 : last.columns };
      afterHalfFlag = false;
    } else {
      cells.push({ text: char, columns });
      afterHalfFlag = isRegionalIndicator(code);
    }
    afterJoiner = afterWide && code === ZERO_WIDTH_JOINER;
  }
  return cells;
}

const SIMPLE_TEXT = /^[\u0020-\u02ff\u2010-\u2027\u2190-\u27bf]*$/;

/**
 * True if no character can combine with another: Latin letters, arrows, box drawing and symbols.
 * Nearly all output qualifies and need not be split into cells.
 */
export function hasOnlySimpleCharacters(text: string): boolean {
  return SIMPLE_TEXT.test(text);
}

/** Returns the width of printable text in terminal columns. */
export function textWidth(text: string): number {
  if (/^[\u0020-\u007e]*$/.test(text)) return text.length;
  let sum = 0;
  if (hasOnlySimpleCharacters(text)) {
    for (let i = 0; i < text.length; i++) sum += codePointWidth(text.charCodeAt(i));
    return sum;
  }
  for (const cell of splitIntoCells(text)) sum += cell.columns;
  return sum;
}
