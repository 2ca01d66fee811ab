import { pushAll } from '../../core/arrays.ts';
import { hasMarkdownName } from '../../core/markdown-names.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import type { Statement } from '../../lang/statement.ts';
import type { SessionApi } from '../../session/types.ts';
import { quoteForShell, type SourceLine } from '../diagnostics.ts';
import { yieldToEventLoop } from '../io/job-runner.ts';
import { MAX_PARSE_ERRORS, TOO_MANY_ERRORS } from '../io/script-limits.ts';

/** A statement and its source line. */
export interface LocatedStatement {
  /** Absent for a comment line. */
  readonly statement?: Statement;
  readonly origin: SourceLine;
}

export function locateStatements(statements: readonly Statement[], origin: SourceLine): readonly LocatedStatement[] {
  if (statements.length === 0 && origin.source.includes('#')) return [{ origin }];
  return statements.map((statement) => ({ statement, origin }));
}

export interface ParsedScript {
  readonly statements: readonly LocatedStatement[];
  readonly problems: readonly { readonly problem: Problem; readonly origin: SourceLine }[];
  /** The line at which `shouldStop` ended the parsing, for example at a time or memory limit. */
  readonly stoppedAt?: SourceLine;
}

/**
 * Parses a whole script, tracking the system selected by each `use`. A script with problems must
 * not be run. `shouldStop` is asked before each line, with the number of problems so far.
 */
export async function parseScript(
  session: SessionApi,
  text: string,
  file: string,
  shouldStop: (problems: number) => boolean,
): Promise<ParsedScript> {
  const statements: LocatedStatement[] = [];
  const problems: { problem: Problem; origin: SourceLine }[] = [];
  // `session.parse` updates this at each `use`.
  const scope = { system: session.system };
  for (const [i, raw] of text.split('\n').entries()) {
    const source = raw.endsWith('\r') ? raw.slice(0, -1) : raw;
    const origin = { file, line: i + 1, source };
    await yieldToEventLoop();
    if (shouldStop(problems.length)) return { statements: [], problems, stoppedAt: origin };
    const parsed = session.parse(source, scope, { file, line: i + 1 });
    if (!isProblem(parsed)) {
      pushAll(statements, locateStatements(parsed, origin));
      continue;
    }

    // A valid script runs whatever its name, so the extension matters only after an error.
    if (hasMarkdownName(file)) return { statements: [], problems: [{ problem: explainMarkdownFile(file), origin }] };
    if (problems.length === MAX_PARSE_ERRORS)
      return { statements, problems: [...problems, { problem: TOO_MANY_ERRORS, origin }] };
    problems.push({ problem: parsed, origin });
  }
  return { statements, problems };
}

function explainMarkdownFile(file: string): Problem {
  const path = quoteForShell(file);
  const remedy = `test it with \`cap-tutor verify ${path}\` or show it with \`cap-tutor present ${path}\``;
  return new Problem('`run` takes a script, but this file is Markdown', remedy);
}
