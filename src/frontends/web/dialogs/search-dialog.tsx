import { type ReactElement, useMemo, useState } from 'react';
import { CLOSEST_SECTIONS } from '../../../commands/prompt/interpret.ts';
import { withoutHiddenText } from '../../../reader/controller/disclosure.ts';
import { bookGlossary } from '../../../reader/reference/glossary.ts';
import { type SearchHit, searchBook } from '../../../reader/reference/search.ts';
import { useBook } from '../book-context.ts';
import { Dialog } from './dialog.tsx';
import { QueryField } from './query-field.tsx';

interface SearchDialogProps {
  readonly initialQuery: string;
  readonly initialHits: readonly SearchHit[];
}

export function SearchDialog({ initialQuery, initialHits }: SearchDialogProps): ReactElement {
  const {
    state: { reading, chapters, notice },
    dispatch,
  } = useBook();
  const [text, setText] = useState(initialQuery);
  const query = text.trim();
  const hits = useMemo(
    () => (query === initialQuery ? initialHits : withoutHiddenText({ reading }, searchBook(chapters, query))),
    [chapters, reading, query, initialQuery, initialHits],
  );
  const entry = bookGlossary(chapters).lookUp(query);
  const openHit = (index: number): void => {
    dispatch({ type: 'open-overlay', overlay: { kind: 'search', query, hits, selected: index } });
    dispatch({ type: 'open-overlay-item', index });
  };
  const status = query === '' ? 'Type a term, a phrase or a command.' : describeMatches(hits.length);
  return (
    <Dialog
      title="Search"
      field={
        <QueryField
          label="Search the book"
          value={text}
          status={status}
          onChange={setText}
          onSubmit={hits.length > 0 ? () => openHit(0) : undefined}
        />
      }
    >
      {/* The dialog covers the notice that came with the answer to a typed question. */}
      {notice && query !== '' && query === initialQuery && <p className="search-definition">{notice}</p>}
      {entry !== undefined && (
        <p key={entry.term} className="search-definition">
          <strong>{entry.term}:</strong> {entry.definition}
        </p>
      )}
      <ol className="search-results">
        {hits.map((hit, index) => (
          <li key={`${hit.chapter}/${hit.scene}`}>
            <button type="button" onClick={() => openHit(index)}>
              <strong>
                {hit.number} {hit.title}
              </strong>{' '}
              {index < CLOSEST_SECTIONS && <span>{hit.text}</span>}
            </button>
          </li>
        ))}
      </ol>
    </Dialog>
  );
}

function describeMatches(count: number): string {
  if (count === 0) return 'No section matches. Try fewer words, or the glossary.';
  return count === 1 ? 'The closest section.' : `The ${count} closest sections.`;
}
