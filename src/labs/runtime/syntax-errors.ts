import { Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';

/** What acorn throws. Columns count from 0. */
export interface ParseError extends SyntaxError {
  readonly pos?: number;
  readonly loc?: { readonly line: number; readonly column: number };
}

const MAX_QUOTED_LENGTH = 100;
const TYPE_SYNTAX = /^([:<?!]|(as|satisfies|implements)\b)/;
const TYPE_DECLARATION = /^\s*(export\s+)?(type|interface|enum|declare|private|public|protected|readonly)\s+\w/;

const lineAt = (source: string, line: number): string => source.split(/\r\n|[\n\r\u2028\u2029]/)[line - 1] ?? '';

/** A long line is shown around the column. */
function quoteLine(text: string, column: number = 0): string {
  const start = column < MAX_QUOTED_LENGTH ? 0 : column - MAX_QUOTED_LENGTH / 2;
  return `\`${start > 0 ? '…' : ''}${clipInput(text.slice(start).trim(), MAX_QUOTED_LENGTH)}\``;
}

export function explainParseError(file: string, source: string, { message, pos, loc }: ParseError): Problem {
  const error = `SyntaxError: ${message.replace(/ \(\d+:\d+\)$/, '')}`;
  if (loc === undefined) return new Problem(`${file}: ${error}`, 'correct the file and try again');
  const place = `${file}:${loc.line}:${loc.column + 1}`;
  if (pos === source.length)
    return new Problem(
      `${place}: SyntaxError: Unexpected end of file`,
      'finish the last statement, and close every brace and bracket',
    );
  const text = lineAt(source, loc.line);
  const mayBeTypeScript =
    /\.[cm]?ts$/.test(file) || TYPE_SYNTAX.test(text.slice(loc.column)) || TYPE_DECLARATION.test(text);
  return new Problem(
    `${place}: ${error} in ${quoteLine(text, loc.column)}`,
    mayBeTypeScript
      ? 'a solution is plain JavaScript; if this is TypeScript, remove the types'
      : 'correct the file and try again',
  );
}

/** The parser accepts more than the engine does: a module's syntax, and that of newer versions. */
export function explainCompileError(error: string, source: string, line: number | undefined): Problem {
  if (line === undefined) return new Problem(error, 'correct the file and try again');
  const text = lineAt(source, line);
  const remedy = /\bawait\b(?! using)|\bimport\.meta\b/.test(text)
    ? 'use `await` only inside an async function, and no `import.meta`'
    : 'this version of Node.js does not accept that syntax; rewrite the line';
  return new Problem(`${error} in ${quoteLine(text)}`, remedy);
}
