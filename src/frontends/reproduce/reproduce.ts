import { Problem } from '../../core/problem.ts';
import { didYouMean } from '../../core/suggest.ts';
import { toJsonLine } from '../../core/text.ts';
import { type Block, type Line, styled, textBlock } from '../../view/block.ts';
import { render } from '../../view/render.ts';
import { reportProblem } from '../diagnostics.ts';
import { EXIT_CODE } from '../exit-codes.ts';
import { renderOptionsFor, waitForDrain } from '../io/output.ts';
import { stalenessExperiment } from './bounded-staleness.ts';
import { type Experiment, type ExperimentCase, isWithinTolerance, type ReproducedFigure } from './experiment.ts';
import { failoverExperiment } from './failover-time.ts';
import { availabilityExperiment } from './majority-availability.ts';
import { quorumLatencyExperiment } from './quorum-latency.ts';
import { quorumOverlapExperiment } from './quorum-overlap.ts';
import { electionExperiment } from './raft-elections.ts';
import { roundTripExperiment } from './round-trips.ts';

export interface ReproduceArgs {
  readonly finding?: string;
  readonly json: boolean;
  readonly ascii: boolean;
}

const EXPERIMENTS: readonly Experiment[] = [
  stalenessExperiment,
  quorumOverlapExperiment,
  electionExperiment,
  failoverExperiment,
  quorumLatencyExperiment,
  roundTripExperiment,
  availabilityExperiment,
];

/**
 * Compares simulated results with published ones. Returns the exit code, which is 1 if any figure
 * is outside its tolerance.
 */
export async function runReproduceCommand({ finding: name, json, ascii }: ReproduceArgs): Promise<number> {
  const chosen = EXPERIMENTS.filter(
    (experiment) => name === undefined || [experiment.name, experiment.alias].includes(name.toLowerCase()),
  );
  if (name !== undefined && chosen.length === 0) return reportProblem(unknownExperimentProblem(name));
  let code: number = EXIT_CODE.ok;
  for (const [i, experiment] of chosen.entries()) {
    const cases = [...experiment.cases()];
    if (cases.some(({ figures }) => figures.some((figure) => figure !== undefined && !isWithinTolerance(figure))))
      code = EXIT_CODE.checkFailed;
    const lines = json
      ? toJsonRows(experiment, cases).map(toJsonLine)
      : render(reportBlocks(experiment, cases), renderOptionsFor(process.stdout, ascii));
    process.stdout.write(`${i > 0 && !json ? '\n' : ''}${lines.join('\n')}\n`);
    await waitForDrain(process.stdout);
  }
  return code;
}

function unknownExperimentProblem(name: string): Problem {
  const names = EXPERIMENTS.map((experiment) => experiment.name);
  const suggestion = didYouMean(name, names);
  return new Problem(
    `reproduce: there is no finding "${name}"`,
    suggestion === undefined ? `the findings are ${names.join(', ')}` : `did you mean ${suggestion}?`,
  );
}

function toJsonRows({ name, columns }: Experiment, cases: readonly ExperimentCase[]): readonly object[] {
  return cases.flatMap(({ label, figures }) =>
    figures.flatMap((figure, i) =>
      figure === undefined
        ? []
        : [
            {
              finding: name,
              case: label,
              figure: columns[i + 1],
              published: figure.published,
              ours: roundFigure(figure.ours),
              held: isWithinTolerance(figure),
            },
          ],
    ),
  );
}

/** None of the figures is accurate to more than three significant digits. */
function roundFigure(value: number): number {
  return Number(value.toPrecision(3));
}

function reportBlocks(
  { question, source, method, columns }: Experiment,
  cases: readonly ExperimentCase[],
): readonly Block[] {
  const figures = cases.flatMap((row) => row.figures.filter((figure) => figure !== undefined));
  const mismatches = figures.filter((figure) => !isWithinTolerance(figure)).length;
  return [
    textBlock([styled(question, 'heading')], [styled(source, 'dim')], [method]),
    {
      kind: 'table',
      columns: columns.map((title, i) => ({ title, align: i === 0 ? 'left' : 'right' })),
      rows: cases.map(({ label, figures }) => [[label], ...figures.map(formatCell)]),
    },
    textBlock([
      styled('published / simulated', 'dim'),
      mismatches === 0
        ? `: all ${figures.length} agree`
        : `: ${mismatches} of ${figures.length} ${mismatches === 1 ? 'is' : 'are'} outside the tolerance`,
    ]),
  ];
}

function formatCell(figure: ReproducedFigure | undefined): Line {
  if (figure === undefined) return [''];
  const { published, ours, tolerance } = figure;
  const bound = tolerance === 'atLeast' ? 'over ' : tolerance === 'atMost' ? 'under ' : '';
  const numbers = `${bound}${published} / ${roundFigure(ours)}`;
  return isWithinTolerance(figure) ? [numbers] : [styled(`✗ ${numbers}`, 'fail')];
}
