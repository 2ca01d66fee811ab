import { expect } from 'vitest';

function listFields(value: unknown, path = ''): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => listFields(item, `${path}[]`));
  if (typeof value !== 'object' || value === null) return [`${path}: ${typeof value}`];
  return Object.entries(value).flatMap(([name, field]) => listFields(field, `${path}.${name}`));
}

/** Every field of `released` must occur with the same path and type. Values and array lengths may differ. */
export function expectFieldsKept(current: unknown, released: unknown): void {
  expect([...new Set(listFields(current))]).toEqual(expect.arrayContaining([...new Set(listFields(released))]));
}
