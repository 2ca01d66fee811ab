import { awaitPeerMessage } from './peer-messages.ts';
import type { RandomScript } from './random-script.ts';

// A store with a leader has bugs that need a fault during an election, many elections, or a very late
// retry. Random faults almost never give those. These schedules go by who sends a message and never
// by its content, so they suit any message format.

/** Nodes that send nothing for this long are not waited for. */
const SILENCE_US = 3_000_000;

/** Waits until one of the nodes sends a message to a peer, and returns that node. */
function awaitSender(script: RandomScript, senders: readonly string[]): string | undefined {
  return awaitPeerMessage(script, { senders, limitUs: SILENCE_US })?.sender;
}

/** Two candidates can reach only a third node. It loses power just after it has voted, so it may vote again. */
export function losePowerAfterVote(script: RandomScript): void {
  const { random, nodes } = script;
  const [voter = '', ...rivals] = random.shuffle(nodes);
  script.execute(`cut ${rivals.join(' ')}`);
  script.execute(`slow disk ${voter} 50ms`);
  // The crash starts an election, and the writes start one in a store that elects on demand.
  script.restart(nodes, 'crash');
  for (const rival of rivals) script.write(rival, 'x', true);

  // The vote need not be the node's first message.
  for (let left = random.int(1, 2); left > 0; left--) awaitSender(script, [voter]);
  script.restart([voter], 'powerloss');
  script.execute(`slow disk ${voter} 0ms`);

  for (const rival of rivals) script.write(rival, 'x', false);
  script.readAllKeys(rivals);
}

/**
 * Cuts off one leader after another, some with writes that no other node has. A node then leads again
 * after its log was replaced, when all that it knew about its followers is out of date.
 */
export function deposeLeaders(script: RandomScript): void {
  const { random, nodes } = script;
  const leaderCount = random.int(6, 7);
  // A write that timed out may take effect at any time, so on the same key it would excuse a lost one.
  const keys = ['x', 'y', 'z'];
  script.keys = keys;
  // The run may begin in the middle of an exchange, where the next sender is a follower.
  script.execute('wait 20ms');

  let connected = nodes;
  for (let turn = 1; turn <= leaderCount; turn++) {
    // The node that breaks a silence is the leader, or a candidate that needs a moment to win.
    const leader = awaitSender(script, connected) ?? random.pick(connected);
    script.execute('wait 20ms');
    script.execute(`partition ${leader}`);
    connected = script.othersThan(leader);

    const key = keys[turn % keys.length] as string;
    for (let left = chooseWriteCount(script, turn); left > 0; left--) script.write(leader, key, true);
    script.execute('wait 1s');
  }
  script.readAllKeys([random.pick(connected)]);
}

/**
 * The first two leaders are left with logs that differ, often in length. The next two mostly only
 * copy those logs to other nodes. The writes of the last ones show the damage.
 */
function chooseWriteCount({ random }: RandomScript, turn: number): number {
  if (turn === 1) return random.int(1, 4);
  if (turn === 3 || turn === 4) return random.chance(0.15) ? 1 : 0;
  return 1;
}

/** A write arrives at once, but its answer is slow. So it is retried, and the retry arrives long after the next write. */
export function delayRetries(script: RandomScript): void {
  const { random, nodes } = script;
  const [writer = '', ...others] = random.shuffle(nodes);
  // After a read, the node knows the leader, and its next message is probably the write.
  script.read(writer, 'x', false);
  script.execute('wait 10ms');
  script.write(writer, 'x', true);
  awaitSender(script, [writer]);
  for (const other of others) {
    script.execute(`delay ${writer} -> ${other} 8s`);
    script.execute(`delay ${other} -> ${writer} 300ms`);
  }
  script.execute('wait 500ms');

  // The read shows that the write has taken effect, so its value must not return.
  script.read(random.pick(others), 'x', false);
  script.write(random.pick(others), 'x', false);
  script.repair();

  // A repair does not speed up a message in flight, and a late one can start an election.
  // So the last read ends before the deadline, when a right solution need not answer yet.
  script.execute('wait 8500ms');
  script.read(random.pick(others), 'x', false);
}
