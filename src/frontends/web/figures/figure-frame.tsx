// biome-ignore-all lint/suspicious/noArrayIndexKey: the listed elements have no state
import { type ReactElement, type ReactNode, useState } from 'react';
import { Dialog } from '../dialogs/dialog.tsx';
import { Icon } from '../layout/icon.tsx';
import { useWidth } from './use-width.ts';
import '../styles/figures.css';

export interface Drawing {
  readonly width: number;
  readonly height: number;
  /** The top of the drawing, which stays in view while the rest scrolls. */
  readonly heading?: { readonly height: number; readonly content: ReactNode };
  readonly content: ReactNode;
  readonly notes: readonly string[];
}

interface FigureFrameProps {
  readonly title: string;
  /** The text alternative, as a list of events. */
  readonly description: readonly string[];
  readonly draw: (availableWidth: number) => Drawing;
}

/** An SVG drawing with its caption and text alternative, which can be opened at full size. */
export function FigureFrame(props: FigureFrameProps): ReactElement {
  const [isEnlarged, setEnlarged] = useState(false);
  return (
    <>
      <FittedFigure {...props} onEnlarge={() => setEnlarged(true)} />
      {isEnlarged && (
        <Dialog title={props.title} isWide onClose={() => setEnlarged(false)}>
          <FittedFigure {...props} />
        </Dialog>
      )}
    </>
  );
}

/** Fits the drawing to its container. If that is too narrow, the drawing scrolls. */
function FittedFigure({
  title,
  description,
  draw,
  onEnlarge,
}: FigureFrameProps & { readonly onEnlarge?: () => void }): ReactElement {
  const [ref, available] = useWidth();
  const { width, height, heading, content, notes } = draw(available);
  const top = heading?.height ?? 0;
  const scrolls = width > available;
  return (
    <figure className="figure">
      {onEnlarge !== undefined && (
        <button type="button" className="figure-enlarge" aria-label={`Full size: ${title}`} onClick={onEnlarge}>
          <Icon name="enlarge" />
          Full size
        </button>
      )}
      <div className="figure-scroll" ref={ref} data-scrolls={scrolls} tabIndex={scrolls ? 0 : undefined}>
        {heading !== undefined && (
          <svg className="figure-heading" aria-hidden="true" width={width} height={heading.height}>
            {heading.content}
          </svg>
        )}
        <svg
          role="img"
          aria-label={title}
          width={width}
          height={height - top}
          viewBox={`0 ${top} ${width} ${height - top}`}
        >
          {content}
        </svg>
      </div>
      <ol className="visually-hidden">
        {description.map((text, i) => (
          <li key={i}>{text}</li>
        ))}
      </ol>
      {notes.length > 0 && <figcaption>{notes.join(' · ')}</figcaption>}
    </figure>
  );
}
