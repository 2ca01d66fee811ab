import { describe, expect, it } from 'vitest';
import * as analysis from '../src/commands/analysis.ts';
import { listCommands } from '../src/commands/command-table.ts';
import { FAULT_COMMANDS, READ_ONLY_COMMANDS } from '../src/history/formats/cli-output-to-history.ts';
import type { Command } from '../src/session/command.ts';

const COMMANDS = listCommands({ loaded: analysis, load: () => Promise.resolve() });

const verbsOf = (isWanted: (command: Command) => boolean) =>
  COMMANDS.filter(isWanted)
    .map(({ verb }) => verb)
    .toSorted();

describe('src/history/formats/cli-output-to-history.ts', () => {
  it('has every read-only command in READ_ONLY_COMMANDS', () => {
    expect(READ_ONLY_COMMANDS.toSorted()).toEqual(verbsOf(({ changes }) => changes === 'view'));
  });

  it('has every fault command in FAULT_COMMANDS', () => {
    expect(FAULT_COMMANDS.toSorted()).toEqual(verbsOf(({ group }) => group === 'faults'));
  });
});
