import '../setup.ts';
import { toPlainText } from '../../src/view/block.ts';
import { readerAt } from '../tui/headless-reader.ts';
import { FLAWS, findWinningShortcuts, survey, typedExercise, typedExercises } from './attempts.ts';

// The program behind `npm run attempts`.

async function showScreens({ name }, lines) {
  const reader = await readerAt(name);
  await reader.advanceToQuestion();
  for (const line of lines) {
    await reader.type(line);
    console.log(`${reader.screen.replace(/ +$/gm, '')}\n`);
  }
}

function printGroups(title, rows, headingOf) {
  const groups = new Map();
  for (const row of rows) groups.set(headingOf(row), [...(groups.get(headingOf(row)) ?? []), row]);
  for (const [heading, members] of groups) {
    console.log(`${title}${heading}`);
    for (const { lines } of members) console.log(`    ${lines.join('; ')}`);
  }
}

function describeOpenBoxes({ boxes, failingTest }) {
  const open = boxes
    .filter(({ isTicked }) => !isTicked)
    .map(({ label, finding }) => (finding ? `${label} (${finding})` : label));
  return [...open, ...(failingTest?.lines.map(toPlainText) ?? [])].join(' | ');
}

function printSurvey(entry) {
  const rows = survey(entry);
  // Each prefix of an input is an attempt too, and may have had a remark.
  const prefixes = rows.flatMap(({ lines, steps }) =>
    steps.map((step, i) => ({ ...step, lines: lines.slice(0, i + 1) })),
  );
  const distinct = [...new Map(prefixes.map((row) => [row.lines.join(), row])).values()].filter(
    ({ lines }) => !lines.includes('show'),
  );
  const unremarked = rows.filter(
    ({ isSolved, feedback, edit }) => !isSolved && feedback === undefined && edit !== 'show',
  );
  console.log(`\n# ${entry.name}: ${rows.length} inputs`);
  printGroups(
    'SOLVED',
    distinct.filter(({ status }) => status === 'solved'),
    () => '',
  );
  printGroups(
    'REMARK ',
    distinct.filter(({ feedback }) => feedback !== undefined),
    ({ feedback }) => feedback,
  );
  for (const edit of findWinningShortcuts(entry)) console.log(`SHORTCUT ${edit}`);
  printGroups('OPEN ', unremarked, describeOpenBoxes);
  for (const [name, isFlawed] of Object.entries(FLAWS)) printGroups('FLAW ', rows.filter(isFlawed), () => name);
}

const [slug, ...lines] = process.argv.slice(2);
const entry = typedExercise(slug);
if (slug === undefined) typedExercises.forEach(printSurvey);
else if (entry === undefined)
  throw new Error(`no such exercise; give one of: ${typedExercises.map(({ exercise }) => exercise.slug).join(' ')}`);
else if (lines.length === 0) printSurvey(entry);
else await showScreens(entry, lines);
