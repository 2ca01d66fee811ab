import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { formatValue } from '../../lang/format.ts';
import type { OperationSpec, Options, System, Tool, ToolForm, ToolTarget } from '../../systems/system.ts';
import { UnavailableCommand } from '../command-suggestions.ts';
import { findOptionSpec } from '../options.ts';
import { parseAddress, readArguments, type ToolArguments } from './arguments.ts';
import { type Bindings, fillToolForm, matchForm, splitToolWords, type Word } from './forms.ts';
import { PROGRAM, systemOfProgram } from './parse-line.ts';

// Translates a real tool's command into one of ours, as text. Each system declares its tools as data (`Tool` in
// systems/system.ts). For `etcdctl --endpoints=b:2379 get x`:
//
// 1. `translateProgram` separates the flags, which bind `host`, from the words `get x` (arguments.ts).
// 2. `translateWords` finds the form `get <key>` (forms.ts), and `applyForm` fills in its `read <key> @<host> …`.
// 3. `connect` adds what follows from starting a program, such as its default options.
//
// A query tool such as psql has its command in a flag, so `translateQueries` first extracts the words. A command may
// also be typed without its program, as at the tool's own prompt. It then needs only the second step.
//
// A form pairs a pattern, `typed`, with our command, `runs`. Bindings are the values of their `<placeholders>`. They
// come from the words, from flags (`host`, `database`, `directory`), and from `completeBindings`. A client's session is
// its open transaction and its own settings.
//
// A result of undefined means that the text is no tool's command. A `Problem` means that it is, but is not simulated.

/** The client that typed the command, and what the translation needs to know about the cluster. */
export interface Caller {
  readonly client: string;
  readonly nodes: readonly string[];
  /** The node that the client is at. */
  readonly home: string;
  /** The node to use if `home` is down and the command needs a running one. */
  readonly substitute: string | undefined;
  /** The node given as `@node`. */
  readonly at: string | undefined;
  readonly settings: Options;
  /** The settings of the client's own connection. */
  readonly sessionSettings: Options;
  /** False if the node is down or paused. */
  readonly isRunning: (node: string) => boolean;
  /** True if the client has an open transaction or settings of its own. */
  readonly hasSession: (client: string) => boolean;
  /** True if a fault applies to the caller's client itself, such as `partition you`. */
  readonly hasOwnFault: boolean;
  readonly inTransaction: boolean;
  readonly targetOf: (values: Bindings, client: string) => ToolTarget;
}

export interface Translation {
  readonly command: string;
  /** See `Statement.impliedOptions`. */
  readonly impliedOptions?: readonly string[];
  /** The node that the tool connects to, if one was named. */
  readonly node: string | undefined;
  /** The nodes named, if the tool was given several. */
  readonly endpoints?: readonly string[];
  readonly form: ToolForm;
  readonly bindings: Bindings;
  /** The port that the command's program would connect to. */
  readonly port: number | undefined;
  /** If set, a client of this name at `node` runs the command and chooses the server itself. */
  readonly routingClient?: string;
  /** If set, this client runs the command, because the caller's session must not affect it. */
  readonly separateClient?: string;
}

/**
 * If the command is refused as typed, this tries the tools' respellings, and notes those that it took. A respelling
 * corrects a slip that the real tool rejects: `redis-cli -h b:6379` becomes `redis-cli -h b -p 6379`.
 */
export function translateCommand(source: string, system: System, caller: Caller): Translation | Problem | undefined {
  const asTyped = translateAsTyped(source, system, caller);
  if (!isProblem(asTyped)) return asTyped;

  const notes: string[] = [];
  let respelled = source;
  for (const { from, to, note } of system.tools?.flatMap(({ respellings = [] }) => respellings) ?? []) {
    const next = respelled.replace(from, to);
    if (next === respelled) continue;
    respelled = next;
    notes.push(note);

    const result = translateAsTyped(respelled, system, caller);
    if (result === undefined || isProblem(result)) continue;
    const allNotes = [result.form.note ?? '', ...notes].join(' ').trim();
    return { ...result, form: { ...result.form, note: allNotes } };
  }
  return asTyped;
}

function translateAsTyped(source: string, system: System, caller: Caller): Translation | Problem | undefined {
  const [head = '', environment = '', name = ''] = PROGRAM.exec(source) ?? [];
  const tools = system.tools ?? [];
  const named = tools.find(({ programs }) => programs.includes(name.toLowerCase()));
  if (named?.forms.length === 0)
    return new Problem(`${name} is not simulated`, `nearest equivalent: ${named.otherwise}`);
  if (named !== undefined) return translateProgram(named, environment, source.slice(head.length), system, caller);

  const onlyExportsVariables = name === '' && environment !== '' && source.startsWith('export');
  if (onlyExportsVariables)
    return new Problem('there is no shell to keep a variable', 'put NAME=value before the program, on the same line');

  for (const tool of tools.filter(({ interactive }) => interactive === true)) {
    const result = translateAtPrompt(tool, source, system, caller);
    if (result !== undefined) return result;
  }

  const owner = systemOfProgram(source);
  if (owner === undefined) return undefined;
  return new UnavailableCommand(`${system.title} has no command "${name}"`, `it works after use ${owner}`);
}

/** The signs of our options, nodes and operators. */
const OWN_SYNTAX = /[=@|<>]/;

/** Translates a command that is typed without its program's name, such as `SELECT …`. */
function translateAtPrompt(
  tool: Tool,
  source: string,
  system: System,
  caller: Caller,
): Translation | Problem | undefined {
  const words = splitQueries(source, tool).flat();
  // `set x wait=1` is our command with its value missing, not a write of "wait=1".
  if (tool.syntax === 'shell' && words.some(({ text, quoted }) => !quoted && OWN_SYNTAX.test(text))) return undefined;
  const match = matchForm(tool, words, caller.settings);
  if (match === undefined) return undefined;

  const result = tool.checkQueries?.([source], true) ?? applyForm(tool, match.form, match.bindings, [], caller);
  if (isProblem(result) || tool.defaultsAtPrompt !== true) return result;

  // At cqlsh's prompt, a query gets the tool's default levels, unless the user has chosen one of them.
  const settings = { ...caller.settings, ...caller.sessionSettings };
  const hasOwnSetting = Object.keys(tool.defaults ?? {}).some((option) => option in settings);
  return hasOwnSetting ? result : { ...result, ...addDefaults(result.command, tool, system, settings) };
}

/** A quote that is not closed, a pipe, or a redirection such as `2>`. */
const STRAY_SHELL_SYNTAX = /^(?:["'“‘]$|\||\d?>|<)/;

/** Translates a command that starts a program. `environment` is the text before its name, and `rest` the text after. */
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
  args.bindings['program'] = tool.programs[0] ?? '';

  // kubectl's subcommands are verbs of ours (`ownVerbs`), so our parser reads a plain `kubectl get pods`. The tool
  // still claims a line that matches a form or its pattern `precedes`, as `kubectl drain` does.
  const isPlainOwnVerb = tool.ownVerbs === true && environment === '' && args.words.length === words.length;
  const precedes = tool.precedes?.test(`${tool.programs[0]} ${rest.trim()}`) === true;
  if (isPlainOwnVerb && !precedes && matchForm(tool, words, caller.settings) === undefined) return undefined;

  const stray = words.find(({ text, quoted }) => !quoted && STRAY_SHELL_SYNTAX.test(text));
  if (stray !== undefined)
    return new Problem(
      `unexpected ${clipInput(stray.text)}`,
      'close every quote, and leave out pipes and redirections',
    );

  const result =
    tool.syntax === 'query' ? translateQueries(tool, args, system, caller) : translateWords(tool, args, system, caller);
  const [unsupported] = args.unsupported;
  if (unsupported !== undefined) return refuseFlag(tool, unsupported, result);
  if (isProblem(result)) return result;

  const leadingFlags = words.slice(0, -args.words.length).map(({ text }) => text);
  return connect(result, tool, leadingFlags, system, caller);
}

/** The error for a flag that is not simulated. `withoutFlag` is the translation of the rest of the command. */
function refuseFlag(tool: Tool, flag: string, withoutFlag: Translation | Problem): Problem {
  const [program] = tool.programs;
  const isNegativeNumber = /^-\d/.test(flag);
  if (tool.strictArguments === true && isNegativeNumber)
    return new Problem(
      `${clipInput(flag)} is not simulated here, because ${program} reads it as a flag`,
      'put -- before it',
    );

  const [name = ''] = flag.split('=');
  const generalRemedy = isProblem(withoutFlag)
    ? withoutFlag.remedy
    : `without that flag, the command is: ${withoutFlag.command}`;
  return new Problem(`${program} ${clipInput(flag)} is not simulated`, tool.flagRemedies?.[name] ?? generalRemedy);
}

/** Applies what follows from starting a program: its port, its defaults and its own connection. */
function connect(
  translation: Translation,
  tool: Tool,
  flags: readonly string[],
  system: System,
  caller: Caller,
): Translation | Problem {
  const [verb = ''] = translation.command.split(' ');
  const operation = system.operations.find((spec) => spec.verb === verb);
  const refusal = checkConnection(translation, tool, operation);
  if (refusal !== undefined) return refusal;

  // After `begin`, a `psql -c …` opens a new connection, which has neither the caller's transaction nor its settings.
  // So a separate client runs the command. But that client would escape a fault such as `partition you`. In that case,
  // keep the caller and override its settings, unless it is in a transaction.
  const { form, node, endpoints } = translation;
  const [program = ''] = tool.programs;
  const needsConnection = tool.syntax === 'query' && caller.hasSession(caller.client);
  const overridesSession = needsConnection && caller.hasOwnFault && !caller.inTransaction && operation !== undefined;
  const separateClient = needsConnection && !overridesSession ? findFreeClient(program, caller) : undefined;
  const target = node ?? caller.home;
  // A bare `psql -h b` only opens a prompt, so it gets no defaults.
  if (form === CONNECT_FORM) {
    return separateClient === undefined ? translation : { ...translation, command: `as ${separateClient} @${target}` };
  }

  const settings = { ...caller.settings, ...(separateClient === undefined ? caller.sessionSettings : {}) };
  const defaults = { ...(overridesSession ? overriddenSettings(system, caller) : {}), ...tool.defaults };
  const completed = { ...translation, ...addDefaults(translation.command, { defaults }, system, settings) };
  const { command } = completed;

  // `redis-cli -c` starts at the named node, but may end up at another, so the command must not be pinned to it.
  const isRunning = caller.isRunning(target);
  const isDataOperation = operation !== undefined && operation.kind !== 'admin';
  if (followsRedirects(tool, flags, settings) && isDataOperation && isRunning) {
    if (node === undefined) return completed;
    return { ...completed, command: command.replace(` @${node}`, ''), routingClient: program };
  }

  // Conversely, a program without an address may stay with localhost where our client would choose another node. For
  // example, `psql` fails if its node is down. The command is then pinned to that node.
  const isUnaddressed = node === undefined && endpoints === undefined && form.runs?.includes('@<host>') === true;
  const staysLocal = isUnaddressed && tool.staysLocal?.(settings, isRunning && !caller.hasOwnFault) === true;
  return {
    ...completed,
    command: staysLocal ? `${command} @${target}` : command,
    ...(separateClient !== undefined && { separateClient }),
  };
}

/** Refuses a command that is sent to the wrong port, or whose effect would end with the program's connection. */
function checkConnection(
  { form, port, command }: Translation,
  { ports = [], programs: [program = ''] }: Tool,
  operation: OperationSpec | undefined,
): Problem | undefined {
  const expectedPort = form.port ?? ports[0];
  if (port !== expectedPort)
    return new Problem(
      `this is not simulated on port ${port}`,
      `use port ${expectedPort}; nearest equivalent: ${command}`,
    );
  if (operation?.transaction === undefined) return undefined;
  return new Problem(
    `a transaction would end when ${program} exits, so this is not simulated`,
    `leave out ${program}; nearest equivalent: ${command}`,
  );
}

const followsRedirects = ({ redirects }: Tool, flags: readonly string[], settings: Options): boolean =>
  redirects !== undefined && flags.includes(redirects.flag) && settings[redirects.setting] === 'true';

/** The cluster's values of the settings that the caller has set for itself. */
function overriddenSettings({ options }: System, { settings, sessionSettings }: Caller): Options {
  const entries = options
    .filter(({ name }) => name in sessionSettings)
    .map((spec) => [spec.name, settings[spec.name] ?? spec.default]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** Returns the first of `psql`, `psql2`, … that has no session. */
function findFreeClient(program: string, caller: Caller): string {
  let name = program;
  for (let n = 2; caller.hasSession(name); n++) name = `${program}${n}`;
  return name;
}

/** Spells out each of the program's defaults that the command would not otherwise get. */
function addDefaults(
  command: string,
  { defaults = {} }: Pick<Tool, 'defaults'>,
  system: System,
  settings: Options,
): Pick<Translation, 'command' | 'impliedOptions'> {
  const [verb = '', ...words] = splitToolWords(command, 'shell').flatMap(({ text, quoted }) => (quoted ? [] : [text]));
  if (!system.verbs.includes(verb) && verb !== 'member') return { command };
  const needed = Object.entries(defaults).filter(([name, value]) => {
    const spec = findOptionSpec(system, name, verb);
    const isGiven = words.some((word) => word.startsWith(`${name}=`));
    if (spec === undefined || isGiven) return false;
    const current = settings[spec.name] ?? spec.default;
    // An unset number means none, whereas an unset keyword is derived from other options.
    return current === undefined ? typeof spec.values !== 'string' : current !== value;
  });
  return {
    command: [command, ...needed.map(([name, value]) => `${name}=${value}`)].join(' '),
    impliedOptions: needed.map(([name]) => name),
  };
}

/** A program that is started without a command opens its prompt on the node. */
const CONNECT_FORM: ToolForm = { typed: '', runs: 'as <client> @<node>' };

/** An argument such as `replicas=3` or `web@b`, which must stay unquoted to be read as an option or a node. */
const OPTION_OR_NODE = /^(?:[\w-]+=|[\w./-]*@)[\w.:/-]+$/;

/** Translates the words that remain after the flags: by a form, as a bare connection, or as one of our own verbs. */
function translateWords(
  tool: Tool,
  { words, bindings, options }: ToolArguments,
  system: System,
  caller: Caller,
): Translation | Problem {
  if (tool.clusterFlag !== undefined && bindings['host']?.includes(',') === true)
    return translateEndpointList(tool, { words, bindings, options, queries: [], unsupported: [] }, system, caller);
  const match = matchForm(tool, words, caller.settings);
  if (match !== undefined) return applyForm(tool, match.form, { ...bindings, ...match.bindings }, options, caller);
  if (words.length === 0 && options.length === 0 && tool.interactive === true)
    return applyForm(tool, CONNECT_FORM, bindings, [], caller);

  const [verb = '', ...rest] = words.map(({ text }) => text);
  if (tool.ownVerbs === true && system.verbs.includes(verb)) {
    const args = rest.map((text) => (OPTION_OR_NODE.test(text) ? text : formatValue(text)));
    return applyForm(tool, { typed: '', runs: `${verb} @<host>` }, bindings, [...args, ...options], caller);
  }
  return new Problem(
    `"${clipInput([tool.programs[0], verb, ...rest].join(' ').trim())}" is not simulated`,
    `nearest equivalents: ${tool.otherwise}; help ${system.name} lists the accepted forms`,
  );
}

const ENDPOINT_LIST_NOTE =
  'The simulated client tries its own node first; the real one uses any endpoint that it can connect to.';

/** With several endpoints, a status command covers them all, and a request can go to any of them. */
function translateEndpointList(tool: Tool, args: ToolArguments, system: System, caller: Caller): Translation | Problem {
  if (caller.at !== undefined)
    return new Problem('a command can be sent to only one node', `leave out @${caller.at} or the endpoints`);
  const { host = '', ...bindings } = args.bindings;
  const endpoints: string[] = [];
  for (const address of host.split(',')) {
    const endpoint = parseAddress(tool.ports ?? [], address, undefined, caller.home);
    if (isProblem(endpoint)) return endpoint;
    endpoints.push(endpoint.node);
  }

  // Add a flag such as `--cluster` if the command has a form with it.
  const { clusterFlag = '' } = tool;
  const clusterWide = [...args.words, { text: clusterFlag, quoted: false }];
  const hasClusterForm = matchForm(tool, clusterWide, caller.settings)?.form.typed.endsWith(clusterFlag) === true;
  const words = hasClusterForm ? clusterWide : args.words;
  const result = translateWords(tool, { ...args, words, bindings }, system, caller);
  return isProblem(result) ? result : { ...result, endpoints, form: { note: ENDPOINT_LIST_NOTE, ...result.form } };
}

/** Translates a call such as `cqlsh b -e "CONSISTENCY ALL; SELECT …"`. */
function translateQueries(tool: Tool, args: ToolArguments, system: System, caller: Caller): Translation | Problem {
  const refusal = tool.checkQueries?.(args.queries, false);
  if (refusal !== undefined) return refusal;
  const bindings = bindPositionals(tool, args);
  if (isProblem(bindings)) return bindings;

  const { settings, words } = separateSessionSettings(tool, args.queries, caller);
  if (words.length === 0 && settings.length > 0) {
    return new Problem(
      'this setting would end with the connection',
      `nearest equivalent: ${SESSION_SETTING}${settings.join(' ')}`,
    );
  }
  const verb = matchForm(tool, words, caller.settings)?.form.runs?.split(' ')[0] ?? '';
  if (verb === 'config' && settings.length > 0) {
    return new Problem('a session setting is not simulated together with a server setting', 'give each its own call');
  }

  // A session setting affects only some operations: a read has no commit level.
  const applicable = settings.filter(
    (setting) => findOptionSpec(system, setting.split('=')[0] ?? '', verb) !== undefined,
  );
  const result = translateWords(
    tool,
    { ...args, words, bindings, options: [...args.options, ...applicable] },
    system,
    caller,
  );
  if (!isProblem(result) || !words.some(isTerminator)) return result;
  return new Problem('these statements cannot run as one command', `give each its own call; ${result.remedy}`);
}

/** Adds the positional arguments to the bindings. An address is the host, even in place of the database. */
function bindPositionals(tool: Tool, args: ToolArguments): Bindings | Problem {
  const { positionalAddress = /[:=/]/, positionals = [] } = tool;
  const meaningOf = (text: string, position: number): string | undefined =>
    positionalAddress !== 'none' && positionalAddress.test(text) ? 'host' : positionals[position];

  const bindings = { ...args.bindings };
  for (const [position, { text }] of args.words.entries()) {
    if (text === '') continue;
    const meaning = meaningOf(text, position);
    if (meaning === undefined)
      return new Problem(`unexpected argument "${clipInput(text)}"`, `nearest equivalents: ${tool.otherwise}`);
    bindings[meaning] = text;
  }

  // The value of the database flag counts as one more positional argument.
  const database = args.bindings['database'] ?? '';
  const meaning = database === '' ? undefined : meaningOf(database, args.words.length);
  if (meaning === 'host') delete bindings['database'];
  if (meaning !== undefined) bindings[meaning] = database;
  return bindings;
}

/** Splits the queries into the leading session settings, as `name=value`, and the words of the rest. */
function separateSessionSettings(
  tool: Tool,
  queries: readonly string[],
  caller: Caller,
): { readonly settings: readonly string[]; readonly words: Word[] } {
  const settings: string[] = [];
  const words: Word[] = [];
  for (const query of splitQueries(queries.join(';'), tool)) {
    if (words.length > 0) {
      words.push({ text: ';', quoted: false }, ...query);
      continue;
    }

    const match = matchForm(tool, query, caller.settings);
    if (match?.form.runs?.startsWith(SESSION_SETTING) === true) {
      settings.push(...fillToolForm(match.form.runs.slice(SESSION_SETTING.length), match.bindings).split(' '));
    } else {
      words.push(...query);
    }
  }
  return { settings, words };
}

const SESSION_SETTING = 'config session ';
/** A query ends at `;` or, in MySQL, at `\g`. */
const isTerminator = ({ text, quoted }: Word): boolean => !quoted && /^(?:;|\\g)$/i.test(text);

function splitQueries(source: string, { syntax }: Tool): readonly (readonly Word[])[] {
  const queries: Word[][] = [[]];
  for (const word of splitToolWords(source, syntax)) {
    if (isTerminator(word)) queries.push([]);
    else queries.at(-1)?.push(word);
  }
  return queries.filter((query) => query.length > 0);
}

/**
 * Fills in a form's command from the `given` bindings and appends the `options`, or refuses it with the form's remedy.
 */
function applyForm(
  tool: Tool,
  matched: ToolForm,
  given: Bindings,
  options: readonly string[],
  caller: Caller,
): Translation | Problem {
  const misplacedHost = findMisplacedHost(tool, given, caller);
  if (misplacedHost !== undefined) return misplacedHost;

  // A bad address is reported last, when the command that it was meant for is known.
  const destination = findDestination(tool, given, caller);
  const host = isProblem(destination) ? undefined : destination.node;
  const bindings = completeBindings(tool, given, host, caller);
  if (isProblem(bindings)) return bindings;

  const variant = matched.variant?.(caller.targetOf(bindings, caller.client));
  const form = variant === undefined ? matched : { ...matched, ...variant };
  if (form.runs === undefined) {
    const remedy = fillToolForm(form.remedy ?? `nearest equivalent: ${form.nearest}`, bindings);
    return new Problem(form.note ?? 'this command is not simulated', remedy);
  }

  const command = [fillToolForm(form.runs, bindings), ...options].join(' ');
  if (isProblem(destination))
    return new Problem(destination.what, `${destination.remedy}; nearest equivalent: ${command}`);
  if (caller.at !== undefined && host !== caller.at) {
    return new Problem('a command can be sent to only one node', `leave out @${caller.at} or the host`);
  }

  const translation = { command, node: host, form, bindings, port: destination.port };
  if (given['directory'] === undefined || host !== undefined) return translation;
  const note = `The data directory names no node, so this ran on ${localNodeOf(caller)}. ${form.note ?? ''}`;
  return { ...translation, form: { ...form, note: note.trim() } };
}

/** The node that `localhost` stands for. */
const localNodeOf = ({ at, home }: Caller): string => at ?? home;

/** Rejects a node or an address that the real tool would read as a keyspace or a database. */
function findMisplacedHost(tool: Tool, given: Bindings, caller: Caller): Problem | undefined {
  for (const role of ['keyspace', 'database']) {
    const name = given[role] ?? '';
    const node = name.split(/[:=/@]/).find((part) => caller.nodes.includes(part));
    if (node === undefined && !name.includes(':')) continue;
    return new Problem(
      `${clipInput(name)} would be read as a ${role}`,
      `name the node as the host: ${hostFlagOf(tool)} ${node ?? 'NODE'}`,
    );
  }
  return undefined;
}

/** The node and port that a command addresses. The node is undefined if nothing names one. */
function findDestination(
  { ports = [] }: Tool,
  { host, hostPort, directory }: Bindings,
  caller: Caller,
): { readonly node: string | undefined; readonly port: number | undefined } | Problem {
  // A server's identity is in its data directory, whatever name it is started with: `-D /data/b` means node b.
  const directoryNode = directory?.split('/').findLast((part) => caller.nodes.includes(part));
  const hasAddress = host !== undefined || hostPort !== undefined;
  if (directoryNode !== undefined || !hasAddress) return { node: caller.at ?? directoryNode, port: ports[0] };
  return parseAddress(ports, host ?? 'localhost', hostPort, localNodeOf(caller));
}

/**
 * Adds the names that any form may use, and turns addresses into node names:
 *
 *   host     the node that was named, if any; `address` is how it was typed
 *   node     that node, or else the local one
 *   running  the same, or a substitute if the local node is down
 *   source   the node to replicate from, as in Redis's `REPLICAOF a 6379`
 */
function completeBindings(tool: Tool, given: Bindings, host: string | undefined, caller: Caller): Bindings | Problem {
  const { host: address, hostPort: _port, directory: _directory, source, ...values } = given;
  const node = host ?? localNodeOf(caller);
  // A query without a program or a host may go to another node if its own is down.
  const maySubstitute = host === undefined && tool.syntax === 'query' && !('program' in values);
  const running = maySubstitute ? (caller.substitute ?? node) : node;

  const bindings: Bindings = { ...values, client: caller.client, node, running };
  if (address !== undefined) bindings['address'] = address;
  if (host !== undefined) bindings['host'] = host;
  if (source === undefined) return bindings;

  const upstream = parseAddress(tool.ports?.slice(0, 1) ?? [], source, values['port'], node);
  return isProblem(upstream) ? upstream : { ...bindings, source: upstream.node };
}

/** The first name of the tool's flag for the host, such as `-h`. */
function hostFlagOf({ flags = {} }: Tool): string {
  const names = Object.keys(flags).find((key) => flags[key] === 'host' || flags[key] === 'hostName');
  return names?.split(' ')[0] ?? '';
}
