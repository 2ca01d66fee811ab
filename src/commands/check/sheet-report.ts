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

// Reports on a "sheet", a history in the notation of a course's exercise sheet. src/checkers/sheets.ts judges it. For
// `check A: W(x)1; B: R(x)1`, the report repeats the history with numbers, and its verdicts include:
//
//   ✓ sequential: a legal order is #1 W(x)1, #2 R(x)1
//   ✓ causal, causal+, pram: because it is sequential

/** The models that courses ask about, strongest first. */
const COURSE_MODELS = [
  'linearizable',
  'sequential',
  'causal',
  'causal-convergent',
  'pram',
  // The session guarantees, such as read-your-writes.
  ...Object.keys(SESSION_VIOLATIONS),
];

export const listCourseModels = (): readonly RequestedModel[] =>
  COURSE_MODELS.flatMap((name) => findModel(name) ?? []).map((model) => ({ model }));

/** Judges the `named` models or, if there are none, those of a course. Yields lines of progress. */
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

/**
 * The history as it was understood, and then the verdicts. A session guarantee is shown only if it is violated, or if
 * the models `wereAskedFor`, by name or with `all`.
 */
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

  // Otherwise, each client gets a line with its operations in order.
  const nameWidth = Math.max(...operations.map(({ client }) => textWidth(client)));
  const lines = [...groupBy(operations, ({ client }) => client)].map(
    ([client, own]): Line => [
      styled(`${client}:${' '.repeat(nameWidth - textWidth(client))}`, 'node'),
      ...own.flatMap(({ n, label }) => [styled(`  #${n} `, 'dim'), label]),
    ],
  );
  return { kind: 'text', lines, hangingIndent: 4 };
}

/** Courses know causal-convergent as causal+. */
const nameOf = ({ model }: SheetVerdict): string => (model.aliases.includes('causal+') ? 'causal+' : model.name);

/** Models with the same explanation share a line. */
function renderVerdicts(verdicts: readonly SheetVerdict[]): readonly Line[] {
  const groups = groupBy(verdicts, (verdict) => explanationOf(verdict, verdicts));
  return [...groups].flatMap(([explanation, group]) => renderVerdictGroup(group, explanation));
}

/** The verdict's own reason, unless a shorter one can be shared with others. */
function explanationOf(verdict: SheetVerdict, all: readonly SheetVerdict[]): string {
  const findStronger = (weaker: SheetVerdict): SheetVerdict | undefined =>
    all.find((other) => listImplied(other, all).includes(weaker));
  const stronger = findStronger(verdict);
  if (stronger !== undefined) return `because it is ${nameOf(stronger)}`;

  // If there is no order to show, a satisfied model's reason is its definition.
  const hasOnlyDefinition = (other: SheetVerdict): boolean =>
    other.reason === other.model.says && findStronger(other) === undefined;
  const isOneOfSeveral = hasOnlyDefinition(verdict) && all.filter(hasOnlyDefinition).length > 1;
  return isOneOfSeveral ? 'no read violates them' : verdict.reason;
}

/** Any lines of the explanation after its first are the legal orders of single readers. */
function renderVerdictGroup(group: readonly SheetVerdict[], explanation: string): readonly Line[] {
  const [reason, ...orders] = explanation.split('\n');
  const names = group.map(nameOf);
  const valid = group[0]?.valid;
  if (valid === 'undecided') return [[styled(`? ${names.join(', ')}`, 'unknown'), `: ${reason}`]];
  const heading = valid ? styled(`✓ ${names.join(', ')}`, 'ok') : styled(`✗ not ${names.join(', not ')}`, 'fail');
  return [[heading, `: ${reason}`], ...orders.map((order) => [`  ${order}`])];
}
