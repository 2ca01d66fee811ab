import { Problem } from '../core/problem.ts';
import { clipInput } from '../core/text.ts';
import { sourceSpanOf } from '../lang/argument-reader.ts';
import type { Statement } from '../lang/statement.ts';
import type { System } from '../systems/index.ts';
import { visibleOptionsOf } from './options.ts';

/**
 * Maps verbs from other tools to ours for "did you mean" suggestions. Edit distance would not lead
 * from `select` to `read`.
 */
export const VERB_SYNONYMS: Readonly<Record<string, string>> = {
  select: 'read',
  fetch: 'read',
  insert: 'set',
  update: 'set',
  del: 'delete',
  rm: 'delete',
  incr: 'add',
  start: 'restart',
  boot: 'restart',
  freeze: 'pause',
  unpause: 'resume',
  split: 'partition',
  isolate: 'partition',
  mend: 'heal',
  drop: 'loss',
  sleep: 'wait',
  ls: 'show',
  map: 'show',
  explain: 'why',
  assert: 'expect',
  verify: 'check',
  record: 'save',
  source: 'load',
  clock: 'skew',
};

/** Remedies for shell commands that have no equivalent verb. */
export const SHELL_VERB_REMEDIES: ReadonlyMap<string, string> = new Map([
  ['echo', 'write the text as a # comment; cap-tutor run --echo prints comments'],
  ['clear', 'Ctrl-L clears the screen in cap-tutor repl; reset empties the cluster'],
]);

/** Removes a leading tool name: `kubectl get pods` becomes `get pods`. */
export function stripToolPrefix(statement: Statement, { commandPrefixes }: System): Statement {
  const [first, ...words] = statement.words;
  if (first === undefined || first.quoted || commandPrefixes?.includes(statement.verb) !== true) return statement;
  return { ...statement, verb: first.text.toLowerCase(), verbAt: sourceSpanOf(first), words };
}

/** A command that works on this system. */
export function exampleCommandFor({ verbs, operations }: System): string {
  return verbs.includes('set') ? 'set x apple' : (operations[0]?.example ?? 'help');
}

/** The system's own commands, including `config` and `member` where it supports them. */
export function listCommands(system: System): string {
  const verbs = new Set(system.verbs);
  if (visibleOptionsOf(system, 'config').length > 0) verbs.add('config');
  if (system.membershipRequest !== undefined) verbs.add('member');
  return `${system.title} commands: ${[...verbs].join(', ')}`;
}

/**
 * The error for an unsupported subcommand such as `kubectl logs`. It suggests no similar built-in
 * command, since the user named the tool.
 */
export function unsupportedToolCommand({ verb: tool }: Statement, { verb, verbAt }: Statement, { verbs }: System): Problem {
  return new Problem(`unknown command "${clipInput(verb)}" for "${tool}" in this model`, `supported commands: ${verbs.join(', ')}`, verbAt);
}
