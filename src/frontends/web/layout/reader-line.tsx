import { type ReactNode, useEffect, useMemo, useState } from 'react';
import { slugsOfAnswers } from '../../../reader/progress/edits.ts';
import { cleanName } from '../../../reader/progress/transfer.ts';
import { useBook } from '../book-context.ts';
import { ActionButton } from '../parts/action-button.tsx';
import { NewReaderButton } from '../parts/reader-choice.tsx';
import { followResizes } from '../parts/viewport.ts';
import { useSavedBook } from '../state/use-saved-progress.ts';
import { IconButton } from './icon-button.tsx';

const HEIGHT = '--reader-line-height';

/** Makes room for the line in the header. Its height depends on the name and the window. */
function reserveHeight(line: HTMLDivElement): () => void {
  const { style } = document.documentElement;
  const measure = (): void => style.setProperty(HEIGHT, `${line.offsetHeight}px`);
  measure();
  const stop = followResizes([line], measure, []);
  return () => {
    stop();
    style.removeProperty(HEIGHT);
  };
}

/**
 * A line in the header for people who share a browser (see state/readers.ts). If any of them had work stored when it
 * appeared, or another tab stores some later, it says whose work is open, until this tab's next new answer. It covers
 * nothing and needs no reply.
 */
export function ReaderLine(): ReactNode {
  const { progress, chapters } = useBook().state;
  const { name, loadReaders } = useSavedBook();
  const [readers, setReaders] = useState(loadReaders);
  const answers = useMemo(() => slugsOfAnswers(progress, chapters).length, [progress, chapters]);
  const [earlierAnswers] = useState(answers);
  const [isHidden, setHidden] = useState(false);
  useEffect(() => {
    // Only other tabs cause this event. One that has merely moved the bookmark changes nothing here.
    const followOtherTabs = (): void => {
      const stored = loadReaders();
      const current = stored.find(({ isCurrent }) => isCurrent);
      if (current !== undefined && (current.answers > answers || current.name !== cleanName(name))) setReaders(stored);
    };
    window.addEventListener('storage', followOtherTabs);
    return () => window.removeEventListener('storage', followOtherTabs);
  }, [loadReaders, answers, name]);
  if (isHidden || answers > earlierAnswers || !readers.some(({ hasWork }) => hasWork)) return null;

  const isInUse = readers.some(({ isCurrent, hasWork }) => isCurrent && hasWork);
  const ownerName = cleanName(name) ?? readers.find(({ isCurrent }) => isCurrent)?.name;
  const owner = ownerName === undefined ? 'Earlier' : `${ownerName}’s`;
  return (
    <div ref={reserveHeight} className="reader-line">
      <span role="status">{isInUse ? `${owner} work is open. Not yours?` : 'You are a new reader.'}</span>
      <div>
        {isInUse && <NewReaderButton />}
        {readers.some(({ isCurrent }) => !isCurrent) && (
          <ActionButton action={{ type: 'run-command', line: 'progress' }}>Other readers</ActionButton>
        )}
        <IconButton icon="close" label="Hide this line" onClick={() => setHidden(true)} />
      </div>
    </div>
  );
}
