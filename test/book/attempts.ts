import { expandBackground } from '../../src/book/background.ts';
import { statementsOf } from '../../src/book/command-lines.ts';
import { ExerciseRun } from '../../src/book/exercises/do/exercise-run.ts';
import { builtInLevels } from '../../src/book/levels.ts';
import { chapterSessionFactory } from '../../src/book/run/section-setup.ts';
import { commandNamed, openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { runReaderLine } from '../../src/reader/playback/sandbox-command.ts';
import { findSystem } from '../../src/systems/index.ts';
import { shippedBook } from '../harness/shipped-book.ts';

// Types attempts into the built-in `do`, `break` and `repair` exercises, without a screen.

/** `name` is what `learn` takes, such as `levels/quorums`. */
export const typedExercises = [builtInLevels(), ...shippedBook.chapters].flatMap((chapter) =>
  chapter.sections
    .flatMap(({ blocks }) => expandBackground(blocks))
    .filter(({ exercise }) => exercise?.kind === 'do')
    .map(({ exercise }) => ({
      name: `${chapter.slug}/${exercise.slug}`,
      exercise,
      chapter,
      open: chapterSessionFactory(chapter, openSession),
    })),
);

export const typedExercise = (slug) => typedExercises.find(({ exercise }) => exercise.slug === slug);

function start({ exercise, open }) {
  const run = new ExerciseRun(exercise, open, undefined, true);
  runToCompletion(run.start());
  return run;
}

/** Grades after each line, and stops at a win. `steps` has the exercise's state after each line. */
export function attempt(entry, lines) {
  const run = start(entry);
  const steps = [];
  for (const line of lines) {
    const { problem } = runToCompletion(runReaderLine(run.session, line, entry.chapter));
    const { solved } = runToCompletion(run.grade());
    steps.push({ line, isRejected: problem !== undefined, ...run.state });
    if (solved) break;
  }
  return { lines, steps, ...run.state, isSolved: run.state.status === 'solved' };
}

const replaceMatch = (line, match, word) =>
  line.slice(0, match.index) + word + line.slice(match.index + match[0].length);

/** The lines that differ from `line` in one node, option value, amount or client. */
function* varyLine(line, nodes, options) {
  const family = (node) => (node.length === 1 ? '' : node.replace(/\d+$/, ''));
  for (const match of line.matchAll(/\b\w+\b/g)) {
    const others = nodes.includes(match[0])
      ? nodes.filter((node) => node !== match[0] && family(node) === family(match[0]))
      : [];
    for (const node of others) yield ['node', replaceMatch(line, match, node)];
  }
  for (const match of line.matchAll(/(?<=([\w.-]+)=|consistency )[\w-]+/g)) {
    const declared = options.find(({ name }) => name === (match[1] ?? 'level'))?.values;
    const values = /^(true|false)$/.test(match[0]) ? ['true', 'false'] : declared;
    for (const value of Array.isArray(values) ? values : [])
      yield ['option', replaceMatch(line, match, value.toLowerCase())];
  }
  for (const match of line.matchAll(/[\d.]+(?=(ms|s|m|h|d|x)\b)|(?<=fence=)\d+/g))
    for (const factor of [0.5, 2]) yield ['amount', replaceMatch(line, match, String(match[0] * factor))];
  const [, node, command] = /^\w+(@\w+)?: (.*)/.exec(line) ?? [];
  if (command !== undefined) yield ['client', node === undefined ? command : `you${node}: ${command}`];
}

/** Yields `[edit, lines]` for each input that is one edit away from `lines`. */
function* listNeighbours(lines, { nodes, options, insertions }) {
  for (const [i, line] of lines.entries()) {
    if (lines.length > 1) yield ['drop', lines.toSpliced(i, 1)];
    if (i > 0) yield ['swap', lines.toSpliced(i - 1, 2, line, lines[i - 1])];
    for (const [edit, changed] of varyLine(line, nodes, options)) yield [edit, lines.with(i, changed)];
    for (const [edit, inserted] of Object.entries(insertions)) yield [edit, lines.toSpliced(i, 0, inserted)];
  }
}

/** Yields `[edit, lines]` for a solution without its faults, with one actor in every role, and with another value. */
function* listShortcuts(lines) {
  yield ['no fault', lines.filter((line) => commandNamed(line.split(' ')[0])?.group !== 'faults')];
  const client = /^\w+(?=(@\w+)?: )/;
  for (const actor of new Set(lines.flatMap((line) => client.exec(line)?.[0] ?? [])))
    yield ['one actor', lines.map((line) => line.replace(client, actor))];
  const written = /(?<=\b(set|append|resolve|cas \w+) \w+ )\w+/;
  for (const [i, line] of lines.entries()) yield ['other value', lines.with(i, line.replace(written, '77'))];
}

/** The kinds of shortcut that win, when applied to any of the author's solutions. */
export function findWinningShortcuts(entry) {
  const solutions = [entry.exercise.solution, ...entry.exercise.also].map(textsOf);
  const isNew = (lines) => !solutions.some((solution) => solution.join() === lines.join());
  const wins = solutions
    .flatMap((solution) => [...listShortcuts(solution)])
    .filter(([, lines]) => isNew(lines) && attempt(entry, lines).isSolved);
  return [...new Set(wins.map(([edit]) => edit))];
}

const textsOf = (lines) => statementsOf(lines).map(({ text, background }) => (background ? `${text} &` : text));

/** Tries the author's solutions and near misses, and their neighbours. Inputs with a rejected command are left out. */
export function survey(entry, sample = (neighbours) => neighbours) {
  const { setup, solution, also, near } = entry.exercise;
  const { session } = start(entry);
  const key = [...statementsOf(solution), ...statementsOf(setup)].find(({ verb }) => /^(set|append|cas)$/.test(verb))
    ?.words[0].text;
  const cluster = {
    nodes: session.overview().nodes.flatMap(({ name, auxiliary }) => (auxiliary ? [] : [name])),
    options: findSystem(session.system).options,
    insertions: {
      show: 'show',
      read: session.system === 'kubernetes' ? 'get pods @cp2' : `read ${key}`,
      wait: 'wait 1s',
    },
  };
  // The commands of these are only examples, and the other seeds' neighbours reach their feedback.
  const kinds = near.filter(({ openBox }) => openBox !== undefined);
  const seeds = [
    ...[solution, ...also].map((lines) => ['solution', textsOf(lines)]),
    ...near.filter((miss) => !kinds.includes(miss)).map(({ commands }) => ['near', textsOf(commands)]),
  ];
  const inputs = [
    ...seeds.map(([origin, lines]) => ({ origin, edit: 'none', lines })),
    ...kinds.map(({ commands }) => ({ origin: 'near', edit: 'none', lines: textsOf(commands) })),
    ...seeds.flatMap(([origin, seed]) =>
      sample([...listNeighbours(seed, cluster)]).map(([edit, lines]) => ({ origin, edit, lines })),
    ),
  ];
  return inputs
    .filter(({ lines }, i) => inputs.findIndex((other) => other.lines.join() === lines.join()) === i)
    .map((input) => ({ ...input, ...attempt(entry, input.lines) }))
    .filter(({ steps }) => !steps.some(({ isRejected }) => isRejected));
}

/** True if the screen says something about the attempt, beyond its open boxes. */
export const hasFeedback = ({ feedback, failingTest, boxes }) =>
  feedback !== undefined || failingTest !== undefined || boxes.some(({ finding }) => finding !== undefined);

/** These edits leave an attempt as complete as the one that they start from. */
const SUBSTITUTIONS = ['swap', 'node', 'option', 'amount', 'client'];

/** What must be true of no surveyed attempt. */
export const FLAWS = {
  'the checklist and the verdict disagree': ({ isSolved, boxes }) =>
    isSolved !== boxes.every(({ isTicked }) => isTicked),
  'told to reset, then solved without it': ({ isSolved, steps }) =>
    isSolved && steps.some(({ feedback }) => feedback?.includes('`reset`')),
  'looking at the cluster loses a win': ({ origin, edit, isSolved }) =>
    origin === 'solution' && edit === 'show' && !isSolved,
  'a changed solution fails without feedback': (row) =>
    row.origin === 'solution' && SUBSTITUTIONS.includes(row.edit) && !row.isSolved && !hasFeedback(row),
};
