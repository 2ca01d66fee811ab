import { type Interpretation, interpretLine, withWhyNote } from '../../commands/prompt/interpret.ts';
import type { Problem } from '../../core/problem.ts';
import { type BookVerb, MISSING_QUERY, parseBookCommand } from '../../lang/book-commands.ts';
import type { SessionApi } from '../../session/types.ts';
import { quoteForShell } from '../diagnostics.ts';

/** The book's commands that the program also has. */
const SUBCOMMANDS: Partial<Record<BookVerb, string>> = {
  learn: 'learn',
  levels: 'levels',
  contents: 'chapters',
  practice: 'practice',
  progress: 'progress',
};

/** Like `interpretLine`, but a command of the book becomes the shell command that does the same. */
export function interpretOutsideBook(line: string, problem: Problem, session: SessionApi): Interpretation | undefined {
  const typed = parseBookCommand(line);
  if (typed?.verb === 'find')
    return typed.argument === ''
      ? { kind: 'unclear', reason: MISSING_QUERY }
      : { kind: 'search', query: typed.argument };
  const meaning = withWhyNote(interpretLine(line, problem, session), session);
  const command = parseBookCommand(meaning !== undefined && 'command' in meaning ? meaning.command : line);
  if (command === undefined || session.hasCommand(command.verb)) return meaning;
  const { verb, argument } = command;
  const subcommand = SUBCOMMANDS[verb];
  if (subcommand === undefined) {
    const note = `${verb} is a command of the book. Type quit, then open the book from the shell.`;
    return { kind: 'suggest', command: 'cap-tutor learn', note };
  }

  const words = argument === '' ? [subcommand] : [subcommand, quoteForShell(argument)];
  return { kind: 'suggest', command: `cap-tutor ${words.join(' ')}`, note: 'Type quit, then run this in the shell.' };
}
