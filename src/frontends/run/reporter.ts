import type { Problem } from '../../core/problem.ts';
import { originalTextOf, type Statement } from '../../lang/statement.ts';
import type { CommandReply, LoadedReply } from '../../session/types.ts';
import type { Block } from '../../view/block.ts';
import { type RenderOptions, render } from '../../view/render.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import type { SourceLine } from '../diagnostics.ts';

/** The totals reported at the end of a script. */
export interface ScriptSummary {
  readonly system: string;
  readonly seed: number;
  readonly commands: number;
  readonly held: number;
  readonly failed: number;
  readonly nowUs: number;
  /** True if a time or memory limit stopped the script. */
  readonly limit?: boolean;
}

/**
 * An output format of `cap-tutor run`. It receives events in order and writes the report; the
 * runner prints diagnostics separately.
 */
export interface Reporter {
  /**
   * Starts a script. `showFileName` is true if there are several scripts, so the output must
   * identify each.
   */
  begin(file: string, showFileName: boolean): void;
  /** Reports a line or command that was rejected before it ran. Line 0 means the whole script. */
  refused(problem: Problem, origin: SourceLine): void;
  /** Reports a line that holds only a comment. */
  comment?(source: string): void;
  /** Announces command number `n` before it runs. */
  command?(n: number, statement: Statement): void;
  reply(reply: CommandReply, origin: SourceLine): void;
  /** Ends a script. `summary` is undefined if the script was interrupted or never started. */
  end(summary: ScriptSummary | undefined): void;
  /** Ends the report. `interrupted` is true if a signal cut the run short. */
  finish(interrupted: boolean): void;
}

export type TextWriter = (text: string) => void;

/** Rendering for report files: 80 columns, no colour, Unicode. */
const PLAIN_RENDER_OPTIONS: RenderOptions = { width: 80, colour: false, ascii: false };

export function renderToString(blocks: readonly Block[], options: RenderOptions): string {
  return render(blocks, options)
    .map((line) => `${line}\n`)
    .join('');
}

/** A TAP or JUnit test case: an `expect` command or a rejected command. */
export interface TestCase {
  readonly kind: 'expectation' | 'refusal';
  readonly passed: boolean;
  readonly command: string;
  readonly origin: SourceLine;
  readonly expected?: string;
  readonly actual?: string;
  /** The error message of a rejected command. */
  readonly message?: string;
  /** The full output of a failed case. */
  readonly text: string;
}

/** The replies to the commands that `load` ran, if any, followed by the reply itself. */
export function withLoadedReplies(reply: CommandReply, origin: SourceLine): readonly LoadedReply[] {
  return [...(reply.loaded ?? []), { reply, origin }];
}

/** Returns the test case for a reply's own command, if it has one. */
export function testCasesOf(reply: CommandReply, origin: SourceLine): TestCase[] {
  const { problem } = reply;
  // The other rows are of background operations that ended meanwhile. `held` is set only on the row of an `expect`.
  const result = reply.rows.find((row) => row.n === reply.n);
  if (problem !== undefined) return [errorTestCase(problem, origin, originalTextOf(reply.statement))];
  return result?.held === undefined ? [] : [expectationTestCase(result, result.held, reply, origin)];
}

function expectationTestCase(row: ResultRecord, passed: boolean, reply: CommandReply, origin: SourceLine): TestCase {
  return {
    kind: 'expectation',
    passed,
    command: originalTextOf(reply.statement),
    origin,
    ...(row.expected === undefined ? {} : { expected: row.expected }),
    ...(row.actual === undefined ? {} : { actual: row.actual }),
    text: passed ? '' : renderToString(reply.blocks, PLAIN_RENDER_OPTIONS),
  };
}

export function errorTestCase(problem: Problem, origin: SourceLine, command: string = origin.source.trim()): TestCase {
  const message = problem.remedy === undefined ? problem.what : `${problem.what}; ${problem.remedy}`;
  return { kind: 'refusal', passed: false, command, origin, message, text: `${message}\n` };
}
