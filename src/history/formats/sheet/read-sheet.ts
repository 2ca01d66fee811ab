import { NO_MACHINE } from '../../../core/ids.ts';
import { isProblem, Problem } from '../../../core/problem.ts';
import { textWidth } from '../../../core/text-width.ts';
import type { HistoryColumns } from '../../columns.ts';
import type { Operation } from '../../operation.ts';
import { operationsToColumns } from '../../operations-to-columns.ts';
import { NIL, NO_KEY, RowReader, type SheetOperation } from './rows.ts';

/**
 * How a sheet shows time: by `bars` as in `|--Wx1--|`, by `intervals` as in `W(x)1[1,4]`, or by the `columns` of the
 * text under a `time ->` line. With `none`, only each client's own order is known.
 */
type Timing = SheetOperation['timing'] | 'columns';

/** Reads a history with one row per client, as courses write it. Text that could mean two things is refused. */
export function readSheet(text: string, file: string): HistoryColumns | Problem {
  const rows = new RowReader(file);
  for (const line of text.split(/\r\n?|\n/)) {
    const problem = rows.readLine(line);
    if (problem !== undefined) return problem;
  }
  if (rows.operations.length === 0) return new Problem(`${file}: no operations found`, 'for example P1: W(x)1');

  const timing = findTiming(rows);
  if (isProblem(timing)) return timing;
  const isTimed = timing !== 'none';
  const timingProblem = isTimed ? validateTimes(rows, timing) : undefined;
  if (timingProblem !== undefined) return timingProblem;

  const operations = isTimed ? rows.operations.toSorted((a, b) => a.start - b.start) : rows.operations;
  const hasTouching = isTimed && operations.some((a) => operations.some((b) => a !== b && a.end === b.start));
  const notes = [
    isTimed ? `time is read from the ${timing}` : "only each client's own order is given",
    ...rows.notes,
    ...(hasTouching ? ['an operation that starts just as another ends counts as overlapping it'] : []),
  ];
  const initial =
    rows.initialValues === undefined
      ? inferInitialValues(operations, isTimed)
      : keepUsedKeys(rows.initialValues, operations);

  // A sheet has an order at most, and no times.
  const { callUs, returnUs, ...columns } = operationsToColumns(
    operations.map((operation, i) => toOperation(operation, i, isTimed)),
  );
  return { ...columns, line: Int32Array.from(operations, ({ line }) => line), notes, sheet: { isTimed, initial } };
}

function toOperation(
  { client, effect, key, value, start, end }: SheetOperation,
  i: number,
  isTimed: boolean,
): Operation {
  // Even ranks for calls and odd ones for returns make touching operations overlap.
  const callRank = 2 * (isTimed ? start : i);
  const returnRank = 2 * (isTimed ? end : i) + 1;
  return {
    id: i + 1,
    process: client,
    client,
    node: NO_MACHINE,
    effect,
    key,
    value,
    status: 'ok',
    callUs: 0,
    returnUs: 0,
    callRank,
    returnRank,
  };
}

/** Columns mean time only if the sheet says so, with bars or with a `time ->` line. */
function findTiming({ operations, hasTimeAxis }: RowReader): Timing | Problem {
  const [first] = operations;
  const odd = operations.find(({ timing }) => timing !== first.timing);
  if (odd !== undefined)
    return odd.refuse(
      'this operation is not timed like the first',
      'give all of them bars, or [start,end], or neither',
    );
  return first.timing === 'none' && hasTimeAxis ? 'columns' : first.timing;
}

/** Refuses a timed sheet whose columns are unreliable, or in which a client's operations overlap. */
function validateTimes({ operations, names }: RowReader, timing: Timing): Problem | undefined {
  const [first] = operations;
  for (const [i, operation] of operations.entries()) {
    const { client, start, line, refuse } = operation;
    const earlier = operations.slice(0, i);

    if (timing !== 'intervals') {
      const sharesLine = names.size > 0 && earlier.some((other) => other.line === line && other.client !== client);
      const problem = checkColumns(operation, timing, sharesLine);
      if (problem !== undefined) return problem;
      if (measureSkew(operation.row, operation.end) !== measureSkew(first.row, first.start))
        return refuse(
          'wide or combining characters make this column uncertain',
          'give times instead, as in W(x)1[1,4]',
        );
    }

    if (earlier.some((other) => other.client === client && other.end >= start))
      return refuse(
        `${client} starts this before its last operation has ended`,
        'a client runs one operation at a time',
      );
  }
  return undefined;
}

/** How far to the right of its index a character appears on a screen. */
const measureSkew = (row: string, index: number): number => textWidth(row.slice(0, index)) - row.slice(0, index).length;

function checkColumns(
  { row, start, end, refuse }: SheetOperation,
  timing: Timing,
  sharesLine: boolean,
): Problem | undefined {
  if (/[^\S ]/.test(row.slice(0, end)))
    return refuse('a tab or wide space makes this column uncertain', 'align the rows with spaces');
  const hasSemicolon = timing === 'bars' && row.slice(0, start).includes(';');
  if (sharesLine || hasSemicolon)
    return refuse(
      'rows on one line have no common columns',
      'give times instead, as in P1: W(x)1[1,4]; P2: R(x)1[2,3]',
    );
  if (timing === 'columns' && /--|─/.test(row))
    return refuse('the dashes may be an axis or a duration', 'remove them, or draw |--bars--|');
  return undefined;
}

/** Spells declared initial values as `--initial` takes them. An exercise may declare a key that it does not use. */
function keepUsedKeys(declared: string, operations: readonly SheetOperation[]): string | Problem {
  const spell = (value: string): string => (NIL.test(value) ? 'nil' : value);
  if (!declared.includes('=')) return spell(declared);
  if (operations[0].key === NO_KEY)
    return operations[0].refuse('the initial value has a key, but the operations have none', 'write initially 0');
  const used = declared.split(',').flatMap((pair) => {
    const [name, value] = pair.split('=').map((side) => side.trim());
    const operation = operations.find(({ key }) => key.toLowerCase() === name.toLowerCase());
    return operation === undefined ? [] : [`${operation.key}=${spell(value)}`];
  });
  return used.length === 0 ? 'nil' : used.join(', ');
}

/**
 * A key starts as 0 if 0 is read but never written. Otherwise it starts with no value. Returns the values as `--initial`
 * takes them, such as `x=0, y=0`, or a problem if a read leaves them in doubt.
 */
function inferInitialValues(operations: readonly SheetOperation[], isTimed: boolean): string | Problem {
  const zeros = new Set<string>();
  for (const { effect, key, value, refuse } of operations) {
    if (effect === 'write' || value === null) continue;
    const ofKey = operations.filter((other) => other.key === key);
    const write = ofKey.find((other) => other.effect === 'write' && other.value === value);
    const initial = key === NO_KEY ? value : `${key}=${value}`;
    // If nil is read or written too, the key is not assumed to start as 0.
    const mayStartAsZero = value === '0' && ofKey.every((other) => other.value !== null);
    if (write === undefined) {
      if (!mayStartAsZero)
        return refuse(
          `nothing writes ${value}${key === NO_KEY ? '' : ` to ${key}`}, so no model allows this read unless ${value} is the initial value`,
          `add "initially nil" to see it fail; "initially ${initial}" allows the read, which can change the verdict`,
        );
      zeros.add(initial);
      continue;
    }

    // No read can see the initial value if the write ends before all the key's other operations start.
    const isWrittenFirst = isTimed && ofKey.every((other) => other === write || other.start > write.end);
    if (mayStartAsZero && !isWrittenFirst)
      return refuse(
        'this 0 may be the written one or the initial value',
        `add "initially ${initial}" or "initially nil"; the verdict can depend on which`,
      );
  }
  return zeros.size === 0 ? 'nil' : [...zeros].join(', ');
}
