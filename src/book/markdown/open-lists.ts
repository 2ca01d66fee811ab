import type { Token, Tokens } from 'marked';

// A pause ends a run of lines, and with it the list items that were open. The next run is lexed
// after a stand-in for each of them, so that its lines keep their depth.

const STAND_IN = '<!-- continued item -->';

/** One line for each list item that is open at the end of `tokens`, outermost first. */
export function reopenListItems(tokens: readonly Token[], indent: number = 0): readonly string[] {
  const last = tokens.findLast(({ type }) => type !== 'space');
  const item = last?.type === 'list' ? (last as Tokens.List).items.at(-1) : undefined;
  const marker = /^ *\S+ {1,4}/.exec(item?.raw ?? '')?.[0];
  if (item === undefined || marker === undefined) return [];
  return [' '.repeat(indent) + marker + STAND_IN, ...reopenListItems(item.tokens, indent + marker.length)];
}

export const isReopened = ({ text }: Tokens.ListItem): boolean => text.startsWith(STAND_IN);
