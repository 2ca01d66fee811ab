import { expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { isProblem } from '../../src/core/problem.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { formatStatement } from '../../src/lang/format.ts';
import { parseLine } from '../../src/lang/parse.ts';
import { runStatement } from '../../src/session/run-statement.ts';

const { raw } = String;

/** The paths that a line reads and writes. */
function pathsOf(line: string, windowsPaths: boolean = false): readonly string[] {
  const paths: string[] = [];
  const read = (path: string): string => {
    paths.push(path);
    return '';
  };
  const write = (path: string): object => {
    paths.push(path);
    return {};
  };
  const session = openSession({ files: { windowsPaths, read, write } });
  const statements = session.parse(line);
  if (isProblem(statements)) throw new Error(`${line}: ${statements}`);
  for (const statement of statements) runToCompletion(runStatement(session, statement));
  return paths;
}

it.each([
  raw`C:\work\My Lab\c.cap`,
  raw`C:\temp\notes.cap`,
  'c:\\users\\u0041.cap',
  'C:\\temp\\',
  raw`C:\a;b & c\#1 O'Neil.cap`,
  raw`\\server\share\c.cap`,
  raw`\\nas\backup\test.cap`,
  raw`\\?\C:\temp\notes.cap`,
  raw`..\My Lab\notes.cap`,
])('save and load keep the backslashes of "%s"', (path) => {
  const line = `save "${path}"; LOAD "${path}"; save force=true "${path}"; > load “${path}” # "note"`;
  expect(pathsOf(line)).toEqual([path, path, path, path]);
  const statements = parseLine(line);
  expect(
    isProblem(statements) ? statements : statements.flatMap((statement) => pathsOf(formatStatement(statement))),
  ).toEqual(pathsOf(line));
});

it.each([
  raw`"C:\\temp\\notes.cap"`,
  raw`"C:\/temp\/notes.cap"`,
  raw`"\\\\nas\\backup\\test.cap"`,
  raw`"\\temp\\notes.cap"`,
  raw`"a\"b.cap"`,
  '"caf\\u00e9.cap"',
])('%s is still a JSON string on every platform', (json) => {
  for (const windows of [false, true]) expect(pathsOf(`save ${json}`, windows)).toEqual([JSON.parse(json)]);
});

it('an escape for a control character is a separator only on Windows', () => {
  const line = raw`save "tests\notes.cap"; load ".\backup\test.cap"`;
  expect(pathsOf(line, true)).toEqual([raw`tests\notes.cap`, raw`.\backup\test.cap`]);
  expect(pathsOf(line)).toEqual(['tests\notes.cap', '.\backup\test.cap']);
});

it('a value that looks like a path keeps its JSON escapes', () => {
  expect(parseLine(raw`set save "C:\temp"`)).toMatchObject([{ words: [{ text: 'save' }, { text: 'C:\temp' }] }]);
  expect(parseLine(raw`save a; set x "C:\work"`)).toMatchObject({ what: raw`"\w" is not a valid escape` });
});
