import type { MachineId } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { formatDuration, parseDuration } from '../../core/units.ts';
import { ArgumentReader, sourceSpanOf } from '../../lang/argument-reader.ts';
import type { Statement, WordToken } from '../../lang/statement.ts';
import { partitionSidesOf } from '../../session/cluster-overview.ts';
import { type Command, type CommandContext, type CommandResult, synchronousCommand } from '../../session/command.ts';
import { setNetworkRules } from '../../sim/faults.ts';
import { type NetworkFaultRule, roundTripDelayRules } from '../../sim/network/network.ts';
import { type Line, styled, textBlock } from '../../view/block.ts';
import { readNameList, rejectExtraArguments, resolveNodesOrClients } from '../arguments.ts';
import { cutWording, partitionWording } from './wording.ts';

// Network fault commands. Partitions, cuts, delays and message loss are all stored as rules on the
// simulated network.

/** Reports the network's current partitions, as text and in the JSON record. */
function networkResult(context: CommandContext, ...more: Line[]): CommandResult {
  if (!context.needsOutput) return { blocks: [] };
  const sides = partitionSidesOf(context.state);
  const line: Line =
    sides.length === 1
      ? ['network healed']
      : [styled(`network partitioned: ${sides.map((side) => `{${side.join(' ')}}`).join(' | ')}`, 'fault')];
  // After a change to one link, omit the summary if all nodes are still connected, since it would
  // be misleading.
  return { blocks: [textBlock(...(sides.length === 1 && more.length > 0 ? [] : [line]), ...more)], row: { sides } };
}

/** Adds network rules ahead of the existing ones, so that the newest take priority. */
function addRules(
  context: CommandContext,
  rules: readonly NetworkFaultRule[],
  nodes: readonly MachineId[],
  keep: (rule: NetworkFaultRule) => boolean = () => true,
): void {
  setNetworkRules(context.state.world, [...rules, ...context.state.world.network.rules.filter(keep)], context.n, nodes);
}

function parseGroups(statement: Statement): readonly (readonly WordToken[])[] | Problem {
  const reader = new ArgumentReader(statement, 'partition a b');
  const groups: (readonly WordToken[])[] = [];
  for (;;) {
    groups.push(readNameList(reader));
    if (reader.keyword('|') === undefined) break;
  }
  const problem = rejectExtraArguments(reader);
  if (problem !== undefined) return problem;
  if (groups.some((group) => group.length === 0)) {
    const empty = groups.length === 1 ? 'partition needs the nodes of one side' : 'one side of this partition is empty';
    return new Problem(empty, { before: 'for example: ', example: 'partition a' }, statement.place);
  }
  return groups;
}

function* runPartition(
  context: CommandContext,
  groups: readonly (readonly WordToken[])[],
): Generator<void, CommandResult | Problem> {
  const { state } = context;
  const all = resolveNodesOrClients(context, groups.flat());
  if (isProblem(all)) return all;
  const group = new Map<MachineId, number>();
  let next = 0;
  groups.forEach((words, side) => {
    for (const _ of words) group.set(all[next++] as MachineId, side);
  });
  const unnamed = state.nodes.map((_, i) => i).filter((machineId) => !group.has(machineId));
  const nodes = state.servers.length;
  const rest = unnamed.filter((machineId) => machineId < nodes);
  if (rest.length === 0 && groups.length === 1) {
    // In `partition a,b c`, the space separates the sides.
    const typed = context.statement.words.map(({ text }) => text);
    const meant =
      typed.length > 1 && typed.some((text) => /.,./.test(text))
        ? typed
        : [state.servers[0], state.servers.slice(1).join(' ')];
    return new Problem(
      'the other side of this partition would be empty',
      nodes === 1
        ? `a single node can only be separated from its clients: partition ${state.currentClient}`
        : `leave a node out, or name both sides: partition ${meant.join(' | ').replaceAll(',', ' ')}`,
      context.statement.place,
    );
  }
  for (const machineId of rest) group.set(machineId, groups.length);
  // Auxiliary machines that were not named join the side with the most nodes.
  const count = (side: number): number => state.servers.filter((_, machineId) => group.get(machineId) === side).length;
  const sides = [...new Set(group.values())].sort(compareNumbers);
  const main = sides.reduce((largest, side) => (count(side) > count(largest) ? side : largest), sides[0] as number);
  for (const machineId of unnamed) if (machineId >= nodes) group.set(machineId, main);
  // Two partitions in a row were probably meant to add up, unless the second names all its sides.
  const previous = context.needsOutput && groups.length === 1 ? context.session.head?.statement : undefined;
  const replaced =
    previous?.verb === 'partition' && previous.text !== context.statement.text ? previous.text : undefined;
  addRules(
    context,
    [{ kind: 'partition', command: context.n, group, open: [] }],
    [...group.keys()],
    (rule) => rule.kind !== 'partition',
  );
  return {
    ...networkResult(context),
    note: replaced && `This replaces \`${replaced}\`. For more sides, separate them with |.`,
  };
}

export const partitionCommand: Command<readonly (readonly WordToken[])[]> = {
  verb: 'partition',
  pattern: 'partition NODE',
  wording: partitionWording,
  usage: ['partition a b', 'partition a | b c', 'partition c', 'partition you'],
  help: 'split the network, separating the named nodes from the rest; replaces any earlier partition',
  example: 'partition a b',
  group: 'faults',
  changes: 'world',
  parse: parseGroups,
  run: runPartition,
};

/** A link between two endpoints. `oneWay` selects only the direction from `from` to `to`. */
interface Link {
  readonly from: WordToken;
  readonly to: WordToken;
  readonly oneWay: boolean;
}

function parseLink(reader: ArgumentReader): Link | Problem {
  const from = reader.word('a node');
  if (isProblem(from)) return from;
  const oneWay = reader.keyword('->') !== undefined;
  const arrow = reader.peek();
  if (arrow?.quoted === false && arrow.text.startsWith('<')) {
    return new Problem(
      'a one-way link is written a -> b',
      `swap the nodes, or omit the arrow for both directions: ${reader.statement.verb} a b`,
      sourceSpanOf(arrow),
    );
  }
  const to = reader.word('the other node');
  return isProblem(to) ? to : { from, to, oneWay };
}

function resolveLink(context: CommandContext, link: Link): readonly [MachineId, MachineId] | Problem {
  const ends = resolveNodesOrClients(context, [link.from]);
  if (isProblem(ends)) return ends;
  const others = resolveNodesOrClients(context, [link.to]);
  if (isProblem(others)) return others;
  const [from, to] = [ends[0] as MachineId, others[0] as MachineId];
  return from === to
    ? new Problem(`${link.to.text} has no link to itself`, 'name two different nodes', sourceSpanOf(link.to))
    : [from, to];
}

function directedLinks(
  ends: readonly [MachineId, MachineId],
  oneWay: boolean,
): readonly (readonly [MachineId, MachineId])[] {
  return oneWay ? [ends] : [ends, [ends[1], ends[0]]];
}

/** One link or, if `to` is undefined, the links between `from` and every node. */
interface LinkSelection {
  readonly from: WordToken;
  readonly to: WordToken | undefined;
  readonly oneWay: boolean;
}

function parseLinks(reader: ArgumentReader): LinkSelection | Problem {
  const from = reader.peek();
  if (reader.remaining !== 1 || from === undefined) {
    const link = parseLink(reader);
    return isProblem(link) ? link : (rejectExtraArguments(reader) ?? link);
  }
  reader.skip();
  return rejectExtraArguments(reader) ?? { from, to: undefined, oneWay: false };
}

function resolveDirectedLinks(
  context: CommandContext,
  { from, to, oneWay }: LinkSelection,
): readonly (readonly [MachineId, MachineId])[] | Problem {
  if (to !== undefined) {
    const ends = resolveLink(context, { from, to, oneWay });
    return isProblem(ends) ? ends : directedLinks(ends, oneWay);
  }
  const found = context.resolveNodeOrClient(from);
  if (isProblem(found)) return found;
  return context.state.nodes.flatMap((_, other) => (other === found ? [] : directedLinks([found, other], false)));
}

/**
 * Describes a cut or healed link, for example `link cut from a to b` or
 * `links restored to and from c`.
 */
function describeLinkChange({ from, to, oneWay }: LinkSelection, cut: boolean): Line {
  const [a, b] = [from.text, to?.text];
  const direction = b === undefined ? `to and from ${a}` : oneWay ? `from ${a} to ${b}` : `between ${a} and ${b}`;
  const links = b === undefined ? 'links' : 'link';
  return [cut ? styled(`${links} cut ${direction}`, 'fault') : `${links} restored ${direction}`];
}

export const cutCommand: Command<LinkSelection> = {
  verb: 'cut',
  pattern: 'cut NODE NODE',
  wording: cutWording,
  aliases: ['disconnect'],
  usage: ['cut a b', 'cut a -> b', 'cut c'],
  help: 'cut a link in one or both directions, or all links of a node; earlier cuts remain. A connection needs both directions',
  example: 'cut a b',
  group: 'faults',
  changes: 'world',
  parse: (statement) => parseLinks(new ArgumentReader(statement, 'cut a b')),
  run: synchronousCommand((context: CommandContext, links) => {
    const found = resolveDirectedLinks(context, links);
    if (isProblem(found)) return found;
    addRules(
      context,
      found.map(([from, to]) => ({ kind: 'cut', command: context.n, from, to })),
      [...new Set(found.flat())],
    );
    return networkResult(context, describeLinkChange(links, true));
  }),
};

export const healCommand: Command<LinkSelection | null> = {
  verb: 'heal',
  pattern: 'heal [NODE]',
  wording: { text: ({ overview }) => (overview.sides.length === 1 ? 'network healed' : 'link restored') },
  aliases: ['connect'],
  usage: ['heal', 'heal a b', 'heal c'],
  help: 'remove partitions, cuts, delays and message loss everywhere, on one link or at one node; data queued on a connection arrives shortly afterwards',
  example: 'heal',
  group: 'faults',
  repairs: true,
  changes: 'world',
  parse: (statement) => {
    const reader = new ArgumentReader(statement, 'heal a b');
    return reader.remaining === 0 ? (rejectExtraArguments(reader) ?? null) : parseLinks(reader);
  },
  run: synchronousCommand((context: CommandContext, links) => {
    if (links === null) {
      setNetworkRules(context.state.world, [], context.n, []);
      return networkResult(context);
    }
    const healed = resolveDirectedLinks(context, links);
    if (isProblem(healed)) return healed;
    const rules = context.state.world.network.rules.flatMap((rule): NetworkFaultRule[] => {
      if (rule.kind === 'partition') return [{ ...rule, open: [...rule.open, ...healed] }];
      return healed.some(([from, to]) => rule.from === from && rule.to === to) ? [] : [rule];
    });
    setNetworkRules(context.state.world, rules, context.n, [...new Set(healed.flat())]);
    return networkResult(context, describeLinkChange(links, false));
  }),
};

interface DelayArgs extends Link {
  readonly us: number;
}

export const delayCommand: Command<DelayArgs> = {
  verb: 'delay',
  pattern: 'delay NODE NODE DURATION',
  wording: { text: 'link delay set', style: 'fault' },
  usage: ['delay a b 50ms', 'delay a -> b 20ms'],
  help: 'set the exact round-trip time between two nodes, or the one-way delay with ->',
  example: 'delay a b 50ms',
  group: 'faults',
  changes: 'world',
  parse: (statement) => {
    const reader = new ArgumentReader(statement, 'delay a b 50ms');
    const link = parseLink(reader);
    if (isProblem(link)) return link;
    if (reader.remaining === 0 && !isProblem(parseDuration(link.to.text)))
      return new Problem(
        'delay needs two nodes',
        { before: 'for example: ', example: `delay a b ${link.to.text}` },
        sourceSpanOf(link.to),
      );
    const us = reader.duration();
    return isProblem(us) ? us : (rejectExtraArguments(reader) ?? { us, ...link });
  },
  run: synchronousCommand((context: CommandContext, args) => {
    const ends = resolveLink(context, args);
    if (isProblem(ends)) return ends;
    const rules = args.oneWay
      ? [{ kind: 'delay' as const, command: context.n, from: ends[0], to: ends[1], oneWayUs: args.us }]
      : roundTripDelayRules(ends, args.us, context.n);
    addRules(context, rules, ends);
    const description = args.oneWay
      ? `${args.from.text} → ${args.to.text}: ${formatDuration(args.us)} one way`
      : `${args.from.text} – ${args.to.text}: ${formatDuration(args.us)} round trip`;
    return { blocks: [textBlock([styled(description, 'fault')])] };
  }),
};

interface LossArgs extends Link {
  readonly percent: number;
}

export const lossCommand: Command<LossArgs> = {
  verb: 'loss',
  pattern: 'loss NODE NODE PERCENT',
  wording: { text: 'packet loss set', style: 'fault' },
  usage: ['loss a b 20%', 'loss a -> b 20%'],
  help: 'drop a percentage of the messages on a link at random',
  example: 'loss a b 20%',
  group: 'faults',
  changes: 'world',
  parse: (statement) => {
    const reader = new ArgumentReader(statement, 'loss a b 20%');
    const link = parseLink(reader);
    if (isProblem(link)) return link;
    const percent = reader.percent('the loss rate');
    return isProblem(percent) ? percent : (rejectExtraArguments(reader) ?? { percent, ...link });
  },
  run: synchronousCommand((context: CommandContext, args) => {
    const ends = resolveLink(context, args);
    if (isProblem(ends)) return ends;
    addRules(
      context,
      directedLinks(ends, args.oneWay).map(([from, to]) => ({
        kind: 'loss',
        command: context.n,
        from,
        to,
        share: args.percent / 100,
      })),
      ends,
    );
    return {
      blocks: [
        textBlock([
          styled(
            `${args.from.text} ${args.oneWay ? '→' : '–'} ${args.to.text}: ${args.percent} % packet loss`,
            'fault',
          ),
        ]),
      ],
    };
  }),
};
