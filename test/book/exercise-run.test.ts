import { describe, expect, it } from 'vitest';
import { ExerciseRun } from '../../src/book/exercises/do/exercise-run.ts';
import { EMPTY_EXERCISE_PROGRESS } from '../../src/book/progress.ts';
import { isProblem } from '../../src/core/problem.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { parseLine } from '../../src/lang/parse.ts';
import { runStatement } from '../../src/session/run-statement.ts';
import { buildCommandExercise, COMMAND_EXERCISE_YAML, openTestSession } from './chapter-fixtures.ts';

function typeAndGrade(run: ExerciseRun, source: string) {
  const parsed = parseLine(source);
  for (const statement of isProblem(parsed) ? [] : parsed) runToCompletion(runStatement(run.session, statement));
  return runToCompletion(run.grade());
}

describe('a command exercise', () => {
  const exercise = buildCommandExercise(COMMAND_EXERCISE_YAML);
  const start = (): ExerciseRun => {
    const run = new ExerciseRun(exercise, openTestSession);
    runToCompletion(run.start());
    return run;
  };

  it('is solved by any commands that reach the goal', () => {
    const run = start();
    expect(typeAndGrade(run, 'pause c 10s').solved).toBe(false);
    expect(typeAndGrade(run, 'cut a c; cut b c; set x pear').solved).toBe(false);
    expect(typeAndGrade(run, 'resume c').solved).toBe(false);
    expect(typeAndGrade(run, 'alice: read x@c --consistency=s').solved).toBe(true);
    expect(run.state).toMatchObject({ status: 'solved', boxes: [{ label: 'stale', isTicked: true }] });
  });

  it('is not solved if the command limit is exceeded', () => {
    const run = new ExerciseRun({ ...exercise, most: 3 }, openTestSession);
    runToCompletion(run.start());
    expect(typeAndGrade(run, 'partition c; set x pear; wait 1s; read x@c level=serializable').solved).toBe(false);
    expect(run.state.feedback).toContain('in 4 commands');
    expect(run.state.boxes).toMatchObject([
      { label: 'stale', isTicked: true },
      { label: 'at most 3 commands', isTicked: false, finding: 'you have used 4' },
    ]);
    expect(typeAndGrade(run, 'undo 2; read x@c level=serializable').solved).toBe(true);
  });

  it('leaves the session unchanged when grading', () => {
    const run = start();
    const { commands, expectations } = run.session;
    const script = run.session.script();
    runToCompletion(run.grade());
    expect(run.session.script()).toBe(script);
    expect([run.session.commands, run.session.expectations]).toEqual([commands, expectations]);
  });

  it('gives near-miss feedback only while the cluster state matches', () => {
    const run = start();
    expect(typeAndGrade(run, 'partition c').nearMiss).toBeUndefined();
    typeAndGrade(run, 'alice@c: read x level=serializable');
    expect(run.state).toMatchObject({ status: 'open', commandCount: 2, feedback: 'Nothing newer was written.' });
    typeAndGrade(run, 'set x apple');
    expect(run.state.feedback).toBeUndefined();
    typeAndGrade(run, 'read  x @c');
    expect(run.state.feedback).toBe('An ordinary read refuses.');
  });

  it('counts only state-changing commands that were not undone', () => {
    const run = start();
    typeAndGrade(run, 'partition c');
    typeAndGrade(run, 'show');
    typeAndGrade(run, 'nonsense: set');
    typeAndGrade(run, 'set x apple');
    typeAndGrade(run, 'undo');
    expect(run.state.commandCount).toBe(1);
  });
});

describe('hints, solutions and skipping', () => {
  const run = (): ExerciseRun => new ExerciseRun(buildCommandExercise(COMMAND_EXERCISE_YAML), openTestSession);

  it('reveals hints one at a time until none are left', () => {
    const exerciseRun = run();
    expect([exerciseRun.hint(), exerciseRun.hint(), exerciseRun.hint()]).toEqual([
      'Cut somebody off.',
      'Then ask it for its own copy.',
      undefined,
    ]);
    expect(exerciseRun.state).toMatchObject({ hints: ['Cut somebody off.', 'Then ask it for its own copy.'] });
  });

  it('shows a working solution and records that it was seen', () => {
    const exerciseRun = run();
    runToCompletion(exerciseRun.start());
    const lines = exerciseRun.solution();
    expect(lines).toEqual(['partition c', 'set x apple @a', 'read x@c level=serializable']);
    for (const line of lines) typeAndGrade(exerciseRun, line);
    expect(exerciseRun.progress).toMatchObject({ state: 'solved', sawSolution: true });
  });

  it('allows solving a skipped exercise, but not skipping a solved one', () => {
    const exerciseRun = run();
    runToCompletion(exerciseRun.start());
    exerciseRun.skip();
    expect(exerciseRun.state.status).toBe('skipped');
    for (const line of exerciseRun.solution()) typeAndGrade(exerciseRun, line);
    expect(exerciseRun.state.status).toBe('solved');
    exerciseRun.skip();
    expect(exerciseRun.state.status).toBe('solved');
  });

  it('restores saved progress', () => {
    const exerciseRun = new ExerciseRun(buildCommandExercise(COMMAND_EXERCISE_YAML), openTestSession, {
      ...EMPTY_EXERCISE_PROGRESS,
      state: 'skipped',
      attempts: 3,
      hints: 1,
    });
    expect(exerciseRun.state).toMatchObject({ status: 'skipped', attempts: 3, hints: ['Cut somebody off.'] });
  });

  it('reports a broken setup', () => {
    const broken = new ExerciseRun(
      buildCommandExercise(COMMAND_EXERCISE_YAML.replace('wait 1s', 'partition z')),
      openTestSession,
    );
    runToCompletion(broken.start());
    expect(broken.state.problem?.toString()).toMatch(/z/);
  });
});
