import { type Lab, labProgress, listLabs, recordLabProgress } from '../../book/labs.ts';
import { EMPTY_PROGRESS, type ExerciseProgress } from '../../book/progress.ts';
import { isProblem, type Problem } from '../../core/problem.ts';
import type { LabFailure } from '../../labs/grading/failure.ts';
import type { Grade } from '../../labs/grading/grade.ts';
import { LEARNER_SYSTEM } from '../../systems/index.ts';
import { type Block, textBlock } from '../../view/block.ts';
import { render } from '../../view/render.ts';
import { formatErrorMessage, reportProblem } from '../diagnostics.ts';
import { renderOptionsFor } from '../io/output.ts';
import { BUILT_IN_FILE, loadProgress, saveProgress } from '../io/progress-file.ts';
import type { ReplOptions } from '../repl/repl.ts';
import { describeGrade, describeHint, GAP, type ReportLimits, withCode } from './describe-lab.ts';
import { type GradeControl, gradeInWorkers } from './grade-in-workers.ts';
import { type Code, loadCode, readCode } from './load-code.ts';

export interface WorkbenchOptions {
  readonly lab: Lab;
  readonly path: string;
  readonly seed: number;
  readonly ascii: boolean;
  readonly runRepl: (options: ReplOptions) => Promise<number>;
}

export interface GradedCode {
  readonly code: Code;
  readonly grade: Grade;
}

/** What a learner can do with one lab and one file, by an option or by a key in `--watch`. */
export class Workbench {
  readonly options: WorkbenchOptions;
  private hintsTaken = 0;

  constructor(options: WorkbenchOptions) {
    this.options = options;
  }

  print(...blocks: readonly Block[]): void {
    process.stdout.write(`${this.render(blocks).join('\n')}\n`);
  }

  render(blocks: readonly Block[]): readonly string[] {
    return render(blocks, renderOptionsFor(process.stdout, this.options.ascii));
  }

  /** Grades the file as it is now, and stores a pass. Resolves to undefined if it is aborted. */
  async grade(control?: GradeControl, lastFailure?: LabFailure): Promise<GradedCode | Problem | undefined> {
    const { lab, path, seed } = this.options;
    const code = readCode(path);
    if (isProblem(code)) return code;
    const grade = await gradeInWorkers({ lab, code, seed, lastFailure }, control);
    if (grade === undefined || isProblem(grade)) return grade;
    if (grade.passed) this.record({ state: 'solved' });
    return { code, grade };
  }

  describeGrade(grade: Grade, limits?: ReportLimits): readonly Block[] {
    const { lab } = this.options;
    const next = listLabs()[listLabs().indexOf(lab) + 1];
    const onward =
      grade.passed && next !== undefined
        ? [GAP, textBlock(withCode(`Next: \`cap-tutor lab ${next.name} --watch\``))]
        : [];
    return [...describeGrade(lab, grade, limits), ...onward];
  }

  /** Prints the hints so far, and one more. */
  printHints(): void {
    const { lab } = this.options;
    const count = Math.min(lab.hints.length, labProgress(loadProgress(false).progress, lab).hints + 1);
    this.record({ hints: count });
    this.print(...lab.hints.slice(0, count).map((_, i) => describeHint(lab, i)));
  }

  /** The hint after the one that this method gave last. After the last hint, it starts again. */
  takeHint(): Block {
    const { lab } = this.options;
    const index = this.hintsTaken++ % lab.hints.length;
    this.record({ hints: index + 1 });
    return describeHint(lab, index);
  }

  printSolution(): void {
    this.record({ sawSolution: true });
    process.stdout.write(this.options.lab.solution);
  }

  /** Runs the failure's script at the prompt, and returns the prompt's exit code. */
  async openFailure(code: Code, { script, op }: LabFailure): Promise<number> {
    const problem = loadCode(code);
    if (problem !== undefined) return reportProblem(problem);
    const commands =
      op === undefined ? '`play`, `show`, `log` and `undo`' : `\`why ${op}\`, \`play ${op}\`, \`log\` and \`undo\``;
    const opening = {
      lines: script.map(({ command }) => command),
      advice: [GAP, textBlock(withCode(`Try ${commands}. Ctrl-D leaves the prompt.`))],
    };
    return this.options.runRepl({ ascii: this.options.ascii, session: { system: LEARNER_SYSTEM }, opening });
  }

  private record(news: Partial<ExerciseProgress>): void {
    const saved = saveProgress(recordLabProgress(EMPTY_PROGRESS, this.options.lab, news), BUILT_IN_FILE);
    if (isProblem(saved)) process.stderr.write(formatErrorMessage(saved));
  }
}
