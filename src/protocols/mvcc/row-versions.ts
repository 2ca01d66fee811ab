import { SharedMap } from '../../core/copy.ts';
import { NO_OP, type OpId } from '../../core/ids.ts';
import { compareCodeUnits } from '../../core/order.ts';

// The committed rows of a SQL server, with the older versions that open transactions may still read. Commits are
// numbered in the order in which they become visible, and a *snapshot* is the number of the last commit that it sees.
// So readers never wait for writers (Bernstein and Goodman, Multiversion Concurrency Control, 1983).
//
// If commit 3 wrote x=1 and commit 7 wrote x=2, snapshot 5 reads 1, snapshot 7 reads 2, and snapshot 2 finds no row.

/** A row's value: a string, a number after an increment, or null if the row does not exist. */
export type RowValue = string | number | null;

/** One committed value of a row. */
export interface RowVersion {
  readonly value: RowValue;
  /** The number of the commit that wrote it. */
  readonly since: number;
  /** The transaction that wrote it. */
  readonly by: OpId;
}

/** The versions of a row as a linked list, newest first. */
interface VersionChain extends RowVersion {
  readonly older: VersionChain | undefined;
}

export type VersionedRows = SharedMap<string, VersionChain>;

const NO_VERSION: RowVersion = { value: null, since: 0, by: NO_OP };

export function latestRowVersion(rows: VersionedRows, key: string): RowVersion {
  return rows.get(key) ?? NO_VERSION;
}

export function versionAtSnapshot(rows: VersionedRows, key: string, snapshot: number): RowVersion {
  let version = rows.get(key);
  while (version !== undefined && version.since > snapshot) version = version.older;
  return version ?? NO_VERSION;
}

/** The transactions that have committed a version of the row since the snapshot, newest first. */
export function writersSince(rows: VersionedRows, key: string, snapshot: number): readonly OpId[] {
  const writers: OpId[] = [];
  for (let version = rows.get(key); version !== undefined && version.since > snapshot; version = version.older)
    writers.push(version.by);
  return writers;
}

/**
 * Adds a version. The earlier ones are dropped if the `oldest` open snapshot already sees the new
 * one.
 */
export function addRowVersion(
  rows: VersionedRows,
  key: string,
  { value, since, by }: RowVersion,
  oldest: number,
): void {
  rows.set(key, { value, since, by, older: oldest >= since ? undefined : rows.get(key) });
}

/** The oldest snapshot that an open transaction still uses or, if there is none, the latest commit (`clock`). */
export function oldestSnapshot(server: {
  readonly clock: number;
  readonly txns: ReadonlyMap<OpId, { snapshot: number | undefined }>;
}): number {
  let oldest = server.clock;
  for (const { snapshot } of server.txns.values()) if (snapshot !== undefined) oldest = Math.min(oldest, snapshot);
  return oldest;
}

export function createVersionedRows(): VersionedRows {
  return new SharedMap();
}

type Writes = Iterable<readonly [key: string, value: RowValue]>;

/** A row as the `state` command shows it. */
export interface InspectedRow {
  readonly key: string;
  readonly value: string | number;
  /** Both are set for a write that is logged, but that reads do not return yet. */
  readonly hidden?: true;
  readonly notYetVisible?: true;
}

/**
 * Lists the visible rows, followed by logged writes that are not yet visible: waiting commits and
 * unreplayed entries.
 */
export function inspectRows(
  rows: VersionedRows,
  keys: Iterable<string>,
  txns: Iterable<{ readonly committing: boolean; readonly writes: SharedMap<string, RowValue> }>,
  unreplayed: Writes,
): readonly InspectedRow[] {
  const listed: InspectedRow[] = [];
  for (const key of [...keys].sort(compareCodeUnits)) {
    const { value } = latestRowVersion(rows, key);
    if (value !== null) listed.push({ key, value });
  }

  const awaitingCommit = [...txns].flatMap(({ committing, writes }) => (committing ? [...writes.map] : []));
  for (const [key, value] of [...awaitingCommit, ...unreplayed]) {
    const isNewValue = value !== latestRowVersion(rows, key).value;
    if (isNewValue) listed.push({ key, value, hidden: true, notYetVisible: true });
  }
  return listed;
}
