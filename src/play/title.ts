import { expandNodeReferences } from '../core/references.ts';
import { escapeForTerminal } from '../core/text.ts';
import type { Milestone } from '../sim/process.ts';
import type { ClusterOverview } from '../view/view-model.ts';
import { clause, formatClauseAsText, type Naming } from '../why/index.ts';
import { clipWords } from './client-captions.ts';
import { type Moment, RANKS } from './moment.ts';
import { describeChanges } from './picture-changes.ts';
import { condense, type Sentence } from './sentence.ts';

const MAX_TITLE_LENGTH = 80;
/** An eviction or failover is the point of the election that comes with it. */
const MILESTONE_ORDER: readonly Milestone['kind'][] = ['eviction', 'failover', 'election'];

/** What happened while time passed. */
export interface Events {
  readonly milestones: readonly Milestone[];
  readonly moments: readonly Moment[];
  readonly before: ClusterOverview;
  readonly after: ClusterOverview;
}

/** Names the main event: a milestone, else a change of data, else the end of an operation, else the weightiest step. */
export function findTitle({ milestones, moments, before, after }: Events, naming: Naming): string | undefined {
  const [milestone] = MILESTONE_ORDER.flatMap((wanted) => milestones.findLast(({ kind }) => kind === wanted) ?? []);
  if (milestone !== undefined) return expandNodeReferences(milestone.text, naming.names);
  const results = moments.flatMap(({ result }) => (result === undefined ? [] : [clause('{result:quote} ended', { result })]));
  const told = moments.filter(({ sentences }) => sentences.length > 0);
  const weightiest = told.findLast(({ rank }) => rank === RANKS.essential) ?? told.toSorted((a, b) => b.rank - a.rank)[0];
  const main: Sentence | undefined = condense(describeChanges(before, after).data)[0] ?? results[0] ?? weightiest?.sentences[0];
  return main && clipWords(escapeForTerminal(formatClauseAsText(main, naming)), MAX_TITLE_LENGTH);
}
