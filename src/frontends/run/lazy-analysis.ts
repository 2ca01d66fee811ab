import type { Analysis, AnalysisSource } from '../../commands/analysis-source.ts';

/** Loads the checkers, `why`, `play` and `hunt` when a script first needs them. */
export class LazyAnalysis implements AnalysisSource {
  loaded: Analysis | undefined;

  async load(): Promise<void> {
    this.loaded ??= await import('../../commands/analysis.ts');
  }
}
