import { visibleCommandsOf } from '../../book/command-lines.ts';
import { kindOf } from '../../book/exercises/registry.ts';
import type { WorksheetPart } from '../../book/exercises/worksheet.ts';
import { parseFragment } from '../../book/markdown/fragment.ts';
import { plainText } from '../../book/markdown/model.ts';
import type { Chapter } from '../../book/types.ts';
import { openSession } from '../../commands/index.ts';
import { createPresentation, type PresentationPosition, pendingPart } from '../../reader/presentation/state.ts';
import { render } from '../../view/render.ts';
import { OUTPUT_FORMAT } from './speaker-notes.ts';

/** The notes take no keys while an answer is simulated, so a very slow one is abandoned. */
const MAX_SIMULATION_MS = 20_000;
const TOO_SLOW = new Error('It takes too long to simulate in advance.');

/** The answer to the exercise that is open at `position`, as plain text. */
export function printAnswerAt(chapter: Chapter, position: PresentationPosition): string {
  const open = pendingPart(createPresentation(chapter, position));
  if (open?.kind !== 'exercise') return '';
  const { trackedWrites } = chapter;
  const deadline = performance.now() + MAX_SIMULATION_MS;
  const onSlice = (): void => {
    if (performance.now() > deadline) throw TOO_SLOW;
  };
  try {
    const { answer } = kindOf(open.exercise).print(open.exercise, (options) =>
      openSession({ trackedWrites, ...options, onSlice }),
    );
    return answer
      .flatMap((part) => {
        const lines = printPart(part).filter((line) => line !== '');
        return lines.length === 0 || part.label === undefined ? lines : [part.label, ...lines];
      })
      .join('\n');
  } catch (error) {
    if (error === TOO_SLOW) return TOO_SLOW.message;
    throw error;
  }
}

const printMarkdown = (markdown: string): readonly string[] => parseFragment(markdown).map((node) => plainText([node]));

/** Commands are not run, because the presentation's next steps show their results. */
function printPart(part: WorksheetPart): readonly string[] {
  switch (part.kind) {
    case 'text':
      return printMarkdown(part.markdown);
    case 'answer':
      return [part.text];
    case 'bullets':
      return part.items.map((item, i) => [`- ${item}`, ...printMarkdown(part.comments?.[i] ?? '')].join(' '));
    case 'numbered':
      return part.items.map((item, i) => `${i + 1}. ${item}`);
    case 'figure':
      return render([part.block], OUTPUT_FORMAT);
    case 'transcript':
    case 'listing':
      return part.lines.flatMap((line) => (visibleCommandsOf([line]).length === 0 ? [] : [`> ${line.source}`]));
    case 'check':
      return [];
    case 'failure':
      return [part.problem.what];
  }
}
