import { Problem } from '../core/problem.ts';
import { NO_VALUE, type ValueDictionary } from './value-dictionary.ts';

/**
 * What a transaction knew about a key's value, beyond what its reads and writes can express. It held after the first
 * `position` of them. A `cas` that failed its comparison gives `is-not`. A counter's 0 is recorded as no value, because
 * an increment cannot tell the two apart, so `is` follows each other read or write of either. It also precedes a write
 * that replaced a value which the transaction had missed. An `add` is an increment by
 * `value` that has no recorded read, because its outcome is unknown or its sum is not exact.
 */
export type Constraint<Value = number> = readonly [
  position: number,
  f: (typeof KINDS)[number],
  key: string,
  value: Value,
];

/** A read, write or constraint, with its key's index. A constraint has the `position` of the read or write before it. */
export interface Step {
  readonly row: number;
  readonly position: number;
  readonly f: 'r' | 'w' | Constraint[1];
  readonly key: number;
  readonly value: number;
}

const KINDS = ['is', 'is-not', 'add'] as const;
/** A constraint in any notation, or what PowerShell leaves of a list in a CSV file. */
const RESEMBLES_CONSTRAINT = /\d\W+(is|is.?not|add)\W|is-not|System\.Object\[\]/;

/** Interns a transaction's constraints as one value, which its row stores in the `expected` column. */
export function encodeConstraints(dictionary: ValueDictionary, constraints: readonly Constraint[]): number {
  if (constraints.length === 0) return NO_VALUE;
  const encode = ([position, f, key, value]: Constraint): number =>
    dictionary.ofCollection([...[String(position), f, key].map((text) => dictionary.ofPrinted(text)), value]);
  return dictionary.ofCollection(constraints.map(encode));
}

/** Also reads the value of a parsed `constraints` field. It skips anything of another shape. */
export function decodeConstraints(dictionary: ValueDictionary, code: number): readonly Constraint[] {
  return Array.from(dictionary.elements(code) ?? []).flatMap((entry): readonly Constraint[] => {
    const parts = Array.from(dictionary.elements(entry) ?? []);
    const [position, name, key] = parts.map((part) => dictionary.text(part) ?? 'nil');
    const f = KINDS.find((word) => name === word || name === `:${word}`);
    return f === undefined || parts.length !== 4 ? [] : [[Number(position), f, key, parts[3]]];
  });
}

/**
 * Refuses a parsed `constraints` field that is ours but damaged, because the verdict depends on it. Another tool's is
 * ignored. `length` is the number of the transaction's reads and writes, and undefined for any other operation.
 */
export function validateConstraints(dictionary: ValueDictionary, code: number, length?: number): Problem | undefined {
  if (code === NO_VALUE) return undefined;
  const constraints = decodeConstraints(dictionary, code);
  if (constraints.length === 0 && !RESEMBLES_CONSTRAINT.test(dictionary.text(code) ?? '')) return undefined;

  const remedy = 'check the original history, or print it again with `history --json` or `history --edn`';
  if (length === undefined) return new Problem('this operation has "constraints", but is not a transaction', remedy);
  if (constraints.length !== dictionary.elements(code)?.length)
    return new Problem('"constraints" is not a list of a position, is or is-not, a key and a value for each', remedy);
  const hasPlace = ([position]: Constraint): boolean =>
    Number.isInteger(position) && position >= 0 && position <= length;
  if (constraints.every(hasPlace)) return undefined;
  return new Problem(`a constraint's position must be from 0 to ${length}, the number of reads and writes`, remedy);
}
