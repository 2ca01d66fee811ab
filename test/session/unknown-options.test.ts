import { expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { isProblem } from '../../src/core/problem.ts';
import { executeVerbatim, sessionFingerprint } from '../harness/session-scripts.ts';
import { systems } from '../harness/systems.ts';

/** Every documented form of every command, and the faults of each process on the first node. */
function listForms(session) {
  const { system, world, nodes } = session.state;
  const processes = world.machines[0].processes.filter((process) => world.runsHere(process));
  return [
    ...session.commandTable.flatMap(({ usage, example }) => [...usage, example]),
    ...system.operations.map(({ example }) => example),
    ...processes.flatMap(({ kind }) => ['crash', 'restart'].map((verb) => `${verb} ${kind.spec.name}@${nodes[0]}`)),
  ].filter((form) => !isProblem(session.parse(form)));
}

it.each(systems.map(({ name }) => name))(
  'every command on %s names an unknown option, and changes nothing',
  (system) => {
    const session = openSession({ system });
    const before = sessionFingerprint(session);
    const forms = [...new Set(listForms(session))];
    expect(forms.length).toBeGreaterThan(80);

    const ignoring = forms.filter((form) => {
      const line = form.replace(/( &)?$/, ' banana=true$1');
      const parsed = session.parse(line);
      const problem = isProblem(parsed) ? parsed : executeVerbatim(session, line).at(-1).problem;
      const isNamed = problem?.what.includes('banana') || problem?.at?.from === line.indexOf('banana');
      return !isNamed || problem.remedy === undefined;
    });
    expect(ignoring).toEqual([]);
    expect(sessionFingerprint(session)).toBe(before);
  },
);
