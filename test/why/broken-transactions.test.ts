import { describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { followAdvice, run, systemsWith } from './follow-advice.ts';

const mayRepeat = (n) => `may apply the change twice: to a real client, the outcome of command ${n} is unknown`;
const OUTSIDE = 'runs outside the rolled-back transaction, whose earlier writes stay undone';

describe.each(systemsWith('begin'))('a transfer on %s', (system) => {
  const start = `${system}; set alice 100; set bob 100; settle; begin; add alice -30`;
  const cutOff = `${start}; partition you`;

  /** The two balances after following the first remedy and committing. */
  const followFirst = (script) =>
    ['alice', 'bob'].map((key) => followAdvice(script, `commit; read ${key} @a`).remedies[0].value);

  it.each(['partition you', 'powerloss a', 'crash a'])('is repeated whole if its credit fails after %s', (fault) => {
    expect(followFirst(`${start}; ${fault}; add bob 30`)).toEqual(['70', '130']);
  });

  it.each([
    'begin; add alice -30; add bob 30; commit',
    'begin; add alice -30',
    'add alice -30',
    'begin; set alice 70; set bob 130; commit',
    'ben: begin; ben: add alice -30; ben: add bob 30; ben: commit',
  ])('is not offered again after `%s`', (steps) => {
    const { remedies } = followAdvice(`${cutOff}; add bob 30; heal; ${steps}`, 'read bob', 8);
    expect(remedies.filter(({ command }) => command.includes('add'))).toEqual([]);
  });

  it('is offered again if only the network has been healed since', () => {
    const { remedies } = followAdvice(`${cutOff}; add bob 30; heal`, 'commit; read bob', 8);
    expect(remedies[0]).toMatchObject({ command: 'begin; add alice -30; add bob 30', value: '130' });
  });

  it('warns that a second attempt at the credit would run alone', () => {
    const { remedies } = followAdvice(`${cutOff}; add bob 30; add bob 30 @a`, 'read bob');
    expect(remedies[0]).toMatchObject({ command: 'heal; add bob 30 @a', caveat: `${mayRepeat(9)}; ${OUTSIDE}` });
  });

  it.each(['wait 1s', 'ben: read bob'])('still warns after `%s`', (step) => {
    const { remedies } = followAdvice(`${cutOff}; add bob 30; ${step}; add bob 30 @a`, 'read bob');
    expect(remedies[0].caveat).toContain(OUTSIDE);
  });

  it.each(['wait 1s', 'read bob @a'])('warns of a first attempt at the credit after `%s`', (step) => {
    const { remedies } = followAdvice(`${cutOff}; read alice; ${step}; add bob 30 @a`, 'read bob');
    expect(remedies[0].caveat).toContain(OUTSIDE);
  });

  it('gives no such warning once its client has rolled back', () => {
    const { remedies } = followAdvice(`${cutOff}; add bob 30; rollback; add bob 30 @a`, 'read bob');
    expect(remedies[0]).toMatchObject({ command: 'heal; add bob 30 @a', caveat: mayRepeat(10) });
  });

  it.each(['heal; set fee 1; partition you', 'wait 1m'])('warns for another key too, even after `%s`', (steps) => {
    const { remedies } = followAdvice(`${cutOff}; add bob 30; ${steps}; set y 2 @a`, 'read y');
    expect(remedies[0].caveat).toContain(OUTSIDE);
  });

  it('still warns of the credit after a write to another key', () => {
    const { remedies } = followAdvice(
      `${cutOff}; add bob 30; heal; set fee 1; partition you; add bob 30 @a`,
      'read bob',
    );
    expect(remedies[0].caveat).toContain(OUTSIDE);
  });

  it('gives none if the transaction had written nothing', () => {
    const script = `${system}; set bob 100; settle; begin; read bob; partition you; read bob; set bob 1 @a`;
    const { remedies } = followAdvice(script, 'read bob');
    expect(remedies).not.toEqual([]);
    expect(JSON.stringify(remedies)).not.toContain(OUTSIDE);
  });

  it('is not committed without a statement that was still running', () => {
    const script = `${start}; pause a 1s; add bob 30 & commit`;
    const { remedies } = followAdvice(script, 'read bob', 9);
    expect(remedies.filter(({ command }) => command.includes('commit'))).toEqual([]);
  });
});

it('warns that a credit would run alone after a nested begin has failed', () => {
  const script = 'postgresql; set alice 100; set bob 100; begin; add alice -30; partition you; begin; add bob 30';
  expect(followAdvice(script, 'read bob').remedies).toMatchObject([
    { command: 'heal; add bob 30', caveat: `${mayRepeat(8)}; ${OUTSIDE}` },
  ]);
});

/** The explanation of command `n`, which must have failed with `error`. */
function explainFailure(script, n, error) {
  const session = openSession();
  run(session, `use ${script}`);
  expect(session.state.results.get(n).error).toMatch(error);
  return run(session, `why ${n}`).explanation;
}

describe("a deadlock's victim", () => {
  const CROSSED = 'ana: begin; bo: begin; ana: set x 1; bo: set y 1; ana: set y 2 &; wait 1ms; bo: set x 2';

  it.each([
    ['postgresql', 6, 'Its client must run `rollback`, start it again from `begin`'],
    ['rdbms', 6, 'Its client must run `rollback`, start it again from `begin`'],
    ['mysql', 8, 'Its client must start it again from `begin`'],
  ])('is told to start again on %s', (system, victim, advice) => {
    const { summary } = explainFailure(`${system}; ${CROSSED}`, victim, /deadlock/i);
    expect(summary).toContain(advice);
  });

  it("is not told to wait for the winner's statement", () => {
    expect(explainFailure(`mysql; ${CROSSED}`, 8, /deadlock/i).remedies).toEqual([]);
  });

  it('is not told to begin if it was in no transaction', () => {
    const waiting = 'ana: begin; ana: set y 1; ana: read x; bo: set x 2 &; wait 1ms; cy: begin; cy: read x &; wait 1ms';
    const script = `mysql isolation=serializable; set x 1; ${waiting}; ana: set x 3; wait`;
    const { summary } = explainFailure(script, 6, /deadlock/i);
    expect(summary).toContain('its client can send it again');
    expect(summary).not.toContain('begin');
  });
});

describe("MySQL's lock timeout", () => {
  const LOCKED = 'mysql; ana: begin; ana: add q 1';
  const SCOPE = 'Only the statement was rolled back: its transaction was still open.';

  it('leaves the rest of a transaction in place, and says so', () => {
    const script = `${LOCKED}; bo: begin; bo: add p -10; bo: add q 10`;
    expect(explainFailure(script, 6, /Lock wait timeout/).summary).toContain(SCOPE);
    expect(run(openSession(), `use ${script}; bo: commit; read p`).value).toBe(-10);
  });

  it('mentions no transaction if there was none', () => {
    expect(explainFailure(`${LOCKED}; bo: add q 10`, 4, /Lock wait timeout/).summary).not.toContain('transaction');
  });
});

it.each([
  'postgresql synchronous_standby_names=b; crash b; begin; set x 1; commit; set y 1',
  'mysql rpl_semi_sync_source_enabled=ON; crash b c; begin; set x 1; commit & wait 1s; set y 1 & wait 1s',
])('a transaction whose commit is pending is not called rolled back: %s', (script) => {
  const { remedies } = followAdvice(script, 'read x @a');
  expect(remedies).not.toEqual([]);
  for (const { caveat, value } of remedies) {
    expect(caveat).not.toContain(OUTSIDE);
    expect(value).toBe('1');
  }
});
