import type { SeededRandom } from '../../../../core/random.ts';
import { assertDefined } from '../../../../core/unreachable.ts';
import type { Block } from '../../../../view/block.ts';
import { Canvas } from '../../../../view/canvas.ts';
import type { Variation } from '../drill.ts';
import { nodeName, range } from './nodes.ts';

export const DIAGRAM_NODES = 3;

export interface DiagramEvent {
  readonly name: string;
  readonly node: number;
}

/** One column of a diagram: a local event, or the sending and the receipt of a message. */
type Step = readonly [DiagramEvent] | readonly [send: DiagramEvent, receive: DiagramEvent];

/** It ends with a message, whose receipt is the event that the question asks about. */
export type MessageDiagram = readonly Step[];

/** An event with its direct causes. */
export interface LinkedEvent extends DiagramEvent {
  /** The event before it on its node. */
  readonly previous: LinkedEvent | undefined;
  /** For a receipt, the event that sent the message. */
  readonly send: LinkedEvent | undefined;
}

/** Leaves out letters that look like a node's name, a digit or an arrow. */
const EVENT_NAMES = 'EFGHJKLMNPQRSTUW';

export const DIAGRAM_LEGEND =
  'Time runs to the right, and each capital letter is an event. An arrow is a message, from the event that sends it to the one that receives it.';

/** Draws six steps, of which two or three are messages, and a final message. Undefined if the result is too simple. */
export function generateDiagram(random: SeededRandom): MessageDiagram | undefined {
  let eventCount = 0;
  const eventAt = (node: number): DiagramEvent => ({ name: EVENT_NAMES.charAt(eventCount++), node });
  const isMessage = [...random.shuffle([true, true, random.chance(0.5), false, false, false]), true];
  const diagram = isMessage.map((sends): Step => {
    const node = random.int(0, DIAGRAM_NODES - 1);
    if (!sends) return [eventAt(node)];
    const otherNode = (node + random.int(1, DIAGRAM_NODES - 1)) % DIAGRAM_NODES;
    return [eventAt(node), eventAt(otherNode)];
  });

  // The answer must depend on every node and on several messages, but not on every event.
  const { past, last } = causalPastOf(diagram);
  const involvesEveryNode = new Set(past.map(({ node }) => node)).size === DIAGRAM_NODES;
  const hasEarlierMessage = past.some(({ send }) => send !== undefined);
  const hasConcurrentEvent = past.length < eventCount - 1;
  const isRich = involvesEveryNode && hasEarlierMessage && last.previous !== undefined && hasConcurrentEvent;
  return isRich ? diagram : undefined;
}

/** Reverses one earlier message, or moves one local event to another node. */
export const varyDiagram = (diagram: MessageDiagram): readonly Variation<MessageDiagram>[] =>
  diagram.slice(0, -1).flatMap(([first, second], i): readonly Variation<MessageDiagram>[] => {
    if (second !== undefined)
      return [
        [diagram.with(i, [second, first]), `the message between ${first.name} and ${second.name} goes the other way`],
      ];
    return range(DIAGRAM_NODES)
      .filter((node) => node !== first.node)
      .map((node) => [
        diagram.with(i, [{ ...first, node }]),
        `${first.name} happens on ${nodeName(node)} instead of ${nodeName(first.node)}`,
      ]);
  });

/** The last event, and the events that happen before it in the order of the diagram. */
export function causalPastOf(diagram: MessageDiagram): {
  readonly last: LinkedEvent;
  readonly past: readonly LinkedEvent[];
} {
  const events: LinkedEvent[] = [];
  for (const step of diagram) {
    for (const [i, event] of step.entries())
      events.push({
        ...event,
        previous: events.findLast(({ node }) => node === event.node),
        send: i === 0 ? undefined : events.at(-1),
      });
  }
  const last = assertDefined(events.pop(), 'a diagram has events');
  const causes = new Set([last.previous, last.send]);
  // The loop also visits the causes that it adds, so it finds the indirect ones.
  for (const cause of causes) causes.add(cause?.previous).add(cause?.send);
  return { last, past: events.filter((event) => causes.has(event)) };
}

const STEP_WIDTH = 6;

/** Draws a line for each node, with a row between them for the arrows. */
export function drawDiagram(diagram: MessageDiagram): Block {
  const canvas = new Canvas((diagram.length + 1) * STEP_WIDTH);
  for (const node of range(DIAGRAM_NODES)) {
    canvas.put(2 * node, 0, nodeName(node), 'node');
    canvas.fill(2 * node, 2, canvas.width, '─', 'dim');
  }
  for (const [i, step] of diagram.entries()) {
    const column = (i + 1) * STEP_WIDTH;
    const [from, to] = step.map(({ node }) => 2 * node);
    if (from !== undefined && to !== undefined) {
      for (let row = Math.min(from, to) + 1; row < Math.max(from, to); row++) canvas.put(row, column, '│', 'accent');
      canvas.put(to + (to > from ? -1 : 1), column, to > from ? '▼' : '▲', 'accent');
    }
    for (const { name, node } of step) canvas.put(2 * node, column, name, 'strong');
  }
  return { kind: 'picture', lines: canvas.lines() };
}
