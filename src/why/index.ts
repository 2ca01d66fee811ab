export { buildSequenceDiagram } from './diagrams/sequence.ts';
export { buildSpaceTimeDiagram } from './diagrams/space-time.ts';
export { concludeCommandReplay, explainCommand } from './explain-command.ts';
export { concludeOperationReplay, explainOperation } from './explain-operation.ts';
export { FactRecorder } from './facts/fact-recorder.ts';
export { lifeOf, type RunFacts, type ShownValue, type Snapshot } from './facts/run-facts.ts';
export type { Claim } from './text/claim.ts';
export {
  type Clause,
  type ClauseFacts,
  clause,
  commandsCitedBy,
  condenseClauses,
  individualNodesIn,
  isSameClause,
  mergeClauses,
  nodesIn,
  withNestedClauses,
} from './text/clause.ts';
export { describeSimulationStep } from './text/event-descriptions.ts';
export { formatNameList } from './text/format.ts';
export { formatClauseAsText, formatParagraph, type Naming } from './text/format-clause.ts';
export { placeholdersOf } from './text/template.ts';
export { TraceIndex } from './trace/trace-index.ts';
export type {
  BlamedFault,
  CommandToExplain,
  Counterfactual,
  DefaultInEffect,
  DiskRecovery,
  Explanation,
  Factor,
  LostUpdate,
  MissedWrite,
  OperationToExplain,
  ReplayFindings,
  RunToExplain,
  SaferSetting,
  Setting,
  SourceWrite,
  TraceContext,
} from './types.ts';
export { SLOW_OPERATION_US } from './types.ts';
