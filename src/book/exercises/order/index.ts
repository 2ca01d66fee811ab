import type { Problem } from '../../../core/problem.ts';
import { runToCompletion } from '../../../core/run-to-completion.ts';
import type { Line } from '../../../view/block.ts';
import { styled } from '../../../view/block.ts';
import { formatRoundedTime } from '../../../view/rounded-time.ts';
import { statementTextsOf } from '../../command-lines.ts';
import { commentsIn } from '../../parse/fields.ts';
import { describeRejection, findRejection } from '../../run/statements.ts';
import type { SessionFactory } from '../../types.ts';
import type { ExerciseKind } from '../kind.ts';
import { puzzleInteraction } from '../puzzle/interaction.ts';
import { printUnsolvable, validateNearMisses } from '../puzzle/rules.ts';
import type { PuzzleState } from '../puzzle/state.ts';
import type { ViewPart } from '../view.ts';
import { statusMark } from '../view.ts';
import type { Worksheet } from '../worksheet.ts';
import { measureItems, orderRules } from './grade.ts';
import type { OrderExercise } from './parse.ts';
import { parseOrderExercise } from './parse.ts';

export const orderKind: ExerciseKind<OrderExercise> = {
  id: 'order',
  parsers: { order: parseOrderExercise },
  markdownFields: ['feedback'],
  findHiddenComment: commentsIn('setup', 'command', 'items.when'),
  scoring: 'exercise',
  premises: ({ command }) => statementTextsOf(command),
  minutes: 1,
  player: puzzleInteraction(orderRules, viewOrder),
  readingText: () => [],
  validate: validateOrder,
  hasAssertion: () => true,
  generator: () => undefined,
  print: printOrder,
};

/** The items, then the order chosen so far with its results. */
function viewOrder(
  _: OrderExercise,
  { choices, picks, result }: PuzzleState,
  verdict: readonly ViewPart[],
): readonly ViewPart[] {
  const items = choices?.steps[0]?.options ?? [];
  const options = items.map(({ id, text }) => ({ text, enabled: result !== undefined || !picks.includes(id) }));
  const lines = items.map((_, i): Line => {
    const item = items.find(({ id }) => id === picks[i]);
    if (item === undefined) return [styled('  …', 'dim')];
    // An order of events has a result for each item. An order of operations has a single one, which marks no line.
    const itemResult = result?.results.length === items.length ? result.results[i] : undefined;
    const when: Line =
      itemResult?.afterUs === undefined ? [] : [styled(`   after ${formatRoundedTime(itemResult.afterUs)}`, 'dim')];
    return [itemResult === undefined ? '  ' : statusMark(itemResult.held), item.text, ...when];
  });
  return [
    { kind: 'choices', label: 'Items to put in order', options, isOrdering: true },
    { kind: 'checklist', title: 'Your order:', lines },
    ...verdict,
  ];
}

function validateOrder(order: OrderExercise, open: SessionFactory, strict: boolean): readonly (string | Problem)[] {
  const inCommands = findRejection('its setup or command', open({}).fork(), [...order.setup, ...order.command]);
  if (inCommands.length > 0) return inCommands;
  const { rejections } = runToCompletion(measureItems(order, open));
  const inConditions = rejections.flatMap((problem, i) => describeRejection(`the condition of item ${i + 1}`, problem));
  if (inConditions.length > 0) return inConditions;

  const { steps } = runToCompletion(orderRules.listChoices(order, open));
  if (runToCompletion(orderRules.solve(order, open)) === undefined) return ['it has no correct answer'];

  // Every step offers the same options. A near miss, which is a foreseen wrong answer, must be a permutation of them.
  const shown = steps[0]?.options.map(({ id }) => id) ?? [];
  const isTrivial = strict && runToCompletion(orderRules.grade(order, shown, open)).correct;
  const nearMissErrors = validateNearMisses(order, strict, (near) => {
    const answer = near.answer.map((id) => id ?? '');
    if (answer.toSorted().join() !== shown.toSorted().join()) return `must list each item once: ${shown.join(', ')}`;
    return [runToCompletion(orderRules.grade(order, answer, open))];
  });
  return [...(isTrivial ? ['its items are already in a correct order'] : []), ...nearMissErrors];
}

function printOrder(order: OrderExercise, open: SessionFactory): Worksheet {
  const options = runToCompletion(orderRules.listChoices(order, open)).steps[0]?.options ?? [];
  const items = new Map(options.map(({ id, text }) => [id, text]));
  const solution = runToCompletion(orderRules.solve(order, open))?.map((id) => items.get(id) ?? '');
  return {
    task: [{ kind: 'bullets', label: 'Put these in order:', items: [...items.values()] }],
    answer: [solution === undefined ? printUnsolvable(order) : { kind: 'numbered', items: solution }],
  };
}
