import { textWithLineEnds } from '../../book/markdown/model.ts';
import type { Chapter } from '../../book/types.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { type Block, styled, textBlock } from '../../view/block.ts';
import { render } from '../../view/render.ts';
import { formatChapterProblem, suggestWebPage, withConsoleAdvice } from '../diagnostics.ts';
import { EXIT_CODE } from '../exit-codes.ts';
import { listWorkshops, loadLesson, resolveLessonPath } from '../io/lesson-file.ts';
import { hasFullScreen, renderOptionsFor } from '../io/output.ts';
import { FileWatcher } from './file-watcher.ts';
import { findScene } from './find-scene.ts';
import { checkLessonExists, loadPresentation } from './load.ts';
import { showNotes } from './notes.ts';
import { runPresentation } from './run-presentation.ts';
import { PresentationStateFile } from './state-file.ts';

export interface PresentOptions {
  readonly file: string | undefined;
  readonly scene: string | undefined;
  readonly resume: boolean;
  readonly notes: boolean;
  readonly ascii: boolean;
}

const NO_TERMINAL = new Problem(
  'present needs an interactive terminal',
  withConsoleAdvice(
    'without a terminal, `cap-tutor run --echo FILE` prints a script and `cap-tutor verify FILE` checks a lesson',
  ),
);

/** `cap-tutor present`. Reports bad input before the screen opens, and returns the exit code. */
export async function runPresentCommand({ file, scene, resume, notes, ascii }: PresentOptions): Promise<number> {
  if (file === undefined) {
    printWorkshops(ascii);
    return EXIT_CODE.ok;
  }
  const path = resolveLessonPath(file);
  const missing = checkLessonExists(path);
  if (missing !== undefined) return report(missing);
  const stateFile = new PresentationStateFile(path);
  if (notes) {
    if (!hasFullScreen()) return report(NO_TERMINAL);
    await showNotes(file, path, stateFile, ascii);
    return EXIT_CODE.ok;
  }
  const watcher = new FileWatcher(path);
  const chapter = await loadPresentation(path);
  if (!('sections' in chapter)) return report(...chapter);
  const saved = resume ? stateFile.read() : undefined;
  if (isProblem(saved)) return report(saved);
  const position = scene === undefined ? saved?.position : findScene(chapter, scene);
  if (isProblem(position)) return report(position);
  if (!hasFullScreen()) return report(new Problem(NO_TERMINAL.what, `${suggestWebPage(file)}; ${NO_TERMINAL.remedy}`));
  const notice = resume && saved === undefined ? 'No saved position, so starting from the beginning.' : undefined;
  return runPresentation({
    chapter,
    position,
    ascii,
    notice,
    path,
    watcher,
    stateFile,
    elapsedMs: saved?.elapsedMs ?? 0,
  });
}

function report(...problems: readonly Problem[]): number {
  for (const problem of problems) process.stderr.write(formatChapterProblem(problem));
  return EXIT_CODE.usage;
}

function printWorkshops(ascii: boolean): void {
  const table: Block = {
    kind: 'table',
    columns: [
      { title: 'workshop', align: 'left' },
      { title: 'subject', align: 'left' },
    ],
    rows: listWorkshops().map(({ name, path }) => {
      const lesson = loadLesson(path);
      return [
        [styled(name, 'strong')],
        ['sections' in lesson ? summarize(lesson) : styled(String(lesson[0]), 'error')],
      ];
    }),
  };
  const usage = textBlock(
    [],
    ['Start one with `cap-tutor present NAME`. A chapter number or your own .cap or Markdown file also works.'],
  );
  process.stdout.write(`${render([table, usage], renderOptionsFor(process.stdout, ascii)).join('\n')}\n`);
}

/** A script has no summary, so its first comment line is used. */
function summarize({ summary, title, sections }: Chapter): string {
  const first = sections[0]?.blocks[0];
  return summary || (first?.kind === 'prose' ? first.nodes.map(textWithLineEnds).join('').replace(/\n.*/s, '') : title);
}
