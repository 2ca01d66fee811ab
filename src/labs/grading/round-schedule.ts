import { awaitPeerMessage } from './peer-messages.ts';
import type { RandomScript } from './random-script.ts';

// Quorum algorithms work in phases: a node sends a request, and waits for a majority to answer. Their
// deep bugs need several operations that each stop at the right phase, which random timing almost never
// gives. This scheduler follows one operation at a time, and decides the fate of each of its phases.
// For example, a's write is abandoned when only a has stored it, and b then writes while a is cut off.
// Operations run in the background (the `true` of `script.write`), so that faults can come between their phases.

/** An operation that starts no phase for this long is left alone. It allows for a short backoff. */
const STALL_US = 30_000;
/** How long a delayed link stays delayed, unless the next phase starts sooner. */
const HOLD_WINDOW_US = 3000;
/** Added to a delay, for the message's usual time in flight. */
const ARRIVAL_MARGIN_MS = 2;
const MAX_PHASES = 8;
/** Long enough for other operations to run first, and short enough for the client to see the result. */
const HOLD_MS = [50, 100, 200];
/** The values of `RandomScript.write`, in a message. A phase that carries one is the likeliest to do damage. */
const WRITTEN_VALUE = /\bv\d/;

/** An operation is left to run, cut off in one of its phases, or slowed by a delayed message and resumed later. */
type Fate = 'completed' | 'abandoned' | 'held';

/** The operations of one run. A fate that is listed twice is twice as likely. */
interface Mix {
  /** The least and the most operations. */
  readonly operations: readonly [number, number];
  /** The fates of the first operation, and of the later ones, to pick from. */
  readonly first: readonly Fate[];
  readonly later: readonly Fate[];
  /** The chance that an operation's next phase goes to another peer. */
  readonly switchChance: number;
}

/** One bug needs several abandoned operations and another needs a late one, so each run has its own mix. */
const MIXES: readonly Mix[] = [
  { operations: [3, 4], first: ['abandoned'], later: ['abandoned'], switchChance: 0 },
  { operations: [2, 3], first: ['held'], later: ['completed', 'completed', 'completed', 'held'], switchChance: 0.6 },
  {
    operations: [2, 5],
    first: ['completed', 'abandoned', 'held'],
    later: ['completed', 'abandoned', 'held'],
    switchChance: 0.4,
  },
];

/** Runs a few operations on one key, which are interleaved or abandoned between their phases. */
export function scheduleRounds(script: RandomScript): void {
  new RoundScheduler(script).run();
}

/** Replaces a value while one node is cut off, and abandons a third write. With repeated values, that is the first again. */
export function scheduleReturningValue(script: RandomScript): void {
  const [absent = '', ...present] = script.random.shuffle(script.nodes);
  script.write(script.pickNode(), 'x', false);
  script.execute(`partition ${absent}`);
  script.write(script.random.pick(present), 'x', false);
  new RoundScheduler(script).abandonWrite(script.random.pick(present), absent);
  script.repair();
}

class RoundScheduler {
  private readonly script: RandomScript;
  private readonly mix: Mix;
  /** The nodes whose operation has a delayed message, and when it has arrived at the latest. */
  private readonly held: { readonly node: string; readonly untilUs: number }[] = [];
  /** The node that this scheduler's last `partition` cut off. Undefined after its `heal`. */
  private isolated: string | undefined;

  constructor(script: RandomScript) {
    this.script = script;
    this.mix = script.random.pick(MIXES);
  }

  run(): void {
    const { script, mix } = this;
    const { random, nodes } = script;
    const restartChance = random.pick([0, 0, 0.4]);
    // Agreement needs two proposals to go wrong, whereas a register can fail with a write and a read.
    const leadingWrites = script.run.lab.write === 'cas' ? 2 : 1;
    const rotation = random.shuffle(nodes);
    let node = random.pick(nodes);
    for (let i = 0, count = random.int(...mix.operations); i < count; i++) {
      // Usually the nodes take turns.
      const previous = node;
      node = random.chance(0.75)
        ? (rotation[(rotation.indexOf(node) + 1) % nodes.length] as string)
        : random.pick(nodes);
      // An operation that cannot reach the node of the last one is the likeliest to miss it.
      this.isolate(node !== previous && random.chance(0.6) ? previous : random.pick(script.othersThan(node)));
      if (i < leadingWrites || random.chance(0.5)) script.write(node, 'x', true);
      else script.read(node, 'x', true);
      this.follow(node, random.pick(i === 0 ? mix.first : mix.later), STALL_US);
      if (random.chance(restartChance)) script.restart([random.pick(nodes)]);
      if (i > 0 && random.chance(0.5)) this.resumeHeld();
    }
    while (this.held.length > 0) this.resumeHeld();
    script.repair();
  }

  abandonWrite(node: string, isolated: string): void {
    // The caller has already cut this node off.
    this.isolated = isolated;
    this.script.write(node, 'x', true);
    this.follow(node, 'abandoned', STALL_US);
  }

  /** Decides about each phase while its requests are in flight. `firstLimitUs` is how long to wait for the first. */
  private follow(node: string, fate: Fate, firstLimitUs: number): void {
    const { script } = this;
    const { random } = script;
    let lastAbsent: string | undefined;
    let request = this.awaitPhase(node, firstLimitUs);
    for (let left = MAX_PHASES; left > 0 && request !== undefined; left--) {
      if (fate === 'abandoned' && random.chance(WRITTEN_VALUE.test(request) ? 0.9 : 0.05)) {
        this.abandon(node);
        return;
      }
      // A request to an isolated node is lost when it is sent. So a heal affects only the next
      // phase, which can then be confined to the peer that missed this one.
      const absent = this.isolated;
      if (absent === undefined)
        this.isolate(random.pick(script.othersThan(node).filter((peer) => peer !== lastAbsent)));
      else if (random.chance(this.mix.switchChance)) this.isolate(undefined);
      lastAbsent = absent;
      request = fate === 'held' && random.chance(0.7) ? this.hold(node) : this.awaitPhase(node, STALL_US);
    }
  }

  /** The phase reaches only its own node, or a peer whose answer is lost, or a peer and not its own disk. */
  private abandon(node: string): void {
    const { script } = this;
    const reach = (['own node', 'peer, answer lost', 'peer, not own disk'] as const)[
      script.random.weightedIndex([8, 1, 1])
    ];
    // Long enough for the request to arrive, but not the answer.
    if (reach === 'peer, answer lost') script.execute('wait 800us');
    if (reach === 'peer, not own disk') script.restart([node], 'powerloss');
    else this.isolate(node);
    script.execute('wait 2ms');
  }

  /** Delays a peer's answer to this phase, or its copy of the next one. Returns the next request, if any. */
  private hold(node: string): string | undefined {
    const { script } = this;
    const { random, run } = script;
    const peer = random.pick(script.othersThan(node).filter((other) => other !== this.isolated));
    const ms = random.pick(HOLD_MS);
    const link = random.chance(0.5) ? `${peer} -> ${node}` : `${node} -> ${peer}`;
    script.execute(`delay ${link} ${ms}ms`);
    const request = this.awaitPhase(node, HOLD_WINDOW_US);
    script.execute(`delay ${link} 0ms`);
    this.held.push({ node, untilUs: run.trial.state.world.nowUs + (ms + ARRIVAL_MARGIN_MS) * 1000 });
    return request;
  }

  /** Heals the network and follows the held operation that is due first, unless its message has arrived already. */
  private resumeHeld(): void {
    const { world } = this.script.run.trial.state;
    const [first] = this.held.sort((a, b) => a.untilUs - b.untilUs).splice(0, 1);
    if (first === undefined || first.untilUs <= world.nowUs) return;
    this.isolate(undefined);
    this.follow(
      first.node,
      this.script.random.pick(['completed', 'completed', 'abandoned']),
      first.untilUs - world.nowUs,
    );
  }

  private isolate(node: string | undefined): void {
    if (node !== this.isolated) this.script.execute(node === undefined ? 'heal' : `partition ${node}`);
    this.isolated = node;
  }

  /** Waits until the node sends a request to a peer, and returns it. Gives up when an operation ends. */
  private awaitPhase(node: string, limitUs: number): string | undefined {
    const { open } = this.script.run.trial.state.world;
    const openCount = open.size;
    return awaitPeerMessage(this.script, {
      senders: [node],
      limitUs,
      isWanted: ({ kind }) => kind !== 'answer',
      shouldGiveUp: () => open.size < openCount,
    })?.message.body;
  }
}
