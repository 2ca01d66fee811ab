import { BOOK_COMMANDS, bookCommandNamed } from '../../lang/book-commands.ts';
import type { SessionApi } from '../../session/types.ts';

/** Candidates to replace the characters between `from` and `to`. */
export interface LineCompletion {
  readonly from: number;
  readonly to: number;
  readonly candidates: readonly { readonly text: string }[];
}

export type CommandCompleter = Pick<SessionApi, 'complete'>;

/** Completes a simulator or book command. */
export function completeCommand(session: CommandCompleter, line: string, cursor: number): LineCompletion {
  const { from, to, candidates: sessionCandidates } = session.complete(line, cursor);
  const bookVerbs =
    from > 0 ? [] : BOOK_COMMANDS.map(({ verb }) => verb).filter((verb) => verb.startsWith(line.slice(0, to)));
  const bookArguments = bookCommandNamed(line.slice(0, from).trim())?.completions?.filter((word) =>
    word.startsWith(line.slice(from, to)),
  );
  const candidates = bookArguments ?? [...new Set([...sessionCandidates, ...bookVerbs])];
  // Append a space to a completion, unless it is an option name that still needs its value.
  return { from, to, candidates: candidates.map((word) => ({ text: word.endsWith('=') ? word : `${word} ` })) };
}
