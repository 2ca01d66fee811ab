import { kindOf } from '../../../book/exercises/registry.ts';
import { FIGURE_WIDTH, type WorksheetPart } from '../../../book/exercises/worksheet.ts';
import type { Exercise } from '../../../book/types.ts';
import type { SessionApi } from '../../../session/types.ts';
import { layOutBlock } from '../../../view/render.ts';
import { box, element, escapeText, list, renderStyledLine, SCROLLABLE } from './markup.ts';
import { renderInlineProse, renderProse } from './prose.ts';
import type { ChapterSimulation } from './simulation.ts';

/** Renders the worksheet of any exercise as a box for the task and a box for its answer. */
export function renderExercise(exercise: Exercise, simulation: ChapterSimulation): string {
  const { task, answer } = kindOf(exercise).print(exercise, simulation.open);
  const session = simulation.open({});
  const render = (part: WorksheetPart): string => {
    const html = renderWorksheetPart(part, session, simulation);
    return html === '' || part.label === undefined ? html : element('p', escapeText(part.label)) + html;
  };
  return (
    box('ask', `Exercise: ${exercise.title}`, [renderProse(exercise.question), ...task.map(render)]) +
    box('key', 'Answer', [...answer.map(render), renderProse(exercise.lesson)])
  );
}

function renderWorksheetPart(part: WorksheetPart, session: SessionApi, simulation: ChapterSimulation): string {
  switch (part.kind) {
    case 'text':
      return renderProse(part.markdown);
    case 'answer':
      return element('p', element('b', escapeText(part.text)));
    case 'bullets': {
      const items = part.items.map((item, i) =>
        `${escapeText(item)} ${renderInlineProse(part.comments?.[i] ?? '')}`.trimEnd(),
      );
      return list('ul', items);
    }
    case 'numbered':
      return list('ol', part.items.map(escapeText));
    case 'figure':
      return element('pre', layOutBlock(part.block, FIGURE_WIDTH).map(renderStyledLine).join('\n'), SCROLLABLE);
    case 'transcript':
      return simulation.show(part.lines, session);
    case 'listing':
      return part.lines.length === 0
        ? ''
        : element('pre', escapeText(part.lines.map(({ source }) => source).join('\n')), SCROLLABLE);
    case 'check':
      return simulation.check(part.lines, session);
    case 'failure':
      return simulation.fail(part.problem.what, part.problem.at);
  }
}
