import { isClient, type MachineId } from '../../../src/core/ids.ts';
import { runToCompletion } from '../../../src/core/run-to-completion.ts';
import type { TimelineEntry } from '../../../src/session/command.ts';
import type { Session } from '../../../src/session/session.ts';
import type { SessionState } from '../../../src/session/state.ts';
import type { Machine } from '../../../src/sim/entities.ts';
import type { NetworkFaultRule } from '../../../src/sim/network/network.ts';
import { TRACE_FINISHED, TRACE_INVOKED } from '../../../src/sim/trace.ts';
import type { Claim, ObstacleKind } from '../../../src/why/text/claim.ts';
import { executeVerbatim } from '../../harness/session-scripts.ts';
import { withDistinctValues } from './distinct-values.ts';
import {
  elementsOf,
  findWrite,
  inspectNode,
  type ObservedCopy,
  observeCopy,
  shownValue,
  type Write,
  writesTo,
} from './observed-copies.ts';
import { type Replay, replayOf } from './replay.ts';

/**
 * Checks the claims of explanations against the run itself. Nothing here may use the sources of
 * those claims: src/why/facts, `probeCopy` and `trace.writes`.
 */

export const NO_EVIDENCE = 'no evidence';

/** Undefined if the claim is confirmed, `NO_EVIDENCE`, or a description of the contradiction. */
export type Verdict = string | undefined;

type ClaimOf<Kind extends Claim['kind']> = Extract<Claim, { readonly kind: Kind }>;

export function checkClaim(session: Session, claim: Claim): Verdict {
  const replay = replayOf(session);
  if ('atUs' in claim && !(claim.atUs >= 0 && claim.atUs <= session.nowUs))
    return `the run does not include the time ${claim.atUs} µs`;
  if ('nodes' in claim && claim.nodes.length === 0) return NO_EVIDENCE;
  switch (claim.kind) {
    case 'source':
      return checkSource(withDistinctValues(replay), claim);
    case 'copies':
      return checkCopies(withDistinctValues(replay), claim);
    case 'value':
      return checkValue(replay, claim);
    case 'commit':
      return checkCommit(withDistinctValues(replay), claim);
    case 'delivery':
      return checkDelivery(withDistinctValues(replay), claim);
    case 'obstacle':
      return checkObstacle(replay, claim);
    case 'time':
      return checkTime(replay, claim);
    case 'leaders':
      return checkLeaders(replay, claim);
  }
}

export const isContradiction = (verdict: Verdict): verdict is string =>
  verdict !== undefined && verdict !== NO_EVIDENCE;

const allOf = (verdicts: readonly Verdict[]): Verdict =>
  verdicts.find(isContradiction) ?? verdicts.find((verdict) => verdict !== undefined);

function anyOf(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.includes(undefined)) return undefined;
  return verdicts.includes(NO_EVIDENCE) ? NO_EVIDENCE : verdicts.at(-1);
}

/** Requires one state of the instant in which the check passes for every node. */
function checkEachNode(
  replay: Replay,
  { nodes, atUs }: { readonly nodes: readonly MachineId[]; readonly atUs: number },
  check: (state: SessionState, node: MachineId, name: string) => Verdict,
): Verdict {
  return anyOf(replay.statesAt(atUs).map((state) => allOf(nodes.map((node) => check(state, node, state.name(node))))));
}

function compare(observed: boolean | undefined, claimed: boolean, contradiction: string): Verdict {
  if (observed === undefined) return NO_EVIDENCE;
  return observed === claimed ? undefined : contradiction;
}

export function compareCopy(
  { isHeld, isVisible }: ObservedCopy,
  claimed: ClaimOf<'copies'>['state'],
  name: string,
): Verdict {
  switch (claimed) {
    case 'held':
      return compare(isHeld, true, `${name} does not have the write`);
    case 'missing':
      return compare(isHeld, false, `${name} has the write`);
    case 'visible':
      return allOf([
        compareCopy({ isHeld }, 'held', name),
        compare(isVisible, true, `${name} does not return the write to reads`),
      ]);
    case 'not visible':
      return allOf([
        compareCopy({ isHeld }, 'held', name),
        compare(isVisible, false, `${name} returns the write to reads`),
      ]);
  }
}

/** A failed `cas` returns no value, and a sum does not identify its increments. */
function checkSource(replay: Replay, { read, key, writes }: ClaimOf<'source'>): Verdict {
  const value = replay.session.state.results.get(read)?.value;
  if (value === undefined || replay.session.state.results.get(read)?.kind !== 'read') return NO_EVIDENCE;
  return allOf(
    writes.map((op) => {
      const write = findWrite(replay, op, key);
      const contradiction = `the read did not return the value of command ${op}`;
      if (write?.kind === 'delete' && writes.length === 1) return compare(value === null, true, contradiction);
      if (write?.value === undefined || write.kind === 'add' || write.kind === 'remove' || typeof value === 'number')
        return NO_EVIDENCE;
      return compare(elementsOf(value).includes(write.value), true, contradiction);
    }),
  );
}

function checkCopies(replay: Replay, claim: ClaimOf<'copies'>): Verdict {
  const write = findWrite(replay, claim.write, claim.key);
  if (write === undefined) return NO_EVIDENCE;
  return checkEachNode(replay, claim, (state, node, name) =>
    compareCopy(observeCopy(replay, state, node, write), claim.state, name),
  );
}

function checkValue(replay: Replay, claim: ClaimOf<'value'>): Verdict {
  return checkEachNode(replay, claim, (state, node, name) => {
    const shown = shownValue(inspectNode(state, node), claim.key);
    return elementsOf(shown).join() === elementsOf(claim.value).join()
      ? undefined
      : `${name} has ${JSON.stringify(shown)}`;
  });
}

function checkLeaders(replay: Replay, claim: ClaimOf<'leaders'>): Verdict {
  return checkEachNode(replay, claim, (state, node, name) => {
    if (state.world.machines[node]?.up !== true) return `${name} is down`;
    const { leaderTerm, role } = inspectNode(state, node);
    return leaderTerm === undefined ? `the role of ${name} is ${role}` : undefined;
  });
}

function checkCommit(replay: Replay, { write: op, key, fate, atUs }: ClaimOf<'commit'>): Verdict {
  const write = findWrite(replay, op, key);
  if (write === undefined) return NO_EVIDENCE;
  const nodes = replay.session.state.servers.map((_, node) => node);
  const isStored = (state: SessionState, node: MachineId): Verdict =>
    compareCopy(observeCopy(replay, state, node, write), 'held', state.name(node));
  const nodeOf = (command: Write) => replay.session.state.results.get(command.op)?.node;
  const isRival = (other: Write): boolean => other.op < write.op || nodeOf(other) !== nodeOf(write);
  const isGone = (state: SessionState, node: MachineId, name: string): Verdict => {
    const copy = observeCopy(replay, state, node, write);
    // A MySQL replica keeps a local write in its log after an earlier one, or one from another source, has overwritten it.
    const shown = shownValue(inspectNode(state, node), key);
    const isOverwritten =
      state.system.name === 'mysql' &&
      writesTo(replay, key).some((other) => isRival(other) && (other.value ?? null) === shown);
    return isOverwritten && copy.isVisible === false ? undefined : compareCopy(copy, 'missing', name);
  };
  switch (fate) {
    case 'took effect':
      return compare(wasVisible(replay, write, atUs), true, 'no node had made the write visible');
    case 'undecided':
      return allOf([
        compare(wasVisible(replay, write, atUs - 1), false, 'a node had already made the write visible'),
        anyOf(replay.statesAt(atUs).flatMap((state) => nodes.map((node) => isStored(state, node)))),
      ]);
    case 'lost':
      return allOf([checkEachNode(replay, { nodes, atUs }, isGone), checkStaysLost(replay, write, atUs)]);
  }
}

function wasVisible(replay: Replay, write: Write, untilUs: number): boolean | undefined {
  let isUncertain = false;
  const isFound = replay.some(write.callUs, untilUs, (state) =>
    state.servers.some((_, node) => {
      if (state.world.machines[node]?.up !== true) return false;
      const { isVisible } = observeCopy(replay, state, node, write);
      isUncertain ||= isVisible === undefined;
      return isVisible === true;
    }),
  );
  return isFound || (isUncertain ? undefined : false);
}

/** Repairs every fault on a fork, and reads from each node. */
function checkStaysLost({ session }: Replay, write: Write, atUs: number): Verdict {
  if (write.kind === 'add' || write.kind === 'delete') return NO_EVIDENCE;
  const fork = session.fork();
  if (atUs < fork.nowUs)
    fork.state = runToCompletion(fork.rewind(atUs, (fork.head as TimelineEntry).statement, { budget: Infinity }));
  executeVerbatim(fork, 'heal; resume; restart; settle');
  const returning = fork.state.servers.find((name) => {
    executeVerbatim(fork, `checker: read ${write.key} @${name}`);
    const result = fork.state.results.get(fork.commands);
    return result?.outcome === 'ok' && elementsOf(result.value ?? null).includes(write.value ?? '');
  });
  return returning === undefined
    ? undefined
    : `after the faults are repaired, a read at ${returning} returns the write`;
}

function checkDelivery(replay: Replay, { op, nodes, isReceived, atUs }: ClaimOf<'delivery'>): Verdict {
  return allOf(
    nodes.map((node) => {
      const receivedUs = replay.firstReceiptUs(op, node);
      const name = replay.session.state.name(node);
      if (isReceived) return receivedUs <= atUs ? undefined : `${name} had handled no message of the operation`;
      return receivedUs >= atUs ? undefined : `${name} had handled a message of the operation`;
    }),
  );
}

const MACHINE_FAULTS: Readonly<Partial<Record<ObstacleKind, (machine: Machine, command: number) => boolean>>> = {
  down: ({ processes }, command) => processes.some(({ up, downBy }) => !up && downBy === command),
  off: ({ power, downBy }, command) => !power && downBy === command,
  paused: ({ paused, pausedBy }, command) => paused && pausedBy === command,
  slow: ({ slowUs, slowBy }, command) => slowUs > 0 && slowBy === command,
  'slow disk': ({ slowDiskUs, slowDiskBy }, command) => slowDiskUs > 0 && slowDiskBy === command,
};

function checkObstacle(
  replay: Replay,
  { waiter, nodes, obstacle, command, fromUs, toUs }: ClaimOf<'obstacle'>,
): Verdict {
  const isAffected = (state: SessionState, node: MachineId): boolean => {
    const hasFault = MACHINE_FAULTS[obstacle];
    const machine = state.world.at(node);
    if (hasFault !== undefined) return machine !== undefined && hasFault(machine, command);
    const rules = state.world.network.rules.filter(
      (rule) => rule.command === command && (rule.kind === 'partition' ? 'cut' : rule.kind) === obstacle,
    );
    const links = locationsOf(state, waiter).flatMap((from) =>
      locationsOf(state, node).map((to) => [from, to] as const),
    );
    return rules.some((rule) => links.some(([from, to]) => coversLink(rule, from, to) || coversLink(rule, to, from)));
  };
  const unaffected = nodes.find((node) => !replay.some(fromUs, toUs, (state) => isAffected(state, node)));
  if (unaffected === undefined) return undefined;
  const [name, waiterName] = [unaffected, waiter].map((node) => replay.session.state.name(node));
  return `command ${command} caused no "${obstacle}" ${obstacle in MACHINE_FAULTS ? `on ${name}` : `between ${waiterName} and ${name}`} then`;
}

/** A machine itself and, for a client, the nodes from which its open operations were sent. */
function locationsOf({ world }: SessionState, machine: MachineId): readonly MachineId[] {
  if (!isClient(machine)) return [machine];
  return [machine, ...[...world.open.values()].filter(({ client }) => client === machine).map(({ at }) => at)];
}

function coversLink(rule: NetworkFaultRule, from: MachineId, to: MachineId): boolean {
  if (rule.kind !== 'partition') return rule.from === from && rule.to === to;
  const { group, open } = rule;
  return (
    group.has(from) &&
    group.has(to) &&
    group.get(from) !== group.get(to) &&
    !open.some(([p, q]) => p === from && q === to)
  );
}

function checkTime(replay: Replay, { op, tookUs, inTransit }: ClaimOf<'time'>): Verdict {
  const { trace } = replay;
  const [invoked, finished] = [TRACE_INVOKED, TRACE_FINISHED].map(
    (kind) => replay.rows((row) => trace.op(row) === op && trace.kind(row) === kind)[0],
  );
  if (invoked === undefined || finished === undefined) return NO_EVIDENCE;
  const actualUs = trace.atUs(finished) - trace.atUs(invoked);
  if (actualUs !== tookUs) return `the operation took ${actualUs} µs`;
  if (inTransit === undefined) return undefined;
  const transitUs = timeInTransit(replay, invoked, finished, inTransit);
  return 2 * transitUs >= tookUs
    ? undefined
    : `messages were in transit for only ${Math.round((100 * transitUs) / tookUs)}% of the time`;
}

/** How long some message that the operation sent or waited for was between two running machines. */
function timeInTransit(replay: Replay, invoked: number, finished: number, pair: readonly MachineId[]): number {
  const { trace } = replay;
  const timeOf = (row: number): number => trace.atUs(row);
  const causes = new Set<number>();
  for (let row = finished; row > invoked; row = trace.cause(row)) causes.add(row);
  // A client counts as the node at which it is located.
  const hostOf = (machine: MachineId): MachineId => (isClient(machine) ? trace.peer(invoked) : machine);
  const ends = pair.map(hostOf);
  const isBetweenPair = (row: number): boolean =>
    [trace.machine(row), trace.peer(row)].map(hostOf).sort().join() === [...ends].sort().join();
  const intervals = replay
    .rows(
      (row) => replay.isReceipt(row) && (causes.has(row) || trace.op(row) === trace.op(invoked)) && isBetweenPair(row),
    )
    .flatMap((row) => {
      const receiver = trace.machine(row);
      const slowUs = replay.statesAt(timeOf(row))[0]?.world.at(receiver)?.slowUs ?? 0;
      const [sentUs, arrivedUs] = [timeOf(trace.cause(row)), timeOf(row) - slowUs];
      return replay.runningIntervals(
        isClient(receiver) ? [] : [receiver],
        Math.max(sentUs, timeOf(invoked)),
        Math.min(arrivedUs, timeOf(finished)),
      );
    });
  let [totalUs, coveredUs] = [0, 0];
  for (const [fromUs, toUs] of intervals.sort(([a], [b]) => a - b)) {
    totalUs += Math.max(0, toUs - Math.max(fromUs, coveredUs));
    coveredUs = Math.max(coveredUs, toUs);
  }
  return totalUs;
}
