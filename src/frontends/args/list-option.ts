import { Option } from 'commander';

/** A node count, `all` and `none` must stand alone. */
const isName = (value: string): boolean => !/^(\d+|all|none)$/i.test(value);

/** An option whose value is a comma-separated list. If it is repeated, the warning shows how to join the values. */
export class ListOption extends Option {
  /** False for a value that cannot be part of a longer list. */
  readonly canJoin: (value: string) => boolean;

  constructor(flags: string, description: string, canJoin: (value: string) => boolean = isName) {
    super(flags, description);
    this.canJoin = canJoin;
  }
}
