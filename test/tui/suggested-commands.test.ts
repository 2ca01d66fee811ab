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
  const listed = isLevel
    ? levelCommands(state.reading)
    : [...commandButtonsFor(state), ...commandsToTry(state.reading)];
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

/** Each command is tried once for each state of the nodes and the network, with and without a history. */
async function findRefusals(reader: HeadlessReader, tried: Set<string>): Promise<readonly string[]> {
  const { overview, rows = [] } = headerSnapshot(reader.state).snapshot ?? {};
  const nodes = overview?.nodes.map(({ name, condition }) => [name, condition]);
  const situation = JSON.stringify([overview?.system, overview?.settings, overview?.sides, nodes, rows.length > 0]);
  const commands = listSuggestions(reader).filter(
    (command) => !PLACEHOLDER.test(command) && !BOOK_COMMANDS.includes(command) && !tried.has(situation + command),
  );
  if (commands.length === 0) return [];

  const session = await reader.promptSession();
  const { scenes, scene } = reader.state.reading;
  return commands.flatMap((command) => {
    tried.add(situation + command);
    const problem = findProblem(session, command);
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
    expect(refusals).toEqual([]);
  },
);

it.each([
  ['use postgres; begin; set job 1', 'set job 2'],
  ['use mysql; set x 1; begin; read job for=update; commit', 'set job 2'],
  ['use cassandra; add n 5', 'add n 1'],
  ['use riak datatype=set; append cart milk', 'append cart 1'],
  ['use zookeeper; lock job; set paid 1 @bank', 'set job 2'],
])('after "%s", the button for a write is "%s"', async (line, write) => {
  const reader = new HeadlessReader(book);
  await reader.type(line);
  expect(commandButtonsFor(reader.state)[0]).toBe(write);
  expect(await findRefusals(reader, new Set())).toEqual([]);
});
