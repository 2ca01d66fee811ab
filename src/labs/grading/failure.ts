import type { Lab } from '../../book/labs.ts';
import { openSession } from '../../commands/index.ts';
import { isProblem } from '../../core/problem.ts';
import { runToCompletion } from '../../core/run-to-completion.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { operationHistoryOf } from '../../session/history-operations.ts';
import { runStatement } from '../../session/run-statement.ts';
import { formatUseCommand } from '../../session/script.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import { collectEvidence, type Evidence } from './evidence.ts';
import type { LabRun } from './lab-run.ts';
import { type LongerWait, tryLongerWait } from './late-convergence.ts';
import { displayRead } from './requirements.ts';

/** The field names are those of `lab --json`. */
export interface ScriptCommand {
  readonly command: string;
  readonly result?: string;
  readonly stale?: true;
  /** Set on a fault or a repair. */
  readonly fault?: true;
}

/** A failed requirement, as plain data. The field names are those of `lab --json`. */
export interface LabFailure {
  readonly check: string;
  readonly reason: string;
  /** The commands that reproduce it, from `use`, with the results of operations. Empty if the file did not start. */
  readonly script: readonly ScriptCommand[];
  /** The number of the command whose result shows it. */
  readonly op?: number;
  /** What `why` says about that command. */
  readonly explanation?: string;
  /** Absent if the code did not start, ran away, or was too busy to trace. */
  readonly evidence?: Evidence;
  readonly longerWait?: LongerWait;
}

export function describeFailure(run: LabRun): LabFailure {
  const { lab, statements, trial, violation, isRunaway } = run;
  const { check, reason, op, named = op === undefined ? [] : [op] } = assertDefined(violation, 'the run failed');
  const commands = [formatUseCommand(trial.setup), ...trial.lines];
  const casCalls = operationHistoryOf(trial.state).flatMap(({ id, effect }) => (effect === 'cas' ? [id] : []));
  const script = commands.map((command, i): ScriptCommand => {
    const statement = statements.parse(command);
    if (!isProblem(statement) && statement.command.group === 'faults') return { command, fault: true };
    const result = trial.state.results.get(i + 1);
    if (result !== undefined)
      return {
        command,
        result: result.error === reason ? 'the code stopped' : describeResult(lab, result, casCalls.includes(i + 1)),
        ...(result.stale === true ? { stale: true as const } : {}),
      };
    return trial.state.open.has(i + 1) ? { command, result: 'no reply yet' } : { command };
  });
  const explanation = op === undefined ? undefined : explain(commands, op);
  const evidence = isRunaway ? undefined : collectEvidence(trial, op, named);
  const longerWait = tryLongerWait(run);
  return {
    check,
    reason,
    script,
    ...(op === undefined ? {} : { op }),
    ...(explanation === undefined ? {} : { explanation }),
    ...(evidence === undefined ? {} : { evidence }),
    ...(longerWait === undefined ? {} : { longerWait }),
  };
}

function describeResult(lab: Lab, { outcome, kind, value, compared, error }: ResultRecord, isCas: boolean): string {
  if (outcome === 'ok' && kind === 'read') return displayRead(lab, value ?? null);
  if (outcome === 'ok') return isCas ? 'true' : 'ok';
  return compared === true ? 'false' : `${outcome === 'fail' ? 'failed' : 'unknown'}: ${error}`;
}

function explain(commands: readonly string[], op: number): string | undefined {
  const session = openSession();
  const replies = [...commands, `why ${op}`].flatMap((line) => {
    const statements = session.parse(line);
    return isProblem(statements)
      ? []
      : statements.map((statement) => runToCompletion(runStatement(session, statement)));
  });
  return replies.at(-1)?.rows.at(-1)?.explanation?.summary;
}
