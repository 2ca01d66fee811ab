/** A statement against a table of key-value rows. */
export type SqlStatement =
  | { readonly kind: 'begin' | 'commit' | 'rollback' }
  /** `forUpdate` marks a locking read. */
  | { readonly kind: 'select'; readonly key: string; readonly forUpdate?: true }
  | { readonly kind: 'delete'; readonly key: string }
  | { readonly kind: 'upsert'; readonly key: string; readonly value: string }
  | { readonly kind: 'add'; readonly key: string; readonly value: number }
  /**
   * If `expected` is null, the row must not exist. `plainInsert` marks a PostgreSQL INSERT without
   * ON CONFLICT DO NOTHING.
   */
  | {
      readonly kind: 'cas';
      readonly key: string;
      readonly expected: string | null;
      readonly value: string;
      readonly plainInsert?: true;
    };

/** A statement that reads or writes a single row. */
export type RowStatement = Extract<SqlStatement, { readonly key: string }>;
export type WriteStatement = Exclude<RowStatement, { readonly kind: 'select' }>;

export const isLockingRead = (statement: SqlStatement): boolean =>
  statement.kind === 'select' && statement.forUpdate === true;

/** True for an INSERT that never overwrites a row. */
export const isInsertOnly = (statement: SqlStatement): boolean =>
  statement.kind === 'cas' && statement.expected === null;

/** True for any INSERT. The other statements act only on a row that exists. */
export const mayCreateRow = (statement: SqlStatement): boolean =>
  statement.kind === 'upsert' || statement.kind === 'add' || isInsertOnly(statement);

/** A short label for diagrams and logs. */
export function describeSqlStatement(statement: SqlStatement): string {
  switch (statement.kind) {
    case 'select':
      return `SELECT ${statement.key}${isLockingRead(statement) ? ' FOR UPDATE' : ''}`;
    case 'upsert':
      return `${statement.key}=${statement.value}`;
    case 'add':
      return `${statement.key}+${statement.value}`;
    case 'cas':
      return `${statement.key}=${statement.value} if ${statement.expected ?? 'absent'}`;
    case 'delete':
      return `DELETE ${statement.key}`;
    default:
      return statement.kind.toUpperCase();
  }
}
