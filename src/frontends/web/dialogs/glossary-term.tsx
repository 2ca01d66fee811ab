import type { ReactElement } from 'react';
import { describePartitionBehaviour, type GlossaryEntry } from '../../../glossary/entry.ts';
import { builtInEntries } from '../../../glossary/glossary.ts';
import { isBuiltInChapter } from '../../../reader/reference/glossary.ts';
import { useBook } from '../book-context.ts';
import { SceneLink } from '../layout/scene-link.tsx';

export function GlossaryTerm({ entry }: { readonly entry: GlossaryEntry }): ReactElement {
  const { chapters } = useBook().state;
  const { term, aliases = [], definition, section, background, see = [] } = entry;
  // `section` is a number such as `2` or `2.1`. For a built-in term it refers to the full book, so an author's own
  // chapter that has the same number must not be linked.
  const chapter = chapters.find(({ number }) => number === Number.parseInt(section, 10));
  const isInThisBook = chapter !== undefined && (isBuiltInChapter(chapter) || !builtInEntries().includes(entry));
  const inPartition = describePartitionBehaviour(entry, isInThisBook);
  return (
    <div>
      <dt>{term}</dt>
      <dd>{definition}</dd>
      {inPartition !== undefined && <dd>{inPartition}</dd>}
      <dd className="glossary-details">
        {aliases.length > 0 && `Also called ${aliases.join(', ')}. `}
        {see.length > 0 && `See also ${see.join(', ')}. `}
        {isInThisBook && (
          <SceneLink hash={`#${section}`}>
            {background ? 'Background' : 'Taught'} in {section.includes('.') ? 'section' : 'chapter'} {section}
          </SceneLink>
        )}
      </dd>
    </div>
  );
}
