import { counterSignOf, DRAIN_OPERATION, microOpEffectOf } from '../classify-operations.ts';
import { ADD, CAS, OTHER, READ, TXN, WRITE } from '../columns.ts';
import type { HistoryBuilder } from '../storage/builder.ts';
import { SmallIntMap } from '../storage/small-int-map.ts';
import { CLOSE_BRACKET, CLOSE_PAREN, COMMA, OPEN_BRACKET, OPEN_PAREN, SPACE } from '../syntax/bytes.ts';
import { type ByteCursor, decodeUtf8, NEED_INPUT, PARSED } from '../syntax/cursor.ts';
import { NO_VALUE, ValueDictionary } from '../value-dictionary.ts';
import type { Examples } from './examples.ts';

/** Marks an absent field, key or offset. */
export const NONE = -1;

/** Returned by `readResult` for a result that should be `[key value]`, but is a scalar other than nil. */
export const LACKS_KEY = 1;

/** What `readItems` found: any one value other than a vector, or the elements of a vector. */
const SINGLE_ITEM = 0;
const VECTOR_ITEMS = 1;

/** The start of a list of micro-operations, such as `[[:r ` or `[["append"`, and how far to look for it. */
const MICRO_OP_START = /^[[(][\s,]*[[(][\s,]*[:"](r|w|read|write|append)[\s,"]/;
const MICRO_OP_START_BYTES = 24;

/** The interface shared by the EDN and JSON parsers. */
export interface ValueReader {
  readonly dictionary: ValueDictionary;
  /** Returns the first byte of the next value without consuming it, or `NEED_INPUT`. */
  peek(): number;
  readCode(): number;
  /** Skips one EDN or JSON value. Returns 0 on success, or a negative error status. */
  skip(): number;
  skipSeparator(): number;
  endsToken(byte: number): boolean;
}

/**
 * Parses the value of an event. Its meaning depends on the operation name, which may come later in
 * the record, so it is first skipped and then revisited. It may be `[key value]`, `[old new]`,
 * `[key [old new]]`, `[[:r key nil] [:append key element]]`, a collection or a scalar.
 *
 * For each event, call `reset`, then `mark` when the cursor reaches the value, and one of the `read…` methods once the
 * record has ended. Those return a negative number on failure, and leave their results in the public fields.
 */
export class EventValueParser {
  /** The outputs of `readArguments` and `readResult`. `key` is NONE if the value contains no key. */
  key = NONE;
  value = NO_VALUE;
  expected = NO_VALUE;
  /** The index of the first micro-operation parsed from this value. */
  micro = 0;
  private readonly cursor: ByteCursor;
  private readonly builder: HistoryBuilder;
  private readonly parser: ValueReader;
  private readonly examples: Examples;
  private eventStart = 0;
  /** The byte range and line of the marked value. `at` is NONE if the event has no value. */
  private at = NONE;
  private to = 0;
  private line = 0;
  private lineStart = 0;
  /** The codes that `readItems` last read. */
  private readonly items: number[] = [];
  /**
   * Caches the operation type (plus 1) of each interned name, or -1 if the name is not a
   * transaction micro-operation.
   */
  private readonly microEffects = new SmallIntMap();
  /** The code of the name `delete`, once a micro-operation has had it. */
  private deleteCode = NONE;

  constructor(cursor: ByteCursor, builder: HistoryBuilder, parser: ValueReader, examples: Examples) {
    this.cursor = cursor;
    this.builder = builder;
    this.parser = parser;
    this.examples = examples;
  }

  get present(): boolean {
    return this.at !== NONE;
  }

  /** Starts a new event at the cursor. */
  reset(): void {
    this.at = NONE;
    this.eventStart = this.cursor.at;
  }

  /** Saves the position of the value at the cursor and skips it. */
  mark(): number {
    const { cursor, parser } = this;
    if (parser.peek() === NEED_INPUT) return parser.skip();
    this.at = cursor.at;
    this.line = cursor.line;
    this.lineStart = cursor.lineStart;
    const read = parser.skip();
    this.to = cursor.at;
    return read;
  }

  /** Reports an error at the value, or at the whole event if it has none. */
  private fail(what: string, remedy: string): number {
    const { cursor } = this;
    return this.at === NONE
      ? cursor.fail(what, remedy, this.eventStart, cursor.at)
      : cursor.fail(what, remedy, this.at, this.to);
  }

  private failCas(hasKeyField: boolean): number {
    // In the first operation, three items suggest a key.
    const includesKey = !hasKeyField && (this.builder.keyed ?? this.items.length === 3);
    const parts = `${includesKey ? 'the key, then ' : ''}the old and new values`;
    return this.fail(
      'a cas has no [old new]',
      `expected ${parts}, for example ${this.examples.value(CAS, includesKey)}`,
    );
  }

  /** True if the value is an empty sequence or starts with a nested one, as a transaction does. */
  isTransaction(): boolean {
    if (this.at === NONE) return false;
    const { data } = this.cursor;
    const open = data[this.at];
    let at = this.at + 1;
    while (at < this.to && (data[at] <= SPACE || data[at] === COMMA)) at++;
    const first = data[at];
    const startsNested = first === OPEN_BRACKET || first === OPEN_PAREN;
    const isEmpty = first === CLOSE_BRACKET || first === CLOSE_PAREN;
    return (open === OPEN_BRACKET || open === OPEN_PAREN) && (startsNested || isEmpty);
  }

  /**
   * True if the value starts like `[[:r `. Some recorders label transactions as reads or writes, so
   * `f` is not enough.
   */
  startsWithMicroOp(): boolean {
    if (this.at === NONE) return false;
    const { data } = this.cursor;
    if (data[this.at] !== OPEN_BRACKET && data[this.at] !== OPEN_PAREN) return false;
    const start = data.subarray(this.at, Math.min(this.to, this.at + MICRO_OP_START_BYTES));
    return MICRO_OP_START.test(decodeUtf8(start));
  }

  isVector(): boolean {
    return this.at !== NONE && this.cursor.data[this.at] === OPEN_BRACKET;
  }

  /** True if the value is a two-element vector. */
  isPair(): boolean {
    return this.at !== NONE && this.foundPair(this.atValue(() => this.readItems()));
  }

  /** True if `readItems`, which returned `found`, read a vector of two elements. */
  private foundPair(found: number): boolean {
    return found === VECTOR_ITEMS && this.items.length === 2;
  }

  /** Parses the arguments of an invocation. `word` is the operation name. */
  readArguments(effect: number, word: string, hasKeyField: boolean): number {
    this.key = NONE;
    this.value = NO_VALUE;
    this.expected = NO_VALUE;
    this.micro = this.builder.micro.count;
    if (effect === OTHER || this.at === NONE) {
      if (effect === CAS) return this.failCas(hasKeyField);
      if (effect === ADD) this.applyCounterSign(word);
      return PARSED;
    }
    if (effect === TXN) return this.atValue(() => this.readMicroOps());

    const found = this.atValue(() => this.readItems());
    if (found < 0) return found;
    const isPair = this.foundPair(found);
    if (effect === CAS) return isPair ? this.extractCas(hasKeyField) : this.failCas(hasKeyField);

    if (isPair && !hasKeyField && this.startsWithKey(effect, word)) {
      this.key = this.items[0];
      this.value = this.items[1];
    } else {
      this.value = this.combineItems(found);
    }
    if (effect === ADD) this.applyCounterSign(word);
    if (effect === WRITE && word === 'delete') this.value = NO_VALUE;
    return PARSED;
  }

  /** True if the pair in `items` is a key and a value, as opposed to a value of two elements. */
  private startsWithKey(effect: number, word: string): boolean {
    const { items, builder } = this;
    if (effect === READ) return true;
    if (builder.keyed !== undefined) return builder.keyed;
    // Without invocations, `[1 2]` lists two drained elements, whereas `[1 [2]]` has a key.
    return word !== DRAIN_OPERATION || items[1] === NO_VALUE || builder.dictionary.isCollection(items[1]);
  }

  /**
   * Parses the result of a successful operation. If `expectsKey`, a `[key value]` pair is expected, but
   * any other collection is accepted as the value, as in some set histories. Returns `LACKS_KEY` if the
   * result is neither these nor nil.
   */
  readResult(expectsKey: boolean): number {
    this.key = NONE;
    this.value = NO_VALUE;
    if (this.at === NONE) return PARSED;
    const found = this.atValue(() => this.readItems());
    if (found < 0) return found;

    if (expectsKey && this.foundPair(found)) {
      this.key = this.items[0];
      this.value = this.items[1];
      return PARSED;
    }

    const value = this.combineItems(found);
    if (expectsKey && value !== NO_VALUE && !this.parser.dictionary.isCollection(value)) return LACKS_KEY;
    this.value = value;
    return PARSED;
  }

  /** Parses the micro-operations in a transaction's completion. */
  readTransaction(): number {
    this.micro = this.builder.micro.count;
    return this.at === NONE ? PARSED : this.atValue(() => this.readMicroOps());
  }

  /** Accepts `[old new]` or `[key [old new]]`. */
  private extractCas(hasKeyField: boolean): number {
    const { items, parser } = this;
    const nested = hasKeyField ? undefined : parser.dictionary.elements(items[1]);
    const startsWithKey = nested?.length === 2;
    if (startsWithKey) this.key = items[0];
    const oldAndNew = startsWithKey ? nested : items;
    this.expected = oldAndNew[0];
    this.value = oldAndNew[1];
    return PARSED;
  }

  /** The amount of `inc` and `dec` defaults to 1, and `dec` negates it. */
  private applyCounterSign(word: string): void {
    const sign = counterSignOf(word);
    if (sign === 0) return;
    const { dictionary } = this.parser;
    const code = this.value === NO_VALUE ? ValueDictionary.ofInt(1) : this.value;
    this.value = sign < 0 ? dictionary.negate(code) : code;
  }

  /** The code of the whole value, after `readItems` returned `found`. */
  private combineItems(found: number): number {
    return found === VECTOR_ITEMS ? this.parser.dictionary.ofCollection(this.items) : this.items[0];
  }

  /** Runs `read` at the saved position of the value, and restores the cursor on success. */
  private atValue(read: () => number): number {
    const { cursor } = this;
    const { at, line, lineStart } = cursor;
    cursor.at = this.at;
    cursor.line = this.line;
    cursor.lineStart = this.lineStart;
    const result = read();
    if (result < 0) return result;
    cursor.at = at;
    cursor.line = line;
    cursor.lineStart = lineStart;
    return result;
  }

  /** Fills `items`, and returns `VECTOR_ITEMS`, `SINGLE_ITEM` or a failure. */
  private readItems(): number {
    const { cursor, parser, items } = this;
    items.length = 0;
    if (cursor.data[cursor.at] !== OPEN_BRACKET) {
      const code = parser.readCode();
      items.push(code);
      return code < 0 ? code : SINGLE_ITEM;
    }
    cursor.at++;
    while (parser.peek() !== CLOSE_BRACKET) {
      const code = parser.readCode();
      if (code < 0) return code;
      items.push(code);
      const separator = parser.skipSeparator();
      if (separator < 0) return separator;
    }
    return VECTOR_ITEMS;
  }

  private transactionRemedy(): string {
    return `expected a list of micro-operations (r, and either w or append), for example ${this.examples.value(TXN)}`;
  }

  private readMicroOps(): number {
    const { cursor, parser } = this;
    const closer = this.readOpenBracket();
    if (closer === 0)
      return parser.readCode() === NO_VALUE ? PARSED : this.fail('this is not a transaction', this.transactionRemedy());
    while (parser.peek() !== closer) {
      const from = cursor.at;
      if (!this.readMicroOp())
        return cursor.fail(
          'this is not a micro-operation',
          this.transactionRemedy(),
          from,
          Math.max(from + 1, cursor.at),
        );
      const separator = parser.skipSeparator();
      if (separator < 0) return separator;
    }
    cursor.at++;
    return PARSED;
  }

  /** Parses `[f key value]` into the builder. Returns false if it is malformed. */
  private readMicroOp(): boolean {
    const { parser, builder, cursor } = this;
    const closer = this.readOpenBracket();
    if (closer === 0) return false;
    let name = NO_VALUE;
    let key = NONE;
    let value = NO_VALUE;
    let length = 0;
    for (; parser.peek() !== closer; length++) {
      const code = parser.readCode();
      if (code < 0 || length > 2) return false;
      if (length === 0) name = code;
      else if (length === 1) key = code;
      else value = code;
      parser.skipSeparator();
    }
    cursor.at++;

    const f = this.lookUpMicroEffect(name);
    // A read may omit its value.
    const minLength = f === READ ? 2 : 3;
    if (f === undefined || length < minLength) return false;
    if (f === READ && parser.dictionary.isCollection(value)) builder.collections = true;
    const deletes = f === WRITE && name === this.deleteCode;
    builder.micro.push(f, builder.internKey(key), deletes ? NO_VALUE : value);
    return true;
  }

  private lookUpMicroEffect(code: number): number | undefined {
    const cached = this.microEffects.get(code);
    if (cached !== 0) return cached < 0 ? undefined : cached - 1;
    const name = stripColonOrQuotes(this.parser.dictionary.text(code));
    if (name === 'delete') this.deleteCode = code;
    const f = microOpEffectOf(name);
    this.microEffects.set(code, f === undefined ? -1 : f + 1);
    return f;
  }

  /** Consumes an opening bracket and returns the matching closer, or 0 if there is none. */
  private readOpenBracket(): number {
    const { cursor } = this;
    const byte = cursor.data[cursor.at];
    if (byte !== OPEN_BRACKET && byte !== OPEN_PAREN) return 0;
    cursor.at++;
    return byte === OPEN_BRACKET ? CLOSE_BRACKET : CLOSE_PAREN;
  }
}

/** Strips the colon from a keyword or the quotes from a string. */
export function stripColonOrQuotes(text: string | null): string {
  return (text ?? 'nil').replace(/^:/, '').replace(/^"(.*)"$/, '$1');
}
