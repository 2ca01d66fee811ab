import type { Problem } from '../../core/problem.ts';
import type { Block } from '../../view/block.ts';
import type { CommandLine } from '../types.ts';

/**
 * An exercise for print, in terms that any export format can write. The format adds the question,
 * hints and lesson. It runs the commands of all parts in order, in one new session.
 */
export interface Worksheet {
  readonly task: readonly WorksheetPart[];
  readonly answer: readonly WorksheetPart[];
}

/** The columns that a figure has as text, which are those of a page in an 80-column terminal. */
export const FIGURE_WIDTH = 74;

/** A part that turns out empty is left out together with its `label`. */
export type WorksheetPart = { readonly label?: string } & (
  | { readonly kind: 'text'; readonly markdown: string }
  /** The correct answer, as plain text. */
  | { readonly kind: 'answer'; readonly text: string }
  /** Plain text items. Each may be followed by the Markdown at the same index of `comments`. */
  | { readonly kind: 'bullets'; readonly items: readonly string[]; readonly comments?: readonly string[] }
  | { readonly kind: 'numbered'; readonly items: readonly string[] }
  | { readonly kind: 'figure'; readonly block: Block }
  /** Commands that are run and shown with their results. */
  | { readonly kind: 'transcript'; readonly lines: readonly CommandLine[] }
  /** Commands that are shown but not run. */
  | { readonly kind: 'listing'; readonly lines: readonly CommandLine[] }
  /** Expectations that are not shown. An export reports those that fail. */
  | { readonly kind: 'check'; readonly lines: readonly CommandLine[] }
  /** An error in the exercise, which an export reports. */
  | { readonly kind: 'failure'; readonly problem: Problem }
);
