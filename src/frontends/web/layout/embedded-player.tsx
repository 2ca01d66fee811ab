import type { ReactElement } from 'react';
import { useBook } from '../book-context.ts';
import { ClusterView } from '../figures/cluster-figure.tsx';
import { LogEntry } from '../prompt/log-entry.tsx';

/** A link's replay and nothing else, for a frame in another page. It takes no commands. */
export function EmbeddedPlayer(): ReactElement {
  const { state } = useBook();
  const output = state.link?.log.at(-1);
  return (
    <main className="embedded-player" translate="no">
      {state.player !== undefined ? (
        <figure className="cluster-figure" aria-label="Cluster">
          <ClusterView state={state} snapshot={undefined} onCommand={() => undefined} />
        </figure>
      ) : output === undefined ? (
        <p role="status">Simulating…</p>
      ) : (
        <div className="card failure-message" role="alert">
          <strong>This link cannot be played.</strong>
          <LogEntry entry={output} isHeld={false} />
        </div>
      )}
    </main>
  );
}
