import type { HistoryColumns } from '../../history/columns.ts';
import { CAS, OK, WRITE } from '../../history/columns.ts';
import { unquoteText } from '../../history/value-dictionary.ts';
import type { VerdictPart } from './verdict-by-key.ts';

/** Suggests a likely recording mistake when a read returned a value that was never written. */
export function unwrittenValueHint({ key, unsourcedRead }: VerdictPart, columns: HistoryColumns): string | undefined {
  if (unsourcedRead?.suggestsInitial !== true) return undefined;
  const readValue = unsourcedRead.value;
  // Only a complete, single-word value can be used in a hint.
  if (/^$|\s/.test(readValue) || readValue.endsWith('…') || readValue === 'nil') return undefined;
  const similar = findSimilarWrittenValue(columns, readValue);
  if (similar !== undefined) return `${similar} was written, but a number and a string are different values`;
  const omitKey = columns.keys.length === 1 || key === 'all keys';
  const argument = `${omitKey ? '' : `${unquoteText(key).replace(/^:/, '')}=`}${readValue}`;
  return `if that was the initial value, pass --initial ${/^[\w.:=-]+$/.test(argument) ? argument : `'${argument}'`}`;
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
