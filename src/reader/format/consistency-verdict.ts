import { checkOperations, findModel } from '../../checkers/index.ts';
import { joinWithAnd } from '../../core/text.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { type Line, type StyledSpan, styled } from '../../view/block.ts';
import type { ClusterSnapshot } from '../playback/record-run.ts';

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

/**
 * Keeps rendering fast. Models that are undecided within this limit are omitted; `check` searches
 * further.
 */
const CHECKER_STEP_LIMIT = 20_000;
const MAX_NAMED_NODES = 3;

const knowsAny = (knownTerms: ReadonlySet<string>, terms: readonly string[]): boolean => terms.some((term) => knownTerms.has(term));

/**
 * Summarises the history's consistency and availability, using only terms that the reader knows.
 */
export function renderVerdictLine(snapshot: ClusterSnapshot, knownTerms: ReadonlySet<string>): Line {
  const hasRead = snapshot.operations.some(({ effect, status }) => effect === 'read' && status === 'ok');
  const consistency = !hasRead
    ? []
    : knowsAny(knownTerms, MODELS[0].terms)
      ? checkModels(snapshot, knownTerms)
      : describeStaleReads(snapshot);
  const unavailable = findUnavailableNodes(snapshot);
  const names = unavailable.length > MAX_NAMED_NODES ? `${unavailable.length} nodes` : joinWithAnd(unavailable);
  const available =
    unavailable.length === 0
      ? styled('available', 'ok')
      : styled(`${names} ${unavailable.length === 1 ? 'was' : 'were'} unavailable`, 'lost');
  // Pending operations and client-side timeouts neither prove nor disprove availability.
  const isAvailabilityKnown =
    unavailable.length > 0 || (hasRead && snapshot.operations.every(({ status, compared }) => status === 'ok' || compared === true));
  const verdicts = [...consistency, ...(isAvailabilityKnown && knowsAny(knownTerms, ['available', 'availability']) ? [available] : [])];
  // Showing both consistency and availability as satisfied after a partition would seem to
  // contradict the CAP theorem, although the verdicts describe only this run.
  const partitioned = snapshot.faults.some(({ verb }) => verb === 'partition' || verb === 'cut');
  if (partitioned && verdicts.length > 1 && verdicts.every(({ style }) => style === 'ok'))
    return [{ text: 'so far: no stale read or failed request', style: 'dim' }];
  return verdicts.flatMap((verdict, i) => [i === 0 ? styled('so far: ', 'dim') : ', ', verdict]);
}

function describeStaleReads({ rows }: ClusterSnapshot): readonly StyledSpan[] {
  const client = rows.findLast(({ stale }) => stale === true)?.client;
  if (client === undefined) return [styled('no stale reads', 'dim')];
  return [styled(`a stale read by ${client}`, 'stale')];
}

/** Stops at the strongest model that holds, because it implies the weaker ones. */
function checkModels({ operations }: ClusterSnapshot, knownTerms: ReadonlySet<string>): readonly StyledSpan[] {
  // The book defines these models only for registers. For a set or counter, a pass would
  // wrongly suggest a correct value.
  if (operations.some(({ siblings, effect }) => siblings === true || !['read', 'write', 'cas'].includes(effect))) return [];
  const verdicts: StyledSpan[] = [];
  for (const { model } of MODELS.filter(({ terms }) => knowsAny(knownTerms, terms))) {
    const { valid } = checkOperations(assertDefined(findModel(model), 'MODELS lists only known models'), operations, {
      steps: CHECKER_STEP_LIMIT,
    });
    if (valid === 'undecided') break;
    verdicts.push(valid ? styled(verdicts.length === 0 ? model : `but ${model}`, 'ok') : styled(`not ${model}`, 'lost'));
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
  const failed = rows.filter(
    ({ served, compared, outcome, atUs }) => served === true && compared !== true && (outcome === 'unknown' || isDuringOutage(atUs)),
  );
  return [...new Set(failed.flatMap(({ node }) => node ?? []))].sort();
}
