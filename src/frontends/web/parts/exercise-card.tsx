// biome-ignore-all lint/suspicious/noArrayIndexKey: these lists are never reordered

import type { ReactNode } from 'react';
import { hasLevelLayout } from '../../../reader/controller/book-state.ts';
import type { ExercisePart } from '../../../reader/state/page-parts.ts';
import { takesCommands } from '../../../reader/state/page-parts.ts';
import { currentInteractivePart, exerciseViewOf, revealedParts } from '../../../reader/state/reader-state.ts';
import { usePicturedState } from '../figures/brief-play.tsx';
import { LiteralWords } from '../literals.tsx';
import { Markdown } from '../markdown.tsx';
import { showsLevel } from '../state/page-state.ts';
import { ActionButton } from './action-button.tsx';
import { ExercisePartView } from './exercise-part-view.tsx';
import { Feedback } from './feedback.tsx';
import { focusPrompt } from './focus-prompt.ts';

/** Only for an exercise with a goal: the words of a diagnosis would give its answer away. */
function wordsToType({ exercise, interaction: { cluster } }: ExercisePart): readonly string[] {
  const lines = cluster?.goal === undefined ? [] : cluster.demonstration(exercise).lines;
  return lines.flatMap(({ statements }) => statements).flatMap(({ words }) => words.map(({ text }) => text));
}

/** Draws the view of any exercise. */
export function ExerciseCard({ part, isOpen }: { readonly part: ExercisePart; readonly isOpen: boolean }): ReactNode {
  const state = usePicturedState();
  const { reading } = state;
  const { title, question, parts, problem, actions } = exerciseViewOf(reading, part, 'pointer');
  const isLevel = showsLevel(state);
  const status = {
    exercise: part,
    isOpen,
    isCurrent: currentInteractivePart(reading) === part,
    isLast: revealedParts(reading).at(-1) === part,
  };
  return (
    <section className="card exercise-card part-stack">
      {title !== undefined && !hasLevelLayout(state) && <h2 className="part-title">{title}</h2>}
      <LiteralWords value={wordsToType(part)}>
        <Markdown source={question} />
        {parts.map((shown, i) => (
          // The field keeps its draft and focus when a hint or feedback appears above it.
          <ExercisePartView key={shown.kind === 'short-answer' ? shown.kind : i} part={shown} {...status} />
        ))}
      </LiteralWords>
      {problem !== undefined && <Feedback correct={false}>✗ {problem.toString()}</Feedback>}
      {isOpen && (actions.length > 0 || isLevel) && (
        <div className="part-actions">
          {takesCommands(part) && !isLevel && (
            <button type="button" className="button primary to-prompt" onClick={focusPrompt}>
              Go to the prompt
            </button>
          )}
          {actions.map(({ label, input, disabled = false }) => (
            <ActionButton
              key={input}
              action={input === 'undo' ? { type: 'undo-choice' } : { type: 'run-command', line: input }}
              disabled={disabled}
            >
              {label}
            </ActionButton>
          ))}
          {isLevel && <ActionButton action={{ type: 'pass-question' }}>Skip</ActionButton>}
        </div>
      )}
    </section>
  );
}
