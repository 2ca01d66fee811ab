import { describe } from 'vitest';
import { isDelete, type Workload, writesByKey } from './clients.ts';
import { type Conditions, describeConditions, testInScenarios } from './law.ts';
import { cassandraMaintenance } from './operators.ts';
import type { Run } from './run.ts';

// Cassandra drops a tombstone after gc_grace_seconds. A deleted value still stays deleted if the tombstone reaches every
// replica in that time, because the hints that have the value expire no later.

const GRACE_US = 8_000_000;

/**
 * A hint's life starts when its write times out, after up to 2 s (`Hint.create` in `StorageProxy.submitHint`). So it can
 * outlive the tombstone of a delete that comes sooner, or of any delete while its coordinator is paused.
 */
const MIN_AGE_US = 2_500_000;

/** Each key is written once and deleted once. A write with an unknown outcome could arrive after the tombstone has gone. */
const writesThenDeletes: Workload = (run, _client, history) => {
  const writes = [...writesByKey(history).values()];
  const old = writes.filter(
    ([first, second]) => !second && first.status === 'ok' && run.session.nowUs - first.returnUs > MIN_AGE_US,
  );
  if (old.length > 0 && run.chance(50))
    return `delete ${run.pick(old.slice(-5))[0].key} level=${run.pick(['ONE', 'ALL'])}`;
  if (run.chance(30)) return run.pick(['compact', 'compact', 'repair']);
  return `set k${run.session.commands} 1`;
};

function keepsDeletes(run: Run): boolean {
  run.execute(`wait ${GRACE_US}us; compact; repair; settle`);
  const { results } = run.session.state;
  const repairs = run.results.filter(({ kind }) => kind === 'repair');
  const spread = run.operations.filter((op) => {
    if (!isDelete(op) || op.status !== 'ok') return false;
    const expiryUs = op.callUs + GRACE_US;
    // A repair must end within gc_grace_seconds (Cassandra's manual, "Repair"). A longer one can stream the old value
    // to a replica that has dropped the tombstone.
    if (repairs.some(({ atUs, tookUs }) => atUs < op.returnUs && atUs + tookUs > expiryUs)) return false;
    const isRepaired = repairs.some(
      ({ outcome, atUs, tookUs }) => outcome === 'ok' && atUs > op.returnUs && atUs + tookUs < expiryUs,
    );
    return isRepaired || results.get(op.id).command.includes('level=ALL');
  });

  for (const { id, key } of spread)
    if (run.request(`read ${key} level=ALL`).value !== null) run.fail(`the value that command ${id} deleted is back`);
  return spread.length > 0;
}

const SHORT_GRACE: Conditions = {
  setup: `cassandra nodes=4 gc_grace_seconds=${GRACE_US / 1e6} commitlog_sync=batch`,
  workloads: [writesThenDeletes],
  scenarios: [],
  unless: ['pause'],
  operator: cassandraMaintenance,
  failoverMs: 10_000,
  storms: 150,
};

describe(`${describeConditions(SHORT_GRACE)} keeps a delete that reaches every replica within gc_grace_seconds`, () =>
  testInScenarios(SHORT_GRACE, keepsDeletes));
