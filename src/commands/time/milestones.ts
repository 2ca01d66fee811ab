import { formatCount, joinWithAnd } from '../../core/text.ts';
import { formatDuration } from '../../core/units.ts';
import { substituteNodeNames } from '../../session/cluster-overview.ts';
import type { CommandContext, CommandResult } from '../../session/command.ts';
import type { Milestone } from '../../sim/process.ts';
import type { Trace } from '../../sim/trace.ts';
import { textBlock } from '../../view/block.ts';
import { milestoneBlocks } from '../../view/operation-result.ts';

/** With more milestones than this, only the first few and the last are listed. */
const MAX_LINES = 6;

/** The milestones of the last wait in each traced replay, which `play` takes its title from. */
export const lastMilestones = new WeakMap<Trace, readonly Milestone[]>();

/**
 * Runs a command that lets time pass, and reports the elections, failovers and evictions that
 * happened meanwhile, above the line that `waiting` returns.
 */
export function* reportMilestones(
  context: CommandContext,
  waiting: Generator<void, string>,
): Generator<void, CommandResult> {
  const { state } = context;
  const { world } = state;
  const startUs = world.nowUs;
  const all: Milestone[] = [];
  let lastLine: string;
  if (context.needsOutput) world.listen((milestone) => all.push(milestone));
  try {
    lastLine = yield* waiting;
  } finally {
    world.listen(undefined);
  }
  if (world.trace !== undefined) lastMilestones.set(world.trace, all);
  if (all.length === 0) return { blocks: [textBlock([lastLine])] };
  const describe = ({ atUs, text }: Milestone): string =>
    `after ${formatDuration(atUs - startUs)}: ${substituteNodeNames(state, text)}`;
  const listed = MAX_LINES - 2;
  const milestones =
    all.length <= MAX_LINES
      ? all.map(describe)
      : [...all.slice(0, listed).map(describe), countByKind(all.slice(listed, -1)), ...all.slice(-1).map(describe)];
  return { blocks: [...milestoneBlocks({ milestones }), textBlock([lastLine])], row: { milestones } };
}

function countByKind(milestones: readonly Milestone[]): string {
  const kinds = milestones.map(({ kind }) => kind);
  const counts = [...new Set(kinds)].map((kind) =>
    formatCount(kinds.filter((other) => other === kind).length, `more ${kind}`),
  );
  return `then ${joinWithAnd(counts)}`;
}
