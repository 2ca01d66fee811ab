import { DIGIT_ZERO } from './bytes.ts';
import { type ByteCursor, decodeUtf8, NEED_INPUT } from './cursor.ts';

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
   * in epoch nanoseconds.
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
    const { data, at } = cursor;
    let n = 0;
    let digits = from;
    for (; digits < at && digits - from < 15; digits++) {
      const digit = data[digits] - DIGIT_ZERO;
      if (digit < 0 || digit > 9) break;
      n = n * 10 + digit;
    }
    this.remainder = 0;
    if (digits === at) this.value = n;
    else this.parse(decodeUtf8(data.subarray(from, at)));
    return 0;
  }

  /** The exact difference between the last number and `origin`. */
  since(origin: number): number {
    if (this.value === undefined || Number.isNaN(this.value)) return Number.NaN;
    return (
      Number((toFixedPoint(String(this.value)) - toFixedPoint(String(origin))) / toFixedPoint('1')) + this.remainder
    );
  }

  private parse(text: string): void {
    // Many JSON encoders write 64-bit integers as strings.
    const number = /^"?([+-]?\d+(\.\d*)?([eE][+-]?\d+)?)[NM"]?$/.exec(text)?.[1];
    const value = Number(number);
    if (text === 'nil' || text === 'null') this.value = undefined;
    else this.value = Number.isFinite(value) ? value : Number.NaN;
    if (number === undefined || number.length <= 15 || !this.value) return;
    const printed = String(value);
    if (printed !== number) this.remainder = Number(toFixedPoint(number) - toFixedPoint(printed)) / 1e18;
  }
}

/** Converts decimal text to a fixed-point integer with 18 fractional digits. */
function toFixedPoint(number: string): bigint {
  const [mantissa, exponent = '0'] = number.split(/e/i);
  const [whole, fraction = ''] = mantissa.split('.');
  const length = whole.length + Number(exponent) + 18;
  return length < 2 ? 0n : BigInt((whole + fraction).slice(0, length).padEnd(length, '0'));
}
