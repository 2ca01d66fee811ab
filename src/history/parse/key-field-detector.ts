/** A field with this many values and no repeats is assumed to be a serial number. */
const MAX_VALUES = 10_000;

/**
 * Tracks the unknown fields that could hold the key in a history without keys: those that every
 * operation has.
 */
export class KeyFieldDetector {
  private readonly fields = new Map<string, { readonly values: Set<string>; repeats: boolean }>();
  private started = false;

  /** True while further operations can still change which field is detected as the key. */
  get active(): boolean {
    return !this.started || this.fields.size > 0;
  }

  /** Records the unknown fields of one operation, with their values. */
  observe(record: ReadonlyMap<string, string>): void {
    if (!this.started) for (const name of record.keys()) this.fields.set(name, { values: new Set(), repeats: false });
    this.started = true;
    for (const [name, field] of this.fields) {
      const value = record.get(name);
      if (value === undefined) this.fields.delete(name);
      else if (field.values.has(value)) field.repeats = true;
      else if (field.values.size < MAX_VALUES) field.values.add(value);
      else if (!field.repeats) this.fields.delete(name);
    }
  }

  /**
   * Returns the unknown field that appears to hold the key, if any. An `id` that never repeats is
   * taken to be an operation id instead.
   */
  find(): string | undefined {
    return [...this.fields].find(
      ([name, { values, repeats }]) => values.size > 1 && (repeats || !/id$/i.test(name)),
    )?.[0];
  }
}
