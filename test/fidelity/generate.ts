/** Random scripts for the differential test. A system and a seed determine a script. */
import { SeededRandom } from '../../src/core/random.ts';
import { SYSTEMS, type SystemName } from './script.ts';

interface Setup {
  readonly options: string;
  /** Follows each fault, and outlasts an election, a reconnection, a resynchronisation or a failover. */
  readonly wait: string;
  /** Options for `set`, of which each write picks one. */
  readonly writes?: readonly string[];
}

const WAIT_OPTIONS = ['', ' wait=2'];
const SENTINEL = 'timeout=2s sentinel=true down-after-milliseconds=5000';

const SETUPS: Record<SystemName, readonly Setup[]> = {
  etcd: [
    { options: 'timeout=3s', wait: '5s' },
    { options: 'timeout=8s', wait: '5s' },
    { options: 'timeout=3s', wait: '5s', writes: ['', ' ttl=2s', ' ttl=120s'] },
  ],
  postgresql: [
    { options: 'timeout=3s', wait: '7s' },
    { options: 'timeout=3s synchronous_standby_names=b', wait: '7s' },
    { options: 'timeout=3s synchronous_standby_names="ANY 1 (b, c)"', wait: '7s' },
    { options: 'timeout=3s synchronous_standby_names="FIRST 2 (b, c)"', wait: '7s' },
    { options: 'timeout=3s synchronous_standby_names="b, c" synchronous_commit=remote_apply', wait: '7s' },
  ],
  redis: [
    { options: 'timeout=2s', wait: '8s', writes: WAIT_OPTIONS },
    { options: 'timeout=2s appendfsync=always', wait: '8s', writes: WAIT_OPTIONS },
    { options: 'timeout=2s min-replicas-to-write=1', wait: '8s', writes: WAIT_OPTIONS },
    { options: 'timeout=2s min-replicas-to-write=2 min-replicas-max-lag=3', wait: '8s', writes: WAIT_OPTIONS },
    { options: SENTINEL, wait: '22s', writes: WAIT_OPTIONS },
    { options: `${SENTINEL} appendfsync=always`, wait: '22s', writes: WAIT_OPTIONS },
  ],
};

const NODES = ['a', 'b', 'c'];
type Condition = 'up' | 'down' | 'paused';

/** A command that is possible now, its weight, and how it changes the generator's state. */
type Choice = readonly [weight: number, command: string, apply: () => unknown];

/** Returns a write, two to four faults with operations between them, and a read at every node. */
export function generateScript(system: SystemName, seed: number): string {
  return new ScriptGenerator(system, seed).generate();
}

class ScriptGenerator {
  private readonly system: SystemName;
  private readonly random: SeededRandom;
  private readonly setup: Setup;
  private readonly conditions = new Map<string, Condition>(NODES.map((node) => [node, 'up']));
  private readonly primaries = new Set(['a']);
  private readonly wiped = new Set<string>();
  private isPartitioned = false;
  private written = 0;

  constructor(system: SystemName, seed: number) {
    this.system = system;
    this.random = new SeededRandom(seed, 'hunt', SYSTEMS.indexOf(system));
    this.setup = this.random.pick(SETUPS[system]);
  }

  generate(): string {
    const lines = [`use ${this.system} ${this.setup.options}`, `set x@a ${this.newValue()}`];
    for (let faults = this.random.int(2, 4); faults > 0; faults--) {
      lines.push(this.fault(), `wait ${this.setup.wait}`);
      for (let operations = this.random.int(0, 2); operations > 0; operations--) lines.push(this.operation());
    }
    return [...lines, ...NODES.map((node) => this.read(node))].join('\n');
  }

  private newValue(): string {
    return `v${++this.written}`;
  }

  private nodesThatAre(condition: Condition): string[] {
    return NODES.filter((node) => this.conditions.get(node) === condition);
  }

  private read(node: string): string {
    return `read x@${node}${this.system === 'etcd' && this.random.chance(0.45) ? ' level=serializable' : ''}`;
  }

  private operation(): string {
    const { random, system, primaries } = this;
    const up = this.nodesThatAre('up');
    const node = random.pick(up.length > 0 && random.chance(0.85) ? up : NODES);
    const writer = system !== 'etcd' && primaries.size > 0 && random.chance(0.7) ? random.pick([...primaries]) : node;
    const verb = random.pick([
      'read',
      'read',
      'set',
      'set',
      'set',
      'set',
      'delete',
      system === 'redis' ? 'set' : 'cas',
    ]);
    if (verb === 'read') return this.read(node);
    if (verb === 'delete') return `delete x@${writer}`;
    if (verb === 'cas')
      return `cas x@${writer} v${random.int(Math.max(1, this.written - 1), this.written)} ${this.newValue()}`;
    return `set x@${writer} ${this.newValue()}${random.pick(this.setup.writes ?? [''])}`;
  }

  private fault(): string {
    const choices = [
      ...this.networkFaults(),
      ...NODES.flatMap((node) => [...this.nodeFaults(node), ...this.roleChanges(node)]),
    ];
    const [, command, apply] = choices[this.random.weightedIndex(choices.map(([weight]) => weight))]!;
    apply();
    return command;
  }

  private networkFaults(): Choice[] {
    if (this.isPartitioned) return [[12, 'heal', () => (this.isPartitioned = false)]];
    const faults = [
      'partition a',
      'partition b',
      'partition c',
      'partition a | b | c',
      'cut a b',
      'cut a c',
      'cut b c',
    ];
    return faults.map((fault) => [1, fault, () => (this.isPartitioned = true)]);
  }

  private nodeFaults(node: string): Choice[] {
    const becomes = (condition: Condition) => () => this.conditions.set(node, condition);
    const wipe = (): void => {
      this.conditions.set(node, 'down');
      this.wiped.add(node);
    };
    if (this.conditions.get(node) === 'paused') return [[9, `resume ${node}`, becomes('up')]];
    if (this.conditions.get(node) === 'up')
      return [
        [2, `crash ${node}`, becomes('down')],
        [1, `pause ${node}`, becomes('paused')],
        [1, `wipe ${node}`, wipe],
      ];
    if (!this.wiped.has(node) || this.system === 'redis') return [[9, `restart ${node}`, becomes('up')]];
    if (this.system === 'postgresql') return [[2, `restart ${node}`, becomes('down')]];
    if (this.isPartitioned) return [];
    // Whether a wiped etcd member runs afterwards depends on its peers, so it still counts as down.
    return ['', ' initial-cluster-state=existing'].map((option) => [4, `restart ${node}${option}`, becomes('down')]);
  }

  private roleChanges(node: string): Choice[] {
    const { system, primaries, wiped } = this;
    if (system === 'etcd' || this.setup.options.includes('sentinel')) return [];
    const isUp = this.conditions.get(node) === 'up';
    const choices: Choice[] = [];
    if (isUp && !primaries.has(node))
      choices.push([3, system === 'redis' ? `replicaof ${node} no one` : `promote ${node}`, () => primaries.add(node)]);
    const follow = (): void => {
      primaries.delete(node);
      wiped.delete(node);
      this.conditions.set(node, 'up');
    };
    for (const source of this.nodesThatAre('up').filter((other) => other !== node)) {
      if (system === 'redis' && isUp) choices.push([1, `replicaof ${node} ${source}`, follow]);
      // The simulator's `follow` waits for an unreachable source, which is a documented difference.
      if (
        system === 'postgresql' &&
        primaries.has(source) &&
        !this.isPartitioned &&
        this.conditions.get(node) !== 'paused'
      )
        choices.push([wiped.has(node) || primaries.has(node) ? 8 : 1, `follow ${node} ${source}`, follow]);
    }
    return choices;
  }
}
