import type { ReactElement } from 'react';
import { formatJobProgress } from '../../../view/job-progress.ts';
import { useBook } from '../book-context.ts';
import { IconButton } from './icon-button.tsx';

/** The live region is always present, because screen readers only announce changes inside one. */
export function Notice(): ReactElement {
  const { state, dispatch } = useBook();
  return (
    <div className="book-notice" role="status">
      {state.loading && !state.notice && (
        <span>
          Simulating
          <span aria-hidden="true" translate="no">
            : {formatJobProgress(state.loading)}
          </span>
        </span>
      )}
      {state.notice && (
        <>
          <span>{state.notice}</span>
          <IconButton icon="close" label="Dismiss message" onClick={() => dispatch({ type: 'notice', text: '' })} />
        </>
      )}
    </div>
  );
}
