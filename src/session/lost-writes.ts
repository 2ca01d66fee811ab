import { FIRST_CALL_ID, type MachineId, NO_OP, type OpId } from '../core/ids.ts';
import { contains, isOverwrite } from '../history/missing-updates.ts';
import type { Operation } from '../history/operation.ts';
import type { CopyState } from '../sim/copy-state.ts';
import type { Machine, SimEvent } from '../sim/entities.ts';
import { EVENT_DELIVER } from '../sim/event-kinds.ts';
import type { OperationCall } from '../systems/index.ts';
import type { NodeOverview } from '../view/view-model.ts';
import { toHistoryOperation } from './history-operations.ts';
import type { FollowedWrite, SessionState } from './state.ts';

// Decides which values the pictures mark as lost. It uses the facts of `why`, `effects.wrote` and
// `System.probeCopy`, but samples them between commands, so it needs no replay.

/** Older writes are forgotten, which bounds the cost of a command and of a picture. */
const MAX_FOLLOWED_WRITES = 32;

const OVERWRITING_KINDS: readonly OperationCall['kind'][] = ['write', 'merge', 'delete', 'cas'];

/** Starts or stops following writes. What a learner's code does with a write cannot be told. */
export function followWrites(state: SessionState, isWanted: boolean): void {
  const isOn = isWanted && state.system.probeCopy !== undefined && state.system.identifiesWritesByValue !== true;
  state.world.listenToWrites(isOn ? (call, node, version) => addVersion(state, call, node, version) : undefined);
}

/** Records the version that `node` has given to the write that `call` carries. */
function addVersion(state: SessionState, call: OpId, node: MachineId, version: unknown): void {
  const { world } = state;
  let op = call;
  while (op >= FIRST_CALL_ID) op = world.calls.get(op & ~1)?.parentOp ?? NO_OP;
  if (op === NO_OP) return;
  const writes = state.followedWrites;
  if (writes.some((write) => write.op === op)) {
    state.followedWrites = writes.map((write) => (write.op === op ? { ...write, versions: [...write.versions, version] } : write));
    return;
  }
  const followed = [...writes];
  for (const operation of operationsOf(state, op)) {
    if (operation.effect === 'read' || operation.status === 'fail') continue;
    const isReplaced = (earlier: FollowedWrite): boolean =>
      earlier.goneUs !== undefined ||
      (overwrites(operation, earlier.operation) && [earlier.origin, ...earlier.holders].some((holder) => canReach(state, node, holder)));
    const replaces = followed.filter((earlier) => earlier.operation.key === operation.key && isReplaced(earlier)).map(idOf);
    followed.push({ op, operation, origin: node, sinceUs: world.nowUs, versions: [version], holders: [], replaces });
  }
  state.followedWrites = followed.slice(-MAX_FOLLOWED_WRITES);
}

/** The operation itself or, for a commit, the statements of its transaction. A client need not wait for the server. */
function operationsOf(state: SessionState, op: OpId): readonly Operation[] {
  const { open, history, transactions, world } = state;
  const pending = open.get(op);
  if (pending === undefined) return history.slice(Math.max(0, history.length - MAX_FOLLOWED_WRITES)).filter(({ id }) => id === op);
  if (pending.txn !== undefined) return transactions.get(pending.txn)?.parts ?? [];
  const done = world.finished.find((each) => each.op === op);
  return [toHistoryOperation(state, pending, done) ?? []].flat();
}

const idOf = ({ operation }: FollowedWrite): OpId => operation.id;

/** Updates of a counter, set or list accumulate, except for adding and removing the same element. */
const overwrites = (later: Operation, earlier: Operation): boolean =>
  isOverwrite(later) || isOverwrite(earlier) || (later.effect !== earlier.effect && later.value === earlier.value);

const canReach = ({ world }: SessionState, from: MachineId, to: MachineId): boolean =>
  from === to || (world.machines[to]?.up === true && world.network.areConnected(from, to));

/** Samples the copies before a command that is not an operation. That is not worth its cost until the first fault. */
export function sampleBeforeCommand(state: SessionState, isFault: boolean): void {
  if (isFault || Number.isFinite(state.world.changedUs)) sampleCopies(state);
}

/** A write needs to know which writes it replaces. If all nodes reach each other, an overwrite replaces all. */
export function sampleBeforeOperation(state: SessionState, { kind, key }: OperationCall): void {
  const { network, machines } = state.world;
  const isHealthy = network.rules.length === 0 && machines.every(({ up }) => up);
  if (kind !== 'read' && !(isHealthy && OVERWRITING_KINDS.includes(kind))) sampleCopies(state, key);
}

/** Notes which nodes have the followed writes to `key`, or to any key. */
export function sampleCopies(state: SessionState, key?: string): void {
  const replaced = findReplaced(state, key);
  state.followedWrites = state.followedWrites.map((write) => {
    if ((key !== undefined && write.operation.key !== key) || replaced.has(idOf(write))) return write;
    const isNewHolder = (node: MachineId): boolean => !write.holders.includes(node) && isLive(copyOn(state, write, node));
    const found = state.world.machines.map(({ self }) => self).filter(isNewHolder);
    if (found.length > 0) return { ...write, holders: [...write.holders, ...found], goneUs: undefined };
    if (hasLiveCopy(state, write)) return write.goneUs === undefined ? write : { ...write, goneUs: undefined };
    return { ...write, holders: holdersOf(state, write), goneUs: write.goneUs ?? state.world.nowUs };
  });
}

/** A write that failed replaces nothing. */
function findReplaced(state: SessionState, key?: string): ReadonlySet<OpId> {
  const replaced = new Set<OpId>();
  for (const write of state.followedWrites) {
    if ((key !== undefined && write.operation.key !== key) || statusOf(state, write) === 'fail') continue;
    for (const id of write.replaces) replaced.add(id);
  }
  return replaced;
}

/** Undefined while the client waits. In the middle of a command, a result may not be recorded yet. */
function statusOf({ results, world }: SessionState, { op }: FollowedWrite): string | undefined {
  return results.get(op)?.outcome ?? world.finished.find((done) => done.op === op)?.outcome.status;
}

const isLive = (copy: CopyState | undefined): boolean => copy !== undefined && copy !== 'superseded';

/** If retries have stored a write several times, its best copy counts. */
function copyOn({ system, world }: SessionState, { operation, versions }: FollowedWrite, node: MachineId): CopyState | undefined {
  const copies = versions.map((version) =>
    system.probeCopy?.(world.machines[node] as Machine, operation.key, version, world.config as object),
  );
  return copies.find(isLive) ?? copies.find((copy) => copy !== undefined);
}

const hasLiveCopy = (state: SessionState, write: FollowedWrite): boolean =>
  state.world.machines.some(({ self }) => isLive(copyOn(state, write, self)));

function replicasOf({ system, world, servers }: SessionState, key: string): readonly MachineId[] {
  const nodes = system.owners?.(key, world.config as object, servers.length) ?? [...servers.keys()];
  return nodes.filter((node) => world.machines[node]?.removed === false);
}

/**
 * True if the write cannot come back: either every replica has a rival that won against it, or it
 * has vanished from all nodes and no message can still carry it.
 */
function isLost(state: SessionState, write: FollowedWrite): boolean {
  const status = statusOf(state, write);
  // Without an acknowledgement, a `cas` may just have failed its comparison.
  const wasStored = status === 'unknown' && write.holders.length > 0 && write.operation.effect !== 'cas';
  if ((status !== 'ok' && !wasStored) || hasLiveCopy(state, write)) return false;
  const superseded = state.world.machines.map(({ self }) => self).filter((node) => copyOn(state, write, node) === 'superseded');
  if (superseded.length === 0) return !mayBeInFlight(state, write);
  const { key } = write.operation;
  const replicas = replicasOf(state, key);
  // Without a rival, the system itself has replaced the write, as in an expiry.
  return state.followedWrites.some((rival) => {
    // Under a leader, an earlier write wins only against one that is outside the log, and is not replicated.
    const nodes = state.system.hasLeader && rival.sinceUs < write.sinceUs ? superseded : replicas;
    if (rival.operation.key !== key || nodes.some((node) => copyOn(state, rival, node) !== 'visible')) return false;
    // A replica can have the winner without knowing of the write that lost, as in CouchDB.
    return nodes.every((node) => superseded.includes(node)) || !mayBeInFlight(state, write);
  });
}

/** True if a running server has yet to receive the request, or a message that a node sent while it had the write. */
function mayBeInFlight({ world }: SessionState, { op, origin, holders, sinceUs, goneUs = world.nowUs }: FollowedWrite): boolean {
  const isSuspect = (event: SimEvent): boolean => {
    const { kind, from, to, sentUs } = event;
    if (kind !== EVENT_DELIVER || to.isClient || !to.machine.up) return false;
    return event.op === op || ((from.self === origin || holders.includes(from.self)) && sentUs <= goneUs);
  };
  const queued = [world.queue.heap, ...world.machines.map(({ inbox }) => inbox)];
  // Only the first message of a backlog is known, and the write may be behind it.
  return (
    queued.some((events) => events.some((event) => !event.background && event.sentUs >= sinceUs && isSuspect(event))) ||
    [...world.stalledChannels.values()].some(({ events }) => isSuspect(events.first))
  );
}

/** Returns a test of whether an operation of the history is a write that has been lost. */
export function createLossCheck(state: SessionState): (operation: Operation) => boolean {
  const verdicts = new Map<OpId, boolean>();
  return ({ id }) => {
    const verdict = verdicts.get(id) ?? state.followedWrites.some((write) => idOf(write) === id && isLost(state, write));
    verdicts.set(id, verdict);
    return verdict;
  };
}

/** Sets each node's `lostValues`. If the nodes list only some keys, `keys` names them. */
export function markLostValues(state: SessionState, nodes: readonly NodeOverview[], keys?: ReadonlySet<string>): readonly NodeOverview[] {
  const replaced = findReplaced(state);
  const marks = state.followedWrites.flatMap((write) => {
    const { operation } = write;
    const { id, key, value, effect } = operation;
    if (value === null || effect === 'remove' || replaced.has(id) || keys?.has(key) === false) return [];
    const isCounted = isIncrement(state, operation);
    if ((!isCounted && isShown(nodes, operation)) || !isLost(state, write)) return [];
    return [{ holders: holdersOf(state, write), entry: { key, value: isCounted && Number(value) > 0 ? `+${Number(value)}` : value } }];
  });
  return nodes.map((node, i) => {
    const lostValues = marks.filter(({ holders }) => holders.includes(i)).map(({ entry }) => entry);
    return lostValues.length === 0 && node.lostValues === undefined ? node : { ...node, lostValues };
  });
}

/** An acknowledged write that no sample has seen was discarded at once, by its origin and by the replicas to which that sent it. */
function holdersOf(state: SessionState, write: FollowedWrite): readonly MachineId[] {
  const { origin, holders, operation } = write;
  if (holders.length > 0 || statusOf(state, write) !== 'ok') return holders;
  const hasDiscarded = (node: MachineId): boolean => canReach(state, origin, node) && copyOn(state, write, node) === 'superseded';
  return replicasOf(state, operation.key).filter((node) => node === origin || hasDiscarded(node));
}

/** The history does not tell a counter's increment from a set's element, but the call and its result do. */
function isIncrement({ open, results }: SessionState, { id, effect }: Operation): boolean {
  return effect === 'add' && (open.get(id)?.call.kind === 'add' || typeof results.get(id)?.value === 'number');
}

/** True if a node shows the write's value or element, even if another write put it there. */
function isShown(nodes: readonly NodeOverview[], { key, value }: Operation): boolean {
  const hasValue = (entry: NodeOverview['values'][number]): boolean => entry.key === key && contains(entry.value, value);
  // A worker's values count pods, which no client writes.
  return nodes.some(
    ({ values, unread = [], hints = [], pods }) => pods === undefined && [values, unread, hints].some((entries) => entries.some(hasValue)),
  );
}
