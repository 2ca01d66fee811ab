import { shippedData } from '../core/shipped-data.ts';
import {
  EMPTY_EXERCISE_PROGRESS,
  type ExerciseProgress,
  exerciseProgress,
  type ReaderProgress,
  recordExerciseProgress,
} from './progress.ts';

/** A file of chapters/labs. Its format is described in src/labs/README.md. */
export interface Lab {
  readonly name: string;
  readonly title: string;
  readonly nodes: readonly string[];
  /** The operation that a solution defines besides `read`. */
  readonly write: 'set' | 'add' | 'cas';
  /** Set if a solution defines `cas` as well, and clients use it on keys that have a value. */
  readonly alsoCas?: true;
  /** A model of `check`, or `no stale read`. */
  readonly guarantee?: string;
  /**
   * Which nodes must answer: all in a healthy cluster, those of a majority, or any running node.
   * The last also asks for convergence, and its clients each stay with one node.
   */
  readonly available: 'healthy' | 'majority' | 'isolated';
  /** Paragraphs, with code in backticks. */
  readonly task: readonly string[];
  readonly hints: readonly string[];
  readonly starter: string;
  /** A starter with only the signatures of the functions to define. */
  readonly blank: string;
  readonly solution: string;
  /** The commands of the scripts that are run before the random runs. */
  readonly scripts: readonly (readonly string[])[];
  /** The files that let an editor complete and check the API, by name. */
  readonly editorFiles: Readonly<Record<string, string>>;
}

/** In the order of study. An exported page has none. */
export const listLabs = shippedData<readonly Lab[]>('labs');

/** Lab results are stored as the exercises of this chapter, which earlier releases keep unchanged. */
const LABS_CHAPTER = 'cap-tutor-labs';

export const labProgress = (progress: ReaderProgress, lab: Lab): ExerciseProgress =>
  exerciseProgress(progress, LABS_CHAPTER, lab.name);

export function recordLabProgress(progress: ReaderProgress, lab: Lab, news: Partial<ExerciseProgress>): ReaderProgress {
  return recordExerciseProgress(progress, LABS_CHAPTER, lab.name, { ...EMPTY_EXERCISE_PROGRESS, ...news });
}
