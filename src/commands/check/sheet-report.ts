import { findModel } from '../../checkers/index.ts';
import type { TypedHistory } from '../../checkers/model.ts';
import type { RequestedModel } from '../../checkers/model-selection.ts';
import { labelOperation, SESSION_VIOLATIONS } from '../../checkers/sheet-reasons.ts';
import { judgeSheet, listImplied, type SheetVerdict } from '../../checkers/sheets.ts';
import { groupBy } from '../../core/arrays.ts';
import { textWidth } from '../../core/text-width.ts';
import { operationAt } from '../../history/columns.ts';
import { type Block, type Line, styled } from '../../view/block.ts';
import { figureBlock } from '../../view/diagram/figure.ts';
import { drawTimeline, type OperationInterval, type TimelineData } from '../../view/diagram/timeline.ts';

/** The models that courses ask about, strongest first. */
const COURSE_MODELS = [
  'linearizable',
  'sequential',
  'causal',
  'causal-convergent',
  'pram',
  ...Object.keys(SESSION_VIOLATIONS),
];

export const listCourseModels = (): readonly RequestedModel[] =>
  COURSE_MODELS.flatMap((name) => findModel(name) ?? []).map((model) => ({ model }));

/** Judges the `named` models or, if there are none, those of a course. */
export function* judgeSheetModels(
  sheet: TypedHistory,
  named: readonly RequestedModel[],
  steps?: number,
): Generator<string, readonly SheetVerdict[]> {
  const verdicts: SheetVerdict[] = [];
  for (const request of named.length > 0 ? named : listCourseModels())
    verdicts.push(yield* judgeSheet(request, sheet, steps));
  return verdicts;
}

/** The history as it was understood, and then the verdicts. A session guarantee is shown if it was asked for or is violated. */
export function renderSheetReport(
  sheet: TypedHistory,
  verdicts: readonly SheetVerdict[],
  wereAskedFor: boolean,
): readonly Block[] {
  const shown = verdicts.filter(
    ({ model, valid }) => wereAskedFor || valid === false || !(model.name in SESSION_VIOLATIONS),
  );
  const notes: Line = [styled(`note: ${sheet.columns.notes.join('; ')}`, 'dim')];
  return [drawSheet(sheet), { kind: 'text', lines: [notes, ...renderVerdicts(shown)], hangingIndent: 2 }];
}

/** Draws bars only if the sheet has times, so that the picture claims no more than the text did. */
export function drawSheet({ columns }: TypedHistory): Block {
  const operations = Array.from(columns.id, (n, row): OperationInterval => {
    const { client, callRank, returnRank } = operationAt(columns, row);
    const label = labelOperation(columns, row);
    return { n, client, label, callUs: callRank, returnUs: returnRank, status: 'ok', result: '', hidesOutcome: true };
  });
  const data: TimelineData = { operations, faults: [], nowUs: columns.ranks, ordered: true };
  // The last line of a timeline only says that it is not to scale.
  if (columns.sheet?.isTimed === true)
    return figureBlock({ kind: 'timeline', data }, (width) => drawTimeline(data, width).slice(0, -1));
  const nameWidth = Math.max(...operations.map(({ client }) => textWidth(client)));
  const lines = [...groupBy(operations, ({ client }) => client)].map(
    ([client, own]): Line => [
      styled(`${client}:${' '.repeat(nameWidth - textWidth(client))}`, 'node'),
      ...own.flatMap(({ n, label }) => [styled(`  #${n} `, 'dim'), label]),
    ],
  );
  return { kind: 'text', lines, hangingIndent: 4 };
}

const nameOf = ({ model }: SheetVerdict): string => (model.aliases.includes('causal+') ? 'causal+' : model.name);

/** Models that fail for one reason share a line, and so do those that a stronger one implies, or that only have their definition. */
function renderVerdicts(verdicts: readonly SheetVerdict[]): readonly Line[] {
  const findStronger = (verdict: SheetVerdict): SheetVerdict | undefined =>
    verdicts.find((other) => listImplied(other, verdicts).includes(verdict));
  const definitions = verdicts.filter(
    (verdict) => verdict.reason === verdict.model.says && findStronger(verdict) === undefined,
  );
  const keyOf = (verdict: SheetVerdict): string => {
    const stronger = findStronger(verdict);
    if (stronger !== undefined) return `because it is ${nameOf(stronger)}`;
    return definitions.length > 1 && definitions.includes(verdict) ? 'no read violates them' : verdict.reason;
  };
  return [...groupBy(verdicts, keyOf)].flatMap(([text, same]): readonly Line[] => {
    const [reason, ...orders] = text.split('\n');
    const names = same.map(nameOf);
    const valid = same[0]?.valid;
    if (valid === 'undecided') return [[styled(`? ${names.join(', ')}`, 'unknown'), `: ${reason}`]];
    const heading = valid ? styled(`✓ ${names.join(', ')}`, 'ok') : styled(`✗ not ${names.join(', not ')}`, 'fail');
    return [[heading, `: ${reason}`], ...orders.map((order) => [`  ${order}`])];
  });
}
