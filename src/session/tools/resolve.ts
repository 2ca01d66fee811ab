import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { parseLine } from '../../lang/parse.ts';
import { originalTextOf, type Statement, type WordToken } from '../../lang/statement.ts';
import type { System, ToolTarget } from '../../systems/system.ts';
import { inspectNode } from '../cluster-overview.ts';
import type { ResolvedStatement } from '../command.ts';
import type { SessionClient, SessionState } from '../state.ts';
import type { ParseScope } from '../types.ts';
import { CLIENT_PREFIX } from './parse-line.ts';
import { type Caller, translateCommand } from './translate.ts';

const TOOL_PROMPT = /^\w+> +/;
const AT_NODE = /(?:\s|(?<=\bget [\w./:-]{1,256}))@([\w./-]+)$/i;

/** Resolves a statement as a command of our language or, failing that, of a real tool. */
export function resolveWithTools(
  typed: Statement,
  system: System,
  state: SessionState,
  scope: ParseScope,
  resolve: (statement: Statement) => ResolvedStatement | Problem,
): ResolvedStatement | Problem {
  const native = typed.syntaxError ?? resolve(typed);
  if (!isProblem(native) && system.tools?.some(({ precedes }) => precedes?.test(typed.text)) !== true) return native;
  const nodes = scope.nodes ?? state.nodes;
  // `stop replica` keeps our meaning if a node has that name.
  if (!isProblem(native) && typed.words.every(({ text }) => nodes.includes(text))) return native;
  const written = originalTextOf(typed);
  const prefix = CLIENT_PREFIX.exec(written)?.[0] ?? '';
  const [client = state.currentClient, home] = prefix.match(/[\w./-]+/g) ?? [];
  const shellNode = nodes.find((node) => node === typed.promptHost);
  const homeName = home ?? shellNode ?? scope.nodes?.[0] ?? state.name(state.clients.get(client)?.home ?? 0);
  const caller: Caller = {
    client,
    nodes,
    home: homeName,
    substitute: scope.nodes === undefined ? findSubstitute(state, homeName) : undefined,
    at: AT_NODE.exec(written)?.[1],
    settings: state.options,
    sessionSettings: state.clients.get(client)?.options ?? {},
    isRunning: (name) => isRunning(state, name),
    hasSession: (name) => hasSession(state.clients.get(name)),
    targetOf: (values, name) => describeTarget(state, values, name),
  };
  const source = written.slice(prefix.length).replace(TOOL_PROMPT, '').replace(AT_NODE, '');
  let translation = translateCommand(source, system, caller);
  if (
    shellNode !== undefined &&
    translation !== undefined &&
    !isProblem(translation) &&
    (translation.node ?? translation.endpoints) === undefined
  )
    translation = translateCommand(source, system, { ...caller, at: homeName });
  if (translation === undefined) return native;
  if (isProblem(translation)) return translation.withSpan(typed.place);
  const { command, node, form, bindings, routingClient, separateClient, endpoints } = translation;
  if (isProblem(native) && prefix + command === typed.text) return native;
  const runner = separateClient ?? (routingClient !== undefined && prefix !== '' ? client : routingClient);
  const parsed = parseLine((runner === undefined ? prefix : `${runner}@${node ?? homeName}: `) + command);
  const resolved = isProblem(parsed) ? parsed : resolve(placeAt(parsed[0] as Statement, typed));
  if (isProblem(resolved)) return new Problem(`${resolved.what} (read as: ${clipInput(command, 100)})`, resolved.remedy, typed.place);
  const check = (): Problem | undefined => form.check?.(describeTarget(state, bindings, runner ?? client));
  return { ...resolved, written, tool: { typed, node, note: form.note, endpoints, check } };
}

function describeTarget(state: SessionState, values: ToolTarget['values'], client: string): ToolTarget {
  return {
    settings: state.options,
    stagedSettings: state.stagedOptions,
    inTransaction: state.clients.get(client)?.txn !== undefined,
    values,
    inspect: (name = '') => (state.nodes.includes(name) ? inspectNode(state, state.nodeId(name)) : undefined),
  };
}

function hasSession(client: SessionClient | undefined): boolean {
  return client !== undefined && (client.txn !== undefined || Object.keys(client.options).length > 0);
}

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
    ...{ place, verbAt: place, background, words: words.map(move) },
    options: options.map((option) => ({ ...option, name: move(option.name), value: move(option.value) })),
    ...(at === undefined ? {} : { at: move(at) }),
    ...(client === undefined
      ? {}
      : { client: { name: move(client.name), ...(client.home === undefined ? {} : { home: move(client.home) }) } }),
    ...(comment === undefined ? {} : { comment }),
  };
}

/** Checks the node that a tool connects to, which a cluster-wide command would not look at. */
export function checkToolNode({ tool, verb, place }: Statement, state: SessionState): Problem | undefined {
  if (tool?.endpoints !== undefined && [...new Set(tool.endpoints)].sort().join() !== state.servers.toSorted().join())
    return new Problem(
      'a simulated client knows either one endpoint or all of them',
      `name one node, or all of ${state.servers.join(',')}`,
      place,
    );
  if (tool?.node === undefined) return tool?.check()?.withSpan(place);
  const machine = state.world.machines[state.nodeId(tool.node)];
  if (machine === undefined)
    return new Problem(
      `there is no node "${clipInput(tool.node)}" here`,
      `name one of ${state.nodes.join(', ')} as the host or as @node`,
      place,
    );
  if (verb === 'config' && !machine.up)
    return new Problem(`${tool.node} is down`, `connect to another node, or restart ${tool.node}`, place);
  return tool.check()?.withSpan(place);
}
