import type { Call, Machine, SimEvent } from '../entities.ts';
import { EVENT_CALL_CLOSED, EVENT_DELIVER, EVENT_RETRANSMIT } from '../event-kinds.ts';
import type { Kernel } from '../kernel.ts';
import { type MessageLoss, TRACE_LOST } from '../trace.ts';
import { MessageBacklog, type StalledChannel } from './backlog.ts';
import { arrivalTimeUs, lossOnRoute } from './route.ts';

/**
 * RFC 6298 section 2 with Linux's limits: the first retransmission and the longest pause between
 * two, in microseconds.
 */
const RETRY_US = 200_000;
const LONGEST_RETRY_US = 120_000_000;
/**
 * TCP notices a healed route only at its next retransmission, so the delay after a short partition
 * grows with its length. Measured on etcd 3.4.23: with partitions of 100, 300, 500 and 800 ms, a
 * write completed 130 to 180, 350 to 640, 540 to 880 and 900 to 1600 ms after the partition began.
 */
const RECOVERY_BASE_US = 20_000;
const RECOVERY_PERCENT: readonly [percentFrom: number, percentTo: number] = [5, 40];
const MAX_COUNTED_OUTAGE_US = 800_000;
/** Linux gives a connection up after 15 retransmissions (tcp_retries2). */
const GIVE_UP_US = 924_600_000;

/** Identifies one direction of one connection. */
function channelIdOf({ call, end, from, to }: SimEvent): number {
  return call === undefined
    ? -((from.machine.networkIndex * 4096 + to.machine.networkIndex) * 64 + to.kind.index + 1)
    : call.id + end;
}

/** Sends an event after any backlog on its channel. */
export function sendOverNetwork(world: Kernel, event: SimEvent): void {
  event.sentUs = world.nowUs;
  event.stamp = world.seq++;
  const from = event.from.machine;
  const to = event.to.machine;
  const clientHost = event.call?.clientHost;
  const mayBeDisrupted =
    world.network.hasRules || world.stalledChannels.size > 0 || event.call?.backoffUntilUs !== undefined;
  if (from !== to && mayBeDisrupted) {
    const loss = lossOnRoute(world, from, to, clientHost, true);
    if (loss !== undefined) {
      handleLoss(world, event, loss);
      return;
    }
    const stalled = world.stalledChannels.get(channelIdOf(event));
    if (stalled !== undefined) {
      if (stalled.resumeAtUs > world.nowUs) {
        if (event.background) world.queue.release(event);
        else addToBacklog(world, event);
        return;
      }
      deliverBacklog(world, channelIdOf(event));
    } else if (backoffEndUs(event) > world.nowUs) {
      addToBacklog(world, event);
      return;
    }
  }
  event.at = arrivalTimeUs(world, from, to, clientHost, event.background);
  world.push(event);
}

/** Checks a message on arrival. Returns false if it was dropped or moved to the backlog instead. */
export function survivesTransit(world: Kernel, event: SimEvent, from: Machine, to: Machine): boolean {
  const loss: MessageLoss | undefined = to.power
    ? lossOnRoute(world, from, to, event.call?.clientHost, false)
    : { why: 'off', command: to.downBy };
  if (loss !== undefined) handleLoss(world, event, loss);
  // A message must not overtake an earlier one that is waiting for retransmission.
  else if (
    world.stalledChannels.size > 0 &&
    !event.background &&
    overtakes(event, world.stalledChannels.get(channelIdOf(event)))
  )
    addToBacklog(world, event);
  else return true;
  return false;
}

function overtakes({ stamp }: SimEvent, stalled: StalledChannel | undefined): boolean {
  return stamp > (stalled?.events.first.stamp ?? stamp);
}

/**
 * Queues a lost message for retransmission. Heartbeats are dropped, as are messages on an
 * established connection to a powered-off machine.
 */
function handleLoss(world: Kernel, event: SimEvent, loss: MessageLoss): void {
  world.trace?.add(TRACE_LOST, world.nowUs, event.to.self, event.from.self, event.cause, event.op, 0, loss);
  const dialling = event.call !== undefined && event.call.calleeIncarnation < 0;
  if (event.background || (loss.why === 'off' && !dialling)) world.queue.release(event);
  else addToBacklog(world, event);
}

function addToBacklog(world: Kernel, event: SimEvent): void {
  const channel = channelIdOf(event);
  event.weight = 0;
  if (hasTimedOut(world, event)) {
    discardBacklog(world, channel);
    world.queue.release(event);
    return;
  }
  const stalled = world.stalledChannels.get(channel);
  if (stalled === undefined) {
    const first: StalledChannel = {
      events: new MessageBacklog(event),
      sinceUs: silentSinceUs(event, world.nowUs),
      blocked: false,
      resumeAtUs: backoffEndUs(event),
    };
    world.stalledChannels.set(channel, first);
    scheduleRetransmit(world, first);
    return;
  }
  stalled.events.add(event);
}

/**
 * True if a partition has outlasted the connection between two peers. Calls have their own
 * timeouts.
 */
function hasTimedOut(world: Kernel, { call, from, to }: SimEvent): boolean {
  if (call !== undefined) return false;
  const { blocked, blockedUs, size } = world.network;
  const { silenceUs = GIVE_UP_US } = to.kind.spec;
  const limitUs = typeof silenceUs === 'function' ? silenceUs(to.kind.config) : silenceUs;
  const forward = from.machine.networkIndex * size + to.machine.networkIndex;
  const reverse = to.machine.networkIndex * size + from.machine.networkIndex;
  return [forward, reverse].some((link) => blocked[link] !== 0 && world.nowUs - (blockedUs[link] as number) >= limitUs);
}

/**
 * Drops the undelivered messages of connections that timed out in a partition. Must run before the
 * network rules change, while each partition's length is still known.
 */
export function dropTimedOutBacklogs(world: Kernel): void {
  for (const [channel, { events }] of [...world.stalledChannels])
    if (hasTimedOut(world, events.first)) discardBacklog(world, channel);
}

/** Schedules the next retransmission, unless the route is blocked or the target is powered off. */
function scheduleRetransmit(world: Kernel, stalled: StalledChannel): void {
  const { from, to, call, end, op } = stalled.events.first;
  stalled.blocked =
    !to.machine.power || lossOnRoute(world, from.machine, to.machine, call?.clientHost, false) !== undefined;
  if (stalled.blocked) return;
  const event = world.createEvent(EVENT_RETRANSMIT, to, from, op, 0, false, 0);
  event.call = call;
  event.end = end;
  const firstUs = call?.timeouts?.tcpBackoff !== undefined ? TCP_BACKOFF_RETRY_US : RETRY_US;
  event.at = stalled.sinceUs + nextRetransmitUs(world.nowUs - stalled.sinceUs, firstUs);
  if (stalled.resumeAtUs > world.nowUs) event.at = stalled.resumeAtUs;
  world.push(event);
}

/**
 * Measured on PostgreSQL 15, MariaDB 10.11 and Redis 7, whose replicas do not reconnect before
 * their timeout: after partitions of 3, 4, 15 and 30 s, a write arrived at 3.3, 6.8, 27 and 52 s.
 */
const TCP_BACKOFF_RETRY_US = 210_000;

/**
 * When a connection in TCP backoff delivers data first lost at `sinceUs`: at the next
 * retransmission, or by reconnecting if its timeout comes first.
 */
function recoveryTimeUs({ timeouts }: Call, sinceUs: number, nowUs: number): number {
  return sinceUs + Math.min(nextRetransmitUs(nowUs - sinceUs), timeouts?.silenceUs ?? Number.POSITIVE_INFINITY);
}

/** The time of the first retransmission after `silentUs`, measured from the first loss. */
export function nextRetransmitUs(silentUs: number, firstUs = TCP_BACKOFF_RETRY_US): number {
  let pauseUs = firstUs;
  let at = pauseUs;
  for (; at <= silentUs; at += pauseUs) pauseUs = Math.min(2 * pauseUs, LONGEST_RETRY_US);
  return at;
}

/**
 * When the sender lost its first message. On a `tcpBackoff` call this may be a keepalive sent
 * before any data.
 */
function silentSinceUs({ call, end }: SimEvent, nowUs: number): number {
  const everyUs = call?.timeouts?.tcpBackoff?.[1 - end];
  return call === undefined || everyUs === undefined || call.lostUs < 0
    ? nowUs
    : Math.min(nowUs, (Math.floor(call.lostUs / everyUs) + 1) * everyUs);
}

/** The time until which TCP backoff delays this direction of a healed connection, or 0. */
function backoffEndUs({ call, end }: SimEvent): number {
  return call?.backoffUntilUs?.[end] ?? 0;
}

/** When a `tcpBackoff` call's route heals, delays each direction until its next retransmission. */
export function applyTcpBackoff(nowUs: number, call: Call): void {
  if (call.timeouts?.tcpBackoff === undefined || call.calleeIncarnation < 0) return;
  const [toCaller, toCallee] = [0, 1].map((end) => {
    const sinceUs = silentSinceUs({ call, end } as SimEvent, nowUs);
    return sinceUs < nowUs ? recoveryTimeUs(call, sinceUs, nowUs) : 0;
  });
  call.backoffUntilUs = [toCaller as number, toCallee as number];
}

/** Schedules retransmissions on the channels that a network or power change has unblocked. */
export function retryBlockedChannels(world: Kernel): void {
  for (const stalled of world.stalledChannels.values()) {
    if (!stalled.blocked) continue;
    const { from, to, call } = stalled.events.first;
    if (call?.timeouts?.tcpBackoff !== undefined && call.calleeIncarnation >= 0) {
      stalled.resumeAtUs = recoveryTimeUs(call, stalled.sinceUs, world.nowUs);
      scheduleRetransmit(world, stalled);
      continue;
    }
    const percent = world.network.sampleRecovery(
      from.machine.networkIndex,
      to.machine.networkIndex,
      stalled.sinceUs,
      ...RECOVERY_PERCENT,
    );
    stalled.resumeAtUs =
      world.nowUs +
      RECOVERY_BASE_US +
      Math.floor((Math.min(world.nowUs - stalled.sinceUs, MAX_COUNTED_OUTAGE_US) * percent) / 100);
    scheduleRetransmit(world, stalled);
  }
}

export function onRetransmit(world: Kernel, event: SimEvent): void {
  const channel = channelIdOf(event);
  const stalled = world.stalledChannels.get(channel);
  if (stalled === undefined) return;
  const { from, to, call } = event;
  if (to.machine.power && lossOnRoute(world, from.machine, to.machine, call?.clientHost, true) === undefined)
    deliverBacklog(world, channel);
  else scheduleRetransmit(world, stalled);
}

/**
 * Sends a channel's backlog, and reschedules later messages in flight so that they arrive after it.
 */
function deliverBacklog(world: Kernel, channel: number): void {
  const stalled = world.stalledChannels.get(channel);
  if (stalled === undefined) return;
  world.stalledChannels.delete(channel);
  const later = extractEvents(
    world,
    (queued) =>
      !queued.background &&
      !queued.arrived &&
      isNetworkEvent(queued) &&
      channelIdOf(queued) === channel &&
      overtakes(queued, stalled),
  );
  for (const event of [...stalled.events.drain(), ...later].sort((a, b) => a.stamp - b.stamp)) {
    event.weight = 1;
    event.at = arrivalTimeUs(world, event.from.machine, event.to.machine, event.call?.clientHost, false);
    world.push(event);
  }
}

export function discardBacklog(world: Kernel, channel: number): void {
  const stalled = world.stalledChannels.get(channel);
  if (stalled === undefined) return;
  world.stalledChannels.delete(channel);
  world.queue.release(stalled.events.first);
}

/** True if any channel has a backlog and an unblocked route. */
export function hasPendingRetransmit(world: Kernel): boolean {
  for (const { blocked } of world.stalledChannels.values()) if (!blocked) return true;
  return false;
}

/** True for a message or close notification between two different processes. */
export function isNetworkEvent({ kind, from, to }: SimEvent): boolean {
  return (kind === EVENT_DELIVER || kind === EVENT_CALL_CLOSED) && from !== to;
}

/** Removes the matching events from the queue and returns them in dispatch order. */
export function extractEvents(world: Kernel, predicate: (event: SimEvent) => boolean): readonly SimEvent[] {
  const events = world.queue.heap.filter(predicate).sort((a, b) => a.at - b.at || a.seq - b.seq);
  for (const event of events) {
    world.queue.remove(event);
    world.pending -= event.weight;
  }
  return events;
}
