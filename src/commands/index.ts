import type { Command } from '../session/command.ts';
import type { Session } from '../session/session.ts';
import type { SessionOptions } from '../session/types.ts';
import { systems } from '../systems/index.ts';
import * as analysis from './analysis.ts';
import { listCommands, openSessionWith } from './command-table.ts';

const COMMANDS = listCommands({ loaded: analysis, load: () => Promise.resolve() });

/** A command that every system has, by its verb or an alias. For code that has no cluster to ask. */
export const commandNamed = (name: string): Command | undefined =>
  COMMANDS.find(({ verb }) => verb === name) ?? COMMANDS.find(({ aliases }) => aliases?.includes(name));

/** True for a verb of the simulator or of any system. */
export const isKnownVerb = (verb: string): boolean => commandNamed(verb) !== undefined || isSystemVerb(verb);

export const isSystemVerb = (verb: string): boolean => systems.some(({ verbs }) => verbs.includes(verb));

/** Creates a session with all commands. Throws if the system or nodes are invalid. */
export const openSession = (options: SessionOptions = {}): Session => openSessionWith(COMMANDS, options);
