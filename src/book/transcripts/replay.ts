import { pushAll } from '../../core/arrays.ts';
import { isProblem, type Problem } from '../../core/problem.ts';
import type { CommandJob, CommandReply, SessionApi } from '../../session/types.ts';
import { problemBlocks } from '../../view/error-display.ts';
import { type RenderOptions, render } from '../../view/render.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import { parseChapterLazily } from '../parse/chapter.ts';
import type { Chapter, SessionFactory } from '../types.ts';
import { parseTranscript, rewriteTranscript, type TranscriptStep } from './transcript.ts';

// Runs the commands of a file again, and returns its text with the new output. A step is one line of commands, and a
// scenario is the steps that share a session (see transcript.ts). The results also refresh numbers in the prose, such
// as `81 ms <!-- =wan 3 took -->`, the duration of the third command in the block named `wan`.

/** Transcripts are recorded at 80 columns, in Unicode and without colour. */
const TRANSCRIPT_RENDER_OPTIONS: RenderOptions = { width: 80, colour: false, ascii: false };

/** The lines that a transcript records for one reply to the command line `source`. */
export function renderTranscriptReply(
  { blocks, problem }: Pick<CommandReply, 'blocks' | 'problem'>,
  source: string,
): readonly string[] {
  const lines = render(blocks, TRANSCRIPT_RENDER_OPTIONS);
  if (problem !== undefined) pushAll(lines, render(problemBlocks(problem, source), TRANSCRIPT_RENDER_OPTIONS));
  return lines;
}

export interface ReplayResult {
  /** The file as it would be recorded now. */
  readonly text: string;
  /** Expectations that do not hold. */
  readonly failed: readonly { readonly step: TranscriptStep; readonly text: string }[];
  /**
   * Rejected commands of plain `cap` blocks. In a transcript block a rejection is ordinary output.
   */
  readonly refused: readonly { readonly step: TranscriptStep; readonly problem: Problem }[];
  /** How many commands were run. */
  readonly commands: number;
}

export interface ReplayOptions {
  /** Creates the session for each scenario. */
  readonly open: SessionFactory;
  /** Runs a job to completion. Resolving to undefined aborts the replay. */
  readonly run: (job: CommandJob) => Promise<CommandReply | undefined>;
  /** Called before a cluster is discarded: at the end of a scenario and before each `use`. */
  readonly onClusterEnd?: (session: SessionApi) => void;
  /** The file parsed as a lesson, if its sections are to continue one another as on screen. */
  readonly lesson?: Chapter;
}

/** Reruns every scenario of a transcript or chapter. Returns undefined if aborted. */
export async function replayTranscript(
  text: string,
  file: string,
  options: ReplayOptions,
): Promise<ReplayResult | undefined> {
  const transcript = parseTranscript(text, file, options.lesson !== undefined);
  // The labels that the front matter gives to writes. The lazy parser is enough to read them.
  const trackedWrites = (options.lesson ?? parseChapterLazily(text, file).chapter)?.trackedWrites ?? [];
  const outputs = new Map<TranscriptStep, readonly string[]>();
  const collector = new MeasurementCollector();
  const failed: { step: TranscriptStep; text: string }[] = [];
  const refused: { step: TranscriptStep; problem: Problem }[] = [];
  let commands = 0;
  for (const steps of transcript.scenarios) {
    const session = options.open({ trackedWrites });
    let target = session;
    for (const [i, step] of steps.entries()) {
      // Optional background runs on a fork, because a reader may skip it.
      const crossesBackgroundEdge = step.background !== steps[i - 1]?.background;
      if (crossesBackgroundEdge) target = step.background === undefined ? session : session.fork();

      const result = await runStep(target, step, options, transcript.isScript === true);
      if (result === undefined) return undefined;

      outputs.set(step, result.output);
      collector.add(step, result.rows);
      if (result.failed !== '') failed.push({ step, text: result.failed });
      if (result.problem !== undefined && step.output === undefined) refused.push({ step, problem: result.problem });
      if (result.quit === true) break;
    }
    commands += session.commands;
    options.onClusterEnd?.(session);
  }
  return { text: rewriteTranscript(transcript, outputs, collector.measured), failed, refused, commands };
}

/** Collects the results of named blocks, keyed by block name and command number. */
class MeasurementCollector {
  readonly measured = new Map<string, ResultRecord>();
  private readonly counts = new Map<string, number>();

  add({ block }: TranscriptStep, rows: readonly (ResultRecord | undefined)[]): void {
    if (block === undefined) return;
    for (const row of rows) {
      const n = (this.counts.get(block) ?? 0) + 1;
      this.counts.set(block, n);
      if (row !== undefined) this.measured.set(`${block} ${n}`, row);
    }
  }
}

interface StepResult {
  /** One result per command other than `expect`; undefined if the command is still pending. */
  readonly rows: readonly (ResultRecord | undefined)[];
  readonly output: readonly string[];
  /** The output of failed expectations. */
  readonly failed: string;
  readonly problem?: Problem;
  readonly quit?: boolean;
}

async function runStep(
  session: SessionApi,
  step: TranscriptStep,
  options: ReplayOptions,
  stopsAtQuit: boolean,
): Promise<StepResult | undefined> {
  const statements = session.parse(step.source);
  if (isProblem(statements))
    return {
      rows: [],
      output: render(problemBlocks(statements, step.source), TRANSCRIPT_RENDER_OPTIONS),
      failed: '',
      problem: statements,
    };
  const output: string[] = [];
  const rows: (ResultRecord | undefined)[] = [];
  let failed = '';
  let quit = false;
  let problem: Problem | undefined;
  for (const statement of statements) {
    if (statement.verb === 'use') options.onClusterEnd?.(session);
    const reply = await options.run(session.execute(statement, step.line));
    if (reply === undefined) return undefined;
    const lines = renderTranscriptReply(reply, step.source);
    pushAll(output, lines);
    if (statement.verb !== 'expect') rows.push(reply.rows.find(({ n }) => n === reply.n));
    if (reply.rows.some((row) => row.n === reply.n && row.held === false)) failed += `${lines.join('\n')}\n`;
    problem ??= reply.problem;
    quit = stopsAtQuit && reply.quit === true;
    if (quit) break;
  }
  return { rows, output, failed, quit, ...(problem === undefined ? {} : { problem }) };
}
