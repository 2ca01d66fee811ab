import { type ReactElement, useLayoutEffect, useRef, useState } from 'react';
import type { CommandLogEntry } from '../../../reader/controller/book-state.ts';
import { isAdvice } from '../../../reader/controller/command-log.ts';
import { followResizes } from '../parts/viewport.ts';
import { LogEntry } from './log-entry.tsx';

/** A full log drops its oldest entry, so index keys would render every entry again. */
const keys = new WeakMap<CommandLogEntry, number>();
let nextKey = 0;

function keyOf(entry: CommandLogEntry): number {
  const key = keys.get(entry) ?? nextKey++;
  keys.set(entry, key);
  return key;
}

interface CommandLogProps {
  readonly log: readonly CommandLogEntry[];
  /** The results of the commands from this number on are held back, because a replay has yet to show them. */
  readonly heldFrom: number;
  /** True to fold away the output before the latest command. */
  readonly isCompact: boolean;
}

/**
 * The commands and their output, scrolled to the start of the latest entry. Advice, the book's remark on the current
 * attempt at an exercise, stays below them.
 */
export function CommandLog({ log, heldFrom, isCompact }: CommandLogProps): ReactElement {
  const container = useRef<HTMLDivElement>(null);
  const output = log.filter((entry) => !isAdvice(entry));
  const latestCommand = output.findLastIndex(({ command }) => command !== undefined);
  // The log as it was when the reader unfolded it. New output makes another array, and so folds the log again.
  const [unfoldedLog, setUnfoldedLog] = useState<readonly CommandLogEntry[]>();
  const canFold = isCompact && latestCommand > 0;
  const isFolded = canFold && unfoldedLog !== log;

  useLayoutEffect(() => {
    // On a small screen, the log scrolls as part of a column that it shares with the diagram.
    const area = isCompact ? container.current?.closest('[data-compact]') : container.current;
    const latest = [...(container.current?.querySelectorAll('.log-entry:not(.log-advice)') ?? [])].at(-1);
    return area && latest && log.length > 0 ? keepStartInView(area, latest, isCompact) : undefined;
  }, [log, isCompact]);

  return (
    <div
      ref={container}
      className="command-log"
      role="log"
      aria-label="Command output"
      tabIndex={log.length > 0 ? 0 : undefined}
    >
      {canFold && (
        <button
          type="button"
          className="log-toggle"
          aria-expanded={!isFolded}
          onClick={() => setUnfoldedLog(isFolded ? log : undefined)}
        >
          {isFolded ? 'Earlier output' : 'Latest only'}
        </button>
      )}
      {[...output, ...log.filter(isAdvice)].map((entry, i) => (
        <LogEntry
          key={keyOf(entry)}
          entry={entry}
          isHeld={(entry.numbers?.at(-1) ?? 0) >= heldFrom}
          isHidden={isFolded && i < latestCommand}
        />
      ))}
    </div>
  );
}

/** Scrolls `area` towards its end, but not past the start of `entry`. Returns a function that stops it. */
function keepStartInView(area: Element, entry: Element, isCompact: boolean): () => void {
  const scroll = (): void =>
    area.scrollBy({ top: entry.getBoundingClientRect().top - area.getBoundingClientRect().top });
  // The observer also fires once at the start, and when a collapsed panel or the keyboard opens.
  const observer = new ResizeObserver(scroll);
  observer.observe(area);
  // In a shared column, the diagram and the goal may change their height after the answer has appeared.
  const stopFollowing = followResizes(isCompact ? [...area.children] : [], scroll);
  return () => {
    observer.disconnect();
    stopFollowing();
  };
}
