import type { MachineId } from '../../core/ids.ts';
import type { Machine } from '../entities.ts';
import type { Kernel } from '../kernel.ts';
import type { MessageLoss } from '../trace.ts';
import { LOCAL_LATENCY_US, type Network } from './network.ts';

// Decides whether a message gets from one machine to another, and how long it takes.
//
// Two machines communicate over one link in each direction. A client has links of its own, but it is also co-located
// with a cluster machine, its `clientHost`, and shares that machine's faults and delays. So if the client `you` is at
// a, `cut a b` also cuts it off from b. Rules that name the client, such as `partition you`, take precedence.
// `clientHost` is undefined for a message between servers.

/**
 * Returns the reason why a message would be lost on this route now, if any. `sampleLoss` also
 * applies random packet loss and must be set only when sending.
 */
export function lossOnRoute(
  world: Kernel,
  from: Machine,
  to: Machine,
  clientHost: Machine | undefined,
  sampleLoss: boolean,
): MessageLoss | undefined {
  const { network } = world;
  if (!network.hasRules) return undefined;
  const direct = lossOnLink(network, from, to, sampleLoss);
  if (direct !== undefined) return direct;
  if (clientHost === undefined || clientHost === from || clientHost === to) return undefined;

  const client = from.isClient ? from : to;
  const hasOwnSide = network.rules.some((rule) => rule.kind === 'partition' && rule.group.has(client.self));
  if (hasOwnSide) return undefined;
  return from === client
    ? lossOnLink(network, clientHost, to, sampleLoss)
    : lossOnLink(network, from, clientHost, sampleLoss);
}

/** The index of a directed link in the network's tables. */
function linkOf({ size }: Network, from: Machine, to: Machine): number {
  return from.networkIndex * size + to.networkIndex;
}

function lossOnLink(network: Network, from: Machine, to: Machine, sampleLoss: boolean): MessageLoss | undefined {
  // Each entry is the command that blocked a link, or 0. TCP stalls without acknowledgements, so a block in either
  // direction stops the message.
  const { blocked } = network;
  const command = blocked[linkOf(network, from, to)] || (blocked[linkOf(network, to, from)] as number);
  if (command !== 0) return { why: 'cut', command };
  if (sampleLoss && network.sampleLoss(from.networkIndex, to.networkIndex)) {
    const rule = network.rules.find((r) => r.kind === 'loss' && r.from === from.self && r.to === to.self);
    return { why: 'loss', command: rule?.command ?? 0 };
  }
  return undefined;
}

/** When a message sent now arrives. Call it once for each message, because it may draw a random latency. */
export function arrivalTimeUs(
  world: Kernel,
  from: Machine,
  to: Machine,
  clientHost: Machine | undefined,
  isHeartbeat: boolean,
): number {
  const { network, nowUs } = world;
  if (clientHost !== undefined) {
    const fixedUs = fixedClientLatencyUs(network, from, to, clientHost);
    if (fixedUs >= 0) return network.enforceFifo(linkOf(network, from, to), nowUs + fixedUs);
  } else if (from === to) return nowUs + LOCAL_LATENCY_US;

  const sender = from.isClient ? (clientHost ?? from) : from;
  const receiver = to.isClient ? (clientHost ?? to) : to;
  const latency = network.latencyBetween(sender.self, receiver.self);
  return network.arrivalUs(from.networkIndex, to.networkIndex, latency, nowUs, isHeartbeat);
}

/** The latency of a message to or from a client, or -1 (as in `Network.delayUs`) if it is random. */
function fixedClientLatencyUs(network: Network, from: Machine, to: Machine, clientHost: Machine): number {
  const ownDelayUs = network.delayUs[linkOf(network, from, to)] as number;
  if (ownDelayUs >= 0) return ownDelayUs;
  if (clientHost === from || clientHost === to) return LOCAL_LATENCY_US;

  const hostLink = from.isClient ? linkOf(network, clientHost, to) : linkOf(network, from, clientHost);
  return network.delayUs[hostLink] as number;
}

/** True if machine `to` is up, not paused and connected to `from`. If `process` is given, it must be up there too. */
export function isReachable(world: Kernel, from: MachineId, to: MachineId, process?: string): boolean {
  const peer = world.machines[to];
  if (process !== undefined && peer?.process(process).up !== true) return false;
  return peer?.up === true && !peer.paused && world.network.areConnected(from, to);
}
