import { createContext, useContext } from 'react';
import { assertDefined } from '../../core/unreachable.ts';
import type { JobRunner } from '../../reader/controller/job-runner.ts';
import type { PageAction, PageState } from './state/page-state.ts';

/** The open book. `dispatch` and `jobs` keep their identity for the life of the page. */
export interface Book {
  readonly state: PageState;
  readonly dispatch: (action: PageAction) => void;
  readonly jobs: JobRunner;
}

export const BookContext = createContext<Book | undefined>(undefined);

export const useBook = (): Book => assertDefined(useContext(BookContext), 'the component is inside BookContext');
