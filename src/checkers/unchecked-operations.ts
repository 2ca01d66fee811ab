import { addToGroup } from '../core/arrays.ts';
import {
  ACQUIRE,
  ADD,
  APPEND,
  EFFECTS,
  GENERATE,
  type HistoryColumns,
  OK,
  READ,
  RELEASE,
  REMOVE,
} from '../history/columns.ts';
import { NO_VALUE, unquoteText } from '../history/value-dictionary.ts';
import { type ConsistencyModel, combineKeyFindings, type TypedHistory, type Verdict } from './model.ts';
import { mayHaveWritten } from './shared/reads-from.ts';
import { groupRowsByKey } from './shared/rows.ts';

const USE_A_STRONGER_MODEL = 'and this model cannot tell whether that is wrong; check sequential or linearizable';

/** Makes a valid verdict undecided if it holds only by ignoring what an operation means. */
export function withUncheckedOperations(model: ConsistencyModel, recorded: TypedHistory, verdict: Verdict): Verdict {
  if (verdict.valid !== true) return verdict;
  const { columns, types } = recorded;
  const reasons = findMeaninglessValues(recorded);
  if (model.eventual === true) {
    const { from, rows } = groupRowsByKey(columns);
    for (const [k, type] of types.entries()) {
      // Unless it met a limit, a valid key has a reason only if there were no final reads to compare.
      const finding = verdict.keys?.[k];
      if (finding?.reason !== undefined && finding.limit === undefined) continue;
      const reason = findUnreflectedUpdate(columns, Array.from(rows.subarray(from[k], from[k + 1])), type.name);
      if (reason !== undefined) reasons.set(k, `${reason}, ${USE_A_STRONGER_MODEL}`);
    }
  }
  const [first = columns.ambiguity] = reasons.values();
  if (first === undefined) return verdict;
  const keys = verdict.keys?.map((finding) => {
    const reason = reasons.get(finding.key) ?? columns.ambiguity;
    return reason === undefined
      ? finding
      : { key: finding.key, operations: finding.operations, valid: 'undecided' as const, reason };
  });
  return {
    ...(keys === undefined ? { valid: 'undecided', reason: first } : combineKeyFindings(keys)),
    ...(verdict.figures && { figures: verdict.figures }),
  };
}

/** By key, the first successful operation whose value has no meaning for its data type. */
function findMeaninglessValues({ columns, types }: TypedHistory): Map<number, string> {
  const { count, key, effect, status, value, line, dictionary, operationNames } = columns;
  const reasons = new Map<number, string>();
  if (!types.some(({ name }) => ['counter', 'set', 'lock', 'ids', 'bank'].includes(name))) return reasons;
  const addNames = [...operationNames].flatMap(([name, use]) => (use.effect === ADD ? [name] : []));
  const onlyCounts = addNames.length > 0 && addNames.every((name) => /^(inc|dec)/.test(name));
  const onlyBroadcasts = addNames.join() === 'broadcast';
  const describe = (f: number, type: string, code: number): string | undefined => {
    if (f === ACQUIRE || f === RELEASE)
      return dictionary.text(code) === 'false' ? 'succeeds with the result false; record it as failed' : undefined;
    if (code === NO_VALUE)
      return f === GENERATE || (f === ADD && type === 'counter') || (f === READ && type === 'bank')
        ? 'succeeds without a value; add the value, or record it as failed'
        : undefined;
    if (f === READ && type === 'set' && onlyCounts) return 'reads a counter as a collection; record the count';
    return f === READ && type === 'counter' && onlyBroadcasts
      ? 'reads broadcasts as one value; list the messages'
      : undefined;
  };
  for (let row = 0; row < count; row++) {
    const problem =
      status[row] === OK && !reasons.has(key[row])
        ? describe(effect[row], types[key[row]].name, value[row])
        : undefined;
    if (problem !== undefined) reasons.set(key[row], `the operation on line ${line[row]} ${problem}`);
  }
  return reasons;
}

/**
 * The eventual models track which elements were ever added. That misses a lost remove, a lost
 * second add or append of one element, and the content of a string. Compares them with the last read.
 */
function findUnreflectedUpdate(columns: HistoryColumns, rows: readonly number[], type: string): string | undefined {
  const { effect, status, value, call, ret, id, dictionary } = columns;
  const read = rows.findLast((row) => effect[row] === READ && status[row] === OK);
  if (read === undefined) return undefined;

  // The simulated sets are observed-remove sets, in which an add may outlive a later remove.
  const checksRemoves = columns.session === undefined;
  const needsCheck = (row: number): boolean => effect[row] === APPEND || (effect[row] === REMOVE && checksRemoves);
  if (!rows.some(needsCheck)) return undefined;

  const updates = rows.filter((row) => effect[row] !== READ && mayHaveWritten(columns, row) && call[row] < ret[read]);
  const isRequired = (row: number): boolean => status[row] === OK && ret[row] < call[read];
  if (type === 'kv') {
    if (explainsString(columns, updates, isRequired, read)) return undefined;
    return `#${id[read]} read a string that does not match the updates`;
  }

  const occurrences = new Map<number, number>();
  for (const code of dictionary.elements(value[read]) ?? []) occurrences.set(code, (occurrences.get(code) ?? 0) + 1);
  const byElement = new Map<number, number[]>();
  for (const row of updates) addToGroup(byElement, value[row], row);

  for (const [code, group] of byElement) {
    const required = group.filter(isRequired);
    const last = required.at(-1);
    if (last === undefined) continue;

    // The models themselves judge an element that was only added once.
    const isSingleAdd = group.length === 1 && effect[last] !== REMOVE;
    const mayBeUndone = group.some((row) => effect[row] !== effect[last] && ret[row] > call[last]);
    if (isSingleAdd || mayBeUndone) continue;

    const found = occurrences.get(code) ?? 0;
    const addedCopies = type === 'list' ? required.length : 1;
    const isReflected = effect[last] === REMOVE ? found === 0 : found >= addedCopies;
    if (!isReflected)
      return `#${id[read]}, the last read, does not reflect the ${EFFECTS[effect[last]]} by #${id[last]}`;
  }
  return undefined;
}

/** True if a string starts with a last overwrite, has every append that followed, and is not too long. */
function explainsString(
  columns: HistoryColumns,
  updates: readonly number[],
  isRequired: (row: number) => boolean,
  read: number,
): boolean {
  const { effect, value, call, ret, dictionary } = columns;
  const textOf = (row: number): string => unquoteText(dictionary.text(value[row]) ?? '');
  const lengthOf = (rows: readonly number[]): number => rows.reduce((sum, row) => sum + textOf(row).length, 0);
  const text = textOf(read);
  const lastOverwrite = updates.findLast((row) => effect[row] !== APPEND && isRequired(row));
  const current = updates.filter((row) => lastOverwrite === undefined || ret[row] > call[lastOverwrite]);
  const overwrites = current.filter((row) => effect[row] !== APPEND);
  const appends = current.filter(
    (row) => effect[row] === APPEND && isRequired(row) && overwrites.every((other) => ret[other] < call[row]),
  );
  const startsWithOverwrite = lastOverwrite === undefined || overwrites.some((row) => text.startsWith(textOf(row)));
  const hasEveryAppend = appends.every((row) => text.includes(textOf(row)));
  const hasPossibleLength = text.length >= lengthOf(appends) && text.length <= lengthOf(current);
  return startsWithOverwrite && hasEveryAppend && hasPossibleLength;
}
