import { DeferredEffect } from './deferred-effect.ts';
import { NO_PROCESS, SimEvent } from './entities.ts';
import { EVENT_DELIVER } from './event-kinds.ts';

/**
 * A binary heap of events ordered by time and sequence number. Events track their position, so
 * cancelled timers can be removed immediately: leaderless systems set a timeout of seconds for
 * every millisecond-long request.
 */
export class EventQueue {
  readonly heap: SimEvent[] = [];
  private free: SimEvent[] = [];

  get length(): number {
    return this.heap.length;
  }

  /** Returns a pooled or new event for the caller to initialise. */
  allocate(): SimEvent {
    return this.free.pop() ?? new SimEvent();
  }

  /** Returns an event to the pool. No references to it may remain. */
  release(event: SimEvent): void {
    event.body = undefined;
    event.call = undefined;
    this.free.push(event);
  }

  peek(): SimEvent | undefined {
    return this.heap[0];
  }

  push(event: SimEvent): void {
    event.pos = this.heap.length;
    this.heap.push(event);
    this.siftUp(event, event.pos);
  }

  /** Removes the earliest event. The queue must not be empty. */
  pop(): SimEvent {
    const { heap } = this;
    const top = heap[0] as SimEvent;
    const last = heap.pop() as SimEvent;
    top.pos = -1;
    if (last !== top) this.siftDown(last, 0);
    return top;
  }

  remove(event: SimEvent): void {
    const at = event.pos;
    const last = this.heap.pop() as SimEvent;
    event.pos = -1;
    if (last === event) return;
    if (at > 0 && isEarlier(last, this.heap[(at - 1) >> 1] as SimEvent)) this.siftUp(last, at);
    else this.siftDown(last, at);
  }

  /** Removes all call messages in flight and returns them in send order. */
  takeCallMessages(): readonly SimEvent[] {
    const messages = this.heap
      .filter(({ kind, call }) => kind === EVENT_DELIVER && call !== undefined)
      .sort((a, b) => a.seq - b.seq);
    for (const event of messages) this.remove(event);
    return messages;
  }

  /** Restores the heap order after event times were changed in place. */
  rebuild(): void {
    for (let i = (this.heap.length >> 1) - 1; i >= 0; i--) this.siftDown(this.heap[i] as SimEvent, i);
  }

  private siftUp(event: SimEvent, from: number): void {
    const heap = this.heap;
    let at = from;
    while (at > 0) {
      const parentAt = (at - 1) >> 1;
      const parent = heap[parentAt] as SimEvent;
      if (!isEarlier(event, parent)) break;
      heap[at] = parent;
      parent.pos = at;
      at = parentAt;
    }
    heap[at] = event;
    event.pos = at;
  }

  private siftDown(event: SimEvent, from: number): void {
    const heap = this.heap;
    const length = heap.length;
    let at = from;
    for (;;) {
      let childAt = 2 * at + 1;
      if (childAt >= length) break;
      let child = heap[childAt] as SimEvent;
      const rightAt = childAt + 1;
      if (rightAt < length) {
        const right = heap[rightAt] as SimEvent;
        if (isEarlier(right, child)) {
          child = right;
          childAt = rightAt;
        }
      }
      if (!isEarlier(child, event)) break;
      heap[at] = child;
      child.pos = at;
      at = childAt;
    }
    heap[at] = event;
    event.pos = at;
  }
}

export function cloneEvent(event: SimEvent): SimEvent {
  const clone = Object.assign(new SimEvent(), event);
  clone.nextTimer = undefined;
  if (clone.body instanceof DeferredEffect) clone.body = clone.body.copy();
  return clone;
}

/** Removes an event's references to its world. */
export function detachEvent(event: SimEvent): void {
  event.to = NO_PROCESS;
  event.from = NO_PROCESS;
  event.call = undefined;
}

function isEarlier(x: SimEvent, y: SimEvent): boolean {
  return x.at < y.at || (x.at === y.at && x.seq < y.seq);
}
