import type { InitialValue } from '../../checkers/suggest-initial-values.ts';
import type { HistoryColumns } from '../../history/columns.ts';
import { CAS, isSimulatedRun, OK, WRITE } from '../../history/columns.ts';
import { unquoteText } from '../../history/value-dictionary.ts';
import { quoteForShell } from '../diagnostics.ts';
import { ALL_KEYS, type VerdictPart } from './verdict-by-key.ts';

/**
 * Suggests a likely recording mistake behind a counterexample. It goes by `unsourcedRead`, a read of a value that
 * nothing wrote, and by `initialValues`, under which the model would accept the counterexample.
 */
export function recordingHint(part: VerdictPart, columns: HistoryColumns): string | undefined {
  const { key, unsourcedRead, initialValues } = part;
  const shown = unsourcedRead?.suggestsInitial === true ? unsourcedRead.value : '';
  // In the reason of a simulated run, the quotes are not part of the value.
  const value = isSimulatedRun(columns) ? unquoteText(shown) : shown;
  const readValue = isUsable(value) ? value : undefined;

  // For example, the client wrote 1 and read "1".
  const similar = readValue === undefined ? undefined : findSimilarWrittenValue(columns, readValue);
  if (similar !== undefined) return `${similar} was written, but a number and a string are different values`;

  // Prefer the initial values that were tested against the model.
  const argument = initialValues === undefined ? undefined : formatInitialValues(initialValues, key, columns);
  if (argument !== undefined) return initialHint(argument);

  // Otherwise, guess that the value read was there from the start.
  if (readValue === undefined) return undefined;
  return initialHint(coversAllKeys(key, columns) ? readValue : `${formatKey(key)}=${readValue}`);
}

/** A value can be used in a hint if it is a single word, was not clipped with `…`, and is not nil. */
const isUsable = (value: string): boolean => !/^$|\s|…$/.test(value) && value !== 'nil';

const coversAllKeys = (partKey: string, { keys }: HistoryColumns): boolean => keys.length === 1 || partKey === ALL_KEYS;

/** Writes the string `"x"` and the EDN keyword `:x` as `x`. */
const formatKey = (key: string): string => unquoteText(key).replace(/^:/, '');

function initialHint(argument: string): string {
  return `if that was the initial value, pass --initial ${quoteForShell(argument)}`;
}

/**
 * Formats the argument of `--initial`, such as `0` or `x=0,y=1`. A value without a key is meant for every key of the
 * counterexample, and can be written alone if the verdict covers all keys.
 */
function formatInitialValues(
  values: readonly InitialValue[],
  partKey: string,
  columns: HistoryColumns,
): string | undefined {
  const { keys, dictionary } = columns;
  const texts = values.map(({ code }) => dictionary.text(code) ?? '');
  if (!texts.every(isUsable)) return undefined;
  if (coversAllKeys(partKey, columns) && values[0]?.key === undefined) return texts[0];
  return values
    .map(({ key }, i) => `${formatKey(key === undefined ? partKey : (keys[key] as string))}=${texts[i]}`)
    .join(',');
}

/** Finds an acknowledged value that differs from `readValue` only in quoting, such as 1 and "1". */
function findSimilarWrittenValue(
  { count, effect, status, value, dictionary, transactions }: HistoryColumns,
  readValue: string,
): string | undefined {
  const isSimilar = (code: number): boolean => {
    const text = dictionary.text(code);
    return text !== null && text !== readValue && unquoteText(text) === unquoteText(readValue);
  };
  for (let row = 0; row < count; row++) {
    if (status[row] !== OK) continue;
    // Values are stored as codes in `dictionary`. A transaction's steps lie between `from[row]` and `from[row + 1]`.
    const written = effect[row] === WRITE || effect[row] === CAS ? [value[row] as number] : [];
    if (transactions !== undefined)
      for (let m = transactions.from[row] as number; m < (transactions.from[row + 1] as number); m++)
        if (transactions.f[m] === WRITE) written.push(transactions.value[m] as number);
    const similar = written.find(isSimilar);
    if (similar !== undefined) return dictionary.text(similar) ?? undefined;
  }
  return undefined;
}
