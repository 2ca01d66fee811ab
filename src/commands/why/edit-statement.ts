import { isProblem } from '../../core/problem.ts';
import { formatValue } from '../../lang/format.ts';
import { quote } from '../../lang/quoted-strings.ts';
import type { Statement, WordToken } from '../../lang/statement.ts';
import type { SessionInternals } from '../../session/command.ts';
import { findOptionSpec } from '../../session/options.ts';

// Builds the commands that `why` suggests or replays, by changing those that the user typed. With the edit
// `{ node: 'a', options: { level: 'one' } }`, `ana: read x@c` becomes `ana: read x@a level=one`.

/** A word or option of the new line. `from` is its position in the original line, by which the parts are sorted. */
interface Part {
  readonly from: number;
  text: string;
}

/** The parts of a statement to change. Those left undefined stay as they are. */
export interface StatementEdit {
  readonly verb?: string | undefined;
  readonly client?: string | undefined;
  /** Null removes the node, so that the client chooses one. */
  readonly node?: string | null | undefined;
  readonly words?: readonly WordToken[] | undefined;
  /** The options to set, under any of their names. Undefined removes one. */
  readonly options?: Readonly<Record<string, string | undefined>> | undefined;
  readonly background?: boolean;
}

/** Returns no statements if the line is invalid on the session's system. */
export function parseCommands(session: SessionInternals, line: string): readonly Statement[] {
  const statements = session.parse(line);
  return isProblem(statements) ? [] : statements;
}

/**
 * Changes a statement and keeps the order and spelling of its other parts. The result is parsed
 * from its text, so it runs exactly as it is printed. It is empty if the change is invalid.
 */
export function editStatement(
  session: SessionInternals,
  original: Statement,
  edit: StatementEdit,
): readonly Statement[] {
  const { system } = session.state;
  const {
    verb = original.verb,
    words = original.words,
    node = original.at?.text,
    background = original.background,
  } = edit;

  const parts = words.map((word): Part => ({ from: word.from, text: formatWord(word) }));
  if (node !== undefined && node !== null) {
    const hasKey = system.operations.some((spec) => spec.verb === verb && spec.params[0] === 'key');
    const wordBefore = parts[findWordBeforeNode(words, original.at, hasKey)];
    if (wordBefore === undefined) parts.push({ from: original.at?.from ?? words.at(-1)?.from ?? 0, text: `@${node}` });
    else wordBefore.text += `@${node}`;
  }

  const { kept, added } = editOptions(session, original, edit.options);
  const inOrder = [...parts, ...kept].sort((x, y) => x.from - y.from);
  const line = [verb, ...inOrder.map(({ text }) => text), ...added];
  if (background) line.push('&');
  return parseCommands(session, formatClientPrefix(original, edit) + line.join(' '));
}

/** Changes or removes the existing options, which keep their places. The changes that are left over add options. */
function editOptions(
  { state: { system } }: SessionInternals,
  original: Statement,
  options: StatementEdit['options'] = {},
): { readonly kept: readonly Part[]; readonly added: readonly string[] } {
  const canonical = (name: string): string => findOptionSpec(system, name, original.verb)?.name ?? name;
  const changes = new Map(Object.entries(options).map(([name, value]) => [canonical(name), { name, value }]));

  const kept: Part[] = [];
  for (const { name, written = name.text, value } of original.options) {
    const change = changes.get(canonical(name.text));
    changes.delete(canonical(name.text));
    const text = change === undefined ? formatWord(value) : change.value && formatValue(change.value);
    if (text !== undefined) kept.push({ from: name.from, text: `${written}=${text}` });
  }

  const added: string[] = [];
  for (const { name, value } of changes.values()) {
    if (value !== undefined) added.push(`${name}=${formatValue(value)}`);
  }
  return { kept, added };
}

/** The index of the word that `@node` is attached to, or -1. A new `@node` goes after the key. */
function findWordBeforeNode(words: readonly WordToken[], at: WordToken | undefined, hasKey: boolean): number {
  if (at === undefined) return hasKey ? 0 : -1;
  // Only the `@` lies between the end of that word and the node's name.
  return words.findIndex(({ to }) => to + 1 === at.from);
}

function formatClientPrefix(original: Statement, edit: StatementEdit): string {
  const client = edit.client ?? original.client?.name.text;
  if (client === undefined) return '';
  // A client's own node has no effect on a command that is sent to another.
  const home = edit.node === undefined ? original.client?.home : undefined;
  return home === undefined ? `${client}: ` : `${client}@${home.text}: `;
}

/** Operation `n` again, in the foreground and by the same client, optionally with changes. */
export function repeatCommand(session: SessionInternals, n: number, edit: StatementEdit = {}): readonly Statement[] {
  const { results, open, currentClient } = session.state;
  const statement = session.path().find((entry) => entry.n === n)?.statement;
  const client = (results.get(n) ?? open.get(n))?.client;
  if (statement === undefined) return [];
  return editStatement(session, statement, {
    ...edit,
    client: client === currentClient ? undefined : client,
    background: false,
  });
}

function formatWord({ text, quoted }: WordToken): string {
  return quoted ? quote(text) : text;
}
