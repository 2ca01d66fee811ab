import type { MachineId, OpId } from '../../../src/core/ids.ts';
import { ReplicatedLog } from '../../../src/core/replicated-log.ts';
import type { SessionState } from '../../../src/session/state.ts';
import type { Machine } from '../../../src/sim/entities.ts';
import type { Value } from '../../../src/sim/process.ts';
import type { NodeState, OperationSpec, StoredEntry } from '../../../src/systems/system.ts';
import type { Replay } from './replay.ts';

/**
 * Finds a write on a node by looking for its value in what `inspect` shows. This needs a script
 * that writes no value twice; see distinct-values.ts.
 * A field is undefined if the values do not settle the question.
 */
export interface ObservedCopy {
  /** The node stores the write, or a version that supersedes it. */
  readonly isHeld?: boolean;
  /** The node's own data reflects the write. */
  readonly isVisible?: boolean;
}

/** A command that tried to change a key. */
export interface Write {
  readonly op: OpId;
  readonly key: string;
  readonly kind: OperationSpec['kind'];
  readonly value: string | undefined;
  readonly txn: OpId | undefined;
  readonly callUs: number;
  /** When the write was acknowledged, or infinity. */
  readonly acknowledgedUs: number;
}

/** Systems in which a node has a write only if its log does, as long as the log has its start. */
const REPLICATED_LOGS = ['etcd', 'zookeeper', 'postgresql', 'rdbms', 'mysql', 'mongodb', 'dynamodb', 'redis', 'kafka'];
/** Systems in which a write can lose to an earlier one that it had not seen, even with exact clocks. */
const LOGICAL_WINNERS = ['couchdb', 'cops', 'redis-active-active'];
/** Systems in which a delete can be a sibling of the value that a node shows. */
const HIDDEN_TOMBSTONES = ['dynamo', 'riak'];

export function writesTo({ session }: Replay, key: string): readonly Write[] {
  const { system, results, open } = session.state;
  return session.path().flatMap(({ n, statement, args }) => {
    const kind = system.operations.find(({ verb }) => verb === statement.verb)?.kind;
    const { words } = (args ?? {}) as { readonly words?: Readonly<Record<string, string>> };
    if (kind === undefined || kind === 'read' || kind === 'admin' || words?.['key'] !== key) return [];
    const [result, pending] = [results.get(n), open.get(n)];
    const txn = result?.txn ?? pending?.txn;
    const acknowledgedUs =
      result?.outcome === 'ok' && txn === undefined ? result.atUs + result.tookUs : Number.POSITIVE_INFINITY;
    return [
      { op: n, key, kind, value: words['value'], txn, callUs: result?.atUs ?? pending?.sinceUs ?? 0, acknowledgedUs },
    ];
  });
}

/** The write that an operation made. A commit stands for its transaction's only write to the key. */
export function findWrite(replay: Replay, op: OpId, key: string): Write | undefined {
  const { results, open } = replay.session.state;
  const txn = results.get(op)?.txn ?? open.get(op)?.txn;
  const writes = writesTo(replay, key);
  const [write, ...others] = writes.filter((other) => (txn === undefined ? other.op === op : other.txn === txn));
  if (write === undefined || others.length > 0) return undefined;
  const isRepeated = writes.some((other) => other !== write && other.value === write.value);
  return write.kind !== 'add' && write.kind !== 'delete' && (isRepeated || write.value === undefined)
    ? undefined
    : write;
}

export function inspectNode({ system, world }: SessionState, node: MachineId): NodeState {
  return system.inspect(
    world.machines[node] as Machine,
    world.config as object,
    world.machines,
    world.nowUs,
    (data) => data,
  );
}

export const shownValue = ({ entries }: NodeState, key: string): Value =>
  entries.find((entry) => entry.key === key && entry.hidden !== true)?.value ?? null;

export const elementsOf = (value: unknown): readonly string[] => (value === null ? [] : [value].flat(2).map(String));

export function observeCopy(replay: Replay, state: SessionState, node: MachineId, write: Write): ObservedCopy {
  const view = inspectNode(state, node);
  const issued = writesTo(replay, write.key).filter(({ callUs }) => callUs <= state.world.nowUs);
  if (!issued.some(({ op }) => op === write.op)) return { isHeld: false, isVisible: false };
  const copy =
    write.kind === 'add'
      ? observeIncrement(replay, state, view, write, issued)
      : observeValue(replay, view, write, issued);
  // `inspect` does not show Cassandra's Paxos proposals, the writes that COPS has queued, or those
  // that wait for the write-ahead log of an HBase server that is the primary or is opening the region.
  const mayBeQueued =
    state.system.name === 'cops' ||
    (state.system.name === 'cassandra' && write.kind === 'cas') ||
    (state.system.name === 'hbase' && (view.role === 'primary' || view.role === 'opening'));
  const isUnsure =
    copy.isHeld === false &&
    mayBeQueued &&
    (write.kind === 'delete' || replay.firstReceiptUs(write.op, node) <= state.world.nowUs);
  // A stopped node, or a ZooKeeper server without a leader, serves no reads, and shows what is on its
  // disk whether or not it is committed.
  const servesReads =
    state.world.machines[node]?.up === true && !(state.system.name === 'zookeeper' && view.json['serving'] === false);
  return { isHeld: isUnsure ? undefined : copy.isHeld, isVisible: servesReads ? copy.isVisible : undefined };
}

function listLog(view: NodeState): readonly string[] | undefined {
  const log = view.log?.(true);
  if (!(log instanceof ReplicatedLog)) return log?.rows.map((row) => row.join('  '));
  const entries = Array.from({ length: log.last - log.first + 1 }, (_, i) => `  ${log.at(log.first + i)?.text}  `);
  // MySQL lists its errant transactions in the note.
  const errants = /errant, not on the source: (.*)/.exec(log.description.note ?? '')?.[1]?.split('; ') ?? [];
  return [...entries, ...errants.map((errant) => `${errant.replace(' ', '  ')}  `)];
}

/** A counter identifies an increment only if it has them all, or all but the last. */
function observeIncrement(
  replay: Replay,
  state: SessionState,
  view: NodeState,
  write: Write,
  issued: readonly Write[],
): ObservedCopy {
  const total = issued.reduce((sum, { value }) => sum + Number(value), 0);
  const shown = shownValue(view, write.key);
  if (shown === null) return { isVisible: false };
  if (issued.some(({ kind }) => kind !== 'add')) return {};
  if (Number(shown) === total) return { isHeld: true, isVisible: true };
  // A restart can lose an increment that every node had.
  const hasRestarted = replay.session
    .path()
    .some(({ statement, endUs }) => statement.verb === 'restart' && endUs <= state.world.nowUs);
  const earlierTotal = String(total - Number(write.value));
  if (hasRestarted || String(shown) !== earlierTotal || !wasShownEverywhere(replay, write, earlierTotal)) return {};
  if (!REPLICATED_LOGS.includes(state.system.name))
    return { isHeld: view.hints?.length ? undefined : false, isVisible: false };
  const logged = listLog(view)?.filter((row) => new RegExp(`\\b${write.key}\\b`).test(row));
  return { isHeld: logged === undefined ? undefined : logged.length >= issued.length, isVisible: false };
}

/** True if every node had the value when the write was sent. */
function wasShownEverywhere(replay: Replay, { op, key }: Write, value: string | undefined): boolean {
  const before = replay.stateBefore(op) as SessionState;
  return before.servers.every((_, node) => String(shownValue(inspectNode(before, node), key)) === value);
}

function observeValue(replay: Replay, view: NodeState, write: Write, issued: readonly Write[]): ObservedCopy {
  const { system } = replay.session;
  const hasValue = ({ key, value }: StoredEntry): boolean =>
    key === write.key && elementsOf(value).includes(write.value ?? '');
  const shown = elementsOf(shownValue(view, write.key));
  if (write.kind === 'delete' && (shown.length === 0 || HIDDEN_TOMBSTONES.includes(system))) return {};
  if (shown.includes(write.value ?? '')) {
    if (system !== 'kafka') return { isHeld: true, isVisible: true };
    // A Kafka broker also shows the records above its high watermark.
    const { watermark } = view.json;
    return {
      isHeld: true,
      isVisible: typeof watermark === 'number' ? shown.indexOf(write.value ?? '') < watermark : undefined,
    };
  }
  // A delete can lose to a concurrent write.
  const isVisible = write.kind === 'delete' && !REPLICATED_LOGS.includes(system) ? undefined : false;
  if (view.entries.some(hasValue)) return { isHeld: write.txn === undefined ? true : undefined, isVisible };
  if (view.hints?.some(hasValue) === true) return { isVisible };
  if (REPLICATED_LOGS.includes(system)) {
    const log = listLog(view) ?? [];
    const isLogged = (other: Write): boolean => log.some((row) => logPattern(other).test(row));
    // The entry of a `cas` may be one whose comparison fails, and deletes all look the same.
    if (isLogged(write))
      return { isHeld: write.kind === 'cas' || write.kind === 'delete' ? undefined : true, isVisible };
    if (isLogged(issued[0] as Write)) return { isHeld: false, isVisible };
  }
  return { isHeld: mayBeSuperseded(replay, shown, write, issued) ? undefined : false, isVisible };
}

function logPattern({ kind, key, value }: Write): RegExp {
  if (kind === 'delete') return new RegExp(`\\b(delete|del) /?${key}\\b`, 'i');
  if (kind === 'cas') return new RegExp(`\\b${key}\\b.*[ =]${value}\\b`);
  return new RegExp(`(\\b(put|set|append) /?${key} |\\b${key}=)${value}\\b`, 'i');
}

/** False if everything that the node shows is older than the write. */
function mayBeSuperseded(replay: Replay, shown: readonly string[], write: Write, issued: readonly Write[]): boolean {
  const { session } = replay;
  const accumulates = write.kind === 'append' || write.kind === 'insert' || write.kind === 'merge';
  if (accumulates && session.state.options['allow_mult'] !== 'false') return false;
  const isOlder = ({ acknowledgedUs, value }: Write): boolean =>
    acknowledgedUs <= write.callUs &&
    (!LOGICAL_WINNERS.includes(session.system) || wasShownEverywhere(replay, write, value));
  const sources = issued.filter(({ kind, value }) => (kind === 'delete' ? true : shown.includes(value ?? '')));
  const hasClockFault = session.state.world.machines.some(({ clockBy }) => clockBy !== 0);
  return sources.some((source) => source.op !== write.op && (hasClockFault || !isOlder(source)));
}
