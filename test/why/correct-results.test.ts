import { describe, expect, it } from 'vitest';
import { cluster } from '../../src/library/index.ts';
import '../harness/systems.ts';
import { expectFact, outputOf, why } from './why-text.ts';

// Each test shows a fact in a run, and then checks that the marks and the explanation agree with it.

describe.each(['rdbms', 'postgresql', 'mysql'])('on %s', (system) => {
  it("a read of the transaction's own increment is not stale", async () => {
    const steps = 'set x 10; begin; add x 5; read x';
    const result = (await cluster(system)).run(steps);
    expect(result.value).toBe(15);
    expect(result.stale).not.toBe(true);
    expectFact(`${system}; ${steps}; expect not stale`);
    expect(outputOf(`${system}; ${steps}; stats`)).toMatch(/^read +a +1 +0 +0 +0 /m);
    expect(why(`${system}; ${steps}`)).toMatch(/^The transaction saw its own uncommitted write/);
  });

  it.each([5, 10, -10])("an old snapshot is stale despite another client's uncommitted add of %i", (amount) => {
    const snapshot = `${system}; set x 10; ana: begin isolation=repeatable-read; ana: read x; set x 20`;
    expectFact(`${snapshot}; begin; add x ${amount}; ana: read x; expect stale`);
  });

  it('a second delete is no lost update, unlike a delete of an unseen value', () => {
    const scene = (change) => `${system}; set x 1; bo: begin; bo: read x; ana: ${change}; bo: delete x; bo: commit`;
    expectFact(`${scene('delete x')}; read x; expect none`);
    expect(why(scene('delete x'))).not.toContain('lost update');
    expect(why(scene('set x 2'))).toContain('lost update');
  });

  it('an uncommitted write is said to be visible only if a dirty read can see it', () => {
    const scene = `${system}; begin; set x 1`;
    const [seen, exception] = system === 'mysql' ? ['1', ', except from dirty reads'] : ['none', ''];
    expectFact(`${scene}; bo: begin isolation=read-uncommitted; bo: read x; expect ${seen}`);
    expect(why(scene)).toContain(`hides the write until it commits${exception}.`);
  });
});

const TIMED_OUT_COMMIT = 'set x 1; crash b c; begin; add x 2; commit timeout=1s; restart; wait 2m; commit';

it.each([
  [
    'mysql; ana: begin; bo: begin; ana: set y 1; bo: set x 1; ana: set x 2 &; wait 10ms; bo: set y 2; bo: commit',
    'none',
  ],
  ['rdbms; begin; set x 1; rollback; commit', 'none'],
  [`postgresql synchronous_standby_names=b; ${TIMED_OUT_COMMIT}`, 3],
  [`mysql rpl_semi_sync_source_enabled=ON; ${TIMED_OUT_COMMIT}`, 3],
])('a commit without a transaction claims nothing about the earlier one: %s', (scene, value) => {
  expectFact(`${scene}; read x; expect ${value}`);
  const text = why(scene);
  expect(text).toContain('this command did nothing. It does not show whether an earlier transaction committed');
  expect(text).not.toMatch(/permanent|nothing was committed/);
});

it("a write under MySQL's snapshot acts on the latest committed row", () => {
  const scene = 'mysql; set n 10; ana: begin; ana: read n; bo: add n 5; ana: add n 1; ana: read n';
  expectFact(`${scene}; expect 16`);
  expect(why(scene)).toContain('a write acts on the latest committed row');
  expect(why(scene)).not.toContain('does not see later commits');
});

// MySQL 8.4.2 has a deadlock in the same cases.
describe("the upgrade of MySQL's shared lock", () => {
  const START = 'mysql isolation=serializable; set x 10; ana: begin; ana: read x';
  const WRITER = 'bo: add x 100 &; wait 10ms';
  const READER = 'cy: begin; cy: read x &; wait 10ms';

  it('passes a waiting writer', () => {
    expectFact(`${START}; ${WRITER}; ana: add x 1; ana: commit; settle; read x; expect 111`);
  });

  it('waits for another reader, and then passes the writer', () => {
    const scene = `${START}; ${READER}; ${WRITER}; ana: add x 1 &; wait 10ms`;
    expectFact(`${scene}; expect not some add ok`);
    expectFact(`${scene}; cy: commit; wait 10ms; ana: commit; settle; read x; expect 111`);
  });

  it.each([
    ['two readers both write', `${READER}; cy: add x 2 &; wait 10ms`],
    ['a reader waits behind the writer', `${WRITER}; ${READER}`],
  ])('deadlocks if %s', (_, steps) => {
    expectFact(`${START}; ${steps}; ana: add x 1; expect some add error Deadlock`);
  });
});

it.each([
  'zookeeper; ana: lock j; bo: lock j &; wait 1s; ana: unlock j',
  'mysql; set x 10; add x -1; add x 1; set x 10',
])('no write is lost in %s', (scene) => {
  expectFact(`${scene}; settle; expect not some write lost`);
  expect(why(scene)).not.toMatch(/lost|no node has/i);
});

it('a write that a concurrent cas displaces in a merge is lost', () => {
  const scene = 'dynamodb a b c global=MREC; set x 1; settle; bo: cas x 1 3 @b &; ana: set x 1 @a; settle';
  expectFact(`${scene}; expect some write lost`);
});

it.each([
  'etcd; set x 1 ttl=3s; partition c; wait 5s; read x@c level=serializable',
  'zookeeper; ana: create x 1 ephemeral=true; settle; delay a c 4s; pause ana 60s; wait 32s; read x@c',
])("a missed expiry is the system's write, not a command: %s", (scene) => {
  expectFact(`${scene}; expect stale`);
  expectFact(`${scene}; expect x@a = none`);
  const text = outputOf(`${scene}; why more`);
  expect(text).toContain("the system's own write");
  expect(text).not.toMatch(/command 0|the write is not acknowledged|not on any node/);
});

it('check refuses a deleted cart, and says that the delete is the other type', async () => {
  const dynamo = await cluster('dynamo');
  expect(() => dynamo.run('append cart milk; delete cart; read cart; check')).toThrow(
    /cart mix several data types.*a delete counts as a write to a register/,
  );
});
