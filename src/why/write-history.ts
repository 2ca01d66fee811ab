import { groupBy } from '../core/arrays.ts';
import { compareNumbers } from '../core/order.ts';
import { formatCount } from '../core/text.ts';
import { formatDuration } from '../core/units.ts';
import type { CopyState } from '../sim/copy-state.ts';
import type { Outcome } from '../sim/process.ts';
import { TRACE_FAULT } from '../sim/trace.ts';
import type { TreeNode } from '../view/block.ts';
import type { Diagnosis } from './diagnosis/diagnose.ts';
import { rivalsOf, sourcesOf } from './facts/reading.ts';
import { findRoute } from './facts/replication.ts';
import type { Reading } from './facts/run-facts.ts';
import { APPLIED, type CopyChange, type WriteLife } from './facts/write-life.ts';
import type { IndexedRun } from './indexed-run.ts';
import { line, tree } from './text/format.ts';
import { referToCommand } from './text/format-clause.ts';
import { SLOW_OPERATION_US } from './types.ts';

// The "History of the writes" with which `why more` ends for a read. It has a tree for each write that the read
// returned (a source) or might have been expected to return (a rival), in which nodes with the same history share a
// line:
//
//   `set x 2` (command 4): acknowledged, not read
//   ├ c: never had it
//   └ a and b: visible at once

/** Applies to the sources and to the rivals separately. */
const MAX_WRITES = 2;
const MAX_LINES_PER_WRITE = 4;
const MAX_CHANGES = 3;

const STATUSES: Readonly<Record<Outcome['status'], string>> = {
  ok: 'acknowledged',
  fail: 'failed',
  unknown: 'not acknowledged',
};
const STATES: Readonly<Record<CopyState, string>> = {
  stored: 'stored',
  visible: 'visible',
  superseded: 'superseded',
  hinted: 'kept as a hint',
};

/** What each node had done, by the time of a read, with the latest writes that it returned and with their rivals. */
export function buildWriteHistory({ run, input: { reading, facts } }: Diagnosis): readonly TreeNode[] {
  if (reading === undefined || facts.isOpaque) return [];
  const sources = sourcesOf(reading).slice(-MAX_WRITES);
  const rivals = rivalsOf(facts, reading)
    .filter(({ origin }) => origin !== undefined && origin.row <= reading.row)
    .slice(-MAX_WRITES);

  const shown = facts.writes.filter((life) => sources.includes(life) || rivals.includes(life));
  return shown.map((life) => {
    const { op, status } = life.write;
    const head = line(run.citeCommand(op), `: ${STATUSES[status]}, ${sources.includes(life) ? 'read' : 'not read'}`);
    const children = describeNodes(run, life, reading).map((text) => tree(line(text)));
    return tree(head, children);
  });
}

/** A line for each group of nodes that had done the same with a write by the time of the read. */
function describeNodes(run: IndexedRun, life: WriteLife, reading: Reading): readonly string[] {
  const changes = life.changes.filter(({ row }) => row <= reading.row);
  const replicas = run.context.facts.replicasOf(life.write.key);
  // The replicas that served the read come first, so that they are the last to be left out.
  const nodes = new Set([...reading.replicas, ...replicas, ...changes.map(({ node }) => node)]);
  const groups = [
    ...groupBy(nodes, (node) => {
      const own = changes.filter((change) => change.node === node);
      return describeChanges(run, life, own);
    }),
  ];

  const lines = groups
    .slice(0, MAX_LINES_PER_WRITE)
    .map(([text, same]) => `${run.names(same.toSorted(compareNumbers))}: ${text}`);
  const omitted = groups.slice(MAX_LINES_PER_WRITE).flatMap(([, same]) => same).length;
  if (omitted > 0) lines.push(`and ${formatCount(omitted, 'more node')}`);
  return lines;
}

/** What one node did with a write: "stored at once; dropped after 3 s". A long list loses its middle. */
function describeChanges(run: IndexedRun, life: WriteLife, changes: readonly CopyChange[]): string {
  if (changes.length === 0) return 'never had it';
  const isSoonApplied = ({ after, atUs }: CopyChange, next: CopyChange | undefined): boolean =>
    after === 'stored' &&
    next?.after !== undefined &&
    APPLIED.includes(next.after) &&
    next.atUs - atUs < SLOW_OPERATION_US;
  const notable = changes.filter((change, i) => !isSoonApplied(change, changes[i + 1]));

  const texts = notable.map((change) => describeChange(run, life, change));
  if (texts.length <= MAX_CHANGES) return texts.join('; ');
  const latest = texts.slice(-(MAX_CHANGES - 1));
  return [texts[0], '…', ...latest].join('; ');
}

/** Times count from the write's first copy. */
function describeChange(run: IndexedRun, life: WriteLife, change: CopyChange): string {
  const { before, after, atUs, row, isExact } = change;
  const removal = before === 'hinted' ? 'hint deleted' : 'dropped';
  const state = after === undefined ? removal : STATES[after];
  if (!isExact) return `${state} at an untraced time`;

  const us = atUs - (life.origin?.atUs ?? atUs);
  const isPrompt =
    us < SLOW_OPERATION_US &&
    (after === 'visible' || before === undefined || (before === 'stored' && after === 'superseded'));
  const when = `${state} ${isPrompt ? 'at once' : `after ${formatDuration(us)}`}`;

  const { trace } = run.index;
  if (trace.kind(row) === TRACE_FAULT) return `${when}, in ${referToCommand(trace.fault(row).command, run.context)}`;
  const route = after === 'visible' ? findRoute(run, change) : undefined;
  return route === undefined ? when : `${when}, by ${route.name}`;
}
