import { toPlainText } from '../core/text.ts';
import type { ResultRecord } from './view-model.ts';

export { toPlainText };

/**
 * A semantic style, which the theme maps to a colour. Colour is never the only signal: a word or
 * symbol always accompanies it.
 */
export type TextStyle =
  | 'ok'
  | 'fail'
  | 'unknown'
  | 'stale'
  | 'leader'
  | 'fault'
  | 'notice'
  | 'lost'
  | 'struck'
  | 'key'
  | 'value'
  | 'node'
  | 'dim'
  | 'strong'
  | 'accent'
  | 'heading'
  | 'error'
  | 'added'
  | 'removed'
  | 'command'
  /** A backtick around a command. It is left out where the command has a look of its own. */
  | 'quote';

export interface StyledSpan {
  readonly text: string;
  readonly style: TextStyle;
}

/** One line of printable text, made of unstyled strings and styled spans. */
export type Line = readonly (string | StyledSpan)[];

/**
 * A unit of output. Commands return blocks, and `render` lays them out for a given width, with or
 * without colour, in Unicode or ASCII.
 */
export type Block =
  /**
   * Word-wrapped text, with an optional hanging indent for continuation lines. `isMilestones` marks
   * the events during a wait, which may give away the answer to a question. `isRemedies` marks the
   * suggestions of `why`, which may solve an exercise.
   */
  | {
      readonly kind: 'text';
      readonly lines: readonly Line[];
      readonly hangingIndent?: number;
      readonly isMilestones?: true;
      readonly isRemedies?: true;
    }
  /** Preformatted lines, which are truncated with `…` and never wrapped. */
  | { readonly kind: 'picture'; readonly lines: readonly Line[] }
  /** Machine-readable lines, which are never wrapped or truncated. */
  | { readonly kind: 'verbatim'; readonly lines: readonly string[] }
  | { readonly kind: 'table'; readonly columns: readonly TableColumn[]; readonly rows: readonly (readonly Line[])[] }
  /** A tree drawn with branch lines, as in the output of `why`. */
  | { readonly kind: 'tree'; readonly roots: readonly TreeNode[] }
  /**
   * The result of a client operation. `late` marks a background (`&`) operation that finished
   * during another command; it is prefixed with its number and text.
   */
  | { readonly kind: 'outcome'; readonly row: ResultRecord; readonly late: boolean }
  /** A drawing whose layout depends on the available width. */
  | { readonly kind: 'drawing'; readonly draw: (width: number) => readonly Line[] };

export interface TableColumn {
  readonly title: string;
  readonly align: 'left' | 'right';
  /** If the table is too wide, columns with `shrink` are truncated first, and then text wraps. */
  readonly shrink?: boolean;
}

export interface TreeNode {
  readonly line: Line;
  readonly children: readonly TreeNode[];
}

export function styled(text: string, style: TextStyle): StyledSpan {
  return { text, style };
}

/** Finds the commands in a generated sentence by their backticks. The rest gets `style`. */
export function styleCommands(sentence: string, style?: TextStyle): Line {
  return sentence.split(/`([^`]+)`/).flatMap((text, i): Line => {
    if (i % 2 === 1) return [styled('`', 'quote'), styled(text, 'command'), styled('`', 'quote')];
    return [style === undefined ? text : styled(text, style)];
  });
}

export function textBlock(...lines: Line[]): Block {
  return { kind: 'text', lines };
}

/** A line's text as the web page shows it, without the backticks around commands. */
export const visibleText = (line: Line): string =>
  toPlainText(line.filter((piece) => typeof piece === 'string' || piece.style !== 'quote'));
