import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { deepCopy } from '../../../src/core/copy.ts';
import { assignRegister, DottedCrdt } from '../../../src/protocols/crdt.ts';
import {
  acquireLock,
  blockersOf,
  cancelLockWaits,
  countRowLocks,
  createLockTable,
  releaseLocks,
} from '../../../src/protocols/mvcc/locks.ts';
import { EMPTY_VECTOR, type VersionVector, vectorCountOf } from '../../../src/protocols/version-vector.ts';
import { SimEvent } from '../../../src/sim/entities.ts';
import { cloneEvent } from '../../../src/sim/event-queue.ts';
import { MessageBacklog } from '../../../src/sim/network/backlog.ts';
import { openSeededSession, runToTranscript } from '../../harness/session-scripts.ts';

const range = (length: number): number[] => Array.from({ length }, (_, i) => i);

describe('a connection backlog', () => {
  const message = (stamp: number): SimEvent => Object.assign(new SimEvent(), { stamp, cause: 7 });

  it('drains in sending order, and a copy is unaffected by later changes', () => {
    fc.assert(
      fc.property(fc.shuffledSubarray(range(100), { minLength: 100 }), (stamps) => {
        const backlog = new MessageBacklog(message(stamps[0] as number));
        for (const stamp of stamps.slice(1, 80)) backlog.add(message(stamp));
        const copied = backlog.copy(cloneEvent);
        for (const stamp of stamps.slice(80)) backlog.add(message(stamp));
        backlog.clearCauses();
        const early = stamps.slice(0, 80).sort((a, b) => a - b);
        expect(backlog.drain().map(({ stamp, cause }) => [stamp, cause])).toEqual(
          range(100).map((stamp) => [stamp, 0]),
        );
        expect(copied.drain().map(({ stamp, cause }) => [stamp, cause])).toEqual(early.map((stamp) => [stamp, 7]));
      }),
    );
  });

  it.each(['mysql', 'postgresql'])('is delivered separately in a %s session and in its fork', (system) => {
    const session = openSeededSession(system, 1);
    runToTranscript(session, ['partition c', ...range(100).map((i) => `set x v${i}`)]);
    const recovery = ['heal', 'settle', 'read x@c'];
    const forked = runToTranscript(session.fork(), recovery);
    expect(forked).toContain('x=v99');
    expect(runToTranscript(session, ['read x@c'])).toContain('x=none');
    expect(runToTranscript(session, recovery)).toContain('x=v99');
  });
});

describe('row locks', () => {
  it('wake waiters in the order the rows were locked, and leave a copy unchanged', () => {
    const locks = createLockTable();
    for (const key of ['z', 'a', 'm']) acquireLock(locks, key, 1);
    expect([acquireLock(locks, 'a', 2), acquireLock(locks, 'z', 3), acquireLock(locks, 'm', 4)]).toEqual([
      false,
      false,
      false,
    ]);
    const copied = deepCopy(locks);
    expect(releaseLocks(locks, 1, 'm')).toEqual([4]);
    expect(releaseLocks(locks, 1)).toEqual([3, 2]);
    expect([countRowLocks(locks, 1), countRowLocks(copied, 1)]).toEqual([0, 3]);
    expect(blockersOf(copied, 2)).toEqual([1]);
  });

  it('keep a shared lock when its upgrade is withdrawn', () => {
    const locks = createLockTable();
    expect([acquireLock(locks, 'x', 1, true), acquireLock(locks, 'x', 2, true), acquireLock(locks, 'x', 1)]).toEqual([
      true,
      true,
      false,
    ]);
    cancelLockWaits(locks, 1);
    expect(acquireLock(locks, 'x', 2)).toBe(false);
    expect(releaseLocks(locks, 1)).toEqual([2]);
  });
});

describe('a register with many siblings', () => {
  const server = fc.nat(2);
  const steps = fc.array(fc.tuple(fc.constantFrom('blind', 'blind', 'merge', 'merge', 'stale'), server, server), {
    maxLength: 30,
    size: 'max',
  });

  it('holds exactly the writes that it has received and no received write has replaced', () => {
    fc.assert(
      fc.property(steps, (actions) => {
        const writes: { at: number; count: number; seen: VersionVector; value: string }[] = [];
        const write = (replica: DottedCrdt, at: number, seen: VersionVector): DottedCrdt => {
          const count = vectorCountOf(replica.clock, at) + 1;
          const value = `v${writes.length}`;
          writes.push({ at, count, seen, value });
          return replica.applyUpdate(assignRegister(value, seen), { server: at, count, atUs: 0 }, 1);
        };
        const versions = [new DottedCrdt()];
        for (const i of range(70)) versions.push(write(versions[i] as DottedCrdt, i % 3, EMPTY_VECTOR));
        const replicas = range(3).map(() => versions[70] as DottedCrdt);
        for (const [action, at, other] of actions) {
          const replica = replicas[at] as DottedCrdt;
          const seen = action === 'stale' ? (versions[other + 1] as DottedCrdt).clock : EMPTY_VECTOR;
          const next = action === 'merge' ? replica.merge(replicas[other] as DottedCrdt) : write(replica, at, seen);
          if (action === 'merge')
            for (const i of range(3))
              expect(vectorCountOf(next.clock, i)).toBe(
                Math.max(vectorCountOf(replica.clock, i), vectorCountOf((replicas[other] as DottedCrdt).clock, i)),
              );
          replicas[at] = next;
          versions.push(next);
        }
        for (const { clock, items } of versions.slice(60)) {
          const received = writes.filter(({ at, count }) => count <= vectorCountOf(clock, at));
          const live = received.filter(({ at, count }) =>
            received.every(({ seen }) => vectorCountOf(seen, at) < count),
          );
          expect(items.map(({ value }) => value)).toEqual(live.map(({ value }) => value).sort());
        }
      }),
    );
  });
});
