import type { MachineId } from '../../src/core/ids.ts';
import {
  crashMachine,
  pauseMachine,
  powerOffMachine,
  restartMachine,
  resumeMachine,
  setClockDrift,
  setClockSkew,
  setNetworkRules,
  setProcessingDelay,
} from '../../src/sim/faults.ts';
import { LATENCIES, type NetworkFaultRule } from '../../src/sim/network/network.ts';
import type { FinishedOp } from '../../src/sim/operations.ts';
import { type Program, timersOf } from '../../src/sim/program.ts';
import { Trace } from '../../src/sim/trace.ts';
import { World } from '../../src/sim/world.ts';
import { type TreeNode, toPlainText } from '../../src/view/block.ts';
import { diagnose } from '../../src/why/diagnosis/diagnose.ts';
import { explainOperation } from '../../src/why/explain-operation.ts';
import { Leadership } from '../../src/why/facts/leadership.ts';
import type { Snapshot } from '../../src/why/facts/run-facts.ts';
import type { Explanation, OperationToExplain, RunToExplain, TraceContext } from '../../src/why/types.ts';

/**
 * A small simulated cluster with tracing enabled, driven by a minimal subset of the command
 * language.
 */
export class TracedCluster {
  readonly world: World;
  readonly trace = new Trace();
  readonly client: MachineId;
  readonly commands: string[] = [''];
  rules: readonly NetworkFaultRule[] = [];

  constructor(program: Program, size = 3, seed = 1, leader = 0) {
    this.world = World.start(
      program,
      { size, seed, latency: LATENCIES.lan, config: {}, start: { leader, cold: false } },
      this.trace,
    );
    this.client = this.world.addClient(0);
  }

  /** Stores a command's text and returns its number. */
  recordCommand(text: string): number {
    return this.commands.push(text) - 1;
  }

  name(proc: MachineId): string {
    return proc >= this.world.size ? 'you' : String.fromCharCode(97 + proc);
  }

  machineId(name: string): MachineId {
    return name.charCodeAt(0) - 97;
  }

  run(text: string): number {
    const n = this.recordCommand(text);
    const [verb = '', a = 'a', b = 'b'] = text.split(' ');
    const { world } = this;
    switch (verb) {
      case 'partition': {
        const side = new Set(
          text
            .split(' ')
            .slice(1)
            .map((name) => this.machineId(name)),
        );
        const group = new Map(Array.from({ length: world.size }, (_, i) => [i, side.has(i) ? 0 : 1] as const));
        return this.setRules([{ command: n, kind: 'partition', group, open: [] }], n, [...group.keys()]);
      }
      case 'cut':
        return this.setRules(
          [
            ...this.rules,
            { command: n, kind: 'cut', from: this.machineId(a), to: this.machineId(b) },
            { command: n, kind: 'cut', from: this.machineId(b), to: this.machineId(a) },
          ],
          n,
          [this.machineId(a), this.machineId(b)],
        );
      case 'heal':
        return this.setRules([], n, []);
      case 'crash':
        crashMachine(world, this.machineId(a), n);
        return n;
      case 'powerloss':
        powerOffMachine(world, this.machineId(a), n);
        return n;
      case 'restart':
        restartMachine(world, this.machineId(a), n);
        return n;
      case 'pause':
        pauseMachine(world, this.machineId(a), undefined, n);
        return n;
      case 'resume':
        resumeMachine(world, this.machineId(a), n);
        return n;
      case 'slow':
        setProcessingDelay(world, this.machineId(a), Number(b.replace('ms', '')) * 1000, n);
        return n;
      case 'skew':
        setClockSkew(world, this.machineId(a), 1_000_000, n);
        return n;
      case 'drift':
        setClockDrift(world, this.machineId(a), 2, n);
        return n;
      case 'wait':
        world.run(world.nowUs + Number(a.replace('ms', '')) * 1000, 0, 1_000_000);
        return n;
      default:
        throw new Error(`TracedCluster does not support ${verb}`);
    }
  }

  private setRules(rules: readonly NetworkFaultRule[], n: number, nodes: readonly MachineId[]): number {
    this.rules = rules;
    setNetworkRules(this.world, rules, n, nodes);
    return n;
  }

  /** Runs an operation until it finishes, for at most a minute of virtual time. */
  call(text: string, request: object, at: MachineId): number {
    const n = this.begin(text, request, at);
    this.world.run(this.world.nowUs + 60_000_000, n, 1_000_000);
    return n;
  }

  begin(text: string, request: object, at: MachineId): number {
    const n = this.recordCommand(text);
    this.world.call(n, this.client, request, at, true);
    return n;
  }

  finished(op: number): FinishedOp | undefined {
    return this.world.finished.find((done) => done.op === op);
  }

  traceContext(): TraceContext {
    return {
      trace: this.trace,
      machineCount: this.world.size,
      participantCount: this.world.size + 1,
      names: (proc) => this.name(proc),
      commandText: (n) => this.commands[n] ?? `no command ${n}`,
      describe: (message) => this.world.program.describe(message),
      timers: timersOf(this.world.program),
    };
  }

  /** The toy systems have no probes, so no write is followed. `before` is the start of the explained command. */
  observedRun(before = this.snapshot()): RunToExplain {
    const now = this.snapshot();
    const replicasOf = () => this.world.machines.map(({ self }) => self);
    const facts = {
      writes: [],
      readings: new Map(),
      probed: [],
      failedRepairs: [],
      leadership: new Leadership(),
      leaderTitle: 'leader',
      writeOrder: {},
      replicasOf,
      adminCommands: [],
      before,
      after: now,
      now,
      reachesPresent: true,
      looksAhead: false,
    };
    return { ...this.traceContext(), facts };
  }

  snapshot(row = this.trace.length): Snapshot {
    return {
      row,
      atUs: row === this.trace.length ? this.world.nowUs : this.trace.atUs(row),
      valuesOn: () => new Map(),
      oddities: [],
    };
  }

  input(op: number, overrides: Partial<OperationToExplain> = {}): OperationToExplain {
    const done = this.finished(op);
    const text = this.commands[op] ?? '';
    return {
      ...this.observedRun(),
      op,
      text,
      callUs: done?.callUs ?? this.world.open.get(op)?.callUs ?? 0,
      ...(done === undefined ? {} : { returnUs: done.returnUs, outcome: done.outcome }),
      key: 'x',
      ...overrides,
    };
  }

  why(op: number, overrides: Partial<OperationToExplain> = {}): string[] {
    return explanationLines(explainOperation(diagnose(this.input(op, overrides))));
  }
}

/** Renders an explanation as plain lines, indenting each level by two spaces. */
export function explanationLines(explanation: Explanation): string[] {
  return [toPlainText(explanation.headline), ...explanation.roots.flatMap((root) => treeLines(root, 1))];
}

function treeLines(tree: TreeNode, depth: number): string[] {
  return [
    '  '.repeat(depth) + toPlainText(tree.line),
    ...tree.children.flatMap((child) => treeLines(child, depth + 1)),
  ];
}
