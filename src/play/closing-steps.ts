import { formatCount } from '../core/text.ts';
import type { ClusterOverview } from '../view/view-model.ts';
import type { Clause } from '../why/index.ts';
import { clause, commandsCitedBy, nodesIn, withNestedClauses } from '../why/index.ts';
import { clipWords } from './client-captions.ts';
import { describeChanges, describeSurplusPods } from './picture-changes.ts';
import type { DraftStep, Replay } from './replay.ts';
import { MAX_CAPTIONS_PER_MOMENT } from './replay.ts';
import type { Sentence } from './sentence.ts';
import { packCaptions } from './sentence.ts';

// Adds the steps after the last event. They tell, in this order, of changes that no moment recorded, of what is
// unfinished, of surplus pods, and the conclusion. After `use etcd; partition c; set x 1`, there is one: "Despite
// `partition c`, a and b still formed a majority. c does not have the write: …".
//
// The conclusion is how `why` sums up the result. Its sentences have claims, which state their content as data: a
// `time` claim gives a duration, for example. A sentence with a `rule` words a decision that a node recorded.
//
// The conclusion may draw on the sequel: later commands that were not replayed, such as a crash that lost the played
// write. From the first caption that does so, the steps show the present cluster.

type Sequel = NonNullable<Replay['sequel']>;

/** `cluster` is the picture at the end of the replay. If there is nothing to add, the last of `steps` gets it. */
export function addClosingSteps(
  replay: Replay,
  steps: readonly DraftStep[],
  cluster: ClusterOverview,
): readonly DraftStep[] {
  const { context, sequel } = replay;
  const captions = packCaptions(listClosingSentences(replay, steps, cluster), context);
  if (captions.length === 0) {
    const last = steps.at(-1);
    return last === undefined ? [] : steps.with(-1, { ...last, cluster });
  }

  const closing: DraftStep[] = [];
  // Once `cluster` is the present one, `replayed` keeps the picture at the end of the replay.
  let picture: Pick<DraftStep, 'cluster' | 'replayed'> = { cluster };
  for (const sentences of captions) {
    if (sequel !== undefined && sentences.some((sentence) => drawsOnSequel(sentence, sequel)))
      picture = { cluster: sequel.cluster, replayed: cluster };
    closing.push({ atUs: picture.cluster.nowUs, sentences, messages: [], isConclusion: true, ...picture });
  }
  return [...steps, ...closing];
}

function listClosingSentences(
  replay: Replay,
  steps: readonly DraftStep[],
  cluster: ClusterOverview,
): readonly Sentence[] {
  const { context, recorder, conclusion } = replay;
  const lastRecorded = recorder.moments.at(-1)?.cluster ?? recorder.before;
  const { roles, data } = describeChanges(lastRecorded, cluster);
  const unrecordedChanges = packCaptions([...roles, ...data], context).slice(0, MAX_CAPTIONS_PER_MOMENT);

  const lastStepUs = steps.at(-1)?.atUs ?? recorder.before.nowUs;
  const ending = describeEnding(replay, cluster, cluster.nowUs - lastStepUs);

  const told = steps.flatMap(({ sentences }) => sentences);
  const newConclusions = conclusion.filter((sentence) => !repeatsSteps(sentence, told, conclusion.length === 1));
  return [...unrecordedChanges.flat(), ...ending, ...describeSurplusPods(recorder.before, cluster), ...newConclusions];
}

/** True if the sentence cites a command that was not replayed, or makes a claim about the present. */
function drawsOnSequel(sentence: Clause, { n: firstUnplayed, cluster: present }: Sequel): boolean {
  if (commandsCitedBy(sentence).some((command) => command >= firstUnplayed)) return true;
  const claims = withNestedClauses(sentence).flatMap((part) => part.claims ?? []);
  return claims.some((claim) => 'atUs' in claim && claim.atUs >= present.nowUs);
}

/** True if a sentence of the conclusion adds nothing to those that the steps have `told`. */
function repeatsSteps(sentence: Clause, told: readonly Sentence[], isWholeConclusion: boolean): boolean {
  if (sentence.rule !== undefined) return told.some(({ rule }) => rule === sentence.rule);

  const toldAbout = (command: number): readonly Sentence[] =>
    told.filter((earlier) => commandsCitedBy(earlier).includes(command));
  const citesNewCommand = commandsCitedBy(sentence).some((command) => toldAbout(command).length === 0);
  if (citesNewCommand) return false;

  // Without nodes or other claims, it gives only a duration or a known cause. That is kept as part of a longer
  // conclusion, but is not worth a step alone.
  const parts = withNestedClauses(sentence);
  const nodes = parts.flatMap(nodesIn);
  const claims = parts.flatMap((part) => part.claims ?? []).filter(({ kind }) => kind !== 'time');
  if (nodes.length === 0) return claims.length === 0 && isWholeConclusion;

  // An obstacle is a fault that held up a node. A caption that names both has already said so.
  const obstacles = claims.filter((claim) => claim.kind === 'obstacle');
  const isOnlyAboutObstacles = obstacles.length === claims.length;
  const knownToBeHeldUp = obstacles.flatMap(({ command }) => toldAbout(command).flatMap(nodesIn));
  return isOnlyAboutObstacles && nodes.every((node) => knownToBeHeldUp.includes(node));
}

/** What was left unfinished or untold when the replay ended. */
function describeEnding(replay: Replay, cluster: ClusterOverview, remainingUs: number): readonly Clause[] {
  const { entry, recorder, state } = replay;
  if (recorder.omitted > 0) {
    const facts = { events: formatCount(recorder.omitted, 'more event'), remainingUs };
    return [
      clause(
        '{events} followed in the remaining {remainingUs:time}, too many to show. Play a shorter wait to see them',
        facts,
      ),
    ];
  }

  const open = state.open.get(entry.n);
  if (open === undefined) return [];
  const hasWaited = cluster.nowUs > open.sinceUs;
  const template = hasWaited
    ? '{client:node} kept waiting for a result'
    : '{client:node} started {command:code}, but no time has passed yet';
  return [
    clause(template, {
      client: state.client(open.client).machineId,
      command: clipWords(replay.operationText(entry.n)),
    }),
  ];
}
