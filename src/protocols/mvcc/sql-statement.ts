/** A statement against a table of key-value rows. */
export type SqlStatement =
  | { readonly kind: 'begin' | 'commit' | 'rollback' }
  | { readonly kind: 'select'; readonly key: string }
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

/** A short label for diagrams and logs. */
export function describeSqlStatement(statement: SqlStatement): string {
  switch (statement.kind) {
    case 'select':
      return `SELECT ${statement.key}`;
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
