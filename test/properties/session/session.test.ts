import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { propertyRuns } from '../../harness/run-counts.ts';
import {
  anyScript,
  anySeed,
  anySystem,
  executeLine,
  openSeededSession,
  runToTranscript,
  sessionFingerprint,
} from '../../harness/session-scripts.ts';

// Invariants of any session. Each property has been confirmed to fail on a deliberately broken
// implementation.

describe('determinism', () => {
  it('prints the same bytes for the same lines and seed', () => {
    fc.assert(
      fc.property(anySystem, anySeed, anyScript, (system, seed, lines) => {
        expect(runToTranscript(openSeededSession(system, seed), lines)).toBe(
          runToTranscript(openSeededSession(system, seed), lines),
        );
      }),
      propertyRuns(60),
    );
  });

  it('does not depend on how finely a command is sliced', () => {
    fc.assert(
      fc.property(anySystem, anySeed, anyScript, fc.integer({ min: 1, max: 40 }), (system, seed, lines, slice) => {
        const whole = openSeededSession(system, seed);
        const sliced = openSeededSession(system, seed);
        for (const line of lines) {
          executeLine(whole, line);
          executeLine(sliced, line, slice);
        }
        expect(sessionFingerprint(sliced)).toBe(sessionFingerprint(whole));
      }),
      propertyRuns(20),
    );
  });
});

describe('an execution slice', () => {
  it('counts quiescence checks towards its budget', () => {
    const session = openSeededSession('cassandra', 1);
    for (const line of ['pause a', 'wait 2s', 'set x 1 @a timeout=1h &']) executeLine(session, line);
    const statements = session.parse('settle');
    if (!Array.isArray(statements)) throw new Error('settle');
    // Polling three servers each millisecond costs as much as three events.
    const step = session.execute(statements[0]).step(1000);
    expect(step.done ? undefined : step.nowUs - 2_000_000).toBeLessThan(400_000);
  });
});

describe('operations', () => {
  it('each produce exactly one result row', () => {
    fc.assert(
      fc.property(anySystem, anySeed, anyScript, (system, seed, lines) => {
        const session = openSeededSession(system, seed);
        const begun = new Set<number>();
        const ended: number[] = [];
        const verbs = session.state.system.operations.map((op) => op.verb);
        for (const line of lines) {
          for (const reply of executeLine(session, line)) {
            if (reply.problem === undefined && verbs.includes(reply.statement.verb)) begun.add(reply.n);
            for (const row of reply.rows) if (row.call !== undefined) ended.push(row.n);
          }
        }
        const closing = session.close().step(Number.POSITIVE_INFINITY);
        if (!closing.done) throw new Error('an unlimited step must finish');
        for (const row of closing.reply.rows) ended.push(row.n);
        expect([...ended].sort((a, b) => a - b)).toEqual([...begun]);
      }),
      propertyRuns(60),
    );
  });
});

describe('undo', () => {
  const long = fc.constantFrom('wait 3s', 'settle', 'undo 4', 'rewind 1ms');

  it('reverts each state-changing command exactly, and redo reapplies it', () => {
    fc.assert(
      fc.property(anySystem, anySeed, anyScript, (system, seed, lines) => {
        const session = openSeededSession(system, seed);
        const states = [sessionFingerprint(session)];
        for (const line of lines) {
          const head = session.head;
          executeLine(session, line);
          if (session.head !== head) states.push(sessionFingerprint(session));
        }
        for (let i = states.length - 2; i >= 0; i--) {
          executeLine(session, 'undo');
          expect(sessionFingerprint(session)).toBe(states[i]);
        }
        for (let i = 1; i < states.length; i++) {
          executeLine(session, 'redo');
          expect(sessionFingerprint(session)).toBe(states[i]);
        }
      }),
      propertyRuns(60),
    );
  });

  it('reverts a rewind to any earlier time', () => {
    fc.assert(
      fc.property(
        anySystem,
        anySeed,
        anyScript,
        fc.double({ min: 0, max: 1, noNaN: true }),
        (system, seed, lines, share) => {
          const session = openSeededSession(system, seed);
          for (const line of lines) executeLine(session, line);
          const before = sessionFingerprint(session);
          const us = Math.floor(session.nowUs * share);
          executeLine(session, `rewind ${us}us`);
          expect(session.nowUs).toBe(us);
          executeLine(session, 'undo');
          expect(sessionFingerprint(session)).toBe(before);
        },
      ),
      propertyRuns(60),
    );
  });

  it('restores the previous state when a command is cancelled midway', () => {
    fc.assert(
      fc.property(
        anySystem,
        anySeed,
        anyScript,
        fc.integer({ min: 1, max: 200 }),
        long,
        (system, seed, lines, events, command) => {
          const session = openSeededSession(system, seed);
          for (const line of lines) executeLine(session, line);
          executeLine(session, 'undo');
          const before = sessionFingerprint(session);
          const statements = session.parse(command);
          if (!Array.isArray(statements)) throw new Error(command);
          const job = session.execute(statements[0]);
          if (job.step(events).done) return;
          job.cancel();
          expect(sessionFingerprint(session)).toBe(before);
          executeLine(session, 'redo');
          executeLine(session, 'undo');
          expect(sessionFingerprint(session)).toBe(before);
        },
      ),
      propertyRuns(30),
    );
  });
});

describe('branches', () => {
  it('start from any earlier state, including the initial one, without changing the session', () => {
    fc.assert(
      fc.property(anySystem, anySeed, anyScript, (system, seed, lines) => {
        const session = openSeededSession(system, seed);
        const states = [sessionFingerprint(session)];
        for (const line of lines) {
          const head = session.head;
          executeLine(session, line);
          if (session.head !== head) states.push(sessionFingerprint(session));
        }
        const path = session.path();
        for (let i = 0; i < states.length; i++) {
          const branch = session.forkAt(path[i - 1]);
          expect(sessionFingerprint(branch)).toBe(states[i]);
          executeLine(branch, 'set x elsewhere');
        }
        expect(sessionFingerprint(session)).toBe(states.at(-1));
      }),
      propertyRuns(20),
    );
  });
});

describe('timelines', () => {
  it('keep their state and redo history across switches', () => {
    fc.assert(
      fc.property(anySystem, anySeed, anyScript, anyScript, fc.nat(3), (system, seed, first, second, back) => {
        const session = openSeededSession(system, seed);
        for (const line of first) executeLine(session, line);
        const begun = sessionFingerprint(session);
        executeLine(session, 'fork kept');
        for (const line of second) executeLine(session, line);
        const whole = sessionFingerprint(session);
        if (back > 0) executeLine(session, `undo ${back}`);
        const left = sessionFingerprint(session);
        executeLine(session, 'switch kept');
        expect(sessionFingerprint(session)).toBe(begun);
        executeLine(session, 'set x elsewhere');
        executeLine(session, 'switch main');
        expect(sessionFingerprint(session)).toBe(left);
        if (back > 0) executeLine(session, `redo ${back}`);
        expect(sessionFingerprint(session)).toBe(whole);
        executeLine(session, 'switch kept');
        executeLine(session, 'undo');
        expect(sessionFingerprint(session)).toBe(begun);
      }),
      { numRuns: 30 },
    );
  });
});

describe('scripts', () => {
  it('a saved script rebuilds the cluster state', () => {
    fc.assert(
      fc.property(anySystem, anySeed, anyScript, (system, seed, lines) => {
        const session = openSeededSession(system, seed);
        for (const line of lines) executeLine(session, line);
        const rebuilt = openSeededSession('etcd', 1);
        for (const line of session.script().split('\n')) if (line !== '') executeLine(rebuilt, line);
        // Command numbers differ, because rejected and undone commands are not saved.
        expect(statesOf(rebuilt)).toBe(statesOf(session));
        expect(rebuilt.nowUs).toBe(session.nowUs);
      }),
      propertyRuns(60),
    );
  });
});

function statesOf(session: ReturnType<typeof openSeededSession>): string {
  return runToTranscript(session.fork(), ['state']);
}
