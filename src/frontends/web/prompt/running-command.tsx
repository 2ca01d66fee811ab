import type { ReactElement } from 'react';
import { sanitizeForTerminal } from '../../../core/text.ts';
import type { BookState } from '../../../reader/controller/book-state.ts';
import { isRunLink } from '../../../reader/links/fragment.ts';
import { formatJobProgress } from '../../../view/job-progress.ts';

type RunningCommandProps = NonNullable<BookState['running']> & { readonly onCancel: () => void };

export function RunningCommand({ what, progress, onCancel }: RunningCommandProps): ReactElement {
  return (
    <div className="running-command">
      <progress aria-label="Running" />
      <div>
        <div>
          {isRunLink(what) ? 'Running the link' : <span className="text-command">{sanitizeForTerminal(what)}</span>}
        </div>
        {progress !== undefined && <div className="text-dim">{formatJobProgress(progress)}</div>}
      </div>
      <button type="button" className="button" onClick={onCancel}>
        Cancel
      </button>
    </div>
  );
}
