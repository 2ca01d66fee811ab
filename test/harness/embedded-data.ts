import glossary from '#data/glossary';
import labs from '#data/labs';
import landing from '#data/landing';
import levels from '#data/levels';
import outline from '#data/outline';
import practice from '#data/practice';
import prompt from '#data/prompt';
import releasedLayout from '#data/released-layout';
import search from '#data/search';
import searchIndex from '#data/search-index';
import shortCourse from '#data/short-course';
import { DATA_NAMES, type DataName, provideData } from '../../src/core/shipped-data.ts';

const EMBEDDED: Readonly<Record<DataName, unknown>> = {
  glossary,
  labs,
  landing,
  levels,
  outline,
  practice,
  prompt,
  'released-layout': releasedLayout,
  search,
  'search-index': searchIndex,
  'short-course': shortCourse,
};

/** Provides all shipped data from inside the bundle, for tests and benchmarks. */
export function provideEmbeddedData(): void {
  for (const name of DATA_NAMES) provideData(name, () => EMBEDDED[name]);
}
