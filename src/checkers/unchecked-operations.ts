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
import {
  type ConsistencyModel,
  combineKeyFindings,
  type KeyFinding,
  type TypedHistory,
  type Verdict,
} from './model.ts';
import { mayHaveWritten } from './shared/reads-from.ts';
import { groupRowsByKey } from './shared/rows.ts';

// A checker may accept a history only because it overlooks part of it. For example, `set-full` accepts "add 1, remove
// 1, read [1]", since it does not check that an element stays removed. This file finds such cases.

const USE_A_STRONGER_MODEL = 'and this model cannot tell whether that is wrong; check sequential or linearizable';

/** The data types for which `findMeaninglessValues` has a rule. */
const TYPES_WITH_VALUE_RULES = ['counter', 'set', 'lock', 'ids', 'bank'];
/** Matches names such as `inc`, `increment` and `decr`. */
const COUNTER_OPERATION_NAME = /^(inc|dec)/;

/** Makes a valid verdict undecided if it holds only by ignoring what an operation means. */
export function withUncheckedOperations(model: ConsistencyModel, recorded: TypedHistory, verdict: Verdict): Verdict {
  if (verdict.valid !== true) return verdict;
  const reasonByKey = findMeaninglessValues(recorded);
  // The eventual models, such as `convergence` and `no-lost-write`, judge a history by its final reads.
  if (model.eventual === true) addUnreflectedUpdates(reasonByKey, recorded, verdict);

  // A record that the parser found ambiguous casts doubt on every key.
  const { ambiguity } = recorded.columns;
  const [firstKeyReason] = reasonByKey.values();
  const firstReason = firstKeyReason ?? ambiguity;
  if (firstReason === undefined) return verdict;

  const keys = verdict.keys?.map((finding): KeyFinding => {
    const { key, operations } = finding;
    const reason = reasonByKey.get(key) ?? ambiguity;
    return reason === undefined ? finding : { key, operations, valid: 'undecided', reason };
  });
  const undecided: Verdict =
    keys === undefined ? { valid: 'undecided', reason: firstReason } : combineKeyFindings(keys);
  return verdict.figures === undefined ? undecided : { ...undecided, figures: verdict.figures };
}

/** By key, describes the first successful operation whose value has no meaning for its data type. */
function findMeaninglessValues({ columns, types }: TypedHistory): Map<number, string> {
  const { count, key, effect, status, value, line, dictionary, operationNames } = columns;
  const reasons = new Map<number, string>();
  if (!types.some(({ name }) => TYPES_WITH_VALUE_RULES.includes(name))) return reasons;

  // Counters and sets share the effect `ADD`, so their reads decide the type. The operations' names may contradict it.
  const addNames = [...operationNames].flatMap(([name, use]) => (use.effect === ADD ? [name] : []));
  const isNamedAsCounter = addNames.length > 0 && addNames.every((name) => COUNTER_OPERATION_NAME.test(name));
  const isNamedAsBroadcast = addNames.length === 1 && addNames[0] === 'broadcast';

  const describeProblem = (f: number, type: string, code: number): string | undefined => {
    // `f` is the operation's effect, and `code` its value.
    if (f === ACQUIRE || f === RELEASE)
      return dictionary.text(code) === 'false' ? 'succeeds with the result false; record it as failed' : undefined;
    if (code === NO_VALUE) {
      const needsValue = f === GENERATE || (f === ADD && type === 'counter') || (f === READ && type === 'bank');
      return needsValue ? 'succeeds without a value; add the value, or record it as failed' : undefined;
    }
    if (f !== READ) return undefined;
    if (type === 'set' && isNamedAsCounter) return 'reads a counter as a collection; record the count';
    if (type === 'counter' && isNamedAsBroadcast) return 'reads broadcasts as one value; list the messages';
    return undefined;
  };

  for (let row = 0; row < count; row++) {
    if (status[row] !== OK || reasons.has(key[row])) continue;
    const problem = describeProblem(effect[row], types[key[row]].name, value[row]);
    if (problem !== undefined) reasons.set(key[row], `the operation on line ${line[row]} ${problem}`);
  }
  return reasons;
}

/**
 * The eventual models track which elements were ever added. That misses a lost remove, a lost second add or append of
 * one element, and the content of a string. Sets the reason of each key whose last read shows such a loss.
 */
function addUnreflectedUpdates(
  reasonByKey: Map<number, string>,
  { columns, types }: TypedHistory,
  verdict: Verdict,
): void {
  const { from, rows } = groupRowsByKey(columns);
  for (const [k, type] of types.entries()) {
    // A valid key has a reason only if there were no final reads to compare.
    const lacksFinalReads = verdict.keys?.[k].reason !== undefined;
    if (lacksFinalReads) continue;

    const reason = findUnreflectedUpdate(columns, Array.from(rows.subarray(from[k], from[k + 1])), type.name);
    if (reason !== undefined) reasonByKey.set(k, `${reason}, ${USE_A_STRONGER_MODEL}`);
  }
}

/** Compares the updates among one key's `rows` with its last successful read. */
function findUnreflectedUpdate(columns: HistoryColumns, rows: readonly number[], type: string): string | undefined {
  const { effect, status, call, ret, id } = columns;
  const read = rows.findLast((row) => effect[row] === READ && status[row] === OK);
  if (read === undefined) return undefined;

  // The simulated sets are observed-remove sets, in which an add may outlive a later remove. Their histories have
  // sessions, unlike those in Jepsen's or the JSON format.
  const checksRemoves = columns.session === undefined;
  const needsCheck = (row: number): boolean => effect[row] === APPEND || (effect[row] === REMOVE && checksRemoves);
  if (!rows.some(needsCheck)) return undefined;

  const updates = rows.filter((row) => mayHaveWritten(columns, row) && call[row] < ret[read]);
  if (type === 'kv') {
    if (explainsString(columns, updates, read)) return undefined;
    return `#${id[read]} read a string that does not match the updates`;
  }

  const missed = findMissedElementUpdate(columns, updates, read, type === 'list');
  if (missed === undefined) return undefined;
  return `#${id[read]}, the last read, does not reflect the ${EFFECTS[effect[missed]]} by #${id[missed]}`;
}

/** True if an update was acknowledged before the read began. The read may or may not reflect any other. */
function mustBeReflected({ status, call, ret }: HistoryColumns, update: number, read: number): boolean {
  return status[update] === OK && ret[update] < call[read];
}

/** Finds an element of a set or list whose last required update the read does not reflect, and returns that update. */
function findMissedElementUpdate(
  columns: HistoryColumns,
  updates: readonly number[],
  read: number,
  isList: boolean,
): number | undefined {
  const { effect, value, call, ret, dictionary } = columns;
  const occurrences = new Map<number, number>();
  for (const code of dictionary.elements(value[read]) ?? []) occurrences.set(code, (occurrences.get(code) ?? 0) + 1);
  const byElement = new Map<number, number[]>();
  for (const row of updates) addToGroup(byElement, value[row], row);

  for (const [code, group] of byElement) {
    const required = group.filter((row) => mustBeReflected(columns, row, read));
    const last = required.at(-1);
    if (last === undefined) continue;

    // The models themselves judge an element that was only added once.
    const isSingleAdd = group.length === 1 && effect[last] !== REMOVE;
    // An opposite update, such as a remove after an add, may have taken effect after `last`.
    const mayBeUndone = group.some((row) => effect[row] !== effect[last] && ret[row] > call[last]);
    if (isSingleAdd || mayBeUndone) continue;

    const found = occurrences.get(code) ?? 0;
    const addedCopies = isList ? required.length : 1;
    const isReflected = effect[last] === REMOVE ? found === 0 : found >= addedCopies;
    if (!isReflected) return last;
  }
  return undefined;
}

/**
 * True if the string that was read starts with a last overwrite, has every append that followed, and has a possible
 * length. After "put a, append b", this accepts "ab", but not "a", "ba" or "abb".
 */
function explainsString(columns: HistoryColumns, updates: readonly number[], read: number): boolean {
  const { effect, value, call, ret, dictionary } = columns;
  const textOf = (row: number): string => unquoteText(dictionary.text(value[row]) ?? '');
  const lengthOf = (rows: readonly number[]): number => rows.reduce((sum, row) => sum + textOf(row).length, 0);
  const isRequired = (row: number): boolean => mustBeReflected(columns, row, read);

  // The string may hold parts of the last required overwrite, and of the updates that did not end before it began.
  const lastOverwrite = updates.findLast((row) => effect[row] !== APPEND && isRequired(row));
  const mayRemain = updates.filter((row) => lastOverwrite === undefined || ret[row] > call[lastOverwrite]);
  const overwrites = mayRemain.filter((row) => effect[row] !== APPEND);
  const requiredAppends = mayRemain.filter(
    (row) => effect[row] === APPEND && isRequired(row) && overwrites.every((other) => ret[other] < call[row]),
  );

  const text = textOf(read);
  const startsWithOverwrite = lastOverwrite === undefined || overwrites.some((row) => text.startsWith(textOf(row)));
  const hasEveryAppend = requiredAppends.every((row) => text.includes(textOf(row)));
  const hasPossibleLength = text.length >= lengthOf(requiredAppends) && text.length <= lengthOf(mayRemain);
  return startsWithOverwrite && hasEveryAppend && hasPossibleLength;
}
