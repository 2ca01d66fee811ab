import { expect, it } from 'vitest';
import { dataTypes } from '../../src/checkers/data-types.ts';
import type { Finding } from '../../src/checkers/model.ts';
import { checkRequestedModel } from '../../src/checkers/model-selection.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { getModel } from '../oracle/cross-check.ts';
import { type History, type OpValue, toColumns, toJsonLines } from '../oracle/history.ts';
import { realCheckers } from '../oracle/real-checkers.ts';
import { generateHistoryAt, listOracleTargets } from '../oracle/test-cases.ts';
import { findFalseClaim } from './helpers/reason-claims.ts';

const SEED = 1;
const HISTORIES_PER_TARGET = 200;

function findViolations(name: string, history: History): readonly Finding[] {
  const columns = toColumns(history);
  const types = columns.keys.flatMap(() => dataTypes.filter((type) => type.name === history.type));
  const verdict = runToCompletion(
    checkRequestedModel({ model: getModel(realCheckers, name) }, { columns, types }, { steps: 20_000 }),
  );
  return [verdict, ...(verdict.keys ?? [])].filter(({ valid }) => valid === false);
}

/** Folds a register's values into 1 and 2, so that most repeat and a `cas` often changes nothing. */
function withTwoValues(history: History): History {
  const fold = (value: OpValue): OpValue => (value === null ? null : String(1 + ((Number(value) || 0) % 2)));
  return { ...history, ops: history.ops.map((op) => ({ ...op, value: fold(op.value), expected: fold(op.expected) })) };
}

const targets = listOracleTargets(realCheckers).filter(({ type }) => type !== 'list-append' && type !== 'rw-register');

it.each(targets)('explains a violation of $model on a $type with facts of the whole history', (target) => {
  // Linearizability has the most sentences.
  const count = HISTORIES_PER_TARGET * (target.model === 'linearizable' ? 10 : 1);
  for (let index = 0; index < count; index++) {
    const generated = generateHistoryAt(target, SEED, index);
    const history = target.type === 'cas-register' && index % 2 === 0 ? withTwoValues(generated) : generated;
    for (const { reason = '' } of findViolations(target.model, history))
      if (findFalseClaim(reason, history) !== undefined) expect.fail(`${reason}\n${toJsonLines(history)}`);
  }
});
