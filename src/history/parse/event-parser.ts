import {
  alwaysReturnsResult,
  counterSignOf,
  DRAIN_OPERATION,
  operationEffectOf,
  requiresValueArgument,
  supportsFastPathParsing,
  takesValueFromCompletion,
} from '../classify-operations.ts';
import { ADD, CAS, CAS_MISMATCH, DEQUEUE, FAIL, OK, OTHER, READ, RELEASE, REMOVE, TXN, UNKNOWN } from '../columns.ts';
import type { HistoryBuilder, HistoryRow } from '../storage/builder.ts';
import { type ByteCursor, decodeUtf8, PARSE_ERROR } from '../syntax/cursor.ts';
import { NumberParser } from '../syntax/number-parser.ts';
import { isIntegerCode, NO_VALUE } from '../value-dictionary.ts';
import { EventValueParser, NONE, stripColonOrQuotes, type ValueReader } from './event-value-parser.ts';
import { Examples } from './examples.ts';
import { FastPathParser, VALUE_ABSENT, VALUE_NESTED_PAIR, VALUE_PAIR, VALUE_SCALAR } from './fast-path.ts';
import { MisnamedFieldDetector } from './misnamed-field-detector.ts';
import type { RecordTemplate } from './record-template.ts';
import { compareCompletion } from './validate-completion-event.ts';

const TYPES = ['invoke', 'ok', 'fail', 'info'];
const INVOKE = TYPES.indexOf('invoke');
/** The status that each type of completion gives its operation. */
const STATUS: Readonly<Record<number, number>> = {
  [TYPES.indexOf('ok')]: OK,
  [TYPES.indexOf('fail')]: FAIL,
  [TYPES.indexOf('info')]: UNKNOWN,
};

/** Returned on success. A failure is negative: `PARSE_ERROR` or `NEED_INPUT`. */
const PARSED = 0;
/** Turns the result of `readCode`, a value's code or a failure, into `PARSED` or that failure. */
const outcomeOf = (code: number): number => (code < 0 ? code : PARSED);

/** Reports an error in the current event, and returns `PARSE_ERROR`. */
type Fail = (what: string, remedy: string) => number;

/** True if an operation's successful completion carries its result. A read without a value returned nil. */
const returnsResult = (effect: number, hasValue: boolean): boolean =>
  (takesValueFromCompletion(effect) || effect === RELEASE) && (hasValue || effect === READ);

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
 * either values are `[key value]` pairs or events have a `:key`.
 *
 * To avoid allocation, processes, keys and values are codes of the `ValueDictionary`, an event's type
 * is an index into `TYPES`, and an operation is the index of its row. `NONE` means that one is absent.
 */
export class EventParser {
  private readonly cursor: ByteCursor;
  private readonly builder: HistoryBuilder;
  private readonly parser: ValueReader;
  private readonly types: readonly Uint8Array[];
  private readonly commonOperations: readonly Uint8Array[];
  /** The prefix of a keyword in the input format: `:` in EDN, and empty in JSON. */
  private readonly keywordPrefix: string;
  private readonly nemesis: number;
  private type = NONE;
  private process = NONE;
  private f = '';
  private key = NONE;
  private line = 1;
  readonly examples: Examples;
  readonly values: EventValueParser;
  readonly fields: MisnamedFieldDetector;
  /**
   * True once the check for misnamed fields has seen a result with a value. Until then, results
   * must go through the general parser.
   */
  resultSeen = false;
  /** Subtracted from all times if the first is too large for a double to hold to the nanosecond. */
  private epochNs: number | undefined;
  private readonly time: NumberParser;
  private atUs = Number.NaN;
  private sawInvocation = false;
  private sawProcess = false;
  /**
   * For histories without process ids: the open invocations, and the number of ids assigned so far.
   */
  private readonly anonymous: { readonly open: { readonly process: number; readonly f: string }[]; count: number } = {
    open: [],
    count: 0,
  };
  /** The argument or result extracted from the current fast-path record. */
  private fastValue = NO_VALUE;
  private fastExpected = NO_VALUE;
  readonly fastPath: FastPathParser;
  /** The processes that have logged a dequeue during a drain. */
  private readonly steppedDrains = new Set<number>();
  private readonly learnedNames = new Set<string>();
  private readonly effects: number[] = [];

  private readonly allowCompletionsOnly: boolean;
  /** True if the current event is a `cas` that found an unexpected value. */
  casMismatch = false;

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
    this.fastPath = new FastPathParser(builder, keywordPrefix === ':');
    this.allowCompletionsOnly = allowCompletionsOnly;
    const bytes = (word: string): Uint8Array => Uint8Array.from(this.examples.keyword(word), (c) => c.charCodeAt(0));
    this.types = TYPES.map(bytes);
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
    this.line = this.cursor.line;
  }

  readType(): number {
    const at = this.cursor.at;
    this.type = this.matchLiteral(this.types);
    if (this.type !== NONE) return PARSED;
    const word = this.readName();
    if (typeof word === 'number') return word;
    this.type = TYPES.indexOf(word);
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
    return STATUS[this.type] === OK;
  }

  get hasKey(): boolean {
    return this.key !== NONE;
  }

  /** The fields read so far, for record formats other than events. */
  get parsed(): { readonly f: string; readonly process: number; readonly key: number } {
    return { f: this.f, process: this.process, key: this.key };
  }

  /**
   * Adds the event matched by the fast path, with the same result as `finish`. Returns false,
   * leaving the history unchanged, unless it is an ordinary valid invocation or completion.
   */
  tryAddFast(fastPath: FastPathParser, line: number): boolean {
    const { template, process, type, f } = fastPath;
    if (!this.sawInvocation || template === undefined || type < 0 || f < 0) return false;
    // A non-numeric process may be a nemesis, so it takes the slow path.
    const isNumericProcess = process >= 0 && isIntegerCode(process);
    if (!isNumericProcess) return false;

    if (type === INVOKE) return this.tryInvokeFast(fastPath, template, line);
    return this.tryCompleteFast(fastPath, template);
  }

  private tryInvokeFast(fastPath: FastPathParser, template: RecordTemplate, line: number): boolean {
    const { builder } = this;
    const effect = this.effects[fastPath.f];
    const form = template.hasValue ? fastPath.form : VALUE_ABSENT;
    if (form === VALUE_ABSENT && requiresValueArgument(effect)) return false;
    if (!builder.isFree(fastPath.process)) return false;
    if (!this.extractArguments(fastPath, effect, template.hasKey, form)) return false;

    builder.atUs = template.hasTime ? fastPath.time / 1000 : Number.NaN;
    builder.begin(fastPath.process, effect, this.key, this.fastValue, this.fastExpected, line, 0);
    return true;
  }

  private tryCompleteFast(fastPath: FastPathParser, { hasKey, hasValue, hasTime }: RecordTemplate): boolean {
    const { builder } = this;
    const effect = this.effects[fastPath.f];
    const open = builder.openRowOf(fastPath.process);
    if (open < 0 || builder.effectOf(open) !== effect) return false;
    if (effect === DEQUEUE && builder.drains.has(open)) return false;
    if (hasKey && !builder.hasKey(open, fastPath.key)) return false;

    const status = STATUS[fastPath.type];
    const form = hasValue ? fastPath.form : VALUE_ABSENT;
    if (status === OK && takesValueFromCompletion(effect)) {
      const mayLackResult = form === VALUE_ABSENT || !this.resultSeen;
      if (mayLackResult && alwaysReturnsResult(effect)) return false;
    } else if (!this.matchesInvocation(fastPath, open, hasKey, form)) {
      return false;
    }

    if (status === OK && returnsResult(effect, hasValue)) {
      if (!this.extractResult(fastPath, open, hasKey, form)) return false;
      builder.setResult(open, this.fastValue);
    }
    builder.atUs = hasTime ? fastPath.time / 1000 : Number.NaN;
    builder.complete(open, status);
    return true;
  }

  /** True if a completion clearly agrees with the invocation in row `open`. */
  private matchesInvocation(fastPath: FastPathParser, open: number, keyed: boolean, form: number): boolean {
    const { builder } = this;
    if (form === VALUE_ABSENT || (form === VALUE_SCALAR && fastPath.a === NO_VALUE)) return true;
    if (!this.extractArguments(fastPath, builder.effectOf(open), keyed, form)) return false;
    return builder.hasKey(open, this.key) && builder.hasValues(open, this.fastValue, this.fastExpected);
  }

  /** Extracts the key and arguments of an invocation. Returns false if the slow path is needed. */
  private extractArguments(fastPath: FastPathParser, effect: number, keyed: boolean, form: number): boolean {
    const { builder } = this;
    this.fastExpected = NO_VALUE;
    this.fastValue = NO_VALUE;
    this.key = keyed ? fastPath.key : NONE;
    if (effect === CAS) {
      if (form === VALUE_NESTED_PAIR && !keyed && builder.keysInValues) {
        this.key = fastPath.a;
        this.fastExpected = fastPath.b;
        this.fastValue = fastPath.c;
      } else if (form === VALUE_PAIR) {
        this.fastExpected = fastPath.a;
        this.fastValue = fastPath.b;
      } else return false;
    } else if (form === VALUE_SCALAR) this.fastValue = fastPath.a;
    else if (form === VALUE_PAIR && !keyed && builder.keysInValues) {
      this.key = fastPath.a;
      this.fastValue = fastPath.b;
    } else if (form !== VALUE_ABSENT) return false;
    return builder.keyed === this.hasKey;
  }

  /**
   * Extracts the result of the operation in row `open`. Returns false if the slow path is needed.
   */
  private extractResult(fastPath: FastPathParser, open: number, keyed: boolean, form: number): boolean {
    const { builder } = this;
    this.fastValue = NO_VALUE;
    if (form === VALUE_ABSENT) return true;
    if (builder.keysInValues && !keyed) {
      if (form === VALUE_SCALAR) return fastPath.a === NO_VALUE;
      if (form !== VALUE_PAIR || !builder.hasKey(open, fastPath.a)) return false;
      this.fastValue = fastPath.b;
      return true;
    }
    this.fastValue = fastPath.a;
    return form === VALUE_SCALAR;
  }

  effectAt(f: number): number {
    return this.effects[f];
  }

  /** Registers an operation name with the fast path. */
  learnOperation(word: string, effect: number): void {
    if (this.learnedNames.has(word) || !supportsFastPathParsing(word)) return;
    this.learnedNames.add(word);
    this.effects[this.fastPath.learnOperation(word)] = effect;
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

  /** Like `finish`, for a caller that has parsed every field but the value itself. */
  finishWith(type: string, process: number, f: string, from: number, casMismatch: boolean): number {
    this.type = TYPES.indexOf(type);
    this.process = process;
    this.f = f;
    this.casMismatch = casMismatch;
    return this.finish(from);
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
  finish(from: number): number {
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

    this.fields.observe('process', this.process !== NONE);
    const needsProcess = this.type === INVOKE || this.sawInvocation;
    if (this.process !== NONE) {
      this.sawProcess = true;
    } else if (needsProcess) {
      // Processes are inferred only in a history that names none.
      if (!this.sawProcess)
        this.process = this.type === INVOKE ? this.newAnonymousProcess() : this.matchAnonymousProcess();
      if (this.process === NONE)
        return fail(`an event has no ${this.fields.formatName('process')}`, 'expected a process number');
    }

    const open = this.process === NONE ? NONE : builder.openRowOf(this.process);
    if (builder.drains.has(open) && this.isStepOfDrain()) return this.addStepOfDrain(open, fail);
    if (this.type === INVOKE) return this.addInvocation(from, open, fail);
    return open < 0 ? this.addLoneCompletion(from, fail) : this.addCompletion(open, fail);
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
    const difference = this.compare(open);
    if (typeof difference === 'number') return difference;
    if (difference !== undefined) {
      builder.contradict(open, this.line, ...difference);
      return PARSED;
    }

    const status = STATUS[this.type];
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
    if (this.type === INVOKE || STATUS[this.type] === FAIL) return PARSED;
    const read = this.complete(open, STATUS[this.type], fail);
    builder.drains.delete(open);
    builder.drains.add(builder.operations);
    builder.invoke({ ...builder.argumentsOf(open), process, effect: DEQUEUE, value: NO_VALUE, line });
    return read;
  }

  private compare(open: number): ReturnType<typeof compareCompletion> {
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
    if (counterSignOf(word) !== 0 && !this.values.present && this.fields.hasSimilar('value'))
      this.fields.observe('value', false);
  }

  /**
   * Tells the check for misnamed fields whether a successful operation has a result. Call it after
   * parsing the operation's value.
   */
  auditResult(effect: number): void {
    const { fields, values } = this;
    if (!alwaysReturnsResult(effect) && !(takesValueFromCompletion(effect) && fields.hasSimilar('value'))) return;
    fields.observe('value', values.present);
    this.resultSeen ||= values.present;
    if (values.value === NO_VALUE) fields.observeEmptyRead();
  }

  /**
   * At the end of the input, reports a parse error if a field was misnamed or missing. Otherwise
   * returns `PARSED`.
   */
  end(): number {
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

    if (returnsResult(effect, values.present)) {
      const read = values.readResult(builder.keysInValues && !this.hasKey);
      if (read < 0) return read;
      const lacksKey = read !== PARSED;
      if (lacksKey)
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
    const result = Number(stripColonOrQuotes(builder.dictionary.text(values.value)).replace(/^false$/, '0'));
    const amount = Number(stripColonOrQuotes(builder.dictionary.text(builder.argumentsOf(open).value)));
    if (f === 'delete' ? result === 0 : !Number.isNaN(result) && Math.abs(result) !== Math.abs(amount))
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

  private matchAnonymousProcess(): number {
    const { open } = this.anonymous;
    const sameKind = ({ f }: { readonly f: string }): boolean => this.f === '' || f === this.f;
    const matching = open.findIndex(
      (invocation) => sameKind(invocation) && this.compare(this.builder.openRowOf(invocation.process)) === undefined,
    );
    const at = matching < 0 ? open.findIndex(sameKind) : matching;
    return at < 0 ? NONE : (open.splice(at, 1)[0]?.process ?? NONE);
  }

  /** A process named by a keyword is a nemesis, unless it runs a client operation. */
  private isNemesis(): boolean {
    if (
      this.keywordPrefix !== ':' ||
      this.process === NONE ||
      isIntegerCode(this.process) ||
      !this.processName().startsWith(':')
    )
      return false;
    return (
      this.processName().includes('nemesis') ||
      (STATUS[this.type] === UNKNOWN && this.builder.openRowOf(this.process) < 0)
    );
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
    const error = builder.addInstantaneous(row, STATUS[this.type]);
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
    this.learnOperation(this.f, effect);
    const read = this.requireValue(effect, this.f, from) || values.read(effect, this.f, this.hasKey);
    if (read < 0) return read;
    this.auditArguments(effect, this.f);
    builder.anonymous = !this.sawProcess;
    if (values.key !== NONE) builder.keysInValues = true;
    const process = this.process === NONE ? parser.dictionary.ofPrinted(`the one on line ${line}`) : this.process;
    const key = this.hasKey ? this.key : values.key;
    return { process, effect, key, value: values.value, expected: values.expected, line, micro: values.micro };
  }
}
