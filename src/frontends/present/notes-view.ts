import { isProblem, type Problem } from '../../core/problem.ts';
import { type Line, styled, textBlock } from '../../view/block.ts';
import { type RenderOptions, render } from '../../view/render.ts';
import { quoteForShell } from '../diagnostics.ts';
import type { SavedPresentation } from './state-file.ts';

export interface NotesView extends RenderOptions {
  readonly height: number;
  /** The file as it was named on the command line. */
  readonly name: string;
  readonly saved: SavedPresentation | Problem | undefined;
  readonly isRunning: boolean;
  readonly nowMs: number;
  /** The number of rows scrolled past. */
  readonly scroll: number;
  /** True after a key that does nothing here, such as a clicker's. */
  readonly hasIgnoredKey: boolean;
}

/** Lays out the `--notes` screen. Also returns `scroll`, clamped to the length of the text. */
export function renderNotes(view: NotesView): { readonly rows: readonly string[]; readonly scroll: number } {
  const body = render([textBlock(...bodyLines(view))], view);
  const height = Math.max(1, view.height - 1);
  const scroll = Math.max(0, Math.min(view.scroll, body.length - height));
  const keys = styled(`${body.length > height ? '↑ ↓ scroll   ' : ''}q quits`, 'dim');
  const pointsToPresentation = view.hasIgnoredKey && view.isRunning;
  const status = pointsToPresentation
    ? [styled("Use the presentation's window to move on.", 'strong'), '   q quits']
    : [...clock(view), keys];
  const footer = render([{ kind: 'picture', lines: [status] }], view);
  return { rows: [...Array.from({ length: height }, (_, row) => body[scroll + row] ?? ''), ...footer], scroll };
}

function bodyLines({ saved, name }: NotesView): readonly Line[] {
  if (saved === undefined)
    return [
      ['Waiting for the presentation. In another terminal, run:'],
      [styled(`cap-tutor present ${quoteForShell(name)}`, 'command')],
    ];
  if (isProblem(saved)) return [[styled(`Cannot show the notes: ${saved}`, 'error')]];
  const { heading, note, command, answer } = saved.notes;
  const linesOf = (text: string): Line[] => text.split('\n').map((line) => [line]);
  return [
    [styled(heading, 'heading')],
    [],
    ...(note === '' ? [[styled('No note for this step.', 'dim')]] : linesOf(note)),
    ...(command === '' ? [] : [[], [styled('Next: ', 'dim'), styled(command, 'command')], ...linesOf(answer)]),
  ];
}

function clock({ saved, isRunning, nowMs }: NotesView): Line {
  if (saved === undefined || isProblem(saved)) return [];
  const seconds = Math.floor((saved.elapsedMs + (isRunning ? Math.max(0, nowMs - saved.savedAtMs) : 0)) / 1000);
  const time = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
  return [styled(`${time} elapsed`, 'strong'), isRunning ? '   ' : ', presentation closed   '];
}
