import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { joinWithAnd } from '../../core/text.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { isOverwrite } from '../../history/missing-updates.ts';
import type { Operation } from '../../history/operation.ts';
import { inspectNode, isVoter } from '../../session/cluster-overview.ts';
import type { SessionInternals, TimelineEntry, TraceOptions } from '../../session/command.ts';
import { findFates } from '../../session/find-fates.ts';
import { operationHistoryOf } from '../../session/history-operations.ts';
import type { Write } from '../../session/missed-writes.ts';
import type { SessionState } from '../../session/state.ts';
import { isLostOrHidden } from '../../sim/copy-state.ts';
import type { StoredEntry } from '../../systems/system.ts';
import { displayValue } from '../../view/operation-result.ts';
import { FactRecorder, lifeOf, type RunToExplain, type ShownValue, type Snapshot } from '../../why/index.ts';
import { listBlockedRivals } from '../inspect/rival-leaders.ts';
import { type ReplayContext, traceSession } from '../inspect/trace-context.ts';

/** Limit on the events traced for commands other than those being explained. */
const SURROUNDING_EVENTS = 60_000;

const MAX_VALUE_WIDTH = 40;

/** Where a replay ends, and who else watches its last command. */
export interface ReplayEnd extends Pick<TraceOptions, 'last' | 'beforeLast'> {
  /** How long the replay goes on after its last command. */
  readonly extraUs?: number | undefined;
}

export interface ObservedRun extends RunToExplain {
  /** The state at the end of the replay. */
  readonly state: SessionState;
  /** The commands whose acknowledged writes are lost or hidden by then. */
  readonly lostOps: readonly OpId[];
}

interface RunOptions extends ReplayEnd, Pick<TraceOptions, 'traceInFull'> {
  /** The writes to follow. */
  readonly writes: readonly Write[];
  /** Whether the nodes' values just before and after the command are needed. */
  readonly comparesValues?: boolean;
  /** Other reads whose sources are needed. */
  readonly otherReads?: readonly OpId[];
}

/** Replays the run with tracing, and observes the facts that `why` and `play` share. */
export function* observeRun(
  context: ReplayContext,
  entry: TimelineEntry,
  options: RunOptions,
): Generator<void, ObservedRun> {
  const { session } = context;
  const { system } = session.state;
  const recorder = new FactRecorder(
    system,
    options.writes
      .filter((write) => canFollow(session.state, write))
      .map((write) => ({
        op: write.id,
        key: write.key,
        value: write.value,
        status: write.status,
        isOverwrite: isOverwrite(write),
        statement: write.statement ?? write.id,
      })),
    [entry.n, ...(options.otherReads ?? [])],
  );
  let before: Snapshot | undefined;
  let after: Snapshot | undefined;
  let now: Snapshot | undefined;
  const betweenCommands: TraceOptions['betweenCommands'] = (state, trace, next) => {
    recorder.attach(state.world, trace, state.servers.length);
    trace.observer ??= () => recorder.observe(trace);
    if (next === undefined && options.extraUs !== undefined)
      state.world.run(state.world.nowUs + options.extraUs, NO_OP, SURROUNDING_EVENTS);
    // A later command changes the state, so earlier values must be read at once.
    const take = (): Snapshot =>
      takeSnapshot(state, trace.length, next !== undefined && options.comparesValues === true);
    if (before !== undefined) after ??= take();
    if (next === entry) before = take();
    if (next === undefined) now = take();
  };
  const { traceContext, state } = yield* traceSession(context, {
    ...options,
    maxEvents: SURROUNDING_EVENTS,
    betweenCommands,
  });
  const end = assertDefined(now, 'a replay reports its end');
  const servers = state.servers.map((_, node) => node).filter((node) => state.world.machines[node]?.removed !== true);
  const facts = {
    writes: recorder.lives,
    readings: recorder.readings,
    probed: recorder.probed,
    leadership: recorder.leadership,
    leaderTitle: system.leaderTitle ?? 'leader',
    writeOrder: system.writeOrder?.(state.world.config as object, state.servers.length) ?? {},
    replicasOf: (key: string) =>
      system.owners?.(key, state.world.config as object, state.servers.length).toSorted((a, b) => a - b) ?? servers,
    adminCommands: session.path().flatMap((other) => (isAdministrative(session, other) ? [other.n] : [])),
    failedRepairs: session
      .path()
      .flatMap((other) => (other.n < entry.n && isFailedRepair(session.state, other) ? [other.n] : [])),
    isOpaque: system.identifiesWritesByValue === true,
    repairCommand: system.repairCommands?.[0],
    before: before ?? end,
    after: after ?? end,
    now: end,
    reachesPresent: (options.last ?? session.head) === session.head,
    looksAhead: options.extraUs !== undefined,
  };
  const suspects = options.writes.filter((write) => needsFate(facts, write, entry, options));
  const atEnd = facts.reachesPresent || suspects.length === 0 ? session : session.forkAt(options.last);
  const fates = yield* findFates(atEnd, suspects, context);
  for (const [i, { id, key }] of suspects.entries()) {
    const life = lifeOf(facts, id, key);
    if (life !== undefined) life.fate = fates[i];
  }
  const lostOps = suspects.filter(({ status }, i) => status === 'ok' && isLostOrHidden(fates[i])).map(({ id }) => id);
  return { ...traceContext, facts, state, lostOps };
}

/** An old write's fate costs a replay, so it is not sought for those that merely precede the explained one. */
function needsFate(
  facts: RunToExplain['facts'],
  write: Write,
  entry: TimelineEntry,
  { writes, comparesValues }: RunOptions,
): boolean {
  const life = lifeOf(facts, write.id, write.key);
  if (life !== undefined && life.nodesWith(['visible', 'stored', 'hinted']).length > 0) return false;
  if (write.id === entry.n || comparesValues === true || life?.lossBy() !== undefined) return true;
  return !writes.some(
    (later) =>
      later.key === write.key &&
      later.id > write.id &&
      later.id <= entry.n &&
      later.status === 'ok' &&
      isOverwrite(later),
  );
}

function canFollow(state: SessionState, { id, effect, key, value, status }: Operation): boolean {
  if (state.system.identifiesWritesByValue !== true) return true;
  const others = operationHistoryOf(state).filter((other) => other.id !== id);
  const isUnique =
    key !== value && others.every((other) => other.key !== value && (other.effect === 'read' || other.value !== value));
  return effect !== 'add' && isUnique && (status === 'ok' || others.some((read) => read.value === value));
}

/** True for a command by which an operator changes the cluster, such as `promote` or `repair`. */
export function isAdministrative(
  { state }: SessionInternals,
  { command, statement: { verb } }: TimelineEntry,
): boolean {
  if (command.verb === 'member') return true;
  return state.system.operations.some(
    (spec) => spec.verb === verb && spec.kind === 'admin' && spec.transaction === undefined && spec.readOnly !== true,
  );
}

function isFailedRepair({ system, results }: SessionState, { n, statement }: TimelineEntry): boolean {
  return (
    (results.get(n)?.outcome ?? 'ok') !== 'ok' &&
    system.operations.some(({ verb, copiesWrites }) => verb === statement.verb && copiesWrites)
  );
}

function takeSnapshot(state: SessionState, row: number, readsAtOnce: boolean): Snapshot {
  const nodeCount = state.nodes.length;
  const values = new Map<MachineId, ReadonlyMap<string, ShownValue>>();
  const valuesOn = (node: MachineId): ReadonlyMap<string, ShownValue> => {
    // A node that joins later has no values in an earlier snapshot.
    if (!values.has(node) && node < nodeCount) values.set(node, listValues(state, node));
    return values.get(node) ?? new Map();
  };
  if (readsAtOnce) for (const node of state.nodes.keys()) valuesOn(node);
  const oddities = state.system.probeCluster?.(state.world.machines, state.world.config as object) ?? [];
  const voters = [...state.nodes.keys()].filter((node) => isVoter(state, node));
  return { row, atUs: state.world.nowUs, valuesOn, oddities, voters, blockedLeaders: listBlockedRivals(state) };
}

function listValues(state: SessionState, node: MachineId): ReadonlyMap<string, ShownValue> {
  const entries = inspectNode(state, node).entries.filter(({ hidden }) => hidden !== true);
  return new Map(
    entries.map((entry) => [
      entry.key,
      { value: entry.value, isSiblings: entry.siblings === true, format: () => formatEntry(entry) },
    ]),
  );
}

function formatEntry({ value, siblings }: StoredEntry): string {
  if (siblings !== true || value === null || typeof value !== 'object') return displayValue(value, MAX_VALUE_WIDTH);
  return `the siblings ${joinWithAnd(value.map((sibling) => displayValue(sibling, MAX_VALUE_WIDTH)))}`;
}
