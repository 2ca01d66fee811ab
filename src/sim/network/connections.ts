import { CALLEE, CALLER, type Call, type Machine, otherSide, type Side, type SimEvent } from '../entities.ts';
import { EVENT_CALL_CLOSED, EVENT_DELIVER, EVENT_RETRANSMIT } from '../event-kinds.ts';
import type { Kernel } from '../kernel.ts';
import { type MessageLoss, NO_ROW, TRACE_LOST } from '../trace.ts';
import { MessageBacklog, type StalledChannel } from './backlog.ts';
import { arrivalTimeUs, lossOnRoute } from './route.ts';

// Makes connections behave like TCP: a message that a fault stops is sent again, and later ones do not overtake it.
//
// A channel is one direction of a connection. Each call has its own connection, and two peers (the same process on two
// machines) share a permanent one. A channel that has lost a message is stalled: it has an entry in
// `world.stalledChannels`, whose backlog holds its undelivered messages. For example:
//
//   cut a b        (the route is blocked)
//   a sends m1     `handleLoss` stalls the channel from a to b, with the backlog [m1]
//   a sends m2     the backlog is [m1, m2]; heartbeats (`background` events) are dropped instead
//   heal           `retryBlockedChannels` schedules a retransmission, at which `deliverBacklog` sends m1 and m2
//
// Most channels resume soon after a heal (`quickRecoveryTimeUs`). An accepted call with `CallTimeouts.tcpBackoff` waits
// for TCP's next retransmission, which may be much later (`backoffRecoveryTimeUs`). The replication streams of
// PostgreSQL, MySQL and Redis are such calls. Their lost keepalives start the backoff even if no data is sent, so a
// healed call may have to wait although it has no backlog (`Call.backoffUntilUs`).
//
// An event's `stamp` is its place in the order of sending, and its `end` is the side of its call that receives it.
// `clientHost` is the machine whose links a client shares (see route.ts).

/**
 * RFC 6298 section 2 with Linux's limits: the first retransmission and the longest pause between
 * two, in microseconds.
 */
const RETRY_US = 200_000;
const LONGEST_RETRY_US = 120_000_000;
/**
 * The first retransmission on a `tcpBackoff` call. Measured on PostgreSQL 15, MariaDB 10.11 and Redis 7, whose replicas
 * do not reconnect before their timeout: after partitions of 3, 4, 15 and 30 s, a write arrived at 3.3, 6.8, 27 and
 * 52 s.
 */
const TCP_BACKOFF_RETRY_US = 210_000;
/**
 * TCP notices a healed route only at its next retransmission, so the delay after a short partition
 * grows with its length. Measured on etcd 3.4.23: with partitions of 100, 300, 500 and 800 ms, a
 * write completed 130 to 180, 350 to 640, 540 to 880 and 900 to 1600 ms after the partition began.
 */
const RECOVERY_BASE_US = 20_000;
const RECOVERY_PERCENT: readonly [percentFrom: number, percentTo: number] = [5, 40];
const MAX_COUNTED_OUTAGE_US = 800_000;
/** Linux gives a connection up after 15 retransmissions (tcp_retries2). */
export const GIVE_UP_US = 924_600_000;

/** The id of a channel between peers has room for this many machines, and this many kinds of process. */
const MAX_MACHINES = 4096;
const MAX_PROCESS_KINDS = 64;

/** The channel of a call has the id of its receiving end. Channels between peers have negative ids. */
function channelIdOf({ call, end, from, to }: SimEvent): number {
  if (call !== undefined) return call.endpointId(end);
  const machinePair = from.machine.networkIndex * MAX_MACHINES + to.machine.networkIndex;
  return -(machinePair * MAX_PROCESS_KINDS + to.kind.index + 1);
}

/** Sends an event after any backlog on its channel. */
export function sendOverNetwork(world: Kernel, event: SimEvent): void {
  event.sentUs = world.nowUs;
  event.stamp = world.seq++;
  const from = event.from.machine;
  const to = event.to.machine;
  const mayBeDisrupted =
    world.network.hasRules || world.stalledChannels.size > 0 || event.call?.backoffUntilUs !== undefined;
  if (from !== to && mayBeDisrupted && !survivesDeparture(world, event, from, to)) return;

  event.at = arrivalTimeUs(world, from, to, event.call?.clientHost, event.background);
  world.push(event);
}

/**
 * Checks a message as it is sent. Returns false if it was dropped or moved to the backlog instead. If it gets through
 * on a stalled channel, the backlog is sent ahead of it.
 */
function survivesDeparture(world: Kernel, event: SimEvent, from: Machine, to: Machine): boolean {
  // Random packet loss is drawn once for each attempt to send (the last argument), and not again on arrival.
  const loss = lossOnRoute(world, from, to, event.call?.clientHost, true);
  if (loss !== undefined) {
    handleLoss(world, event, loss);
    return false;
  }

  const channel = channelIdOf(event);
  const stalled = world.stalledChannels.get(channel);
  const resumeAtUs = stalled === undefined ? backoffEndUs(event) : stalled.resumeAtUs;
  if (resumeAtUs > world.nowUs) {
    holdBack(world, event);
    return false;
  }

  if (stalled !== undefined) deliverBacklog(world, channel);
  return true;
}

/** Checks a message on arrival. Returns false if it was dropped or moved to the backlog instead. */
export function survivesTransit(world: Kernel, event: SimEvent, from: Machine, to: Machine): boolean {
  const loss: MessageLoss | undefined = to.power
    ? lossOnRoute(world, from, to, event.call?.clientHost, false)
    : { why: 'off', command: to.downBy };
  if (loss !== undefined) {
    handleLoss(world, event, loss);
    return false;
  }

  if (world.stalledChannels.size === 0 || event.background) return true;
  const stalled = world.stalledChannels.get(channelIdOf(event));
  if (stalled === undefined || !overtakes(event, stalled)) return true;
  addToBacklog(world, event);
  return false;
}

/** True if the message was sent after one that is waiting for retransmission, and so must not arrive yet. */
function overtakes({ stamp }: SimEvent, stalled: StalledChannel): boolean {
  return stamp > stalled.events.first.stamp;
}

/**
 * Keeps a lost message for retransmission, unless it was on an established connection to a powered-off machine, which
 * will have forgotten that connection. A call that is still dialling can be accepted after a restart.
 */
function handleLoss(world: Kernel, event: SimEvent, loss: MessageLoss): void {
  traceLoss(world, event, loss);
  const isDialling = event.call !== undefined && !event.call.isAccepted;
  if (loss.why === 'off' && !isDialling) world.queue.release(event);
  else holdBack(world, event);
}

/** Moves a message to its channel's backlog. A heartbeat is dropped instead. */
function holdBack(world: Kernel, event: SimEvent): void {
  if (event.background) world.queue.release(event);
  else addToBacklog(world, event);
}

export function traceLoss(world: Kernel, { to, from, cause, op }: SimEvent, loss: MessageLoss): void {
  world.trace?.add(TRACE_LOST, world.nowUs, to.self, from.self, cause, op, 0, loss);
}

/** Records that a message reached its machine, but that the process there is down or does not know the connection. */
export function traceLossAtProcess(world: Kernel, event: SimEvent): void {
  const { up, downBy } = event.to;
  traceLoss(world, event, { why: up ? 'old-connection' : 'down', command: downBy });
}

function addToBacklog(world: Kernel, event: SimEvent): void {
  const channel = channelIdOf(event);
  event.weight = 0; // It no longer counts as data in flight.
  if (hasTimedOut(world, event)) {
    discardBacklog(world, channel);
    world.queue.release(event);
    return;
  }

  const existing = world.stalledChannels.get(channel);
  if (existing !== undefined) {
    existing.events.add(event);
    return;
  }

  const stalled: StalledChannel = {
    events: new MessageBacklog(event),
    sinceUs: firstLossUs(event.call, event.end, world.nowUs),
    blocked: false,
    resumeAtUs: backoffEndUs(event),
  };
  world.stalledChannels.set(channel, stalled);
  scheduleRetransmit(world, stalled);
}

/**
 * True if a partition has outlasted the connection between two peers. Calls have their own
 * timeouts.
 */
function hasTimedOut(world: Kernel, { call, from, to }: SimEvent): boolean {
  if (call !== undefined) return false;
  const { network, nowUs } = world;
  const { silenceUs = GIVE_UP_US } = to.kind.spec;
  const limitUs = typeof silenceUs === 'function' ? silenceUs(to.kind.config) : silenceUs;
  const sinceUs = Math.min(network.blockedSinceUs(from.self, to.self), network.blockedSinceUs(to.self, from.self));
  return nowUs - sinceUs >= limitUs;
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

  const event = world.createEvent(EVENT_RETRANSMIT, to, from, op, NO_ROW, false, 0);
  event.call = call;
  event.end = end;
  const firstUs = call?.timeouts?.tcpBackoff !== undefined ? TCP_BACKOFF_RETRY_US : RETRY_US;
  // This follows TCP's doubling pauses, unless a heal has already fixed the time at which the channel resumes.
  event.at = stalled.sinceUs + nextRetransmitUs(world.nowUs - stalled.sinceUs, firstUs);
  if (stalled.resumeAtUs > world.nowUs) event.at = stalled.resumeAtUs;
  world.push(event);
}

/**
 * When a connection in TCP backoff delivers data first lost at `sinceUs`: at the next
 * retransmission, or by reconnecting if its timeout comes first.
 */
function backoffRecoveryTimeUs({ timeouts }: Call, sinceUs: number, nowUs: number): number {
  return sinceUs + Math.min(nextRetransmitUs(nowUs - sinceUs), timeouts?.silenceUs ?? Number.POSITIVE_INFINITY);
}

/**
 * The time of the first retransmission after `silentUs`, measured from the first loss. The pause doubles each time:
 * with a `firstUs` of 200 ms, TCP retransmits at 200, 600 and 1400 ms.
 */
export function nextRetransmitUs(silentUs: number, firstUs = TCP_BACKOFF_RETRY_US): number {
  let pauseUs = firstUs;
  let at = pauseUs;
  while (at <= silentUs) {
    pauseUs = Math.min(2 * pauseUs, LONGEST_RETRY_US);
    at += pauseUs;
  }
  return at;
}

/**
 * When the first message to `receiver` was lost, supposing that data is lost now. On a `tcpBackoff` call that may have
 * been earlier: the sender's first keepalive after contact was lost.
 */
function firstLossUs(call: Call | undefined, receiver: Side, nowUs: number): number {
  // `tcpBackoff` has each end's keepalive interval. Keepalives are taken to be sent at its multiples.
  const keepaliveEveryUs = call?.timeouts?.tcpBackoff?.[otherSide(receiver)];
  if (call === undefined || keepaliveEveryUs === undefined || !call.hasLostContact) return nowUs;
  const firstKeepaliveUs = (Math.floor(call.lostUs / keepaliveEveryUs) + 1) * keepaliveEveryUs;
  return Math.min(nowUs, firstKeepaliveUs);
}

/** The time until which TCP backoff delays this direction of a healed connection, or 0. */
function backoffEndUs({ call, end }: SimEvent): number {
  return call?.backoffUntilUs?.[end] ?? 0;
}

/** When a `tcpBackoff` call's route heals, delays each direction until its next retransmission. */
export function applyTcpBackoff(nowUs: number, call: Call): void {
  if (!backsOff(call)) return;
  const resumeAtUs = (receiver: Side): number => {
    const sinceUs = firstLossUs(call, receiver, nowUs);
    const hasLostKeepalive = sinceUs < nowUs;
    return hasLostKeepalive ? backoffRecoveryTimeUs(call, sinceUs, nowUs) : 0;
  };
  call.backoffUntilUs = [resumeAtUs(CALLER), resumeAtUs(CALLEE)];
}

function backsOff(call: Call): boolean {
  return call.timeouts?.tcpBackoff !== undefined && call.isAccepted;
}

/** Schedules retransmissions on the channels that a network or power change has unblocked. */
export function retryBlockedChannels(world: Kernel): void {
  for (const stalled of world.stalledChannels.values()) {
    if (!stalled.blocked) continue;
    const { call } = stalled.events.first;
    stalled.resumeAtUs =
      call !== undefined && backsOff(call)
        ? backoffRecoveryTimeUs(call, stalled.sinceUs, world.nowUs)
        : quickRecoveryTimeUs(world, stalled);
    scheduleRetransmit(world, stalled);
  }
}

/** When a channel that heals now resumes: after a fixed delay, plus a random percentage of its outage. */
function quickRecoveryTimeUs({ network, nowUs }: Kernel, { events, sinceUs }: StalledChannel): number {
  const { from, to } = events.first;
  const percent = network.sampleRecovery(
    from.machine.networkIndex,
    to.machine.networkIndex,
    sinceUs,
    ...RECOVERY_PERCENT,
  );
  const outageUs = Math.min(nowUs - sinceUs, MAX_COUNTED_OUTAGE_US);
  return nowUs + RECOVERY_BASE_US + Math.floor((outageUs * percent) / 100);
}

/** Sends the channel's backlog, or tries again later if the retransmission is lost too. */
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

  const later = extractEvents(world, (event) => isInFlightBehind(event, channel, stalled));
  for (const event of [...stalled.events.drain(), ...later].sort((a, b) => a.stamp - b.stamp)) {
    event.weight = 1;
    event.at = arrivalTimeUs(world, event.from.machine, event.to.machine, event.call?.clientHost, false);
    world.push(event);
  }
}

/** True for data in flight on the channel that was sent after its backlog began. */
function isInFlightBehind(event: SimEvent, channel: number, stalled: StalledChannel): boolean {
  const isDataInFlight = !event.background && !event.arrived && isNetworkEvent(event);
  return isDataInFlight && channelIdOf(event) === channel && overtakes(event, stalled);
}

/** Drops a channel's backlog, and the later messages in flight, because TCP delivers nothing after a gap. */
export function discardBacklog(world: Kernel, channel: number): void {
  const stalled = world.stalledChannels.get(channel);
  if (stalled === undefined) return;
  world.stalledChannels.delete(channel);

  const isCutOff = (event: SimEvent): boolean =>
    event.kind === EVENT_DELIVER && isInFlightBehind(event, channel, stalled);
  for (const event of extractEvents(world, isCutOff)) world.queue.release(event);
  // The others may be shared with copies of the world (see `MessageBacklog`), so they are not returned to the pool.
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
