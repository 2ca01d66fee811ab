import type { CheckProgress } from '../../model.ts';
import type { DependencyGraph } from './dependency-graph.ts';

/** The predecessors of each node, in compressed sparse row form. */
export interface ReversedGraph {
  readonly start: Int32Array;
  readonly from: Int32Array;
}

export function* reverseGraph({ nodes, start, to }: DependencyGraph): Generator<CheckProgress, ReversedGraph> {
  const offsets = new Int32Array(nodes + 1);
  for (let e = 0; e < to.length; e++) {
    if ((e & 0xffff) === 0) yield { done: 0, of: nodes };
    const next = to[e] + 1;
    offsets[next]++;
  }
  for (let v = 0; v < nodes; v++) {
    if ((v & 0xffff) === 0) yield { done: 0, of: nodes };
    offsets[v + 1] += offsets[v];
  }
  const at = offsets.slice(0, nodes);
  const from = new Int32Array(to.length);
  for (let v = 0; v < nodes; v++) {
    if ((v & 0x7fff) === 0) yield { done: v, of: nodes };
    for (let e = start[v]; e < start[v + 1]; e++) {
      const w = to[e];
      const position = at[w];
      at[w] = position + 1;
      from[position] = v;
    }
  }
  return { start: offsets, from };
}
