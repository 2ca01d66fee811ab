import type { OpId } from '../core/ids.ts';
import type { TimelineEntry } from '../session/command.ts';
import type { SessionState } from '../session/state.ts';
import type { Milestone } from '../sim/process.ts';
import type { ClusterOverview, PlayStep } from '../view/view-model.ts';
import type { Clause, Naming, TraceContext } from '../why/index.ts';
import type { Recorder } from './recorder.ts';
import type { Sentence } from './sentence.ts';

/** A finished replay of one command. */
export interface Replay {
  readonly entry: TimelineEntry;
  readonly context: TraceContext & Naming;
  readonly recorder: Recorder;
  readonly state: SessionState;
  readonly texts: ReadonlyMap<number, string>;
  /** An operation's command without its client. */
  readonly operationText: (op: OpId) => string;
  readonly isAdministrative: boolean;
  /** Set if the command only let time pass, and so needs a title. */
  readonly milestones?: readonly Milestone[] | undefined;
  /** The replay ends with these sentences. */
  readonly conclusion: readonly Clause[];
  /** Set if the conclusion also draws on commands that were not replayed: the first of them, and the present cluster. */
  readonly sequel?: { readonly n: number; readonly cluster: ClusterOverview } | undefined;
}

/** A step whose caption is not text yet. */
export interface DraftStep extends Omit<PlayStep, 'caption'> {
  readonly sentences: readonly Sentence[];
}

/** The sentences of a moment that do not fit in this many captions are left out. */
export const MAX_CAPTIONS_PER_MOMENT = 2;
