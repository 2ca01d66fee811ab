import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { buildStageModel } from '../../src/view/cluster/stage-model.ts';
import {
  assignTints,
  listWrittenValues,
  matchCarriedValues,
  TINT_COUNT,
  tintedValuesOf,
} from '../../src/view/cluster/value-tints.ts';
import { executeVerbatim, openSeededSession } from '../harness/session-scripts.ts';
import { systems } from '../harness/systems.ts';

/** The messages of every `play` in a script, each with the values whose tints it has. */
function playedMessages(system: string, script: string) {
  const plays = executeVerbatim(openSeededSession(system, 1), script).flatMap(({ rows }) =>
    rows.flatMap(({ play }) => play ?? []),
  );
  return plays.flatMap(({ before, steps }) => {
    const models = [before, ...steps.map(({ cluster }) => cluster)].map((cluster) => buildStageModel(cluster));
    return steps
      .flatMap(({ messages }) => messages)
      .map((message) => ({ ...message, values: matchCarriedValues(message, models).map(({ value }) => value) }));
  });
}

const replicatedValues = (system: string, script: string) =>
  playedMessages(system, script).flatMap(({ from, to, values }) => ([from, to].includes('you') ? [] : values));

describe('the values on messages', () => {
  // Kubernetes has no `set`, rdbms has one node, and CouchDB replicates on request.
  const stores = systems.filter(({ name }) => !['kubernetes', 'rdbms', 'couchdb'].includes(name));
  it.each(stores.map(({ name }) => name))('%s: a write spreads, and a read returns it', (system) => {
    expect(replicatedValues(system, 'set x apple; settle; set x pear; play; settle; play')).toContain('pear');
    expect(
      playedMessages(system, 'set x pear; settle; read x; play').findLast(({ to }) => to === 'you')?.values,
    ).toContain('pear');
  });

  it.each(['cassandra', 'dynamo', 'kafka', 'redis-active-active', 'riak'])(
    '%s: an element stands for the new collection',
    (system) => {
      expect(replicatedValues(system, 'append l fig; settle; append l kiwi; play; settle; play')).toContainEqual([
        'fig',
        'kiwi',
      ]);
    },
  );

  it.each(['dynamodb', 'mongodb', 'postgresql', 'redis-active-active'])(
    '%s: an increment is not the earlier total',
    (system) => {
      const messages = playedMessages(system, 'add n 7; settle; add n 7; play');
      expect(messages).not.toEqual([]);
      expect(messages.flatMap(({ values }) => values.map(String))).not.toContain('7');
    },
  );

  it('CouchDB replicates the latest revision', () => {
    expect(replicatedValues('couchdb', 'set x apple; replicate a b; set x pear; replicate a b; play')).toEqual([
      'pear',
    ]);
  });

  it("CouchDB's resolve carries its value", () => {
    const conflict = 'set x@a apple; set x@b pear; replicate b a';
    expect(
      playedMessages('couchdb', `${conflict}; resolve x fig @a; play`).find(({ from }) => from === 'you')?.values,
    ).toEqual(['fig']);
  });

  it('a workload spreads through the control plane', () => {
    expect(replicatedValues('kubernetes', 'apply shop replicas=2; play')).toContain('2');
  });

  it('a digest has no value', () => {
    const messages = playedMessages('cassandra', 'set x pear; settle; read x level=all; play');
    expect(messages.find(({ label }) => label === 'digest')?.values).toEqual([]);
  });
});

it('a lost value has no tint', () => {
  expect(tintedValuesOf({ key: 'x', text: '1', versions: ['1'], kind: 'lost', stale: false })).toEqual([]);
});

const writesOf = (values) => listWrittenValues(values.map((value) => ({ effect: 'write', key: 'x', value })));

function tintsOf(written, view) {
  const inView = view.map((value) => ({ key: 'x', value }));
  return inView.map(assignTints(written, inView));
}

it('values in view together never share a tint, in whatever order the nodes hold them', () => {
  const property = fc.property(
    fc.array(fc.nat(20)),
    fc.uniqueArray(fc.nat(20), { maxLength: TINT_COUNT }),
    (writes, view) => {
      const tints = tintsOf(writesOf(writes), view);
      expect(new Set([undefined, ...tints]).size).toBe(view.length + 1);
      expect(tintsOf(writesOf(writes), view.toReversed())).toEqual(tints.toReversed());
    },
  );
  fc.assert(property, { seed: 1 });
});

it('a value keeps its tint through later writes, whatever else is in view', () => {
  const values = ['free', 'ana', 'ben', 'free', 'cy'];
  const alone = values.flatMap((value, i) => tintsOf(writesOf(values.slice(0, i + 1)), [value]));
  expect(tintsOf(writesOf(values), values)).toEqual(alone);
  expect(tintsOf(writesOf([]), [['a'], ['a', 'b']]).at(-1)).toBe(tintsOf(writesOf([]), [['a', 'b']])[0]);
});
