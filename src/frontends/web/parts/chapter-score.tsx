import type { ReactNode } from 'react';
import { isAtCourseEnd } from '../../../reader/controller/short-course.ts';
import { chapterEndOf } from '../../../reader/wording/chapter-end.ts';
import { useBook } from '../book-context.ts';
import { Markdown } from '../markdown.tsx';
import { ActionButton } from './action-button.tsx';

export function ChapterScore(): ReactNode {
  const { state } = useBook();
  const { score, reviewCommand, practiceTopic, overview } = chapterEndOf(state, 'pointer');
  if (score === '' && practiceTopic === undefined && overview.length === 0) return null;
  return (
    <div className="card part-stack">
      <Markdown source={score} />
      <div className="part-actions">
        {reviewCommand !== undefined && (
          <ActionButton action={{ type: 'run-command', line: reviewCommand }}>Review missed questions</ActionButton>
        )}
        {practiceTopic !== undefined && (
          <ActionButton action={{ type: 'run-command', line: `practice ${practiceTopic}` }}>
            Practise this chapter
          </ActionButton>
        )}
        {isAtCourseEnd(state) && (
          <ActionButton primary action={{ type: 'run-command', line: 'practice' }}>
            Practise what you have read
          </ActionButton>
        )}
        {overview.length > 0 && (
          <ActionButton action={{ type: 'run-command', line: 'progress' }}>
            See your results in the whole book
          </ActionButton>
        )}
      </div>
    </div>
  );
}
