import { describe, expect, it } from 'vitest';
import { parseGeneratedCommand } from '../../src/book/parse/fields.ts';
import { runLines } from '../../src/book/run/statements.ts';
import { openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { buildStageModel, type StageContent, type StageModel } from '../../src/view/cluster/stage-model.ts';
import type { ClusterOverview } from '../../src/view/view-model.ts';
import { systems } from '../harness/systems.ts';

function run(script: string): { readonly overview: ClusterOverview; readonly steps: readonly ClusterOverview[] } {
  const session = openSession({});
  const rows = runToCompletion(runLines(session, [parseGeneratedCommand(script)])).flatMap(({ reply }) => reply.rows);
  expect(rows.filter(({ outcome }) => outcome === 'invalid')).toEqual([]);
  return { overview: session.overview(), steps: rows.at(-1)?.play?.steps.map(({ cluster }) => cluster) ?? [] };
}

const modelOf = (script: string, content?: StageContent): StageModel => buildStageModel(run(script).overview, content);
const staleNodes = ({ nodes }: StageModel): string =>
  nodes.flatMap(({ name, values }) => (values.some(({ stale }) => stale) ? [name] : [])).join(' ');

describe('a stale value', () => {
  // CouchDB replicates only on request, and Kubernetes has no `set`.
  it.each(systems.map(({ name }) => name).filter((name) => !['rdbms', 'couchdb', 'kubernetes'].includes(name)))(
    'is marked on the replica that missed a write in %s',
    (system) => {
      // HBase's secondaries lag by a second even without a fault.
      const script = `use ${system}; set x 1; settle; partition c; set x 2; wait ${system === 'hbase' ? '1100ms' : '100ms'}`;
      expect(staleNodes(modelOf(script))).toBe('c');
      expect(
        staleNodes(
          modelOf(`${script}; heal; wait 1m; ${system === 'dynamo' || system === 'riak' ? 'read x; ' : ''}settle`),
        ),
      ).toBe('');
    },
  );

  it.each([
    ['use kubernetes; apply web replicas=2; settle; partition cp3; scale web replicas=3; wait 10s', 'cp3'],
    ['use postgresql; set x 1; settle; partition c; begin; set x 2; wait 1s', ''],
    ['use postgresql synchronous_standby_names=b; set x 1; settle; crash b; set x 2', ''],
    ['use redis; add n 1; settle; partition c; add n 1', ''],
    ['use etcd; set x 1; settle; partition c; delete x; wait 1s', 'c'],
    ['use dynamo; append cart milk; settle; partition c; append cart eggs', ''],
  ])('after %s is on "%s"', (script, expected) => expect(staleNodes(modelOf(script))).toBe(expected));

  it.each(['set x 2; play', 'begin; set x 2; commit; play'])('appears at the acknowledgement in "%s"', (script) => {
    const marks = run(`use postgresql; set x 1; settle; partition b c; ${script}`).steps.map((step) =>
      staleNodes(buildStageModel(step)),
    );
    expect([marks[0], marks.at(-1)]).toEqual(['', 'b c']);
  });
});

describe('the majority', () => {
  it.each([
    ['use etcd', undefined],
    ['use etcd; partition a', 1],
    ['use etcd; partition a; crash b', undefined],
    ['use etcd a b c d; partition a b', undefined],
    ['use cassandra; partition a', undefined],
    ['use postgresql; partition a', undefined],
    ['use kubernetes; partition cp1 n1 n2', 1],
    ['use kafka; partition k1 k2', 1],
  ])('after %s is on side %s', (script, side) => expect(modelOf(script).majoritySide).toBe(side));
});

it('lists the pods of each worker', () => {
  const { nodes } = modelOf('use kubernetes; apply web replicas=3; settle');
  expect(nodes.map(({ pods }) => pods.map(({ name, status }) => `${name} ${status}`))).toEqual([
    [],
    [],
    [],
    ['web-1 running', 'web-3 running'],
    ['web-2 running'],
  ]);
});

it('masks only the key in question, and whatever would reveal it', () => {
  const model = modelOf('set x apple; set y 1; settle; partition c; set x pear; set y 2', {
    hidden: new Set(['a', 'b']),
    hiddenKey: 'x',
  });
  expect(model.nodes[0]?.values.map(({ key, text }) => `${key}=${text}`)).toEqual(['x=?', 'y=2']);
  expect(model.nodes[2]?.values.map(({ key, stale }) => [key, stale])).toEqual([
    ['x', false],
    ['y', true],
  ]);
  expect(JSON.stringify(model)).not.toMatch(/pear|rev|term/);
  expect(model.majoritySide).toBeUndefined();
});

describe('the star of a leader', () => {
  const starsOf = (script: string): string =>
    modelOf(script)
      .nodes.flatMap(({ leadership }) => (leadership === 'none' ? [] : [leadership === 'leader' ? '★' : '☆']))
      .join('');

  it.each([
    ['use hbase; partition a; set x banana@b', '☆★'],
    ['use etcd; partition a; wait 1500ms', '☆★'],
    ['use etcd; partition a; wait 1500ms; heal', '☆★'],
    ['use etcd; cut a b; cut a c; wait 1500ms', '☆★'],
    ['use kubernetes; partition cp1; apply shop@cp2 replicas=3; heal', '☆★'],
    ['use mongodb; partition a', '☆'],
    ['use mongodb; pause a; wait 20s; partition a; resume a', '☆★'],
    ['use kafka; partition a; wait 20s', '☆★'],
    ['use kafka; partition a; wait 20s; heal', '☆★'],
    ['use kafka acks=1; partition a; wait 20s', '☆★'],
    ['use kafka; partition a b c | k1 k2 k3', '★'],
    ['use postgresql; partition a; promote b', '★★'],
    ['use postgresql synchronous_standby_names=c; promote b; follow c b', '☆★'],
    ['use mysql; partition a; promote b', '★★'],
    ['use redis; partition a; replicaof b none', '★★'],
    ['use redis sentinel=true; partition a; wait 1m', '★★'],
    ['use redis sentinel=true min-replicas-to-write=1; partition a; wait 1m', '☆★'],
    ['use redis cluster=true nodes=6', '★★★'],
    ['use redis cluster=true nodes=6; partition a; wait 1m', '☆★★★'],
    ['use etcd; partition a; wait 5s; crash a; restart a force-new-cluster=true; wait 5s', '★★'],
  ])('shows who can commit after %s', (script, stars) => {
    expect(starsOf(script)).toBe(stars);
  });
});
