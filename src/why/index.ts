export { lossDetectorFor } from './causes/stale-and-lost-writes.ts';
export { buildSequenceDiagram } from './diagrams/sequence.ts';
export { buildSpaceTimeDiagram } from './diagrams/space-time.ts';
export { explainCommand } from './explain-command.ts';
export { explainOperation } from './explain-operation.ts';
export type { BlamedFault } from './explanation-builder.ts';
export type { Claim } from './text/claim.ts';
export {
  type Clause,
  type ClauseFacts,
  clause,
  condenseClauses,
  individualNodesIn,
  isSameClause,
  mergeClauses,
  nodesIn,
} from './text/clause.ts';
export { describeSimulationStep } from './text/event-descriptions.ts';
export { fillTemplate, formatExplanationRule } from './text/explanation-templates.ts';
export { formatNameList } from './text/format.ts';
export { formatClauseAsText, formatParagraph, type Naming } from './text/format-clause.ts';
export { placeholdersOf } from './text/template.ts';
export { TraceIndex } from './trace/trace-index.ts';
export type {
  ActiveFault,
  Counterfactual,
  DefaultInEffect,
  DiskRecovery,
  Explanation,
  Factor,
  LostUpdate,
  MissedWrite,
  OperationToExplain,
  ReplayFindings,
  ReplicaValue,
  SaferSetting,
  SourceWrite,
  TraceContext,
} from './types.ts';
export { SLOW_OPERATION_US } from './types.ts';
