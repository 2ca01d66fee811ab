import {
  alwaysReturnsResult,
  DRAIN_OPERATION,
  operationEffectOf,
  requiresValueArgument,
} from '../classify-operations.ts';
import { CAS, CAS_MISMATCH, DEQUEUE, FAIL, OK, TXN, UNKNOWN, WRITE } from '../columns.ts';
import { EventParser } from '../parse/event-parser.ts';
import { NONE } from '../parse/event-value-parser.ts';
import { VALUE_SCALAR } from '../parse/fast-path.ts';
import { fieldIndicatesFailure } from '../parse/field-name-heuristics.ts';
import type { HistoryBuilder, HistoryRow } from '../storage/builder.ts';
import { CARRIAGE_RETURN, CLOSE_BRACKET, COMMA, NEWLINE, OPEN_BRACE, OPEN_BRACKET, SPACE } from '../syntax/bytes.ts';
import { skipComment } from '../syntax/clean-pasted-text.ts';
import { type ByteCursor, HistoryProblem, PARSE_ERROR, PARSED } from '../syntax/cursor.ts';
import { JsonParser } from '../syntax/json.ts';
import { NO_VALUE } from '../value-dictionary.ts';
import { ResultRowParser, validateInterval } from './cli-output-parser.ts';
import { JsonRecord } from './json-record-parser.ts';

const STATUS: ReadonlyMap<string, number> = new Map(
  Object.entries({ ok: OK, fail: FAIL, unknown: UNKNOWN, info: UNKNOWN }),
);
/** For each supported JSON history format, the field whose presence identifies it. */
const DISCRIMINATORS = { events: 'type', rows: 'kind', operations: 'call' } as const;
type RecordFormat = keyof typeof DISCRIMINATORS;
const FORMAT_REMEDY =
  'expected rows of `cap-tutor run --json`, events with "process", "type", "f" and "value", or operations with "call" and "return"';

/**
 * Parses a history given as JSON Lines or as one JSON array. All objects must use the same one of
 * three formats. Fields may be in any order, and unknown fields are ignored unless
 * `MisnamedFieldDetector` finds them misnamed.
 *
 * 1. Result rows from `cap-tutor run --json` or `history --json`, with `n`, `kind`, `outcome`,
 *    `client`, `key`, `value`, `call`, `return`, `expected`, `compared`, `process`, `at`, `took`
 *    and `file`. Fault commands become fault spans. `undo`, `redo` and `rewind` change which rows
 *    count. `use`, `reset` or a new `file` starts a cluster with separate keys.
 * 2. Jepsen events, with strings for keywords:
 *    `{"process":0,"type":"invoke","f":"write","key":"x","value":1,"time":1200}`, followed by an
 *    `ok`, `fail` or `info` event of the same process. `time` is in nanoseconds.
 * 3. Operations: `{"process":0,"f":"write","key":"x","value":1,"call":3,"return":7}`, or with
 *    the short names `p`, `f`, `k`, `v`, `c` and `r`. `call` and `return` are any numbers that
 *    order the events. A missing or null `return` means an unknown outcome, and `status` (`ok`,
 *    `fail`, `unknown`) gives the outcome explicitly. A `cas` has either `[old, new]` as its value
 *    or an `expected` field, and `"compared":true` if its comparison failed.
 *    `at` and `took` are in milliseconds.
 */
export class JsonHistoryParser {
  private readonly cursor: ByteCursor;
  private readonly builder: HistoryBuilder;
  private readonly json: JsonParser;
  private readonly events: EventParser;
  private readonly record: JsonRecord;
  private readonly rows: ResultRowParser;
  /** Whether the `[` of an enclosing array has been read, and whether its `]` has. */
  private inList = false;
  private closed = false;
  /** True between an array element and the following comma or bracket. */
  private expectsComma = false;
  /** The format of the objects so far. */
  private format: RecordFormat | undefined;

  constructor(cursor: ByteCursor, builder: HistoryBuilder, dataType?: string) {
    this.cursor = cursor;
    this.builder = builder;
    this.json = new JsonParser(cursor, builder.dictionary);
    this.events = new EventParser(cursor, builder, this.json, '');
    this.record = new JsonRecord(cursor, builder, this.json, this.events);
    this.rows = new ResultRowParser(cursor, builder, this.events, this.record, dataType);
  }

  get buffered(): number {
    return this.rows.count;
  }

  /** Reads the next objects, comment or piece of punctuation. Returns `PARSED`, `NEED_INPUT` or `PARSE_ERROR`. */
  step(): number {
    const { cursor, json } = this;
    if (!this.closed && this.readFastPath()) return PARSED;
    const byte = json.peek();
    if (byte < 0) return byte;
    const comment = skipComment(cursor);
    if (comment !== 0) return comment;

    if (this.closed)
      return cursor.fail('unexpected content after the end of the list', 'all events must be in one list');
    if (byte === OPEN_BRACKET && !this.inList) {
      cursor.at++;
      this.inList = true;
      return PARSED;
    }
    if (byte === CLOSE_BRACKET && this.inList) {
      cursor.at++;
      this.closed = true;
      return PARSED;
    }
    if (this.expectsComma) {
      if (byte !== COMMA) return cursor.fail('a comma or the end of the list is missing', 'expected , or ]');
      cursor.at++;
      this.expectsComma = false;
      return PARSED;
    }

    if (byte !== OPEN_BRACE) return cursor.fail('this is not a JSON object', FORMAT_REMEDY);
    json.reset();
    const read = this.readRecord();
    this.expectsComma = read >= 0 && this.inList;
    return read;
  }

  /** Adds the buffered result rows, and validates the history at the end of the input. */
  end(): number {
    if (this.inList && !this.closed) return this.json.unexpectedEnd('a list');
    const error = this.rows.finish();
    if (error === undefined) return this.events.finishHistory();
    const { cursor, builder } = this;
    const problem = new HistoryProblem(
      error.what,
      error.remedy ?? FORMAT_REMEDY,
      { from: 0, to: 1, line: error.line, file: cursor.file },
      '',
    );
    if (error.leavesOtherKeys === true && builder.operations > 0) {
      builder.refusal = problem;
      return this.events.finishHistory();
    }
    cursor.problem = problem;
    return PARSE_ERROR;
  }

  /**
   * Reads consecutive objects that have the same layout as an earlier one, bypassing the general
   * parser. Returns true if it read any.
   */
  private readFastPath(): boolean {
    const { cursor, events } = this;
    const { at } = cursor;
    const { fastPath } = events;
    const { data, end } = cursor;
    while (cursor.at < end) {
      const byte = data[cursor.at];
      if (byte === NEWLINE) {
        cursor.at++;
        cursor.newline();
      } else if (byte === CARRIAGE_RETURN || byte === SPACE) cursor.at++;
      else if (byte === COMMA && this.expectsComma) {
        cursor.at++;
        this.expectsComma = false;
      } else {
        if (this.expectsComma) break;
        const recordEnd = fastPath.read(cursor);
        if (recordEnd < 0 || !this.tryAddFast()) break;
        cursor.at = recordEnd;
        this.expectsComma = this.inList;
      }
    }
    return cursor.at !== at;
  }

  /**
   * Adds the record that the fast path has just matched. Returns false, leaving the history unchanged, if it needs the
   * general parser.
   */
  private tryAddFast(): boolean {
    if (this.format === 'events') return this.events.tryAddFast(this.cursor.line);
    return this.format === 'operations' && this.tryAddFastOperation();
  }

  /** The fast path's counterpart of `addOperation`, for a valid operation with at most a scalar value. */
  private tryAddFastOperation(): boolean {
    const { builder, cursor } = this;
    const { fastPath, resultSeen } = this.events;
    const { template, process, effect, call, ret } = fastPath;
    if (template === undefined || !template.hasReturn || effect < 0 || process < 0 || call < 0) return false;
    if (ret < call || builder.keyed !== template.hasKey || effect === CAS) return false;

    if (template.hasValue && fastPath.shape !== VALUE_SCALAR) return false;
    if (!template.hasValue && requiresValueArgument(effect)) return false;
    const mayLackResult = !template.hasValue || !resultSeen;
    if (mayLackResult && alwaysReturnsResult(effect)) return false;

    builder.atUs = Number.NaN;
    const status = ret === Number.POSITIVE_INFINITY ? UNKNOWN : OK;
    const key = template.hasKey ? fastPath.key : NONE;
    const value = template.hasValue ? fastPath.first : NO_VALUE;
    const row = builder.appendRow(process, effect, status, key, value, NO_VALUE, cursor.line, 0);
    builder.setTimestamps(row, call, ret);
    return true;
  }

  private readRecord(): number {
    const { record, events, cursor } = this;
    const read = record.read();
    if (read < 0) return read;
    const result = this.addRecord();
    if (result < 0 || this.format === 'rows') return result;
    // The fast path skips the values of unknown fields, so it cannot be used if the check for
    // misnamed fields needs them.
    const needsValues =
      events.fields.needsValues || (this.format === 'operations' && events.fields.hasSimilar('status'));
    if (!needsValues) events.fastPath.learn(record.layout, cursor.data, cursor.at);
    return result;
  }

  /** Detects the format of the current object and adds it to the history. */
  private addRecord(): number {
    const { record, cursor } = this;
    const { from } = record;
    const format = formatOf(record);
    if (format === undefined) {
      const isHeader = this.format === undefined && this.events.skipHeader();
      if (isHeader) return PARSED;
      const missing = this.format === undefined ? '"type" or "call"' : `"${DISCRIMINATORS[this.format]}"`;
      return this.fail(`this object has no ${missing}`);
    }

    this.format ??= format;
    if (format !== this.format)
      return cursor.fail(
        'this object has a different format from the earlier ones',
        `use one format throughout the history: this object has "${DISCRIMINATORS[format]}", the earlier ones have "${DISCRIMINATORS[this.format]}"`,
        from,
        cursor.at,
      );

    if (format === 'rows') return this.rows.addRow();
    this.flagConditionalWrite();
    return format === 'events' ? this.addEvent() : this.addOperation(record.line);
  }

  /** Some encoders give every operation an `expected`, with an empty value where it has no meaning. */
  private flagConditionalWrite(): void {
    const { record, builder, events } = this;
    if (record.expected === NONE || operationEffectOf(events.parsed.f) !== WRITE) return;
    const isEmpty = ['', '""', '0', 'false'].includes(builder.dictionary.text(record.expected) ?? '');
    if (!isEmpty)
      builder.ambiguity ??= `the write on line ${record.line} has "expected", which is checked only in a cas; write "f":"cas", or remove the field`;
  }

  private addEvent(): number {
    const { record, events } = this;
    if (record.has('call') && record.has('return'))
      return this.fail('an operation with "call" and "return" also has "type"', 'rename "type" to "status"');
    const reportsFailure = record.status !== undefined && fieldIndicatesFailure('state', record.status);
    if (reportsFailure && events.succeeded)
      return this.fail(
        'an event has "type":"ok", but its "status" disagrees',
        'put the outcome in "type": ok, fail or info',
      );
    events.casMismatch = record.compared;
    return events.finishEvent(record.from);
  }

  /** Returns the status of the current operation, or `PARSE_ERROR`. */
  private resolveStatus(): number {
    const { record } = this;
    const { fields } = this.events;
    const lacksReturn = record.return === undefined;
    const status = STATUS.get(record.status ?? (lacksReturn ? 'unknown' : 'ok'));
    if (status === undefined) return this.fail('the status of an operation must be ok, fail or unknown');
    // A plain failure has no effect, so the time of its return does not matter.
    if (lacksReturn && (status === OK || (status === FAIL && record.compared)))
      return this.fail(
        `an operation has "status":"${record.status}" but no "return"`,
        'add "return", or write "status":"unknown"',
      );

    // An explicit status explains a missing `return`, so that is no sign of a misnamed field.
    if (record.has('return') || record.status === undefined)
      fields.observe('return', record.has('return'), record.call);

    // Do not assume success if an unknown field says otherwise, as `"error":"timeout"` does.
    const isAssumedOk = record.status === undefined && !lacksReturn;
    const report = isAssumedOk ? fields.failureReport() : undefined;
    if (report === undefined) return status;
    return this.fail(`an operation has ${report} but no "status"`, 'add "status" with ok, fail or unknown');
  }

  private addOperation(line: number): number {
    const { record, builder, events } = this;
    const { values } = events;
    const { process, key } = events.parsed;
    const isTransaction = values.startsWithMicroOp() || (events.parsed.f === '' && values.isTransaction());
    const f = isTransaction ? 'txn' : events.parsed.f;
    if (f === '') return this.fail('an operation has no "f"');
    const effect = operationEffectOf(f);
    builder.recordName(f, effect, line);
    events.fastPath.learnOperation(f, effect);

    const isCas = effect === CAS;
    const hasExpected = isCas && record.expected !== NONE;
    if (events.requireValue(effect, f, record.from) < 0) return PARSE_ERROR;
    if (isCas && !hasExpected && !values.isVector())
      return this.fail('a cas has no "expected"', 'add "expected", or write "value":[old,new]');
    // With `expected`, the value is only the new one. In this format a value never contains the key.
    const read = hasExpected ? values.readResult(false) : values.readArguments(effect, f, true);
    if (read < 0) return read;
    const status = this.resolveStatus();
    if (status < 0) return status;

    events.fields.observe('process', process !== NONE);
    builder.anonymous = process === NONE;
    events.auditArguments(effect, f);
    if (status === OK) events.auditResult(effect);
    if (!record.has('return') && this.carriesResult(effect)) events.fields.resultWithoutReturn = true;

    const finalStatus = isCas ? this.resolveCasStatus(status, line) : status;
    const row: HistoryRow = {
      // Operations without a process id cannot be assumed to share a process.
      process: process === NONE ? builder.dictionary.ofPrinted(`the one on line ${line}`) : process,
      effect,
      key,
      value: values.value,
      expected: hasExpected ? record.expected : values.expected,
      line,
      micro: values.micro,
    };
    return this.addInterval(row, finalStatus);
  }

  /** `compared` marks a `cas` that failed because the value differed. */
  private resolveCasStatus(status: number, line: number): number {
    const { record } = this;
    if (status === FAIL) {
      this.events.fields.observe('compared', record.has('compared'));
      return record.compared ? CAS_MISMATCH : FAIL;
    }
    if (status === OK && record.compared && record.status === undefined) {
      this.builder.ambiguity ??= `the cas on line ${line} has "compared", which marks a failure, but no "status"; add "status":"fail" or "ok"`;
    }
    return status;
  }

  private carriesResult(effect: number): boolean {
    const { values } = this.events;
    return effect === TXN
      ? this.builder.micro.hasResultsFrom(values.micro)
      : alwaysReturnsResult(effect) && values.value !== NO_VALUE;
  }

  /** Adds the row with the timestamps and times of the current object. */
  private addInterval(row: HistoryRow, status: number): number {
    const { record, builder } = this;
    const call = record.call as number;
    const ret = status === UNKNOWN ? Number.POSITIVE_INFINITY : (record.return ?? call);
    // A failure without a return ends exactly when it is called.
    if (record.return === undefined && status === FAIL) record.returnRemainder = record.callRemainder;
    // Timestamps that round to the same double are ordered by their remainders.
    const intervalError =
      call === ret ? validateInterval(record.callRemainder, record.returnRemainder) : validateInterval(call, ret);
    if (intervalError !== undefined) return this.fail(intervalError);

    const index = builder.operations;
    const id = index + 1;
    builder.atUs = Math.round(record.atMs * 1000);
    const error = builder.addInterval(row, status, call, ret, id);
    if (error !== undefined) return this.fail(error, this.events.examples.keyRemedy(row.effect));

    builder.setRemainders(index, record.callRemainder, record.returnRemainder);
    if (row.effect === DEQUEUE && this.events.parsed.f === DRAIN_OPERATION) builder.drains.add(index);
    if (status !== UNKNOWN) builder.setReturnTime(index, builder.atUs + Math.round(record.tookMs * 1000));
    return this.events.attachConstraints(index, record.from);
  }

  /** Reports an error in the current object. */
  private fail(what: string, remedy = FORMAT_REMEDY): number {
    return this.cursor.fail(what + this.events.fields.ignored, remedy, this.record.from, this.cursor.at);
  }
}

/** The format that a record's fields belong to. A run's rows end with a summary, which has no `kind`. */
function formatOf(record: JsonRecord): RecordFormat | undefined {
  if (record.has('type')) return 'events';
  if (record.kind !== undefined || record.has('summary')) return 'rows';
  return record.call === undefined ? undefined : 'operations';
}
