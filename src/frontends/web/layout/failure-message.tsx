import type { ReactElement } from 'react';

export function FailureMessage({ error }: { readonly error: string }): ReactElement {
  return (
    <div className="card failure-message" role="alert">
      <strong>Part of this page has stopped working.</strong>
      <p>Reloading keeps your saved progress. If it happens again, try a newer browser or report this error:</p>
      <p>
        <code translate="no">{error}</code>
      </p>
      <button type="button" className="button" onClick={() => location.reload()}>
        Reload
      </button>
    </div>
  );
}
