import { unreachable } from '../../core/unreachable.ts';
import { CAS, type HistoryColumns } from '../../history/columns.ts';
import { type Explanation, explainUnsourcedRead, prefixExplanation, toExplanation } from '../shared/explanation.ts';
import { describeValue } from '../shared/format.ts';
import { INITIAL_STATE } from '../shared/reads-from.ts';
import type { CausalCheck, CausalViolation, RequiredOrdering } from './checks.ts';
import { NONE } from './effective-operations.ts';
import { searchReadsFromSync } from './reads-from-search.ts';
import { extractSubhistory } from './shrink.ts';

/**
 * The budget for rechecking a witness on its own, which can take somewhat longer than refuting the
 * whole history did.
 */
const RECHECK_STEPS = 1_000_000;

/**
 * Describes a witness in one sentence. If several reads-from assignments were refuted, it gives the
 * last one as an example.
 */
export function describeCausalViolation(
  columns: HistoryColumns,
  witness: readonly number[],
  check: CausalCheck,
): Explanation {
  const part = extractSubhistory(columns, witness);
  const { last, refuted, outcome } = searchReadsFromSync(part, check, RECHECK_STEPS);
  if (last === undefined) {
    if (outcome !== 'gave-up') throw new Error('a witness must be invalid on its own');
    return { reason: `no order of the ${part.count} operations starting at #${part.id[0]} explains the values read` };
  }
  const description = toExplanation(describeViolation(part, last.violation));
  return refuted > 1
    ? prefixExplanation(
        'no causal order is valid, whichever of the identical writes was read; in one case, ',
        description,
      )
    : description;
}

function describeViolation(columns: HistoryColumns, violation: CausalViolation): string | Explanation {
  const id = (row: number): string => `#${columns.id[row]}`;
  switch (violation.kind) {
    case 'thin-air': {
      const { read } = violation;
      const clause = `${id(read)} ${describeRead(columns, read)}`;
      return explainUnsourcedRead(
        columns.id[read],
        observedValue(columns, read),
        'written',
        clause,
        columns.effect[read] !== CAS,
      );
    }
    case 'causal-cycle':
      return columns.process[violation.read] === columns.process[violation.source] && violation.source > violation.read
        ? `${id(violation.read)} ${describeRead(columns, violation.read)}, which its own process wrote only later, in ${id(violation.source)}`
        : `${id(violation.read)} ${describeRead(columns, violation.read)} from ${id(violation.source)}, which itself comes causally after ${id(violation.read)}`;
    case 'missed-write': {
      const { read, source, write } = violation;
      const newer = `${id(write)}, which ${describeWrite(columns, write)}`;
      if (source === INITIAL_STATE)
        return `${id(read)} ${describeRead(columns, read)} although it comes causally after ${newer}`;
      return `${id(read)} ${describeRead(columns, read)} from ${id(source)} although it comes causally after ${newer} and follows ${id(source)}`;
    }
    case 'stale-initial-read': {
      const { read, write } = violation;
      return `${id(read)} ${describeRead(columns, read)} although its process must already have seen ${id(write)}, which ${describeWrite(columns, write)}`;
    }
    case 'ordering-cycle': {
      const { process, orders } = violation;
      const summary =
        process === undefined
          ? 'no single order of writes explains what all processes saw'
          : `no order of the writes explains what process ${columns.dictionary.text(columns.processOfSession?.(process) ?? process) ?? 'nil'} saw`;
      return `${summary}: ${orders.map((order) => describeOrdering(columns, order)).join(', and ')}`;
    }
    default:
      return unreachable(violation);
  }
}

function describeOrdering(columns: HistoryColumns, { from, to, by }: RequiredOrdering): string {
  const [a, b] = [`#${columns.id[from]}`, `#${columns.id[to]}`];
  if (by !== NONE) return `#${columns.id[by]} needs ${a} before ${b}`;
  return columns.process[from] === columns.process[to] ? `${a} came before ${b} in its process` : `${b} read from ${a}`;
}

function observedValue(columns: HistoryColumns, row: number): string {
  const code = columns.effect[row] === CAS ? columns.expected[row] : columns.value[row];
  return describeValue(columns, columns.key[row], code) ?? 'no value';
}

function describeRead(columns: HistoryColumns, row: number): string {
  return `${columns.effect[row] === CAS ? 'compared with' : 'read'} ${observedValue(columns, row)}`;
}

function describeWrite(columns: HistoryColumns, row: number): string {
  const text = describeValue(columns, columns.key[row], columns.value[row]);
  return text === null ? 'deleted it' : `wrote ${text}`;
}
