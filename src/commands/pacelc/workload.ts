import { checkOperations, findModel } from '../../checkers/index.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { assertDefined } from '../../core/unreachable.ts';
import type { SessionInternals } from '../../session/command.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import { runCommandLine } from '../compare/run-comparison.ts';

// The workload that `pacelc` runs on every system (see measure.ts): once on a healthy network, and once with the first
// site partitioned. A site is a node with its client: ana is at the first (the leader, if there is one), ben at the
// second and carl at the third. The link between the first and the third is slow.
//
// Each key starts as "old" and is updated to "new" only once, so that stores with siblings or revisions can be checked
// like the others.

/** The models that a checker tests, strongest first. */
const CHECKED_MODELS = ['linearizable', 'sequential', 'causal'] as const;
/** `eventual` means that the final reads saw every acknowledged write, and `none` that they did not. */
export const MODELS_BY_STRENGTH = [...CHECKED_MODELS, 'eventual', 'none'] as const;
export type ConsistencyStrength = (typeof MODELS_BY_STRENGTH)[number];

export interface HealthyRunResult {
  /** Median latencies of successful operations: writes at the first site, reads at the second. */
  readonly writeUs: number | undefined;
  readonly readUs: number | undefined;
  /**
   * Number of reads issued just after a write was acknowledged at another site. `stale` counts
   * those that missed the write.
   */
  readonly reads: number;
  readonly stale: number;
  readonly model: ConsistencyStrength;
}

export interface SideAvailability {
  readonly reads: boolean;
  readonly writes: boolean;
}

export interface PartitionedRunResult {
  /**
   * Availability on each side two minutes into the partition. The minority contains the first site.
   */
  readonly minority: SideAvailability;
  readonly majority: SideAvailability;
  /** True if the minority side acknowledged a write at any time during the partition. */
  readonly minorityAcknowledgedWrite: boolean;
  /** True if both sides could write the same key. The two writes need not be simultaneous. */
  readonly bothSidesWrote: boolean;
  /** Number of acknowledged writes that no client can read after the partition heals. */
  readonly lost: number;
  readonly model: ConsistencyStrength;
}

const CLIENTS = ['ana', 'ben', 'carl'] as const;
type Client = (typeof CLIENTS)[number];
/** The keys on which latency and staleness are measured. */
const PRICES = ['p1', 'p2', 'p3', 'p4', 'p5', 'p6'];
const MAX_CHECKER_STEPS = 1_000_000;
const isOk = ({ outcome }: ResultRecord): boolean => outcome === 'ok';

/** The nodes in the order that the workload uses them: the leader, if any, changes places with the first. */
export function sitesOf(session: SessionInternals): readonly string[] {
  const { nodes, leader } = session.state.setup;
  const [first, leaderName] = [nodes[0], nodes[leader]];
  return first === undefined || leaderName === undefined ? nodes : nodes.with(leader, first).with(0, leaderName);
}

/**
 * Runs workload commands on a fork of the session. The first rejected command is stored in
 * `problem` and invalidates the measurement.
 */
class WorkloadRunner {
  problem: Problem | undefined;
  private readonly session: SessionInternals;
  /** The keys whose update was acknowledged. */
  private readonly acknowledged: string[] = [];

  constructor(session: SessionInternals) {
    this.session = session.fork();
  }

  *run(line: string): Generator<void, ResultRecord> {
    const row = yield* runCommandLine(this.session, line);
    if (!isProblem(row)) return assertDefined(row, 'an operation with a timeout always finishes');
    this.problem ??= new Problem(`the workload command "${line}" was rejected: ${row.what}`, row.remedy);
    // A stand-in result lets the workload go on without a check after every command.
    return { n: 0, command: line, kind: '', atUs: 0, tookUs: 0, outcome: 'invalid' };
  }

  /**
   * Connects each client to its site and has it read every key's initial value, which some stores
   * require before an update.
   */
  *prepare(keys: readonly string[]): Generator<void, void> {
    const nodes = sitesOf(this.session);
    for (const [i, client] of CLIENTS.entries()) yield* this.run(`as ${client}@${nodes[i] ?? nodes.at(-1)}`);
    for (const key of keys) yield* this.put('ana', key, 'old');
    yield* this.run('wait 2s');
    for (const key of keys) for (const client of CLIENTS) yield* this.read(client, key);
  }

  /** Runs an operation in the system's own syntax for one of these `kinds`, or else in the default syntax. */
  private request(
    client: Client,
    kinds: readonly string[],
    defaultTemplate: string,
    key: string,
    value = '',
  ): Generator<void, ResultRecord> {
    const spec = this.session.state.system.operations.find(
      ({ kind, registerTemplate }) => registerTemplate !== undefined && kinds.includes(kind),
    );
    const command = (spec?.registerTemplate ?? defaultTemplate).replace('{key}', key).replace('{value}', value);
    return this.run(`${client}: ${command} timeout=15s`);
  }

  private put(client: Client, key: string, value: string): Generator<void, ResultRecord> {
    return this.request(client, ['write', 'merge'], 'set {key} {value}', key, value);
  }

  *write(client: Client, key: string): Generator<void, ResultRecord> {
    const row = yield* this.put(client, key, 'new');
    if (isOk(row)) this.acknowledged.push(key);
    return row;
  }

  read(client: Client, key: string): Generator<void, ResultRecord> {
    return this.request(client, ['read'], 'read {key}', key);
  }

  /** True if the client can write one of the keys. It tries on a fork, so the history that is checked stays as it is. */
  *canWriteAny(client: Client, keys: readonly string[]): Generator<void, boolean> {
    for (const key of keys) if (isOk(yield* new WorkloadRunner(this.session).write(client, key))) return true;
    return false;
  }

  /**
   * Lets the cluster settle, has every client read every acknowledged write, then checks the
   * history.
   */
  *checkConsistency(): Generator<void, Pick<PartitionedRunResult, 'model' | 'lost'>> {
    yield* this.run('wait 1m');
    for (const line of this.session.state.system.repairCommands ?? []) yield* this.run(line);
    yield* this.run('settle');

    let lost = 0;
    let converged = true;
    for (const key of this.acknowledged) {
      const answers: ResultRecord[] = [];
      for (const client of CLIENTS) answers.push(yield* this.read(client, key));
      const missed = answers.filter(({ stale }) => stale === true).length;
      if (missed === CLIENTS.length) lost++;
      converged &&= missed === 0;
    }
    if (!converged) return { model: 'none', lost };

    const operations = this.session.operations();
    const holds = (name: string): boolean =>
      checkOperations(assertDefined(findModel(name), 'a model'), operations, { steps: MAX_CHECKER_STEPS }).valid ===
      true;
    return { model: CHECKED_MODELS.find(holds) ?? 'eventual', lost };
  }
}

/** Counts only successful operations. Of two middle values, it takes the higher. */
function medianLatency(rows: readonly ResultRecord[]): number | undefined {
  const times = rows.filter(isOk).map(({ tookUs }) => tookUs);
  return times.sort((a, b) => a - b)[Math.floor(times.length / 2)];
}

/**
 * Runs the workload on a healthy network. `session` must hold a newly started cluster and is not
 * modified.
 */
export function* runHealthyWorkload(session: SessionInternals): Generator<void, HealthyRunResult | Problem> {
  const runner = new WorkloadRunner(session);
  yield* runner.prepare([...PRICES, 'east', 'west', 'question', 'answer']);

  // Measure latency and staleness: each write is read at once at another site.
  const writes: ResultRecord[] = [];
  const reads: ResultRecord[] = [];
  for (const [i, key] of PRICES.entries()) {
    writes.push(yield* runner.write('ana', key));
    reads.push(yield* runner.read(i % 2 === 0 ? 'ben' : 'carl', key));
  }

  // If each client writes and then misses the other's write, sequential consistency is violated
  // (Lamport, 1979).
  yield* runner.write('ana', 'east');
  yield* runner.write('carl', 'west');
  yield* runner.read('ana', 'west');
  yield* runner.read('carl', 'east');

  // Test causal consistency: a write (the answer) may overtake the write that it depends on (the
  // question), which takes the slow link.
  yield* runner.run('wait 1s');
  yield* runner.write('ana', 'question');
  yield* runner.run('wait 50ms');
  yield* runner.read('ben', 'question');
  yield* runner.write('ben', 'answer');
  yield* runner.run('wait 50ms');
  yield* runner.read('carl', 'answer');
  yield* runner.read('carl', 'question');

  const { model } = yield* runner.checkConsistency();
  const readUs = medianLatency(reads.filter(({ client }) => client === 'ben'));
  return (
    runner.problem ?? {
      writeUs: medianLatency(writes),
      readUs,
      reads: reads.length,
      stale: reads.filter(({ stale }) => stale === true).length,
      model,
    }
  );
}

/**
 * The largest minority that has the first site, but neither the second nor the third: a of three nodes, or a and d of
 * five. With fewer than three nodes, it is the first alone.
 */
function minorityOf(sites: readonly string[]): readonly string[] {
  const size = Math.max(1, Math.floor((sites.length - 1) / 2));
  const withoutClients = sites.slice(CLIENTS.length);
  return [...sites.slice(0, 1), ...withoutClients.slice(0, size - 1)];
}

/** Runs the workload with ana in the minority, and ben in the majority. `session` is as for the healthy run. */
export function* runPartitionedWorkload(session: SessionInternals): Generator<void, PartitionedRunResult | Problem> {
  const runner = new WorkloadRunner(session);
  const sites = sitesOf(session);
  yield* runner.prepare(['early', 'east', 'west']);
  // A single node can only be partitioned from its clients.
  yield* runner.run(`partition ${minorityOf(sites).join(' ')}${sites.length === 1 ? ' | ben carl' : ''}`);

  // The minority may accept a write until it notices the partition.
  const minorityWroteEarly = isOk(yield* runner.write('ana', 'early'));

  // Later, each side writes a key, and reads what the other side has tried to write.
  yield* runner.run('wait 2m');
  const majorityWrote = isOk(yield* runner.write('ben', 'west'));
  const minorityWrote = isOk(yield* runner.write('ana', 'east'));
  const minority = { reads: isOk(yield* runner.read('ana', 'west')), writes: minorityWrote };
  const majority = { reads: isOk(yield* runner.read('ben', 'early')), writes: majorityWrote };
  yield* runner.read('ben', 'east');

  // That each side has written a key is not enough, because each key may be stored on one side only.
  const minorityKeys = [...(minorityWroteEarly ? ['early'] : []), ...(minorityWrote ? ['east'] : [])];
  const bothSidesWrote = yield* runner.canWriteAny('ben', minorityKeys);

  yield* runner.run('heal');
  const verdict = yield* runner.checkConsistency();
  const minorityAcknowledgedWrite = minorityKeys.length > 0;
  return runner.problem ?? { minority, majority, minorityAcknowledgedWrite, bothSidesWrote, ...verdict };
}
