import { checkOperations, findModel } from '../../checkers/index.ts';
import { formatCount, joinWithAnd } from '../../core/text.ts';
import { assertDefined } from '../../core/unreachable.ts';
import type { Statement } from '../../lang/statement.ts';
import { type Line, type StyledSpan, styled } from '../../view/block.ts';
import { checkTrackedWrites, type TrackedWrite } from '../../view/tracked-writes.ts';
import type { ClusterOverview, WriteOverview } from '../../view/view-model.ts';
import type { ClusterSnapshot } from '../playback/record-run.ts';

// The header's line of verdicts, such as `so far: not linearizable, but sequential`. It reads two records of a
// `ClusterSnapshot`: `operations`, the history that the checkers take, and `rows`, the results of the commands.

/**
 * Consistency models, strongest first. Each is shown only after one of its terms has been
 * introduced.
 */
const MODELS = [
  { terms: ['linearizable', 'linearizability'], model: 'linearizable' },
  { terms: ['sequential', 'sequential consistency'], model: 'sequential' },
  { terms: ['causal', 'causal consistency'], model: 'causal' },
  { terms: ['session', 'read-your-writes'], model: 'read-your-writes' },
] as const;
const NO_LOST_WRITE = 'no-lost-write';
export const AVAILABILITY_TERMS: readonly string[] = ['available', 'availability'];

/**
 * Keeps rendering fast. Models that are undecided within this limit are omitted; `check` searches
 * further.
 */
const CHECKER_STEP_LIMIT = 20_000;
/** With these limits, the line fits a terminal of 80 columns. */
const MAX_VERDICTS = 2;
const MAX_NAMES_LENGTH = 16;

const knowsAny = (knownTerms: ReadonlySet<string>, terms: readonly string[]): boolean =>
  terms.some((term) => knownTerms.has(term));

/** What the verdict line is about. */
export interface VerdictTopic {
  /** The names of the models under discussion. By default it is linearizability. */
  readonly models: readonly string[];
  readonly showsAvailability: boolean;
  readonly trackedWrites: readonly TrackedWrite[];
}

/** The model in `check MODEL` or `expect check MODEL`, as a list of one name. Empty for any other statement. */
export function checkedModelOf({ verb, words }: Statement): readonly string[] {
  const texts = words.map(({ text }) => text);
  const [command, modelName = ''] = verb === 'expect' ? texts : [verb, ...texts];
  const model = command === 'check' ? findModel(modelName) : undefined;
  return model === undefined ? [] : [model.name];
}

/** Judges the history by the properties under discussion, using only terms that the reader knows. */
export function renderVerdictLine(
  snapshot: ClusterSnapshot,
  knownTerms: ReadonlySet<string>,
  topic: VerdictTopic,
): Line {
  const showsAvailability = topic.showsAvailability && knowsAny(knownTerms, AVAILABILITY_TERMS);
  const all = [
    ...describeConsistency(snapshot, knownTerms, topic.models),
    ...(showsAvailability ? describeAvailability(snapshot) : []),
  ];

  // After a lost write, any property that still holds would sound reassuring.
  const tracked = checkTrackedWrites(snapshot.overview, snapshot.rows, topic.trackedWrites);
  const hasLoss = tracked.some(({ isBroken }) => isBroken) || isWriteMissing(snapshot.overview);
  const verdicts = all.filter(({ style }) => !hasLoss || style === 'lost' || style === 'stale').slice(0, MAX_VERDICTS);

  // Showing both consistency and availability as satisfied after a partition would seem to
  // contradict the CAP theorem, although the verdicts describe only this run.
  const wasPartitioned = snapshot.faults.some(({ verb }) => verb === 'partition' || verb === 'cut');
  const hasStaleRead = snapshot.rows.some(({ stale }) => stale === true);
  const bothHold = verdicts.length > 1 && verdicts.every(({ style }) => style === 'ok');
  if (wasPartitioned && bothHold && !hasStaleRead)
    return [{ text: 'so far: no stale read or failed request', style: 'dim' }];

  return verdicts.flatMap((verdict, i) => [i === 0 ? styled('so far: ', 'dim') : ', ', verdict]);
}

const hasRead = ({ operations }: ClusterSnapshot): boolean =>
  operations.some(({ effect, status }) => effect === 'read' && status === 'ok');

function describeConsistency(
  snapshot: ClusterSnapshot,
  knownTerms: ReadonlySet<string>,
  models: VerdictTopic['models'],
): readonly StyledSpan[] {
  if (!hasRead(snapshot)) return [];
  if (models.includes(NO_LOST_WRITE)) return describeDurability(snapshot.overview);
  // Until linearizability has been introduced, the line speaks of stale reads.
  if (!knowsAny(knownTerms, MODELS[0].terms)) return describeStaleReads(snapshot);
  return checkModels(snapshot, knownTerms, models.length === 0 ? ['linearizable'] : models);
}

function describeAvailability(snapshot: ClusterSnapshot): readonly StyledSpan[] {
  const unavailable = findUnavailableNodes(snapshot);
  if (unavailable.length > 0) {
    const listed = joinWithAnd(unavailable);
    const names = listed.length > MAX_NAMES_LENGTH ? formatCount(unavailable.length, 'node') : listed;
    return [styled(`${names} ${unavailable.length === 1 ? 'was' : 'were'} unavailable`, 'lost')];
  }

  // Pending operations and client-side timeouts neither prove nor disprove availability.
  // `compared` marks a compare-and-set that found another value, which is an answer.
  const wereAllAnswered = snapshot.operations.every(({ status, compared }) => status === 'ok' || compared === true);
  return hasRead(snapshot) && wereAllAnswered ? [styled('available', 'ok')] : [];
}

/** True if a write is lost, or only nodes that are not running have it. */
function isWriteMissing({ nodes, writes = [] }: ClusterOverview): boolean {
  const stopped = nodes.filter(({ condition }) => condition !== 'up').map(({ name }) => name);
  const isStranded = ({ holders }: WriteOverview): boolean =>
    holders.length > 0 && holders.every((name) => stopped.includes(name));
  const hasLostMark = nodes.some(({ lostValues = [] }) => lostValues.length > 0);
  return hasLostMark || writes.some((write) => write.isLost || isStranded(write));
}

/** Never says that nothing was lost: only recent writes are followed, and a failover may already have left one behind. */
const describeDurability = ({ writes = [] }: ClusterOverview): readonly StyledSpan[] =>
  writes.some(({ isLost }) => isLost) ? [styled('an acknowledged write was lost', 'lost')] : [];

const check = (model: string, operations: ClusterSnapshot['operations']): boolean | 'undecided' =>
  // The book defines these models only for registers. For a set or counter, a pass would
  // wrongly suggest a correct value.
  operations.some(({ siblings, effect }) => siblings === true || !['read', 'write', 'cas'].includes(effect))
    ? 'undecided'
    : checkOperations(assertDefined(findModel(model), 'the model exists'), operations, { steps: CHECKER_STEP_LIMIT })
        .valid;

function describeStaleReads({ rows }: ClusterSnapshot): readonly StyledSpan[] {
  const client = rows.findLast(({ stale }) => stale === true)?.client;
  // An exercise's test acts as the default client too.
  if (client !== undefined) return [styled(client === 'you' ? 'a stale read' : `a stale read by ${client}`, 'stale')];
  // Reads of counters, collections and siblings are not checked for staleness.
  const hasUnchecked = rows.some(
    ({ kind, outcome, stale }) => kind === 'read' && outcome === 'ok' && stale === undefined,
  );
  return hasUnchecked ? [] : [styled('no stale reads', 'dim')];
}

/** Stops at the strongest model that holds, because it implies the weaker ones. */
function checkModels(
  { operations }: ClusterSnapshot,
  knownTerms: ReadonlySet<string>,
  named: readonly string[],
): readonly StyledSpan[] {
  const verdicts: StyledSpan[] = [];
  for (const { model } of MODELS.filter(({ terms, model }) => named.includes(model) && knowsAny(knownTerms, terms))) {
    const valid = check(model, operations);
    if (valid === 'undecided') break;
    verdicts.push(
      valid ? styled(verdicts.length === 0 ? model : `but ${model}`, 'ok') : styled(`not ${model}`, 'lost'),
    );
    if (valid) break;
  }
  return verdicts;
}

/**
 * CAP availability: returns the nodes that received a request and failed it. A failed
 * compare-and-set is a valid response, as is any rejection outside an outage (bad data, a read-only
 * node or a paused client).
 */
function findUnavailableNodes({ rows, faults }: ClusterSnapshot): readonly string[] {
  const outages = faults.filter(({ verb }) => verb !== 'pause');
  const isDuringOutage = (atUs: number): boolean => outages.some(({ fromUs, toUs }) => fromUs <= atUs && atUs < toUs);
  // `served` marks an error that came from the node, and `compared` a failed compare-and-set.
  const failed = rows.filter(
    ({ served, compared, outcome, atUs }) =>
      served === true && compared !== true && (outcome === 'unknown' || isDuringOutage(atUs)),
  );
  return [...new Set(failed.flatMap(({ node }) => node ?? []))].sort();
}
