import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { propertyRuns } from '../../harness/run-counts.ts';
import { anyMemberChange, anySchedule, anyStep, runSchedule } from './schedule.ts';
import { RaftTestCluster } from './test-cluster.ts';

describe('Raft is safe under partitions, crashes, power loss, pauses, packet loss and clock drift', () => {
  for (const options of [{}, { 'pre-vote': 'false' }, { 'snapshot-count': '3', 'snapshot-catchup-entries': '2' }]) {
    it(`with ${JSON.stringify(options)}`, () => {
      fc.assert(
        fc.property(anySchedule(options), (s) => {
          const { violations, stale } = runSchedule(s);
          expect(violations).toEqual([]);
          expect(stale).toEqual([]);
        }),
        { ...propertyRuns(25), seed: 1 },
      );
    });
  }

  it('during membership changes', () => {
    let changed = 0;
    const steps = fc.oneof({ weight: 4, arbitrary: anyStep }, { weight: 1, arbitrary: anyMemberChange });
    fc.assert(
      fc.property(anySchedule({}, steps), (s) => {
        const { violations, stale, cluster } = runSchedule(s);
        expect(violations).toEqual([]);
        expect(stale).toEqual([]);
        if (cluster.world.machines.some((_, i) => (cluster.memory(i)?.raft.voters.length ?? s.size) !== s.size))
          changed++;
      }),
      { ...propertyRuns(25), seed: 1 },
    );
    expect(changed).toBeGreaterThan(0);
  });
});

it('drops a membership change while another is in progress', () => {
  const lab = new RaftTestCluster(5);
  const first = lab.member('remove', 4);
  const second = lab.member('remove', 3);
  expect(lab.runUntilDone(first).status).toBe('ok');
  expect(lab.runUntilDone(second)).toMatchObject({ status: 'unknown', error: 'etcdserver: request timed out' });
  expect(lab.memory(0)?.raft.voters).toEqual([0, 1, 2, 3]);
});

it('lets no leader commit after it has applied its own removal', () => {
  const steps = [
    { do: 'leave', node: 0 },
    { do: 'join', node: 1 },
    { do: 'partition', groups: [1, 0, 0, 0, 0] },
    { do: 'set', node: 0 },
    { do: 'set', node: 0 },
    { do: 'wait', ms: 926 },
    { do: 'join', node: 0 },
    { do: 'pause', node: 0, ms: 10 },
  ] as const;
  expect(runSchedule({ size: 3, seed: 0, options: {}, steps }).violations).toEqual([]);
});
