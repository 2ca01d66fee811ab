import { impliedModels, models } from '../../src/checkers/index.ts';
import { decideBySearch } from '../../src/checkers/objects/decide.ts';
import { objectHistoryOf } from '../../src/checkers/objects/object-history.ts';
import type { CheckersUnderTest } from './cross-check.ts';
import { createSearchOnlyModel } from './search-only-model.ts';

/** The unmodified checkers, plus a model that exercises their fallback search directly. */
export const realCheckers: CheckersUnderTest = {
  models: [...models, createSearchOnlyModel({ decideBySearch, objectHistoryOf })],
  impliedModels,
};
