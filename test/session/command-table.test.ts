import { expect, it } from 'vitest';
import { listCommands, openSessionWith } from '../../src/commands/command-table.ts';
import { openSession } from '../../src/commands/index.ts';
import { isProblem } from '../../src/core/problem.ts';
import { loadSystems, systems } from '../../src/systems/index.ts';

await loadSystems();

const basicCommands = listCommands({ loaded: undefined, load: () => Promise.resolve() });

// `run` loads the analysis commands after a parse error, so no line may parse differently without them.
it.each(systems.map(({ name }) => name))(
  'without the analysis commands, %s refuses a line or gives it the same meaning',
  (system) => {
    const basic = openSessionWith(basicCommands, { system });
    const full = openSession({ system });
    const lines = full.commandTable.flatMap(({ verb, aliases = [], usage }) => [
      ...usage,
      ...[verb, ...aliases].flatMap((name) => [
        name,
        name.toUpperCase(),
        `${name} x`,
        `${name} x 1`,
        `${name.toUpperCase()} x;`,
      ]),
    ]);
    const meaningOf = (parsed) =>
      isProblem(parsed) ? 'refused' : parsed.map(({ command, text }) => [command.verb, text]);
    const accepted = lines.filter((line) => !isProblem(basic.parse(line)));
    expect(accepted).toContain('heal');
    expect(accepted).not.toContain('why');
    for (const line of accepted) expect(meaningOf(basic.parse(line)), line).toEqual(meaningOf(full.parse(line)));
  },
);
