import { CAS, CAS_MISMATCH, OK, READ } from '../../../src/history/columns.ts';
import type { Random } from '../random.ts';
import { executeRequest, type KeyValueStore, type ObjectRequest, type ObjectResponse } from './state-machine.ts';

/**
 * Gives each process a replica that answers locally and applies remote updates late, in per-sender
 * FIFO order or in any order. The resulting histories are close to the boundaries of the weaker
 * models.
 */
export class LaggingReplicas {
  readonly correct = false;
  private readonly type: string;
  private readonly random: Random;
  private readonly stores: readonly KeyValueStore[];
  /** Each replica's undelivered updates, in the order they were sent. */
  private readonly inboxes: readonly ObjectRequest[][];
  private readonly inOrder: boolean;
  private readonly deliveryPercent: number;

  constructor(type: string, random: Random, processes: number) {
    this.type = type;
    this.random = random;
    this.stores = Array.from({ length: processes }, () => new Map());
    this.inboxes = this.stores.map(() => []);
    this.inOrder = random.chance(75);
    this.deliveryPercent = random.pick([20, 50, 80]);
  }

  execute(request: ObjectRequest): ObjectResponse {
    const at = (request.process % 5) % this.stores.length;
    const store = this.stores[at] as KeyValueStore;
    const inbox = this.inboxes[at] as ObjectRequest[];
    while (inbox.length > 0 && this.random.chance(this.deliveryPercent)) this.deliverUpdate(store, inbox);
    const answer = executeRequest(this.type, store, request, this.random);
    if (request.effect !== READ && answer.status === OK)
      for (const other of this.inboxes) if (other !== inbox) other.push(request);
    return answer;
  }

  private deliverUpdate(store: KeyValueStore, inbox: ObjectRequest[]): void {
    const chosen = this.random.below(inbox.length);
    const { process } = inbox[chosen] as ObjectRequest;
    // In FIFO mode, deliver the chosen sender's oldest update.
    const at = this.inOrder ? inbox.findIndex((pending) => pending.process === process) : chosen;
    const [update] = inbox.splice(at, 1) as [ObjectRequest];
    const unconditional = update.effect === CAS ? { ...update, effect: 1 } : update;
    const { status } = executeRequest(this.type, store, unconditional, this.random);
    if (status === CAS_MISMATCH) throw new Error('a replicated update must apply unconditionally');
  }
}
