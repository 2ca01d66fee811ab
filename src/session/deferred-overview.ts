import { sum } from '../core/arrays.ts';
import { runToCompletion } from '../core/run-to-completion.ts';
import { assertDefined } from '../core/unreachable.ts';
import type { ClusterOverview } from '../view/view-model.ts';
import { eventsWorthACopy } from './checkpoints.ts';
import { listNodes, type NodeListing, overviewWithoutNodes } from './cluster-overview.ts';
import type { SessionInternals, TimelineEntry } from './command.ts';
import type { SessionState } from './state.ts';
import { replayCommand } from './timeline.ts';

/** With fewer stored values on all nodes together, listing them costs no more than a replay. */
const MIN_DEFERRED_VALUES = 500;
/** A screen shows a few overviews, and asks for each of them many times. */
const MAX_CACHED_LISTINGS = 4;
/** The number of keys that a node's box has room for, and how far back to look for them. */
const RECENT_KEYS = 4;
const RECENT_OPERATIONS = 100;

/**
 * Captures an overview after each command of a long run. Listing every stored value each time would
 * take quadratic time and memory, so a large cluster's nodes are listed only when they are read, by
 * replaying from a copy of the state.
 */
export class OverviewRecorder {
  private segment: Segment | undefined;

  capture(session: SessionInternals): ClusterOverview {
    const { state, head, commandTexts, capabilities } = session;
    const rest = overviewWithoutNodes(state, commandTexts);
    if (head === undefined || this.segment?.covers(state, head) !== true) {
      const listing = listNodes(state);
      const values = sum(listing.nodes.map((node) => node.values.length));
      this.segment =
        head === undefined || values < MIN_DEFERRED_VALUES ? undefined : new Segment(session, head, values);
      if (head === undefined || this.segment === undefined || capabilities.listsRecentKeys !== true)
        return { ...rest, ...listing };
    }
    const { segment } = this;
    const listedKeys = capabilities.listsRecentKeys === true ? findRecentKeys(session) : undefined;
    return {
      ...rest,
      ...(listedKeys === undefined ? {} : { listedKeys }),
      get nodes(): NodeListing['nodes'] {
        return segment.listAt(head, listedKeys).nodes;
      },
      get staleValues(): NodeListing['staleValues'] {
        return segment.listAt(head, listedKeys).staleValues;
      },
      get writes(): NodeListing['writes'] {
        return segment.listAt(head, listedKeys).writes;
      },
    };
  }
}

export function findRecentKeys({ state: { history, open }, capabilities }: SessionInternals): ReadonlySet<string> {
  const finished = history.slice(Math.max(0, history.length - RECENT_OPERATIONS));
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
  private readonly liveState: SessionState;
  private readonly start: Position;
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

  covers(state: SessionState, head: TimelineEntry): boolean {
    const { events, n } = this.start.entry;
    // `use` and time travel replace the state, and `close` advances it without a timeline entry.
    return (
      state === this.liveState &&
      state.world.events === head.events &&
      head.events - events + head.n - n <= this.maxCost
    );
  }

  listAt(entry: TimelineEntry, keys: ReadonlySet<string> | undefined): NodeListing {
    const listing = this.listings.get(entry) ?? listNodes(this.replayTo(entry), keys);
    this.listings.set(entry, listing);
    const [oldest = entry] = this.listings.keys();
    if (this.listings.size > MAX_CACHED_LISTINGS) this.listings.delete(oldest);
    return listing;
  }

  private replayTo(entry: TimelineEntry): SessionState {
    const { start, cursor } = this;
    const from = cursor !== undefined && cursor.entry.n <= entry.n ? cursor : { ...start, state: start.state.copy() };
    const path: TimelineEntry[] = [];
    for (let at = entry; at !== from.entry; at = assertDefined(at.prev, 'a segment is one path of the timeline'))
      path.push(at);
    for (const next of path.reverse())
      runToCompletion(replayCommand(this.session, from.state, next, { budget: Number.POSITIVE_INFINITY }));
    this.cursor = { entry, state: from.state };
    return from.state;
  }
}
