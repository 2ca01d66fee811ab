// biome-ignore-all lint/suspicious/noArrayIndexKey: the listed elements have no state
import type { ReactElement } from 'react';
import { buildBookClusterModel } from '../../../reader/format/cluster-model.ts';
import {
  clusterLabel,
  diagramOptions,
  headerSnapshot,
  headerVerdictLine,
  headerWriteStatusLines,
  hiddenClusterNote,
} from '../../../reader/wording/header.ts';
import { describeNetwork } from '../../../view/cluster/stage-caption.ts';
import { useBook } from '../book-context.ts';
import { StyledLine } from '../output/styled-line.tsx';
import { ClusterGraph } from './cluster-graph.tsx';
import { RecentHistory } from './recent-history.tsx';
import '../styles/cluster.css';

/** The live cluster with its faults and verdicts, or a placeholder until a cluster exists. */
export function ClusterFigure(): ReactElement {
  const { state, dispatch } = useBook();
  const { snapshot } = headerSnapshot(state);
  if (snapshot === undefined)
    return (
      <p className="cluster-placeholder">
        {hiddenClusterNote(state) ?? 'The cluster appears here when you run an example or type a command.'}
      </p>
    );
  const model = buildBookClusterModel(snapshot.overview, diagramOptions(state, snapshot));
  const cuts = describeNetwork(model).map(({ text }) => text);
  const faults = [...cuts, ...model.faults];
  const verdicts = [...headerWriteStatusLines(state), headerVerdictLine(state)].filter((line) => line.length > 0);
  const run = (line: string): void => dispatch({ type: 'run-command', line });
  return (
    <figure className="cluster-figure" aria-label="Cluster">
      <div className="cluster-title">
        <span>
          <StyledLine line={clusterLabel(state, snapshot)} />
        </span>
        {cuts.length > 0 && (
          <button type="button" className="button" onClick={() => run('heal')}>
            Heal network
          </button>
        )}
      </div>
      <ClusterGraph model={model} onCommand={run} />
      {faults.length > 0 && <p className="cluster-faults">{faults.join(' · ')}</p>}
      {verdicts.map((line, i) => (
        <p key={i} className="cluster-verdict">
          <StyledLine line={line} />
        </p>
      ))}
      <RecentHistory snapshot={snapshot} />
    </figure>
  );
}
