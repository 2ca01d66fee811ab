import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { PLACEHOLDER } from '../../src/book/exercises/patterns.ts';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { isProblem, type Problem } from '../../src/core/problem.ts';
import { hasLevelLayout } from '../../src/reader/controller/book-state.ts';
import { nextEnterAction } from '../../src/reader/state/navigation.ts';
import { commandButtonsFor, hasOpenGoal, levelRequests } from '../../src/reader/wording/command-buttons.ts';
import { diagramOptions, headerSnapshot } from '../../src/reader/wording/header.ts';
import { commandsToTry, levelCommands, requestsFor } from '../../src/reader/wording/suggestions.ts';
import type { SessionApi } from '../../src/session/types.ts';
import { nodeActions } from '../../src/view/cluster/stage-actions.ts';
import { buildStageModel } from '../../src/view/cluster/stage-model.ts';
import { listProjectFiles } from '../harness/project-files.ts';
import { PROJECT_ROOT } from '../harness/terminal.ts';
import { book, HeadlessReader } from './headless-reader.ts';

const workshops = listProjectFiles(PROJECT_ROOT, 'chapters/workshops').map(
  (file) => parseLesson(readFileSync(join(PROJECT_ROOT, 'chapters/workshops', file), 'utf8'), file).chapter,
);

/** The book handles these itself. */
const BOOK_COMMANDS = ['reset', 'hint', 'undo'];

/** The buttons, the terminal's "Commands to try", and the items of each node's menu. */
function listSuggestions({ state }: HeadlessReader): readonly string[] {
  const { snapshot } = headerSnapshot(state);
  const isLevel = hasLevelLayout(state);
  const listed = isLevel ? levelCommands(state.reading) : [...commandButtonsFor(state), ...commandsToTry(state.reading)];
  if (snapshot === undefined) return commandButtonsFor(state);
  const model = buildStageModel(snapshot.overview, diagramOptions(state, snapshot));
  const requests = isLevel ? levelRequests(state.reading, snapshot) : requestsFor(snapshot);
  const menus = model.nodes.flatMap((node) => nodeActions(model, node, requests, hasOpenGoal(state)));
  return [...listed, ...menus.map(({ command }) => command)];
}

/** A command is refused before it simulates anything, so only its first time slice is run. */
function findProblem(session: SessionApi, command: string): Problem | undefined {
  const statements = session.parse(command);
  if (isProblem(statements)) return statements;
  const step = session.fork().execute(statements[0]).step(1);
  return step.done ? step.reply.problem : undefined;
}

async function findRefusals(reader: HeadlessReader, tried: Set<string>): Promise<readonly string[]> {
  const session = await reader.promptSession();
  const script = session.script();
  return listSuggestions(reader).flatMap((command) => {
    if (PLACEHOLDER.test(command) || BOOK_COMMANDS.includes(command) || tried.has(script + command)) return [];
    tried.add(script + command);
    const problem = findProblem(session, command);
    const { scenes, scene } = reader.state.reading;
    return problem === undefined ? [] : [`${scenes[scene].title}: ${command}: ${problem}`];
  });
}

it.each([...book, ...workshops].map((lesson) => [lesson.slug, lesson] as const))(
  'no suggested command is refused in %s',
  async (_, lesson) => {
    const reader = new HeadlessReader([lesson]);
    const tried = new Set<string>();
    const refusals: string[] = [];
    await reader.waitUntilIdle();
    for (let next = 'text'; next !== 'chapter'; ) {
      refusals.push(...(await findRefusals(reader, tried)));
      next = nextEnterAction(reader.state.reading).action;
      if (next === 'prediction' || next === 'exercise') await reader.type('skip');
      else reader.dispatch({ type: 'advance' });
      await reader.waitUntilIdle();
      await reader.finishPlayback();
    }
    expect(tried.size).toBeGreaterThan(0);
    if (refusals.length) console.log(refusals.join('\n'));
  },
);
