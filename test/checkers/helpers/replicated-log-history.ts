import type { Operation } from '../../../src/history/operation.ts';
import { SeededRandom } from './object-histories.ts';

export interface LogHistoryOptions {
  readonly operations: number;
  /** The number of distinct values, or 0 to make every value unique. */
  readonly values: number;
  /** Each poll of a pending write times out with a probability of one in this number. */
  readonly meanPollsToTimeout: number;
}

const KEYS = 4;
const NODES = 3;
const CLIENTS = 6;

type Mutable = { -readonly [K in keyof Operation]: Operation[K] };

interface Client {
  readonly node: number;
  process: string;
  op?: Mutable;
  /** The 1-based log position of the client's pending write. */
  logIndex?: number;
}

/**
 * Simulates registers whose writes go through a single log, while occasionally partitioned replicas
 * serve reads locally. A write is acknowledged once the client's replica applies it. A write that
 * times out may take effect much later, or never.
 */
export function generateReplicatedLogHistory(
  { operations, values, meanPollsToTimeout }: LogHistoryOptions,
  seed: number,
): Operation[] {
  const random = new SeededRandom(seed);
  const log: Operation[] = [];
  const late: Operation[] = [];
  const done: Mutable[] = [];
  const nodes = Array.from({ length: NODES }, () => ({
    applied: 0,
    partitioned: false,
    store: new Map<string, Operation['value']>(),
  }));
  const clients = Array.from({ length: CLIENTS }, (_, i): Client => ({ node: i % NODES, process: `p${i}` }));
  const invoke = ({ process, node }: Client, now: number): Mutable => {
    const identity = {
      id: (done.length + 1) as Operation['id'],
      process,
      client: process,
      node: node as Operation['node'],
    };
    const request = random.chance(60)
      ? ({ effect: 'read', value: null } as const)
      : ({ effect: 'write', value: String(values > 0 ? random.below(values) : now) } as const);
    const timing = {
      callRank: now,
      returnRank: Number.POSITIVE_INFINITY,
      callUs: now,
      returnUs: Number.POSITIVE_INFINITY,
    };
    return { ...identity, ...request, key: `k${random.below(KEYS)}`, status: 'ok', ...timing };
  };
  for (let now = 1; done.length < operations || clients.some(({ op }) => op !== undefined); now++) {
    const replica = random.pick(nodes);
    if (random.below(70) === 0) replica.partitioned = !replica.partitioned;
    for (const op of replica.partitioned ? [] : log.slice(replica.applied, replica.applied + random.below(8))) {
      replica.store.set(op.key, op.value);
      replica.applied++;
    }
    if (random.chance(5)) log.push(...late.splice(0, 1));
    const client = random.pick(clients);
    const { op, logIndex } = client;
    const localReplica = nodes[client.node] as (typeof nodes)[number];
    if (op === undefined) {
      if (done.length < operations) done.push((client.op = invoke(client, now)));
      continue;
    }
    if (op.effect === 'read') op.value = localReplica.store.get(op.key) ?? null;
    else if (random.below(meanPollsToTimeout) === 0) {
      op.status = 'unknown';
      if (logIndex === undefined && random.chance(50)) late.push(op);
      client.process += "'";
    } else if (logIndex === undefined || localReplica.applied < logIndex) {
      if (logIndex === undefined && !localReplica.partitioned) client.logIndex = log.push(op);
      continue;
    }
    if (op.status === 'ok') op.returnRank = op.returnUs = now;
    delete client.op;
    delete client.logIndex;
  }
  return done;
}
