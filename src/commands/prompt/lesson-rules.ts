import type { Problem } from '../../core/problem.ts';
import { likelyTypoOf } from '../../core/suggest.ts';
import { BOOK_COMMANDS, bookCommandNamed, parseBookCommand } from '../../lang/book-commands.ts';
import { UnavailableCommand, UnknownCommand } from '../../session/command-suggestions.ts';
import { commandNamed } from '../index.ts';
import type { CommandAdvice, Interpretation, ReferenceRequest } from './interpret.ts';

// How a lesson restricts the replies that a free prompt would give.

/** Replaces an error that has no remedy, or only that of starting another system or the book. */
export function withoutDeadEnd(problem: Problem, line: string): Interpretation | undefined {
  const book =
    problem instanceof UnavailableCommand
      ? bookCommandNamed(line.slice(problem.at?.from, problem.at?.to).toLowerCase())
      : undefined;
  if (book !== undefined) return { kind: 'unclear', reason: `\`${book.verb}\` works only on a line of its own.` };
  const isDeadEnd =
    problem instanceof UnavailableCommand || (problem instanceof UnknownCommand && !problem.hasSpecificRemedy);
  if (!isDeadEnd) return undefined;
  const command = respellAsBookCommand(line);
  return command === undefined
    ? { kind: 'unclear', reason: `✗ ${problem.what}.` }
    : { kind: 'suggest', command, problem };
}

/** As in `level 5`. With any other argument than a number, the line may be a sentence. */
function respellAsBookCommand(line: string): string | undefined {
  const [, typed = '', argument = ''] = /^(\w+)( [\d.]+)?$/.exec(line.toLowerCase()) ?? [];
  const verbs = BOOK_COMMANDS.map(({ verb }) => verb);
  const command = `${likelyTypoOf(typed, verbs) ?? ''}${argument}`;
  return parseBookCommand(command) && command;
}

interface LessonPlace {
  readonly isExercise: boolean;
  readonly isQuestionOpen: boolean;
}

/** Drops advice that does not apply here. A command that could answer an open question is only named. */
export function adaptToLesson(
  line: string,
  meaning: Interpretation,
  { isExercise, isQuestionOpen }: LessonPlace,
): ReferenceRequest | CommandAdvice | undefined {
  if (!('command' in meaning)) return meaning;
  const [verb = ''] = meaning.command.split(' ');
  if (verb === 'use' && isExercise)
    return meaning.problem === undefined ? { kind: 'unclear' } : withoutDeadEnd(meaning.problem, line);
  if (verb === 'solution' && !isExercise && !isQuestionOpen) return { kind: 'unclear', reason: 'No question is open.' };
  if (!isQuestionOpen || meaning.kind === 'suggest' || commandNamed(verb)?.isReference === true) return meaning;
  if (verb === 'why') return { kind: 'lesson-help' };
  // A node's name alone may be meant as the answer.
  if (verb === 'state' && !line.includes(' ')) return { kind: 'unclear' };
  return { ...meaning, kind: 'suggest', note: 'A question is open, and this command could give away its answer.' };
}
