import { commandNamed } from '../../commands/index.ts';
import { isProblem } from '../../core/problem.ts';
import { parseLine } from '../../lang/parse.ts';
import type { CommandScope } from '../../session/command.ts';
import { OMISSION_REASONS } from '../../session/recording.ts';

// When `save` leaves a command out of a script, it writes a comment such as
// `# why 3 (refers to a command that was not saved)`. A script that is opened as a lesson shows its comments as text,
// but should not show these. To tell them from an author's remark in the same form, the command must parse, and be one
// that can be left out for that reason.

const { failed, needsChapter, lostReference } = OMISSION_REASONS;

/** Matches `# COMMAND (REASON)`, perhaps with the command's own comment. Strings in the command may hold anything. */
const commentWith = (reason: string): RegExp =>
  new RegExp(String.raw`^# ((?:"(?:[^"\\]|\\.)*"|(?! \()[^"])+) \(${reason}\)(?:  (#.*))?$`);

/** Each form of the comment, with the commands that `save` can leave out for its reason. */
const FORMS: readonly (readonly [form: RegExp, verbs: readonly string[]])[] = [
  [commentWith(`${failed}.*?`), ['expect']],
  [commentWith(needsChapter), ['expect', 'hunt']],
  [commentWith(lostReference), ['expect', 'why', 'diagram', 'play', 'cancel']],
];

/** A lesson is parsed before its systems are loaded. The syntax of the commands above depends on none. */
const NO_SYSTEM = {} as CommandScope;

/** Empties a comment that `save` wrote in place of a command. The user's own comment on that command remains. */
export function withoutOmittedCommand(comment: string): string {
  for (const [form, verbs] of FORMS) {
    const [, text = '', ownComment = '#'] = form.exec(comment) ?? [];
    const statements = parseLine(text);
    const [statement, ...others] = isProblem(statements) ? [] : statements;
    if (statement === undefined || others.length > 0) continue;

    const command = commandNamed(statement.verb);
    if (command && verbs.includes(command.verb) && !isProblem(command.parse(statement, NO_SYSTEM))) return ownComment;
  }
  return comment;
}
