import type { BookScene } from './book-scenes.ts';
import type { Library, Scene } from './scenes.ts';

/** A scene with everything that a reader needs in order to check its explanations. */
export type SceneReport = SceneOutput &
  (Pick<Scene, 'system' | 'feature' | 'symptom'> | Pick<BookScene, 'system' | 'section' | 'changeKind' | 'change'>);

interface SceneOutput {
  /** The commands on one line, for `cap-tutor run -`. */
  readonly script: string;
  readonly results: readonly { readonly n: number; readonly command: string; readonly output: string }[];
  /** The number of the explained command. */
  readonly n: number;
  readonly show: string;
  readonly why: string;
  readonly play: string;
}

/** The number of the first command after `use`. */
const FIRST_NUMBER = 2;

export async function reportScene(lib: Library, scene: Scene | BookScene): Promise<SceneReport> {
  const { setup, commands, commandIndex, ...labels } = scene;
  const cluster = await lib.cluster(setup);
  const outputOf = (command: string): string => {
    try {
      return cluster.run(command).text;
    } catch (error) {
      if (error instanceof lib.CommandError) return `COMMAND REFUSED: ${error.message}`;
      throw error;
    }
  };
  const results = commands.map((command, index) => ({ n: FIRST_NUMBER + index, command, output: outputOf(command) }));
  const n = FIRST_NUMBER + commandIndex;
  const script = [`use ${setup}`, ...commands].join('; ');
  return {
    ...labels,
    script,
    results,
    n,
    show: outputOf('show'),
    why: outputOf(`why ${n}`),
    play: outputOf(`play ${n}`),
  };
}

export function formatReport(report: SceneReport, sceneNumber: number): string {
  const { system, script, results, n, show, why, play } = report;
  const subject = 'symptom' in report ? report.symptom : `section ${report.section}, ${report.change}`;
  const transcript = results.map(
    (result) => `${String(result.n).padStart(2)}> ${result.command}\n${result.output.replace(/^/gm, '      ')}`,
  );
  return [
    `## ${sceneNumber}. ${system}, ${subject} (command ${n})\n${script}`,
    transcript.join('\n'),
    `> show\n${show}`,
    `> why ${n}\n${why}`,
    `> play ${n}\n${play}\n`,
  ].join('\n\n');
}

/** Counts what has a letter or a digit, so that arrows and rules are not words. */
const countWords = (text: string): number => text.split(/\s+/).filter((word) => /[\p{L}\p{N}]/u.test(word)).length;

export function meanWords(reports: readonly SceneReport[]): { readonly why: number; readonly play: number } {
  const mean = (command: 'why' | 'play'): number =>
    Number((reports.reduce((sum, report) => sum + countWords(report[command]), 0) / reports.length).toFixed(1));
  return { why: mean('why'), play: mean('play') };
}
