import { sanitizeForTerminal } from '../../core/text.ts';
import { loadSystems } from '../../systems/index.ts';
import { EXIT_CODE } from '../exit-codes.ts';

/** The headings of `--help`. They appear in the order in which their first subcommands are added. */
export const HELP_GROUP = {
  learners: 'For learners:',
  teachers: 'For teachers and authors:',
  testers: 'For testing and comparing systems:',
  everyone: 'For everyone:',
} as const;

/** Options that every subcommand accepts. */
export interface GlobalOptions {
  readonly ascii?: boolean;
  readonly book?: string;
}

/**
 * Loads the lazily bundled subcommands and all simulated systems. A subcommand that runs no cluster can start sooner by
 * importing lazy-commands.ts directly.
 */
export async function loadLazyCommands(): Promise<typeof import('../lazy-commands.ts')> {
  const [commands] = await Promise.all([import('../lazy-commands.ts'), loadSystems()]);
  return commands;
}

/** Prints the message to standard error and sets exit code 2. */
export function reportUsageError(message: string): void {
  process.stderr.write(`cap-tutor: ${sanitizeForTerminal(message)}\n`);
  process.exitCode = EXIT_CODE.usage;
}
