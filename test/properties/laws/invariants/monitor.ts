import { formatDuration } from '../../../../src/core/units.ts';
import type { SimEvent } from '../../../../src/sim/entities.ts';
import { EVENT_DELIVER, EVENT_FLUSHED } from '../../../../src/sim/event-kinds.ts';
import type { World } from '../../../../src/sim/world.ts';
import { cassandra } from './cassandra.ts';
import { dynamo } from './dynamo.ts';
import type { Family, Invariants, Node } from './family.ts';
import { hbase } from './hbase.ts';
import { kafka } from './kafka.ts';
import { informers, watchCaches } from './kubernetes.ts';
import { logShipping, mysql } from './log-shipping.ts';
import { mongodb } from './mongodb.ts';
import { activeActive, cops, couchdb, globalTables, mesh } from './multi-leader.ts';
import { dynamodb, etcd, raft } from './raft.ts';
import { redisCluster, sentinel } from './redis.ts';
import { zab } from './zab.ts';

const FAMILIES: readonly Family[] = [
  ...[raft, etcd, dynamodb, zab, hbase, informers, watchCaches],
  ...[logShipping, mysql, kafka, mongodb, sentinel, redisCluster],
  ...[cassandra, dynamo, mesh, cops, activeActive, couchdb, globalTables],
];

/** The `sampled` invariants are checked once in this many checks of a node. */
const SAMPLE_PERIOD = 16;

/** The invariants of all the families that a kind of process belongs to, each with its full name. */
type Checks = { readonly [Group in keyof Invariants]-?: readonly (readonly [string, Invariants[Group][string]])[] };

/** What a running process was like after its last event. */
interface Observation {
  readonly checks: Checks;
  /** The highest value of each of `checks.neverFall`. */
  readonly highest: number[];
  diskLength: number;
  diskGeneration: number;
  count: number;
}

/**
 * Checks a world's invariants after each event, whichever command runs it. The simulator has no hook for that, so this
 * wraps two methods of the one world. It changes nothing in the run.
 */
export class InvariantMonitor {
  readonly world: World;
  /** Describes the first invariant that has failed. */
  violation: string | undefined;
  private readonly nameOf: (machine: number) => string;
  /** By the index of the kind of process. */
  private readonly checks: Checks[] = [];
  /** By the memory of a process, which a restart replaces. */
  private readonly observations = new WeakMap<object, Observation>();

  constructor(world: World, nameOf: (machine: number) => string) {
    this.world = world;
    this.nameOf = nameOf;

    const { createEvent, dispatch } = world;
    let sent: SimEvent[] = [];
    world.createEvent = (kind, to, from, op, cause, background, weight) => {
      const event = createEvent.call(world, kind, to, from, op, cause, background, weight);
      if (kind === EVENT_DELIVER) sent.push(event);
      return event;
    };
    world.dispatch = (event: SimEvent) => {
      // The world reuses an event once it has handled it.
      const { to, kind, background } = event;
      if (sent.length > 0) sent = [];
      dispatch.call(world, event);
      if (to.isClient || to.memory == null || this.violation !== undefined) return;

      const broken = this.checkState(to, background) ?? this.checkMessages(to, sent, kind === EVENT_FLUSHED);
      if (broken !== undefined) this.report(to, broken);
    };
  }

  private report(node: Node, invariant: string): void {
    const place = `${node.kind.spec.name}@${this.nameOf(node.self)}, at ${formatDuration(this.world.nowUs)}`;
    this.violation = `an invariant fails on ${place} (${invariant})`;
  }

  /** Returns the name of an invariant that fails. */
  private checkState(node: Node, isPeriodic: boolean): string | undefined {
    const { memory, disk } = node;
    const seen = this.observations.get(memory) ?? this.beginObserving(node);
    const { checks, highest } = seen;
    for (let i = 0; i < highest.length; i++) {
      const [name, read] = checks.neverFall[i];
      const value = read(memory) ?? highest[i];
      if (value < highest[i]) return `${name} never falls, but went from ${highest[i]} to ${value}`;
      highest[i] = value;
    }

    const isRewritten = disk.generation !== seen.diskGeneration;
    if (isPeriodic && !isRewritten && disk.length === seen.diskLength) return undefined;
    seen.diskLength = disk.length;
    seen.diskGeneration = disk.generation;

    for (const [name, holds] of checks.always) if (!holds(node)) return name;
    if (++seen.count % SAMPLE_PERIOD !== 0 && !isRewritten) return undefined;
    return checks.sampled.find(([, holds]) => !holds(node))?.[0];
  }

  private checkMessages(node: Node, events: readonly SimEvent[], hasFlushed: boolean): string | undefined {
    const { onSend } = this.checks[node.kind.index];
    if (onSend.length === 0) return undefined;
    const isAfterFlush = hasFlushed || node.disk.durable === node.disk.length;
    for (const { kind, from, to, body } of events) {
      if (kind !== EVENT_DELIVER || from !== node || body === undefined) continue;
      const sent = { message: body, to, isAfterFlush };
      for (const [name, holds] of onSend) if (!holds(node, sent)) return name;
    }
    return undefined;
  }

  private beginObserving(node: Node): Observation {
    this.checks[node.kind.index] ??= this.createChecks(node);
    const checks = this.checks[node.kind.index];
    const highest = checks.neverFall.map(() => Number.NEGATIVE_INFINITY);
    const observation = { checks, highest, diskLength: -1, diskGeneration: -1, count: 0 };
    this.observations.set(node.memory, observation);
    return observation;
  }

  private createChecks(node: Node): Checks {
    const listNodes = (process?: string): readonly Node[] =>
      this.world.machines.map((machine) =>
        process === undefined ? machine.processes[node.kind.index] : machine.process(process),
      );
    const checks = { neverFall: [], always: [], sampled: [], onSend: [] };
    for (const family of FAMILIES.filter(({ includes }) => includes(node)))
      for (const [group, invariants] of Object.entries(family.createInvariants(listNodes, this.world)))
        for (const [name, check] of Object.entries(invariants)) checks[group].push([`${family.name}: ${name}`, check]);
    return checks;
  }
}
