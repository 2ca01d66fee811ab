/** A saved timeline: its latest entry and its redo stack. */
export interface Timeline<Entry> {
  readonly head: Entry | undefined;
  readonly redo: readonly Entry[];
}

/**
 * The named timelines of a session. Entries are immutable and share their ancestors, so saving a
 * timeline copies no state. The current timeline is tracked by the session's head, and is stored
 * here only when the user leaves it.
 */
export class Branches<Entry> {
  current = 'main';
  private readonly others = new Map<string, Timeline<Entry>>();

  constructor(source?: Branches<Entry>) {
    if (source === undefined) return;
    this.current = source.current;
    for (const [name, timeline] of source.others) this.others.set(name, timeline);
  }

  get names(): readonly string[] {
    return [...this.others.keys(), this.current];
  }

  /** Looks up a timeline other than the current one. */
  get(name: string): Timeline<Entry> | undefined {
    return this.others.get(name);
  }

  save(name: string, timeline: Timeline<Entry>): void {
    this.others.set(name, timeline);
  }

  /**
   * Saves `timeline` under the current name and makes `to` current. Returns undefined if `to` does
   * not exist.
   */
  switchTo(to: string, timeline: Timeline<Entry>): Timeline<Entry> | undefined {
    const target = this.others.get(to);
    if (target === undefined) return undefined;
    this.others.delete(to);
    this.others.set(this.current, timeline);
    this.current = to;
    return target;
  }
}
