/** The fields of an event that the table uses: `a` is the timer kind and `b` its tag. */
interface TimerLink<Timer> {
  readonly a: number;
  readonly b: number;
  nextTimer: Timer | undefined;
}

/**
 * The number of hash buckets, which must be a power of two. Few processes have more active timers
 * than this.
 */
const BUCKETS = 32;

/**
 * One process's active timers, by kind and tag. It is an intrusive hash table, chained through the
 * events, so setting a timer allocates nothing.
 */
export class TimerTable<Timer extends TimerLink<Timer>> {
  private readonly heads: (Timer | undefined)[] = new Array<Timer | undefined>(BUCKETS).fill(undefined);

  get(kind: number, tag: number): Timer | undefined {
    let event = this.heads[bucketOf(kind, tag)];
    while (event !== undefined && (event.b !== tag || event.a !== kind)) event = event.nextTimer;
    return event;
  }

  /** Adds a timer; there must be none of its kind and tag. */
  add(event: Timer): void {
    const at = bucketOf(event.a, event.b);
    event.nextTimer = this.heads[at];
    this.heads[at] = event;
  }

  /** Removes and returns a timer, if it exists. */
  take(kind: number, tag: number): Timer | undefined {
    const at = bucketOf(kind, tag);
    let previous: Timer | undefined;
    for (let event = this.heads[at]; event !== undefined; previous = event, event = event.nextTimer) {
      if (event.b !== tag || event.a !== kind) continue;
      if (previous === undefined) this.heads[at] = event.nextTimer;
      else previous.nextTimer = event.nextTimer;
      event.nextTimer = undefined;
      return event;
    }
    return undefined;
  }

  /** Returns a new array, so the caller may remove timers while iterating. */
  all(): Timer[] {
    const out: Timer[] = [];
    for (const head of this.heads) for (let event = head; event !== undefined; event = event.nextTimer) out.push(event);
    return out;
  }

  clear(): void {
    this.heads.fill(undefined);
  }
}

function bucketOf(kind: number, tag: number): number {
  return (kind + tag) & (BUCKETS - 1);
}
