/**
 * A range in user input. Columns count UTF-16 units from 0, `to` is exclusive, and lines count from
 * 1.
 */
export interface SourceSpan {
  readonly from: number;
  readonly to: number;
  readonly line?: number;
  readonly file?: string;
}

/**
 * A suggested fix that includes an example command, which a front end may adapt to the user's data.
 */
export interface ExampleRemedy {
  readonly before: string;
  readonly example: string;
  readonly after?: string;
}

/**
 * A user error: its description, location and suggested fix. Problems are returned as values; only
 * internal bugs throw.
 */
export class Problem {
  readonly what: string;
  readonly remedy: string | undefined;
  readonly at: SourceSpan | undefined;
  /** A `#` field, so that comparing or serialising a problem sees only the fields above. */
  readonly #remedy: string | ExampleRemedy | undefined;

  constructor(what: string, remedy?: string | ExampleRemedy, at?: SourceSpan) {
    this.what = what;
    this.#remedy = remedy;
    this.remedy = typeof remedy === 'object' ? `${remedy.before}${remedy.example}${remedy.after ?? ''}` : remedy;
    this.at = at;
  }

  /** Attaches a location, unless the problem already has one. */
  withSpan(at: SourceSpan): Problem {
    return this.at === undefined ? new Problem(this.what, this.#remedy, at) : this;
  }

  get hasExample(): boolean {
    return typeof this.#remedy === 'object' || this.remedy?.startsWith('for example') === true;
  }

  /** Adds a guess at the cause before or after the remedy, unless the remedy already says it. */
  withHint(hint: string, position: 'before' | 'after'): Problem {
    const remedy = this.#remedy;
    if (this.remedy?.includes(hint) === true) return this;
    if (remedy === undefined) return new Problem(this.what, hint, this.at);

    const join = (text = ''): string => (position === 'before' ? `${hint}; ${text}` : `${text}; ${hint}`);
    return new Problem(
      this.what,
      typeof remedy === 'string' ? join(remedy) : { ...remedy, [position]: join(remedy[position]) },
      this.at,
    );
  }

  /** Replaces the remedy's example command, if it has one. */
  mapExample(adapt: (example: string) => string): Problem {
    const remedy = this.#remedy;
    return typeof remedy === 'object'
      ? new Problem(this.what, { ...remedy, example: adapt(remedy.example) }, this.at)
      : this;
  }

  toString(): string {
    return this.remedy === undefined ? this.what : `${this.what}; ${this.remedy}`;
  }
}

/** Rejects a command that has nothing left to do, such as a crash of a node that is down. */
export class RedundantCommand extends Problem {}

export function isProblem(value: unknown): value is Problem {
  return value instanceof Problem;
}
