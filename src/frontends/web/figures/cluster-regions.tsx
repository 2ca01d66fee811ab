// biome-ignore-all lint/suspicious/noArrayIndexKey: the listed elements have no state
import type { ReactElement } from 'react';
import type { GraphLayout } from '../../../view/cluster/graph-layout.ts';
import type { StageModel } from '../../../view/cluster/stage-model.ts';
import { boxStyle } from './graph-drawing.ts';

const TIER_NAMES = ['control plane', 'workers'];

/** The background of the diagram: the sides of a partition, their dividers, and tier names. */
export function ClusterRegions({
  layout,
  model,
}: {
  readonly layout: GraphLayout;
  readonly model: StageModel;
}): ReactElement {
  const hasWorkers = model.nodes.some(({ group }) => group === 'worker');
  return (
    <div aria-hidden="true">
      {layout.regions.length > 1 &&
        layout.regions.map((region) => (
          <div
            key={region.side}
            className="cluster-region"
            data-majority={region.side === model.majoritySide}
            style={boxStyle(region)}
          >
            side {region.side + 1}
            {region.side === model.majoritySide && <b>majority</b>}
          </div>
        ))}
      {layout.dividers.map((divider, i) => (
        <div key={i} className="cluster-divider" data-vertical={divider.width === 0} style={boxStyle(divider)} />
      ))}
      {hasWorkers &&
        layout.tierTops.map((top, i) => (
          <div
            key={i}
            className="cluster-tier"
            style={{ top, left: Math.min(...[...layout.boxes.values()].map(({ x }) => x)) }}
          >
            {TIER_NAMES[i]}
          </div>
        ))}
    </div>
  );
}
