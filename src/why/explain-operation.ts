import { NO_OP, type OpId } from '../core/ids.ts';
import { formatDuration } from '../core/units.ts';
import { unreachable } from '../core/unreachable.ts';
import { TRACE_FINISHED, TRACE_SENT } from '../sim/trace.ts';
import type { Line, TreeNode } from '../view/block.ts';
import { explainStaleRead, findPurgingCommand } from './causes/missed-write.ts';
import { explainFailure, explainSuccess, explainUnknownOutcome } from './causes/operation-outcomes.ts';
import { describeLoss } from './conclusion/write-fate.ts';
import { lifeOf } from './facts/run-facts.ts';
import { IndexedRun } from './indexed-run.ts';
import { summarizeEnding, summarizeOperation } from './operation-summary.ts';
import type { Clause } from './text/clause.ts';
import { describeOutcome, line, quoteCommand, styledSpan, tree } from './text/format.ts';
import { truncateTrees } from './text/truncate-tree.ts';
import { findOperationReasons, formatReasonGroup, groupRepeatedReasons } from './trace/protocol-decisions.ts';
import { TraceIndex } from './trace/trace-index.ts';
import type { Explanation, OperationToExplain } from './types.ts';

/**
 * Explains an operation's outcome, or why it is still pending, from the trace and the facts, without
 * knowledge of any protocol. Throws only if a system recorded a rule without a required fact, which
 * is a bug in that system.
 */
export function explainOperation(input: OperationToExplain): Explanation {
  const { run, wholeRun, finished } = createBuilders(input);
  const fullIndex = wholeRun.index;
  const causes = truncateTrees([...buildCauseTrees(run, input, finished), ...explainLaterEffects(input, fullIndex, finished)]);
  const roots =
    causes.length > 0
      ? causes
      : [
          tree(
            line(isUnsent(fullIndex, input) ? 'the client rejected the request without sending it' : 'the operation has had no effect yet'),
          ),
        ];
  const sentences = summarizeOperation(run, wholeRun, input);
  const purgedBy = input.missedWrite === undefined ? NO_OP : findPurgingCommand(run, input, input.missedWrite.op);
  return {
    sentences,
    blamed: run.blamed,
    ...(purgedBy === NO_OP ? {} : { purgedBy }),
    headline: headline(input),
    roots,
    gaps: input.gaps === true,
  };
}

/** The sentences with which a replay of the operation ends. */
export function concludeOperationReplay(input: OperationToExplain): readonly Clause[] {
  const { run, wholeRun } = createBuilders(input);
  return summarizeEnding(run, wholeRun, input);
}

function createBuilders(input: OperationToExplain): { run: IndexedRun; wholeRun: IndexedRun; finished: number } {
  const fullIndex = new TraceIndex(input.trace);
  const finished = fullIndex.lastRowOfKind(input.op, TRACE_FINISHED);
  // Events after the operation finished are irrelevant, unless its write was lost later.
  const index = finished === 0 || input.writeLost === true ? fullIndex : new TraceIndex(input.trace, finished);
  return { run: new IndexedRun(input, index), wholeRun: new IndexedRun(input, fullIndex), finished };
}

function explainLoss(run: IndexedRun, { facts, key }: OperationToExplain, write: OpId): readonly TreeNode[] {
  return describeLoss(run, write, lifeOf(facts, write, key), run.index.lastRow).map((reason) => tree(run.format(reason)));
}

function isUnsent(index: TraceIndex, { op, outcome }: OperationToExplain): boolean {
  return outcome?.status === 'fail' && !index.rowsOfOperation(op).some((row) => index.trace.kind[row] === TRACE_SENT);
}

function buildCauseTrees(run: IndexedRun, input: OperationToExplain, finished: number): readonly TreeNode[] {
  const status = input.outcome?.status;
  switch (status) {
    case undefined:
    case 'unknown':
      return explainUnknownOutcome(run, input, finished);
    case 'fail':
      return explainFailure(run, input, finished);
    case 'ok': {
      const { missedWrite } = input;
      if (missedWrite !== undefined) {
        const losses = missedWrite.isLost === true ? explainLoss(run, input, missedWrite.op) : [];
        return [...explainStaleRead(run, input, missedWrite, losses), ...explainSuccess(run, input, finished, 2)];
      }
      if (input.writeLost === true) {
        const lost = explainLoss(run, input, input.op);
        const head = line(
          'the write was acknowledged, but no node has it now',
          lost.length === 0 ? '; the trace does not show what removed it' : '',
        );
        return [tree(head, lost), ...explainSuccess(run, input, finished, 2)];
      }
      return explainSuccess(run, input, finished, 6);
    }
    default:
      return unreachable(status);
  }
}

/** Reports whether an operation with an unknown outcome later took effect or was discarded. */
function explainLaterEffects(input: OperationToExplain, fullIndex: TraceIndex, finished: number): readonly TreeNode[] {
  if (finished === 0 || input.outcome?.status !== 'unknown') return [];
  const run = new IndexedRun(input, fullIndex);
  const later = findOperationReasons(run, input.op, ['stored', 'answered', 'dropped', 'repaired']).filter((row) => row > finished);
  return groupRepeatedReasons(run, later)
    .slice(-2)
    .map((group) => tree(line(styledSpan('later, ', 'dim'), formatReasonGroup(run, group, input.callUs))));
}

function headline(input: OperationToExplain): Line {
  const { outcome, text } = input;
  if (outcome === undefined || input.returnUs === undefined) return line(quoteCommand(text), ' is ', styledSpan('pending', 'unknown'));
  const took = formatDuration(input.returnUs - input.callUs);
  const stale = input.missedWrite === undefined ? undefined : line(', but the result is ', styledSpan('stale', 'stale'));
  return line(describeOutcome(text, outcome.status), ` after ${took}`, outcome.error === undefined ? '' : `: ${outcome.error}`, stale);
}
