import { isProblem } from '../../core/problem.ts';
import { parseLine } from '../../lang/parse.ts';
import type { Statement, WordToken } from '../../lang/statement.ts';
import type { SessionInternals } from '../../session/command.ts';
import { findOptionSpec } from '../../session/options.ts';
import type { OperationSpec, System } from '../../systems/index.ts';
import type { ResultRecord } from '../../view/view-model.ts';

/**
 * Translates a script for systems that have their own syntax for register operations
 * (`apply x image=v`) and their own node names (`cp3`).
 */

const DEFAULT_TEMPLATES = { write: 'set {key} {value}', read: 'read {key}', delete: 'delete {key}' } as const;
type Kind = keyof typeof DEFAULT_TEMPLATES;

const kindOf = ({ kind }: OperationSpec): string => (kind === 'merge' ? 'write' : kind);

function templateOf({ operations }: System, kind: Kind): string {
  return (
    operations.find((spec) => spec.registerTemplate !== undefined && kindOf(spec) === kind)?.registerTemplate ??
    DEFAULT_TEMPLATES[kind]
  );
}

/**
 * Translates a statement for the session's cluster. `names` are the script's node names, and
 * `systems` are those whose syntax it may use.
 */
export function translateStatement(
  original: Statement,
  session: SessionInternals,
  names: readonly string[],
  systems: readonly System[],
): Statement {
  const { nodes, system } = session.state.setup;
  const statement = withoutForeignDriver(resolveForeignTool(original, session, systems), system);
  const translateNode = (word: WordToken): WordToken =>
    nodes.includes(word.text) ? word : { ...word, text: nodes[names.indexOf(word.text)] ?? word.text };
  const { text, at, client, background, place } = statement;
  const { verb, verbAt, words, options } = translateOperation(statement, system, systems) ?? statement;
  return {
    text,
    verb,
    verbAt,
    options,
    background,
    place,
    words: session.commandFor(verb)?.group === 'faults' ? words.map(translateNode) : words,
    ...(at === undefined ? {} : { at: translateNode(at) }),
    ...(client === undefined
      ? {}
      : { client: client.home === undefined ? client : { ...client, home: translateNode(client.home) } }),
  };
}

/** Rewrites a command of another compared system's tool in our language. */
function resolveForeignTool(statement: Statement, session: SessionInternals, systems: readonly System[]): Statement {
  for (const system of [session.state.system, ...systems]) {
    const resolved = session.resolve(statement, { system: system.name });
    if (!isProblem(resolved))
      return system === session.state.system || resolved.tool === undefined ? statement : resolved;
  }
  return statement;
}

/** `driver=` selects a client library, so a system without that choice uses its own. */
function withoutForeignDriver(statement: Statement, system: System): Statement {
  if (statement.verb === 'config' || findOptionSpec(system, 'driver', statement.verb) !== undefined) return statement;
  return { ...statement, options: statement.options.filter(({ name }) => name.text !== 'driver') };
}

/**
 * Rewrites a write, read or delete from another system's syntax, keeping any extra options. Returns
 * undefined for other statements.
 */
function translateOperation(statement: Statement, system: System, systems: readonly System[]): Statement | undefined {
  for (const kind of Object.keys(DEFAULT_TEMPLATES) as Kind[]) {
    const targetTemplate = templateOf(system, kind);
    for (const template of systems
      .map((other) => templateOf(other, kind))
      .filter((other) => other !== targetTemplate)) {
      const templateOptions = statement.options.filter(({ name }) => template.includes(` ${name.text}=`));
      const tokens = [
        statement.verb,
        ...statement.words.map(({ text }) => text),
        ...templateOptions.map(({ name, value }) => `${name.text}=${value.text}`),
      ];
      const [, key, value] =
        new RegExp(`^${template.replace('{key}', '(\\S+)').replace('{value}', '(.*)')}$`).exec(tokens.join(' ')) ?? [];
      if (key === undefined) continue;
      const parsed = parseLine(
        targetTemplate.replace('{key}', () => key).replace('{value}', () => JSON.stringify(value)),
      );
      const translated = isProblem(parsed) ? undefined : parsed[0];
      return (
        translated && {
          ...translated,
          options: [...translated.options, ...statement.options.filter((option) => !templateOptions.includes(option))],
        }
      );
    }
  }
  return undefined;
}

/** If reading a register returns a table, uses the cell that writes update as the value read. */
export function withScalarValue(row: ResultRecord, system: System): ResultRecord {
  const field = /(\w+)=\{value\}/.exec(templateOf(system, 'write'))?.[1];
  const value = field === undefined || row.key === undefined ? undefined : row.table?.[0]?.[field];
  return value === undefined ? row : { ...row, value, answered: true };
}
