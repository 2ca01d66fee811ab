import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { TRACE_SENT, Trace } from '../../src/sim/trace.ts';
import { executeVerbatim } from '../harness/session-scripts.ts';
import { systems } from '../harness/systems.ts';
import { why } from './why-text.ts';

const VALUE = 'marzipan';
const WRITES = { set: `set x ${VALUE}`, append: `append x ${VALUE}`, apply: `apply web image=${VALUE}` };
const FAULTS = ['wait 1ms', 'pause a 20s', 'crash a', 'partition a'];

const writeOn = (setup) => {
  const { verbs } = systems.find(({ name }) => name === setup.split(/[ ;]/)[0]);
  return WRITES[Object.keys(WRITES).find((verb) => verbs.includes(verb))];
};

/** The messages that a client sends for one write after a fault. */
function listMessages(setup, fault, write) {
  const session = openSession();
  executeVerbatim(session, `use ${setup}; ${fault}`);
  const { world, nodes } = session.state;
  const trace = new Trace();
  world.trace = trace;
  executeVerbatim(session, `${write} & wait 30s`);
  return Array.from({ length: trace.length }, (_, i) => i + 1)
    .filter((row) => trace.kind(row) === TRACE_SENT && trace.machine(row) >= nodes.length && trace.op(row) > 0)
    .map((row) => ({
      kind: trace.messageKind(row),
      isLookup: trace.isLookup(row),
      hasValue: inspect(trace.data(row), { depth: null }).includes(VALUE),
    }));
}

describe('a paused node that was only sent a lookup', () => {
  it.each([
    'kafka min.insync.replicas=2; append log m1; pause a 45s; pause b 45s; append log m2 timeout=30s',
    'hbase; set x 0; pause a 1m; pause b 1m; set x 1 timeout=2s',
  ])('is not said to have the request: %s', (script) => {
    expect(why(script)).toContain('the request is still queued at a.');
  });

  it.each([
    'mongodb; pause a 1m; pause b 1m; set x 1 timeout=2s',
    'redis sentinel=true; pause a 1m; add n 1 timeout=1s',
    'dynamo; pause a 1m; set x 1 timeout=1s',
    'etcd; pause a 1m; set x 1 ttl=1m timeout=2s',
  ])('will never get the write: %s', (script) => {
    expect(why(script)).toContain('No node has the write.');
  });
});

it('a request is not said to be queued at a node that has crashed', () => {
  const script = 'mysql; slow a 2s; add n 1 timeout=1s';
  expect(why(script)).toContain('still queued at a');
  expect(why(`${script}; crash a; why 3 #`)).not.toContain('queued');
});

describe("a client's message for a write", () => {
  it.each([
    // A first `apply` also creates a Service, which is a write without the value.
    ...systems.map(({ name }) => [name === 'kubernetes' ? 'kubernetes; apply web' : name, '']),
    ['redis sentinel=true', ''],
    ['redis cluster=true', ''],
    ['couchdb cluster=true', ''],
    ['etcd', 'ttl=1m'],
  ])('is marked as a lookup unless it carries the value: %s %s', (setup, options) => {
    const messages = FAULTS.flatMap((fault) => listMessages(setup, fault, `${writeOn(setup)} ${options}`));
    expect(messages.some(({ hasValue }) => hasValue)).toBe(true);
    expect(messages.filter(({ isLookup, hasValue }) => isLookup === hasValue)).toEqual([]);
  });
});
