import { isolationLevels } from '../../src/checkers/transactions/isolation/models.ts';
import { type CheckersUnderTest, type CrossCheckResult, crossCheck } from './cross-check.ts';
import { findReferenceDefinition } from './definitions/index.ts';
import { generateCausalChain, supportsCausalChain } from './generate/causal-chain.ts';
import { generateHistory, type HistoryLimits } from './generate/history.ts';
import { generateInterleavedTransactions } from './generate/interleaved-transactions.ts';
import { type History, normalizeRanks } from './history.ts';
import { Random } from './random.ts';

/** A consistency model and a data type to test it on. */
export interface OracleTarget {
  readonly model: string;
  readonly type: string;
  readonly size: HistoryLimits;
}

/** Pairs every model that has a reference definition with each data type it supports. */
export function listOracleTargets({ models }: CheckersUnderTest): readonly OracleTarget[] {
  return models
    .filter(({ name }) => findReferenceDefinition(name) !== undefined)
    .flatMap(({ name, dataTypes }) => dataTypes.map((type) => ({ model: name, type, size: sizeOf(name, type) })));
}

/** Models whose definitions examine a few operations at a time and never enumerate total orders. */
const CHEAP_MODELS = [
  'read-your-writes',
  'monotonic-writes',
  'writes-follow-reads',
  'regular',
  'convergence',
  'no-lost-write',
  'set-full',
  'unique-ids',
  'no-debts',
  'constant-total',
];

/**
 * Returns the largest size that brute force can handle. String appends hide which write a read
 * observed, so they are disabled for models that need to know.
 */
function sizeOf(model: string, type: string): HistoryLimits {
  const appends = ['linearizable', 'sequential', 'convergence', 'regular', 'k-staleness', 't-staleness'].includes(
    model,
  );
  if (type === 'list-append' || type === 'rw-register') return { operations: 5, processes: 4, keys: 3, appends };
  if (CHEAP_MODELS.includes(model)) return { operations: 9, processes: 4, keys: 2, appends };
  return { operations: model.endsWith('-staleness') ? 8 : 7, processes: 4, keys: 2, appends };
}

/** Every nth generated history is a long one. */
export const LONG_HISTORY_INTERVAL = 40;

/** Every nth generated history is a causal chain through several processes. */
const CAUSAL_CHAIN_INTERVAL = 10;

/** Generates the history with the given index, deterministically. */
export function generateHistoryAt({ model, type, size }: OracleTarget, seed: number, index: number): History {
  const name = Array.from(`${model} ${type}`).reduce(
    (sum, char) => (Math.imul(sum, 31) + (char.codePointAt(0) as number)) | 0,
    7,
  );
  const large = index % LONG_HISTORY_INTERVAL === LONG_HISTORY_INTERVAL - 1;
  const operations = index % (5 * LONG_HISTORY_INTERVAL) === LONG_HISTORY_INTERVAL - 1 ? 160 : 40;
  const random = new Random(seed, name, index);
  if (!large && index % CAUSAL_CHAIN_INTERVAL === 8 && supportsCausalChain(type))
    return generateCausalChain(type, random, size);
  if (!large && index % 3 === 0 && isolationLevels.some((level) => level.name === model))
    return generateInterleavedTransactions(type, random, size, model.startsWith('read-') ? 0 : 40);
  return generateHistory(type, random, large ? { ...size, operations, processes: 6, keys: 3 } : size);
}

/** Every nth history gets the thorough cross-check. */
export const THOROUGH_CHECK_INTERVAL = 8;

export function crossCheckAt(
  checkers: CheckersUnderTest,
  target: OracleTarget,
  seed: number,
  index: number,
): CrossCheckResult & { readonly history: History } {
  const history = generateHistoryAt(target, seed, index);
  return { ...tryCrossCheck(checkers, target.model, history, index % THOROUGH_CHECK_INTERVAL === 0), history };
}

/** Like `crossCheck`, but reports an exception as a mismatch. */
export function tryCrossCheck(
  checkers: CheckersUnderTest,
  model: string,
  history: History,
  thorough: boolean,
): CrossCheckResult {
  try {
    return crossCheck(checkers, model, history, thorough);
  } catch (error) {
    return { valid: 'undecided', mismatch: `it throws: ${error instanceof Error ? error.message : String(error)}` };
  }
}

/** Removes operations from a history for as long as the checker still gets it wrong. */
export function shrinkMismatch(
  checkers: CheckersUnderTest,
  model: string,
  history: History,
): { readonly history: History; readonly mismatch: string } {
  const mismatchOf = (candidate: History): string | undefined =>
    tryCrossCheck(checkers, model, candidate, true).mismatch;
  let smallest = history;
  for (let i = 0; i < smallest.ops.length; ) {
    const smaller = { ...smallest, ops: normalizeRanks(smallest.ops.toSpliced(i, 1)), knownValid: false };
    if (smaller.ops.length > 0 && mismatchOf(smaller) !== undefined) smallest = smaller;
    else i++;
  }
  return { history: smallest, mismatch: mismatchOf(smallest) ?? 'the mismatch is not reproducible' };
}
