import { NO_OP } from '../core/ids.ts';
import { formatDuration } from '../core/units.ts';
import { unreachable } from '../core/unreachable.ts';
import { TRACE_FINISHED, TRACE_SENT } from '../sim/trace.ts';
import type { Line, TreeNode } from '../view/block.ts';
import { explainFailure, explainSuccess, explainUnknownOutcome } from './causes/operation-outcomes.ts';
import { explainClockFaults, explainLostWrite, explainStaleRead, findPurgingCommand } from './causes/stale-and-lost-writes.ts';
import { ExplanationBuilder } from './explanation-builder.ts';
import { summarizeOperation } from './operation-summary.ts';
import { describeOutcome, line, quoteCommand, styledSpan, tree } from './text/format.ts';
import { truncateTrees } from './text/truncate-tree.ts';
import { findOperationReasons, formatReasonGroup, groupRepeatedReasons } from './trace/protocol-decisions.ts';
import { TraceIndex } from './trace/trace-index.ts';
import type { Explanation, OperationToExplain } from './types.ts';

/**
 * Explains an operation's outcome, or why it is still pending, from the trace alone and without
 * knowledge of any protocol. Throws only if a system recorded a rule without a required fact, which
 * is a bug in that system.
 */
export function explainOperation(input: OperationToExplain): Explanation {
  const fullIndex = new TraceIndex(input.trace);
  const finished = fullIndex.lastRowOfKind(input.op, TRACE_FINISHED);
  // Events after the operation finished are irrelevant, unless its write was lost later.
  const index = finished === 0 || input.writeLost === true ? fullIndex : new TraceIndex(input.trace, finished);
  const builder = new ExplanationBuilder(input, index);
  const causes = truncateTrees([...buildCauseTrees(builder, input, finished), ...explainLaterEffects(input, fullIndex, finished)]);
  const roots =
    causes.length > 0
      ? causes
      : [
          tree(
            line(isUnsent(fullIndex, input) ? 'the client rejected the request without sending it' : 'the operation has had no effect yet'),
          ),
        ];
  const fullBuilder = new ExplanationBuilder(input, fullIndex);
  const summary = summarizeOperation(builder, fullBuilder, input, finished, roots);
  const purgedBy = input.missedWrite === undefined ? NO_OP : findPurgingCommand(builder, input, input.missedWrite.op);
  return {
    summary,
    blamed: builder.blamed,
    ...(purgedBy === NO_OP ? {} : { purgedBy }),
    headline: headline(input),
    roots,
    gaps: input.gaps === true,
  };
}

function isUnsent(index: TraceIndex, { op, outcome }: OperationToExplain): boolean {
  return outcome?.status === 'fail' && !index.rowsOfOperation(op).some((row) => index.trace.kind[row] === TRACE_SENT);
}

function buildCauseTrees(builder: ExplanationBuilder, input: OperationToExplain, finished: number): readonly TreeNode[] {
  const status = input.outcome?.status;
  switch (status) {
    case undefined:
    case 'unknown':
      return explainUnknownOutcome(builder, input, finished);
    case 'fail':
      return explainFailure(builder, input, finished);
    case 'ok': {
      if (input.missedWrite !== undefined)
        return [...explainStaleRead(builder, input, input.missedWrite), ...explainSuccess(builder, input, finished, 2)];
      if (input.writeLost === true) {
        const lost = explainLostWrite(builder, input.op, input.key);
        const head = line(
          'the write was acknowledged, but no node has it now',
          lost.length === 0 ? '; the trace does not show what removed it' : '',
        );
        return [tree(head, [...lost, ...explainClockFaults(builder)]), ...explainSuccess(builder, input, finished, 2)];
      }
      return explainSuccess(builder, input, finished, 6);
    }
    default:
      return unreachable(status);
  }
}

/** Reports whether an operation with an unknown outcome later took effect or was discarded. */
function explainLaterEffects(input: OperationToExplain, fullIndex: TraceIndex, finished: number): readonly TreeNode[] {
  if (finished === 0 || input.outcome?.status !== 'unknown') return [];
  const builder = new ExplanationBuilder(input, fullIndex);
  const later = findOperationReasons(builder, input.op, ['stored', 'answered', 'dropped', 'repaired']).filter((row) => row > finished);
  return groupRepeatedReasons(builder, later)
    .slice(-2)
    .map((group) => tree(line(styledSpan('later, ', 'dim'), formatReasonGroup(builder, group, input.callUs))));
}

function headline(input: OperationToExplain): Line {
  const { outcome, text } = input;
  if (outcome === undefined || input.returnUs === undefined) return line(quoteCommand(text), ' is ', styledSpan('pending', 'unknown'));
  const took = formatDuration(input.returnUs - input.callUs);
  const stale = input.missedWrite === undefined ? undefined : line(', but the result is ', styledSpan('stale', 'stale'));
  return line(describeOutcome(text, outcome.status), ` after ${took}`, outcome.error === undefined ? '' : `: ${outcome.error}`, stale);
}
