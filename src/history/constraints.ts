import { NO_VALUE, type ValueDictionary } from './value-dictionary.ts';

/**
 * What a transaction knew about a key's value, beyond what its reads and writes can express. It held after the first
 * `position` of them. A `cas` that failed its comparison gives `is-not`. A counter's 0 is recorded as no value, because
 * an increment cannot tell the two apart, so `is` follows each other read or write of either.
 */
export type Constraint<Value = number> = readonly [position: number, f: 'is' | 'is-not', key: string, value: Value];

/** Interns a transaction's constraints as one value, which its row stores in the `expected` column. */
export function encodeConstraints(dictionary: ValueDictionary, constraints: readonly Constraint[]): number {
  if (constraints.length === 0) return NO_VALUE;
  const encode = ([position, f, key, value]: Constraint): number =>
    dictionary.ofCollection([...[String(position), f, key].map((text) => dictionary.ofPrinted(text)), value]);
  return dictionary.ofCollection(constraints.map(encode));
}

/** Also reads the value of a parsed `constraints` field. Anything of another shape is another tool's, and is ignored. */
export function decodeConstraints(dictionary: ValueDictionary, code: number): readonly Constraint[] {
  return Array.from(dictionary.elements(code) ?? []).flatMap((entry): readonly Constraint[] => {
    const parts = Array.from(dictionary.elements(entry) ?? []);
    const [position, name, key] = parts.map((part) => dictionary.text(part) ?? 'nil');
    const f = (['is', 'is-not'] as const).find((word) => name === word || name === `:${word}`);
    return f === undefined || parts.length !== 4 ? [] : [[Number(position), f, key, parts[3]]];
  });
}
