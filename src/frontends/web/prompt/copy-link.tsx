import { type ReactElement, useState } from 'react';
import { isProblem, type Problem } from '../../../core/problem.ts';
import type { BookState } from '../../../reader/controller/book-state.ts';
import { createRunLink } from '../../../reader/links/fragment.ts';
import { useBook } from '../book-context.ts';

interface CopyResult {
  /** The result is shown until the state changes, because the link may then be out of date. */
  readonly state: BookState;
  readonly message: string;
  /** Set if the reader has to copy the link by hand. */
  readonly url?: string;
}

async function copyLink(fragment: string | Problem): Promise<Omit<CopyResult, 'state'>> {
  if (isProblem(fragment)) return { message: `Not copied: ${fragment}` };
  const url = new URL(fragment, location.href).href;
  try {
    await navigator.clipboard.writeText(url);
    return {
      message:
        location.protocol === 'file:'
          ? 'Link copied. For another copy of this file, use the part from # on.'
          : 'Link copied.',
    };
  } catch {
    return { message: 'The clipboard is not available. Copy the link from here:', url };
  }
}

const focusOnMount = (field: HTMLInputElement | null): void => field?.focus();

export function CopyLink(): ReactElement {
  const { state, jobs } = useBook();
  const [result, setResult] = useState<CopyResult>();
  const shown = result?.state === state ? result : undefined;
  const copy = async (): Promise<void> =>
    setResult({ state, ...(await copyLink(createRunLink(await jobs.promptSession(state)))) });
  return (
    <>
      <button type="button" className="button" disabled={state.running !== undefined} onClick={copy}>
        Copy link
      </button>
      <div className="copy-result" aria-live="polite">
        {shown?.message}
        {shown?.url !== undefined && (
          <input
            ref={focusOnMount}
            readOnly
            aria-label="Link to this sandbox"
            value={shown.url}
            onFocus={({ target }) => target.select()}
          />
        )}
      </div>
    </>
  );
}
