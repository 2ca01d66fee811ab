import type { Remedy } from './remedy-candidates.ts';

export const MAX_REMEDIES = 3;

export const usesReplacedLeader = ({ writeRisk }: Remedy): boolean => writeRisk?.isOnReplacedLeader === true;
export const isSafe = ({ losesWrites, writeRisk }: Remedy): boolean => losesWrites !== true && writeRisk === undefined;

/** Safe remedies come first, then those that put a write at risk, and then those that lose one. */
export function sortBySafety(remedies: readonly Remedy[]): readonly Remedy[] {
  const dangerOf = (remedy: Remedy): number => (remedy.losesWrites === true ? 2 : Number(!isSafe(remedy)));
  const warningsOf = ({ hasRiskyStep = false }: Remedy): number => Number(hasRiskyStep);
  return remedies.toSorted((a, b) => dangerOf(a) - dangerOf(b) || warningsOf(a) - warningsOf(b));
}

/** Keeps the safest remedy for each change. */
export function rankRemedies(verified: readonly Remedy[], lastResort: Remedy | undefined): readonly Remedy[] {
  const distinct = sortBySafety(verified).filter(
    ({ change }, i, all) => change === undefined || all.findIndex((other) => other.change === change) === i,
  );
  if (lastResort === undefined) return distinct.slice(0, MAX_REMEDIES);
  return sortBySafety([...distinct.slice(0, MAX_REMEDIES - 1), lastResort]);
}

/** True if a remedy restores the operation itself, and neither loses nor endangers a write. */
export function isSafeRecovery(remedy: Remedy): boolean {
  return (
    (remedy.isRedirection === true || ['retry', 'repair', 'wait', 'failover', 'recovery'].includes(remedy.kind)) &&
    isSafe(remedy)
  );
}

/** True for an alternative that has a price, such as a weaker consistency level. */
export const isCompromise = ({ kind, caveat }: Remedy): boolean => kind === 'alternative' && caveat !== undefined;

/** Moves the first remedy that keeps the guarantee ahead of the compromises. */
export function leadWithGuarantee(remedies: readonly Remedy[]): readonly Remedy[] {
  const first = remedies.find((remedy) => !isCompromise(remedy));
  if (first === undefined || !isSafe(first) || first.caveat !== undefined || first.hasRiskyStep === true)
    return remedies;
  return [first, ...remedies.filter((remedy) => remedy !== first)];
}
