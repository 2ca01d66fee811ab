import { setupOf } from '../../../book/command-lines.ts';
import { hintsOf } from '../../../book/exercises/hints.ts';
import { parseCommandLine } from '../../../book/parse/fields.ts';
import { runLines } from '../../../book/run/statements.ts';
import type { CommandLine, Prediction, RunBlock } from '../../../book/types.ts';
import { isProblem } from '../../../core/problem.ts';
import { runToCompletion } from '../../../core/run-to-completion.ts';
import type { Statement } from '../../../lang/statement.ts';
import { originalTextOf } from '../../../lang/statement.ts';
import { recordRun } from '../../../reader/playback/record-run.ts';
import { renumberCommandReference } from '../../../session/renumber.ts';
import type { SessionApi } from '../../../session/types.ts';
import { drawWholePlay } from '../../../view/play/lane-diagram.ts';
import { render } from '../../../view/render.ts';
import { type PrintedExercise, printAnswer } from './exercises.ts';
import { fence, numberedList, prose } from './syntax.ts';
import { exerciseTranscript, verifiedTranscript } from './transcripts.ts';

/**
 * Prints the examples that share a cluster. A prediction's `expect` statements would give its
 * answer away, so they are left out, and later references to command numbers are adjusted: if command 3
 * is an omitted `expect`, the lesson's `why 4` is printed as `why 3`.
 *
 * Printing an example runs it. So call exactly one of `transcript`, `prediction`, `withheld` and `task` for
 * each, in the lesson's order. `cap-tutor verify` replays a handout's `cap` fences, and skips `text` fences.
 */
export class ExamplePrinter {
  /** Runs what is printed, as `verify` will. */
  private readonly session: SessionApi;
  /** Runs the lesson's own lines, to which choices refer. It exists once the two differ. */
  private original: SessionApi | undefined;
  /** The lesson's numbers of the commands that were left out. */
  private readonly omitted: number[] = [];
  /** False after a task. `verify` does not run its solution, so it cannot check what follows. */
  private isVerified = true;
  /** The terms that limit the details in a diagram. Undefined if there is no limit. */
  private readonly explainedTerms: ReadonlySet<string> | undefined;

  constructor(session: SessionApi, explainedTerms: ReadonlySet<string> | undefined) {
    this.session = session;
    this.explainedTerms = explainedTerms;
  }

  /** A printer whose commands leave this one's cluster as it is. */
  fork(): ExamplePrinter {
    const copy = new ExamplePrinter(this.session.fork(), this.explainedTerms);
    copy.original = this.original?.fork();
    copy.omitted.push(...this.omitted);
    copy.isVerified = this.isVerified;
    return copy;
  }

  /** The diagram and captions of a `cap play` block. Call it before the block is printed. */
  steps({ lines, play }: RunBlock): string {
    if (play === undefined) return '';
    const session = (this.original ?? this.session).fork();
    const steps = runToCompletion(recordRun(session, { kind: 'run', setup: [], lines, play, standalone: false })).play;
    if (steps === undefined) return '';
    return fence(
      'text',
      render([{ kind: 'drawing', draw: (width) => drawWholePlay(steps, width, this.explainedTerms) }], {
        width: 80,
        colour: false,
        ascii: false,
      }),
    );
  }

  transcript(lines: readonly CommandLine[]): string {
    if (this.original !== undefined) runToCompletion(runLines(this.original, lines));
    return this.print(this.renumber(lines), false);
  }

  /**
   * Results are shown as far as on screen. The remaining commands go in a `cap` fence, which
   * `verify` runs without recording output, and their transcript goes in the answer.
   */
  prediction(lines: readonly CommandLine[], prediction: Prediction): PrintedExercise {
    this.original ??= this.session.fork();
    const { steps, firstHiddenStep, correctChoices } = runToCompletion(
      recordRun(this.original.fork(), { kind: 'run', setup: [], lines, prediction, standalone: false }),
    );
    // The first line whose result would reveal the answer.
    const questionLine = steps[firstHiddenStep]?.line ?? 0;
    const correct = prediction.choices[correctChoices[0] ?? -1];
    this.omitExpectations(lines);
    const shown = this.print(this.renumber(withoutExpectations(lines.slice(0, questionLine))), true);
    const hidden = this.renumber(withoutExpectations(lines.slice(questionLine)));
    return {
      question: [
        shown,
        ...(hidden.length === 0 ? [] : [...(shown === '' ? [] : ['Then:']), this.list(hidden)]),
        prose(prediction.ask),
        numberedList(prediction.choices.map(({ text }) => text)),
      ],
      blank: printBlank('Your answer'),
      reminder: prose(prediction.ask),
      answer: [
        ...hintsOf(prediction).map((hint) => prose(`*Hint:* ${hint}`)),
        exerciseTranscript(this.session, hidden),
        printAnswer(correct?.text ?? 'none of the choices'),
        prose(correct?.feedback ?? ''),
      ],
    };
  }

  /** An example whose results go in an answer. Later examples need its `commands` to have run. */
  withheld(lines: readonly CommandLine[]): { readonly commands: string; readonly transcript: string } {
    this.omitExpectations(lines);
    const hidden = this.renumber(withoutExpectations(lines));
    return {
      commands: hidden.length === 0 ? '' : this.list(hidden),
      transcript: exerciseTranscript(this.session, hidden),
    };
  }

  /** A `cap try` block's setup stays in the text, and its solution goes in the answer. */
  task(lines: readonly CommandLine[]): PrintedExercise {
    const setup = setupOf(lines);
    const question = [this.transcript(setup)];
    this.isVerified = false;
    return {
      question,
      blank: printBlank('Your commands'),
      answer: [this.withheld(lines.slice(setup.length)).transcript],
    };
  }

  private print(lines: readonly CommandLine[], isQuestion: boolean): string {
    return (this.isVerified ? verifiedTranscript : exerciseTranscript)(this.session, lines, isQuestion);
  }

  private list(lines: readonly CommandLine[]): string {
    const sources = lines.map(({ source }) => source);
    return fence(this.isVerified ? 'cap' : 'text', sources);
  }

  /** Runs the lesson's own lines in `original`, and notes the numbers of their `expect` statements. */
  private omitExpectations(lines: readonly CommandLine[]): void {
    this.original ??= this.session.fork();
    let n = this.original.commands;
    for (const { verb } of lines.flatMap(({ statements }) => statements)) {
      n++;
      if (verb === 'expect') this.omitted.push(n);
    }
    runToCompletion(runLines(this.original, lines));
  }

  private renumber(lines: readonly CommandLine[]): readonly CommandLine[] {
    const numberOf = (n: number): number => n - this.omitted.filter((omitted) => omitted < n).length;
    return lines.map((line) => {
      const statements = line.statements.map((statement) => renumberCommandReference(statement, numberOf));
      return statements.every((statement, i) => statement === line.statements[i])
        ? line
        : withStatements(line, statements);
    });
  }
}

const printBlank = (label: string): string => `${label}: ${'\\_'.repeat(6)}\n\n---`;

/** Comments are dropped too, because they may name the result. */
const withoutExpectations = (lines: readonly CommandLine[]): readonly CommandLine[] =>
  lines.flatMap((line) => {
    const commands = line.statements.filter(({ verb }) => verb !== 'expect');
    return commands.length === 0 ? [] : [withStatements(line, commands)];
  });

/** Rewrites a line to hold these statements. A background statement's `&` also separates it from the next. */
function withStatements(line: CommandLine, statements: readonly Statement[]): CommandLine {
  const separatorAfter = ({ background }: Statement, i: number): string => {
    if (background) return ' &';
    return i < statements.length - 1 ? ';' : '';
  };
  const source = statements.map((statement, i) => originalTextOf(statement) + separatorAfter(statement, i)).join(' ');
  const parsed = parseCommandLine(source, line.line, line.column);
  if (isProblem(parsed)) throw new Error(`invariant violated: a line's statements can be read again: ${parsed.what}`);
  return parsed;
}
