import { groupBy } from '../../core/arrays.ts';
import type { Json } from '../../core/json-value-type.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { ReplicatedLog } from '../../core/replicated-log.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { ArgumentReader } from '../../lang/argument-reader.ts';
import type { Statement, WordToken } from '../../lang/statement.ts';
import { inspectNode, nodeConditionOf, substituteNodeNames } from '../../session/cluster-overview.ts';
import { type Command, type CommandContext, type CommandResult, synchronousCommand } from '../../session/command.ts';
import type { SessionState } from '../../session/state.ts';
import type { LogTable } from '../../systems/index.ts';
import { type Block, type Line, styled, type TableColumn, textBlock } from '../../view/block.ts';
import { drawClusterMap } from '../../view/cluster/cluster-map.ts';
import { buildLogGrid, hasLog } from '../../view/cluster/log-grid.ts';
import { drawLogListing } from '../../view/cluster/log-grid-lines.ts';
import { legendBlock } from '../../view/cluster/symbols.ts';
import { figureBlock } from '../../view/diagram/figure.ts';
import { isDown, type NodeOverview } from '../../view/view-model.ts';
import { noArgumentsParser, rejectExtraArguments } from '../arguments.ts';
import { listPrintedLines } from './printed-lines.ts';

// The commands that display the cluster as it is now: `show`, `legend`, `state` and `log`.

export const showCommand: Command<null> = {
  verb: 'show',
  aliases: ['status'],
  usage: ['show'],
  help: 'show the cluster: node roles, partitions and the data on each node',
  example: 'show',
  group: 'look',
  changes: 'view',
  parse: noArgumentsParser('show'),
  run: synchronousCommand((context: CommandContext) => {
    const data = context.session.overview();
    return { blocks: [{ kind: 'drawing', draw: (width) => drawClusterMap(data, width) }], row: { overview: data } };
  }),
};

export const legendCommand: Command<null> = {
  verb: 'legend',
  aliases: ['symbols'],
  usage: ['legend'],
  help: 'explain the symbols in pictures of the cluster',
  example: 'legend',
  group: 'look',
  changes: 'view',
  isReference: true,
  parse: noArgumentsParser('legend'),
  extraHelp: () => [legendBlock()],
  run: synchronousCommand(() => ({
    blocks: [legendBlock(), textBlock(['help history', styled(' explains the symbols on a timeline', 'dim')])],
  })),
};

/** Accepts `state b` and `state @b`. The parser gives null if no node is named, which selects them all. */
function optionalNodeParser(example: string): (statement: Statement) => WordToken | null | Problem {
  return (statement) => {
    const reader = new ArgumentReader(statement, example);
    if (reader.remaining === 0) return reader.rejectOptions() ?? reader.rejectBackground() ?? statement.at ?? null;
    const word = reader.word('a node');
    return isProblem(word) ? word : (rejectExtraArguments(reader) ?? word);
  };
}

function selectNodes(context: CommandContext, word: WordToken | null): readonly number[] | Problem {
  if (word === null) return context.state.nodes.map((_, i) => i);
  const machineId = context.resolveNode(word);
  return isProblem(machineId) ? machineId : [machineId];
}

export const stateCommand: Command<WordToken | null> = {
  verb: 'state',
  usage: ['state', 'state b'],
  help: 'show the data and internal state of every node, or of one',
  example: 'state b',
  group: 'look',
  changes: 'view',
  parse: optionalNodeParser('state b'),
  run: synchronousCommand((context: CommandContext, word): CommandResult | Problem => {
    const { state } = context;
    const nodes: Record<string, Json> = {};
    const selected = selectNodes(context, word);
    if (isProblem(selected)) return selected;
    const blocks = selected.flatMap((machineId): readonly Block[] => {
      const node = assertDefined(state.world.machines[machineId], 'every name has a machine');
      const nodeState = inspectNode(state, node.self);
      const name = state.name(node.self);
      const condition = nodeConditionOf(node);
      // A round trip through JSON text puts the nodes' names into every string, however deeply it is nested.
      const json = JSON.stringify(nodeState.json, (_, value) =>
        typeof value === 'string' ? substituteNodeNames(state, value) : value,
      );
      nodes[name] = { condition, ...JSON.parse(json) };

      const title: Line = [styled(name, 'node'), condition === 'up' ? '' : `  ${condition}`];
      const left = { title: '', align: 'left' } as const;
      const rows = nodeState.details.map(([label, value]): Line[] => [[`  ${label}`], [value]]);
      return [textBlock(title), { kind: 'table', columns: [left, left], rows }];
    });
    return { blocks, row: { nodes } };
  }),
};

const formatDiskNote = (node: NodeOverview): string =>
  isDown(node) ? `${node.condition}: showing the log on disk` : '';

/**
 * Shows the last `count` entries of the selected nodes' logs. Replicated logs are compared in one grid for each shard.
 * Any other log gets a table of its own, and the nodes without a log are listed last.
 */
function renderLogs({ state, session }: CommandContext, selected: readonly number[], count: number): readonly Block[] {
  const logs = state.nodes.map((_, node) => inspectNode(state, node).log?.(true));
  const nodes = session
    .overview()
    .nodes.map((node, i) => ({ ...node, log: logs[i] instanceof ReplicatedLog ? logs[i] : undefined }));

  const replicas = selected.flatMap((i) => nodes[i] ?? []).filter(hasLog);
  const byShard = groupBy(replicas, ({ log }) => log.description.shard);
  const grids = [...byShard].flatMap(([shard, listed]) => {
    // The grid gets every node, selected or not, but only the logs of this shard.
    const peers = nodes.map((node) => (node.log?.description.shard === shard ? node : { ...node, log: undefined }));
    return [renderLogGrid(peers, listed, count), renderLogNotes(listed)];
  });

  const tables = selected.flatMap((i) => {
    const log = logs[i];
    if (log === undefined || log instanceof ReplicatedLog) return [];
    return renderLogTable(state, assertDefined(nodes[i], 'every node has an overview'), log, count);
  });

  const blocks = [...grids, ...tables];
  const withoutLog = selected.filter((i) => logs[i] === undefined).map((i) => state.name(i));
  if (withoutLog.length > 0) blocks.push(textBlock([styled(withoutLog.join(' '), 'node'), styled('  no log', 'dim')]));
  return blocks;
}

/** Draws one row for each of the `listed` nodes. */
function renderLogGrid(nodes: readonly NodeOverview[], listed: readonly NodeOverview[], count: number): Block {
  const names = listed.map(({ name }) => name);
  const grid = assertDefined(buildLogGrid(nodes, { listing: { names, count } }), 'the rows have logs');
  return figureBlock({ kind: 'logs', data: grid }, (width) => drawLogListing(grid, width));
}

/** The notes below a grid. Nodes with the same note share a line. */
function renderLogNotes(nodes: readonly NodeOverview[]): Block {
  const noteOf = (node: NodeOverview): string =>
    [formatDiskNote(node), node.log?.description.note].filter(Boolean).join('; ');
  const lines: Line[] = [];
  for (const [note, alike] of groupBy(nodes, noteOf)) {
    const names = alike.map(({ name }) => name).join(' ');
    if (note !== '') lines.push([styled(names, 'node'), styled(`  ${note}`, 'dim')]);
  }
  return { kind: 'text', lines, hangingIndent: 2 };
}

/** Renders the last entries of a log that only this node has. */
function renderLogTable(state: SessionState, node: NodeOverview, table: LogTable, last: number): readonly Block[] {
  const title = textBlock([styled(node.name, 'node'), isDown(node) ? `  ${formatDiskNote(node)}` : '']);
  const columns = table.columns.map(
    ({ title, kind }): TableColumn => ({ title, align: kind === 'text' ? 'left' : 'right', shrink: kind === 'text' }),
  );
  const rows = table.rows.slice(-last).map((row) => row.map((cell): Line => [substituteNodeNames(state, cell)]));
  return [
    title,
    ...(rows.length === 0 ? [] : [{ kind: 'table' as const, columns, rows }]),
    ...(table.note === undefined ? [] : [textBlock([styled(table.note, 'dim')])]),
  ];
}

export const logCommand: Command<{ readonly word: WordToken | null; readonly last: number }> = {
  verb: 'log',
  usage: ['log', 'log b', 'log b last=2'],
  help: 'compare the logs of all nodes, or show that of one',
  example: 'log a',
  group: 'look',
  changes: 'view',
  parse(statement) {
    const problem = new ArgumentReader(statement, 'log a').rejectOptions(['last']);
    if (problem !== undefined) return problem;
    const word = optionalNodeParser('log a')({ ...statement, options: [] });
    if (isProblem(word)) return word;

    const count = statement.options.at(-1)?.value;
    if (count === undefined) return { word, last: Number.POSITIVE_INFINITY };
    if (/^[1-9]\d*$/.test(count.text)) return { word, last: Number(count.text) };
    return new Problem('last= must be a number of lines, at least 1', 'for example: log a last=2', statement.place);
  },
  *run(context: CommandContext, { word, last }): Generator<void, CommandResult | Problem> {
    const selected = selectNodes(context, word);
    if (isProblem(selected)) return selected;
    const { printRule } = context.state.system;
    return {
      blocks: printRule
        ? yield* listPrintedLines(context, printRule, selected, last)
        : renderLogs(context, selected, last),
    };
  },
};
