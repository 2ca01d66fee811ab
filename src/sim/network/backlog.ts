import { SharedList } from '../../core/copy.ts';
import type { SimEvent } from '../entities.ts';
import { cloneEvent, detachEvent } from '../event-queue.ts';
import { NO_ROW } from '../trace.ts';

/**
 * The undelivered messages in one direction of a connection, in the order they were sent
 * (`SimEvent.stamp`). It is never empty.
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
    if (event.stamp < this.head.stamp) {
      this.insertIntoRest(this.head);
      this.head = event;
    } else this.insertIntoRest(event);
  }

  private insertIntoRest(event: SimEvent): void {
    const { rest } = this;
    let at = rest.length;
    while (at > 0 && (rest.at(at - 1) as SimEvent).stamp > event.stamp) at--;

    // A `SharedList` cannot insert, so take off the newer messages, if any, and put them back after this one.
    const newer = rest.slice(at);
    rest.truncate(at);
    detachEvent(event);
    rest.push(event);
    for (const newerEvent of newer) rest.push(newerEvent);
  }

  /** The events, ready to be queued. The backlog must not be used afterwards. */
  drain(): SimEvent[] {
    const { from, to, call } = this.head;
    return [this.head, ...this.rest.items.map((event) => Object.assign(cloneEvent(event), { from, to, call }))];
  }

  /** The messages, for reading. The type omits the fields that only the first one has. */
  list(): readonly Readonly<Omit<SimEvent, 'from' | 'to' | 'call'>>[] {
    return [this.head, ...this.rest.items];
  }

  /** Removes all references to trace rows. */
  clearCauses(): void {
    this.head.cause = NO_ROW;
    // The others may be shared, so they are replaced instead of changed.
    const withoutCause = (event: SimEvent): SimEvent =>
      event.cause === NO_ROW ? event : Object.assign(cloneEvent(event), { cause: NO_ROW });
    this.rest = new SharedList(this.rest.items.map(withoutCause));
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
