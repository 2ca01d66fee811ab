import { systemOf } from '../commands/compare/run-comparison.ts';
import { isProblem, Problem } from '../core/problem.ts';
import { splitList } from '../core/shell-words.ts';
import { isMisspelling } from '../core/suggest.ts';
import { clipInput, joinWithAnd } from '../core/text.ts';
import type { SessionApi } from '../session/types.ts';
import { systems } from '../systems/index.ts';

// The value of `--systems`. PowerShell passes `etcd,mongodb` as `etcd mongodb`, but that is also a
// valid item of the list: etcd with one node, named mongodb.

/** Whitespace before a word that is not a setting such as `level=one`. */
const SPACE_BEFORE_NAME = /\s+(?![^\s=]*=|\s)/;

/** Splits an item at spaces if its words are systems, perhaps misspelt, and not nodes. A setting stays with its system. */
export function splitAtSystems(item: string): readonly string[] {
  const pieces = item.split(SPACE_BEFORE_NAME);
  return pieces.every(resemblesSystem) ? pieces : [item];
}

function resemblesSystem(piece: string): boolean {
  const [word = ''] = piece.split(/\s/);
  return systemOf(word) !== undefined || systems.some(({ name }) => isMisspelling(word, name));
}

/** Splits at commas, and also at the spaces of an item that is not a valid cluster. */
export function parseSystemList(session: SessionApi, text: string): readonly string[] {
  const items = text.split(',').map((item) => item.trim());
  return items.flatMap((item) => (isProblem(session.parse(`use ${item}`)) ? splitAtSystems(item) : [item]));
}

/** The warning for a valid item whose node names are all names of systems. */
export function warnOfJoinedSystems(item: string): Problem | undefined {
  const words = splitList(item);
  const [system, ...nodes] = words;
  if (nodes.length === 0 || words.some((word) => systemOf(word) === undefined)) return undefined;

  const names = nodes.length === 1 ? `a node named ${nodes[0]}` : `nodes named ${joinWithAnd(nodes)}`;
  return new Problem(
    `"${clipInput(item, 200)}" was read as ${system} with ${names}`,
    `to name several systems, put the list in quotes: --systems "${words.join(',')}"`,
  );
}
