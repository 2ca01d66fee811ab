import { type ConsistencyModel, combineKeyFindings, type KeyFinding } from '../../src/checkers/model.ts';
import type { decideBySearch, SearchableType } from '../../src/checkers/objects/decide.ts';
import type { objectHistoryOf } from '../../src/checkers/objects/object-history.ts';
import { withEmptyStringAsNil } from '../../src/checkers/shared/reads-from.ts';

export const SEARCH_ONLY_MODEL = 'linearizable by search';
/** The search's entry module, used to find the files this model depends on. */
export const SEARCH_ENTRY_FILE = 'src/checkers/objects/decide.ts';

/**
 * Creates a model that checks linearizability by search alone. The real checker searches only if
 * its fast paths cannot decide, which is rare on small histories. Counterexamples are not
 * minimised.
 */
export const createSearchOnlyModel = (search: {
  readonly decideBySearch: typeof decideBySearch;
  readonly objectHistoryOf: typeof objectHistoryOf;
}): ConsistencyModel => ({
  name: SEARCH_ONLY_MODEL,
  aliases: [],
  says: '',
  source: '',
  implies: [],
  dataTypes: ['register', 'cas-register', 'kv', 'counter', 'set', 'queue', 'lock'],
  *check({ columns: given, types }, { steps, order = false }) {
    const columns = withEmptyStringAsNil(given, types);
    const findings: KeyFinding[] = [];
    for (const [key, { name }] of types.entries()) {
      yield { done: key, of: types.length };
      const rows = Array.from(columns.key.keys()).filter((row) => columns.key[row] === key);
      const part = search.objectHistoryOf(columns, rows);
      const result = yield* search.decideBySearch(part, name as SearchableType, { steps }, order);
      const finding =
        result.valid === undefined
          ? { valid: 'undecided' as const, reason: 'the step budget ran out' }
          : result.valid
            ? {
                valid: true as const,
                ...(order ? { order: (result.order ?? []).map((i) => part.rows[i] as number) } : {}),
              }
            : { valid: false as const, witness: rows, reason: 'no order was found' };
      findings.push({ key, operations: rows.length, ...finding });
    }
    return combineKeyFindings(findings);
  },
});
