import { Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import type { Tool } from '../../systems/system.ts';
import { type Bindings, fillToolForm, type Word } from './forms.ts';

// Reads the command line of a real tool. `Tool.flags` gives each flag that takes a value its meaning: an option of ours
// such as `timeout=<value>`, `ignored`, `unsupported`, `query`, or the name under which to bind the value, such as
// `host`. An environment variable is read like a flag. For example, the arguments of
//
//   etcdctl --endpoints=b:2379 --command-timeout 2s get x
//
// are the words `get x`, the binding `{ host: 'b:2379' }` and the option `timeout=2s`.

export interface ToolArguments {
  /** The arguments that are not flags. */
  readonly words: Word[];
  readonly bindings: Bindings;
  /** The value of each query flag. */
  readonly queries: string[];
  /** Options to append to the translated command. */
  readonly options: string[];
  /** Flags and environment variables that the tool does not declare. */
  readonly unsupported: string[];
}

/** Separates a program's flags and environment variables from its other arguments. */
export function readArguments(
  tool: Tool,
  environment: readonly Word[],
  args: readonly Word[],
): ToolArguments | Problem {
  const result: ToolArguments = { words: [], bindings: {}, queries: [], options: [], unsupported: [] };
  const meanings = new Map(
    Object.entries(tool.flags ?? {}).flatMap(([names, to]) => names.split(' ').map((name) => [name, to] as const)),
  );
  // A harmless flag, or `flag=value`, cannot change a simulated result.
  const harmless = tool.harmless?.split(' ') ?? [];
  // A query tool, or a strict one such as pg_rewind, takes `-1` for a flag. For redis-cli, it is a number.
  const flagPattern = tool.strictArguments === true || tool.syntax === 'query' ? /^-./ : /^-\D/;

  const all = [...environment, ...args];
  const given: GivenFlag[] = [];
  let flagsEnded = false;
  for (let i = 0; i < all.length; i++) {
    const word = all[i] as Word;
    const isFlag = i < environment.length || (!flagsEnded && flagPattern.test(word.text));
    if (!isFlag) {
      result.words.push(word);
      // For redis-cli, everything after the first such word belongs to the command.
      flagsEnded ||= tool.flagsFirst === true;
      continue;
    }
    if (word.text === '--') {
      flagsEnded = true;
      continue;
    }

    const [name, attached] = splitFlag(word.text, meanings, tool);
    const meaning = meanings.get(name);
    if (harmless.includes(word.text)) {
      given.push({ name, value: attached });
    } else if (meaning !== undefined) {
      // Without an attached value, the flag consumes the next word.
      const value = attached ?? all[++i]?.text;
      if (value === undefined) return new Problem(`${name} needs a value`, `write the value after ${name}`);
      given.push({ name, value });
      applyFlag(result, name, meaning, value, harmless);
    } else if (isPartOfCommand(tool, word)) {
      result.words.push(word);
    } else {
      result.unsupported.push(word.text);
    }
  }

  const command = result.words.map(({ text }) => text).join(' ');
  for (const flag of given) {
    if (exceedsLimit(tool, flag, command)) result.unsupported.push(formatFlag(flag));
  }
  return result;
}

interface GivenFlag {
  readonly name: string;
  readonly value: string | undefined;
}

const formatFlag = ({ name, value }: GivenFlag): string => (value === undefined ? name : `${name}=${value}`);

/** True for a flag that the tool's verbs or forms read themselves. */
function isPartOfCommand({ ownVerbs, forms }: Tool, { text }: Word): boolean {
  const wordsOfForm = (typed: string): readonly string[] => typed.split(/[ [\]|]/);
  return ownVerbs === true || forms.some(({ typed }) => wordsOfForm(typed).includes(text));
}

/** Some flags are simulated only with certain commands or values, such as etcdctl's `-w` with `simple` or `table`. */
function exceedsLimit({ flagLimits }: Tool, { name, value }: GivenFlag, command: string): boolean {
  const limit = flagLimits?.[`${name}=${value}`] ?? flagLimits?.[name];
  return limit?.command?.test(command) === false || limit?.value?.test(value ?? '') === false;
}

/**
 * Splits `--host=b` into a name and a value, unless the tool wants `separateValues`, as redis-cli does. Splits `-hb` if
 * the tool accepts `attachedValues`, as psql does.
 */
function splitFlag(text: string, meanings: ReadonlyMap<string, string>, tool: Tool): readonly [string, string?] {
  if (tool.separateValues === true && text.startsWith('-')) return [text];
  const [name = '', ...value] = text.split('=');
  if (meanings.has(name)) return value.length === 0 ? [name] : [name, value.join('=')];
  return tool.attachedValues === true ? [text.slice(0, 2), text.slice(2)] : [text];
}

function applyFlag(
  result: ToolArguments,
  name: string,
  meaning: string,
  value: string,
  harmless: readonly string[],
): void {
  const { bindings } = result;
  if (meaning === 'ignored' || harmless.includes(`${name}=${value}`)) return;

  // A `hostName` is a host without a port, a user or other parameters.
  const isBadHostName = meaning === 'hostName' && /[:=@]/.test(value);
  const isOptionTemplate = meaning.includes('=');
  if (meaning === 'unsupported' || isBadHostName) result.unsupported.push(`${name}=${value}`);
  else if (meaning === 'hostName') bindings['host'] = value;
  else if (meaning === 'query') result.queries.push(value);
  else if (isOptionTemplate) result.options.push(fillToolForm(meaning, { value }));
  // Endpoints accumulate. For any other flag, the last value wins.
  else if (meaning === 'host' && 'host' in bindings) bindings['host'] = `${bindings['host']},${value}`;
  else bindings[meaning] = value;
}

/** `[scheme://][user@]host[:port][/database]`. It captures the host and the port. */
const ADDRESS = /^(?:[a-z+]+:\/\/)?(?:[^@/]*@)?([\w.-]+)(?::(\d+))?(?:\/(?:0|[a-z][\w-]*)?)?$/i;
/** PostgreSQL's `host=b port=5432`, with no other fields than these. */
const CONNECTION_STRING = /^(?: *(?:host|port|user|dbname|password|sslmode)=\S+(?= |$))+$/;

/** Both parts are undefined if the address has neither of the two forms. */
function splitAddress(address: string): { readonly host: string | undefined; readonly port: string | undefined } {
  if (CONNECTION_STRING.test(address)) {
    const field = (name: string): string | undefined => new RegExp(`\\b${name}=(\\S+)`).exec(address)?.[1];
    return { host: field('host'), port: field('port') };
  }
  const [, host, port] = ADDRESS.exec(address) ?? [];
  return { host, port };
}

export interface Endpoint {
  readonly node: string;
  readonly port: number | undefined;
}

/**
 * Reads `b`, `b:2379`, a URL or `host=b port=5432`. `ports` are those that a node listens on, with the default first.
 * `port` is one that was given separately, and applies if the address has none. `localNode` stands for localhost.
 */
export function parseAddress(
  ports: readonly number[],
  address: string,
  port: string | undefined,
  localNode: string,
): Endpoint | Problem {
  if (address.includes(',')) return new Problem('a simulated request goes to one endpoint', 'name one node');
  const { host = '', port: givenPort = port } = splitAddress(address);
  const isLocal = host === 'localhost' || host === '127.0.0.1';
  const mayBeNodeName = /^[a-z]/i.test(host);
  if (!isLocal && !mayBeNodeName)
    return new Problem(
      `the address "${clipInput(address)}" is not simulated`,
      `use a node name without parameters, such as ${localNode}`,
    );
  if (givenPort !== undefined && !ports.map(String).includes(givenPort))
    return new Problem(
      `port ${clipInput(givenPort)} is not simulated`,
      `use a node name as the host, with ${ports.length === 0 ? 'no port' : `port ${ports.join(' or ')}`}`,
    );
  return { node: isLocal ? localNode : host, port: givenPort === undefined ? ports[0] : Number(givenPort) };
}
