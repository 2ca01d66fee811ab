import type { SeededRandom } from '../../core/random.ts';
import { STICKY_CLIENT_PREFIX } from '../../hunt/swarm-testing-profile.ts';
import type { LabRun } from './lab-run.ts';

/** A larger shift would overflow. */
const MAX_AMOUNT_BITS = 30;

/** The random choices and the commands that a short run is made of. Each command runs at once. */
export class RandomScript {
  readonly run: LabRun;
  readonly random: SeededRandom;
  readonly nodes: readonly string[];
  /** The keys that the run uses. A schedule may replace them. */
  keys: readonly string[];
  readonly isCausal: boolean;
  /** The chance that an action is at the same node as the last. */
  private readonly stickiness: number;
  /**
   * The exponents of the first amounts for `add`. Amounts are powers of two, so that a total shows which it
   * includes. Their order is random, because a small one can hide behind a lost large one.
   */
  private readonly bits: readonly number[];
  /** The node that `pickNode` returned last. */
  private node: string;
  private writes = 0;
  /** If true, the writes to a key mostly alternate between two values. */
  repeatsValues = false;
  /** The last two values sent to each key. */
  private readonly sent = new Map<string, readonly string[]>();

  constructor(run: LabRun, random: SeededRandom) {
    this.run = run;
    this.random = random;
    this.nodes = run.lab.nodes;
    this.isCausal = run.lab.guarantee?.startsWith('causal') === true;
    this.keys = random.chance(this.isCausal ? 0.7 : 0.2) ? ['x', 'y'] : ['x'];
    this.stickiness = random.pick([0, 0.6]);
    this.node = random.pick(this.nodes);
    this.bits = random.shuffle([0, 1, 2, 3, 4, 5]);
  }

  execute(line: string): void {
    this.run.execute(line);
  }

  pickNode(): string {
    if (!this.random.chance(this.stickiness)) this.node = this.random.pick(this.nodes);
    return this.node;
  }

  othersThan(node: string): readonly string[] {
    return this.nodes.filter((other) => other !== node);
  }

  pickLink(): string {
    const node = this.pickNode();
    return `${node} ${this.random.pick(this.othersThan(node))}`;
  }

  /** Usually runs only a few events, which reaches the middle of an operation whatever its timers are. */
  passTime(): void {
    const { random } = this;
    this.execute(random.chance(0.85) ? `step ${random.logUniform(1, 30)}` : `wait ${random.logUniform(1, 100) * 10}ms`);
  }

  /** Gives every link its own delay. */
  delayLinks(maxMs: number): void {
    for (const [i, node] of this.nodes.entries())
      for (const other of this.nodes.slice(i + 1))
        this.execute(`delay ${node} ${other} ${this.random.int(1, maxMs)}ms`);
  }

  skew(): void {
    this.execute(`skew ${this.pickNode()} ${this.random.pick(['+60s', '-60s'])}`);
  }

  /** A crash keeps unflushed data, which a later power loss can still erase. */
  restart(nodes: readonly string[], fault: string = this.random.chance(0.8) ? 'powerloss' : 'crash'): void {
    this.execute(`${fault} ${nodes.join(' ')}`);
    this.execute('restart');
  }

  /** Repairs the network and the disks. */
  repair(): void {
    const { network, machines } = this.run.trial.state.world;
    if (network.rules.length > 0) this.execute('heal');
    for (const { self, slowDiskUs } of machines) if (slowDiskUs > 0) this.execute(`slow disk ${this.nodes[self]} 0ms`);
  }

  read(node: string, key: string, inBackground: boolean): void {
    this.operate(node, `read ${key}`, inBackground);
  }

  readAllKeys(nodes: readonly string[]): void {
    for (const node of nodes) for (const key of this.random.shuffle(this.keys)) this.read(node, key, false);
  }

  /**
   * Writes with the lab's operation: `set x v3`, `cas x none v3` or `add x 4`. A lab with `alsoCas` mixes
   * `cas` with `set`.
   */
  write(node: string, key: string, inBackground: boolean): void {
    const { random } = this;
    const { write, alsoCas } = this.run.lab;
    const n = ++this.writes;
    const earlier = this.sent.get(key) ?? [];
    // Usually the value before the last returns, and sometimes the last is written again.
    const repeated = this.repeatsValues ? earlier.at(random.chance(0.8) ? -2 : -1) : undefined;
    const value = repeated ?? `v${n}`;
    this.sent.set(key, [...earlier.slice(-1), value]);

    if (alsoCas === true && random.chance(0.3)) {
      // It usually expects the last value sent, and otherwise the one before, which is likely to fail.
      const expected = earlier.at(random.chance(0.7) ? -1 : -2) ?? 'none';
      this.operate(node, `cas ${key} ${expected} ${value}`, inBackground);
      return;
    }

    const amount = 1 << (this.bits[n - 1] ?? n % MAX_AMOUNT_BITS);
    const operands = { set: value, cas: `none ${value}`, add: amount };
    this.operate(node, `${write} ${key} ${operands[write]}`, inBackground);
  }

  private operate(node: string, operation: string, inBackground: boolean): void {
    const { available, guarantee } = this.run.lab;
    // A store whose nodes answer in isolation gives its guarantee only to a client that stays with one node.
    const client = available === 'isolated' && guarantee !== undefined ? `${STICKY_CLIENT_PREFIX}${node}: ` : '';
    this.execute(`${client}${operation} @${node}${inBackground ? ' &' : ''}`);
  }
}

/** Splits `cas x v1 v2` into `cas x`, ` v1` and `v2`. A `set` has no expected value in the middle. */
const SET_OR_CAS = /\b((?:set|cas) \S+)( \S+)? ([a-z]\w*)/;

/** Gives each write of a script a value of its own. A `cas` then expects the latest write of its old value. */
export function withDistinctValues(lines: readonly string[]): readonly string[] {
  const renamed = new Map<string, string>();
  return lines.map((line, i) =>
    line.replace(SET_OR_CAS, (_, start: string, expected: string | undefined, value: string) => {
      const comparison = expected === undefined ? '' : ` ${renamed.get(expected.trim()) ?? 'none'}`;
      renamed.set(value, `v${i + 1}`);
      return `${start}${comparison} v${i + 1}`;
    }),
  );
}
