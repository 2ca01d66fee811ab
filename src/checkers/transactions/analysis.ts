import type { CheckProgress, TypedHistory } from '../model.ts';
import type { AnomalyCollector } from './anomalies.ts';
import { EdgeList } from './graph/dependency-graph.ts';
import { addRealTimeEdges } from './graph/real-time-edges.ts';
import { checkListAnomalies } from './lists/anomalies.ts';
import { addListEdges } from './lists/edges.ts';
import { inferListVersions, type ListVersions } from './lists/versions.ts';
import { addRegisterEdges, indexRegisterVersions, type RegisterVersions } from './registers/edges.ts';
import { type RegisterReadsFrom, resolveRegisterReads } from './registers/reads-from.ts';
import { addRegisterTimeEdges, computeVersionSpans, type VersionSpans } from './registers/real-time-version-order.ts';
import { checkKeysWithRepeatedValues } from './repeated-values.ts';
import { indexTransactions, type TransactionHistory } from './transaction-history.ts';
import { indexWriters, type WriterIndex } from './writer-index.ts';

/** The indexes over a transactional history from which its dependency graph is built. */
export interface TransactionAnalysis {
  readonly history: TransactionHistory;
  readonly writers: WriterIndex;
  /** For each key, 1 if it holds a list and 0 if it is a register. */
  readonly isList: Uint8Array;
  readonly lists: ListVersions;
  readonly registers: RegisterReadsFrom;
  readonly versions: RegisterVersions;
  readonly spans: VersionSpans;
  /**
   * True if a value was written twice to some key, which makes that key's reads-from relation
   * ambiguous.
   */
  readonly hasRepeatedValues: boolean;
}

/** Indexes a history and reports the anomalies that need no cycle detection. */
export function* analyzeTransactions(
  { columns, types }: TypedHistory,
  anomalies: AnomalyCollector,
): Generator<CheckProgress, TransactionAnalysis> {
  const history = yield* indexTransactions(columns);
  const writers = yield* indexWriters(history);
  const isList = Uint8Array.from(columns.keys, (_, key) => (types[key]?.name === 'list-append' ? 1 : 0));
  const { distinct } = writers;

  // A read identifies its write only if the key's written values are distinct, so there are three kinds of key:
  // lists with distinct elements, registers with distinct values, and the rest.
  const isDistinctList = distinct.map((isDistinct, key) => (isList[key] === 1 ? isDistinct : 0));
  const lists = yield* inferListVersions(history, isDistinctList, writers);
  yield* checkListAnomalies(history, lists, writers, anomalies);

  const isDistinctRegister = distinct.map((isDistinct, key) => (isList[key] === 0 ? isDistinct : 0));
  const registers = yield* resolveRegisterReads(history, isDistinctRegister, writers, anomalies);

  yield* checkKeysWithRepeatedValues(history, isList, distinct, writers, anomalies);

  const versions = yield* indexRegisterVersions(history, registers, writers);
  const spans = yield* computeVersionSpans(history, registers.includesKey, versions);
  return { history, writers, isList, lists, registers, versions, spans, hasRepeatedValues: distinct.includes(0) };
}

/** Collects the dependencies that follow directly from the history. */
export function* collectDependencyEdges(
  analysis: TransactionAnalysis,
  realTime: boolean,
): Generator<CheckProgress, EdgeList> {
  const { history, lists, writers, registers, versions } = analysis;
  const edges = new EdgeList(history.count);
  yield* addListEdges(history, lists, writers, edges);
  yield* addRegisterEdges(history, registers, versions, edges);
  if (realTime) yield* addTimeDerivedEdges(analysis, edges);
  return edges;
}

/** Adds real-time order and the register version orders that it implies. */
export function* addTimeDerivedEdges(
  { history, registers, versions, spans }: TransactionAnalysis,
  edges: EdgeList,
): Generator<CheckProgress, void> {
  yield* addRealTimeEdges(history, edges);
  yield* addRegisterTimeEdges(history, registers, versions, spans, edges);
}
