import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { NO_OP } from '../../../src/core/ids.ts';
import type { Session } from '../../../src/session/session.ts';
import { propertyRuns } from '../../harness/run-counts.ts';
import { anySeed, executeLine, openSeededSession, runToTranscript } from '../../harness/session-scripts.ts';

// The generic property tests fail only control-plane machines and check only the store. These also
// fail workers and single processes, and check the running pods.

const control = fc.constantFrom('cp1', 'cp2', 'cp3');
const worker = fc.constantFrom('n1', 'n2');
const machine = fc.oneof(control, worker);
const pair = fc.uniqueArray(machine, { minLength: 2, maxLength: 2 }).map((machines) => machines.join(' '));
const program = fc
  .oneof(
    fc.tuple(fc.constantFrom('etcd', 'apiserver', 'controller-manager', 'scheduler'), control),
    fc.tuple(fc.constantFrom('kubelet', 'kube-proxy', 'coredns', 'containers'), worker),
  )
  .map((words) => words.join('@'));
const line = fc
  .oneof(
    fc.tuple(fc.constantFrom('crash', 'restart'), program),
    fc.tuple(fc.constantFrom('crash', 'powerloss', 'pause', 'partition'), machine),
    fc.tuple(fc.constant('skew'), control, fc.constantFrom('+10m', '-10m')),
    fc.tuple(fc.constantFrom('partition', 'cut'), pair),
    fc.tuple(fc.constantFrom('heal', 'restart', 'resume', 'wait 2s', 'wait 20s', 'wait 70s', 'wait 6m')),
    fc.tuple(
      fc.constantFrom('apply web image=v2', 'apply db image=v2', 'delete pod db-0', 'delete pod web-1'),
      control.map((at) => `@${at} timeout=3s`),
    ),
  )
  .map((words) => words.join(' '));
const anyScript = fc.array(line, { minLength: 2, maxLength: 8 });

function runAndSettle(store: string, seed: number, lines: readonly string[]): Session {
  const session = openSeededSession('kubernetes', seed);
  for (const command of [
    `use kubernetes store=${store} seed=${seed}`,
    'apply web replicas=3',
    'apply db kind=StatefulSet replicas=2',
    'wait 5s',
    ...lines,
  ])
    executeLine(session, command);
  expect(runToTranscript(session, ['settle'])).toContain('settled · time is now');
  return session;
}

/** The pods and service routes on each worker. */
const workerState = (session: Session): string =>
  runToTranscript(session, ['state n1', 'state n2']).replace(/uses the API server on \w+/g, '');

describe('Kubernetes', () => {
  // In these runs an etcd tick falls within a disk sync, which stalls the member for a moment.
  it.each([
    'cp1 n1 n2 seed=32',
    'seed=1; slow disk cp1 30ms',
    'seed=1; slow disk cp1 150ms',
    'cp1 n1 n2 seed=1; slow disk cp1 400ms',
  ])('loses no watch event during a rollout: %s', (setup) => {
    const stalled = 'apply shop replicas=4; wait 10s; cordon n1; cordon n2; apply shop image=v2; wait 5s';
    const session = openSeededSession('kubernetes', 1);
    executeLine(
      session,
      `use kubernetes ${setup}; ${stalled}; scale shop replicas=10; wait 5s; delete pod shop-1; wait 5s`,
    );
    expect(runToTranscript(session, ['uncordon n1; settle', 'get deploy'])).toMatch(
      /settled · time is now .*shop +10\/10 +10 +10 +v2/s,
    );
  });

  it('does not settle while a worker watches an API server that has lost power and restarted', () => {
    const session = runAndSettle('eventual', 0, [
      'partition n1 cp1',
      'wait 70s',
      'powerloss cp1',
      'wait 3s',
      'heal',
      'restart',
    ]);
    expect(runToTranscript(session, ['state n1'])).toMatch(/endpoints of web +web-\d, web-\d, web-\d\n/);
  });

  it('leaves worker caches stale for up to a minute after a long outage', () => {
    const early = [1, 2, 3, 4].map((seed) => {
      const session = openSeededSession('kubernetes', seed);
      const outage = ['wait 5s', ...['cp1', 'cp2', 'cp3'].map((at) => `crash apiserver@${at}`), 'wait 10m', 'restart'];
      const lookup = runToTranscript(session, [...outage, 'apply web', 'wait 15s', 'nslookup web@n1']);
      expect(runToTranscript(session, ['wait 46s', 'nslookup web@n1'])).toContain('10.96.');
      return lookup;
    });
    expect(early.join()).toContain('NXDOMAIN');
  });

  it.each([
    ['node-monitor-grace-period=0s', 'between 11s and 10m'],
    ['default-unreachable-toleration-seconds=-1', 'cannot be -1'],
  ])('rejects %s and keeps the cluster', (option, message) => {
    const session = openSeededSession('kubernetes', 1);
    executeLine(session, 'apply web replicas=3');
    const before = session.overview();
    expect(() => executeLine(session, `use kubernetes ${option}`)).toThrow(message);
    expect(session.overview()).toEqual(before);
  });
});

describe.each(['etcd', 'eventual'])('Kubernetes with store=%s', (store) => {
  it('settles under any faults and then stays unchanged', () => {
    fc.assert(
      fc.property(anySeed, anyScript, (seed, lines) => {
        const session = runAndSettle(store, seed, lines);
        const settled = workerState(session);
        // Simulate every event, for longer than the eviction timeout.
        const { world } = session.state;
        world.run(world.nowUs + 400_000_000, NO_OP, Number.POSITIVE_INFINITY);
        expect(workerState(session)).toBe(settled);
      }),
      {
        ...propertyRuns(32),
        // Both sides elect a controller at once, and neither has missed a heartbeat yet.
        examples: [[0, ['partition cp2 n2', 'crash controller-manager@cp1', 'skew cp1 +10m', 'crash kube-proxy@n1']]],
      },
    );
  });

  it('runs the desired pods and routes traffic to them after all faults are healed', () => {
    fc.assert(
      fc.property(anySeed, anyScript, (seed, lines) => {
        const session = runAndSettle(store, seed, [...lines, 'heal', 'resume', 'restart']);
        const workloads = session.overview().nodes.flatMap(({ part, values }) => (part === 'running' ? values : []));
        const running = (app: string): number =>
          workloads.reduce((sum, { key, value }) => sum + (key === app ? Number(value) : 0), 0);
        expect([running('web'), running('db')]).toEqual([3, 2]);
        expect(runToTranscript(session, ['expect converged'])).toContain('✓ converged');
        for (const at of ['n1', 'n2']) {
          const pages = runToTranscript(session, new Array<string>(3).fill(`curl web@${at}`)).match(/Hello from \S+/g);
          expect(new Set(pages).size).toBe(3);
        }
      }),
      propertyRuns(80),
    );
  });
});
