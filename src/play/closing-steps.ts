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

// The steps after the last event: what is unfinished, and the conclusion.

/** Adds what is left to say. The last step has the cluster as the replay left it, or as it is now if the caption says so. */
export function addClosingSteps(
  replay: Replay,
  steps: readonly DraftStep[],
  cluster: ClusterOverview,
): readonly DraftStep[] {
  const { context, recorder, conclusion, sequel } = replay;
  const last = steps.at(-1);
  const { roles, data } = describeChanges(recorder.moments.at(-1)?.cluster ?? recorder.before, cluster);
  const changes = packCaptions([...roles, ...data], context).slice(0, MAX_CAPTIONS_PER_MOMENT);
  const ending = describeEnding(replay, cluster, cluster.nowUs - (last?.atUs ?? recorder.before.nowUs));
  const told = steps.flatMap(({ sentences }) => sentences);
  const news = conclusion.filter((sentence) => !repeatsSteps(sentence, told, conclusion.length === 1));
  const captions = packCaptions(
    [...changes.flat(), ...ending, ...describeSurplusPods(recorder.before, cluster), ...news],
    context,
  );
  if (captions.length === 0) return last === undefined ? [] : steps.with(-1, { ...last, cluster });
  const firstLater = captions.findIndex(
    (sentences) => sequel !== undefined && sentences.some((sentence) => tellsOf(sequel, sentence)),
  );
  const closing = captions.map((sentences, i): DraftStep => {
    const picture =
      sequel !== undefined && firstLater >= 0 && i >= firstLater
        ? { cluster: sequel.cluster, replayed: cluster }
        : { cluster };
    return { atUs: picture.cluster.nowUs, sentences, messages: [], isConclusion: true, ...picture };
  });
  return [...steps, ...closing];
}

/** True if the sentence cites a command that was not replayed, or makes a claim about the present. */
const tellsOf = ({ n, cluster }: NonNullable<Replay['sequel']>, sentence: Clause): boolean =>
  commandsCitedBy(sentence).some((command) => command >= n) ||
  withNestedClauses(sentence).some(({ claims = [] }) =>
    claims.some((claim) => 'atUs' in claim && claim.atUs >= cluster.nowUs),
  );

/** True if a sentence of the conclusion adds nothing to those that the steps have told. */
function repeatsSteps(sentence: Clause, told: readonly Sentence[], isAlone: boolean): boolean {
  if (sentence.rule !== undefined) return told.some(({ rule }) => rule === sentence.rule);
  const stepsCiting = (command: number): readonly Sentence[] =>
    told.filter((step) => commandsCitedBy(step).includes(command));
  const citesNewCommand = commandsCitedBy(sentence).some((command) => stepsCiting(command).length === 0);
  if (citesNewCommand) return false;

  const parts = withNestedClauses(sentence);
  const nodes = parts.flatMap(nodesIn);
  const claims = parts.flatMap((part) => part.claims ?? []).filter(({ kind }) => kind !== 'time');
  const isOnlyDurationOrCause = nodes.length === 0 && claims.length === 0;
  if (nodes.length === 0) return isOnlyDurationOrCause && isAlone;

  const obstacles = claims.filter((claim) => claim.kind === 'obstacle');
  const isOnlyAboutObstacles = obstacles.length === claims.length;
  const knownToBeHeldUp = obstacles.flatMap(({ command }) => stepsCiting(command).flatMap(nodesIn));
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
