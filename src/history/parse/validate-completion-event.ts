import { clipInput } from '../../core/text.ts';
import { microOpEffectOf, operationEffectOf, requiresValueArgument } from '../classify-operations.ts';
import { CAS, EFFECTS, RELEASE, TXN } from '../columns.ts';
import type { HistoryBuilder } from '../storage/builder.ts';
import { NO_VALUE, type ValueDictionary } from '../value-dictionary.ts';
import { type EventValueParser, NONE } from './event-value-parser.ts';

/** The conflicting parts of an invocation and its completion, formatted for a message. */
export type CompletionMismatch = readonly [invoked: string, completed: string];

/** A completion event. `f` is empty and `key` is NONE if the event omits them. */
export interface CompletionEvent {
  readonly ok: boolean;
  readonly f: string;
  readonly key: number;
  readonly values: EventValueParser;
}

type InvokedArguments = ReturnType<HistoryBuilder['argumentsOf']>;

const ACKNOWLEDGEMENT = /^(:?ok|true)$/i;
const ERROR_TEXT = /time|err|fail|refus|unavail|unknown|abort|conflict|exception|closed|leader| /i;

/**
 * Compares a completion with the invocation in `row`. A completion may omit the arguments, or
 * replace them with an acknowledgement or an error, but it may not change them. Returns
 * `PARSE_ERROR` if its value is malformed.
 */
export function compareCompletion(
  builder: HistoryBuilder,
  row: number,
  completion: CompletionEvent,
): CompletionMismatch | number | undefined {
  const { f, key } = completion;
  const { dictionary } = builder;
  const effect = builder.effectOf(row);

  const isSameOperation = f === '' || operationEffectOf(f) === effect;
  // Some tools label a transaction as a read or write.
  const isRelabelledTransaction = effect === TXN && microOpEffectOf(f) !== undefined;
  if (!isSameOperation && !isRelabelledTransaction) return [operationName(effect), clipInput(f)];

  if (effect === TXN) return compareTransaction(builder, row, completion);

  const invoked = builder.argumentsOf(row);
  const namesKey = key !== NONE && key !== NO_VALUE;
  if (namesKey && key !== invoked.key) return keyMismatch(dictionary, invoked.key, key);

  const turnsWriteIntoDelete = f === 'delete' && invoked.value !== NO_VALUE;
  if (turnsWriteIntoDelete) return [`write ${show(dictionary, invoked.value)}`, f];

  return compareValueField(builder, effect, invoked, completion);
}

function compareTransaction(
  builder: HistoryBuilder,
  row: number,
  { ok, values }: CompletionEvent,
): CompletionMismatch | number | undefined {
  if (!values.present) return undefined;
  if (!ok && !values.startsWithMicroOp()) return undefined;

  const status = values.readTransaction();
  if (status < 0) return status;
  const mismatch = values.isTransaction()
    ? builder.micro.compare(row, values.micro, builder.keys, builder.dictionary)
    : undefined;

  // Reading appended the completion's micro-operations. Only a matching success keeps them.
  if (!ok || mismatch !== undefined) builder.micro.count = values.micro;
  return mismatch;
}

/** Compares the completion's value, which may be `[key value]`, with the invoked arguments. */
function compareValueField(
  { dictionary, keysInValues }: HistoryBuilder,
  effect: number,
  invoked: InvokedArguments,
  { ok, f, key, values }: CompletionEvent,
): CompletionMismatch | number | undefined {
  const mayRepeatKey = keysInValues && key === NONE;
  const isReleaseWithValue = effect === RELEASE && invoked.value !== NO_VALUE;
  const mayRepeatValue = requiresValueArgument(effect, f) || isReleaseWithValue;
  if (!mayRepeatKey && !mayRepeatValue) return undefined;

  const status = values.readResult(false);
  if (status < 0) return status;

  let { value } = values;
  const items = mayRepeatKey && values.isVector() ? dictionary.elements(value) : undefined;
  if (items !== undefined && isKeyValuePair(dictionary, items, effect, invoked)) {
    const completedKey = items[0];
    if (completedKey !== invoked.key) {
      const reportsError = !ok && isError(dictionary, completedKey, invoked.key);
      return reportsError ? undefined : keyMismatch(dictionary, invoked.key, completedKey);
    }
    value = items[1];
  }

  if (!mayRepeatValue || isAllowedValue(dictionary, value, ok, effect, invoked)) return undefined;
  return valueMismatch(dictionary, value, effect, invoked);
}

function isKeyValuePair(
  dictionary: ValueDictionary,
  items: Int32Array,
  effect: number,
  invoked: InvokedArguments,
): boolean {
  if (items.length !== 2) return false;
  // A cas may omit its key, and `[old new]` has two items too.
  const isCasWithoutKey = effect === CAS && !dictionary.isCollection(items[1]) && isSameCas(items, invoked);
  return !isCasWithoutKey;
}

/** True if `value` is absent, repeats the arguments, or is an acknowledgement or an error. */
function isAllowedValue(
  dictionary: ValueDictionary,
  value: number,
  ok: boolean,
  effect: number,
  invoked: InvokedArguments,
): boolean {
  if (value === NO_VALUE) return true;

  const casParts = effect === CAS ? dictionary.elements(value) : undefined;
  const repeatsArguments = casParts === undefined ? value === invoked.value : isSameCas(casParts, invoked);
  if (repeatsArguments) return true;

  if (!ok) {
    const isScalarAfterCas = effect === CAS && casParts === undefined;
    return isScalarAfterCas || isError(dictionary, value, invoked.value);
  }

  // After a write of `false`, `true` would be a changed value rather than an acknowledgement.
  const wroteFalse = effect !== CAS && show(dictionary, invoked.value) === 'false';
  return !wroteFalse && ACKNOWLEDGEMENT.test(show(dictionary, value));
}

function keyMismatch(dictionary: ValueDictionary, invokedKey: number, completedKey: number): CompletionMismatch {
  const invoked = invokedKey === NONE ? 'no key' : `key ${show(dictionary, invokedKey)}`;
  return [invoked, `key ${show(dictionary, completedKey)}`];
}

function valueMismatch(
  dictionary: ValueDictionary,
  value: number,
  effect: number,
  invoked: InvokedArguments,
): CompletionMismatch {
  const name = operationName(effect);
  const newValue = show(dictionary, invoked.value);
  const sent = effect === CAS ? `[${show(dictionary, invoked.expected)} ${newValue}]` : newValue;
  return [`${name} ${sent}`, `${name} ${show(dictionary, value)}`];
}

function operationName(effect: number): string {
  return EFFECTS[effect] ?? 'another function';
}

function show(dictionary: ValueDictionary, code: number): string {
  return clipInput(dictionary.text(code) ?? 'nil');
}

function isSameCas(parts: Int32Array, invoked: { readonly expected: number; readonly value: number }): boolean {
  return parts.length === 2 && parts[0] === invoked.expected && parts[1] === invoked.value;
}

/**
 * True if an unsuccessful completion carries an error, such as `:timed-out`, in place of the
 * argument.
 */
function isError(dictionary: ValueDictionary, code: number, argument: number): boolean {
  const text = dictionary.text(dictionary.elements(code)?.[0] ?? code) ?? 'nil';
  if (/^(-?\d|nil$)/.test(text)) return false;
  return /^[:{']|^false$/.test(text) || ERROR_TEXT.test(text) || /^-?\d/.test(dictionary.text(argument) ?? '');
}
