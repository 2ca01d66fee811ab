import type { MachineId } from '../../core/ids.ts';
import type { Machine } from '../entities.ts';
import type { Kernel } from '../kernel.ts';
import type { MessageLoss } from '../trace.ts';
import { LOCAL_LATENCY_US, type Network } from './network.ts';

/**
 * Routing. Two machines communicate over one link. A client uses the links of the machine that it
 * is co-located with, but rules that name the client take precedence.
 */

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
  if (direct !== undefined || clientHost === undefined || clientHost === from || clientHost === to) return direct;
  const client = from.isClient ? from : to;
  if (network.rules.some((rule) => rule.kind === 'partition' && rule.group.has(client.self))) return undefined;
  return from === client
    ? lossOnLink(network, clientHost, to, sampleLoss)
    : lossOnLink(network, from, clientHost, sampleLoss);
}

function lossOnLink(network: Network, from: Machine, to: Machine, sampleLoss: boolean): MessageLoss | undefined {
  const { size } = network;
  // TCP stalls without acknowledgements, so a block in either direction stops the message.
  const command =
    network.blocked[from.networkIndex * size + to.networkIndex] ||
    (network.blocked[to.networkIndex * size + from.networkIndex] as number);
  if (command !== 0) return { why: 'cut', command };
  if (sampleLoss && network.sampleLoss(from.networkIndex, to.networkIndex)) {
    const rule = network.rules.find((r) => r.kind === 'loss' && r.from === from.self && r.to === to.self);
    return { why: 'loss', command: rule?.command ?? 0 };
  }
  return undefined;
}

/** When a message sent now arrives. */
export function arrivalTimeUs(
  world: Kernel,
  from: Machine,
  to: Machine,
  clientHost: Machine | undefined,
  isHeartbeat: boolean,
): number {
  const { network, nowUs } = world;
  if (clientHost === undefined)
    return from === to
      ? nowUs + LOCAL_LATENCY_US
      : network.arrivalUs(from.networkIndex, to.networkIndex, nowUs, isHeartbeat);
  const { size } = network;
  const link = from.networkIndex * size + to.networkIndex;
  const directDelayUs = network.delayUs[link] as number;
  if (directDelayUs >= 0) return network.enforceFifo(link, nowUs + directDelayUs);
  if (clientHost === from || clientHost === to) return network.enforceFifo(link, nowUs + LOCAL_LATENCY_US);
  const hostDelayUs = network.delayUs[
    from.isClient
      ? clientHost.networkIndex * size + to.networkIndex
      : from.networkIndex * size + clientHost.networkIndex
  ] as number;
  return hostDelayUs >= 0
    ? network.enforceFifo(link, nowUs + hostDelayUs)
    : network.arrivalUs(from.networkIndex, to.networkIndex, nowUs, isHeartbeat);
}

/** True if machine `to` is up, not paused and connected to `from`. */
export function isReachable(world: Kernel, from: MachineId, to: MachineId, process?: string): boolean {
  const peer = world.machines[to];
  if (process !== undefined && peer?.process(process).up !== true) return false;
  return peer?.up === true && !peer.paused && world.network.areConnected(from, to);
}
