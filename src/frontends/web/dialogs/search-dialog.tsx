import { type ReactElement, useMemo, useState } from 'react';
import { withoutHiddenText } from '../../../reader/controller/disclosure.ts';
import { bookGlossary } from '../../../reader/reference/glossary.ts';
import { type SearchHit, searchBook } from '../../../reader/reference/search.ts';
import { useBook } from '../book-context.ts';
import { Dialog } from './dialog.tsx';
import { QueryField } from './query-field.tsx';

export function SearchDialog({ initialQuery }: { readonly initialQuery: string }): ReactElement {
  const {
    state: { reading, chapters },
    dispatch,
  } = useBook();
  const [text, setText] = useState(initialQuery);
  const query = text.trim();
  const hits = useMemo(() => withoutHiddenText({ reading }, searchBook(chapters, query)), [chapters, reading, query]);
  const entry = bookGlossary(chapters).lookUp(query);
  const openHit = (index: number): void => {
    dispatch({ type: 'open-overlay', overlay: { kind: 'search', query, hits, selected: index } });
    dispatch({ type: 'open-overlay-item', index });
    // Drop the advice to type `back`, because the browser has a button for it.
    dispatch({ type: 'notice', text: '' });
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
              <span>{formatExcerpt(hit)}</span>
            </button>
          </li>
        ))}
      </ol>
    </Dialog>
  );
}

/** An excerpt has a fixed length, so its last word may be incomplete. */
const formatExcerpt = ({ excerpt, paragraph }: SearchHit): string =>
  paragraph.endsWith(excerpt.replace(/^… /, '')) ? excerpt : excerpt.replace(/ \S*$/, ' …');

function describeMatches(count: number): string {
  if (count === 0) return 'No section matches. Try fewer words, or the glossary.';
  return count === 1 ? '1 section matches.' : `${count} sections match.`;
}
