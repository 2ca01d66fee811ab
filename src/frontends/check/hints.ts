import type { InitialValue } from '../../checkers/suggest-initial-values.ts';
import type { HistoryColumns } from '../../history/columns.ts';
import { CAS, OK, WRITE } from '../../history/columns.ts';
import { unquoteText } from '../../history/value-dictionary.ts';
import { quoteForShell } from '../diagnostics.ts';
import type { VerdictPart } from './verdict-by-key.ts';

/** Suggests a likely recording mistake when a read returned a value that nothing had written yet. */
export function recordingHint(part: VerdictPart, columns: HistoryColumns): string | undefined {
  const { key, unsourcedRead, initialValues } = part;
  const readValue =
    unsourcedRead?.suggestsInitial === true && isUsable(unsourcedRead.value) ? unsourcedRead.value : undefined;
  const similar = readValue === undefined ? undefined : findSimilarWrittenValue(columns, readValue);
  if (similar !== undefined) return `${similar} was written, but a number and a string are different values`;
  const argument = initialValues === undefined ? undefined : formatInitialValues(initialValues, key, columns);
  if (argument !== undefined) return initialHint(argument);
  if (readValue === undefined) return undefined;
  return initialHint(columns.keys.length === 1 || key === 'all keys' ? readValue : `${formatKey(key)}=${readValue}`);
}

/** Only a complete, single-word value can be used in a hint. */
const isUsable = (value: string): boolean => !/^$|\s|…$/.test(value) && value !== 'nil';

const formatKey = (key: string): string => unquoteText(key).replace(/^:/, '');

function initialHint(argument: string): string {
  return `if that was the initial value, pass --initial ${quoteForShell(argument)}`;
}

/** Formats the argument of `--initial`. One value needs no key if the verdict covers all keys. */
function formatInitialValues(
  values: readonly InitialValue[],
  partKey: string,
  { keys, dictionary }: HistoryColumns,
): string | undefined {
  const texts = values.map(({ code }) => dictionary.text(code) ?? '');
  if (!texts.every(isUsable)) return undefined;
  const coversAllKeys = keys.length === 1 || partKey === 'all keys';
  if (coversAllKeys && values[0]?.key === undefined) return texts[0];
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
    const written = effect[row] === WRITE || effect[row] === CAS ? [value[row] as number] : [];
    if (transactions !== undefined)
      for (let m = transactions.from[row] as number; m < (transactions.from[row + 1] as number); m++)
        if (transactions.f[m] === WRITE) written.push(transactions.value[m] as number);
    const similar = written.find(isSimilar);
    if (similar !== undefined) return dictionary.text(similar) ?? undefined;
  }
  return undefined;
}
