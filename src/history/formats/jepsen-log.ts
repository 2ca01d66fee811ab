import { operationEffectOf } from '../classify-operations.ts';
import { CAS, OTHER } from '../columns.ts';
import { EventParser } from '../parse/event-parser.ts';
import type { HistoryBuilder } from '../storage/builder.ts';
import { CARRIAGE_RETURN, NEWLINE } from '../syntax/bytes.ts';
import { isComment } from '../syntax/clean-pasted-text.ts';
import { type ByteCursor, decodeUtf8, NEED_INPUT, PARSED } from '../syntax/cursor.ts';
import { EdnParser } from '../syntax/edn.ts';
import { NO_VALUE, ValueDictionary } from '../value-dictionary.ts';

/**
 * Matches `… jepsen.util - <process> :<type> :<f> <value>`, separated by tabs or spaces. Newer logs
 * have no dash, and the stored `jepsen.log` has a colon instead.
 */
const LINE = /jepsen\.(?:util|print):?\s+(?:-\s+)?(\S+)\s+:(invoke|ok|fail|info)\s+:(\S+)\s*/;
/**
 * Matches `<process> :<type> :<f> <value>` without a logger prefix, as in Jepsen's `history.txt`.
 */
const ROW = /^[\s\u200b]*(\S+)\s+:(invoke|ok|fail|info)\s+:(\S+)\s*/;
/**
 * Matches lines that resemble events. They may be damaged events, so they must not be skipped
 * silently.
 */
const EVENT_LIKE: readonly RegExp[] = [
  // For maps, see `OPERATION_MAP`.
  /(?<!:type\s):invoke\b/,
  // The logger's prefix, before a dash or a process.
  /jepsen\.util:?\s+(-|\d+)\s/,
  // A type, or a process and any keyword, before a common operation: `ok read`, `3 :okk :read`.
  /(^|\s)(:?(invoke|ok|fail|info)|\d+\s+:\w+)\s+:?(read|write|cas|txn|add|append|r|w)(\s|$)/,
  // A process and a completion: `3 :ok`.
  /(^|\s)\d+\s+:(ok|fail|info)\b/,
];
/** Matches part of an operation that is written as an EDN map or a JSON object. */
const OPERATION_MAP = /:type\s+:(invoke|ok|fail|info)\b|:f\s+:|"f"\s*:/;
/** Jepsen prints two reports, the test's settings and its analysis. Only these quote operations that are not events. */
const REPORT_START = /Running test|:valid\?|jepsen\.core\W+\{(?!:(process|type|f|value|index|time)\s)/;
/** A report continues on indented lines, and with a map that is not an operation. */
const REPORT_REST = /^(\s|\{:(?!(process|type|f|value|index|time)\s))/;
/** A line that starts with one of these is not taken as the rest of an error: it may be a row, or mark omitted rows. */
const ROW_OR_ELLIPSIS = /^[\d:{.…]/;
/** Matches error messages that mean a compare-and-set failed its comparison. */
const MISMATCH = /mismatch|precondition|compare|cas.fail|bad.version/i;

/** True if the text has the lines of a Jepsen log, with their prefix. */
export function isJepsenLog(text: string): boolean {
  return /jepsen\.(util|print):?\s/.test(text);
}

/**
 * Parses Jepsen's run log (the format of the etcd logs in Porcupine's tests): one event per line,
 * in real-time order, without timestamps. Other lines are skipped, unless they resemble events. A
 * failed `cas` that lists its values counts as a failed comparison, and `:info` leaves an operation open.
 *
 * Also parses `history.txt`, which has no prefix and contains only events, although an error column
 * may span several lines.
 */
export class JepsenLogParser {
  private readonly cursor: ByteCursor;
  private readonly edn: EdnParser;
  private readonly events: EventParser;
  /** True for a run log, whose lines have the logger's prefix, and false for `history.txt`. */
  private readonly prefixed: boolean;
  /** True if the last event had an error column. */
  private inError = false;
  /** True if the last line was part of a report. */
  private inReport = false;

  constructor(cursor: ByteCursor, builder: HistoryBuilder, prefixed: boolean) {
    this.prefixed = prefixed;
    this.cursor = cursor;
    this.edn = new EdnParser(cursor, builder.dictionary);
    const allowCompletionsOnly = false;
    this.events = new EventParser(cursor, builder, this.edn, ':', allowCompletionsOnly);
  }

  /** Reads one line. Returns `NEED_INPUT` if it is incomplete or there is none. */
  step(): number {
    const { cursor } = this;
    if (cursor.at >= cursor.end) return NEED_INPUT;
    const to = this.findLineEnd();
    const terminated = to < cursor.end;
    if (!terminated && !cursor.isLastChunk) return NEED_INPUT;

    const { end, isLastChunk } = cursor;
    // An event never spans lines, so treat the end of the line as the end of the input.
    cursor.end = to;
    cursor.isLastChunk = true;
    const read = this.readEvent(decodeUtf8(cursor.data.subarray(cursor.at, to)), cursor.at, to);
    cursor.end = end;
    cursor.isLastChunk = isLastChunk;
    if (read < 0) return read;

    cursor.at = terminated ? to + 1 : to;
    if (terminated) cursor.newline();
    return PARSED;
  }

  /** The offset of the last byte of the line ending (LF, CR or CRLF), or `cursor.end` if that is not in the buffer. */
  private findLineEnd(): number {
    const { data, end } = this.cursor;
    let at = this.cursor.at;
    while (at < end && data[at] !== NEWLINE && data[at] !== CARRIAGE_RETURN) at++;
    // A CR at the end of the buffer may be the first half of a CRLF.
    const mayBeCrLf = at < end && data[at] === CARRIAGE_RETURN && (data[at + 1] === NEWLINE || at + 1 === end);
    return mayBeCrLf ? at + 1 : at;
  }

  end(): number {
    return this.events.finishHistory();
  }

  /** True if a line that is not an event is a comment, other output of the logger, or the rest of an error. */
  private maySkip(line: string): boolean {
    if (line === '' || line.startsWith(';') || isComment(line)) return true;
    if (OPERATION_MAP.test(line) && !this.inReport) return false;
    if (EVENT_LIKE.some((pattern) => pattern.test(line))) return false;
    return this.prefixed || (this.inError && !ROW_OR_ELLIPSIS.test(line));
  }

  private readEvent(source: string, from: number, to: number): number {
    const { cursor, events, edn } = this;
    const match = (this.prefixed ? LINE : ROW).exec(source);
    const isCommentedOut = match !== null && !this.prefixed && /^(;|#|\/\/)/.test(match[1]);
    this.inReport = match === null && (REPORT_START.test(source) || (this.inReport && REPORT_REST.test(source)));
    if (match === null || isCommentedOut) {
      if (this.maySkip(source.trim())) return PARSED;
      const remedy = `expected a line of the form: ${this.prefixed ? 'INFO  jepsen.util - ' : ''}PROCESS  :TYPE  :FUNCTION  VALUE`;
      return cursor.fail('this line is not a Jepsen event', remedy, from, to);
    }

    const [beforeValue, name = '', type = '', f = ''] = match;
    const effect = operationEffectOf(f);
    events.begin();
    edn.reset();
    const process = name === 'nil' ? NO_VALUE : (ValueDictionary.parseSmallInt(name) ?? edn.dictionary.ofPrinted(name));

    cursor.at = from + utf8Length(source.slice(0, match.index + beforeValue.length));
    const read = cursor.at < to && edn.peek() >= 0 ? events.readValue() : PARSED;
    const needsValue = type === 'invoke' || (type === 'ok' && effect !== OTHER);
    const isMalformed = read < 0;
    if (isMalformed) {
      if (needsValue) return read;
      // The text after `:fail` or `:info` is free-form, so ignore parse errors in it.
      cursor.problem = undefined;
      events.values.reset();
    }

    const rest = isMalformed ? '' : decodeUtf8(cursor.data.subarray(cursor.at, to)).trimEnd();
    const hasErrorText = !/^\s*(;|$)/.test(rest);
    this.inError = !needsValue && (hasErrorText || isMalformed);
    if (hasErrorText && isUnexpectedText(rest, type, effect)) {
      const remedy = `write one event per line, with a single value, for example ${events.examples.value(effect)}`;
      return cursor.fail('unexpected text after the value', remedy, cursor.at, to);
    }

    const isFailedCas = type === 'fail' && effect === CAS;
    const compared = isFailedCas && (!hasErrorText || MISMATCH.test(rest)) && events.values.isPair();
    return events.finishEventWith(type, process, f, from, compared);
  }
}

function utf8Length(text: string): number {
  return /^[\u0000-\u007f]*$/.test(text) ? text.length : new TextEncoder().encode(text).length;
}

/** True if the text after an event's value is a second event or value, and not an error message. */
function isUnexpectedText(rest: string, type: string, effect: number): boolean {
  if (/\s:(invoke|ok|fail|info)\s+:/.test(rest)) return true;
  if (effect === OTHER) return false;
  return type === 'invoke' || (type === 'ok' && /^\s*(-?\d|nil$)/.test(rest));
}
