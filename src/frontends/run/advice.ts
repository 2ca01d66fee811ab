import { interpretLine } from '../../commands/prompt/interpret.ts';
import { isProblem, type Problem } from '../../core/problem.ts';
import { sanitizeForTerminal } from '../../core/text.ts';
import type { Statement } from '../../lang/statement.ts';
import { dryRun } from '../../session/run-statement.ts';
import type { SessionApi } from '../../session/types.ts';

/**
 * The command that a prompt would offer for a refused line, or an empty string. The advice depends on the cluster. In a
 * script that has not started, `earlier` holds the statements before the line, and those from the last `use` on are run
 * on a fork to get that cluster. There is no advice if that would take long.
 */
export function formatAdvice(
  line: string,
  problem: Problem,
  session: SessionApi,
  earlier: readonly Statement[],
): string {
  const lastUse = earlier.findLastIndex(({ verb }) => verb === 'use');
  const cluster = earlier.length === 0 ? session : dryRun(session, earlier.slice(Math.max(lastUse, 0)))?.fork;
  if (cluster === undefined) return '';
  const advice = interpretLine(line, problem, cluster);
  // A script cannot use the book's commands.
  if (advice === undefined || !('command' in advice) || isProblem(cluster.parse(advice.command))) return '';
  const isInRemedy = advice.note === undefined && problem.remedy?.endsWith(`: ${advice.command}`) === true;
  if (isInRemedy) return '';
  return `  ${sanitizeForTerminal(`${advice.note ?? ''} Try: ${advice.command}`.trimStart())}\n`;
}
