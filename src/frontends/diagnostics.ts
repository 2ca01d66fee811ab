import { Problem } from '../core/problem.ts';
import { quoteShellWord } from '../core/shell-words.ts';
import { sanitizeForTerminal } from '../core/text.ts';
import { errorRangeOf, underlineWithCarets } from '../view/error-display.ts';
import { EXIT_CODE } from './exit-codes.ts';

/** A line of a script and its location. */
export interface SourceLine {
  readonly file: string;
  readonly line: number;
  /** The full text of the line. */
  readonly source: string;
}

/**
 * Formats a problem like a compiler error: `file:line:column: message`, the source line with
 * carets, and the remedy. Columns start at 1.
 */
export function formatDiagnostic(problem: Problem, origin: SourceLine): string {
  const { from, to } = errorRangeOf(problem, origin.source);
  const out = [
    `${sanitizeForTerminal(origin.file)}:${origin.line}:${from + 1}: ${sanitizeForTerminal(problem.what)}`,
    ...underlineWithCarets(origin.source, from, to),
  ];
  if (problem.remedy !== undefined) out.push(`  ${sanitizeForTerminal(problem.remedy)}`);
  return `${out.join('\n')}\n`;
}

/** Formats a problem that has no source location, such as a bad argument or an unreadable file. */
export function formatErrorMessage(problem: Problem): string {
  const remedy = problem.remedy === undefined ? '' : `\n  ${sanitizeForTerminal(problem.remedy)}`;
  return `cap-tutor: ${sanitizeForTerminal(problem.what)}${remedy}\n`;
}

export function formatWarning({ what, remedy }: Problem): string {
  return formatErrorMessage(new Problem(`warning: ${what}`, remedy));
}

/** The warning for a file that is left out of a report on a class. The problem starts with the file's path. */
export const formatSkipped = ({ what, remedy }: Problem): string =>
  formatWarning(new Problem(`skipped ${what}`, remedy));

/** Prints a problem that has no source location to standard error and returns the exit code for it. */
export function reportProblem(problem: Problem): number {
  process.stderr.write(formatErrorMessage(problem));
  return EXIT_CODE.usage;
}

/** Formats a problem in a chapter as `file:line:column: message`. */
export function formatChapterProblem({ what, remedy, at }: Problem): string {
  const place = at?.file === undefined ? 'cap-tutor' : `${at.file}:${at.line ?? 1}:${at.from + 1}`;
  return `${sanitizeForTerminal(`${place}: ${what}`)}\n${remedy === undefined ? '' : `  ${sanitizeForTerminal(remedy)}\n`}`;
}

/** Quotes an argument of a suggested command for this platform's shells. */
export const quoteForShell = (word: string): string => quoteShellWord(word, process.platform === 'win32');

/** Adds the way to get a console where the user may be in Git Bash, whose own window can lack one. */
export function withConsoleAdvice(remedy: string): string {
  const mayBeGitBash = process.platform === 'win32' || process.env['MSYSTEM'] !== undefined;
  if (!mayBeGitBash) return remedy;
  return `${remedy}. If you use Git Bash, open it in Windows Terminal. Or set the Windows environment variable MSYS=enable_pcon and restart Git Bash`;
}

/** Suggests the web page to a user who has no full-screen terminal. Without `lesson`, it is for the built-in book. */
export function suggestWebPage(lesson: string | undefined): string {
  const output = lesson === undefined ? 'book' : lesson === 'levels' ? lesson : 'lesson';
  const input = lesson === undefined ? '' : ` ${quoteForShell(lesson)}`;
  return `\`cap-tutor export${input} -o ${output}.html\` writes the same as a web page`;
}
