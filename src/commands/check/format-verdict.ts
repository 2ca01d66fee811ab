import { weakestViolatedModels } from '../../checkers/index.ts';
import { linearizable } from '../../checkers/linearizable.ts';
import type { Metric } from '../../checkers/model.ts';
import { formatCount } from '../../core/text.ts';
import { formatDuration } from '../../core/units.ts';
import type { Operation } from '../../history/operation.ts';
import { type Block, type Line, styled } from '../../view/block.ts';
import { displayValue } from '../../view/operation-result.ts';
import { type SessionVerdict, witnessCommandNumbers } from './session-history.ts';

/** Maximum number of operations printed for a valid order. */
const MAX_ORDER_LENGTH = 24;

/** Formats a measurement, for example `k = 2`, `staleness = 1 ms` or `lost = 0`. */
export function formatMeasurement({ name, value, unit }: Metric): string {
  return `${name} = ${unit === 'us' && Number.isFinite(value) ? formatDuration(value) : value}`;
}

/** The part of a verdict that follows the model name. */
function formatVerdictDetails(verdict: SessionVerdict): string {
  const { valid, reason, figures = [], operations } = verdict;
  const measured = figures.map(formatMeasurement).join(', ');
  const suffix = measured === '' ? '' : ` (${measured})`;
  if (valid === 'undecided') return `${reason ?? 'the step budget ran out'}${suffix}`;
  if (valid)
    return `${formatCount(operations.length, 'operation')}${reason === undefined ? '' : `; ${reason}`}${suffix}`;
  return `${
    reason ??
    `by ${witnessCommandNumbers(verdict)
      .map((op) => `#${op}`)
      .join(', ')}`
  }${suffix}`;
}

/**
 * The verdict of `check` without arguments, with a short gloss for readers who do not know the
 * model.
 */
export function renderDefaultVerdict(verdict: SessionVerdict): Line {
  if (verdict.operations.length === 0) return ['nothing has been read or written yet'];
  if (verdict.valid !== 'undecided' && verdict.operations.some(({ effect }) => effect === 'txn'))
    return [
      verdictBadge(verdict.valid),
      `  ${verdict.valid ? `${verdict.requested.model.name} (as if the transactions ran one at a time)` : `not ${verdict.requested.model.name}`}: ${formatVerdictDetails(verdict)}`,
    ];
  if (verdict.valid === 'undecided' || verdict.requested.model !== linearizable) return renderVerdict(verdict);
  return [
    verdictBadge(verdict.valid),
    `  ${verdict.valid ? 'linearizable (behaves like a single copy)' : 'not linearizable'}: ${formatVerdictDetails(verdict)}`,
  ];
}

export function renderVerdict(verdict: SessionVerdict): Line {
  return [verdictBadge(verdict.valid), `  ${verdict.requested.model.name}: ${formatVerdictDetails(verdict)}`];
}

function verdictBadge(valid: SessionVerdict['valid']): Line[number] {
  if (valid === 'undecided') return styled('? undecided', 'unknown');
  return valid ? styled('✓ valid', 'ok') : styled('✗ violated', 'fail');
}

/** Shows an order of operations that satisfies the model, if the verdict includes one. */
export function renderValidOrder({ valid, order, operations }: SessionVerdict): readonly Line[] {
  if (valid !== true || order === undefined || order.length === 0) return [];
  const steps = order.slice(0, MAX_ORDER_LENGTH).flatMap((row) => operations[row] ?? []);
  const more = order.length - steps.length;
  return [
    [
      styled('  in this order:  ', 'dim'),
      steps.map(formatOrderStep).join(' · '),
      more > 0 ? styled(` · … ${more} more`, 'dim') : '',
    ],
  ];
}

/** Formats a write as `#2 x=apple` and a read as `#3 x→apple`. */
function formatOrderStep(op: Operation): string {
  const value = displayValue(op.value, 12);
  switch (op.effect) {
    case 'write':
      return `#${op.id} ${op.key}=${value}`;
    case 'read':
      return `#${op.id} ${op.key}→${value}`;
    case 'cas':
      return `#${op.id} ${op.key} ${displayValue(op.expected ?? null, 10)}→${value}${op.status === 'fail' ? ' refused' : ''}`;
    default:
      return `#${op.id} ${op.effect} ${op.key}${op.value === null ? '' : ` ${value}`}`;
  }
}

/** Formats a consistency model's name with its measurement, for example `k-staleness (k = 2)`. */
function formatMeasuredModel({ requested: args, figures = [], reason }: SessionVerdict): string {
  // A model that goes by the final reads says so if there were none.
  const caveat = args.model.eventual === true && reason !== undefined ? `; ${reason}` : '';
  return `${args.model.name} (${figures.map(formatMeasurement).join(', ')}${caveat})`;
}

/**
 * Gives each of the weakest violated models its own line, then lists the violations they imply and
 * the satisfied models.
 */
export function renderVerdictSummary(verdicts: readonly SessionVerdict[]): readonly Block[] {
  const names = (group: readonly SessionVerdict[]): string =>
    group.map(({ requested: args }) => args.model.name).join(', ');
  const violated = verdicts.filter(({ valid, requested: args }) => valid === false && args.model.eventual !== true);
  const notYetSatisfied = verdicts.filter(
    ({ valid, requested: args }) => valid === false && args.model.eventual === true,
  );
  const weakestModels = weakestViolatedModels(violated.map(({ requested: args }) => args.model));
  const first = violated.filter(({ requested: args }) => weakestModels.includes(args.model));
  const implied = violated.filter((verdict) => !first.includes(verdict));
  const valid = verdicts.filter((verdict) => verdict.valid === true && verdict.limit === undefined);
  const inexact = verdicts.filter((verdict) => verdict.valid === true && verdict.limit !== undefined);
  const undecided = verdicts.filter((verdict) => verdict.valid === 'undecided');
  const operations = verdicts[0]?.operations.length ?? 0;
  const plain = valid.filter(({ figures }) => figures === undefined);
  const measured = valid.filter(({ figures }) => figures !== undefined);
  const lines: Line[] = [
    ...first.map(renderVerdict),
    ...(implied.length === 0
      ? []
      : [[styled('✗ violated', 'fail'), `  ${names(implied)}: because a weaker model above is violated`]]),
    ...(plain.length === 0
      ? []
      : [[styled('✓ valid', 'ok'), `  ${names(plain)}: ${formatCount(operations, 'operation')}`]]),
    ...(measured.length === 0 ? [] : [[styled('✓ valid', 'ok'), `  ${measured.map(formatMeasuredModel).join(', ')}`]]),
    ...inexact.map(renderVerdict),
    // Omit the measurements: they would count writes as lost that a later read may still return.
    ...notYetSatisfied.map(
      ({ requested: args, reason }): Line => [
        styled('? not yet', 'unknown'),
        `  ${args.model.name}: ${reason ?? 'later reads may still satisfy it'}`,
      ],
    ),
    ...undecided.map(renderVerdict),
  ];
  return [{ kind: 'text', lines, hangingIndent: 12 }];
}
