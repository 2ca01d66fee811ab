import { isProblem } from '../../core/problem.ts';
import type { Statement } from '../../lang/statement.ts';
import type { SessionApi } from '../../session/types.ts';
import { parseFragment } from '../markdown/fragment.ts';
import { descendantsOf } from '../markdown/model.ts';
import type { Prediction } from '../types.ts';

export const codeSpansOf = (markdown: string): readonly string[] =>
  descendantsOf(parseFragment(markdown)).flatMap((element) => (element.kind === 'code' ? [element.text] : []));

/** The commands among `sources`. Other text, such as a node's name, is left out. */
export const parseCommands = (session: SessionApi, sources: readonly string[]): readonly Statement[] =>
  sources.flatMap((source) => {
    const statements = session.parse(source);
    return isProblem(statements) ? [] : statements.filter(({ verb }) => session.hasCommand(verb));
  });

/** The node that a command addresses: c in both `read x@c` and `ana@c: read x`. */
const nodeOf = ({ at, client }: Statement): string | undefined => (at ?? client?.home)?.text;

/** A command without its client and node, with its options sorted and their values in lower case. */
const requestOf = ({ verb, words, options }: Statement): string =>
  [
    verb,
    ...words.map(({ text }) => text),
    ...options.map(({ name, value }) => `${name.text}=${value.text.toLowerCase()}`).sort(),
  ].join(' ');

/** If the suggested command names no client or no node, any will do. */
export const isSameCommand = (suggested: Statement, typed: Statement): boolean =>
  requestOf(suggested) === requestOf(typed) &&
  [undefined, nodeOf(typed)].includes(nodeOf(suggested)) &&
  [undefined, typed.client?.name.text].includes(suggested.client?.name.text);

/** True if `sources` hold commands, and all of them are among those `typed`. */
export function hasRunAll(session: SessionApi, sources: readonly string[], typed: readonly Statement[]): boolean {
  const suggested = parseCommands(session, sources);
  return suggested.length > 0 && suggested.every((command) => typed.some((other) => isSameCommand(command, other)));
}

export const hintsOf = (prediction: Prediction | undefined): readonly string[] =>
  prediction?.hint === undefined ? [] : [prediction.hint, ...(prediction.laterHints ?? [])];
