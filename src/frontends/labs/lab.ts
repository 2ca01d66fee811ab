import { lstatSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type Lab, labProgress, listLabs } from '../../book/labs.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput, joinWithAnd, toJsonLine } from '../../core/text.ts';
import { labTable } from '../../reader/progress/labs.ts';
import { textBlock } from '../../view/block.ts';
import { render } from '../../view/render.ts';
import { parseSeed } from '../cluster-options.ts';
import { formatErrorMessage, quoteForShell, reportProblem, withConsoleAdvice } from '../diagnostics.ts';
import { EXIT_CODE } from '../exit-codes.ts';
import { createFile, explainWriteError } from '../io/atomic-write.ts';
import { isFolder, listClassFiles } from '../io/class-files.ts';
import { isPattern } from '../io/file-patterns.ts';
import { renderOptionsFor } from '../io/output.ts';
import { loadProgress } from '../io/progress-file.ts';
import { describeTask, GAP, NO_LIMITS, USUAL_LIMITS, withCode } from './describe-lab.ts';
import { gradeClass } from './grade-class.ts';
import { LabWatcher } from './watch.ts';
import { Workbench, type WorkbenchOptions } from './workbench.ts';

/** The unvalidated arguments of `cap-tutor lab`. At most one of the flags is set, besides `ascii` and `blank`. */
export interface LabArgs {
  readonly name: string | undefined;
  readonly files: readonly string[];
  readonly seed?: string;
  readonly ascii?: boolean;
  readonly blank?: boolean;
  readonly json?: boolean;
  readonly full?: boolean;
  readonly watch?: boolean;
  readonly open?: boolean;
  readonly task?: boolean;
  readonly hint?: boolean;
  readonly solution?: boolean;
}

/** Returns the exit code. The prompt is loaded only if `runRepl` is called. */
export async function runLabCommand(args: LabArgs, runRepl: WorkbenchOptions['runRepl']): Promise<number> {
  const { name, files, watch, open, task, hint, solution, blank } = args;
  const onlyPrints = task || hint || solution;
  const needsOneFile = watch || open || blank;
  if (name === undefined && !onlyPrints && !needsOneFile) return printLabs(args);

  const lab = findLab(name);
  if (isProblem(lab)) return reportProblem(lab);
  const seed = parseSeed(args.seed ?? '1');
  if (isProblem(seed)) return reportProblem(seed);
  const ascii = args.ascii === true;

  const isClass = files.length > 1 || files.some((file) => isFolder(file) || isPattern(file));
  if (isClass && !onlyPrints) {
    if (needsOneFile)
      return reportProblem(new Problem('--watch, --open and --blank take one file', 'name only that file'));
    return gradeClass(await listClassFiles(files, '.js'), { lab, seed, json: args.json === true, ascii });
  }

  if (open && !process.stdin.isTTY) {
    return reportProblem(
      new Problem('--open needs a terminal', withConsoleAdvice('--json prints the script of a failure')),
    );
  }

  const workbench = new Workbench({ lab, path: files[0] ?? `${lab.name}.js`, seed, ascii, runRepl });
  if (task) workbench.print(...describeTask(lab));
  if (hint) workbench.printHints();
  if (solution) workbench.printSolution();
  return onlyPrints ? EXIT_CODE.ok : workOnFile(workbench, args);
}

function findLab(name: string | undefined): Lab | Problem {
  const labs = listLabs();
  const lab = labs.find((candidate) => candidate.name === name);
  if (lab !== undefined) return lab;

  const what = name === undefined ? 'name a lab' : `there is no lab "${clipInput(name)}"`;
  return new Problem(what, `the labs are ${joinWithAnd(labs.map((other) => other.name))}`);
}

/** Writes a starter if one is wanted, then watches or grades the file. */
async function workOnFile(workbench: Workbench, args: LabArgs): Promise<number> {
  const { lab, path } = workbench.options;
  const wantsStarter = args.blank === true || args.files.length === 0;
  const isNew = wantsStarter && writeNewFile(args.blank ? lab.blank : lab.starter, path);
  if (isProblem(isNew)) return reportProblem(isNew);
  if (args.blank && !isNew) {
    const remedy = 'name another file after the lab, or omit --blank to grade this one';
    return reportProblem(new Problem(`${path} already exists`, remedy));
  }

  const editorFiles = isNew ? writeEditorFiles(lab, path) : [];
  const introducesLab = isNew && !args.json;
  if (introducesLab) {
    const extras = editorFiles.length === 0 ? '' : `, and ${joinWithAnd(editorFiles)} for your editor`;
    workbench.print(...describeTask(lab), GAP, textBlock([`Wrote a starter to ${path}${extras}.`]));
  }

  if (args.watch) return new LabWatcher(workbench).run(isNew);
  if (args.blank) return EXIT_CODE.ok;
  if (introducesLab) workbench.print(GAP);
  return gradeOnce(workbench, args);
}

function printLabs({ json, ascii }: LabArgs): number {
  const { progress, problem } = loadProgress(false);
  if (problem !== undefined) process.stderr.write(formatErrorMessage(new Problem(problem.what)));
  const labs = listLabs().map((lab) => ({
    name: lab.name,
    title: lab.title,
    passed: labProgress(progress, lab).state === 'solved',
  }));
  const next = labs.find(({ passed }) => !passed);
  const advice =
    next === undefined ? 'You have passed every lab.' : `Start one with \`cap-tutor lab ${next.name} --watch\`.`;
  const lines = render(
    [labTable(progress), GAP, textBlock(withCode(advice))],
    renderOptionsFor(process.stdout, ascii === true),
  );
  process.stdout.write(`${json ? toJsonLine({ format: 1, labs }) : lines.join('\n')}\n`);
  return EXIT_CODE.ok;
}

/** Returns false if anything has that name already. */
function writeNewFile(text: string, path: string): boolean | Problem {
  try {
    if (lstatSync(path, { throwIfNoEntry: false }) !== undefined) return false;
    createFile(path, text);
    return true;
  } catch (error) {
    return explainWriteError(`${path} cannot be written`, error, 'start the lab in another folder');
  }
}

/** Returns the names of those that it wrote. The lab works without them, so a failure is not reported. */
const writeEditorFiles = ({ editorFiles }: Lab, starter: string): readonly string[] =>
  Object.entries(editorFiles).flatMap(([name, text]) =>
    writeNewFile(text, join(dirname(starter), name)) === true ? [name] : [],
  );

async function gradeOnce(workbench: Workbench, args: LabArgs): Promise<number> {
  const result = await workbench.grade();
  if (result === undefined) return EXIT_CODE.interrupted;
  if (isProblem(result)) return reportProblem(result);
  const { lab, path, seed } = workbench.options;
  const { code, grade } = result;
  if (args.json) process.stdout.write(`${toJsonLine({ format: 1, lab: lab.name, file: path, seed, ...grade })}\n`);
  else workbench.print(...workbench.describeGrade(grade, args.full ? NO_LIMITS : USUAL_LIMITS));
  if (grade.passed) return EXIT_CODE.ok;
  const { failure } = grade;
  if (args.json || failure.script.length === 0) return EXIT_CODE.checkFailed;
  workbench.print(GAP);
  if (args.open) await workbench.openFailure(code, failure);
  else {
    const words = [
      lab.name,
      ...(args.files.length === 0 ? [] : [quoteForShell(path)]),
      ...(args.seed === undefined ? [] : ['--seed', seed]),
    ];
    workbench.print(
      textBlock(
        withCode(`Open it at the prompt: \`cap-tutor lab ${words.join(' ')} --open\``),
        withCode(`Get a hint: \`cap-tutor lab ${lab.name} --hint\``),
      ),
    );
  }
  return EXIT_CODE.checkFailed;
}
