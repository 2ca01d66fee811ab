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
import type { CopyChange, WriteLife } from './facts/write-life.ts';
import type { IndexedRun } from './indexed-run.ts';
import { line, tree } from './text/format.ts';
import { referToCommand } from './text/format-clause.ts';
import { SLOW_OPERATION_US } from './types.ts';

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
  return facts.writes
    .filter((life) => sources.includes(life) || rivals.includes(life))
    .map((life) => {
      const { op, key, status } = life.write;
      const changes = life.changes.filter(({ row }) => row <= reading.row);
      // The replicas that served the read come first, so that they are never left out.
      const nodes = new Set([...reading.replicas, ...facts.replicasOf(key), ...changes.map(({ node }) => node)]);
      const groups = [
        ...groupBy([...nodes], (node) =>
          describeChanges(
            run,
            life,
            changes.filter((change) => change.node === node),
          ),
        ),
      ];
      const lines = groups
        .slice(0, MAX_LINES_PER_WRITE)
        .map(([text, same]) => `${run.names(same.toSorted(compareNumbers))}: ${text}`);
      const omitted = groups.slice(MAX_LINES_PER_WRITE).flatMap(([, same]) => same).length;
      if (omitted > 0) lines.push(`and ${formatCount(omitted, 'more node')}`);
      return tree(
        line(run.citeCommand(op), `: ${STATUSES[status]}, ${sources.includes(life) ? 'read' : 'not read'}`),
        lines.map((text) => tree(line(text))),
      );
    });
}

/** "stored at once; dropped after 3 s". Times count from the write's first copy. */
function describeChanges(run: IndexedRun, life: WriteLife, changes: readonly CopyChange[]): string {
  if (changes.length === 0) return 'never had it';
  const { trace } = run.index;
  const isPassing = ({ after, atUs }: CopyChange, next: CopyChange | undefined): boolean =>
    after === 'stored' && next?.after === 'visible' && next.atUs - atUs < SLOW_OPERATION_US;
  const texts = changes
    .filter((change, i) => !isPassing(change, changes[i + 1]))
    .map((change) => {
      const { before, after, atUs, row, isExact } = change;
      const removal = before === 'hinted' ? 'hint deleted' : 'dropped';
      const state = after === undefined ? removal : STATES[after];
      if (!isExact) return `${state} at an untraced time`;
      const us = atUs - (life.origin?.atUs ?? atUs);
      const isPrompt = us < SLOW_OPERATION_US && (after === 'visible' || before === undefined);
      const when = `${state} ${isPrompt ? 'at once' : `after ${formatDuration(us)}`}`;
      if (trace.kind(row) === TRACE_FAULT)
        return `${when}, in ${referToCommand(trace.fault(row).command, run.context)}`;
      const route = after === 'visible' ? findRoute(run, change) : undefined;
      return route === undefined ? when : `${when}, by ${route.name}`;
    });
  return (texts.length > MAX_CHANGES ? [texts[0], '…', ...texts.slice(1 - MAX_CHANGES)] : texts).join('; ');
}
