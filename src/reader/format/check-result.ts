import type { Block, Line } from '../../view/block.ts';
import { figureBlock } from '../../view/diagram/figure.ts';
import { formatRoundedTime } from '../../view/rounded-time.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import type { ClusterSnapshot } from '../playback/record-run.ts';
import { buildHistoryTimeline, renderHistoryDiagram } from './history-diagram.ts';

/**
 * Summarises a scripted `check` in one line per model. A typed `check` prints the full output
 * instead.
 */
export function summarizeCheck({ models = {}, stalenessUs }: ResultRecord): readonly Line[] {
  return Object.entries(models).map(([name, { valid }]): Line => {
    if (valid === 'unknown') return [{ text: `? ${name}: undecided`, style: 'unknown' }];
    return [
      valid ? { text: '✓ ', style: 'ok' } : { text: '✗ ', style: 'lost' },
      describeVerdict(name, valid, stalenessUs),
    ];
  });
}

function describeVerdict(model: string, valid: boolean, stalenessUs: number | undefined): string {
  if (model === 'linearizable') return valid ? 'linearizable' : 'not linearizable';
  if (model !== 't-staleness' || stalenessUs === undefined) return `${model} ${valid ? 'holds' : 'is violated'}`;
  return stalenessUs === 0 ? 'no stale reads' : `stale by at most ${formatRoundedTime(stalenessUs)}`;
}

/** Draws the operations that demonstrate the first violated model. */
export function renderCounterexample({ models = {} }: ResultRecord, snapshot: ClusterSnapshot): readonly Block[] {
  const { witness = [] } = Object.values(models).find(({ valid }) => valid === false) ?? {};
  const rows = snapshot.rows.filter(({ n }) => witness.includes(n));
  if (rows.length === 0) return [];
  const shown = { ...snapshot, rows, faults: [] };
  return [
    figureBlock({ kind: 'timeline', data: buildHistoryTimeline(shown) }, (width) =>
      renderHistoryDiagram(shown, rows.length, width),
    ),
  ];
}
