import { pushAll } from '../../core/arrays.ts';
import { MARKDOWN_DIALECT_EXTENSION, MARKDOWN_EXTENSION } from '../../core/markdown-names.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { type CodeFence, isCommandFence, isTranscriptFence, MarkdownDocument } from '../markdown/document.ts';
import { wholeLineSpan } from '../markdown/source-runs.ts';
import { parseCommandLine, sanitizeText } from '../parse/fields.ts';
import type { CommandLine } from '../types.ts';
import { type MeasuredResults, updateMeasuredNumbers } from './measured-numbers.ts';

/**
 * A recorded session: commands after a `> ` prompt, each followed by its output. In Markdown,
 * `cap transcript` fences hold commands with output and `cap` fences hold only commands. The blocks
 * of a section form one scenario and share a session; a plain text file is a single scenario.
 * Rewriting preserves all other text byte for byte.
 */
export interface Transcript {
  /** The file's lines, without LF but with the CR of a CRLF. */
  readonly lines: readonly string[];
  readonly scenarios: readonly (readonly TranscriptStep[])[];
  /** True for a `.cap` script, which has no recorded output and ends at `quit`. */
  readonly isScript?: true;
}

/** One line of commands. */
export interface TranscriptStep {
  readonly source: string;
  /** 1-based line number in the file. */
  readonly line: number;
  /** Name of the enclosing block, such as `wan` for `cap name=wan`. */
  readonly block?: string;
  /**
   * If the step is in a passage that a reader may skip, the line of its heading. Such steps run on a copy of the
   * session.
   */
  readonly background?: number;
  /** 0-based column at which the command starts. */
  readonly column: number;
  /**
   * Range of the recorded output in `lines`, excluding trailing blank lines. Undefined in blocks
   * that record no output.
   */
  readonly output?: { readonly from: number; readonly to: number };
}

const PROMPT = /^>(?: |$)/;

/** With `continuous`, sections continue one another even in a file without front matter. */
export function parseTranscript(text: string, file: string, continuous: boolean = false): Transcript {
  const lines = text.split('\n');
  const bare = lines.map((line) => (line.endsWith('\r') ? line.slice(0, -1) : line));
  if (isMarkdown(file, bare)) return { lines, scenarios: splitIntoScenarios(bare, continuous) };

  const isScript = /\.cap$/i.test(file) && !bare.some((line) => PROMPT.test(line));
  if (isScript) return { lines, scenarios: [plainSteps(bare, 0, countLines(bare))], isScript };
  return { lines, scenarios: [promptedSteps(bare, 0, countLines(bare))] };
}

/**
 * Each section of a Markdown file is a scenario. In a chapter (a file with front matter), a section
 * that does not start with `use` continues the previous scenario instead.
 */
function splitIntoScenarios(lines: readonly string[], continuous: boolean): Transcript['scenarios'] {
  const { segments, backgrounds } = new MarkdownDocument(lines);
  const separatesSessions = !continuous && lines[0]?.trimEnd() !== '---';
  const scenarios: TranscriptStep[][] = [[]];
  // Both flags are set at a heading, and hold until the next fence with commands outside optional background. Those
  // commands start a scenario if `isNewSession`, or if `isNewSection` and they begin with `use`.
  let isNewSection = false;
  let isNewSession = false;
  // Optional background that precedes a section's own commands waits for them to choose the scenario.
  const waiting: TranscriptStep[] = [];
  const add = (steps: readonly TranscriptStep[], startsScenario: boolean): void => {
    if (startsScenario) scenarios.push([]);
    pushAll(scenarios.at(-1) ?? [], [...waiting.splice(0), ...steps]);
  };

  for (const segment of segments) {
    if (segment.kind === 'heading') {
      // The section that ends here had no commands after its background.
      if (waiting.length > 0) add([], isNewSession);
      isNewSection = true;
      isNewSession ||= separatesSessions && !segment.underlined;
    }
    if (segment.kind !== 'fence') continue;

    const steps = stepsOfFence(lines, segment);
    if (steps.length === 0) continue;

    const background = backgrounds.find(({ line, lastLine }) => line < segment.line && segment.line <= lastLine);
    if (background !== undefined) {
      for (const step of steps) waiting.push({ ...step, background: background.line });
      continue;
    }

    add(steps, isNewSession || (isNewSection && startsWithUse(steps)));
    isNewSection = false;
    isNewSession = false;
  }
  add([], isNewSession);
  return scenarios.filter((steps) => steps.length > 0);
}

function stepsOfFence(lines: readonly string[], { info, line, body }: CodeFence): readonly TranscriptStep[] {
  if (!isTranscriptFence(info) && !isCommandFence(info)) return [];
  const readSteps = isTranscriptFence(info) ? promptedSteps : plainSteps;
  // The number of the opening line is also the index of the line after it.
  const steps = readSteps(lines, line, line + body.length);
  const block = /\bname=(\S+)/.exec(info)?.[1];
  return block === undefined ? steps : steps.map((step) => ({ ...step, block }));
}

/**
 * The first step of each scenario that has never been recorded, and would start on the default cluster although it
 * follows other commands. Only a file without front matter starts a scenario without `use`.
 */
export function findStepsLackingUse({ scenarios }: Transcript): readonly TranscriptStep[] {
  const [, ...later] = scenarios.filter((steps) => steps.some(isCommand));
  return later.flatMap((steps) => {
    const isRecorded = steps.some(({ output }) => output !== undefined && output.to > output.from);
    return isRecorded || startsWithUse(steps) ? [] : (steps.find(isCommand) ?? []);
  });
}

const isCommand = ({ source }: TranscriptStep): boolean => !/^\s*(#|$)/.test(source);

function startsWithUse(steps: readonly TranscriptStep[]): boolean {
  return /^\s*use\b/i.test(steps.find(isCommand)?.source ?? '');
}

function isMarkdown(file: string, lines: readonly string[]): boolean {
  if (MARKDOWN_EXTENSION.test(file) || lines.some((line) => /^(```|~~~)cap\b/.test(line))) return true;
  return MARKDOWN_DIALECT_EXTENSION.test(file) && !lines.some((line) => PROMPT.test(line));
}

/** Ignores the empty element that `split` produces after a final newline. */
function countLines(lines: readonly string[]): number {
  return lines.at(-1) === '' ? lines.length - 1 : lines.length;
}

/** Reads `> command` lines, each with the output below it, from index `from` up to but excluding `to`. */
function promptedSteps(lines: readonly string[], from: number, to: number): TranscriptStep[] {
  const prompts: number[] = [];
  for (let i = from; i < to; i++) if (PROMPT.test(lines[i] ?? '')) prompts.push(i);
  return prompts.map((at, k) => {
    let end = prompts[k + 1] ?? to;
    while (end > at + 1 && (lines[end - 1] ?? '').trim() === '') end--;
    const column = PROMPT.exec(lines[at] ?? '')?.[0].length ?? 0;
    return {
      source: (lines[at] ?? '').slice(column).trimEnd(),
      line: at + 1,
      column,
      output: { from: at + 1, to: end },
    };
  });
}

function plainSteps(lines: readonly string[], from: number, to: number): TranscriptStep[] {
  return lines.slice(from, to).map((source, k) => ({ source, line: from + k + 1, column: 0 }));
}

/** Parses the body of a `cap transcript` fence. `first` is the file line of `body[0]`. */
export function parseTranscriptFence(
  body: readonly string[],
  first: number,
): { readonly lines: readonly CommandLine[] } | { readonly problems: readonly Problem[] } {
  const steps = promptedSteps(body, 0, body.length);
  const firstText = body.findIndex((line) => line.trim() !== '');
  const firstPrompt = steps[0] === undefined ? body.length : steps[0].line - 1;
  const problems: Problem[] = [];
  if (firstText >= 0 && firstText < firstPrompt)
    problems.push(
      new Problem(
        'a transcript must begin with a command',
        'put > before it',
        wholeLineSpan(body[firstText] ?? '', first + firstText),
      ),
    );
  const lines: CommandLine[] = [];
  for (const { source, line, column, output } of steps) {
    const command = parseCommandLine(source, first + line - 1, column);
    if (isProblem(command)) problems.push(command);
    else lines.push({ ...command, output: body.slice(output?.from, output?.to).map(sanitizeText) });
  }
  return problems.length > 0 ? { problems } : { lines };
}

/**
 * Returns the file with its outputs and measured numbers replaced. New lines use the line ending of
 * their command.
 */
export function rewriteTranscript(
  transcript: Transcript,
  outputs: ReadonlyMap<TranscriptStep, readonly string[]>,
  measured: MeasuredResults = new Map(),
): string {
  const lines: string[] = [];
  // The index of the first line that has been neither copied nor replaced.
  let at = 0;
  for (const step of transcript.scenarios.flat()) {
    const output = outputs.get(step);
    if (step.output === undefined || output === undefined) continue;
    pushAll(lines, copyLines(at, step.output.from));

    const lineEnd = carriageReturnAt(transcript.lines, step.line);
    // A command on the file's last line has no line end yet, and needs one before its output.
    if (step.line === transcript.lines.length && output.length > 0) lines.push(`${lines.pop()}${lineEnd}`);

    const recorded = transcript.lines.slice(step.output.from, step.output.to);
    const endsFile = step.output.to === transcript.lines.length;
    pushAll(lines, replaceOutput(recorded, output, lineEnd, endsFile));
    at = step.output.to;
  }
  pushAll(lines, copyLines(at, transcript.lines.length));
  return lines.join('\n');

  function copyLines(from: number, to: number): readonly string[] {
    return transcript.lines.slice(from, to).map((line) => updateMeasuredNumbers(line, measured));
  }
}

/** A CR if the line with this number ends in CRLF. The file's last line has no line end, so the one before decides. */
function carriageReturnAt(lines: readonly string[], line: number): string {
  const terminatedLine = Math.min(line, lines.length - 1);
  return lines[terminatedLine - 1]?.endsWith('\r') === true ? '\r' : '';
}

/**
 * The lines to write in place of `recorded`. Editors and terminals add and remove trailing white space, so a line that
 * differs only in that is kept. With `endsFile`, the last line gets no `lineEnd`, because no LF follows it.
 */
function replaceOutput(
  recorded: readonly string[],
  output: readonly string[],
  lineEnd: string,
  endsFile: boolean,
): readonly string[] {
  const isUnchanged =
    output.length === recorded.length && output.every((line, i) => line.trimEnd() === recorded[i]?.trimEnd());
  if (isUnchanged) return recorded;

  const padded = new Map(recorded.map((line) => [line.trimEnd(), line.replace(/\r$/, '')]));
  return output.map((line, i) => {
    const isLastOfFile = endsFile && i === output.length - 1;
    return `${padded.get(line) ?? line}${isLastOfFile ? '' : lineEnd}`;
  });
}
