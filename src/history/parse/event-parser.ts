import {
  alwaysReturnsResult,
  completionHasResult,
  counterSignOf,
  DRAIN_OPERATION,
  operationEffectOf,
  requiresValueArgument,
  takesValueFromCompletion,
} from '../classify-operations.ts';
import { ADD, CAS, CAS_MISMATCH, DEQUEUE, FAIL, OK, OTHER, REMOVE, TXN, UNKNOWN } from '../columns.ts';
import { decodeConstraints, validateConstraints } from '../constraints.ts';
import type { HistoryBuilder, HistoryRow } from '../storage/builder.ts';
import { type ByteCursor, decodeUtf8, PARSE_ERROR, PARSED } from '../syntax/cursor.ts';
import { NumberParser } from '../syntax/number-parser.ts';
import { isIntegerCode, NO_VALUE } from '../value-dictionary.ts';
import { COMPLETION_STATUS, EVENT_TYPES, INVOKE } from './event-types.ts';
import { EventValueParser, LACKS_KEY, NONE, stripColonOrQuotes, type ValueReader } from './event-value-parser.ts';
import { Examples } from './examples.ts';
import { FastEventPairer } from './fast-event-pairer.ts';
import { FastPathParser } from './fast-path.ts';
import { MisnamedFieldDetector } from './misnamed-field-detector.ts';
import { compareCompletion } from './validate-completion-event.ts';

/** Turns the result of `readCode`, a value's code or a failure, into `PARSED` or that failure. */
const outcomeOf = (code: number): number => (code < 0 ? code : PARSED);

/** Reports an error in the current event, and returns `PARSE_ERROR`. */
type Fail = (what: string, remedy: string) => number;

/** These names are matched as bytes, which saves decoding them. */
const COMMON_OPERATIONS = [
  'read',
  'write',
  'cas',
  'append',
  'get',
  'put',
  'r',
  'w',
  'txn',
  'add',
  'enqueue',
  'dequeue',
];

/**
 * Pairs Jepsen-style events into operations. A process invokes an operation, and its next event
 * completes it: `:ok` (took effect), `:fail` (did not) or `:info` (unknown). With several keys,
 * either values are `[key value]` pairs or events have a `:key`. This is a read of 3 from x:
 *
 *     {:process 0, :type :invoke, :f :read, :value ["x" nil]}
 *     {:process 0, :type :ok, :f :read, :value ["x" 3]}
 *
 * For each record, the format's parser calls `begin`, then a `read…` method with the cursor on the value of each field
 * that it meets, and then `finishEvent`. After the last record it calls `finishHistory`. The JSON formats whose records
 * are whole operations use the same `read…` methods, and then take the fields from `parsed` and `values`.
 *
 * To avoid allocation, processes, keys and values are codes of the `ValueDictionary`, an event's type
 * is an index into `EVENT_TYPES`, and an operation is the index of its row. `NONE` means that one is absent.
 */
export class EventParser {
  readonly examples: Examples;
  readonly values: EventValueParser;
  readonly fields: MisnamedFieldDetector;
  readonly fastPath: FastPathParser;
  private readonly fastEvents: FastEventPairer;
  private readonly cursor: ByteCursor;
  private readonly builder: HistoryBuilder;
  private readonly parser: ValueReader;
  private readonly time: NumberParser;

  /** The prefix of a keyword in the input format: `:` in EDN, and empty in JSON. */
  private readonly keywordPrefix: string;
  /** `EVENT_TYPES` and `COMMON_OPERATIONS` as the format spells them. */
  private readonly types: readonly Uint8Array[];
  private readonly commonOperations: readonly Uint8Array[];
  /** The code of the process `nemesis`, which injects faults. */
  private readonly nemesis: number;
  /** True if the format allows a history that has completions but no invocations. */
  private readonly allowCompletionsOnly: boolean;

  // The current event. `begin` resets these.

  private type = NONE;
  private process = NONE;
  /** The name of the operation, or empty. */
  private f = '';
  private key = NONE;
  private line = 1;
  private atUs = Number.NaN;
  /** True if the event is a `cas` that found an unexpected value. */
  casMismatch = false;
  constraints = NO_VALUE;
  private agreedValues = NO_VALUE;

  // What earlier events have shown.

  /**
   * True once the check for misnamed fields has seen a result with a value. Until then, results
   * must go through the general parser.
   */
  resultSeen = false;
  private sawInvocation = false;
  private sawProcess = false;
  /** Subtracted from all times if the first is too large for a double to hold to the nanosecond. */
  private epochNs: number | undefined;
  /**
   * For histories without process ids: the open invocations, and the number of ids assigned so far.
   */
  private readonly anonymous: { readonly open: { readonly process: number; readonly f: string }[]; count: number } = {
    open: [],
    count: 0,
  };
  /** The processes that have logged a dequeue during a drain, an operation that empties a queue. */
  private readonly steppedDrains = new Set<number>();

  constructor(
    cursor: ByteCursor,
    builder: HistoryBuilder,
    parser: ValueReader,
    keywordPrefix: ':' | '',
    allowCompletionsOnly = true,
  ) {
    this.cursor = cursor;
    this.builder = builder;
    this.parser = parser;
    this.examples = new Examples(builder, keywordPrefix === ':');
    this.values = new EventValueParser(cursor, builder, parser, this.examples);
    this.time = new NumberParser(cursor, parser);
    this.fields = new MisnamedFieldDetector(cursor, keywordPrefix === ':');
    this.keywordPrefix = keywordPrefix;
    this.fastPath = new FastPathParser(builder.dictionary, keywordPrefix === ':');
    this.fastEvents = new FastEventPairer(builder, this.fastPath);
    this.allowCompletionsOnly = allowCompletionsOnly;
    const bytes = (word: string): Uint8Array => Uint8Array.from(this.examples.keyword(word), (c) => c.charCodeAt(0));
    this.types = EVENT_TYPES.map(bytes);
    this.commonOperations = COMMON_OPERATIONS.map(bytes);
    this.nemesis = builder.dictionary.ofPrinted(`${keywordPrefix}nemesis`);
  }

  begin(): void {
    this.type = NONE;
    this.process = NONE;
    this.f = '';
    this.key = NONE;
    this.values.reset();
    this.fields.beginRecord();
    this.atUs = Number.NaN;
    this.casMismatch = false;
    this.constraints = this.agreedValues = NO_VALUE;
    this.line = this.cursor.line;
  }

  readType(): number {
    const at = this.cursor.at;
    this.type = this.matchLiteral(this.types);
    if (this.type !== NONE) return PARSED;
    const word = this.readName();
    if (typeof word === 'number') return word;
    this.type = EVENT_TYPES.indexOf(word);
    if (this.type !== NONE) return PARSED;
    return this.cursor.fail(
      `"${word.replace(/^'/, '').slice(0, 40)}" is not an event type`,
      `expected ${this.types.map(decodeUtf8).join(', ')}`,
      at,
      this.cursor.at,
    );
  }

  readF(): number {
    const known = this.matchLiteral(this.commonOperations);
    const word = known === NONE ? this.readName() : COMMON_OPERATIONS[known];
    if (typeof word === 'number') return word;
    this.f = word;
    return PARSED;
  }

  readProcess(): number {
    this.process = this.parser.readCode();
    return outcomeOf(this.process);
  }

  readKey(): number {
    this.key = this.parser.readCode();
    return outcomeOf(this.key);
  }

  readValue(): number {
    return this.values.mark();
  }

  /** Reads the event's timestamp, which is in nanoseconds. */
  readTime(): number {
    const read = this.time.read();
    if (read < 0) return read;
    const ns = this.time.value ?? Number.NaN;
    this.epochNs ??= ns > Number.MAX_SAFE_INTEGER ? ns : 0;
    this.atUs = (this.epochNs === 0 ? ns : this.time.since(this.epochNs)) / 1000;
    return read;
  }

  /** Consumes one of the given literals and returns its index, or NONE. */
  private matchLiteral(words: readonly Uint8Array[]): number {
    const { data, at, end } = this.cursor;
    for (let i = 0; i < words.length; i++) {
      const word = words[i];
      if (at + word.length >= end) continue;
      let matched = 0;
      while (matched < word.length && data[at + matched] === word[matched]) matched++;
      if (matched < word.length || !this.parser.endsToken(data[at + word.length])) continue;
      this.cursor.at += word.length;
      return i;
    }
    return NONE;
  }

  /**
   * Reads the next EDN or JSON value as a name, stripping a keyword's colon or a string's quotes.
   */
  private readName(): string | number {
    const code = this.parser.readCode();
    if (code < 0) return code;
    return stripColonOrQuotes(this.parser.dictionary.text(code));
  }

  get succeeded(): boolean {
    return COMPLETION_STATUS[this.type] === OK;
  }

  get hasKey(): boolean {
    return this.key !== NONE;
  }

  /** The fields read so far, for record formats other than events. */
  get parsed(): { readonly f: string; readonly process: number; readonly key: number } {
    return { f: this.f, process: this.process, key: this.key };
  }

  /**
   * Adds the event that `fastPath` has just matched, with the same result as `finishEvent`. Returns false, leaving the
   * history unchanged, if the event needs the general parser.
   */
  tryAddFast(line: number): boolean {
    return this.sawInvocation && this.fastEvents.tryAdd(line, this.resultSeen);
  }

  /**
   * Reads `compared`, our extension to Jepsen's format, which marks a `cas` that failed its
   * comparison.
   */
  readCompared(): number {
    const code = this.parser.readCode();
    this.casMismatch = code >= 0 && this.parser.dictionary.text(code) === 'true';
    return outcomeOf(code);
  }

  /** Reads a transaction's `constraints`, which are our extension too. */
  readConstraints(): number {
    this.constraints = this.parser.readCode();
    return outcomeOf(this.constraints);
  }

  /** Validates the constraints of the current record, which starts at offset `from`, and gives them to its row. */
  attachConstraints(row: number, from: number): number {
    const { builder, cursor, constraints } = this;
    if (constraints === NO_VALUE) return PARSED;
    const length = builder.effectOf(row) === TXN ? builder.micro.lengthOf(row) : undefined;
    const damage = validateConstraints(builder.dictionary, constraints, length);
    if (damage !== undefined) return cursor.fail(damage.what, damage.remedy ?? '', from, cursor.at);
    if (decodeConstraints(builder.dictionary, constraints).length > 0) builder.setConstraints(row, constraints);
    return PARSED;
  }

  /** Reads the `:agreed-values` that `history --edn` prints. */
  readAgreedValues(): number {
    this.agreedValues = this.parser.readCode();
    return outcomeOf(this.agreedValues);
  }

  private attachAgreedValues(row: number, from: number): number {
    const { builder, cursor, agreedValues } = this;
    if (agreedValues === NO_VALUE) return PARSED;
    const { dictionary } = builder;
    const pairs = Array.from(dictionary.elements(agreedValues) ?? [NO_VALUE], (pair) => [
      ...(dictionary.elements(pair) ?? []),
    ]);
    if (pairs.some(({ length }) => length !== 2))
      return cursor.fail(
        ':agreed-values is not a list of keys and values',
        'write it as in [["x" 1]]',
        from,
        cursor.at,
      );
    for (const [key, value] of pairs) builder.addAgreedValue(key, value, row);
    return PARSED;
  }

  /** Like `finishEvent`, for a caller that has itself parsed the fields other than the value. */
  finishEventWith(type: string, process: number, f: string, from: number, casMismatch: boolean): number {
    this.type = EVENT_TYPES.indexOf(type);
    this.process = process;
    this.f = f;
    this.casMismatch = casMismatch;
    return this.finishEvent(from);
  }

  /**
   * Skips the first record, with a note, if it has no event fields. Returns true if it was skipped.
   */
  skipHeader(): boolean {
    const { builder, type, process, f, key, values, line } = this;
    const hasEventFields = type !== NONE || process !== NONE || f !== '' || key !== NONE || values.present;
    const isFirstRecord = builder.operations + builder.nemesisEvents + builder.notes.length === 0;
    if (hasEventFields || !isFirstRecord || this.fields.resemblesOperation()) return false;
    builder.notes.push(`line ${line} is a header, not an event`);
    return true;
  }

  /** Validates and adds the current event, which starts at offset `from`. */
  finishEvent(from: number): number {
    const { cursor, builder } = this;
    if (this.skipHeader()) return PARSED;
    if (this.values.startsWithMicroOp()) this.f = 'txn';
    if (this.process === this.nemesis || this.isNemesis()) return this.addNemesisEvent();
    builder.atUs = this.atUs;

    const fail: Fail = (what, remedy) => cursor.fail(what + this.fields.ignored, remedy, from, cursor.at);
    if (this.type === NONE) {
      return fail(
        `an event has no ${this.keywordPrefix}type`,
        `add it, with one of ${this.types.map(decodeUtf8).join(', ')}`,
      );
    }

    if (!this.resolveProcess())
      return fail(`an event has no ${this.fields.formatName('process')}`, 'expected a process number');

    const open = this.process === NONE ? NONE : builder.openRowOf(this.process);
    if (builder.drains.has(open) && this.isStepOfDrain()) return this.addStepOfDrain(open, fail);
    const added = this.addEvent(from, open, fail);
    if (added < 0) return added;
    const row = open < 0 ? builder.operations - 1 : open;
    const attached = this.attachAgreedValues(row, from);
    return attached < 0 ? attached : this.attachConstraints(row, from);
  }

  private addEvent(from: number, open: number, fail: Fail): number {
    if (this.type === INVOKE) return this.addInvocation(from, open, fail);
    return open < 0 ? this.addLoneCompletion(from, fail) : this.addCompletion(open, fail);
  }

  /** Gives the current event a process if it needs one and has none. Returns false if that is impossible. */
  private resolveProcess(): boolean {
    this.fields.observe('process', this.process !== NONE);
    if (this.process !== NONE) {
      this.sawProcess = true;
      return true;
    }

    // In a history without invocations there is nothing to pair.
    if (this.type !== INVOKE && !this.sawInvocation) return true;
    // Processes are inferred only in a history that names none.
    if (this.sawProcess) return false;
    this.process = this.type === INVOKE ? this.newAnonymousProcess() : this.matchAnonymousProcess();
    return this.process !== NONE;
  }

  /** `open` is the row of the operation that the process is already running, if any. */
  private addInvocation(from: number, open: number, fail: Fail): number {
    const { builder } = this;
    const row = this.buildRow(from, fail);
    if (typeof row === 'number') return row;

    this.sawInvocation = true;
    if (this.f === DRAIN_OPERATION) builder.drains.add(builder.operations);
    const error = builder.invoke(row);
    if (error === undefined) return PARSED;
    return fail(
      error,
      open >= 0 ? 'a process can run only one operation at a time' : this.examples.keyRemedy(row.effect),
    );
  }

  private addCompletion(open: number, fail: Fail): number {
    const { builder } = this;
    const difference = this.compareWithInvocation(open);
    if (typeof difference === 'number') return difference;
    if (difference !== undefined) {
      builder.contradict(open, this.line, ...difference);
      return PARSED;
    }

    const status = COMPLETION_STATUS[this.type];
    if (status === UNKNOWN && builder.drains.has(open)) {
      return fail(
        'a drain has an unknown outcome, so it may have removed any element',
        'remove it, along with everything enqueued before it ended',
      );
    }

    const isFailedCas = status === FAIL && builder.effectOf(open) === CAS;
    if (isFailedCas) this.fields.observe('compared', this.casMismatch);
    return this.complete(open, isFailedCas && this.casMismatch ? CAS_MISMATCH : status, fail);
  }

  /** Older Jepsen tests log each dequeue of a drain, in the same process, while the drain is open. */
  private isStepOfDrain(): boolean {
    // Some of them announce each further dequeue by repeating the drain's invocation.
    return (
      this.f === 'dequeue' ||
      (this.f === DRAIN_OPERATION && this.type === INVOKE && this.steppedDrains.has(this.process))
    );
  }

  /**
   * The open row becomes the dequeue, and the drain continues in a new row. A failed dequeue leaves
   * the row open, because it may be the one that found the queue empty.
   */
  private addStepOfDrain(open: number, fail: Fail): number {
    const { builder, process, line } = this;
    this.steppedDrains.add(process);
    if (this.type === INVOKE || COMPLETION_STATUS[this.type] === FAIL) return PARSED;
    const read = this.complete(open, COMPLETION_STATUS[this.type], fail);
    builder.drains.delete(open);
    builder.drains.add(builder.operations);
    builder.invoke({ ...builder.argumentsOf(open), process, effect: DEQUEUE, value: NO_VALUE, line });
    return read;
  }

  /** How the current event contradicts the invocation in row `open`: a mismatch, a parse failure, or undefined. */
  private compareWithInvocation(open: number): ReturnType<typeof compareCompletion> {
    return compareCompletion(this.builder, open, { ok: this.succeeded, f: this.f, key: this.key, values: this.values });
  }

  /**
   * Reports a parse error at offset `from` if the operation requires a value and has none.
   * Otherwise returns `PARSED`.
   */
  requireValue(effect: number, word: string, from: number): number {
    const { cursor, fields } = this;
    if (this.values.present || !requiresValueArgument(effect, word)) return PARSED;
    const includesKey = this.builder.keysInValues && !this.hasKey;
    const acceptsNil = !includesKey && effect !== CAS;
    const remedy = fields.remedy(
      'value',
      acceptsNil ? undefined : `, for example ${this.examples.value(effect, includesKey)}`,
    );
    return cursor.fail(`this ${word} has no ${fields.formatName('value')}${fields.ignored}`, remedy, from, cursor.at);
  }

  /**
   * Tells the check for misnamed fields which optional arguments the operation has. Call it after
   * parsing the operation's value.
   */
  auditArguments(effect: number, word: string): void {
    if (effect !== TXN && effect !== OTHER) this.fields.observe('key', this.hasKey || this.values.key !== NONE);
    // This operation has a key but earlier ones did not. Check whether an earlier line misnamed its
    // key field, which would be the real error.
    if (this.hasKey && this.builder.keyed === false) this.cursor.problem ??= this.fields.findMisnamed('key');
    // `inc` and `dec` may omit their amount, but not give it under another name.
    if (counterSignOf(word) !== 0 && !this.values.present && this.fields.hasSimilar('value'))
      this.fields.observe('value', false);
  }

  /**
   * Tells the check for misnamed fields whether a successful operation has a result. Call it after
   * parsing the operation's value.
   */
  auditResult(effect: number): void {
    const { fields, values } = this;
    const expectsResult =
      alwaysReturnsResult(effect) || (takesValueFromCompletion(effect) && fields.hasSimilar('value'));
    if (!expectsResult) return;
    fields.observe('value', values.present);
    this.resultSeen ||= values.present;
    if (values.value === NO_VALUE) fields.observeEmptyRead();
  }

  /**
   * At the end of the input, reports a parse error if a field was misnamed or missing. Otherwise
   * returns `PARSED`.
   */
  finishHistory(): number {
    const { builder, cursor } = this;
    cursor.problem ??= this.fields.finish(builder.notes, () => builder.hasResults());
    return cursor.problem === undefined ? PARSED : PARSE_ERROR;
  }

  /** Completes the operation in row `open`. */
  private complete(open: number, status: number, fail: Fail): number {
    const { builder, values } = this;
    if (status !== OK) {
      builder.complete(open, status);
      return PARSED;
    }

    const effect = builder.effectOf(open);
    if (effect === TXN) {
      // The completion's micro-operations were already parsed when it was compared with its
      // invocation.
      const hasMicroOps = values.present && builder.micro.count > values.micro;
      if (hasMicroOps) {
        builder.micro.assign(open, values.micro);
      } else if (builder.micro.hasReads(open)) {
        const what = `a transaction with reads completes without a ${this.fields.formatName('value')}`;
        return fail(what, 'repeat its micro-operations with the results');
      }
    }

    if (completionHasResult(effect, values.present)) {
      const read = values.readResult(builder.keysInValues && !this.hasKey);
      if (read < 0) return read;
      if (read === LACKS_KEY)
        return fail(
          `this ${this.f || 'read'} completes without its key`,
          `expected ${this.examples.vector('key', 'value')}`,
        );
      builder.setResult(open, values.value);
    }

    this.auditResult(effect);
    builder.complete(open, OK);
    const hasImplicitValue = this.f === 'delete' || (effect === ADD && counterSignOf(this.f) !== 0);
    if (hasImplicitValue) this.flagUncheckedResult(open);
    return PARSED;
  }

  /** An increment may return the old or the new count, and a delete may say that it found nothing. */
  private flagUncheckedResult(open: number): void {
    const { builder, values, f, line } = this;
    values.readResult(builder.keysInValues && !this.hasKey);
    const textOf = (code: number): string => stripColonOrQuotes(builder.dictionary.text(code));
    const resultText = textOf(values.value);
    const result = resultText === 'false' ? 0 : Number(resultText);
    const amount = Number(textOf(builder.argumentsOf(open).value));

    const foundNothing = result === 0;
    const differsFromAmount = !Number.isNaN(result) && Math.abs(result) !== Math.abs(amount);
    if (f === 'delete' ? foundNothing : differsFromAmount)
      builder.ambiguity ??= `the ${f} on line ${line} has a result, which is not checked; remove it, or record it as a read`;
  }

  /** In a history without process ids, each operation gets its own process. */
  private newAnonymousProcess(): number {
    const { builder, anonymous, f } = this;
    if (anonymous.count === 0)
      builder.notes.push(
        'the events name no processes, so each completion is matched to the first open invocation of its kind',
      );
    const process = builder.dictionary.ofPrinted(`${++anonymous.count}`);
    anonymous.open.push({ process, f });
    return process;
  }

  /**
   * Takes the process of the first open invocation of the same operation, preferring one whose arguments agree with the
   * current completion. Returns `NONE` if there is none.
   */
  private matchAnonymousProcess(): number {
    const { open } = this.anonymous;
    const sameKind = ({ f }: { readonly f: string }): boolean => this.f === '' || f === this.f;
    const matching = open.findIndex(
      (invocation) =>
        sameKind(invocation) && this.compareWithInvocation(this.builder.openRowOf(invocation.process)) === undefined,
    );
    const at = matching < 0 ? open.findIndex(sameKind) : matching;
    return at < 0 ? NONE : (open.splice(at, 1)[0]?.process ?? NONE);
  }

  /**
   * In EDN, a process named by a keyword is a nemesis if its name says so, or if it logs `:info` without an open
   * operation, as a nemesis does.
   */
  private isNemesis(): boolean {
    if (this.keywordPrefix !== ':' || this.process === NONE || isIntegerCode(this.process)) return false;
    const name = this.processName();
    if (!name.startsWith(':')) return false;
    if (name.includes('nemesis')) return true;
    return COMPLETION_STATUS[this.type] === UNKNOWN && this.builder.openRowOf(this.process) < 0;
  }

  private addNemesisEvent(): number {
    const { values, builder } = this;
    const read = values.readResult(false);
    if (read < 0) return read;
    // A nemesis may add and remove nodes.
    if (this.succeeded && ![OTHER, ADD, REMOVE].includes(operationEffectOf(this.f)))
      builder.ambiguity ??= `the ${this.f} on line ${this.line} is not checked, because a nemesis ran it; give it a client's process, or remove it`;
    builder.nemesisEvents++;
    builder.faults.addNemesisEvent(
      this.f === '' ? stripColonOrQuotes(this.processName()) : this.f,
      builder.dictionary.text(values.value),
      builder.rank,
    );
    return PARSED;
  }

  private processName(): string {
    return this.builder.dictionary.text(this.process) ?? 'nil';
  }

  /** A completion without an invocation is allowed only if no invocation has been seen. */
  private addLoneCompletion(from: number, fail: Fail): number {
    const { builder } = this;
    if (this.sawInvocation || !this.allowCompletionsOnly)
      return fail(
        `process ${this.processName()} completes an operation that it never invoked`,
        'a completion must match the last invocation by its process',
      );
    const row = this.buildRow(from, fail);
    if (typeof row === 'number') return row;
    if (builder.operations === 0)
      builder.notes.push('the history has no invocations, so each operation is treated as instantaneous');
    if (this.succeeded) this.auditResult(row.effect);
    if (this.f === DRAIN_OPERATION) builder.drains.add(builder.operations);
    const error = builder.addInstantaneous(row, COMPLETION_STATUS[this.type]);
    return error === undefined ? PARSED : fail(error, this.examples.keyRemedy(row.effect));
  }

  /** Returns the row for the current event, or `PARSE_ERROR`. */
  private buildRow(from: number, fail: Fail): HistoryRow | number {
    const { values, builder, line, parser } = this;
    // Elle histories may omit `:f`, since it is always `:txn`.
    if (this.f === '' && values.isTransaction()) this.f = 'txn';
    if (this.f === '')
      return fail(`an event has no ${this.fields.formatName('f')}`, 'add it, with the name of the operation');

    const effect = operationEffectOf(this.f);
    builder.recordName(this.f, effect, line);
    this.fastPath.learnOperation(this.f, effect);
    if (this.requireValue(effect, this.f, from) < 0) return PARSE_ERROR;
    const read = values.readArguments(effect, this.f, this.hasKey);
    if (read < 0) return read;

    this.auditArguments(effect, this.f);
    builder.anonymous = !this.sawProcess;
    if (values.key !== NONE) builder.keysInValues = true;
    const process = this.process === NONE ? parser.dictionary.ofPrinted(`the one on line ${line}`) : this.process;
    const key = this.hasKey ? this.key : values.key;
    return { process, effect, key, value: values.value, expected: values.expected, line, micro: values.micro };
  }
}
