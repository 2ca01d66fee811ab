import { sum } from '../core/arrays.ts';
import { runToCompletion } from '../core/run-to-completion.ts';
import { assertDefined } from '../core/unreachable.ts';
import type { ClusterOverview } from '../view/view-model.ts';
import { eventsWorthACopy } from './checkpoints.ts';
import { listNodes, type NodeListing, overviewWithoutNodes } from './cluster-overview.ts';
import type { SessionInternals, TimelineEntry } from './command.ts';
import type { SessionState } from './state.ts';
import { replayCommand } from './timeline.ts';

// Captures an overview after each command of a run. If a script writes 5,000 keys, listing every stored value after
// each command would take quadratic time and memory, although a screen shows only a few of those overviews.
//
// So the overview of a large cluster lists its nodes only when they are read. The run is divided into segments, each of
// which keeps a copy of the state at its first command. Reading an overview replays its segment up to that command.

/** With fewer stored values on all nodes together, listing them costs no more than a replay. */
const MIN_DEFERRED_VALUES = 500;
/** A screen shows a few overviews, and asks for each of them many times. */
const MAX_CACHED_LISTINGS = 4;
/** The number of keys that a node's box has room for, and how far back to look for them. */
const RECENT_KEYS = 4;
const RECENT_OPERATIONS = 100;

export class OverviewRecorder {
  /** The segment that the latest overview belongs to. Undefined while the cluster is small. */
  private segment: Segment | undefined;

  /** The overview after the session's latest command. */
  capture(session: SessionInternals): ClusterOverview {
    const { state, head, commandTexts, capabilities } = session;
    const summary = overviewWithoutNodes(state, commandTexts);
    if (head === undefined) {
      this.segment = undefined;
      return { ...summary, ...listNodes(state) };
    }

    const listsRecentKeys = capabilities.listsRecentKeys === true;
    if (this.segment?.covers(state, head) !== true) {
      // List the nodes now, to see whether the cluster is large enough for a new segment.
      const listing = listNodes(state);
      const values = sum(listing.nodes.map((node) => node.values.length));
      this.segment = values < MIN_DEFERRED_VALUES ? undefined : new Segment(session, head, values);
      // This listing has every key, so it will not do if only the recent ones are wanted.
      if (this.segment === undefined || !listsRecentKeys) return { ...summary, ...listing };
    }

    const { segment } = this;
    const listedKeys = listsRecentKeys ? findRecentKeys(session) : undefined;
    return {
      ...summary,
      ...(listedKeys === undefined ? {} : { listedKeys }),
      get nodes(): NodeListing['nodes'] {
        return segment.cachedListingAt(head, listedKeys).nodes;
      },
      get staleValues(): NodeListing['staleValues'] {
        return segment.cachedListingAt(head, listedKeys).staleValues;
      },
      get writes(): NodeListing['writes'] {
        return segment.cachedListingAt(head, listedKeys).writes;
      },
    };
  }
}

/** The keys of the latest operations, newest first, and then those of the chapter's tracked writes. */
export function findRecentKeys({ state: { history, open }, capabilities }: SessionInternals): ReadonlySet<string> {
  const finished = history.slice(Math.max(0, history.length - RECENT_OPERATIONS)).flatMap((op) => op.parts ?? [op]);
  const pending = [...open.values()].map(({ call }) => call);
  const newestFirst = [...finished, ...pending].flatMap(({ key }) => key ?? []).reverse();
  const recent = [...new Set(newestFirst)].slice(0, RECENT_KEYS);
  const tracked = capabilities.trackedWrites?.map(({ key }) => key) ?? [];
  return new Set([...recent, ...tracked]);
}

interface Position {
  readonly entry: TimelineEntry;
  readonly state: SessionState;
}

/** Consecutive commands that are about as cheap to replay as the state is to list and copy. */
class Segment {
  private readonly session: SessionInternals;
  /** The state that the session itself goes on changing. It is only compared by identity. */
  private readonly liveState: SessionState;
  private readonly start: Position;
  /** The limit on the events and commands to replay. */
  private readonly maxCost: number;
  /** Where the last replay ended. Overviews are mostly read in order. */
  private cursor: Position | undefined;
  private readonly listings = new Map<TimelineEntry, NodeListing>();

  constructor(session: SessionInternals, head: TimelineEntry, values: number) {
    this.session = session;
    this.liveState = session.state;
    this.start = { entry: head, state: session.state.copy() };
    this.maxCost = values + eventsWorthACopy(session.state);
  }

  /** True if replaying from this segment's start gives `state`, and is still cheap enough. */
  covers(state: SessionState, head: TimelineEntry): boolean {
    // `use` and time travel replace the state, and `close` advances it without a timeline entry.
    if (state !== this.liveState || state.world.events !== head.events) return false;
    const events = head.events - this.start.entry.events;
    const commands = head.n - this.start.entry.n;
    return events + commands <= this.maxCost;
  }

  cachedListingAt(entry: TimelineEntry, keys: ReadonlySet<string> | undefined): NodeListing {
    const cached = this.listings.get(entry);
    if (cached !== undefined) return cached;

    const listing = listNodes(this.replayTo(entry), keys);
    this.listings.set(entry, listing);
    if (this.listings.size > MAX_CACHED_LISTINGS) {
      const [oldest] = this.listings.keys();
      this.listings.delete(oldest as TimelineEntry);
    }
    return listing;
  }

  /** The state after `entry`. The next call may change it. */
  private replayTo(entry: TimelineEntry): SessionState {
    const { start, cursor } = this;
    const canContinue = cursor !== undefined && cursor.entry.n <= entry.n;
    const from = canContinue ? cursor : { entry: start.entry, state: start.state.copy() };
    const path: TimelineEntry[] = [];
    for (let at = entry; at !== from.entry; at = assertDefined(at.prev, 'a segment is one path of the timeline'))
      path.push(at);
    for (const next of path.reverse())
      runToCompletion(replayCommand(this.session, from.state, next, { budget: Number.POSITIVE_INFINITY }));
    this.cursor = { entry, state: from.state };
    return from.state;
  }
}
