import { isProblem } from '../../core/problem.ts';
import { parseLine } from '../../lang/parse.ts';
import type { Statement, StatementOption, WordToken } from '../../lang/statement.ts';
import type { SessionInternals } from '../../session/command.ts';
import { findOptionSpec } from '../../session/options.ts';
import type { OperationSpec, System } from '../../systems/index.ts';
import type { ResultRecord } from '../../view/view-model.ts';

// Lets `compare` run one script on systems that have their own syntax and node names. For Kubernetes, `set x v` becomes
// `apply x image=v`, and the script's third node, `c`, becomes its third node, `cp3`.
//
// A template is a system's syntax for writing, reading or deleting a register (a key with one value), such as
// `apply {key} image={value}`. A statement that matches another system's template is rewritten with this system's.

const DEFAULT_TEMPLATES = { write: 'set {key} {value}', read: 'read {key}', delete: 'delete {key}' } as const;
type RegisterOperation = keyof typeof DEFAULT_TEMPLATES;

const kindOf = ({ kind }: OperationSpec): string => (kind === 'merge' ? 'write' : kind);

function templateOf({ operations }: System, kind: RegisterOperation): string {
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
  // A name that this cluster lacks stands for the node at the same position.
  const translateNode = (word: WordToken): WordToken =>
    nodes.includes(word.text) ? word : { ...word, text: nodes[names.indexOf(word.text)] ?? word.text };

  const { text, at, client, background, place } = statement;
  const { foregroundLimitUs } = original;
  const { verb, verbAt, words, options } = translateOperation(statement, system, systems) ?? statement;
  const isFault = session.commandFor(verb)?.group === 'faults';
  const translatedClient = client?.home === undefined ? client : { ...client, home: translateNode(client.home) };
  return {
    text,
    verb,
    verbAt,
    options,
    background,
    place,
    // Only a fault's words are taken for nodes. Those of an operation may be keys or values.
    words: isFault ? words.map(translateNode) : words,
    ...(foregroundLimitUs !== undefined && { foregroundLimitUs }),
    ...(at && { at: translateNode(at) }),
    ...(translatedClient && { client: translatedClient }),
  };
}

/**
 * Rewrites a command of another compared system's tool, such as `etcdctl put x 1`, in the command language. The first
 * system that accepts the statement decides.
 */
function resolveForeignTool(statement: Statement, session: SessionInternals, systems: readonly System[]): Statement {
  for (const system of [session.state.system, ...systems]) {
    const resolved = session.resolve(statement, { system: system.name });
    if (isProblem(resolved)) continue;
    const isForeignTool = system !== session.state.system && resolved.tool !== undefined;
    return isForeignTool ? resolved : statement;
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
  for (const kind of Object.keys(DEFAULT_TEMPLATES) as RegisterOperation[]) {
    const ownTemplate = templateOf(system, kind);
    for (const other of systems) {
      const template = templateOf(other, kind);
      const match = template === ownTemplate ? undefined : matchTemplate(template, statement);
      if (match !== undefined) return fillTemplate(ownTemplate, match);
    }
  }
  return undefined;
}

interface TemplateMatch {
  readonly key: string;
  /** Undefined for a read or a delete. */
  readonly value: string | undefined;
  /** The statement's options that the template does not mention, such as `timeout=`. */
  readonly extraOptions: readonly StatementOption[];
}

function matchTemplate(template: string, { verb, words, options }: Statement): TemplateMatch | undefined {
  const isInTemplate = ({ name }: StatementOption): boolean => template.includes(` ${name.text}=`);
  const tokens = [
    verb,
    ...words.map(({ text }) => text),
    ...options.filter(isInTemplate).map(({ name, value }) => `${name.text}=${value.text}`),
  ];
  const pattern = new RegExp(`^${template.replace('{key}', '(\\S+)').replace('{value}', '(.*)')}$`);
  const [, key, value] = pattern.exec(tokens.join(' ')) ?? [];
  if (key === undefined) return undefined;
  return { key, value, extraOptions: options.filter((option) => !isInTemplate(option)) };
}

function fillTemplate(template: string, { key, value, extraOptions }: TemplateMatch): Statement | undefined {
  // The replacements are functions, so that a `$` in the key or value has no special meaning.
  const parsed = parseLine(template.replace('{key}', () => key).replace('{value}', () => JSON.stringify(value)));
  const statement = isProblem(parsed) ? undefined : parsed[0];
  return statement && { ...statement, options: [...statement.options, ...extraOptions] };
}

/** If reading a register returns a table, uses the cell that writes update as the value read. */
export function withScalarValue(row: ResultRecord, system: System): ResultRecord {
  // For `apply {key} image={value}`, this is `image`.
  const field = /(\w+)=\{value\}/.exec(templateOf(system, 'write'))?.[1];
  const value = field === undefined || row.key === undefined ? undefined : row.table?.[0]?.[field];
  return value === undefined ? row : { ...row, value, answered: true };
}
