import { fork } from 'node:child_process';
import { once } from 'node:events';
import { basename, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Lab } from '../../book/labs.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput, toJsonLine } from '../../core/text.ts';
import { type Grade, stoppedGrade } from '../../labs/grading/grade.ts';
import { type Block, type Line, styled, textBlock } from '../../view/block.ts';
import { render } from '../../view/render.ts';
import { formatErrorMessage, formatSkipped } from '../diagnostics.ts';
import { EXIT_CODE } from '../exit-codes.ts';
import { type ClassFile, inFile, isExtra } from '../io/class-files.ts';
import { renderOptionsFor } from '../io/output.ts';
import { ProgressMeter } from '../io/progress-meter.ts';
import { describeLongerWait, GAP, withCode } from './describe-lab.ts';
import { gradeInWorkers } from './grade-in-workers.ts';
import type { GradeMessage, GradeRequest } from './grade-worker.ts';
import { readCode } from './load-code.ts';

// Grades the files of a whole class, one after another, each in a process of its own. When the command names
// a folder, its files of other types and those in subfolders are extras, with `extraIn` set to that folder.

export interface ClassGradeOptions {
  readonly lab: Lab;
  readonly seed: number;
  readonly json: boolean;
  readonly ascii: boolean;
}

interface GradedFile {
  readonly path: string;
  readonly grade: Grade | Problem;
}

const MAX_TEXT_LENGTH = 200;
const REDRAW_INTERVAL_MS = 200;

/** `cap-tutor lab NAME FILE...`. It stores nothing. Returns the highest of the files' exit codes. */
export async function gradeClass(listed: readonly ClassFile[], options: ClassGradeOptions): Promise<number> {
  const { lab, seed, json, ascii } = options;
  const files = listed.filter((file) => !isExtra(file));
  const meter = new ClassProgressMeter(process.stderr);
  const graded: GradedFile[] = [];
  for (const { path, problem } of files) {
    const timer = setInterval(() => meter.show(graded.length + 1, files.length, path), REDRAW_INTERVAL_MS);
    const code = problem ?? readCode(path);
    const grade = isProblem(code) ? code : await gradeInProcess({ lab, code, seed });
    clearInterval(timer);
    meter.clear();
    graded.push({ path, grade });
    const fields = isProblem(grade) ? { passed: false, error: grade.what, remedy: grade.remedy } : grade;
    if (json) process.stdout.write(`${toJsonLine({ format: 1, lab: lab.name, file: path, seed, ...fields })}\n`);
  }
  if (!json)
    process.stdout.write(
      `${render(describeGrades(graded, options), renderOptionsFor(process.stdout, ascii)).join('\n')}\n`,
    );
  for (const file of listed) warnIfSkipped(file, lab);
  for (const { grade } of graded) if (isProblem(grade)) process.stderr.write(formatErrorMessage(grade));
  if (graded.some(({ grade }) => isProblem(grade))) return EXIT_CODE.usage;
  return graded.every(hasPassed) ? EXIT_CODE.ok : EXIT_CODE.checkFailed;
}

/** Code in a subfolder runs only if the command names it. The lab's own editor files are skipped silently. */
function warnIfSkipped({ path, problem, extraIn }: ClassFile, { editorFiles }: Lab): void {
  if (extraIn === undefined || Object.hasOwn(editorFiles, basename(path))) return;
  const depth = relative(extraIn, path).split(sep).length - 1;
  const pattern = clipInput(join(extraIn, `${'*/'.repeat(depth)}*.js`), MAX_TEXT_LENGTH);
  process.stderr.write(
    formatSkipped(
      problem ?? inFile(path, new Problem('it is in a subfolder', `to grade it, use the pattern "${pattern}"`)),
    ),
  );
}

const hasPassed = ({ grade }: GradedFile): boolean => !isProblem(grade) && grade.passed;

/** A thread is not enough, because V8 ends the whole process when some allocations fail. */
async function gradeInProcess(request: GradeRequest): Promise<Grade | Problem> {
  const child = fork(fileURLToPath(new URL('./cli.js', import.meta.url)), ['lab-worker'], {
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  });
  let result: Grade | Problem | undefined;
  child.on('message', (message: GradeMessage) => {
    // A `Problem` loses its class on the way between processes, so it arrives as its two fields.
    result = 'what' in message ? new Problem(message.what, message.remedy) : message;
  });
  child.send(request);
  const [code] = await once(child, 'close');
  if (result !== undefined) return result;
  const { file } = request.code;
  return code === EXIT_CODE.internalError
    ? new Problem(`${file}: the grader had an internal error`, 'grade this file alone to see it')
    : stoppedGrade(`${file}: the process that ran it crashed, as it does when memory runs out`);
}

/** The other end of `gradeInProcess`. Resolves to false if this process was not started by it. */
export async function runGradeProcess(): Promise<boolean> {
  if (process.send === undefined) return false;
  process.on('disconnect', () => process.exit());
  const [request] = await once(process, 'message');
  const grade = await gradeInWorkers(request as GradeRequest);
  await new Promise((resolve) =>
    process.send?.(isProblem(grade) ? { what: grade.what, remedy: grade.remedy } : grade, resolve),
  );
  return true;
}

function describeGrades(graded: readonly GradedFile[], { lab, seed }: ClassGradeOptions): readonly Block[] {
  const rows = graded.map(({ path, grade }): readonly Line[] => [
    [clipInput(path, MAX_TEXT_LENGTH)],
    ...describeResult(grade),
  ]);
  const columns = [
    { title: 'file', align: 'left' },
    { title: 'result', align: 'left' },
    { title: '', align: 'left', shrink: true },
  ] as const;
  const hasFailure = graded.some(({ grade }) => !isProblem(grade) && !grade.passed);
  const advice = `See a whole report with \`cap-tutor lab ${lab.name} FILE${seed === 1 ? '' : ` --seed ${seed}`}\`.`;
  const total = `${lab.name}: ${graded.filter(hasPassed).length} of ${graded.length} passed.`;
  return [{ kind: 'table', columns, rows }, GAP, textBlock(withCode(hasFailure ? `${total} ${advice}` : total))];
}

function describeResult(grade: Grade | Problem): readonly Line[] {
  if (isProblem(grade)) return [[styled('not graded', 'unknown')], [clipInput(grade.what, MAX_TEXT_LENGTH)]];
  if (grade.passed) return [[styled('passed', 'ok')], []];
  const { check, reason, longerWait } = grade.failure;
  if (longerWait?.converged) return [[styled('failed', 'fail')], [`too slow: ${describeLongerWait(longerWait)}`]];
  return [
    [styled('failed', 'fail')],
    [clipInput(check === 'no errors' ? reason : `${check}: ${reason}`, MAX_TEXT_LENGTH)],
  ];
}

class ClassProgressMeter extends ProgressMeter {
  show(number: number, total: number, path: string): void {
    this.draw(`grading ${number} of ${total}: ${clipInput(path)}`);
  }
}
