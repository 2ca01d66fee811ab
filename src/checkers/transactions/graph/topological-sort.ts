import type { CheckProgress } from '../../model.ts';
import type { DependencyGraph } from './dependency-graph.ts';

/** Sorts the nodes with Kahn's algorithm (1962). Undefined if the graph has a cycle. */
export function* topologicalSort({
  nodes,
  start,
  to,
}: DependencyGraph): Generator<CheckProgress, Int32Array | undefined> {
  const inDegree = new Int32Array(nodes);
  for (let e = 0; e < to.length; e++) {
    if ((e & 0xffff) === 0) yield { done: 0, of: nodes };
    inDegree[to[e]] = inDegree[to[e]] + 1;
  }
  const order = new Int32Array(nodes);
  let size = 0;
  for (let v = 0; v < nodes; v++) {
    if ((v & 0xffff) === 0) yield { done: 0, of: nodes };
    if (inDegree[v] === 0) order[size++] = v;
  }
  for (let i = 0; i < size; i++) {
    if ((i & 0x3fff) === 0) yield { done: i, of: nodes };
    const v = order[i];
    const end = start[v + 1];
    for (let e = start[v]; e < end; e++) {
      const w = to[e];
      const left = inDegree[w] - 1;
      inDegree[w] = left;
      if (left === 0) order[size++] = w;
    }
  }
  return size === nodes ? order : undefined;
}
