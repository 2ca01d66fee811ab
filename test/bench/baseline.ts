import { hash32, scaleToRange } from '../../src/core/random.ts';
import { measureCpuNs } from './measure.ts';

/**
 * A lower bound on the cost of any message-passing simulator in this JavaScript engine. The loop
 * pops an event from a binary heap, calls a handler that writes to a Map, and pushes the reply. It
 * has no network, cancellable timers or clocks.
 */
interface Message {
  readonly from: number;
  readonly key: string;
  readonly value: number;
}

interface PendingEvent {
  readonly at: number;
  readonly seq: number;
  readonly to: number;
  readonly message: Message;
}

function isEarlier(a: PendingEvent, b: PendingEvent): boolean {
  return a.at < b.at || (a.at === b.at && a.seq < b.seq);
}

class Heap {
  readonly items: PendingEvent[] = [];

  push(event: PendingEvent): void {
    const { items } = this;
    let at = items.length;
    items.push(event);
    while (at > 0) {
      const parentAt = (at - 1) >> 1;
      const parent = items[parentAt] as PendingEvent;
      if (!isEarlier(event, parent)) break;
      items[at] = parent;
      at = parentAt;
    }
    items[at] = event;
  }

  pop(): PendingEvent {
    const { items } = this;
    const top = items[0] as PendingEvent;
    const last = items.pop() as PendingEvent;
    const { length } = items;
    if (length === 0) return top;
    let at = 0;
    for (;;) {
      let childAt = 2 * at + 1;
      if (childAt >= length) break;
      let child = items[childAt] as PendingEvent;
      const rightAt = childAt + 1;
      if (rightAt < length) {
        const right = items[rightAt] as PendingEvent;
        if (isEarlier(right, child)) {
          child = right;
          childAt = rightAt;
        }
      }
      if (!isEarlier(child, last)) break;
      items[at] = child;
      at = childAt;
    }
    items[at] = last;
    return top;
  }
}

const NODES = 5;
const KEYS = Array.from({ length: 16 }, (_, i) => `k${i}`);
/**
 * Delays are uniform between 0 and 1 ms (the "hold model" of queue benchmarks). As in the
 * simulator, they come from a hash of seed, stream and counter.
 */
const MAX_DELAY_US = 1000;

class Server {
  readonly self: number;
  readonly store = new Map<string, number>();

  constructor(self: number) {
    this.self = self;
  }

  handle(message: Message): Message {
    this.store.set(message.key, message.value);
    return { from: this.self, key: KEYS[message.value % KEYS.length] as string, value: message.value + 1 };
  }
}

function createFilledHeap(pending: number): Heap {
  const heap = new Heap();
  for (let i = 0; i < pending; i++) {
    const message = { from: 0, key: KEYS[i % KEYS.length] as string, value: i };
    heap.push({ at: scaleToRange(hash32(2, 0, 0, 0, i), 0, MAX_DELAY_US), seq: i, to: i % NODES, message });
  }
  return heap;
}

/** Returns the nanoseconds per event of the baseline loop, with `pending` events in the heap. */
export function timeBaselineLoop(pending: number, events: number): number {
  const heap = createFilledHeap(pending);
  const servers = Array.from({ length: NODES }, (_, i) => new Server(i));
  const ns = measureCpuNs(() => {
    for (let i = 0; i < events; i++) {
      const event = heap.pop();
      const message = (servers[event.to] as Server).handle(event.message);
      heap.push({
        at: event.at + scaleToRange(hash32(1, 0, event.to, 0, i), 0, MAX_DELAY_US),
        seq: pending + i,
        to: i % NODES,
        message,
      });
    }
  });
  return ns / events;
}

/**
 * Like `timeBaselineLoop`, but without handlers or new messages: only heap operations and random
 * delays.
 */
export function timeHeapOnlyLoop(pending: number, events: number): number {
  const heap = createFilledHeap(pending);
  const ns = measureCpuNs(() => {
    for (let i = 0; i < events; i++) {
      const { at, to, message } = heap.pop();
      heap.push({
        at: at + scaleToRange(hash32(1, 0, to, 0, i), 0, MAX_DELAY_US),
        seq: pending + i,
        to: i % NODES,
        message,
      });
    }
  });
  return ns / events;
}
