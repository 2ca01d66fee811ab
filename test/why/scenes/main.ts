import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { loadBookExamples } from './book-examples.ts';
import { drawBookScene } from './book-scenes.ts';
import { SYSTEM_NAMES } from './incidents.ts';
import { formatReport, meanWords, reportScene, type SceneReport } from './report.ts';
import { drawScene, type Library } from './scenes.ts';

const USAGE =
  'usage: npm run explanations -- [--kind faults|book] [--count 60] [--seed 1] [--system NAME] [--checkout DIR] [--words] [--json]';

const OPTIONS = {
  kind: { type: 'string', default: 'faults' },
  count: { type: 'string', default: '60' },
  seed: { type: 'string', default: '1' },
  system: { type: 'string' },
  checkout: { type: 'string' },
  words: { type: 'boolean', default: false },
  json: { type: 'boolean', default: false },
} as const;

function exitWithUsageError(message: string): never {
  console.error(`${message}\n${USAGE}`);
  process.exit(2);
}

function readOptions() {
  try {
    return parseArgs({ options: OPTIONS }).values;
  } catch (error) {
    return exitWithUsageError((error as Error).message);
  }
}

function wholeNumber(option: string, text: string, min: number): number {
  if (/^\d{1,9}$/.test(text) && Number(text) >= min) return Number(text);
  return exitWithUsageError(`${option} takes a whole number from ${min} to 999999999, not "${text}"`);
}

function loadLibrary(checkout: string): Promise<Library> {
  const path = resolve(checkout, 'dist/library.js');
  if (!existsSync(path)) exitWithUsageError(`there is no ${path}; run \`npm run build\` in that checkout`);
  return import(pathToFileURL(path).href);
}

async function loadExamplesOf(systems: readonly string[]) {
  const examples = (await loadBookExamples('chapters')).filter(({ system }) => systems.includes(system));
  return examples.length > 0 ? examples : exitWithUsageError(`the book has no example of ${systems.join(', ')}`);
}

const options = readOptions();
if (options.kind !== 'faults' && options.kind !== 'book')
  exitWithUsageError(`--kind takes faults or book, not "${options.kind}"`);
const count = wholeNumber('--count', options.count, 1);
const seed = wholeNumber('--seed', options.seed, 0);
if (options.system !== undefined && !SYSTEM_NAMES.includes(options.system))
  exitWithUsageError(`there is no system "${options.system}"; the systems are ${SYSTEM_NAMES.join(', ')}`);
const systems = options.system === undefined ? SYSTEM_NAMES : [options.system];

// This checkout always chooses the scenes, so that two checkouts explain the same ones.
const chooser = await loadLibrary('.');
const explainer =
  options.checkout === undefined
    ? chooser
    : await loadLibrary(resolve(process.env['INIT_CWD'] ?? '.', options.checkout));

const examples = options.kind === 'book' ? await loadExamplesOf(systems) : undefined;

const reports: SceneReport[] = [];
for (let index = 0; index < count; index++) {
  const scene = await (examples === undefined
    ? drawScene(chooser, systems, seed, index)
    : drawBookScene(chooser, examples, seed, index));
  const report = await reportScene(explainer, scene);
  if (options.words) reports.push(report);
  else console.log(options.json ? JSON.stringify({ scene: index + 1, ...report }) : formatReport(report, index + 1));
}
if (options.words) {
  const means = meanWords(reports);
  console.log(options.json ? JSON.stringify(means) : `mean words: why ${means.why}, play ${means.play}`);
}
