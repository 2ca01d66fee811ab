import type { Bookmark } from '../../book/progress.ts';
import { coursePositionOf, isOnCourse } from '../../book/short-course.ts';
import { isProblem } from '../../core/problem.ts';
import { parseBookCommand } from '../../lang/book-commands.ts';
import { parseLine } from '../../lang/parse.ts';
import { anchorBookmark, partIds } from '../progress/anchors.ts';
import { isInteractivePart, takesCommands } from '../state/page-parts.ts';
import {
  exerciseStateOf,
  openTask,
  type ReaderState,
  revealedParts,
  runStateOf,
  takesText,
} from '../state/reader-state.ts';
import type { BookEffect, BookState, ReducerResult, SandboxOrigin } from './book-state.ts';
import { currentChapter } from './book-state.ts';
import { disclosureOf } from './disclosure.ts';
import { effectsForNewParts } from './load-parts.ts';
import { startOfTask } from './try-tasks.ts';

/**
 * Captures the reading position. It stores typed commands rather than cluster state, because replay
 * is deterministic.
 */
export function createBookmark(state: BookState): Bookmark {
  const { reading, progress } = state;
  const { scene, furthestScene, scenes, revealedCounts } = reading;
  const place = {
    chapter: currentChapter(state).slug,
    section: scenes[furthestScene]?.slug ?? 'start',
    open: revealedCounts[furthestScene] ?? 0,
  };
  const details =
    scene === furthestScene
      ? { ...currentLeadIn(reading), ...currentAnswer(reading), ...currentCommands(state) }
      : progress.at;
  const name = `${place.chapter}/${place.section}`;
  const course = isOnCourse(state) && coursePositionOf(name) > 0 ? { shortCourse: { active: true, place: name } } : {};
  return anchorBookmark({ ...details, ...place, ...course }, partIds(scenes[furthestScene]?.parts ?? []));
}

/** True if the bookmark holds an attempt at an exercise, as opposed to commands in a sandbox. */
export function holdsAttempt({ typed = [], picks = [], copy }: Bookmark): boolean {
  return copy === undefined && typed.length + picks.length > 0;
}

function currentLeadIn(reading: ReaderState): Pick<Bookmark, 'withText'> {
  const parts = revealedParts(reading);
  const isLastAlone = (reading.firstNewParts[reading.scene] ?? 0) >= parts.length - 1;
  return isInteractivePart(parts.at(-1)) && !isLastAlone ? { withText: true } : {};
}

function currentAnswer(reading: ReaderState): Pick<Bookmark, 'picks' | 'typed' | 'seen'> {
  const part = revealedParts(reading).at(-1);
  if (part?.kind === 'run') return runStateOf(reading, part).state === 'done' ? { seen: true } : {};
  return part?.kind === 'exercise' ? part.interaction.save(exerciseStateOf(reading, part)) : {};
}

function currentCommands({ reading, panel: { log, sandbox } }: BookState): Pick<Bookmark, 'typed' | 'copy'> {
  const parts = revealedParts(reading);
  const part = parts.at(-1);
  // The bookmark's `typed` field then holds the answer.
  if (takesText(reading)) return {};
  const typed = log.flatMap(({ command, isRefused, isHelp }) =>
    command === undefined || isRefused === true || isHelp === true || containsBookCommand(command) ? [] : [command],
  );
  if (sandbox === undefined) return takesCommands(part) ? { typed } : {};
  if (takesCommands(part) || sandbox.scene !== reading.scenes[reading.scene]) return {};
  return { typed, copy: { part: sandbox.run === undefined ? -1 : parts.indexOf(sandbox.run), steps: sandbox.steps } };
}

function containsBookCommand(line: string): boolean {
  const statements = parseLine(line);
  return !isProblem(statements) && statements.some(({ text }) => parseBookCommand(text)?.argument === '');
}

/** Requests the simulations that the opening page needs and replays the bookmark's commands. */
export function restoreBookmark(state: BookState, at: Bookmark | undefined): ReducerResult {
  const { reading, panel } = state;
  const scene = reading.scenes[reading.scene];
  if (at?.copy === undefined || scene === undefined)
    return { state, effects: effectsForNewParts(state, undefined, at?.typed) };
  const task = openTask(reading);
  const part = scene.parts[at.copy.part];
  const stored = { run: part?.kind === 'run' ? part : undefined, steps: at.copy.steps };
  // The example before a task may have changed since the bookmark was stored, and the task assumes all of it.
  const sandbox: SandboxOrigin = {
    kind: 'sandbox',
    scene,
    ...(task === undefined ? stored : startOfTask(scene, task)),
  };
  const context = { target: sandbox, isQuestionOpen: disclosureOf(state).withholdsSpoilers, task };
  const lines = (at.typed ?? []).map((line): BookEffect => ({ type: 'run-line', line, ...context }));
  return { state: { ...state, panel: { ...panel, sandbox } }, effects: [...effectsForNewParts(state), ...lines] };
}
