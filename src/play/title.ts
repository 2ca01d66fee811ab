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

// The replay of a wait gets a title, which names its main event, and a topic, which is the kind of that event. The main
// event is preferably a milestone: one that the wait itself reports, such as "c was elected leader for term 3".
// Otherwise it is taken from the sentences of the moments.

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

/** A sentence that could be the title. */
interface Candidate {
  readonly topic: string;
  readonly event: Sentence;
}

export function findTitle(events: Events, naming: Naming): Pick<Play, 'title' | 'topic'> {
  for (const topic of MILESTONE_ORDER) {
    const milestone = events.milestones.findLast(({ kind }) => kind === topic);
    if (milestone !== undefined) return { title: expandNodeReferences(milestone.text, naming.names), topic };
  }

  const candidates = listCandidates(events)
    .slice(0, MAX_CANDIDATES)
    .map(({ topic, event }) => ({ topic, title: escapeForTerminal(formatClauseAsText(event, naming)) }));
  const best = candidates.find(({ title }) => title.length <= MAX_TITLE_LENGTH) ?? candidates[0];
  if (best === undefined) return {};

  // The steps and the conclusion both tell of these changes already.
  if (best.topic === 'changes on the nodes' && events.isConcluded) return { topic: best.topic };
  return { ...best, title: clipWords(best.title, MAX_TITLE_LENGTH) };
}

/** The candidates, most important topic first. */
function listCandidates({ moments, before, after }: Events): readonly Candidate[] {
  const changed = moments.filter(({ changes }) => changes > 0);
  const background = moments.filter(({ ops, isFault }) => ops.length === 0 && !isFault);
  const endings = moments.flatMap(({ result }) =>
    result === undefined ? [] : [clause('{result:quote} ended', { result })],
  );
  const backgroundWork = background.toSorted((a, b) => b.rank - a.rank).flatMap(({ sentences }) => sentences);

  const about = (topic: string, sentences: readonly Sentence[]): readonly Candidate[] =>
    sentences.map((event) => ({ topic, event }));
  return [
    ...findDecisions(changed, 'dropped').flatMap((drop) =>
      about(drop.rule?.playTopic ?? 'conflicting histories', nameDiscardedWrite(drop)),
    ),
    ...about('changes on the nodes', condense(describeChanges(before, after).data)),
    ...about('a pending operation', endings),
    ...about('leadership', [...findDecisions(moments, 'elected'), ...findDecisions(moments, 'stepped-down')]),
    ...about('failure detection', findDecisions(moments, 'detected')),
    ...about('background work', backgroundWork),
  ];
}

/**
 * A title has no context, so it cannot just say "the write". A sentence that names nothing but nodes is therefore
 * replaced by one that quotes the command, as in "a discarded `set x 1`", or dropped if that is unknown.
 */
function nameDiscardedWrite(sentence: Sentence): readonly Sentence[] {
  const namesOnlyNodes = placeholdersOf(sentence.template).every(({ kind }) => kind === 'node' || kind === 'each');
  if (!namesOnlyNodes) return [sentence];
  const { op = NO_OP, facts } = sentence;
  const { node } = facts;
  return op === NO_OP || node === undefined ? [] : [clause('{node:each} discarded {op:quote}', { node, op })];
}

function findDecisions(moments: readonly Moment[], effect: ExplanationRule['effect']): readonly Sentence[] {
  const sentences = moments.flatMap((moment) => moment.sentences);
  return sentences.filter(({ rule }) => rule?.effect === effect).map(preferSummary);
}

/** Uses the rule's summary, which is shorter, unless that has room for one node where a merged caption has several. */
function preferSummary(sentence: Sentence): Sentence {
  const { rule, facts } = sentence;
  if (rule?.summary === undefined) return sentence;
  const lacksPlural = placeholdersOf(rule.summary).some(
    ({ name, kind }) => kind === 'node' && Array.isArray(facts[name]),
  );
  return lacksPlural ? sentence : { ...sentence, template: rule.summary };
}
