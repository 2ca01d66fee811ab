import { type FormEvent, type ReactElement, useContext, useState } from 'react';
import { assertDefined } from '../../../core/unreachable.ts';
import { MAX_NAME_LENGTH } from '../../../reader/progress/transfer.ts';
import { SavedProgressContext } from '../state/use-saved-progress.ts';
import '../styles/progress.css';

/** Asks for a name, and downloads the reader's results. */
export function DownloadForm({ label }: { readonly label: string }): ReactElement {
  const { typedName, rename, download } = assertDefined(useContext(SavedProgressContext), 'the book is being saved');
  const [omission, setOmission] = useState<string>();
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    setOmission(download());
  };
  return (
    <form className="download-form" onSubmit={onSubmit}>
      <label>
        Your name (optional)
        <input
          type="text"
          autoComplete="name"
          maxLength={MAX_NAME_LENGTH}
          value={typedName}
          onChange={({ target }) => rename(target.value)}
        />
      </label>
      <button type="submit" className="button">
        {label}
      </button>
      {omission !== undefined && <p role="alert">{omission}</p>}
    </form>
  );
}
