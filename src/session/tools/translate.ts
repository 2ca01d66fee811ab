import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { formatValue } from '../../lang/format.ts';
import type { System, Tool, ToolForm } from '../../systems/system.ts';
import { findOptionSpec } from '../options.ts';
import { nodeOfAddress, readArguments, type ToolArguments } from './arguments.ts';
import { type Bindings, fillToolForm, matchForm, splitToolWords, type Word } from './forms.ts';
import { PROGRAM, systemOfProgram } from './parse-line.ts';

export interface Caller {
  readonly client: string;
  readonly nodes: readonly string[];
  /** The node that the client is at. */
  readonly home: string;
  /** The node to use if `home` is down and the command needs a running one. */
  readonly substitute: string | undefined;
  /** The node given as `@node`. */
  readonly at: string | undefined;
}

export interface Translation {
  readonly command: string;
  /** The node that the tool connects to, if one was named. */
  readonly node: string | undefined;
  /** The nodes named, if the tool was given several. */
  readonly endpoints?: readonly string[];
  readonly form: ToolForm;
  /** If set, a client of this name at `node` runs the command and chooses the server itself. */
  readonly routingClient?: string;
}

/** Translates a command of one of the system's tools. Returns undefined for any other text. */
export function translateCommand(source: string, system: System, caller: Caller): Translation | Problem | undefined {
  const [head = '', environment = '', name = ''] = PROGRAM.exec(source) ?? [];
  const tools = system.tools ?? [];
  const program = tools.find(({ programs }) => programs.includes(name.toLowerCase()));
  if (program !== undefined) return translateProgram(program, environment, source.slice(head.length), system, caller);
  if (name === '' && environment !== '' && source.startsWith('export'))
    return new Problem('there is no shell to keep a variable', 'put NAME=value before the program, on the same line');
  for (const tool of tools.filter(({ interactive }) => interactive === true)) {
    const words = splitQueries(source, tool).flat();
    // `set x wait=1` is our command with its value missing, not a write of "wait=1".
    if (tool.syntax === 'shell' && words.some(({ text, quoted }) => !quoted && /[=@|<>]/.test(text))) continue;
    const match = matchForm(tool, words);
    if (match !== undefined) return applyForm(tool, match.form, match.bindings, [], caller);
  }
  const owner = systemOfProgram(source);
  if (owner === undefined) return undefined;
  return new Problem(`${system.title} has no command "${name}"`, `it works after use ${owner}; commands here: ${system.verbs.join(', ')}`);
}

function translateProgram(
  tool: Tool,
  environment: string,
  rest: string,
  system: System,
  caller: Caller,
): Translation | Problem | undefined {
  const words = splitToolWords(rest, 'shell');
  const args = readArguments(tool, splitToolWords(environment, 'shell'), words);
  if (isProblem(args)) return args;
  const unchanged = tool.ownVerbs === true && environment === '' && args.words.length === words.length;
  if (unchanged && matchForm(tool, words) === undefined) return undefined;
  const stray = words.find(({ text, quoted }) => !quoted && /^(?:["'“‘]$|\||\d?>|<)/.test(text));
  if (stray !== undefined)
    return new Problem(`unexpected ${clipInput(stray.text)}`, 'close every quote, and leave out pipes and redirections');
  const result = tool.syntax === 'query' ? translateQueries(tool, args, system, caller) : translateWords(tool, args, system, caller);
  const [flag] = args.unsupported;
  const redirects = words.slice(0, -args.words.length).some(({ text }) => text === tool.redirectFlag);
  if (flag === undefined) return redirects && !isProblem(result) ? followRedirects(result, tool, system) : result;
  const remedy =
    tool.flagRemedies?.[flag.split('=')[0] ?? ''] ?? (isProblem(result) ? result.remedy : `nearest equivalent: ${result.command}`);
  return new Problem(`${tool.programs[0]} ${clipInput(flag)} is not simulated`, remedy);
}

function followRedirects(translation: Translation, { programs: [routingClient = ''] }: Tool, system: System): Translation {
  const { command, node } = translation;
  const isDataOperation = system.operations.some(({ verb, kind }) => kind !== 'admin' && command.startsWith(`${verb} `));
  return node === undefined || !isDataOperation ? translation : { ...translation, command: command.replace(/ @\S+$/, ''), routingClient };
}

function translateWords(tool: Tool, { words, bindings, options }: ToolArguments, system: System, caller: Caller): Translation | Problem {
  if (tool.clusterFlag !== undefined && bindings['host']?.includes(',') === true)
    return translateEndpointList(tool, { words, bindings, options, unsupported: [] }, system, caller);
  const match = matchForm(tool, words);
  if (match !== undefined) return applyForm(tool, match.form, { ...bindings, ...match.bindings }, options, caller);
  if (words.length === 0 && options.length === 0 && tool.interactive === true)
    return applyForm(tool, { typed: '', runs: 'as <client> @<node>' }, bindings, [], caller);
  const [verb = '', ...rest] = words.map(({ text }) => text);
  if (tool.ownVerbs === true && system.verbs.includes(verb)) {
    const args = rest.map((text) => (/^[\w-]+=[\w.:/-]+$/.test(text) ? text : formatValue(text)));
    return applyForm(tool, { typed: '', runs: `${verb} @<host>` }, bindings, [...args, ...options], caller);
  }
  return new Problem(
    `"${clipInput([tool.programs[0], verb, ...rest].join(' ').trim())}" is not simulated`,
    `nearest equivalents: ${tool.otherwise}; help ${system.name} lists the accepted forms`,
  );
}

const ENDPOINT_LIST_NOTE = 'The simulated client tries its own node first; the real one uses any endpoint that it can connect to.';

/** With several endpoints, a status command covers them all, and a request can go to any of them. */
function translateEndpointList(tool: Tool, args: ToolArguments, system: System, caller: Caller): Translation | Problem {
  if (caller.at !== undefined) return new Problem('a command can be sent to only one node', `leave out @${caller.at} or the endpoints`);
  const { host = '', ...bindings } = args.bindings;
  const endpoints: string[] = [];
  for (const address of host.split(',')) {
    const node = nodeOfAddress(tool, address, undefined, caller.home);
    if (isProblem(node)) return node;
    endpoints.push(node);
  }
  const { clusterFlag = '' } = tool;
  const clusterWide = [...args.words, { text: clusterFlag, quoted: false }];
  const words = matchForm(tool, clusterWide)?.form.typed.endsWith(clusterFlag) === true ? clusterWide : args.words;
  const result = translateWords(tool, { ...args, words, bindings }, system, caller);
  return isProblem(result) ? result : { ...result, endpoints, form: { note: ENDPOINT_LIST_NOTE, ...result.form } };
}

/** Translates a call such as `cqlsh b -e "CONSISTENCY ALL; SELECT …"`. */
function translateQueries(tool: Tool, args: ToolArguments, system: System, caller: Caller): Translation | Problem {
  const bindings = { ...args.bindings };
  for (const [i, text] of [...args.words.map((word) => word.text), bindings['database'] ?? ''].entries()) {
    const meaning = /[:=/]/.test(text) ? 'host' : tool.positionals?.[i];
    if (text === '') continue;
    if (meaning !== undefined) bindings[meaning] = text;
    else if (i < args.words.length)
      return new Problem(`unexpected argument "${clipInput(text)}"`, `nearest equivalents: ${tool.otherwise}`);
  }
  const settings: string[] = [];
  const words: Word[] = [];
  for (const query of splitQueries(bindings['query'] ?? '', tool)) {
    const setting = words.length === 0 ? matchForm(tool, query) : undefined;
    if (setting?.form.runs?.startsWith(SESSION_SETTING) === true)
      settings.push(...fillToolForm(setting.form.runs.slice(SESSION_SETTING.length), setting.bindings).split(' '));
    else words.push(...(words.length === 0 ? [] : [{ text: ';', quoted: false }]), ...query);
  }
  if (words.length === 0 && settings.length > 0)
    return new Problem('this setting would end with the connection', `nearest equivalent: ${SESSION_SETTING}${settings.join(' ')}`);
  // A session setting affects only some operations: a read has no commit level.
  const verb = matchForm(tool, words)?.form.runs?.split(' ')[0] ?? '';
  const options = [
    ...args.options,
    ...settings.filter((setting) => findOptionSpec(system, setting.split('=')[0] ?? '', verb) !== undefined),
  ];
  const result = translateWords(tool, { ...args, words, bindings, options }, system, caller);
  if (!isProblem(result) || !words.some(isTerminator)) return result;
  return new Problem('these statements cannot run as one command', `give each its own call; ${result.remedy}`);
}

const SESSION_SETTING = 'config session ';
const isTerminator = ({ text, quoted }: Word): boolean => !quoted && /^(?:;|\\g)$/i.test(text);

function splitQueries(source: string, { syntax }: Tool): readonly (readonly Word[])[] {
  const queries: Word[][] = [[]];
  for (const word of splitToolWords(source, syntax)) {
    if (isTerminator(word)) queries.push([]);
    else queries.at(-1)?.push(word);
  }
  return queries.filter((query) => query.length > 0);
}

function applyForm(tool: Tool, form: ToolForm, given: Bindings, options: readonly string[], caller: Caller): Translation | Problem {
  const { host: address, hostPort, directory, source, ...values } = given;
  const { keyspace = '' } = values;
  if (caller.nodes.includes(keyspace)) return new Problem(`${keyspace} would be read as a keyspace`, `name the node with -h ${keyspace}`);
  const local = caller.at ?? caller.home;
  const named = address ?? (hostPort === undefined ? undefined : 'localhost');
  const host =
    named === undefined
      ? (caller.at ?? directory?.split('/').findLast((part) => caller.nodes.includes(part)))
      : nodeOfAddress(tool, named, hostPort, local);
  const bindings: Bindings = {
    ...values,
    client: caller.client,
    node: local,
    running: caller.substitute ?? local,
    ...(typeof host === 'string' ? { host, node: host, running: host } : {}),
  };
  if (source !== undefined) {
    const node = nodeOfAddress(tool, source, values['port'], typeof host === 'string' ? host : local);
    if (isProblem(node)) return node;
    bindings['source'] = node;
  }
  if (form.runs === undefined)
    return new Problem(form.note ?? 'this command is not simulated', `nearest equivalent: ${fillToolForm(form.nearest ?? '', bindings)}`);
  const command = [fillToolForm(form.runs, bindings), ...options].join(' ');
  if (isProblem(host)) return new Problem(host.what, `${host.remedy}; nearest equivalent: ${command}`);
  if (caller.at !== undefined && host !== caller.at)
    return new Problem('a command can be sent to only one node', `leave out @${caller.at} or the host`);
  if (directory === undefined || host !== undefined) return { command, node: host, form };
  return {
    command,
    node: host,
    form: { ...form, note: `The data directory names no node, so this ran on ${local}. ${form.note ?? ''}`.trim() },
  };
}
