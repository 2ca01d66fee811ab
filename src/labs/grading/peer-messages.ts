import type { Machine, SimEvent } from '../../sim/entities.ts';
import { EVENT_DELIVER } from '../../sim/event-kinds.ts';
import type { PeerMessage } from '../runtime/types.ts';
import type { NodeMessage } from '../system/messages.ts';
import type { RandomScript } from './random-script.ts';

// A scheduler watches the messages between nodes, so that its faults fit any solution's timers.

/** The message that an event delivers from one node to another, if it does. */
export function peerMessageOf({ kind, call, from, to, body }: SimEvent): PeerMessage | undefined {
  const message = kind === EVENT_DELIVER && call === undefined && from !== to ? (body as NodeMessage) : undefined;
  return message?.kind === 'peer' ? message.message : undefined;
}

interface MessageWait {
  readonly senders: readonly string[];
  readonly limitUs: number;
  /** By default, any message ends the wait. */
  readonly isWanted?: (message: PeerMessage) => boolean;
  readonly shouldGiveUp?: () => boolean;
}

interface SentMessage {
  readonly sender: string;
  readonly message: PeerMessage;
}

/** Waits until one of the senders sends a new message to a peer. That message is then still in flight. */
export function awaitPeerMessage(
  { run, nodes }: RandomScript,
  { senders, limitUs, isWanted = () => true, shouldGiveUp = () => false }: MessageWait,
): SentMessage | undefined {
  const { world } = run.trial.state;
  const firstNewStamp = world.seq;
  const findMessageFrom = ({ self }: Machine): SentMessage | undefined => {
    const sender = nodes[self];
    if (sender === undefined || !senders.includes(sender)) return undefined;

    for (const event of world.queue.heap) {
      const message = event.stamp >= firstNewStamp && event.from.self === self ? peerMessageOf(event) : undefined;
      if (message !== undefined && isWanted(message)) return { sender, message };
    }
    return undefined;
  };

  let sent: SentMessage | undefined;
  run.advance((trial) =>
    trial.waitUntil(world.nowUs + limitUs, (machine) => {
      sent = machine && findMessageFrom(machine);
      return sent !== undefined || shouldGiveUp();
    }),
  );
  return sent;
}
