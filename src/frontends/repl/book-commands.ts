import { type Interpretation, interpretLine } from '../../commands/prompt/interpret.ts';
import type { Problem } from '../../core/problem.ts';
import { type BookVerb, parseBookCommand } from '../../lang/book-commands.ts';
import type { SessionApi } from '../../session/types.ts';

/** The book's commands that the program also has. */
const SUBCOMMANDS: Partial<Record<BookVerb, string>> = {
  learn: 'learn',
  levels: 'levels',
  contents: 'chapters',
  practice: 'practice',
  progress: 'progress',
};

interface Search {
  readonly kind: 'search';
  readonly query: string;
}

/** Like `interpretLine`, but a command of the book becomes the shell command that does the same. */
export function interpretOutsideBook(line: string, problem: Problem, session: SessionApi): Interpretation | Search | undefined {
  const meaning = interpretLine(line, problem, session);
  const command = parseBookCommand(meaning !== undefined && 'command' in meaning ? meaning.command : line);
  // Here the results cover nothing, and no question is open.
  if (command === undefined && meaning?.kind === 'unclear' && meaning.isSearchable === true) return { kind: 'search', query: line.trim() };
  if (command === undefined || session.hasCommand(command.verb)) return meaning;
  const { verb, argument } = command;
  if (verb === 'find' && argument !== '') return { kind: 'search', query: argument };
  const subcommand = SUBCOMMANDS[verb];
  return subcommand === undefined
    ? {
        kind: 'suggest',
        command: 'cap-tutor learn',
        note: `${verb} is a command of the book. Type quit, then open the book from the shell.`,
      }
    : { kind: 'suggest', command: `cap-tutor ${subcommand} ${argument}`.trim(), note: 'Type quit, then run this in the shell.' };
}
