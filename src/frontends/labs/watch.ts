import { unwatchFile, watchFile } from 'node:fs';
import { isProblem } from '../../core/problem.ts';
import { sanitizeForTerminal } from '../../core/text.ts';
import type { LabFailure } from '../../labs/grading/failure.ts';
import type { Grade } from '../../labs/grading/grade.ts';
import { type Block, styled, textBlock } from '../../view/block.ts';
import { formatErrorMessage } from '../diagnostics.ts';
import { EXIT_CODE } from '../exit-codes.ts';
import { canRedraw } from '../io/output.ts';
import { setTerminalOwner, suspend } from '../io/suspend.ts';
import { describeTask, GAP, NO_LIMITS } from './describe-lab.ts';
import { fitGrade, startNewScreen } from './watch-screen.ts';
import type { GradedCode, Workbench } from './workbench.ts';

/** Polling also sees an editor that saves by replacing the file. */
const POLL_INTERVAL_MS = 150;
const [CTRL_C, CTRL_D, CTRL_Z] = ['\u0003', '\u0004', '\u001a'];

/**
 * What the watcher is doing. A save leads to `grading` from any activity but `prompt`, where it is
 * put off until the prompt closes. Only the latest grading may print: starting one aborts the last.
 */
type Activity =
  /** There is no grade, because the starter is new or the file could not be loaded. */
  | { readonly kind: 'waiting' }
  | { readonly kind: 'grading'; readonly controller: AbortController }
  | ({ readonly kind: 'graded' } & GradedCode)
  /** The failure is open at the prompt, which has the keyboard. */
  | { readonly kind: 'prompt'; wasSaved: boolean };

/** A failure can be run again only if it has commands. */
function replayableFailureOf(grade: Grade | undefined): LabFailure | undefined {
  return grade?.passed === false && grade.failure.script.length > 0 ? grade.failure : undefined;
}

/** `lab --watch`: grades on every save, and answers keys in between. */
export class LabWatcher {
  private readonly workbench: Workbench;
  private readonly hasKeys = process.stdin.isTTY === true;
  private activity: Activity = { kind: 'waiting' };
  /** The next grading tries it first. It outlasts a save with a syntax error. */
  private lastFailure: LabFailure | undefined;
  /** True directly after `s`, when a second `s` shows the solution. */
  private isConfirmingSolution = false;
  /** These settle the result of `run`. */
  private exit: (code: number) => void = () => {};
  private fail: (error: unknown) => void = () => {};

  constructor(workbench: Workbench) {
    this.workbench = workbench;
  }

  /** Resolves with the exit code. A new starter is graded only on request, so that the task stays on the screen. */
  async run(isNew: boolean): Promise<number> {
    const { path } = this.workbench.options;
    const ended = new Promise<number>((resolve, reject) => {
      this.exit = resolve;
      this.fail = reject;
    });

    watchFile(path, { interval: POLL_INTERVAL_MS }, () => this.onSave());
    this.listen(true);
    if (isNew) this.printKeys();
    else this.onSave();

    try {
      return await ended;
    } finally {
      this.abortGrading();
      this.listen(false);
      unwatchFile(path);
    }
  }

  private get shownGrade(): Grade | undefined {
    return this.activity.kind === 'graded' ? this.activity.grade : undefined;
  }

  private listen(isOn: boolean): void {
    if (!this.hasKeys) return;
    process.stdin.setRawMode(isOn);
    setTerminalOwner(
      isOn ? { leave: () => process.stdin.setRawMode(false), resume: () => process.stdin.setRawMode(true) } : undefined,
    );
    if (isOn) process.stdin.on('data', this.onKeys).resume();
    else process.stdin.off('data', this.onKeys).pause();
  }

  private readonly onKeys = (chunk: Uint8Array): void => {
    const keys = String(chunk);
    if (keys.includes(CTRL_C)) this.exit(EXIT_CODE.interrupted);
    else if (keys === 'q' || keys === CTRL_D) this.exit(this.shownGrade?.passed ? EXIT_CODE.ok : EXIT_CODE.checkFailed);
    else if (keys === CTRL_Z) suspend();
    else if (keys === '\r') this.onSave();
    else if (this.activity.kind !== 'grading') this.answer(keys);

    this.isConfirmingSolution = keys === 's';
  };

  private answer(key: string): void {
    const { workbench, shownGrade } = this;
    switch (key) {
      case 'o':
        this.openPrompt().catch(this.fail);
        break;
      case 'h':
        if (shownGrade !== undefined && canRedraw(process.stdout)) this.showGrade(shownGrade, workbench.takeHint());
        else this.printAnswer(workbench.takeHint());
        break;
      case 's':
        if (this.isConfirmingSolution) this.printSolution();
        else this.printAnswer(textBlock(['Press s again to see the solution.']));
        break;
      case 'f':
        if (shownGrade?.passed === false) this.printAnswer(...workbench.describeGrade(shownGrade, NO_LIMITS));
        break;
      case 't':
        this.printAnswer(...describeTask(workbench.options.lab));
        break;
    }
  }

  private onSave(): void {
    if (this.activity.kind === 'prompt') this.activity.wasSaved = true;
    else this.grade().catch(this.fail);
  }

  private abortGrading(): void {
    if (this.activity.kind === 'grading') this.activity.controller.abort();
  }

  /** The last result stays on the screen until there is a new one, or its failure is gone. */
  private async grade(): Promise<void> {
    this.abortGrading();
    const controller = new AbortController();
    this.activity = { kind: 'grading', controller };

    const { signal } = controller;
    const onLastFailureGone = (): void => {
      if (!signal.aborted) this.dropLastFailure();
    };
    const result = await this.workbench.grade({ signal, onLastFailureGone }, this.lastFailure);
    if (result === undefined || signal.aborted) return;

    // An `s` from before this result must not count as the first of two.
    this.isConfirmingSolution = false;
    if (isProblem(result)) {
      this.activity = { kind: 'waiting' };
      startNewScreen();
      process.stderr.write(formatErrorMessage(result));
      this.printKeys();
    } else {
      this.activity = { kind: 'graded', ...result };
      this.lastFailure = replayableFailureOf(result.grade) ?? this.lastFailure;
      this.showGrade(result.grade);
    }
  }

  private dropLastFailure(): void {
    this.lastFailure = undefined;
    startNewScreen();
    const news = styled('✓ The last failure is gone: its script passes now.', 'ok');
    this.workbench.print(textBlock([news], ['Searching for other failures.']));
  }

  private async openPrompt(): Promise<void> {
    const { activity: graded, workbench } = this;
    const failure = replayableFailureOf(this.shownGrade);
    if (graded.kind !== 'graded' || failure === undefined) return;

    const prompt: Activity = { kind: 'prompt', wasSaved: false };
    this.activity = prompt;
    this.listen(false);
    workbench.print(GAP);
    const exitCode = await workbench.openFailure(graded.code, failure);

    this.activity = graded;
    this.listen(true);
    if (exitCode === EXIT_CODE.hangUp || exitCode === EXIT_CODE.terminated) this.exit(exitCode);
    else if (prompt.wasSaved) this.onSave();
    else this.showGrade(graded.grade);
  }

  private showGrade(grade: Grade, hint?: Block): void {
    const screen = fitGrade(this.workbench, grade, this.describeKeys(), hint);
    startNewScreen();
    this.workbench.print(...screen);
  }

  private printAnswer(...blocks: readonly Block[]): void {
    this.workbench.print(GAP, ...blocks);
    this.printKeys();
  }

  private printSolution(): void {
    this.workbench.print(GAP);
    this.workbench.printSolution();
    this.printKeys();
  }

  private printKeys(): void {
    this.workbench.print(GAP, ...this.describeKeys());
  }

  private describeKeys(): readonly Block[] {
    const { workbench } = this;
    const canOpen = replayableFailureOf(this.shownGrade) !== undefined;
    const keys = [
      canOpen ? ['o', 'open at the prompt'] : ['Enter', 'grade'],
      ['h', 'hint'],
      ['t', 'task'],
      ['s', 'solution'],
      ['q', 'quit'],
    ];
    const legend = keys.flatMap(([key = '', action], i) => [i === 0 ? '' : '   ', styled(key, 'strong'), ` ${action}`]);
    const waiting = [`Edit ${sanitizeForTerminal(workbench.options.path)}; it is graded on every save.`];
    return this.hasKeys ? [textBlock(waiting), textBlock(legend)] : [textBlock(waiting)];
  }
}
