import type * as analysisModule from './analysis.ts';

export type Analysis = typeof analysisModule;

/** Supplies the code in analysis.ts, which a front end may load on demand. */
export interface AnalysisSource {
  readonly loaded: Analysis | undefined;
  /** Sets `loaded`. */
  load(): Promise<unknown>;
}
