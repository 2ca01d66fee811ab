import { Problem } from '../core/problem.ts';
import { clipInput } from '../core/text.ts';
import type { WordToken } from './statement.ts';
import { revealInvisible } from './unicode-characters.ts';

const NAME = /^[A-Za-z](?:[A-Za-z0-9_./-]*[A-Za-z0-9])?$/;
const KEY = /^(?=[A-Za-z]|\/[\w.])[\w./:-]*[A-Za-z0-9]$/;

/**
 * Names of nodes, keys and clients are ASCII and case-sensitive. They begin with a letter, end in a
 * letter or digit, and may also contain `_`, `-`, `.` and `/`. A key may also begin with `/` and
 * contain `:`. `noun` is the kind of name, such as `node` or `key`.
 */
export function validateName(word: WordToken, noun: string): Problem | undefined {
  if ((noun === 'key' ? KEY : NAME).test(word.text)) return undefined;
  const { from, to } = word;
  const at = {
    from,
    to,
    ...(word.line === undefined ? {} : { line: word.line }),
    ...(word.file === undefined ? {} : { file: word.file }),
  };
  return new Problem(
    `"${clipInput(revealInvisible(word.text))}" is not a valid ${noun} name`,
    noun === 'key'
      ? 'keys begin with a letter or /, end in a letter or digit, and contain only A-Z a-z 0-9 _ - . / :'
      : 'names begin with a letter, end in a letter or digit, and contain only A-Z a-z 0-9 _ - . /',
    at,
  );
}

export function isValidName(text: string): boolean {
  return NAME.test(text);
}
