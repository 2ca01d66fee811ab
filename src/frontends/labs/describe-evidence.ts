import type { Lab } from '../../book/labs.ts';
import { groupBy } from '../../core/arrays.ts';
import { formatThousands } from '../../hunt/report.ts';
import type { DiskChange, DiskPart, Evidence } from '../../labs/grading/evidence.ts';
import type { ReceivedMessage } from '../../labs/grading/received-messages.ts';
import { type Line, styled } from '../../view/block.ts';

// Formats the evidence of a failed lab (labs/grading/evidence.ts) as up to four lists: the messages received,
// the changes on disk, the final disks and the log. A row names nodes and the number of a command:
//
//   a b   #4  x = {value:"apple"}  from c: put x apple
//
// A list that exceeds its limit keeps its most telling rows. A change `mentions` a client's `value` or the
// failed operation's `key`, and `erasedBy` is the number of the power loss that erased it.

/** The most rows for each operation's messages, for each node's disk, and for the log. */
export interface EvidenceLimits {
  readonly messages: number;
  readonly changes: number;
  readonly logs: number;
}

/** One list of the report. `isCut` is true if it leaves something out. */
interface Section {
  readonly lines: readonly Line[];
  readonly isCut: boolean;
}

/** On a screen with room for one change per node, rows do not wrap and the final disks are left out. */
export const isCramped = ({ changes }: EvidenceLimits): boolean => changes <= 1;

export function describeEvidence(
  lab: Lab,
  evidence: Evidence,
  limits: EvidenceLimits,
): { readonly parts: readonly (readonly Line[])[]; readonly isCut: boolean } {
  const parts = [
    describeReceived(lab, evidence, limits.messages),
    describeDisks(lab, evidence, limits.changes),
    describeFinalDisks(lab, evidence, isCramped(limits) ? 0 : limits.changes * 2),
    describeLogs(evidence, limits.logs),
  ];
  return { parts: parts.map(({ lines }) => lines), isCut: parts.some(({ isCut }) => isCut) };
}

const rowPrefix = (nodes: string, command: number, width: number = 0): Line => [
  '  ',
  styled(nodes.padEnd(width), 'node'),
  styled(`#${command}`.padStart(5), 'dim'),
  '  ',
];

const sendingNote = (command: number | undefined): string =>
  command === undefined ? '' : ` (sent during #${command})`;

/** Selects the `limit` lowest-ranked items, and keeps their order. Later items win ties. */
function selectRows<T>(items: readonly T[], limit: number, rankOf: (item: T) => number): readonly T[] {
  const chosen = new Set(
    items
      .toReversed()
      .sort((a, b) => rankOf(a) - rankOf(b))
      .slice(0, limit),
  );
  return items.filter((item) => chosen.has(item));
}

function describeReceived({ nodes, available }: Lab, { received }: Evidence, limit: number): Section {
  // That a node heard nothing matters only if it is expected to ask the others.
  const operations = received.filter(({ count }) => count > 0 || (nodes.length > 1 && available !== 'isolated'));
  const isCut = operations.some(({ count, messages }) => count > Math.min(limit, messages.length));
  if (limit === 0 || operations.length === 0) return { lines: [], isCut };
  const describe = ({ text, isAnswer, from, sentDuring }: ReceivedMessage): string => {
    const senders = Object.entries(from).map(([node, count]) => (count === 1 ? node : `${node} (${count} times)`));
    return `${isAnswer ? 'answer of' : 'from'} ${senders.join(', ')}: ${text}${sendingNote(sentDuring)}`;
  };
  const rows = operations.flatMap(({ op, node, messages }) => {
    const shown = selectRows(messages, limit, ({ isBackground }) => Number(isBackground === true));
    return (shown.length === 0 ? ['none'] : shown.map(describe)).map((text) => [...rowPrefix(node, op), text]);
  });
  return {
    lines: [
      [styled(`${isCut ? 'The last messages' : 'Messages'} received between request and reply:`, 'strong')],
      ...rows,
    ],
    isCut,
  };
}

/**
 * Keeps every erased change. The other places go to each record in turn, so that a busy log does not
 * hide the votes. Of the changes by one repeated message, the last is preferred.
 */
function selectChanges(changes: readonly DiskChange[], limit: number): readonly DiskChange[] {
  const kept = changes.filter(({ erasedBy }) => erasedBy === undefined);
  // Lower is better: 0 for a client's value, 1 for the key, and 2 for neither.
  const relevanceOf = ({ mentions }: DiskChange): number => ['value', 'key', undefined].indexOf(mentions);
  const ranks = new Map<DiskChange, number>();
  for (const group of groupBy(kept, ({ record }) => record).values()) {
    const isRetry = (change: DiskChange): boolean =>
      change.cause !== 'timer' && change !== group.findLast(({ cause }) => cause === change.cause);
    const best = group
      .toReversed()
      .sort((a, b) => Number(isRetry(a)) - Number(isRetry(b)) || relevanceOf(a) - relevanceOf(b));
    // Every record's best change has turn 0. Relevance adds at most one turn.
    for (const [turn, change] of best.entries()) ranks.set(change, turn + relevanceOf(change) / 2);
  }
  const chosen = selectRows(kept, limit, (change) => ranks.get(change) ?? 0);
  return changes.filter((change) => change.erasedBy !== undefined || chosen.includes(change));
}

function describeDisks({ nodes }: Lab, { changes, changeCount }: Evidence, limit: number): Section {
  if (limit === 0) return { lines: [], isCut: changes.length > 0 };
  if (changes.length === 0) return { lines: [['No disk changed.']], isCut: false };
  const byNode = groupBy(changes, ({ node }) => node);
  const selected = new Set([...byNode.values()].flatMap((own) => selectChanges(own, limit)));
  const shown = changes.filter((change) => selected.has(change));
  const rows = [...listChangeRows(shown), ...listPowerLosses(shown)].sort((a, b) => a.command - b.command);

  const idle = nodes.filter((node) => !byNode.has(node)).join(' ');
  const namesOf = (row: DiskRow): string => nodes.filter((node) => row.nodes.includes(node)).join(' ');
  const column = Math.max(idle.length, ...rows.map((row) => namesOf(row).length));
  const recordCount = shown.filter(({ stored }) => stored !== undefined).length;
  const total = recordCount < changeCount ? ` (${recordCount} of ${formatThousands(changeCount)})` : '';
  const lines: readonly Line[] = [
    [styled(`Changes on disk${total}, by node and command:`, 'strong')],
    ...rows.map((row) => [...rowPrefix(namesOf(row), row.command, column), ...row.line]),
    ...(idle === '' ? [] : [['  ', styled(idle.padEnd(column), 'node'), '       no changes']]),
  ];
  return { lines, isCut: total !== '' || shown.length < changes.length };
}

/** One change on one or more nodes, or a power loss. */
interface DiskRow {
  readonly nodes: string[];
  readonly command: number;
  readonly line: Line;
}

/** Equal changes share a row, provided that each node's rows stay in order. */
function listChangeRows(changes: readonly DiskChange[]): readonly DiskRow[] {
  const recordOf = ({ stored = '', erasedBy }: DiskChange): string => (erasedBy === undefined ? stored : `✗ ${stored}`);
  const rows: (DiskRow & { readonly content: string })[] = [];
  for (const change of changes) {
    const { node, command, stored, erasedBy } = change;
    const cause = change.cause + sendingNote(change.sentDuring);
    const content = JSON.stringify([command, stored, cause, erasedBy]);
    const lastRowOfNode = rows.findLastIndex((row) => row.nodes.includes(node));
    const equal = rows.slice(lastRowOfNode + 1).find((row) => row.content === content);
    const record = stored === undefined ? 'no change by the message' : recordOf(change);
    if (equal !== undefined) equal.nodes.push(node);
    else
      rows.push({
        nodes: [node],
        command,
        content,
        line: [erasedBy === undefined ? record : styled(record, 'lost'), '  ', styled(cause, 'dim')],
      });
  }
  return rows;
}

function listPowerLosses(changes: readonly DiskChange[]): readonly DiskRow[] {
  return [...groupBy(changes, ({ erasedBy }) => erasedBy)].flatMap(([command, lost]) => {
    const what = lost.length === 1 ? 'the change marked ✗, which was' : 'the changes marked ✗, which were';
    const line = [styled(`the power loss erased ${what} not flushed`, 'lost')];
    return command === undefined ? [] : [{ nodes: lost.map(({ node }) => node), command, line }];
  });
}

/** Each record gets a place in turn, beginning with the parts in which the nodes differ. */
function describeFinalDisks({ nodes }: Lab, { disks, diskPartCount, changes }: Evidence, limit: number): Section {
  if (limit === 0 || changes.length === 0) return { lines: [], isCut: diskPartCount > 0 };
  const isAgreed = ({ versions }: DiskPart): boolean => versions[0]?.nodes.length === nodes.length;
  // Agreed parts are taken from the end, which in a log has the latest entries.
  const best = [...disks.filter((part) => !isAgreed(part)), ...disks.filter(isAgreed).reverse()];
  const byRecord = groupBy(best, ({ record }) => record);
  // A part's rank is its turn within its record, and one more if the nodes agree on it.
  const rankOf = (part: DiskPart): number => (byRecord.get(part.record)?.indexOf(part) ?? 0) + Number(isAgreed(part));
  const shown = selectRows(disks, limit, rankOf);

  const isCut = shown.length < diskPartCount;
  const rows = shown.flatMap(({ versions }) => versions);
  const empty = nodes.filter((node) => !rows.some((row) => row.nodes.includes(node)));
  if (empty.length > 0 && !isCut) rows.push({ nodes: empty, stored: 'empty' });
  const title = `On disk at the end${isCut ? ` (${shown.length} of ${formatThousands(diskPartCount)} parts)` : ''}:`;
  const lines = rows.map((row) => [
    '  ',
    styled(row.nodes.join(' ').padEnd(nodes.join(' ').length), 'node'),
    '  ',
    row.stored,
  ]);
  return { lines: [[styled(title, 'strong')], ...lines], isCut };
}

function describeLogs({ logs, logCount }: Evidence, limit: number): Section {
  const shown = logs.slice(Math.max(0, logs.length - limit));
  const isCut = shown.length < logCount;
  if (shown.length === 0) return { lines: [], isCut };
  const title = `console.log${isCut ? ` (the last ${shown.length} of ${formatThousands(logCount)})` : ''}:`;
  return {
    lines: [[styled(title, 'strong')], ...shown.map(({ node, command, text }) => [...rowPrefix(node, command), text])],
    isCut,
  };
}
