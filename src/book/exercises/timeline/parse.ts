import type { SourceSpan } from '../../../core/problem.ts';
import { Problem } from '../../../core/problem.ts';
import type { CommandLine, Exercise, Scenario } from '../../types.ts';

/** Asks when a write is acknowledged under each of several settings. */
export interface TimelineExercise extends Exercise {
  readonly kind: 'timeline';
  readonly rows: readonly TimelineRow[];
}

/** A `# setting | comment` line followed by commands, the last of which is the write. */
export interface TimelineRow {
  readonly setting: string;
  readonly comment: string;
  readonly lines: readonly CommandLine[];
  /** Expectations checked after the write. */
  readonly expects: readonly CommandLine[];
}

/** Builds the exercise from the scenarios of a `cap timeline` fence. */
export function parseTimeline(
  scenarios: readonly Scenario[],
  name: string | undefined,
  at: SourceSpan,
): TimelineExercise | Problem {
  const isExpect = ({ statements }: CommandLine): boolean => statements.every(({ verb }) => verb === 'expect');
  const rows = scenarios.map(({ title, lines }) => {
    const [setting = '', comment = ''] = title.split(/\s+\|\s+/);
    const expectsStart = lines.findLastIndex((line) => !isExpect(line)) + 1;
    return { setting, comment, lines: lines.slice(0, expectsStart), expects: lines.slice(expectsStart) };
  });
  if (rows.some(({ lines }) => lines.length === 0))
    return new Problem('each setting must end with a write', 'for example ana: set order ana', at);
  return {
    kind: 'timeline',
    slug: name ?? '',
    title: 'When is the write acknowledged?',
    question: 'With each setting, which nodes have the write on disk by then?',
    setup: [],
    hints: [],
    rows,
    at,
  };
}
