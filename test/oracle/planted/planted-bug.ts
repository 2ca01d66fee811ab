/** A realistic bug, expressed as one text replacement in a checker. */
export interface PlantedBug {
  readonly model: string;
  /** The data type to test with, or undefined for every type that the model supports. */
  readonly type: string | undefined;
  /** The file, relative to `src/checkers`. */
  readonly path: string;
  /** The faulty behaviour or assumption, used as the test title. */
  readonly description: string;
  /** The source text that `to` replaces. It must occur exactly once in the file. */
  readonly from: string;
  readonly to: string;
}

/** Defines several bugs in one file. */
export const defineBugs = (
  location: { readonly model: string; readonly type?: string; readonly path: string },
  list: readonly (readonly [description: string, from: string, to: string])[],
): readonly PlantedBug[] =>
  list.map(([description, from, to]) => ({ type: undefined, ...location, description, from, to }));
