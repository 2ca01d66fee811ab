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
import { describeTask, GAP, NO_LIMITS, type ReportLimits } from './describe-lab.ts';
import type { GradedCode, Workbench } from './workbench.ts';

/** Polling also sees an editor that saves by replacing the file. */
const POLL_INTERVAL_MS = 150;
const screenRows = (): number => process.stdout.rows || 24;
/** Scrolls the screen's text away, so that it stays in the scrollback. */
const newScreen = (): string => (canRedraw(process.stdout) ? `${'\n'.repeat(screenRows())}\u001b[H` : '\n');
/** From the usual report to the least of it. Evidence goes before commands do. */
const REPORT_SIZES: readonly ReportLimits[] = [
  ...[6, 3, 2].map((rows) => ({ commands: Infinity, rows })),
  ...[Infinity, 12, 9].map((commands) => ({ commands, rows: 1 })),
  ...[12, 9, 6, 3].map((commands) => ({ commands, rows: 0 })),
].map(({ commands, rows }) => ({ commands, messages: rows, changes: rows, logs: rows, remedy: 'Press `f` for the full report.' }));
const [CTRL_C, CTRL_D, CTRL_Z] = ['\u0003', '\u0004', '\u001a'];

/** `lab --watch`: grades on every save, and answers keys in between. */
export class LabWatcher {
  private readonly workbench: Workbench;
  private readonly hasKeys = process.stdin.isTTY === true;
  private grading: AbortController | undefined;
  private graded: GradedCode | undefined;
  /** It outlasts a save with a syntax error. */
  private lastFailure: LabFailure | undefined;
  private lastKey = '';
  private isAtPrompt = false;
  private changedAtPrompt = false;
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
      this.grading?.abort();
      this.listen(false);
      unwatchFile(path);
    }
  }

  private listen(isOn: boolean): void {
    if (!this.hasKeys) return;
    process.stdin.setRawMode(isOn);
    setTerminalOwner(isOn ? { leave: () => process.stdin.setRawMode(false), resume: () => process.stdin.setRawMode(true) } : undefined);
    if (isOn) process.stdin.on('data', this.onKeys).resume();
    else process.stdin.off('data', this.onKeys).pause();
  }

  private readonly onKeys = (chunk: Uint8Array): void => {
    const keys = String(chunk);
    if (keys.includes(CTRL_C)) this.exit(EXIT_CODE.interrupted);
    else if (keys === 'q' || keys === CTRL_D) this.exit(this.graded?.grade.passed ? EXIT_CODE.ok : EXIT_CODE.checkFailed);
    else if (keys === CTRL_Z) suspend();
    else if (keys === '\r') this.onSave();
    else if (this.grading === undefined) this.answer(keys);
    this.lastKey = keys;
  };

  private answer(key: string): void {
    const { workbench, graded } = this;
    const printers: Readonly<Record<string, () => void>> = {
      h: () => workbench.print(workbench.takeHint()),
      s: () => (this.lastKey === 's' ? workbench.printSolution() : workbench.print(textBlock(['Press s again to see the solution.']))),
      ...(graded?.grade.passed === false && { f: () => workbench.print(...workbench.describeGrade(graded.grade, NO_LIMITS)) }),
      t: () => workbench.print(...describeTask(workbench.options.lab)),
    };
    if (key === 'o') this.open().catch(this.fail);
    else if (key === 'h' && this.graded !== undefined && canRedraw(process.stdout)) this.showGrade(this.graded.grade, workbench.takeHint());
    else if (Object.hasOwn(printers, key)) {
      workbench.print(GAP);
      printers[key]?.();
      this.printKeys();
    }
  }

  private onSave(): void {
    this.changedAtPrompt = this.isAtPrompt;
    if (!this.isAtPrompt) this.grade().catch(this.fail);
  }

  private async grade(): Promise<void> {
    const { workbench } = this;
    this.grading?.abort();
    const grading = new AbortController();
    this.grading = grading;
    this.graded = undefined;
    const onLastFailureGone = (): void => {
      if (grading.signal.aborted) return;
      this.lastFailure = undefined;
      process.stdout.write(newScreen());
      workbench.print(textBlock([styled('✓ The last failure is gone: its script passes now.', 'ok')], ['Searching for other failures.']));
    };
    // Otherwise the last result stays on the screen until there is a new one.
    const result = await workbench.grade({ signal: grading.signal, onLastFailureGone }, this.lastFailure);
    if (result === undefined || grading.signal.aborted) return;
    this.grading = undefined;
    // An `s` from before this result must not count as the first of two.
    this.lastKey = '';
    if (isProblem(result)) {
      process.stdout.write(newScreen());
      process.stderr.write(formatErrorMessage(result));
      this.printKeys();
    } else {
      this.graded = result;
      if (!result.grade.passed && result.grade.failure.script.length > 0) this.lastFailure = result.grade.failure;
      this.showGrade(result.grade);
    }
  }

  /** Shows as much of a grade as fits on a new screen, whose last row is left for the progress of the next. */
  private showGrade(grade: Grade, hint?: Block): void {
    const { workbench } = this;
    const keys = this.describeKeys();
    const repeat = !grade.passed && grade.isRepeat ? [textBlock([styled('The last script still fails.', 'dim')])] : [];
    const screens = REPORT_SIZES.flatMap((limits) => {
      const report = [...repeat, ...workbench.describeGrade(grade, limits), ...(hint === undefined ? [] : [GAP, hint])];
      return [
        [...report, GAP, ...keys],
        [...report.filter((block) => block !== GAP), ...keys.slice(-1)],
      ];
    });
    const fits = (blocks: readonly Block[]): boolean => !canRedraw(process.stdout) || workbench.render(blocks).length < screenRows();
    process.stdout.write(newScreen());
    workbench.print(...(screens.find(fits) ?? screens.at(-1) ?? []));
  }

  private get canOpen(): boolean {
    return this.graded?.grade.passed === false && this.graded.grade.failure.script.length > 0;
  }

  private async open(): Promise<void> {
    const { graded, workbench } = this;
    if (graded?.grade.passed !== false || !this.canOpen) return;
    this.listen(false);
    this.isAtPrompt = true;
    workbench.print(GAP);
    const code = await workbench.openFailure(graded.code, graded.grade.failure);
    this.isAtPrompt = false;
    this.listen(true);
    if (code === EXIT_CODE.hangUp || code === EXIT_CODE.terminated) this.exit(code);
    else if (this.changedAtPrompt) this.onSave();
    else this.showGrade(graded.grade);
  }

  private printKeys(): void {
    this.workbench.print(GAP, ...this.describeKeys());
  }

  private describeKeys(): readonly Block[] {
    const { workbench } = this;
    const keys = [
      ...(this.canOpen ? [['o', 'open at the prompt']] : [['Enter', 'grade']]),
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
