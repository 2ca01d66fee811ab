export interface Encoding {
  readonly name: 'utf-8' | 'utf-16le' | 'utf-16be';
  /** True if the text starts with a byte order mark. */
  readonly bom: boolean;
}

export const UTF8: Encoding = { name: 'utf-8', bom: false };

/** The number of leading bytes that detection looks at. */
export const ENCODING_SAMPLE_BYTES = 1024;

/**
 * Detects a text's encoding from its byte order mark or, without one, from the zero byte that
 * UTF-16 puts in every ASCII character.
 */
export function detectEncoding(bytes: Uint8Array): Encoding {
  if (bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf) return { name: 'utf-8', bom: true };
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return { name: 'utf-16le', bom: true };
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return { name: 'utf-16be', bom: true };
  const sample = new DataView(bytes.buffer, bytes.byteOffset, Math.min(bytes.length, ENCODING_SAMPLE_BYTES));
  const little = utf16Score(sample, true);
  const big = utf16Score(sample, false);
  return little === big ? UTF8 : { name: little > big ? 'utf-16le' : 'utf-16be', bom: false };
}

/**
 * The number of ASCII characters in this byte order; 0 for binary data and for UTF-8 with a stray
 * zero byte.
 */
function utf16Score(sample: DataView, littleEndian: boolean): number {
  const units = Array.from({ length: sample.byteLength >> 1 }, (_, i) => sample.getUint16(2 * i, littleEndian));
  const isBinary = units.some((unit) => unit < TAB);
  if (isBinary) return 0;

  const asciiCount = units.filter(isAscii).length;
  const startsAsUtf16 = units.slice(0, 2).every(isAscii);
  if (startsAsUtf16) return asciiCount;

  // Detect UTF-8 text with UTF-16 appended to it. Decoding it all as UTF-16 would turn the start
  // into meaningless CJK characters.
  const startsAsUtf8 = units.slice(0, 4).every(isTwoAsciiBytes);
  // A stray zero byte accounts for one ASCII character at most.
  return asciiCount >= 2 && !startsAsUtf8 ? asciiCount : 0;
}

/** Text has no control characters below this one. */
const TAB = 9;

const isAscii = (unit: number): boolean => unit < 0x80;

/** True if the high byte is not zero, and neither byte has its top bit set. */
const isTwoAsciiBytes = (unit: number): boolean => unit > 0xff && (unit & 0x8080) === 0;
