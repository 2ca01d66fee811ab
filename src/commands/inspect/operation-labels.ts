import type { Operation } from '../../history/operation.ts';
import { displayValue } from '../../view/operation-result.ts';

/** Formats a value within a column limit. Values from imported histories are already formatted. */
type ValueFormatter = (value: Operation['value'], columns?: number) => string;

/**
 * Labels an operation in a diagram, for example `W x=1` or `R x`. Single-key histories can omit the
 * key.
 */
export function formatOperationLabel(op: Operation, showKey: boolean, format: ValueFormatter = displayValue): string {
  const key = showKey ? ` ${op.key}` : '';
  const value = format(op.value, 16);
  switch (op.effect) {
    case 'read':
      return `R${key}`;
    case 'write':
      if (op.value === null) return `D${key}`;
      return showKey ? `W${key}=${value}` : `W ${value}`;
    case 'cas':
      return `C${key} ${format(op.expected ?? null, 10)}→${format(op.value, 10)}`;
    case 'txn':
      return format(op.value, 48);
    case 'dequeue':
    case 'acquire':
    case 'generate':
      return `${op.effect}${key}`;
    default:
      return `${op.effect}${key}${op.value === null ? '' : ` ${value}`}`;
  }
}

/** The value returned by a successful operation, or an empty string if it returns none. */
export function formatOperationResult(
  op: Operation,
  maxColumns?: number,
  format: ValueFormatter = displayValue,
): string {
  if (op.returnedSum !== undefined) return `→ ${op.returnedSum}`;
  const returnsValue = ['read', 'dequeue', 'acquire', 'generate'].includes(op.effect);
  if (!returnsValue || op.status !== 'ok' || (op.effect === 'acquire' && op.value === null)) return '';
  return format(op.value, maxColumns);
}
