import type { MachineId, OpId } from '../../../src/core/ids.ts';
import { NO_MACHINE } from '../../../src/core/ids.ts';
import { isProblem } from '../../../src/core/problem.ts';
import type { EtcdState } from '../../../src/protocols/etcd/types.ts';
import { setNetworkRules } from '../../../src/sim/faults.ts';
import { LATENCIES, type NetworkFaultRule } from '../../../src/sim/network/network.ts';
import type { Outcome } from '../../../src/sim/process.ts';
import { Trace } from '../../../src/sim/trace.ts';
import { World } from '../../../src/sim/world.ts';
import { etcd } from '../../../src/systems/etcd/index.ts';

/** An etcd cluster driven directly through the simulator, bypassing the command language. */
export class RaftTestCluster {
  readonly world: World;
  private op: OpId = 0;
  private command = 0;
  rules: NetworkFaultRule[] = [];
  readonly client: MachineId;

  constructor(
    size: number,
    options: Record<string, string> = {},
    setup: { seed?: number; traced?: boolean; cold?: boolean } = {},
  ) {
    const config = etcd.configure(
      options,
      Array.from({ length: size }, (_, i) => `n${i + 1}`),
    );
    if (isProblem(config)) throw new Error(config.toString());
    const start = { leader: setup.cold === true ? NO_MACHINE : 0, cold: setup.cold === true };
    this.world = World.start(
      etcd.program,
      { size, seed: setup.seed ?? 1, latency: LATENCIES.lan, config, start },
      setup.traced === true ? new Trace() : undefined,
    );
    this.client = this.world.addClient(0);
  }

  memory(machineId: MachineId): EtcdState | undefined {
    return this.world.machines[machineId]?.process('etcd').memory as EtcdState | undefined;
  }

  leader(): MachineId {
    let best = NO_MACHINE;
    for (let i = 0; i < this.world.size; i++) {
      const raft = this.memory(i)?.raft;
      if (raft?.role === 'leader' && (best === NO_MACHINE || raft.term > (this.memory(best)?.raft.term ?? 0))) best = i;
    }
    return best;
  }

  call(
    verb: 'set' | 'read' | 'delete' | 'cas',
    args: { key: string; value?: string; expected?: string },
    at: MachineId = 0,
    options: Record<string, string> = {},
  ): OpId {
    const kind = verb === 'set' ? 'write' : verb;
    const spec = etcd.operations.find((operation) => operation.verb === verb);
    const request = spec?.buildRequest({ verb, kind, ...args, options }, this.world.config as object);
    if (request === undefined || isProblem(request)) throw new Error(`etcd refuses ${verb}`);
    this.op++;
    this.world.call(this.op, this.client, request, at, true);
    return this.op;
  }

  member(change: 'add' | 'remove', node: MachineId, at: MachineId = 0): OpId {
    this.world.call(++this.op, this.client, etcd.membershipRequest?.(change, node, 1) as object, at, true);
    return this.op;
  }

  runUntilDone(op: OpId): Outcome & { tookUs: number } {
    const stop = this.world.run(Number.POSITIVE_INFINITY, op, 5_000_000);
    const done = this.world.finished.find((f) => f.op === op);
    if (done === undefined) throw new Error(`operation ${op} did not end: ${stop}`);
    return { ...done.outcome, tookUs: done.returnUs - done.callUs };
  }

  set(
    key: string,
    value: string,
    at: MachineId = 0,
    options: Record<string, string> = {},
  ): Outcome & { tookUs: number } {
    return this.runUntilDone(this.call('set', { key, value }, at, options));
  }

  read(key: string, at: MachineId = 0, options: Record<string, string> = {}): Outcome & { tookUs: number } {
    return this.runUntilDone(this.call('read', { key }, at, options));
  }

  wait(us: number): void {
    this.world.run(this.world.nowUs + us, 0, Number.POSITIVE_INFINITY);
  }

  setRules(rules: NetworkFaultRule[]): void {
    this.rules = rules;
    setNetworkRules(this.world, rules, this.command, []);
  }

  /** Partitions the network. `groups[i]` is the side that node i is on. */
  partition(groups: readonly number[]): void {
    const command = ++this.command;
    this.setRules([
      { command, kind: 'partition', group: new Map(groups.map((g, i) => [i, g])), open: [] },
      ...this.rules.filter((r) => r.kind !== 'partition'),
    ]);
  }

  heal(): void {
    this.command++;
    this.setRules([]);
  }

  nextCommand(): number {
    return ++this.command;
  }
}
