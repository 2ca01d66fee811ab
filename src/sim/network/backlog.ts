import { SharedList } from '../../core/copy.ts';
import type { SimEvent } from '../entities.ts';
import { cloneEvent, detachEvent } from '../event-queue.ts';

/**
 * The undelivered messages in one direction of a connection, in the order they were sent. It is
 * never empty.
 *
 * A backlog grows throughout a partition, so copying it must not depend on its length. All its
 * messages have the same sender, receiver and call, and only the first refers to them. The others
 * are immutable, belong to no world and are shared between copies.
 */
export class MessageBacklog {
  private head: SimEvent;
  private rest: SharedList<SimEvent>;

  constructor(first: SimEvent, rest: SharedList<SimEvent> = new SharedList()) {
    this.head = first;
    this.rest = rest;
  }

  get first(): SimEvent {
    return this.head;
  }

  get length(): number {
    return 1 + this.rest.length;
  }

  /**
   * Inserts a message in send order and takes ownership of it. A message lost in flight may be
   * older than those already queued.
   */
  add(event: SimEvent): void {
    let added = event;
    if (event.stamp < this.head.stamp) [this.head, added] = [event, this.head];
    const rest = this.rest;
    let at = rest.length;
    while (at > 0 && (rest.at(at - 1) as SimEvent).stamp > added.stamp) at--;
    const newer = rest.slice(at);
    rest.truncate(at);
    detachEvent(added);
    rest.push(added);
    for (const newerEvent of newer) rest.push(newerEvent);
  }

  /** The events, ready to be queued. The backlog must not be used afterwards. */
  drain(): SimEvent[] {
    const { from, to, call } = this.head;
    return [this.head, ...this.rest.items.map((event) => Object.assign(cloneEvent(event), { from, to, call }))];
  }

  list(): readonly Readonly<Omit<SimEvent, 'from' | 'to' | 'call'>>[] {
    return [this.head, ...this.rest.items];
  }

  /** Removes all references to trace rows. */
  clearCauses(): void {
    this.head.cause = 0;
    this.rest = new SharedList(
      this.rest.items.map((event) => (event.cause === 0 ? event : Object.assign(cloneEvent(event), { cause: 0 }))),
    );
  }

  /** Copies the backlog for a cloned simulation. `copyEvent` maps an event to its clone. */
  copy(copyEvent: (event: SimEvent) => SimEvent): MessageBacklog {
    return new MessageBacklog(copyEvent(this.head), this.rest.copy());
  }
}

/**
 * A channel (one direction of a connection) with undelivered messages. Connections behave like TCP:
 * peers share a permanent one, and each call has its own. Messages lost to a partition or packet
 * loss are kept in order and delivered with the next successful send or retransmission. They are
 * dropped if the connection ends.
 */
export interface StalledChannel {
  readonly events: MessageBacklog;
  /** When the first message was lost. The exponential backoff starts from this time. */
  readonly sinceUs: number;
  /** True while the route is blocked. No retransmission is scheduled until it heals. */
  blocked: boolean;
  /** When delivery resumes after the route has healed. */
  resumeAtUs: number;
}
