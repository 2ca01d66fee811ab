import { microOpEffectOf, operationEffectOf } from '../classify-operations.ts';
import { ACQUIRE, CAS, OK, OTHER, READ, TXN, UNKNOWN } from '../columns.ts';
import type { EventParser } from '../parse/event-parser.ts';
import { NONE } from '../parse/event-value-parser.ts';
import type { HistoryBuilder } from '../storage/builder.ts';
import { type ByteCursor, PARSED } from '../syntax/cursor.ts';
import { isIntegerCode, NO_VALUE, unquoteText } from '../value-dictionary.ts';
import { SessionRowCollector, statusCodeOfOutcome } from './cli-output-to-history.ts';
import type { MicroOperation, OperationRow, RowProblem } from './cli-output-types.ts';
import { USE_CHECK_COMMAND_HINT } from './group-transactions.ts';
import type { JsonRecord } from './json-record-parser.ts';

/** Commands that always operate on a key, whichever system is simulated. */
const KEYED_COMMANDS: ReadonlySet<string> = new Set(['read', 'set', 'write', 'cas', 'append', 'add']);
const REMEDY = 'expected a row from `cap-tutor run --json` or `history --json`';
const TRANSACTION_COMMANDS = ['begin', 'commit', 'rollback'] as const;

/** Parses the result rows printed by `cap-tutor run --json` and `history --json`. */
export class ResultRowParser {
  /** The number of operation rows so far. */
  count = 0;
  private readonly cursor: ByteCursor;
  private readonly builder: HistoryBuilder;
  private readonly events: EventParser;
  private readonly record: JsonRecord;
  private readonly rows: SessionRowCollector;

  constructor(cursor: ByteCursor, builder: HistoryBuilder, events: EventParser, record: JsonRecord) {
    this.cursor = cursor;
    this.builder = builder;
    this.events = events;
    this.record = record;
    this.rows = new SessionRowCollector(builder);
  }

  /** Adds the buffered rows to the history. Returns the first inconsistency among them, if any. */
  finish(): RowProblem | undefined {
    return this.rows.finish();
  }

  /** Validates and buffers the current row. */
  addRow(): number {
    const { record, events, rows } = this;
    const { kind, call, n = 0 } = record;
    if (kind === undefined) return PARSED;
    rows.setFile(record.file ?? '');
    if (record.outcome === 'invalid') {
      rows.skipRow(n);
      return PARSED;
    }

    const control = TRANSACTION_COMMANDS.find((verb) => verb === kind);
    const isOperation = call !== undefined && (events.hasKey || control !== undefined);
    return isOperation ? this.addOperation(kind, call, control) : this.addCommand(kind, n);
  }

  /** Adds a row without a key or a call, such as a fault, unless it is an operation that lacks one. */
  private addCommand(kind: string, n: number): number {
    const { record, events } = this;
    const mayHaveKey = events.hasKey || events.fields.hasSimilar('key');
    const looksLikeOperation = KEYED_COMMANDS.has(kind) || (operationEffectOf(kind) !== OTHER && mayHaveKey);
    if (looksLikeOperation && record.outcome !== 'done') {
      const missing = events.hasKey ? 'call' : 'key';
      return this.fail(`this ${kind} row has no "${missing}"`, events.fields.remedy(missing));
    }

    const error = this.rows.addCommand(kind, n, this.commandArguments());
    return error === undefined
      ? PARSED
      : this.fail(error, 'supply only the rows before it, or record a run without it');
  }

  private addOperation(kind: string, call: number, control: OperationRow['control']): number {
    const { record, events } = this;
    const { values, fields, parsed } = events;
    const { n = 0, line } = record;

    const word = parsed.f === '' ? kind : parsed.f;
    const effect = operationEffectOf(word);
    const status = statusCodeOfOutcome(record.outcome, effect === CAS && record.compared);
    if (status === undefined) return this.fail('an operation row has no outcome');
    if (control === undefined) this.builder.recordName(word, effect, line);

    const read = events.requireValue(effect, word, record.from) || values.readResult(false);
    if (read < 0) return read;
    if (effect === READ && status === OK && !values.present)
      return this.fail('this read has no "value"', fields.remedy('value'));

    const isAnonymous = record.client === undefined && parsed.process === NONE;
    if (isAnonymous && fields.hasSimilar('process')) fields.observe('process', false);

    const ops = record.ops === NONE ? undefined : this.microOperations();
    const needsOps = effect === TXN || record.ops !== NONE;
    if (needsOps && ops === undefined)
      return this.fail('this row has no list of reads and writes in "ops"', USE_CHECK_COMMAND_HINT);

    const expected = effect === CAS ? this.expectedValue() : NO_VALUE;
    if (expected === undefined) return this.fail('a cas row has no expected value');

    const ret = status === UNKNOWN ? Number.POSITIVE_INFINITY : (record.return ?? Number.NaN);
    const intervalError = validateInterval(call, ret);
    if (intervalError !== undefined) return this.fail(intervalError);

    // The value of a `lock` names its holder, and is not a fencing token.
    const hasNoValue = kind === 'delete' || effect === ACQUIRE || (effect === READ && status !== OK);
    const callUs = Math.round(record.atMs * 1000);
    this.count++;
    this.rows.add({
      n: n === 0 ? line : n,
      client: record.client ?? 'you',
      process: parsed.process === NONE ? undefined : this.unquotedText(parsed.process),
      effect,
      key: control === undefined ? this.keyName(parsed.key) : '',
      control,
      txn: record.txn === NONE || record.txn === NO_VALUE ? undefined : record.txn,
      ops,
      pending: status === UNKNOWN && fields.has('pending'),
      value: hasNoValue ? NO_VALUE : this.toSessionValue(values.value),
      expected,
      line,
      status,
      call,
      ret,
      endRank: record.return ?? Number.POSITIVE_INFINITY,
      callUs,
      returnUs: callUs + Math.round(record.tookMs * 1000),
    });
    return PARSED;
  }

  private keyName(code: number): string {
    const { cluster } = this.rows;
    return cluster === 1 ? this.unquotedText(code) : `${this.unquotedText(code)} (cluster ${cluster})`;
  }

  /**
   * Parses the transaction's reads and writes from the row's `ops` field. Returns undefined if they
   * are malformed.
   */
  private microOperations(): readonly MicroOperation[] | undefined {
    const { dictionary } = this.builder;
    const list = dictionary.elements(this.record.ops);
    if (list === undefined) return undefined;
    const ops: MicroOperation[] = [];
    for (const code of list) {
      const parts = dictionary.elements(code);
      if (parts?.length !== 3) return undefined;
      const f = microOpEffectOf(this.unquotedText(parts[0]));
      if (f === undefined) return undefined;
      ops.push({ f, key: this.keyName(parts[1]), value: this.toSessionValue(parts[2]) });
    }
    return ops;
  }

  /** The arguments of the row's command, excluding options, `@node` and `&`. */
  private commandArguments(): readonly string[] {
    const { command = '', kind = '' } = this.record;
    const words = command.split(/\s+/);
    const verb = words.findIndex((word) => word.toLowerCase() === kind);
    return words.slice(verb + 1).filter((word) => !/^@|=|^&$/.test(word));
  }

  private unquotedText(code: number): string {
    return unquoteText(this.builder.dictionary.text(code) ?? 'nil');
  }

  /**
   * The expected value of a `cas`. Falls back to the command's second argument if the row has no
   * `expected`.
   */
  private expectedValue(): number | undefined {
    if (this.record.expected !== NONE) return this.toSessionValue(this.record.expected);
    const words = (this.record.command ?? '').match(/"(?:[^"\\]|\\.)*"|\S+/g) ?? [];
    const verb = words.findIndex((word) => word.toLowerCase() === 'cas');
    const word = words.slice(verb + 1).filter((token) => !token.startsWith('@'))[1];
    if (verb < 0 || word === undefined) return undefined;
    return this.builder.dictionary.ofSessionValue(unquoteText(word));
  }

  /**
   * Re-interns a value without quotes, as it was typed. Sessions do not distinguish numbers from
   * strings.
   */
  private toSessionValue(code: number): number {
    const { dictionary } = this.builder;
    if (code === NO_VALUE || isIntegerCode(code)) return code;
    const elements = dictionary.elements(code);
    if (elements !== undefined) return dictionary.ofCollection(elements.map((element) => this.toSessionValue(element)));
    return dictionary.ofSessionValue(unquoteText(dictionary.text(code) ?? 'nil'));
  }

  /** Reports an error in the current row. */
  private fail(what: string, remedy = REMEDY): number {
    return this.cursor.fail(what, remedy, this.record.from, this.cursor.at);
  }
}

/** Returns an error message if the call and return timestamps do not form an interval. */
export function validateInterval(call: number, ret: number): string | undefined {
  if (!Number.isFinite(call)) return '"call" is not a number';
  if (Number.isNaN(ret)) return '"return" is not a number';
  return ret < call ? 'an operation returns before it is called' : undefined;
}
