import { requiresValueArgument } from '../classify-operations.ts';
import { CAS, TXN } from '../columns.ts';
import type { HistoryBuilder } from '../storage/builder.ts';

const KEY = '"x"';

/** Writes examples for error messages, in the history's syntax, and with a key if its values have keys. */
export class Examples {
  private readonly builder: HistoryBuilder;
  private readonly isEdn: boolean;

  constructor(builder: HistoryBuilder, isEdn: boolean) {
    this.builder = builder;
    this.isEdn = isEdn;
  }

  keyword(name: string): string {
    return this.isEdn ? `:${name}` : `"${name}"`;
  }

  vector(...items: readonly string[]): string {
    return `[${items.join(this.isEdn ? ' ' : ',')}]`;
  }

  /** The value of an invocation. */
  value(effect: number, includesKey: boolean = this.builder.keysInValues): string {
    const nil = this.isEdn ? 'nil' : 'null';
    // Only a read suits both lists and registers.
    if (effect === TXN) return this.vector(this.vector(this.keyword('r'), KEY, nil));
    const scalar = requiresValueArgument(effect) ? '1' : nil;
    const argument = effect === CAS ? this.vector('1', '2') : scalar;
    return includesKey ? this.vector(KEY, argument) : argument;
  }

  /** The remedy for an operation that has a key although the earlier ones have none, or the reverse. */
  keyRemedy(effect: number): string {
    const rule = 'either all operations must name a key, or none';
    if (this.builder.keyed !== true) return rule;
    if (this.builder.keysInValues) return `${rule}; put it in the value, for example ${this.value(effect)}`;
    return `${rule}; add ${this.keyword('key')}`;
  }
}
