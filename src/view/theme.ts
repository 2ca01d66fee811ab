import type { TextStyle } from './block.ts';

/**
 * Indexes into the fixed part of the 256-colour palette. Each has a contrast of at least 3:1 on
 * common light and dark backgrounds, which no choice among the 16 themed colours achieves.
 */
export const COLOURS = { blue: 33, teal: 30, green: 64, amber: 136, orange: 166, red: 196, purple: 134 } as const;

const colour = (name: keyof typeof COLOURS): string => `38;5;${COLOURS[name]}`;
const [BOLD, DIM, ITALIC, STRUCK] = ['1', '2', '3', '9'];

/** The SGR parameters of each style. A colour has one meaning, which a word or symbol always repeats. */
const SGR: Readonly<Record<TextStyle, readonly string[]>> = {
  command: [colour('blue')],
  quote: [],
  fault: [colour('orange')],
  stale: [colour('purple')],
  struck: [STRUCK, colour('red')],
  lost: [colour('red')],
  notice: [BOLD, ITALIC],
  ok: [colour('green')],
  added: [colour('green')],
  fail: [colour('red')],
  error: [colour('red')],
  removed: [colour('red')],
  unknown: [colour('amber')],
  leader: [BOLD, colour('teal')],
  accent: [BOLD, colour('teal')],
  key: [],
  value: [BOLD],
  node: [BOLD],
  strong: [BOLD],
  heading: [BOLD],
  dim: [DIM],
};

/** Wraps text in the escape sequences that set its style, and then resets all styles. */
export function applyStyle(text: string, style: TextStyle): string {
  return SGR[style].length === 0 ? text : `\u001b[${SGR[style].join(';')}m${text}\u001b[0m`;
}

/** Styles a command inside other styled text, which keeps its weight. */
export const styleInlineCommand = (text: string): string => `\u001b[${SGR.command.join(';')}m${text}\u001b[39m`;
