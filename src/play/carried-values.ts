import type { Value } from '../sim/process.ts';
import type { Program } from '../sim/program.ts';
import type { KeyedValue } from '../view/view-model.ts';

/** A message may contain a whole database, so only this many of its parts are read. */
const MAX_PARTS = 400;

const isTextList = (part: unknown): boolean => Array.isArray(part) && part.every((item) => typeof item === 'string');
const isValue = (part: unknown): part is Value =>
  typeof part === 'string' || typeof part === 'number' || isTextList(part);

/** A pair such as `['x', 1]` stands for a key and its value. */
function fieldsOf(part: object): { readonly kind?: unknown; readonly key?: unknown; readonly value?: unknown } {
  const isPair = Array.isArray(part) && part.length === 2 && typeof part[0] === 'string';
  return isPair ? { key: part[0], value: part[1] } : part;
}

/** Finds the `value` fields of a message. Each belongs to the nearest `key` around it, or else to the operation's. */
export function findCarriedValues(
  message: unknown,
  operationKey: string | undefined,
  program: Program,
): readonly KeyedValue[] {
  const found: KeyedValue[] = [];
  let partsLeft = MAX_PARTS;
  const visit = (encoded: unknown, outerKey: string | undefined): void => {
    if (typeof encoded !== 'object' || encoded === null) return;
    const part = program.decodeValues?.(encoded) ?? encoded;
    const { kind, key: ownKey, value } = fieldsOf(part);
    // The value of an increment is its amount.
    if (kind === 'add') return;

    const key = typeof ownKey === 'string' ? ownKey : outerKey;
    const hasValue = isValue(value);
    if (key !== undefined && hasValue) found.push({ key, value });

    const innerParts = part instanceof Map ? part : Object.values(part);
    for (const inner of innerParts) {
      if (partsLeft-- <= 0) return;
      const isOwnValue = hasValue && inner === value;
      if (!isOwnValue) visit(inner, key);
    }
  };
  visit(message, operationKey);
  return found;
}
