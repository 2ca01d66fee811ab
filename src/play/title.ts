import { NO_OP } from '../core/ids.ts';
import { expandNodeReferences } from '../core/references.ts';
import { escapeForTerminal } from '../core/text.ts';
import type { ExplanationRule } from '../sim/explanation-rules.ts';
import type { Milestone } from '../sim/process.ts';
import type { ClusterOverview, Play } from '../view/view-model.ts';
import { clause, formatClauseAsText, type Naming, placeholdersOf } from '../why/index.ts';
import { clipWords } from './client-captions.ts';
import type { Moment } from './moment.ts';
import { describeChanges } from './picture-changes.ts';
import { condense, type Sentence } from './sentence.ts';

const MAX_TITLE_LENGTH = 80;
/** A long title gives way to one of the next few that is short. */
const MAX_CANDIDATES = 4;
/** An eviction or failover is the point of the election that comes with it. */
const MILESTONE_ORDER: readonly Milestone['kind'][] = ['eviction', 'failover', 'election'];

/** What happened while time passed. */
export interface Events {
  readonly milestones: readonly Milestone[];
  readonly moments: readonly Moment[];
  readonly before: ClusterOverview;
  readonly after: ClusterOverview;
  readonly isConcluded: boolean;
}

/** Names the main event: a milestone, else discarded or changed data, the end of an operation, or a decision. */
export function findTitle(
  { milestones, moments, before, after, isConcluded }: Events,
  naming: Naming,
): Pick<Play, 'title' | 'topic'> {
  const [milestone] = MILESTONE_ORDER.flatMap((wanted) => milestones.findLast(({ kind }) => kind === wanted) ?? []);
  if (milestone !== undefined)
    return { title: expandNodeReferences(milestone.text, naming.names), topic: milestone.kind };
  const changed = moments.filter(({ changes }) => changes > 0);
  const background = moments.filter(({ ops, isFault }) => ops.length === 0 && !isFault);
  const eventsByTopic = {
    'conflicting histories': findDecisions(changed, 'dropped').flatMap(nameDiscardedWrite),
    'changes on the nodes': condense(describeChanges(before, after).data),
    'a pending operation': moments.flatMap(({ result }) =>
      result === undefined ? [] : [clause('{result:quote} ended', { result })],
    ),
    leadership: (['elected', 'stepped-down'] as const).flatMap((effect) => findDecisions(moments, effect)),
    'failure detection': findDecisions(moments, 'detected'),
    'background work': background.toSorted((a, b) => b.rank - a.rank).flatMap(({ sentences }) => sentences),
  };
  const candidates = Object.entries(eventsByTopic)
    .flatMap(([topic, events]) => events.map((event) => ({ topic, event })))
    .slice(0, MAX_CANDIDATES)
    .map(({ topic, event }) => ({ topic, title: escapeForTerminal(formatClauseAsText(event, naming)) }));
  const best = candidates.find(({ title }) => title.length <= MAX_TITLE_LENGTH) ?? candidates[0];
  // The steps and the conclusion both tell of these changes already.
  if (best?.topic === 'changes on the nodes' && isConcluded) return { topic: best.topic };
  return best === undefined ? {} : { ...best, title: clipWords(best.title, MAX_TITLE_LENGTH) };
}

/** A title has no context, so "the write" will not do for a sentence that names nothing but nodes. */
function nameDiscardedWrite(sentence: Sentence): readonly Sentence[] {
  if (placeholdersOf(sentence.template).some(({ kind }) => kind !== 'node' && kind !== 'each')) return [sentence];
  const { op = NO_OP, facts } = sentence;
  const { node } = facts;
  return op === NO_OP || node === undefined ? [] : [clause('{node:each} discarded {op:quote}', { node, op })];
}

/** Prefers a rule's summary, which is shorter, unless it has no plural for the nodes of a merged caption. */
function findDecisions(moments: readonly Moment[], effect: ExplanationRule['effect']): readonly Sentence[] {
  return moments.flatMap(({ sentences }) =>
    sentences.flatMap((sentence) => {
      const { rule, facts } = sentence;
      if (rule?.effect !== effect) return [];
      const lacksPlural = placeholdersOf(rule.summary ?? '').some(
        ({ name, kind }) => kind === 'node' && Array.isArray(facts[name]),
      );
      return [rule.summary === undefined || lacksPlural ? sentence : { ...sentence, template: rule.summary }];
    }),
  );
}
