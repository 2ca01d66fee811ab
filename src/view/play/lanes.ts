import { sum } from '../../core/arrays.ts';
import { textWidth } from '../../core/text-width.ts';
import type { StageModel } from '../cluster/stage-model.ts';
import type { Play, PlayMessage } from '../view-model.ts';

// Chooses and places the lanes of a play. A lane is a vertical line below a head, which is a node's box or a plain
// name. If not all nodes fit, those that take the largest part in the play are shown. With nine nodes:
//
//         ┌ a ★ ────┐┌ e ──────┐┌ g ──────┐┌ h ──────┐
//     you │leader   ││follower ││follower ││follower │ +5 more
//      │  └────┬────┘└────┬────┘└────┬────┘└────┬────┘    │

export interface Lane {
  readonly name: string;
  /** The `others` lane stands for all nodes and clients that do not fit. It is the last lane. */
  readonly kind: 'node' | 'client' | 'others';
  /** The first column and the width of the head. */
  readonly left: number;
  readonly width: number;
  /** The column of the vertical line. */
  readonly column: number;
}

type Head = Pick<Lane, 'name' | 'kind'>;

/** Nodes are left out until the boxes can be this wide, or a single node remains. */
const MIN_BOX_WIDTH = 11;
const MIN_SINGLE_BOX_WIDTH = 6;
/** Nodes that take no part in the play are left out unless every box can be this wide. */
const COMFORTABLE_BOX_WIDTH = 15;
const MAX_BOX_WIDTH = 26;
const MAX_GAP = 8;
const MAX_CLIENTS = 3;
/** Leaves room for the step numbers to the left of a client in the first lane. */
const MIN_NAME_WIDTH = 5;
const MAX_NAME_WIDTH = 10;
/** In ranking the nodes, a step that changes a node's box counts as much as this many messages. */
const MESSAGES_PER_CHANGE = 2;

/**
 * Lays out one set of lanes for all steps, so that nothing moves between them. `models` holds the cluster before the
 * play and after each step. `changes` counts, for each node, the steps that change its box.
 */
export function layOutLanes(
  play: Play,
  models: readonly StageModel[],
  changes: ReadonlyMap<string, number>,
  width: number,
): readonly Lane[] {
  const nodes = [...new Set(models.flatMap((model) => model.nodes.map(({ name }) => name)))];
  const messages = play.steps.flatMap((step) => step.messages);
  const messageEnds = messages.flatMap(({ from, to }) => [from, to]);
  const clients = [...new Set(messageEnds)].filter((name) => !nodes.includes(name));

  const activityOf = measureActivity(messageEnds, changes);
  const byActivity = nodes.toSorted((a, b) => activityOf(b) - activityOf(a));
  const activeCount = nodes.filter((name) => activityOf(name) > 0).length;

  const headsWith = (boxCount: number): readonly Head[] => {
    const ranking = boxCount < activeCount ? withRepeatedRolesLast(byActivity, models[0]) : byActivity;
    const shown = [
      ...clients.slice(0, MAX_CLIENTS).map((name): Head => ({ name, kind: 'client' })),
      ...nodes.filter((name) => ranking.indexOf(name) < boxCount).map((name): Head => ({ name, kind: 'node' })),
    ];
    const heads = orderBySide(shown, messages, models);
    const omitted = nodes.length + clients.length - shown.length;
    return omitted > 0 ? [...heads, { name: `+${omitted} more`, kind: 'others' }] : heads;
  };
  const fits = (boxCount: number): boolean => {
    const showsIdleNodes = boxCount > activeCount;
    return roomPerBox(headsWith(boxCount), width) >= (showsIdleNodes ? COMFORTABLE_BOX_WIDTH : MIN_BOX_WIDTH);
  };

  let boxCount = Math.min(nodes.length, Math.max(1, Math.floor(width / MIN_BOX_WIDTH)));
  while (boxCount > 1 && !fits(boxCount)) boxCount--;
  return centreHeads(headsWith(boxCount), width);
}

/** A node's activity is the number of messages that it sends or is sent, plus its weighted changes. */
function measureActivity(
  messageEnds: readonly string[],
  changes: ReadonlyMap<string, number>,
): (name: string) => number {
  const activity = new Map([...changes].map(([name, count]) => [name, count * MESSAGES_PER_CHANGE]));
  for (const name of messageEnds) activity.set(name, (activity.get(name) ?? 0) + 1);
  return (name) => activity.get(name) ?? 0;
}

/** Of several auxiliary nodes with the same role, such as HDFS data nodes, the first can stand for the rest. */
function withRepeatedRolesLast(ranking: readonly string[], model: StageModel | undefined): readonly string[] {
  const seenRoles = new Set<string>();
  const distinct: string[] = [];
  const repeated: string[] = [];
  for (const name of ranking) {
    const role = model?.nodes.find((node) => node.name === name && node.group === 'auxiliary')?.role ?? '';
    if (role !== '' && seenRoles.has(role)) repeated.push(name);
    else distinct.push(name);
    seenRoles.add(role);
  }
  return [...distinct, ...repeated];
}

/**
 * Keeps each side of a partition together, and puts each client directly before the node that it calls first. The
 * sides are those of the step that has the most. `heads` must list the clients first.
 */
function orderBySide(
  heads: readonly Head[],
  messages: readonly PlayMessage[],
  models: readonly StageModel[],
): readonly Head[] {
  const { sides } = models.reduce((most, model) => (model.sides.length > most.sides.length ? model : most));

  // A client sorts like its first peer, its anchor. The sort is stable, so the client stays ahead of it.
  const anchorOf = ({ name, kind }: Head): string => {
    if (kind !== 'client') return name;
    return messages.find(({ from }) => from === name)?.to ?? messages.find(({ to }) => to === name)?.from ?? name;
  };
  const sideOf = (head: Head): number => {
    const ownSide = sides.findIndex((side) => side.includes(head.name));
    return ownSide >= 0 ? ownSide : sides.findIndex((side) => side.includes(anchorOf(head)));
  };
  const anchorIndexOf = (head: Head): number => heads.findIndex(({ name }) => name === anchorOf(head));
  return heads.toSorted((a, b) => sideOf(a) - sideOf(b) || anchorIndexOf(a) - anchorIndexOf(b));
}

const nameWidth = ({ name }: Head): number => Math.max(MIN_NAME_WIDTH, Math.min(MAX_NAME_WIDTH, textWidth(name) + 1));

/** The boxes share the width that the plain names leave. */
function roomPerBox(heads: readonly Head[], width: number): number {
  const names = heads.filter(({ kind }) => kind !== 'node');
  const boxCount = heads.length - names.length;
  return Math.floor((width - sum(names.map(nameWidth))) / Math.max(1, boxCount));
}

/** Gives the boxes one width, and centres the heads with equal gaps between them. */
function centreHeads(heads: readonly Head[], width: number): readonly Lane[] {
  const room = roomPerBox(heads, width);
  const roomForGap = room > COMFORTABLE_BOX_WIDTH ? 1 : 0;
  const boxWidth = Math.max(MIN_SINGLE_BOX_WIDTH, Math.min(MAX_BOX_WIDTH, room - roomForGap));
  const widthOf = (head: Head): number => (head.kind === 'node' ? boxWidth : nameWidth(head));

  const spare = Math.max(0, width - sum(heads.map(widthOf)));
  const gap = Math.min(MAX_GAP, Math.floor(spare / Math.max(1, heads.length - 1)));
  let nextLeft = Math.floor((spare - gap * (heads.length - 1)) / 2);
  return heads.map((head) => {
    const left = nextLeft;
    nextLeft += widthOf(head) + gap;
    return { ...head, left, width: widthOf(head), column: left + Math.floor(widthOf(head) / 2) };
  });
}

/** The lane of a node or client, or the `others` lane if it has none of its own. */
export const laneOf = (lanes: readonly Lane[], name: string): Lane | undefined =>
  lanes.find((lane) => lane.name === name || lane.kind === 'others');

/** The columns at which a partition separates neighbouring lanes. */
export function dividerColumns(lanes: readonly Lane[], model: StageModel): readonly number[] {
  const sides = lanes.map(({ name }) => model.sides.find((side) => side.includes(name)));
  return lanes.flatMap(({ left, width }, i) => {
    // A client that the partition does not name is on no side, and is skipped.
    const nextSide = sides.slice(i + 1).find((side) => side !== undefined);
    const isLastOfSide = sides[i] !== undefined && nextSide !== undefined && nextSide !== sides[i];
    return isLastOfSide ? [Math.floor((left + width - 1 + (lanes[i + 1]?.left ?? 0)) / 2)] : [];
  });
}
