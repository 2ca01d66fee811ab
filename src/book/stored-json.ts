// Helpers for stored records, which keep the fields that another release has written.

export interface Extensible {
  /** Fields written by another release. They are written back unchanged. */
  readonly unknown?: Readonly<Record<string, unknown>>;
}

export const keepUnknown = (unknown: Readonly<Record<string, unknown>>): Extensible =>
  Object.keys(unknown).length === 0 ? {} : { unknown };

export const mergeUnknown = (a: Extensible | undefined, b: Extensible): Extensible =>
  keepUnknown({ ...a?.unknown, ...b.unknown });

export const flatten = ({ unknown, ...known }: Extensible): object => ({ ...known, ...unknown });

export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const isIntegerInRange = (value: unknown, min: number, max: number): value is number =>
  typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max;

export const isCount = (value: unknown): value is number => isIntegerInRange(value, 0, Number.MAX_SAFE_INTEGER);
