import { textWidth } from '../../core/text-width.ts';
import type { StageModel } from '../cluster/stage-model.ts';
import type { Play } from '../view-model.ts';

/** A vertical line of the player with its head, which is a node's box or a plain name. */
export interface Lane {
  readonly name: string;
  /** The `others` lane stands for all nodes that do not fit. */
  readonly kind: 'node' | 'client' | 'others';
  readonly left: number;
  readonly width: number;
  readonly column: number;
}

type Head = Pick<Lane, 'name' | 'kind'>;

const MIN_BOX_WIDTH = 11;
/** Nodes that take no part in the play are left out unless every box can be this wide. */
const COMFORTABLE_BOX_WIDTH = 15;
const MAX_BOX_WIDTH = 26;
const MAX_GAP = 8;
const MAX_CLIENTS = 3;
const MAX_NAME_WIDTH = 10;

/**
 * Chooses and places the lanes for all steps, so that nothing moves between them. `changes` counts
 * the steps in which each node changes.
 */
export function layOutLanes(
  play: Play,
  models: readonly StageModel[],
  changes: ReadonlyMap<string, number>,
  width: number,
): readonly Lane[] {
  const nodes = [...new Set(models.flatMap((model) => model.nodes.map(({ name }) => name)))];
  const ends = play.steps.flatMap(({ messages }) => messages.flatMap(({ from, to }) => [from, to]));
  const clients = [...new Set(ends)].filter((name) => !nodes.includes(name));
  const scores = new Map([...changes].map(([name, count]) => [name, count * 2]));
  for (const name of ends) scores.set(name, (scores.get(name) ?? 0) + 1);
  const ranked = nodes.toSorted((a, b) => (scores.get(b) ?? 0) - (scores.get(a) ?? 0));
  const involved = nodes.filter((name) => (scores.get(name) ?? 0) > 0).length;
  const headsFor = (count: number): readonly Head[] => {
    const order = count < involved ? withRepeatedRolesLast(ranked, models[0]) : ranked;
    const others = nodes.length - count + Math.max(0, clients.length - MAX_CLIENTS);
    const shown = [
      ...clients.slice(0, MAX_CLIENTS).map((name): Head => ({ name, kind: 'client' })),
      ...nodes.filter((name) => order.indexOf(name) < count).map((name): Head => ({ name, kind: 'node' })),
    ];
    return [
      ...orderBySide(shown, play, models),
      ...(others > 0 ? [{ name: `+${others} more`, kind: 'others' } as const] : []),
    ];
  };
  let count = Math.min(nodes.length, Math.max(1, Math.floor(width / MIN_BOX_WIDTH)));
  while (count > 1 && roomPerBox(headsFor(count), width) < (count > involved ? COMFORTABLE_BOX_WIDTH : MIN_BOX_WIDTH))
    count--;
  return place(headsFor(count), width);
}

/** One of several supporting nodes with the same role, such as HDFS data nodes, can stand for the rest. */
function withRepeatedRolesLast(ranked: readonly string[], model: StageModel | undefined): readonly string[] {
  const roles = ranked.map(
    (name) => model?.nodes.find((node) => node.name === name && node.group === 'auxiliary')?.role ?? '',
  );
  const repeated = ranked.filter((_, i) => roles[i] !== '' && roles.indexOf(roles[i] ?? '') < i);
  return [...ranked.filter((name) => !repeated.includes(name)), ...repeated];
}

/** Keeps each side of a partition together, and puts each client directly before the node that it calls first. */
function orderBySide(heads: readonly Head[], { steps }: Play, models: readonly StageModel[]): readonly Head[] {
  const { sides } = models.reduce((most, model) => (model.sides.length > most.sides.length ? model : most));
  const messages = steps.flatMap((step) => step.messages);
  const homeOf = (name: string): string => {
    if (!heads.some((head) => head.name === name && head.kind === 'client')) return name;
    return messages.find(({ from }) => from === name)?.to ?? messages.find(({ to }) => to === name)?.from ?? name;
  };
  const sideOf = ({ name }: Head): number => {
    const member = sides.some((side) => side.includes(name)) ? name : homeOf(name);
    return sides.findIndex((side) => side.includes(member));
  };
  const placeOf = ({ name }: Head): number => heads.findIndex((head) => head.name === homeOf(name));
  return heads.toSorted((a, b) => sideOf(a) - sideOf(b) || placeOf(a) - placeOf(b));
}

/** The first lane leaves room for the step numbers on its left. */
const nameWidth = ({ name }: Head): number => Math.max(5, Math.min(MAX_NAME_WIDTH, textWidth(name) + 1));

function roomPerBox(heads: readonly Head[], width: number): number {
  const names = heads.filter(({ kind }) => kind !== 'node');
  return Math.floor(
    (width - names.reduce((sum, head) => sum + nameWidth(head), 0)) / Math.max(1, heads.length - names.length),
  );
}

function place(heads: readonly Head[], width: number): readonly Lane[] {
  const room = roomPerBox(heads, width);
  const boxWidth = Math.max(6, Math.min(MAX_BOX_WIDTH, room > COMFORTABLE_BOX_WIDTH ? room - 1 : room));
  const widthOf = (head: Head): number => (head.kind === 'node' ? boxWidth : nameWidth(head));
  const spare = Math.max(0, width - heads.reduce((sum, head) => sum + widthOf(head), 0));
  const gap = Math.min(MAX_GAP, Math.floor(spare / Math.max(1, heads.length - 1)));
  let next = Math.floor((spare - gap * (heads.length - 1)) / 2);
  return heads.map((head) => {
    const left = next;
    next += widthOf(head) + gap;
    return { ...head, left, width: widthOf(head), column: left + Math.floor(widthOf(head) / 2) };
  });
}

export const laneOf = (lanes: readonly Lane[], name: string): Lane | undefined =>
  lanes.find((lane) => lane.name === name || lane.kind === 'others');

/** The columns at which a partition separates neighbouring lanes. */
export function dividerColumns(lanes: readonly Lane[], model: StageModel): readonly number[] {
  const sides = lanes.map(({ name }) => model.sides.find((side) => side.includes(name)));
  return lanes.flatMap(({ left, width }, i) => {
    const nextSide = sides.slice(i + 1).find((side) => side !== undefined);
    const isLastOfSide = sides[i] !== undefined && nextSide !== undefined && nextSide !== sides[i];
    return isLastOfSide ? [Math.floor((left + width - 1 + (lanes[i + 1]?.left ?? 0)) / 2)] : [];
  });
}
