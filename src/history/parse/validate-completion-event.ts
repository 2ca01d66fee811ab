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
  const { ok, f, key, values } = completion;
  const { dictionary } = builder;
  const effect = builder.effectOf(row);
  const name = EFFECTS[effect] ?? 'another function';
  // The completion must name the same operation type, except that some tools label a transaction as
  // a read or write.
  if (f !== '' && operationEffectOf(f) !== effect && !(effect === TXN && microOpEffectOf(f) !== undefined)) return [name, clipInput(f)];
  if (effect === TXN) {
    if (!values.present || (!ok && !values.startsWithMicroOp())) return undefined;
    const read = values.readTransaction();
    if (read < 0) return read;
    const difference = values.isTransaction() ? builder.micro.compare(row, values.micro, builder.keys, dictionary) : undefined;
    if (!ok || difference !== undefined) builder.micro.count = values.micro;
    return difference;
  }
  const show = (code: number): string => clipInput(dictionary.text(code) ?? 'nil');
  const invoked = builder.argumentsOf(row);
  const otherKey = (code: number): CompletionMismatch => [
    invoked.key === NONE ? 'no key' : `key ${show(invoked.key)}`,
    `key ${show(code)}`,
  ];
  if (key !== NONE && key !== NO_VALUE && key !== invoked.key) return otherKey(key);
  if (f === 'delete' && invoked.value !== NO_VALUE) return [`write ${show(invoked.value)}`, f];
  const paired = builder.keysInValues && key === NONE;
  const repeats = requiresValueArgument(effect, f) || (effect === RELEASE && invoked.value !== NO_VALUE);
  if (!paired && !repeats) return undefined;
  const read = values.readResult(false);
  if (read < 0) return read;
  let { value } = values;
  const pair = paired && values.isVector() ? dictionary.elements(value) : undefined;
  if (pair?.length === 2 && (effect !== CAS || dictionary.isCollection(pair[1]) || !isSameCas(pair, invoked))) {
    if (pair[0] !== invoked.key) return ok || !isError(dictionary, pair[0], invoked.key) ? otherKey(pair[0]) : undefined;
    value = pair[1];
  }
  if (!repeats || value === NO_VALUE || (effect !== CAS && value === invoked.value)) return undefined;
  if (effect === CAS) {
    const parts = dictionary.elements(value);
    if (parts === undefined ? !ok || value === invoked.value : isSameCas(parts, invoked)) return undefined;
  }
  const boolean = effect !== CAS && show(invoked.value) === 'false';
  if (ok ? !boolean && ACKNOWLEDGEMENT.test(show(value)) : isError(dictionary, value, invoked.value)) return undefined;
  const sent = effect === CAS ? `[${show(invoked.expected)} ${show(invoked.value)}]` : show(invoked.value);
  return [`${name} ${sent}`, `${name} ${show(value)}`];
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
