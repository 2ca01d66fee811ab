import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { parseLine } from '../../lang/parse.ts';
import { originalTextOf, type Statement, type WordToken } from '../../lang/statement.ts';
import type { System, ToolTarget } from '../../systems/system.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import { inspectNode } from '../cluster-overview.ts';
import type { ResolvedStatement } from '../command.ts';
import type { SessionClient, SessionState } from '../state.ts';
import type { ParseScope } from '../types.ts';
import { CLIENT_PREFIX } from './parse-line.ts';
import { type Caller, type Translation, translateCommand } from './translate.ts';

// Connects the session to translate.ts. It decides whether a statement is a real tool's command, tells the translator
// who is calling and from where, and resolves the translation as if the user had typed it.
//
// A line is resolved before the commands ahead of it have run. Whatever depends on the state of the cluster is
// therefore put in the statement's `tool.check`, and the session calls `checkToolNode` just before it runs the
// statement.

/** A prompt such as `mysql> `. */
const TOOL_PROMPT = /^\w+> +/;

/**
 * The commands to which `@b` may be joined without a space: `get x@b`, `show replica status@b` and `rs.status()@b`.
 * Elsewhere such an `@` stays part of its word.
 */
const TAKES_JOINED_NODE = String.raw`\bget [\w./:-]{1,256}|\b(?:show|start|stop|reset) [\w\\ ]{1,64}|\)`;
/** Captures the node of a final `@b`, which follows either a space or one of those commands. */
const AT_NODE = new RegExp(String.raw`(?:\s|(?<=${TAKES_JOINED_NODE}))@([\w./-]+)$`, 'i');

/**
 * Resolves a statement as a command of our language or, failing that, of a real tool. `resolve` does the former, and is
 * also used on the translation.
 */
export function resolveWithTools(
  typed: Statement,
  system: System,
  state: SessionState,
  scope: ParseScope,
  resolve: (statement: Statement) => ResolvedStatement | Problem,
): ResolvedStatement | Problem {
  const resolved = resolveOrTranslate(typed, system, state, scope, resolve);
  return isProblem(resolved) ? resolved : withDifferenceNote(resolved, typed, system);
}

/** Adds the system's note, if it has one, on how this line would run differently with the real tool. */
function withDifferenceNote(resolved: ResolvedStatement, typed: Statement, system: System): ResolvedStatement {
  const tool = system.tools?.find(({ noteOn }) => noteOn !== undefined);
  // If our verbs are the tool's own, as with kubectl, a line needs no translation to be the tool's command.
  const usesToolSyntax = resolved.tool !== undefined || tool?.ownVerbs === true;
  const difference = usesToolSyntax ? tool?.noteOn?.(originalTextOf(typed)) : undefined;
  if (difference === undefined) return resolved;

  const untranslated = { typed, node: undefined, endpoints: undefined, check: () => undefined };
  const note = resolved.tool?.note === undefined ? difference : `${resolved.tool.note}\n${difference}`;
  return { ...resolved, tool: { ...untranslated, ...resolved.tool, note } };
}

/**
 * Uses what the line means in our own language, unless a tool's form matches it instead. On etcd,
 * `ana: etcdctl get x @b` is split into the prefix `ana: `, the tool's command `etcdctl get x` and the node b. It is
 * translated to a `read` at b, which is parsed and resolved like a typed command, with the prefix before it.
 */
function resolveOrTranslate(
  typed: Statement,
  system: System,
  state: SessionState,
  scope: ParseScope,
  resolve: (statement: Statement) => ResolvedStatement | Problem,
): ResolvedStatement | Problem {
  const native = typed.syntaxError ?? resolve(typed);
  if (!isProblem(native) && !hasToolPrecedence(typed, system, scope.nodes ?? state.nodes)) return native;

  const originalText = originalTextOf(typed);
  const prefix = CLIENT_PREFIX.exec(originalText)?.[0] ?? '';
  const caller = describeCaller(typed, prefix, state, scope);
  const toolCommand = originalText.slice(prefix.length).replace(TOOL_PROMPT, '').replace(AT_NODE, '');
  const translation = translateInShell(toolCommand, system, caller, typed.promptHost);
  if (translation === undefined) return native;
  if (isProblem(translation)) return translation.withSpan(typed.place);

  const { command, node, form, endpoints } = translation;
  // A translation that changes nothing would only repeat our own error.
  if (isProblem(native) && prefix + command === typed.text) return native;

  const runner = findRunner(translation, caller, prefix);
  const runnerPrefix = runner === undefined ? prefix : `${runner}@${node ?? caller.home}: `;
  const parsed = parseLine(runnerPrefix + command);
  const resolved = isProblem(parsed) ? parsed : resolve(placeAt(parsed[0] as Statement, typed));
  if (isProblem(resolved)) {
    return new Problem(`${resolved.what} (read as: ${clipInput(command, 100)})`, resolved.remedy, typed.place);
  }

  const check = (): Problem | undefined =>
    checkTranslation(state, caller, translation, resolved, runner ?? caller.client);
  return {
    ...resolved,
    written: originalText,
    impliedOptions: translation.impliedOptions,
    tool: { typed, node, note: form.note, successNote: form.successNote, endpoints, check },
  };
}

/**
 * The client that runs a translated command at the tool's node. Undefined if the caller runs it from where it is. A
 * `separateClient` is a second connection, as for `psql -c` during a transaction. A `routingClient` follows redirects,
 * as `redis-cli -c` does.
 */
function findRunner(
  { separateClient, routingClient }: Translation,
  caller: Caller,
  prefix: string,
): string | undefined {
  if (separateClient !== undefined) return separateClient;
  // A client that the user named takes the place of the tool's own routing client.
  return routingClient !== undefined && prefix !== '' ? caller.client : routingClient;
}

/** True if a line that is valid in our language still means a tool's command, as Redis's `replicaof no one` does. */
function hasToolPrecedence(
  { text, words, options }: Statement,
  { tools = [] }: System,
  nodes: readonly string[],
): boolean {
  if (!tools.some(({ precedes }) => precedes?.test(text))) return false;
  // `stop replica` keeps our meaning if a node has that name.
  const namesOnlyNodes = options.length === 0 && words.every((word) => nodes.includes(word.text));
  return !namesOnlyNodes;
}

/** `prefix` is the line's `client:` or `client@node:`, or empty. */
function describeCaller(typed: Statement, prefix: string, state: SessionState, scope: ParseScope): Caller {
  const nodes = scope.nodes ?? state.nodes;
  const [name = state.currentClient, namedHome] = prefix.match(/[\w./-]+/g) ?? [];
  const client = state.clients.get(name);
  const shellNode = nodes.find((node) => node === typed.promptHost);
  // `scope.nodes` is set if a `use` has yet to run. The state is then that of the old cluster.
  const home = namedHome ?? shellNode ?? scope.nodes?.[0] ?? state.name(client?.home ?? 0);
  return {
    client: name,
    nodes,
    home,
    substitute: scope.nodes === undefined ? findSubstitute(state, home) : undefined,
    at: AT_NODE.exec(originalTextOf(typed))?.[1],
    settings: state.options,
    sessionSettings: client?.options ?? {},
    isRunning: (node) => isRunning(state, node),
    hasSession: (other) => hasSession(state.clients.get(other)),
    hasOwnFault: hasOwnFault(state, client),
    inTransaction: client?.txn !== undefined,
    targetOf: (values, other) => describeTarget(state, values, other),
  };
}

/** A command that was pasted with the shell prompt of a node goes to that node, unless it names another. */
function translateInShell(
  source: string,
  system: System,
  caller: Caller,
  promptHost: string | undefined,
): Translation | Problem | undefined {
  const translation = translateCommand(source, system, caller);
  if (translation === undefined || isProblem(translation)) return translation;

  const isOnNode = promptHost !== undefined && caller.nodes.includes(promptHost);
  const isAddressed = translation.node !== undefined || translation.endpoints !== undefined;
  return isOnNode && !isAddressed ? translateCommand(source, system, { ...caller, at: caller.home }) : translation;
}

/** The checks that depend on the cluster's state when the command runs. */
function checkTranslation(
  state: SessionState,
  caller: Caller,
  { command, node, form, bindings }: Translation,
  { verb, words }: Statement,
  runner: string,
): Problem | undefined {
  const refusal = form.check?.(describeTarget(state, bindings, runner));
  if (refusal !== undefined) return refusal;

  // `running` is the node that the tool would be connected to (see `completeBindings` in translate.ts).
  const isServerSetting = verb === 'config' && (node !== undefined || words[0]?.text !== 'session');
  const unreachable = isServerSetting
    ? checkReachable(state, caller.client, bindings['running'] ?? caller.home)
    : undefined;
  if (unreachable !== undefined) return unreachable;

  // Another client would escape the faults that apply to the caller. A bare `psql -h b` is translated to `as CLIENT`.
  const connectedClient = verb === 'as' ? (words[0]?.text ?? caller.client) : runner;
  if (!caller.hasOwnFault || connectedClient === caller.client) return undefined;
  return new Problem(
    `a second connection is not simulated while a fault applies to ${caller.client}`,
    `nearest equivalent: ${command}`,
  );
}

function describeTarget(state: SessionState, values: ToolTarget['values'], client: string): ToolTarget {
  return {
    settings: state.options,
    stagedSettings: state.stagedOptions,
    inTransaction: state.clients.get(client)?.txn !== undefined,
    values,
    servers: state.servers,
    inspect: (name = '') => (state.nodes.includes(name) ? inspectNode(state, state.nodeId(name)) : undefined),
  };
}

function hasSession(client: SessionClient | undefined): boolean {
  return client !== undefined && (client.txn !== undefined || Object.keys(client.options).length > 0);
}

function hasOwnFault({ world }: SessionState, client: SessionClient | undefined): boolean {
  if (client === undefined) return false;
  const { machineId } = client;
  const machine = world.at(machineId);
  if (machine?.up === false || machine?.paused === true) return true;
  return world.network.rules.some((rule) =>
    rule.kind === 'partition' ? rule.group.has(machineId) : [rule.from, rule.to].includes(machineId),
  );
}

/** A setting takes effect without a message, so the connection to its server is checked here. */
function checkReachable(state: SessionState, clientName: string, node: string): Problem | undefined {
  const { machines, network } = state.world;
  const machine = machines[state.nodeId(node)];
  const client = state.clients.get(clientName);
  if (machine === undefined) return undefined;
  if (!machine.up) return new Problem(`${node} is down`, `connect to another node, or restart ${node}`);
  if (machine.paused) return new Problem(`${node} is paused`, `connect to another node, or resume ${node}`);
  if (client === undefined || network.areConnected(client.machineId, machine.self)) return undefined;
  return new Problem(`${clientName} cannot reach ${node}`, 'connect to another node, or heal the network');
}

/** A name that is no node counts as running. `checkToolNode` reports it. */
function isRunning(state: SessionState, node: string): boolean {
  const machine = state.world.machines[state.nodeId(node)];
  return machine === undefined || (machine.up && !machine.paused);
}

/** If the node is down, returns the leader or else the first server that is up. */
function findSubstitute(state: SessionState, node: string): string | undefined {
  const { machines } = state.world;
  if (machines[state.nodeId(node)]?.up !== false) return undefined;
  const running = state.servers.filter((name) => machines[state.nodeId(name)]?.up === true);
  return running.find((name) => inspectNode(state, state.nodeId(name)).leaderTerm !== undefined) ?? running[0];
}

/** Gives every token the position of the typed command, so that errors point at it. */
function placeAt(statement: Statement, { place, background, comment }: Statement): Statement {
  const move = (word: WordToken): WordToken => ({ ...word, ...place });
  const { words, options, at, client } = statement;
  return {
    ...statement,
    place,
    verbAt: place,
    background,
    words: words.map(move),
    options: options.map((option) => ({ ...option, name: move(option.name), value: move(option.value) })),
    ...(at === undefined ? {} : { at: move(at) }),
    ...(client && { client: { name: move(client.name), ...(client.home && { home: move(client.home) }) } }),
    ...(comment === undefined ? {} : { comment }),
  };
}

/**
 * Runs a translated statement's checks. They include the node that the tool connects to, which a cluster-wide command
 * would not look at.
 */
export function checkToolNode({ tool, place }: Statement, state: SessionState): Problem | undefined {
  if (tool === undefined) return undefined;
  if (tool.endpoints !== undefined && !namesEveryServer(tool.endpoints, state))
    return new Problem(
      'a simulated client knows either one endpoint or all of them',
      `name one node, or all of ${listCurrentServers(state).join(',')}`,
      place,
    );
  if (tool.node !== undefined && !state.nodes.includes(tool.node))
    return new Problem(
      `there is no node "${clipInput(tool.node)}" here`,
      `name one of ${state.nodes.join(', ')} as the host or as @node`,
      place,
    );
  return tool.check()?.withSpan(place);
}

/** The notes of the tool's form that apply to a command with this outcome. */
export function toolNoteOf({ tool }: Statement, outcome: ResultRecord['outcome']): string | undefined {
  const hasSucceeded = outcome === 'ok' || outcome === 'done';
  if (tool?.successNote === undefined || !hasSucceeded) return tool?.note;
  return [tool.successNote, tool.note].join(' ').trim();
}

function namesEveryServer(endpoints: readonly string[], state: SessionState): boolean {
  const areKnown = endpoints.every((name) => state.servers.includes(name));
  return areKnown && listCurrentServers(state).every((name) => endpoints.includes(name));
}

/** A removed server counts until it has stopped, because it may still answer a client. */
function listCurrentServers(state: SessionState): readonly string[] {
  return state.servers.filter((name) => {
    const machine = state.world.machines[state.nodeId(name)];
    return machine?.removed !== true || machine.up;
  });
}
