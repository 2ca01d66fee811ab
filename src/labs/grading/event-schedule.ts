import type { SimEvent } from '../../sim/entities.ts';
import { peerMessageOf } from './peer-messages.ts';
import type { RandomScript } from './random-script.ts';

/** A cluster that sends no message in this many events is left alone. */
const MAX_QUIET_EVENTS = 40;

/** What is done to a message between nodes, and the relative chance of each. */
const FATES = ['deliver', 'lose', 'read at receiver', 'write at receiver'] as const;
const FATE_WEIGHTS = [4, 2, 3, 1];

const isPeerMessage = (event: SimEvent): boolean => peerMessageOf(event) !== undefined;

/**
 * Makes dependent writes, then stops before each message between nodes. It may lose the message, or ask
 * the receiver what it shows just after it. No fault at a random time falls between two messages of a burst.
 */
export function scheduleEvents(script: RandomScript): void {
  const { random, nodes, keys, run } = script;
  const { queue } = run.trial.state.world;
  const write = (node: string): void => {
    if (random.chance(0.3)) script.readAllKeys([node]);
    script.write(node, random.pick(keys), false);
  };

  const first = script.pickNode();
  if (random.chance(0.5)) script.execute(`partition ${random.pick(nodes)}`);
  for (let left = random.int(2, 4); left > 0; left--) write(random.chance(0.8) ? first : script.pickNode());
  script.repair();
  // A write that is sent at once can overtake those that the partition held back.
  if (random.chance(0.4)) {
    write(first);
    script.readAllKeys(script.othersThan(first));
  }

  for (let left = random.int(4, 12); left > 0; left--) {
    run.advance((trial) => trial.stepUntil(MAX_QUIET_EVENTS, isPeerMessage));
    const next = queue.peek();
    if (next === undefined || !isPeerMessage(next)) return;
    const [from = '', to = ''] = [nodes[next.from.self], nodes[next.to.self]];
    const fate = FATES[random.weightedIndex(FATE_WEIGHTS)];
    if (fate === 'lose') script.execute(`cut ${from} ${to}`);
    script.execute('step 1');
    if (fate === 'read at receiver') {
      // The reads take time, in which the rest of the burst would arrive.
      script.execute(`partition ${to}`);
      script.readAllKeys([to]);
    }
    if (fate === 'write at receiver') write(to);
    script.repair();
  }
}
