import { describe } from 'vitest';
import type { Workload } from './clients.ts';
import { testInScenarios } from './law.ts';
import type { Run } from './run.ts';

// What an SQL transaction guarantees, whatever faults hit it.

/** A transaction writes two new keys. Only its commit runs in the background, so that is what the faults hit. */
const twoKeys: Workload = (run, client) => {
  const pair = run.session.commands;
  const statements = ['begin', `set left${pair} 1`, `set right${pair} 1`];
  const isReady = statements.every((line) => run.request(`${client}: ${line} @a timeout=5ms`)?.outcome === 'ok');
  return isReady ? 'commit @a' : 'rollback @a';
};

function commitsAtomically(run: Run): boolean {
  run.assertConverged();
  const stored = new Set(run.nodes[0].values.map(({ key }) => key));
  for (const { id, parts = [], status } of run.operations) {
    const writes = parts.filter(({ effect }) => effect === 'write');
    const kept = writes.filter(({ key }) => stored.has(key)).length;
    const allowed = { ok: [writes.length], fail: [0], unknown: [0, writes.length] }[status];
    if (!allowed.includes(kept)) run.fail(`transaction ${id} ended as ${status}, and ${kept} of its writes remain`);
  }
  return true;
}

describe.each(['postgresql', 'mysql super_read_only=ON'])('%s keeps all of a transaction or none', (setup) =>
  testInScenarios({ setup, workloads: [twoKeys], scenarios: [], storms: 100 }, commitsAtomically),
);
