import { APPEND, type HistoryColumns, NEVER } from '../../history/columns.ts';
import { unquoteText } from '../../history/value-dictionary.ts';
import type { SearchLimit } from '../model.ts';
import { Interner } from '../objects/data-types/sequential-specifications.ts';
import { findObservedPrefix } from '../shared/string-appends.ts';
import { isOkRead } from './group-reads-by-write.ts';

/**
 * The result of an append depends on all earlier writes, so a key with appends needs a search over
 * orders, which is feasible only for short histories.
 */
const MAX_OPERATIONS_WITH_APPENDS = 100;

export const APPEND_SEARCH_LIMIT: SearchLimit = {
  description: `the search reached its size limit (${MAX_OPERATIONS_WITH_APPENDS} operations on a string with appends)`,
  remedies: ['check a shorter history, or try --model linearizable, which implies this model'],
};

export const exceedsAppendSearchLimit = (rows: readonly number[]): boolean => rows.length > MAX_OPERATIONS_WITH_APPENDS;

/** The id shared by all strings that no further appends can turn into the result of a read. */
const UNSEEN = -1;

/**
 * Computes a register's value id after a write: the written value or, for an append, the
 * concatenated string.
 */
export class RegisterValues {
  /** Interned strings, present only if there are appends. The empty string has id 0, like nil. */
  private readonly strings: Interner<string> | undefined;
  /** The strings that reads returned, sorted. */
  private readonly observed: readonly string[];

  constructor(texts?: Interner<string>, observed: readonly string[] = []) {
    this.observed = observed;
    this.strings = texts;
  }

  get hasAppends(): boolean {
    return this.strings !== undefined;
  }

  after(op: SearchOperation, newest: number): number {
    if (this.strings === undefined || !op.appends) return op.value;
    if (newest === UNSEEN) return UNSEEN;
    const { values } = this.strings;
    const prefix = findObservedPrefix(this.observed, `${values[newest]}${values[op.value]}`);
    return prefix === undefined ? UNSEEN : this.strings.intern(prefix);
  }

  /** True if appends alone could turn `newest` into `value`. */
  isPrefixOf(newest: number, value: number): boolean {
    const all = this.strings?.values ?? [];
    return newest !== UNSEEN && all[value].startsWith(all[newest]);
  }
}

/** Converts rows into the input of the k-atomicity search. */
export function toSearchOperations(
  columns: HistoryColumns,
  rows: readonly number[],
  hasAppends: boolean,
): { readonly ops: SearchOperation[]; readonly values: RegisterValues } {
  const { value, call, ret, effect, dictionary } = columns;
  const strings = new Interner<string>();
  strings.intern('');
  const valueId = (code: number): number =>
    hasAppends ? strings.intern(unquoteText(dictionary.text(code) ?? '')) : code;
  const ops = rows.map((row) => ({
    read: isOkRead(columns, row),
    appends: effect[row] === APPEND,
    value: valueId(value[row]),
    call: call[row],
    end: ret[row] === NEVER ? Number.POSITIVE_INFINITY : ret[row],
  }));
  if (!hasAppends) return { ops, values: new RegisterValues() };
  const observed = ops.filter(({ read }) => read).map((op) => strings.values[op.value]);
  return { ops, values: new RegisterValues(strings, observed.sort()) };
}

/**
 * An operation in the k-atomicity search. Times may be in any unit. `end` is infinite for a write
 * with unknown outcome.
 */
export interface SearchOperation {
  readonly read: boolean;
  /** True if the write appends its value to the current string. */
  readonly appends: boolean;
  readonly value: number;
  readonly call: number;
  readonly end: number;
}
