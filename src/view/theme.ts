import type { TextStyle } from './block.ts';

/**
 * The SGR parameters for each style, limited to the 16 colours that terminal themes control. Red is
 * reserved for failures and losses, and a word or symbol always carries the same information.
 */
const SGR: Readonly<Record<TextStyle, string>> = {
  ok: '32',
  fail: '31',
  unknown: '33',
  stale: '35',
  leader: '1;36',
  cut: '33',
  lost: '31',
  struck: '9;31',
  down: '2',
  key: '36',
  value: '1',
  node: '36',
  dim: '2',
  strong: '1',
  accent: '1;34',
  heading: '1',
  error: '31',
  added: '32',
  removed: '31',
  command: '36',
};

/** Wraps text in the escape sequences that set and reset its style. */
export function applyStyle(text: string, style: TextStyle): string {
  return `\u001b[${SGR[style]}m${text}\u001b[0m`;
}
