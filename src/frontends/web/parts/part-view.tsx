import type { ReactNode } from 'react';
import type { PagePart } from '../../../reader/state/page-parts.ts';
import { currentInteractivePart, isPartFinished } from '../../../reader/state/reader-state.ts';
import { LABELS } from '../../../reader/wording/labels.ts';
import { usePicturedState } from '../figures/brief-play.tsx';
import { Prose } from '../markdown.tsx';
import { Blocks } from '../output/blocks.tsx';
import { Background } from './background.tsx';
import { ChapterScore } from './chapter-score.tsx';
import { Comparison } from './comparison.tsx';
import { ExampleRun } from './example-run.tsx';
import { ExerciseCard } from './exercise-card.tsx';
import { Feedback } from './feedback.tsx';

export function PartView({ part }: { readonly part: PagePart }): ReactNode {
  const { reading } = usePicturedState();
  const current = reading.selectedRun === undefined ? currentInteractivePart(reading) : undefined;
  const isOpen = current === part && !isPartFinished(reading, current);
  switch (part.kind) {
    case 'text':
      return <Prose nodes={part.nodes} />;
    case 'background':
      return (
        <Background part={part}>
          {part.parts.slice(part.isDetails ? 1 : 0).map((inner, i) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: this list is never reordered
            <PartView key={i} part={inner} />
          ))}
        </Background>
      );
    case 'picture':
      return (
        <div className="card">
          <Blocks blocks={[{ kind: 'verbatim', lines: part.rows }]} />
        </div>
      );
    case 'broken':
      return (
        <Feedback correct={false}>
          {LABELS.brokenBlock}
          {part.problem.toString()}
        </Feedback>
      );
    case 'score':
      return <ChapterScore />;
    case 'comparison':
      return <Comparison part={part} />;
    case 'run':
      return <ExampleRun run={part} isOpen={isOpen} />;
    case 'exercise':
      return <ExerciseCard part={part} isOpen={isOpen} />;
  }
}
