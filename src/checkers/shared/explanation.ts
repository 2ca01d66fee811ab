/** A read of a value that no operation in the checked history produced. */
export interface UnsourcedRead {
  /** The operation's id. Unlike its row, it is the same in every subhistory. */
  readonly id: number;
  /** The value or element, as printed. */
  readonly value: string;
  /** The start of the explanation, such as `#3 read 7`. */
  readonly clause: string;
  /** Whether a report should suggest that this was the register's initial value. */
  readonly suggestsInitial: boolean;
}

/** A sentence that explains a violation, with the data that reports need to add to it. */
export interface Explanation {
  readonly reason: string;
  readonly unsourcedRead?: UnsourcedRead;
}

export const toExplanation = (found: string | Explanation): Explanation =>
  typeof found === 'string' ? { reason: found } : found;

export function explainUnsourcedRead(
  id: number,
  value: string,
  missing: 'written' | 'added' | 'appended' | 'enqueued',
  clause: string = `#${id} read ${value}`,
  suggestsInitial: boolean = missing === 'written',
): Explanation {
  return { reason: `${clause}, which had not been ${missing}`, unsourcedRead: { id, value, clause, suggestsInitial } };
}

export function prefixExplanation(prefix: string, { reason, unsourcedRead }: Explanation): Explanation {
  return {
    reason: prefix + reason,
    ...(unsourcedRead === undefined
      ? {}
      : { unsourcedRead: { ...unsourcedRead, clause: prefix + unsourcedRead.clause } }),
  };
}
