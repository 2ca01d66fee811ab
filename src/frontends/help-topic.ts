import { openSession } from '../commands/index.ts';
import { isProblem, Problem } from '../core/problem.ts';
import { runToCompletion } from '../core/run-to-completion.ts';
import { didYouMean } from '../core/suggest.ts';
import { assertDefined } from '../core/unreachable.ts';
import { quote } from '../lang/quoted-strings.ts';
import { runStatement } from '../session/run-statement.ts';
import { reportProblem } from './diagnostics.ts';
import { EXIT_CODE } from './exit-codes.ts';
import { renderOptionsFor } from './io/output.ts';
import { renderToString } from './run/reporter.ts';

/** Prints what `help TOPIC` prints at the prompt. Returns the exit code. */
export function printHelpTopic(topic: string, subcommands: readonly string[], ascii: boolean): number {
  const session = openSession();
  const parsed = session.parse(`help ${quote(topic)}`);
  const { problem, blocks } = isProblem(parsed)
    ? { problem: parsed, blocks: [] }
    : runToCompletion(runStatement(session, assertDefined(parsed[0], 'the line has a command')));
  if (problem !== undefined) {
    const subcommand = didYouMean(topic, subcommands);
    const remedy = subcommand === undefined ? problem.remedy : `did you mean help ${subcommand}?`;
    return reportProblem(new Problem(`${problem.what} (\`cap-tutor --help\` lists the subcommands)`, remedy));
  }
  process.stdout.write(renderToString(blocks, renderOptionsFor(process.stdout, ascii)));
  return EXIT_CODE.ok;
}
