import { DIGIT_ZERO } from './bytes.ts';
import { type ByteCursor, decodeUtf8, NEED_INPUT, PARSED } from './cursor.ts';

/** A double holds any integer of this many digits exactly. */
const MAX_EXACT_DIGITS = 15;
/** Exact arithmetic uses fixed-point integers with this many fractional digits. */
const FRACTION_DIGITS = 18;
const FIXED_POINT_ONE = 1e18;
/** A number, perhaps with an EDN suffix or in quotes: many JSON encoders write 64-bit integers as strings. */
const NUMBER = /^"?([+-]?\d+(\.\d*)?([eE][+-]?\d+)?)[NM"]?$/;

interface FormSkipper {
  peek(): number;
  skip(): number;
}

/** Parses timestamps and ranks. They are only used in arithmetic, so they are not interned. */
export class NumberParser {
  /** The last number read: `undefined` for nil or null, and NaN for any other non-number. */
  value: number | undefined;
  /**
   * The precision lost by rounding the last number to a double. Non-zero only beyond 15 digits, as
   * in epoch nanoseconds: 1700000000000000001 has the value 1700000000000000000 and the remainder 1.
   */
  remainder = 0;
  private readonly cursor: ByteCursor;
  private readonly parser: FormSkipper;

  constructor(cursor: ByteCursor, parser: FormSkipper) {
    this.cursor = cursor;
    this.parser = parser;
  }

  /** Parses the number at the cursor into `value`. */
  read(): number {
    const { cursor, parser } = this;
    const byte = parser.peek();
    if (byte < 0 && byte !== NEED_INPUT) return byte;
    const from = cursor.at;
    const read = parser.skip();
    if (read < 0) return read;

    // Most numbers are short integers, which need no decoding.
    const { data, at: to } = cursor;
    let n = 0;
    let at = from;
    for (; at < to && at - from < MAX_EXACT_DIGITS; at++) {
      const digit = data[at] - DIGIT_ZERO;
      if (digit < 0 || digit > 9) break;
      n = n * 10 + digit;
    }
    this.remainder = 0;
    if (at === to) this.value = n;
    else this.parse(decodeUtf8(data.subarray(from, to)));
    return PARSED;
  }

  /** The exact difference between the last number and `origin`. */
  since(origin: number): number {
    if (this.value === undefined || Number.isNaN(this.value)) return Number.NaN;
    const difference = toFixedPoint(String(this.value)) - toFixedPoint(String(origin));
    return Number(difference / toFixedPoint('1')) + this.remainder;
  }

  private parse(text: string): void {
    const number = NUMBER.exec(text)?.[1];
    const value = Number(number);
    if (text === 'nil' || text === 'null') this.value = undefined;
    else this.value = Number.isFinite(value) ? value : Number.NaN;

    if (number === undefined || number.length <= MAX_EXACT_DIGITS || !this.value) return;
    const printed = String(value);
    if (printed !== number) this.remainder = Number(toFixedPoint(number) - toFixedPoint(printed)) / FIXED_POINT_ONE;
  }
}

/** Converts decimal text to a fixed-point integer with `FRACTION_DIGITS` fractional digits. */
function toFixedPoint(number: string): bigint {
  const [mantissa, exponent = '0'] = number.split(/e/i);
  const [whole, fraction = ''] = mantissa.split('.');
  const length = whole.length + Number(exponent) + FRACTION_DIGITS;
  return length < 2 ? 0n : BigInt((whole + fraction).slice(0, length).padEnd(length, '0'));
}
