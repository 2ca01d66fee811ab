import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { formatDuration } from '../../src/core/units.ts';
import { clausesOfStep } from '../../src/play/index.ts';
import { TRACE_HEARTBEAT, TRACE_LOST, TRACE_REPLIED, TRACE_SENT } from '../../src/sim/trace.ts';
import { clusterToJson } from '../../src/view/result-json.ts';
import { propertyRunsPerCase } from '../harness/run-counts.ts';
import { anyScript, anySeed, executeLine, openSeededSession, sessionFingerprint } from '../harness/session-scripts.ts';
import { systems } from '../harness/systems.ts';

/** Every message of the run as `from to label`, and those among them that were lost at least once. */
function tracedMessages(session) {
  const unlimited = Number.POSITIVE_INFINITY;
  const { trace, state } = runToCompletion(
    session.record({ traceInFull: [], maxEvents: unlimited }, { budget: unlimited }),
  );
  const keyOf = (row) =>
    `${state.name(trace.machine(row))} ${state.name(trace.peer(row))} ${state.system.program.describe(trace.data(row))}`;
  const isMessage = (row) => [TRACE_SENT, TRACE_HEARTBEAT, TRACE_REPLIED].includes(trace.kind(row));
  const [sent, lost] = [new Set(), new Set()];
  for (let row = 1; row <= trace.length; row++) {
    if (isMessage(row)) sent.add(keyOf(row));
    if (trace.kind(row) === TRACE_LOST && isMessage(trace.cause(row))) lost.add(keyOf(trace.cause(row)));
  }
  return { sent, lost };
}

/** A caption that says "sent … to b" has an arrow to b, and one that tells of a loss has a lost arrow. */
function expectArrowsWithCaptions(step, name) {
  const arrows = step.messages.map(({ from, to }) => `${from} ${to}`);
  for (const { template, facts } of clausesOfStep(step)) {
    const sender = facts.client ?? facts.from;
    if (template.includes(' lost') && facts.to !== undefined)
      expect(step.messages.some(({ lostAt }) => lostAt !== undefined)).toBe(true);
    if (template.includes('sent {command:code} to')) expect(arrows).toContain(`${name(sender)} ${name(facts.to[0])}`);
  }
}

describe.each(systems.map(({ name }) => name))('play on %s', (system) => {
  it('changes nothing, shows only real messages, and ends in the real state', () => {
    let played = 0;
    fc.assert(
      fc.property(anySeed, anyScript, (seed, script) => {
        const [session, untouched] = [openSeededSession(system, seed), openSeededSession(system, seed)];
        const [realStates, open] = [new Map(), new Set()];
        for (const line of script) {
          executeLine(untouched, line);
          for (const { n } of executeLine(session, line)) {
            realStates.set(n, clusterToJson(session.overview()));
            if (session.state.open.has(n)) open.add(n);
          }
        }
        const { sent, lost } = tracedMessages(session);
        for (const { n } of session.path().slice(-4)) {
          const [reply] = executeLine(session, `play ${n}`);
          const play = reply.rows.at(-1).play;
          if (play === undefined) {
            expect(reply.problem.what).toBe(`nothing changed during command ${n}`);
            continue;
          }
          played++;
          const result = session.state.results.get(n);
          // A conclusion about later commands draws the present cluster, and keeps the replayed one for JSON.
          const { cluster, replayed: end = cluster } = play.steps.at(-1);
          if (end !== cluster) expect(clusterToJson(cluster)).toEqual(clusterToJson(session.overview()));
          // An operation that outlasts its command plays to its result, or up to now.
          if (!open.has(n)) expect(clusterToJson(end)).toEqual(realStates.get(n));
          else if (result === undefined) expect(clusterToJson(end)).toEqual(clusterToJson(session.overview()));
          if (result !== undefined && clausesOfStep(play.steps[0])[0].facts.client !== undefined) {
            const isResult = ({ facts }) => facts.command === '' && facts.took === result.tookUs;
            const step = play.steps.find((each) => clausesOfStep(each).some(isResult));
            expect(formatDuration(step.atUs - play.before.nowUs)).toBe(formatDuration(result.tookUs));
          }
          const trials = play.steps.filter((step) => clausesOfStep(step).some(({ rule }) => rule?.isTrial));
          const elections = play.steps.filter((step) =>
            clausesOfStep(step).some(({ rule }) => rule?.effect === 'elected'),
          );
          expect(trials.filter(({ atUs }) => atUs < elections.at(-1)?.atUs).length).toBeLessThanOrEqual(
            elections.length,
          );
          for (const step of play.steps) expectArrowsWithCaptions(step, (machine) => session.state.name(machine));
          const times = play.steps.map(({ atUs }) => atUs);
          expect(times).toEqual(times.toSorted((a, b) => a - b));
          for (const { caption, messages } of play.steps) {
            expect(caption).toMatch(/^\S+ .+\.$/);
            expect(caption).not.toMatch(/undefined|NaN|\{\w+:?\w*\}|\0/);
            for (const { from, to, label, lostAt } of messages) {
              expect(from).not.toBe(to);
              expect(lostAt === undefined ? sent : lost).toContain(`${from} ${to} ${label}`);
            }
          }
        }
        for (const each of [session, untouched]) executeLine(each, 'wait 2s');
        expect(sessionFingerprint(session)).toBe(sessionFingerprint(untouched));
      }),
      propertyRunsPerCase(60, systems.length, 8),
    );
    expect(played).toBeGreaterThan(0);
  });
});
