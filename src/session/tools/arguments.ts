import { Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import type { Tool } from '../../systems/system.ts';
import { type Bindings, fillToolForm, type Word } from './forms.ts';

export interface ToolArguments {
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
  const harmless = tool.harmless?.split(' ') ?? [];
  // Other tools take a word such as `-1` as a number.
  const flagPattern = tool.strictArguments === true || tool.syntax === 'query' ? /^-./ : /^-\D/;

  const all = [...environment, ...args];
  const given: GivenFlag[] = [];
  let flagsEnded = false;
  for (let i = 0; i < all.length; i++) {
    const word = all[i] as Word;
    const isFlag = i < environment.length || (!flagsEnded && flagPattern.test(word.text));
    if (!isFlag) {
      result.words.push(word);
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
const isPartOfCommand = ({ ownVerbs, forms }: Tool, { text }: Word): boolean =>
  ownVerbs === true || forms.some(({ typed }) => typed.split(/[ [\]|]/).includes(text));

/** Some flags are simulated only with certain commands or values. */
function exceedsLimit({ flagLimits }: Tool, { name, value }: GivenFlag, command: string): boolean {
  const limit = flagLimits?.[`${name}=${value}`] ?? flagLimits?.[name];
  return limit?.command?.test(command) === false || limit?.value?.test(value ?? '') === false;
}

/** Splits `--host=b` or `-hb` into a name and a value. */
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
  if (meaning === 'unsupported' || (meaning === 'hostName' && /[:=@]/.test(value)))
    result.unsupported.push(`${name}=${value}`);
  else if (meaning === 'hostName') bindings['host'] = value;
  else if (meaning === 'query') result.queries.push(value);
  else if (meaning.includes('=')) result.options.push(fillToolForm(meaning, { value }));
  // Endpoints accumulate. For any other flag, the last value wins.
  else bindings[meaning] = meaning === 'host' && meaning in bindings ? `${bindings[meaning]},${value}` : value;
}

const ADDRESS = /^(?:[a-z+]+:\/\/)?(?:[^@/]*@)?([\w.-]+)(?::(\d+))?(?:\/(?:0|[a-z][\w-]*)?)?$/i;
const CONNECTION_STRING = /^(?: *(?:host|port|user|dbname|password|sslmode)=\S+(?= |$))+$/;

export interface Endpoint {
  readonly node: string;
  readonly port: number | undefined;
}

/** Reads `b`, `b:2379`, a URL or `host=b port=5432`. `localNode` stands for localhost. */
export function parseAddress(
  ports: readonly number[],
  address: string,
  port: string | undefined,
  localNode: string,
): Endpoint | Problem {
  if (address.includes(',')) return new Problem('a simulated request goes to one endpoint', 'name one node');
  const field = (name: string): string | undefined => new RegExp(`\\b${name}=(\\S+)`).exec(address)?.[1];
  const [host = '', givenPort = port] = CONNECTION_STRING.test(address)
    ? [field('host'), field('port')]
    : (ADDRESS.exec(address)?.slice(1) ?? []);
  const isLocal = host === 'localhost' || host === '127.0.0.1';
  if (!isLocal && !/^[a-z]/i.test(host))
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
