import { runStatement } from '../../../book/run/statements.ts';
import { renderTranscriptReply } from '../../../book/transcripts/replay.ts';
import type { CommandLine } from '../../../book/types.ts';
import { isProblem } from '../../../core/problem.ts';
import { runToCompletion } from '../../../core/run-to-completion.ts';
import type { SessionApi } from '../../../session/types.ts';
import type { Block } from '../../../view/block.ts';
import { fence } from './syntax.ts';

interface RecordedLine {
  readonly source: string;
  readonly output: readonly string[];
  /** Set if the output lacks lines that `verify` would get. */
  readonly isAbridged?: boolean;
}

const isMilestones = (block: Block): boolean => block.kind === 'text' && block.isMilestones === true;

/**
 * Parses the printed source again, so that the output is the one that `verify` will get. A question
 * leaves out the events during a wait, which may be its answer.
 */
function recordLine(session: SessionApi, { source, statements, line }: CommandLine, isQuestion: boolean): RecordedLine {
  const parsed = session.parse(source, { system: session.system }, { line });
  if (isProblem(parsed)) return { source, output: renderTranscriptReply({ blocks: [], problem: parsed }, source) };
  // A script's last line may go on after `quit`, which would not stop a transcript.
  const shown = source.slice(0, parsed[statements.length]?.place.from).trimEnd();
  const replies = parsed
    .slice(0, statements.length)
    .map((statement) => runToCompletion(runStatement(session, statement)));
  const isAbridged = isQuestion && replies.some(({ blocks }) => blocks.some(isMilestones));
  const printed = isAbridged
    ? replies.map((reply) => ({ ...reply, blocks: reply.blocks.filter((block) => !isMilestones(block)) }))
    : replies;
  return { source: shown, output: printed.flatMap((reply) => renderTranscriptReply(reply, shown)), isAbridged };
}

const withPrompt = ({ source, output }: RecordedLine): readonly string[] => [`> ${source}`, ...output];

/** A transcript cannot hold output that looks like a prompt or ends with a blank line. */
const fitsTranscript = ({ output, isAbridged }: RecordedLine): boolean =>
  isAbridged !== true && output.at(-1)?.trim() !== '' && !output.some((line) => /^>( |$)/.test(line));

/** Runs the lines and returns fences that `verify` replays. */
export function verifiedTranscript(
  session: SessionApi,
  lines: readonly CommandLine[],
  isQuestion: boolean = false,
): string {
  if (lines.every(({ statements }) => statements.length === 0)) return commandListing(lines);
  const recorded = lines.map((line) => recordLine(session, line, isQuestion));
  if (recorded.every(fitsTranscript)) return fence('cap transcript', recorded.flatMap(withPrompt));
  return recorded
    .flatMap((line, i) => {
      if (lines[i]?.statements.length === 0) return fence('text', [line.source]);
      return fitsTranscript(line)
        ? fence('cap transcript', withPrompt(line))
        : [fence('cap', [line.source]), fence('text', line.output)];
    })
    .join('\n\n');
}

/** Runs the lines of an exercise. `verify` skips the fence, as an exercise has its own cluster. */
export const exerciseTranscript = (
  session: SessionApi,
  lines: readonly CommandLine[],
  isQuestion: boolean = false,
): string =>
  lines.length === 0
    ? ''
    : fence(
        'text',
        lines.flatMap((line) => withPrompt(recordLine(session, line, isQuestion))),
      );

/** Lists commands without running them. */
export const commandListing = (lines: readonly CommandLine[]): string =>
  lines.length === 0
    ? ''
    : fence(
        'text',
        lines.map(({ source }) => source),
      );
