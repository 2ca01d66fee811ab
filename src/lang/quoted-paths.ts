import { isProblem } from '../core/problem.ts';
import { type Quotation, readQuotation } from './normalize-quotes.ts';
import { quote, unquote } from './quoted-strings.ts';

/** Matches the start of a command whose argument is a path. */
export const PATH_COMMAND = /^(?:[^ :="]+: *)?(?:save|load) +(?:\S+ *= *\S+ +)?$/i;

/** A text with a backslash, in ASCII double quotes (group 1) or typographic ones (group 2). */
const QUOTED_WITH_BACKSLASH = /"(?=[^"]*\\)([^"]*)"|[“”„](?=[^"“”]*\\)([^"“”]*)[“”]/y;
/** A drive and one backslash. A path with JSON escapes has `\\` or `\/` there. */
const DRIVE = /^[A-Za-z]:\\(?![\\/])/;
/** The start of a network path, `\\server\share`. */
const UNC = /^\\\\[^\\]/;
/** The characters that the JSON escapes `\b`, `\f`, `\n`, `\r` and `\t` stand for. */
const ESCAPED_CONTROLS = /[\b\f\n\r\t]/g;

/**
 * Like `readQuotation`, but keeps the backslashes of a Windows path such as `"C:\temp\notes.cap"`.
 * A path written with JSON escapes, `"C:\\temp\\notes.cap"`, is still decoded.
 */
export function readQuotedPath(line: string, from: number): Quotation | undefined {
  const asJson = readQuotation(line, from);
  QUOTED_WITH_BACKSLASH.lastIndex = from;
  const found = QUOTED_WITH_BACKSLASH.exec(line);
  const path = found?.[1] ?? found?.[2];
  if (path === undefined) return asJson;

  const asWritten = { end: QUOTED_WITH_BACKSLASH.lastIndex, standard: quote(path) };
  if (asJson === undefined || DRIVE.test(path)) return asWritten;

  const json = asJson.standard ?? line.slice(from, asJson.end);
  const decoded = unquote(json, 0, json.length, {});
  if (isProblem(decoded)) return asWritten;
  // `"\\server\notes"` happens to be valid JSON, but decoding it would make a newline of `\n`.
  const hasControlCharacter = restoreBackslashes(decoded) !== decoded;
  return UNC.test(path) && hasControlCharacter ? asWritten : asJson;
}

/**
 * Undoes the escapes in a relative path such as `"tests\notes.cap"`, which is also a JSON string.
 * This is safe only on Windows, where a file name cannot contain a control character.
 */
export function restoreBackslashes(path: string): string {
  return path.replace(ESCAPED_CONTROLS, (control) => quote(control).slice(1, -1));
}
