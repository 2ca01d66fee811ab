/**
 * Content that is kept as files in chapters/ and compiled to dist/NAME.js by .build/data.mjs.
 * Each entry point says where it comes from: the CLI reads the file on first use, the library
 * imports it as `#data/NAME`, and an exported page carries a copy.
 */

export const DATA_NAMES = [
  'glossary',
  'labs',
  'landing',
  'levels',
  'outline',
  'practice',
  'prompt',
  'released-layout',
  'search',
  'search-index',
  'short-course',
] as const;
export type DataName = (typeof DATA_NAMES)[number];

const loaders = new Map<DataName, () => unknown>();

/** Registers the source of a data set, without loading it. */
export function provideData(name: DataName, load: () => unknown): void {
  loaders.set(name, load);
}

/** Returns a getter that loads the data set once. Tests check that the data has the type `T`. */
export function shippedData<T>(name: DataName): () => T {
  let data: T | undefined;
  return () => {
    const load = loaders.get(name);
    if (load === undefined) throw new Error(`internal error: the entry point did not provide the data "${name}"`);
    data ??= load() as T;
    return data;
  };
}
