import type { ClusterNode, ClusterState, ResultRow } from '../../../src/library/index.ts';

export type Symptom = 'odd read' | 'lost write' | 'unknown' | 'pending' | 'refused' | 'slow' | 'recovery';

/** A command's result, and the cluster after it. */
export interface Step {
  readonly result: ResultRow;
  readonly state: ClusterState;
}

/** A result about which a learner would ask `why`. */
export interface Surprise {
  readonly symptom: Symptom;
  readonly stepIndex: number;
}

const WRITE_VERBS = ['set', 'cas', 'delete', 'append'];
const SLOW_MS = 1000;

export function findSurprises(steps: readonly Step[]): readonly Surprise[] {
  return steps.flatMap((_, stepIndex) => {
    const symptoms = [
      immediateSymptom(steps, stepIndex),
      isLostWrite(steps, stepIndex) ? ('lost write' as const) : undefined,
    ];
    return symptoms.flatMap((symptom) => (symptom === undefined ? [] : [{ symptom, stepIndex }]));
  });
}

function immediateSymptom(steps: readonly Step[], index: number): Symptom | undefined {
  const { result, state } = steps[index] as Step;
  const earlier = steps.slice(0, index).map((step) => step.result);
  if (result.pending === true) return 'pending';
  if (result.kind === 'wait') {
    const isHealed = earlier.some(({ kind }) => kind === 'heal');
    return isHealed && dataOf(state) !== dataOf((steps[index - 1] as Step).state) ? 'recovery' : undefined;
  }
  if (result.client === undefined || index === 0) return undefined;
  if (result.outcome === 'unknown') return 'unknown';
  // Instant refusals, such as that of a crashed node, are too easy to explain to be counted.
  if (result.outcome === 'fail')
    return result.took >= 1 || result.txn !== undefined || result.compared === true ? 'refused' : undefined;
  if (result.kind === 'read' && isOddRead(result, earlier)) return 'odd read';
  return result.took >= SLOW_MS ? 'slow' : undefined;
}

const dataOf = ({ nodes }: ClusterState): string =>
  JSON.stringify(nodes.map(({ values }) => values.map(({ value }) => value)));

/** True if the read is stale, returns siblings, or returns a write that was not acknowledged. */
function isOddRead({ stale, value }: ResultRow, earlier: readonly ResultRow[]): boolean {
  if (stale === true) return true;
  const updates = earlier.filter(({ kind }) => kind === 'add' || kind === 'append');
  if (updates.length === 0)
    return Array.isArray(value) || earlier.some((other) => other.outcome === 'unknown' && other.value === value);
  // The library marks only registers as stale. An update's row may not tell whether it took effect.
  if (updates.some(({ txn, pending }) => txn !== undefined || pending === true)) return false;
  return (
    (Array.isArray(value) ? value.flat().length : Number(value)) !==
    updates.filter(({ outcome }) => outcome === 'ok').length
  );
}

const holds = ({ values, unapplied = [] }: ClusterNode, written: unknown): boolean =>
  [...values, ...unapplied].some(({ value }) => [value].flat(2).some((held) => held === written));

/** True if an acknowledged write is gone at the end, and no later write can have replaced it. */
function isLostWrite(steps: readonly Step[], index: number): boolean {
  const { result } = steps[index] as Step;
  if (
    result.outcome !== 'ok' ||
    result.txn !== undefined ||
    result.kind === 'delete' ||
    !WRITE_VERBS.includes(result.kind)
  )
    return false;
  const { nodes } = (steps.at(-1) as Step).state;
  const running = nodes.filter(({ condition, auxiliary }) => condition === 'up' && auxiliary !== true);
  // A stopped node can bring the write back, unless the cluster has a leader without it.
  const survivors = running.some(({ leader }) => leader) ? running : nodes;
  const survives = (value: unknown): boolean => survivors.some((node) => holds(node, value));
  const mayHaveReplaced = ({ result: later }: Step): boolean =>
    WRITE_VERBS.includes(later.kind) &&
    later.outcome !== 'fail' &&
    (later.kind === 'delete' || later.pending === true || survives(later.value));
  const isReplaced = result.kind !== 'append' && steps.slice(index + 1).some(mayHaveReplaced);
  // A stopped node may not show its data.
  const isKnown = survivors.every(
    ({ condition, values }) => condition === 'up' || condition === 'wiped' || values.length > 0,
  );
  return isKnown && !survives(result.value) && !isReplaced;
}
