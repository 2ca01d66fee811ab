import { visibleCommandsOf } from '../../book/command-lines.ts';
import { isSameCommand } from '../../book/exercises/hints.ts';
import { commandNamed } from '../../commands/index.ts';
import { renderGuidance } from '../../commands/prompt/interpret.ts';
import { isProblem } from '../../core/problem.ts';
import { parseLine } from '../../lang/parse.ts';
import type { Statement } from '../../lang/statement.ts';
import { formatCommandLine } from '../format/command-line.ts';
import { nextEnterAction } from '../state/navigation.ts';
import type { RunPart } from '../state/page-parts.ts';
import { currentInteractivePart, runStateOf, startPlayback, withRunState } from '../state/reader-state.ts';
import { type BookState, resetSandboxPanel } from './book-state.ts';
import { appendToLog } from './command-log.ts';

// A reader may type the commands of the example that is about to run, instead of pressing Enter. For an example with
// the lines `partition c` and `read x@c`:
//
// - `partition c` is the next command, so the page shows its recorded result. Nothing runs in the sandbox.
// - `read x@c` skips a line, and would give another result than the text describes. It is held back once, with advice.
// - Any other line runs in the sandbox. Once one has changed that cluster, the reader is experimenting, and later lines
//   run there too, unless they start a new cluster with `use`.

/** Replaces an alias, such as `disconnect` for `cut`. */
const withMainVerb = (statement: Statement): Statement => ({
  ...statement,
  verb: commandNamed(statement.verb)?.verb ?? statement.verb,
});

/** `isSameCommand` lets its first argument leave the client or node open, so it is asked in both directions. */
function isEquivalent(a: Statement, b: Statement | undefined): boolean {
  return (
    b !== undefined &&
    isSameCommand(withMainVerb(a), withMainVerb(b)) &&
    isSameCommand(withMainVerb(b), withMainVerb(a))
  );
}

/** The commands of a typed line. The page may show a `use` without its settings, so that spelling stands for the whole row. */
function commandsOf(line: string, { lines }: RunPart): readonly Statement[] {
  const rows = lines.map((row) => visibleCommandsOf([row]));
  const statements = rows.find((row) => formatCommandLine(row).source === line) ?? parseLine(line);
  return isProblem(statements) ? [] : statements;
}

/** The example that Enter would run next. In a presentation, a typed command never advances the script. */
function pendingExample({ reading, presentation }: BookState): RunPart | undefined {
  const part = currentInteractivePart(reading);
  if (
    presentation !== undefined ||
    part?.kind !== 'run' ||
    part.isTry === true ||
    runStateOf(reading, part).state !== 'new'
  )
    return undefined;
  return ['run', 'play'].includes(nextEnterAction(reading).action) ? part : undefined;
}

/**
 * Shows the example's next commands if the line has them. `isHandled` is false if the line is still
 * to run in the sandbox.
 */
export function typeAlong(state: BookState, line: string): { readonly state: BookState; readonly isHandled: boolean } {
  const { reading, panel } = state;
  const run = pendingExample(state);
  if (run === undefined) return { state, isHandled: false };

  // Where the typed commands occur among those that the example has yet to show, or -1.
  const { shownSteps } = runStateOf(reading, run);
  const remaining = visibleCommandsOf(run.lines).slice(shownSteps);
  const typed = commandsOf(line, run);
  const index = remaining.findIndex(
    (_, from) => typed.length > 0 && typed.every((command, i) => isEquivalent(command, remaining[from + i])),
  );

  // The line belongs to the reader's own experiment, unless it starts a new cluster.
  const isExperiment = panel.log.some(({ changedCluster }) => changedCluster) && typed[0]?.verb !== 'use';
  if (index === 0 && !isExperiment) {
    const isLast = typed.length === remaining.length;
    const next = isLast
      ? startPlayback(reading, run)
      : withRunState(reading, run, { shownSteps: shownSteps + typed.length });
    return { state: { ...state, reading: next, panel: resetSandboxPanel(panel) }, isHandled: true };
  }

  // The first command before the typed ones that has run neither in the example nor in the sandbox.
  const ownCommands = panel.log.flatMap(({ command = '', changedCluster }) =>
    changedCluster ? commandsOf(command, run) : [],
  );
  const skipped = remaining
    .slice(0, Math.max(0, index))
    .find((command) => !ownCommands.some((own) => isEquivalent(command, own)));
  if (skipped === undefined) return { state, isHandled: false };

  const isInsisting = panel.log.at(-1)?.command === line;
  if (isExperiment || isInsisting)
    return { state: { ...state, notice: "The example's earlier lines have not run here." }, isHandled: false };
  const blocks = renderGuidance([
    `The example's earlier lines have not run yet. The next is \`${skipped.text}\`.`,
    'Enter runs the whole example. To run your line without them, type it again.',
  ]);
  return { state: appendToLog(state, { command: line, blocks, isHelp: true }), isHandled: true };
}
