import { EventParser } from '../parse/event-parser.ts';
import { NONE } from '../parse/event-value-parser.ts';
import * as slots from '../parse/record-template.ts';
import { RecordLayout } from '../parse/record-template.ts';
import type { HistoryBuilder } from '../storage/builder.ts';
import {
  APOSTROPHE,
  CARRIAGE_RETURN,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  CLOSE_PAREN,
  COMMA,
  HASH,
  NEWLINE,
  OPEN_BRACE,
  OPEN_BRACKET,
  OPEN_PAREN,
  QUOTE,
  SPACE,
} from '../syntax/bytes.ts';
import { skipComment } from '../syntax/clean-pasted-text.ts';
import { type ByteCursor, decodeUtf8, NEED_INPUT, PARSE_ERROR, PARSED } from '../syntax/cursor.ts';
import { EdnParser } from '../syntax/edn.ts';

/** The fields of an event map, as indexes into `FIELDS`. */
const TYPE = 0;
const PROCESS = 1;
const F = 2;
const VALUE = 3;
const KEY = 4;
const TIME = 5;
const COMPARED = 6;
const CONSTRAINTS = 7;
const AGREED_VALUES = 8;
const FIELDS = ['type', 'process', 'f', 'value', 'key', 'time', 'compared', 'constraints', 'agreed-values'].map(
  (name) => Uint8Array.from(`:${name}`, (c) => c.charCodeAt(0)),
);
/**
 * Maps each field to its slot in a fast-path record template. A recognized field without a slot
 * requires the general parser.
 */
const TEMPLATE_SLOTS: ReadonlyMap<number, number> = new Map([
  [NONE, slots.SLOT_SKIPPED],
  [TYPE, slots.SLOT_TYPE],
  [PROCESS, slots.SLOT_PROCESS],
  [F, slots.SLOT_FUNCTION],
  [VALUE, slots.SLOT_VALUE],
  [KEY, slots.SLOT_KEY],
  [TIME, slots.SLOT_TIME],
]);
const TUPLE_FIELDS = [PROCESS, TYPE, F, VALUE];

/**
 * Parses Jepsen and Knossos histories in EDN, either one map per line or wrapped in a vector or
 * list. Also accepts Jepsen's tagged records, Porcupine's maps with a `:key`, and Knossos's
 * `[process type f value]` tuples. These are the same event:
 *
 *     {:process 0, :type :ok, :f :read, :value 3}
 *     #jepsen.history.Op{:process 0, :type :ok, :f :read, :value 3}
 *     [0 :ok :read 3]
 *
 * This class finds the fields of each event, and `EventParser` interprets them.
 */
export class EdnHistoryParser {
  private readonly cursor: ByteCursor;
  private readonly edn: EdnParser;
  private readonly events: EventParser;
  /** The closing bracket of the outer vector or list, if there is one, and whether it has been read. */
  private closer: number | undefined;
  private closed = false;
  /** A bit for each known field of the current map. */
  private seenFields = 0;
  /** Where the values of the current map are, from which the fast path can learn a template. */
  private readonly layout = new RecordLayout();

  constructor(cursor: ByteCursor, builder: HistoryBuilder) {
    this.cursor = cursor;
    this.edn = new EdnParser(cursor, builder.dictionary);
    this.events = new EventParser(cursor, builder, this.edn, ':');
  }

  /** Reads the next event or outer bracket. Returns `NEED_INPUT` if the input ends first. */
  step(): number {
    const { cursor, edn } = this;
    edn.reset();
    if (!this.closed && this.readFastPath()) return PARSED;
    const byte = edn.peek();
    if (byte < 0) return byte;
    const comment = skipComment(cursor);
    if (comment !== 0) return comment;

    this.layout.begin(cursor.at);
    if (this.closed)
      return cursor.fail('unexpected content after the end of the history', 'all events must be in one vector');
    if (byte === this.closer) {
      cursor.at++;
      this.closed = true;
      return PARSED;
    }

    if (byte === OPEN_BRACE) return this.readMap();
    const startsTag = byte === HASH && cursor.data[cursor.at + 1] !== OPEN_BRACE;
    if (startsTag) return this.readTaggedMap();
    if (byte !== OPEN_BRACKET && byte !== OPEN_PAREN) return this.unexpected();
    return this.closer === undefined ? this.readOuterBracket(byte) : this.readTuple(byte);
  }

  private readTaggedMap(): number {
    const tag = this.edn.skipTag();
    if (tag < 0) return tag;

    const next = this.edn.peek();
    if (this.mustStop(next)) return next;
    return next === OPEN_BRACE ? this.readMap() : this.unexpected();
  }

  /** True if `peek` failed, or needs input that may still come. */
  private mustStop(peeked: number): boolean {
    return peeked === PARSE_ERROR || (peeked === NEED_INPUT && !this.cursor.isLastChunk);
  }

  /**
   * Reads consecutive lines that have the same layout as an earlier line, bypassing the general
   * parser. Returns true if it read any.
   */
  private readFastPath(): boolean {
    const { cursor, events } = this;
    const { at } = cursor;
    const { data, end } = cursor;
    while (cursor.at < end) {
      const byte = data[cursor.at];
      if (byte === NEWLINE) {
        cursor.at++;
        cursor.newline();
      } else if (byte === CARRIAGE_RETURN || byte === SPACE || byte === COMMA) cursor.at++;
      else {
        const recordEnd = events.fastPath.read(cursor);
        if (recordEnd < 0 || !events.tryAddFast(cursor.line)) break;
        cursor.at = recordEnd;
      }
    }
    return cursor.at !== at;
  }

  /** Validates the history at the end of the input. */
  end(): number {
    if (this.closer === undefined || this.closed) return this.events.finishHistory();
    const { cursor } = this;
    return cursor.unexpectedEnd('before its vector is closed');
  }

  private unexpected(): number {
    return this.cursor.fail('this is not an event', 'expected a map with :process, :type, :f and :value');
  }

  /** A top-level bracket opens either the vector of all events or a single event tuple. */
  private readOuterBracket(byte: number): number {
    const { cursor, edn } = this;
    const { at, line, lineStart } = cursor;
    cursor.at++;
    const inside = edn.peek();
    if (this.mustStop(inside)) return inside;

    const startsWithScalar = inside >= 0 && !'{[(#])'.includes(String.fromCharCode(inside));
    if (startsWithScalar) {
      Object.assign(cursor, { at, line, lineStart });
      return this.readTuple(byte);
    }
    this.closer = closerOf(byte);
    return PARSED;
  }

  private readMap(): number {
    const { cursor, edn, events } = this;
    events.begin();
    this.seenFields = 0;
    const { line } = cursor;
    const from = cursor.at++;
    for (let byte = edn.peek(); byte !== CLOSE_BRACE; byte = edn.peek()) {
      if (byte === PARSE_ERROR) return PARSE_ERROR;
      if (byte === NEED_INPUT) return cursor.unexpectedEnd('inside a map', line);
      if (byte === APOSTROPHE)
        return cursor.fail(
          'a key is in single quotes',
          'JSON requires double quotes; in Python, use json.dumps(event)',
        );
      const entry = this.readEntry(line);
      if (entry < 0) return entry;
    }
    cursor.at++;

    if (events.fields.has(':call') && events.fields.has(':return')) {
      const remedy = 'write :invoke and :ok events, or operations in JSON';
      return cursor.fail(':call and :return are not read in EDN', remedy, from, cursor.at);
    }
    const read = events.finishEvent(from);
    if (read >= 0 && !events.fields.needsValues) events.fastPath.learn(this.layout, cursor.data, cursor.at);
    return read;
  }

  /** Reads one key and its value. */
  private readEntry(mapLine: number): number {
    const { cursor, edn } = this;
    const nameFrom = cursor.at;
    const field = this.readFieldName();
    if (field === NONE) {
      const skipped = edn.skip();
      if (skipped < 0) return skipped;
    } else {
      const isRepeated = (this.seenFields & (1 << field)) !== 0;
      if (isRepeated)
        return cursor.fail(`${decodeUtf8(FIELDS[field])} appears twice`, 'keep only one', nameFrom, cursor.at);
      this.seenFields |= 1 << field;
    }
    const nameTo = cursor.at;

    const next = edn.peek();
    if (next === PARSE_ERROR) return PARSE_ERROR;
    if (next === NEED_INPUT) return cursor.unexpectedEnd('inside a map', mapLine);
    if (next === CLOSE_BRACE)
      return cursor.fail('a map has a key without a value', 'expected pairs of keys and values');
    const valueFrom = cursor.at;
    const read = this.readFieldValue(field);
    if (read < 0) return read;

    if (field === NONE) this.events.fields.ignore(decodeUtf8(cursor.data.subarray(nameFrom, nameTo)), valueFrom);
    const slot = TEMPLATE_SLOTS.get(field);
    if (slot === undefined) this.layout.unsupported = true;
    else this.layout.add(slot, valueFrom, cursor.at);
    return PARSED;
  }

  private readFieldValue(field: number): number {
    switch (field) {
      case TYPE:
        return this.events.readType();
      case PROCESS:
        return this.events.readProcess();
      case F:
        return this.events.readF();
      case VALUE:
        return this.events.readValue();
      case KEY:
        return this.events.readKey();
      case TIME:
        return this.events.readTime();
      case COMPARED:
        return this.events.readCompared();
      case CONSTRAINTS:
        return this.events.readConstraints();
      case AGREED_VALUES:
        return this.events.readAgreedValues();
      default:
        return this.edn.skip();
    }
  }

  /**
   * Consumes a known field keyword and returns its index. For any other key, returns NONE without
   * advancing.
   */
  private readFieldName(): number {
    const { data, at, end } = this.cursor;
    for (let field = 0; field < FIELDS.length; field++) {
      const name = FIELDS[field];
      if (at + name.length >= end) continue;
      let matched = 0;
      while (matched < name.length && data[at + matched] === name[matched]) matched++;
      if (matched < name.length) continue;

      // Reject prefix matches, such as `:valued` for `:value`. The bytes up to the quote include all ASCII whitespace.
      const after = data[at + name.length];
      const endsName = after <= QUOTE || ',([{}'.includes(String.fromCharCode(after));
      if (!endsName) continue;
      this.cursor.at += name.length;
      return field;
    }
    return NONE;
  }

  private readTuple(opener: number): number {
    const { cursor, edn, events } = this;
    events.begin();
    const from = cursor.at++;
    for (const field of TUPLE_FIELDS) {
      const next = edn.peek();
      if (this.mustStop(next)) return next;
      if (next === NEED_INPUT || next === CLOSE_BRACKET || next === CLOSE_PAREN) return this.wrongTupleLength();
      const read = this.readFieldValue(field);
      if (read < 0) return read;
    }
    const next = edn.peek();
    if (this.mustStop(next)) return next;
    if (next !== closerOf(opener)) return this.wrongTupleLength();
    cursor.at++;
    return events.finishEvent(from);
  }

  private wrongTupleLength(): number {
    return this.cursor.fail('an event written as a vector must have four elements', 'expected [process type f value]');
  }
}

function closerOf(opener: number): number {
  return opener === OPEN_BRACKET ? CLOSE_BRACKET : CLOSE_PAREN;
}
