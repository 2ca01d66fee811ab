import { describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { executeLine } from '../harness/session-scripts.ts';
import { systems } from '../harness/systems.ts';

// A client writes to a node that it cannot reach, and gives up. The request can still arrive, but only on a connection
// that has existed ever since it was sent.

function arrives(system, fault, afterwards) {
  const session = openSession({ system });
  const nodes = session.state.nodes.join(' ');
  const run = (line) => {
    const replies = executeLine(session, line.replaceAll('NODES', nodes));
    expect(replies.flatMap(({ problem }) => problem?.what ?? [])).toEqual([]);
    return replies.flatMap(({ rows }) => rows);
  };
  run(fault);
  const write = run('set x late timeout=100ms').at(-1);
  expect(write.outcome).not.toBe('ok');
  run(`${afterwards}; wait 1m; settle`);
  return session.overview().nodes.some(({ values }) => JSON.stringify(values).includes('late'));
}

describe.each(systems.map(({ name }) => name))('on %s, an abandoned write never arrives', (system) => {
  it.each([
    ['at a node that had no power', 'powerloss NODES', 'restart'],
    ['at a node that lost its power later', 'cut you', 'powerloss NODES; restart; wait 1m; heal'],
    ['at a process that has restarted', 'cut you', 'restart NODES; wait 1m; heal'],
    ['after TCP has given up', 'cut you', 'wait 16m; heal'],
  ])('%s', (_, fault, afterwards) => expect(arrives(system, fault, afterwards)).toBe(false));
});

it.each(['etcd', 'dynamodb', 'redis'])('on %s, an abandoned write that a partition holds up still arrives', (system) =>
  expect(arrives(system, 'cut you', 'wait 1s; heal')).toBe(true),
);
