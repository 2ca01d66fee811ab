import { describeVerdict } from '../../book/exercises/view.ts';
import type { Line } from '../../view/block.ts';
import { styled } from '../../view/block.ts';
import type { QuestionView } from '../state/selectors.ts';

/** Headings and prompts of the page, as plain text. */
export const LABELS = {
  suggestions: 'Commands to try:',
  background: 'Optional background',
  backgroundEnd: 'End of the optional background',
  sandboxPanel: 'your commands',
  detourPanel: 'detour',
  brokenBlock: '✗ this block cannot be read: ',
  unexpectedResult: (failedExpectation: string): string => `✗ the chapter expects a different result: ${failedExpectation}`,
  comparisonVerdict: (same: boolean): string => (same ? 'same' : 'differ'),
} as const;

export function predictionVerdict(view: Exclude<QuestionView, { readonly kind: 'open' }>): readonly Line[] {
  if (view.kind === 'pending') return view.text === '' ? [] : [['Your answer: ', styled(view.text, 'strong')]];
  return describeVerdict(view.text === '' ? undefined : view.text, view.answer, view.isCorrect);
}
