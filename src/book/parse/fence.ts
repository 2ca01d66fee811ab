import { isProblem, Problem, type SourceSpan } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { parseTranscriptFence } from '../transcripts/transcript.ts';
import type { CommandLine, PageBlock } from '../types.ts';
import { parseExercise } from './exercise.ts';
import { parseCommandLine } from './fields.ts';
import { type CodeFence, isCommandFence, isTranscriptFence } from './markdown-segments.ts';

type ParsedLines = { readonly lines: readonly CommandLine[] } | { readonly problems: readonly Problem[] };

/** Parses a code fence into a page block. Adds its exercise slug or block name to `taken`. */
export function parseFence(fence: CodeFence, at: SourceSpan, taken: Set<string>): PageBlock | readonly Problem[] {
  if (fence.info === 'exercise') {
    const exercise = parseExercise(fence.body, fence.line);
    if (!('kind' in exercise)) return exercise;
    return reserveName(exercise.slug, at, taken) ?? { kind: 'exercise', exercise, at };
  }
  const comparedNode = /^cap twins (\S+)$/.exec(fence.info)?.[1];
  if (comparedNode !== undefined) return parseComparison(fence, comparedNode, at);
  const name = /name=(\S+)/.exec(fence.info)?.[1];
  if (/^cap timeline(?: name=\S+)?$/.test(fence.info)) {
    return (name === undefined ? undefined : reserveName(name, at, taken)) ?? parseTimeline(fence, name, at);
  }
  const recorded = isTranscriptFence(fence.info);
  if (!recorded && !isCommandFence(fence.info)) {
    const remedy = 'write cap, cap name=…, cap transcript, cap picture, cap twins NODE, cap timeline, guess or exercise after the ```';
    return [new Problem(`unknown block type "${clipInput(fence.info)}"`, remedy, at)];
  }
  const parsed = recorded ? parseTranscriptFence(fence.body, fence.line + 1) : parseLines(fence.body, fence.line + 1);
  if ('problems' in parsed) return parsed.problems;
  const { lines } = parsed;
  if (lines.every(({ statements }) => statements.length === 0)) {
    return [new Problem('there is no command in this block', 'add a command or remove the block', at)];
  }
  if (fence.info === 'cap picture') return { kind: 'picture', lines, at };
  if (name === undefined) return { kind: 'run', lines, recorded, at };
  return reserveName(name, at, taken) ?? { kind: 'run', lines, recorded, name, at };
}

/** Names must be unique within a chapter because progress is keyed by them. */
function reserveName(name: string, at: SourceSpan, taken: Set<string>): readonly Problem[] | undefined {
  if (taken.has(name)) return [new Problem(`the name ${clipInput(name)} is taken by an earlier exercise or block`, 'choose another', at)];
  taken.add(name);
  return undefined;
}

function parseLines(body: readonly string[], first: number): ParsedLines {
  const parsed = body.map((source, i) => parseCommandLine(source, first + i, 0));
  const problems = parsed.filter(isProblem);
  if (problems.length > 0) return { problems };
  return { lines: parsed.filter((line): line is CommandLine => !isProblem(line) && line.source !== '') };
}

/** Splits a fence into scenarios, each starting with a `# title` line. */
function parseScenarios({ body, line }: CodeFence): readonly { readonly title: string; readonly parsed: ParsedLines }[] {
  const starts = body.flatMap((source, i) => (/^#\s*\S/.test(source) ? [i] : []));
  return starts.map((from, k) => ({
    title: (body[from] ?? '').replace(/^#\s*/, '').trim(),
    parsed: parseLines(body.slice(from + 1, starts[k + 1]), line + 2 + from),
  }));
}

function parseComparison(fence: CodeFence, machine: string, at: SourceSpan): PageBlock | readonly Problem[] {
  const scenarios = parseScenarios(fence);
  if (scenarios.length !== 2) return [new Problem('a twins block needs exactly two scenarios', 'start each with a line: # title', at)];
  const problems = scenarios.flatMap(({ parsed }) => ('problems' in parsed ? parsed.problems : []));
  const both = scenarios.map(({ title, parsed }) => ({ title, lines: 'lines' in parsed ? parsed.lines : [] }));
  return problems.length > 0 ? problems : { kind: 'twins', machine, scenarios: both, at };
}

/** Parses a `cap timeline` fence. Each row starts with a `# setting | comment` line. */
function parseTimeline(fence: CodeFence, name: string | undefined, at: SourceSpan): PageBlock | readonly Problem[] {
  const scenarios = parseScenarios(fence);
  const problems = scenarios.flatMap(({ parsed }) => ('problems' in parsed ? parsed.problems : []));
  if (scenarios.length < 2)
    problems.push(new Problem('a timeline needs at least two settings', 'start each with a line: # setting | comment', at));
  const rows = scenarios.map(({ title, parsed }) => {
    const [setting = '', comment = ''] = title.split(/\s+\|\s+/);
    const all = 'lines' in parsed ? parsed.lines : [];
    const isExpect = ({ statements }: CommandLine): boolean => statements.every(({ verb }) => verb === 'expect');
    const expectsStart = all.findLastIndex((line) => !isExpect(line)) + 1;
    return { setting, comment, lines: all.slice(0, expectsStart), expects: all.slice(expectsStart) };
  });
  if (problems.length === 0 && rows.some(({ lines }) => (lines.at(-1)?.statements.length ?? 0) === 0))
    problems.push(new Problem('each setting must end with a write', 'for example ana: set order ana', at));
  return problems.length > 0 ? problems : { kind: 'timeline', rows, at, ...(name === undefined ? {} : { name }) };
}
