import { pushAll } from '../../../core/arrays.ts';
import { formatCommandLine } from '../../../reader/format/command-line.ts';
import { expandBackgroundParts, type PagePart, type RunPart } from '../../../reader/state/page-parts.ts';
import { hidesCommands, type ReaderState, runStateOf } from '../../../reader/state/reader-state.ts';
import { type CommandRow, commandRows, type QuestionView, questionViewOf } from '../../../reader/state/selectors.ts';
import { describeTask, LABELS, predictionVerdict } from '../../../reader/wording/labels.ts';
import type { Line } from '../../../view/block.ts';
import { hasLaneHeadings } from '../../../view/diagram/figure.ts';
import { lineWidth, wrapLine } from '../../../view/line-layout.ts';
import { render } from '../../../view/render.ts';
import { renderChoice } from './choice.ts';
import type { RowRenderer } from './renderer.ts';

/**
 * Columns between the page's aligned results and its longest command that leaves space for them.
 */
const RESULT_GAP = 3;

/** Renders each command with its result, followed by the question or the feedback. */
export function renderExampleRun(
  reading: ReaderState,
  run: RunPart,
  draw: RowRenderer,
  pageHeight: number,
): readonly string[] {
  const { state } = runStateOf(reading, run);
  const isSelected = reading.selectedRun === run || (reading.selectedRun === undefined && state === 'new');
  const bar: Line = [{ text: isSelected ? '▶ ' : '▌ ', style: isSelected || state !== 'done' ? 'accent' : 'dim' }];
  const rows = commandRows(reading, run);
  const column = resultColumn(reading, draw.width);
  const view = questionViewOf(reading, run);
  return [
    ...(run.title === undefined ? [] : [draw.line([{ text: run.title, style: 'strong' }])]),
    ...rows.flatMap((row, i) => {
      const rendered = renderCommand(row, bar, column, draw, pageHeight);
      // Blank rows let a diagram of several pages have them to itself.
      const isPaged = row.output.some(hasLaneHeadings) && rendered.includes('');
      return isPaged ? [...(i === 0 ? [] : ['']), ...rendered, ...(i === rows.length - 1 ? [] : [''])] : rendered;
    }),
    ...(hidesCommands(reading, run) ? draw.wrap([...bar, ...describeTask(runStateOf(reading, run))], 2) : []),
    ...(view === undefined ? [] : ['', ...renderQuestion(view, draw)]),
    ...(run.lesson === undefined || state !== 'done' ? [] : ['', ...draw.markdown(run.lesson)]),
  ];
}

const commandLengths = new WeakMap<readonly PagePart[], ReadonlySet<number>>();

export function resultColumn({ scenes, scene }: ReaderState, width: number): number {
  const parts = scenes[scene]?.parts ?? [];
  const lengths =
    commandLengths.get(parts) ??
    new Set(
      expandBackgroundParts(parts).flatMap((part) =>
        part.kind === 'run'
          ? part.lines.map(
              ({ statements }) => formatCommandLine(statements.filter(({ verb }) => verb !== 'expect')).source.length,
            )
          : [],
      ),
    );
  commandLengths.set(parts, lengths);
  const fitting = [...lengths].filter((length) => length <= width * 0.55);
  return Math.max(12, ...fitting) + RESULT_GAP;
}

/** `marker` replaces the bar on the command's first row. */
export function renderCommand(
  { source, settings, result: [result = [], ...more], output, failedExpectation }: CommandRow,
  bar: Line,
  column: number,
  draw: RowRenderer,
  pageHeight: number,
  marker: Line = bar,
): readonly string[] {
  const command: Line = [...marker, { text: source, style: 'command' }];
  const gap = Math.max(2, column + 2 - lineWidth(command));
  const combined: Line = result.length === 0 ? command : [...command, ' '.repeat(gap), ...result];
  const fits = lineWidth(combined) <= draw.width && more.every((line) => 2 + column + lineWidth(line) <= draw.width);
  const available = draw.width - 2;
  const rows = [
    // The result of a long command goes on its own row.
    ...(fits
      ? [draw.line(combined)]
      : [
          ...draw.wrap(command, 4),
          ...(result.length === 0 ? [] : wrapLine(result, Math.max(2, available - 2), 0)).map((line) =>
            draw.line([...bar, '  ', ...line]),
          ),
        ]),
    ...more.map((line) => draw.line([...bar, ' '.repeat(fits ? column : 2), ...line])),
    ...settings.map((setting) => draw.line([...bar, '  ', { text: setting, style: 'command' }])),
    ...(failedExpectation === undefined
      ? []
      : draw.wrap([...bar, { text: LABELS.unexpectedResult(failedExpectation), style: 'lost' }], 2)),
  ];
  for (const block of output) {
    const rendered = render([block], { ...draw.look, width: available }).map((row) => `  ${row}`);
    if (hasLaneHeadings(block)) appendDiagram(rows, rendered, pageHeight);
    else pushAll(rows, rendered);
  }
  return rows;
}

/** Repeats the heading after a blank row, at which a page can break, whenever a page is full. */
function appendDiagram(rows: string[], [heading = '', ...body]: readonly string[], pageHeight: number): void {
  rows.push(heading);
  for (const [i, row] of body.entries()) {
    if (i > 0 && rows.length - 1 - rows.lastIndexOf('') >= pageHeight) rows.push('', heading);
    rows.push(row);
  }
}

/** The question, followed by its choices or by the verdict on the reader's answer. */
export function renderQuestion(view: QuestionView, draw: RowRenderer, isPresented: boolean = false): readonly string[] {
  const question = draw.indent(2, (inner) => inner.markdown(view.ask));
  if (view.kind === 'open') return [...question, ...renderChoices(view, draw, isPresented)];
  const feedback = view.kind === 'graded' ? view.feedback : '';
  return [
    ...question,
    ...draw.indent(2, (inner) => [
      ...predictionVerdict(view).flatMap((line) => inner.wrap(line, 2)),
      ...inner.markdown(feedback),
    ]),
  ];
}

/** Renders the choices on one row if they fit, and otherwise one per row. */
function renderChoices(
  { choices, marked }: Extract<QuestionView, { readonly kind: 'open' }>,
  draw: RowRenderer,
  isPresented: boolean,
): readonly string[] {
  // Without a bracket, `1 40  2 45` would read as four numbers. A talk uses one form throughout.
  const bracket = isPresented || choices.some((text) => /^\d/.test(text)) ? ')' : '';
  const choiceLines = choices.map((text, i) => renderChoice(`${i + 1}${bracket}`, text, i === marked));
  const row = choiceLines.flatMap((line, i): Line => (i === 0 ? line : ['    ', ...line]));
  if (lineWidth(row) <= draw.width - 4) return [draw.line(['    ', ...row])];
  return choiceLines.flatMap((line) => draw.indent(4, (inner) => inner.wrap(line, 2)));
}
