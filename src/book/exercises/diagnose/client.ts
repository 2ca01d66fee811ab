import { commandNamed } from '../../../commands/index.ts';
import { type Interpretation, interpretLine } from '../../../commands/prompt/interpret.ts';
import { withoutDeadEnd } from '../../../commands/prompt/lesson-rules.ts';
import { isProblem, Problem } from '../../../core/problem.ts';
import type { Glossary } from '../../../glossary/glossary.ts';
import { parseBookCommand } from '../../../lang/book-commands.ts';
import type { Statement } from '../../../lang/statement.ts';
import type { CommandReply, SessionApi, TabCompletion } from '../../../session/types.ts';
import { findSystem } from '../../../systems/index.ts';
import { type Block, type Line, styled, textBlock } from '../../../view/block.ts';
import { problemBlocks } from '../../../view/error-display.ts';
import { errorLines, summarizeOutcome, tableLines } from '../../../view/operation-result.ts';
import { formatRoundedTime } from '../../../view/rounded-time.ts';
import type { ResultRecord } from '../../../view/view-model.ts';
import { runStatement } from '../../run/statements.ts';
import type { CommandLine, Task } from '../../types.ts';
import { hasRunAll } from '../hints.ts';
import type { ClientAccess } from '../interaction.ts';
import { explainNodeAsKey, withPattern } from '../patterns.ts';

// In a diagnose exercise, the cluster has a hidden fault, which the reader must name from what a client can observe.
// The probes are the author's commands for telling the faults apart. Nothing but the replies to the reader's requests
// may reveal the fault, so this class refuses other commands and words the results itself. A row is the result of one
// command, and `n` is that command's number.

/** Matches the text before a command's verb: nothing, or a separator, as in `wait 1s; ` or `ana: `. */
const BEFORE_VERB = /(?:^|[;&:])\s*$/;

/** A cluster as a real client sees it: requests, their replies and their latencies. */
export class Client implements ClientAccess {
  private readonly session: SessionApi;
  private readonly healthy: SessionApi;
  /** Commands up to this number belong to the setup, and so do their late results. */
  private readonly lastHiddenCommand: number;
  /** The verbs of the operations that the reader may use. */
  private readonly operations: readonly string[];
  /** The reader's commands that were not rejected. */
  private readonly typed: Statement[] = [];

  /**
   * `healthy` is the cluster before the fault. It parses and completes lines, so that neither can
   * depend on the fault. Of the system's admin commands, only those that `probes` use are allowed.
   */
  constructor(session: SessionApi, healthy: SessionApi, probes: readonly CommandLine[]) {
    this.session = session;
    this.healthy = healthy;
    this.lastHiddenCommand = session.commands;
    const probed = probes.flatMap(({ source }) => {
      const statements = healthy.parse(source);
      return isProblem(statements) ? [] : statements.map(({ verb }) => verb);
    });
    const { operations = [] } = findSystem(healthy.system) ?? {};
    this.operations = operations.flatMap(({ verb, kind }) => (kind !== 'admin' || probed.includes(verb) ? [verb] : []));
  }

  /** Returns the reason why a client cannot run the line, if there is one. */
  check(source: string): Problem | undefined {
    const statements = this.healthy.parse(source);
    return isProblem(statements) ? statements : this.findRefusal(statements);
  }

  *run(source: string): Task<{ readonly blocks: readonly Block[]; readonly isRefused: boolean }> {
    const statements = this.healthy.parse(source);
    if (isProblem(statements))
      return { blocks: problemBlocks(withPattern(statements, source, this.healthy, []), source), isRefused: true };
    const refusal = this.findRefusal(statements);
    if (refusal !== undefined) return { blocks: [textBlock([styled(refusal.toString(), 'error')])], isRefused: true };

    const blocks: Block[] = [];
    for (const statement of statements) {
      const reply = yield* runStatement(this.session, statement);
      if (reply.problem !== undefined) {
        // `withPattern` replaces an example in the error with the command's general form, such as `read KEY @NODE`.
        blocks.push(...problemBlocks(withPattern(reply.problem, source, this.healthy, []), source));
      } else {
        this.typed.push(statement);
        // A reference command, such as `help`, shows only documentation.
        if (reply.isReference === true) blocks.push(...reply.blocks);
        else blocks.push(...this.describeReply(reply, statements.length > 1).map((line) => textBlock(line)));
      }
      blocks.push(...explainNodeAsKey(reply, this.healthy, []));
    }
    return { blocks, isRefused: false };
  }

  /** True if `sources` hold commands, and the reader has run them all. */
  hasRun(sources: readonly string[]): boolean {
    return hasRunAll(this.healthy, sources, this.typed);
  }

  /** Guesses what a line that is no command means, as with "kill the leader", and keeps to what a client may do. */
  interpret(line: string, glossary: Glossary): Interpretation | undefined {
    const problem = this.healthy.parse(line);
    if (!isProblem(problem)) return undefined;

    // `withoutDeadEnd` replaces an error whose remedy is of no use in a lesson.
    const meaning = interpretLine(line, problem, this.healthy, glossary) ?? withoutDeadEnd(problem, line);
    if (meaning === undefined || !('command' in meaning)) return meaning;

    // An allowed command is suggested, and not run on the reader's behalf.
    const isAllowed = parseBookCommand(meaning.command) !== undefined || this.check(meaning.command) === undefined;
    if (isAllowed) return { ...meaning, kind: 'suggest' };

    // The line was meant as a command of another system, and the advice is to start that system.
    if (meaning.command.startsWith('use ') && meaning.problem !== undefined)
      return withoutDeadEnd(meaning.problem, line);

    const note = `The cluster is hidden until the fault is named. Probe it with ${this.operations.join(', ')} or wait.`;
    return { kind: 'suggest', command: 'hint', note };
  }

  complete(line: string, cursor: number): TabCompletion {
    const completion = this.healthy.complete(line, cursor);
    const isVerb = BEFORE_VERB.test(line.slice(0, completion.from));
    return isVerb
      ? { ...completion, candidates: completion.candidates.filter((verb) => this.allows(verb)) }
      : completion;
  }

  private findRefusal(statements: readonly Statement[]): Problem | undefined {
    const refused = statements.find(({ verb }) => !this.allows(verb));
    if (refused !== undefined)
      return new Problem(
        `${refused.verb} is not available until the fault is named`,
        `use ${this.operations.join(', ')} or wait`,
      );
    // Its duration would depend on operations that the setup has left open.
    const hasBareWait = statements.some(({ verb, words }) => verb === 'wait' && words.length === 0);
    return hasBareWait ? new Problem('wait needs a duration here', 'for example wait 10s') : undefined;
  }

  private allows(verb: string): boolean {
    return verb === 'wait' || commandNamed(verb)?.isReference === true || this.operations.includes(verb);
  }

  /** Late replies to the reader's earlier operations come first. */
  private describeReply(reply: CommandReply, showsCommand: boolean): readonly Line[] {
    const late = reply.rows.filter(({ n }) => n > this.lastHiddenCommand && n !== reply.n);
    const own = describeResult(resultOf(reply));
    return [
      ...late.flatMap((row) => withCommand(row.command, describeResult(row))),
      ...(showsCommand ? withCommand(reply.statement.text, own) : own),
    ];
  }
}

/** Undefined if the operation is blocked or runs in the background. */
export const resultOf = ({ rows, n }: CommandReply): ResultRecord | undefined => rows.find((row) => row.n === n);

const withCommand = (command: string, [first = [], ...rest]: readonly Line[]): readonly Line[] => [
  [styled(`${command}  `, 'dim'), ...first],
  ...rest,
];

/** The reply and its latency, without what only the simulator knows, such as staleness. */
export function describeResult(row: ResultRecord | undefined): readonly Line[] {
  if (row === undefined || row.pending === true)
    return [[styled('no answer yet; the client keeps waiting', 'unknown')]];
  if (row.kind === 'wait') return [[styled(`${formatRoundedTime(row.tookUs)} later`, 'dim')]];
  if (row.outcome === 'ok' && row.table !== undefined)
    return row.table.length === 0 ? [['no rows']] : tableLines(row.table);

  // A read with an unknown outcome is shown as failed. "No answer" would be wrong for a timeout that the server
  // reports, and the error says who gave up.
  const outcome = row.outcome === 'unknown' && (row.kind === 'read' || row.kind === 'get') ? 'fail' : row.outcome;
  const { note: _note, ...reply } = row;
  return [summarizeOutcome({ ...reply, outcome, stale: false }, true), ...errorLines(row, true)];
}
