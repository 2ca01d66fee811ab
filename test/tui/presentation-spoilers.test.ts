import '../harness/systems.ts';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { keyEvent } from '../../src/frontends/terminal/keys.ts';
import { HeadlessPresentation } from '../../src/frontends/tui/headless-presentation.ts';
import { disclosureOf } from '../../src/reader/controller/disclosure.ts';
import { stageSnapshot } from '../../src/reader/presentation/selectors.ts';
import { buildPresentationScenes } from '../../src/reader/presentation/steps.ts';
import { runStateOf } from '../../src/reader/state/reader-state.ts';
import { commandRows } from '../../src/reader/state/selectors.ts';
import { diagramOptions } from '../../src/reader/wording/header.ts';
import { buildStageModel } from '../../src/view/cluster/stage-model.ts';
import { listProjectFiles } from '../harness/project-files.ts';
import { PROJECT_ROOT } from '../harness/terminal.ts';

const LESSONS = [
  ...listProjectFiles(PROJECT_ROOT, 'chapters').filter((file) => /^\d+-.*\.md$/.test(file)),
  ...listProjectFiles(PROJECT_ROOT, 'chapters/workshops').map((file) => `workshops/${file}`),
];
const load = (file: string) => parseLesson(readFileSync(join(PROJECT_ROOT, 'chapters', file), 'utf8'), file).chapter;

/** What the audience sees of an example, and what the picture withholds. */
function frameOf({ state }: HeadlessPresentation, run) {
  const snapshot = stageSnapshot(state);
  const { nodes = [] } = snapshot ? buildStageModel(snapshot.overview, diagramOptions(state, snapshot)) : {};
  const { mask, hidesRoles, hidesVerdict } = disclosureOf(state);
  const { state: playback, shownSteps } = runStateOf(state.reading, run);
  return {
    place: `${state.presentation.scene + 1}, command ${shownSteps}, ${playback}`,
    values: nodes.flatMap(({ name, values, pods }) => [
      ...values.filter(({ kind }) => kind !== 'masked').map(({ key }) => ({ name, key })),
      ...(pods?.length ? [{ name, key: undefined }] : []),
    ]),
    isMasked: ({ name, key }) => mask.hidden.has(name) && (mask.hiddenKey ?? key) === key,
    withheld: { hidesRoles, hidesVerdict },
    outputs: commandRows(state.reading, run).map(({ output }) => output.length),
  };
}

/** Each step of a block, and the start of each animation, until the block is done. */
function walkBlock(show: HeadlessPresentation, scene: number, part: number) {
  const run = show.state.presentation.scenes[scene].parts[part];
  const frames = [];
  const isInBlock = () =>
    show.state.presentation.scene === scene && runStateOf(show.state.reading, run).state !== 'done';
  while (isInBlock()) {
    frames.push(frameOf(show, run));
    show.dispatch({ type: 'input', event: keyEvent('pagedown') });
    if (isInBlock() && runStateOf(show.state.reading, run).state === 'playing') frames.push(frameOf(show, run));
    show.dispatch({ type: 'skip-animation' });
  }
  return frames;
}

it.each(LESSONS)('no step of a prediction in %s shows what a later step hides', (file) => {
  const chapter = load(file);
  const spoilers = [];
  for (const [scene, { parts, steps }] of buildPresentationScenes(chapter).entries())
    for (const [part, { prediction }] of parts.entries()) {
      if (prediction === undefined) continue;
      const step = steps.findIndex(({ pending }) => pending?.part === part);
      const frames = walkBlock(new HeadlessPresentation(chapter, { position: { scene, step } }), scene, part);
      expect(frames).not.toEqual([]);
      for (const [i, { place, values, withheld, outputs }] of frames.entries())
        for (const later of frames.slice(i + 1)) {
          const shown = [
            ...values.filter(later.isMasked).map(({ name, key }) => `${key}@${name}`),
            ...Object.keys(withheld).filter((field) => later.withheld[field] && !withheld[field]),
            ...outputs.flatMap((count, line) => (count > later.outputs[line] ? `the output of line ${line + 1}` : [])),
          ];
          if (shown.length > 0) spoilers.push(`scene ${place}: ${shown}`);
        }
    }
  expect([...new Set(spoilers)]).toEqual([]);
});

it("masks the standbys of cap-60's failover from the first step, and shows the primary's payment", () => {
  const show = new HeadlessPresentation(load('workshops/cap-60.md'), { position: { scene: 5, step: 0 } });
  const pictures = [];
  while (!show.screen.includes('status on the new primary?')) {
    show.press('pagedown');
    pictures.push(show.screen.match(/order=\S+/g));
  }
  expect(pictures).toContainEqual(['order=paid', 'order=?', 'order=?']);
  for (const picture of pictures) expect(picture.slice(-2)).toEqual(['order=?', 'order=?']);
});
