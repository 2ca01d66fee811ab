import { type ReactElement, useState } from 'react';
import type { GlossaryEntry } from '../../../glossary/entry.ts';
import { type Glossary, termAndAliases } from '../../../glossary/glossary.ts';
import { bookGlossary } from '../../../reader/reference/glossary.ts';
import { useBook } from '../book-context.ts';
import { Dialog } from './dialog.tsx';
import { GlossaryTerm } from './glossary-term.tsx';
import { QueryField } from './query-field.tsx';

export function GlossaryDialog(): ReactElement {
  const glossary = bookGlossary(useBook().state.chapters);
  const [query, setQuery] = useState('');
  const entries = filterEntries(glossary, query.trim().toLowerCase());
  const status = `${entries.length} of ${glossary.entries.length} terms`;
  return (
    <Dialog
      title="Glossary"
      field={<QueryField label="Find a term" value={query} status={status} onChange={setQuery} />}
    >
      <dl className="glossary">
        {entries.map((entry) => (
          <GlossaryTerm key={`${entry.section} ${entry.term}`} entry={entry} />
        ))}
      </dl>
    </Dialog>
  );
}

/** The exact match comes first. If no name contains the query, returns similar spellings. */
function filterEntries(glossary: Glossary, query: string): readonly GlossaryEntry[] {
  if (query === '') return glossary.entries;
  const partial = glossary.entries.filter((entry) =>
    termAndAliases(entry).some((name) => name.toLowerCase().includes(query)),
  );
  const names = partial.length > 0 ? [query] : [query, ...glossary.suggest(query)];
  return [...new Set([...names.flatMap((name) => glossary.lookUpRequested(name) ?? []), ...partial])];
}
