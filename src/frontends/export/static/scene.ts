import { runToCompletion } from '../../../core/run-to-completion.ts';
import { compareScenarios } from '../../../reader/playback/compare-scenarios.ts';
import { SceneRunner } from '../../../reader/playback/scene-runner.ts';
import type { ComparisonPart, PagePart, Scene } from '../../../reader/state/page-parts.ts';
import { LABELS } from '../../../reader/wording/labels.ts';
import { renderExercise } from './exercises.ts';
import { element, escapeText, SCROLLABLE, table } from './markup.ts';
import { renderNodes } from './prose.ts';
import type { ChapterSimulation } from './simulation.ts';

export function renderScene(scene: Scene, simulation: ChapterSimulation): string {
  const runner = new SceneRunner(scene, simulation.open);
  return scene.parts.map((part) => renderPart(part, runner, simulation)).join('');
}

function renderPart(part: PagePart, runner: SceneRunner, simulation: ChapterSimulation): string {
  switch (part.kind) {
    case 'text':
      return renderNodes(part.nodes);
    case 'background': {
      // It stays open, because this text is also what is printed.
      const content = part.parts.map((inner) => renderPart(inner, runner, simulation));
      if (part.isDetails) return content.join('\n');
      return element('div', [element('header', LABELS.background), ...content], { class: 's-background' });
    }
    case 'picture':
      return element('pre', escapeText(part.rows.join('\n')), SCROLLABLE);
    case 'run':
      return simulation.showRecording(part, runToCompletion(runner.play(part)));
    case 'comparison':
      return renderComparison(part, simulation);
    case 'exercise':
      return renderExercise(part.exercise, simulation);
    case 'broken':
      return simulation.fail(part.problem.what, part.problem.at);
    case 'score':
      return '';
  }
}

function renderComparison(part: ComparisonPart, simulation: ChapterSimulation): string {
  const { nodeName, scenarios } = part.block;
  const { cards, same } = runToCompletion(compareScenarios(part, simulation.open));
  const rows = cards.map(({ title, holds }) => [
    escapeText(title),
    holds.map((value) => element('code', escapeText(value))).join('<br>'),
  ]);
  return [
    table(['Scenario', escapeText(`Stored on ${nodeName}`)], rows),
    element(
      'p',
      escapeText(`The state of ${nodeName} ${same ? 'is the same in both' : 'differs between the'} scenarios.`),
    ),
    ...scenarios.map(({ lines }) => simulation.check(lines)),
  ].join('');
}
