import type { Dot, VersionVector } from '../../../../protocols/version-vector.ts';
import { advanceVector, vectorCountOf } from '../../../../protocols/version-vector.ts';
import type { Variation } from '../drill.ts';
import { nodeName, range } from './nodes.ts';

/** A vector as one counter per node. */
export type Counters = readonly number[];

export const toVector = (counters: Counters): VersionVector =>
  counters.flatMap((count, server) => (count === 0 ? [] : [{ server, count, atUs: 0 }]));

export const toCounters = (vector: VersionVector, nodes: number): Counters =>
  range(nodes).map((node) => vectorCountOf(vector, node));

export const nextDot = (vector: VersionVector, server: number): Dot => ({
  server,
  count: vectorCountOf(vector, server) + 1,
  atUs: 0,
});

export const incrementEntry = (vector: VersionVector, server: number): VersionVector =>
  advanceVector(vector, nextDot(vector, server));

/** Writes a version vector as the book does, `[(a,2),(c,1)]`, with the nodes in the order given. */
export const formatEntries = (counters: Counters, order: readonly number[] = range(counters.length)): string =>
  `[${order.flatMap((node) => (counters[node] === 0 ? [] : [`(${nodeName(node)},${counters[node]})`])).join(',')}]`;

export const MAX_COUNTER = 6;

/** The vectors that differ in one counter. None of them is empty. */
export const changeOneCounter = (counters: Counters, name: string): readonly Variation<Counters>[] =>
  counters
    .flatMap((old, node) =>
      range(MAX_COUNTER + 1)
        .filter((count) => count !== old)
        .map(
          (count): Variation<Counters> => [
            counters.with(node, count),
            `${name}'s counter for ${nodeName(node)} is ${count} instead of ${old}`,
          ],
        ),
    )
    .filter(([changed]) => changed.some((count) => count > 0));
