import { type ReactElement, useRef } from 'react';
import { activeCommandExercise } from '../../../reader/controller/book-commands.ts';
import type { UserAction } from '../../../reader/controller/book-state.ts';
import { isClusterHidden } from '../../../reader/state/reader-state.ts';
import { useBook } from '../book-context.ts';
import { CommandLog } from './command-log.tsx';
import { CommandPrompt } from './command-prompt.tsx';
import { CopyLink } from './copy-link.tsx';
import { RunningCommand } from './running-command.tsx';
import '../styles/prompt.css';

/** The reader's commands, their output and the prompt. */
export function SandboxPanel(): ReactElement {
  const { state, dispatch } = useBook();
  const { link, panel, running } = state;
  const section = useRef<HTMLElement>(null);
  const title = link !== undefined ? 'Linked sandbox' : activeCommandExercise(state) !== undefined ? 'Exercise commands' : 'Sandbox';

  /** For buttons that disappear when pressed, which would otherwise lose the focus. */
  function dispatchAndFocusPrompt(action: UserAction): void {
    dispatch(action);
    section.current?.querySelector('textarea')?.focus();
  }

  return (
    <section ref={section} className="sandbox" aria-label="Sandbox">
      <div className="sandbox-toolbar">
        <h2>{title}</h2>
        {link !== undefined && (
          <button
            type="button"
            className="button"
            aria-label="Close linked sandbox"
            onClick={() => dispatchAndFocusPrompt({ type: 'close-link' })}
          >
            Close
          </button>
        )}
        {/* A link holds the commands that set the cluster up. */}
        {(link !== undefined || !isClusterHidden(state.reading)) && <CopyLink />}
      </div>
      <CommandLog log={(link ?? panel).log} />
      {running !== undefined && <RunningCommand {...running} onCancel={() => dispatchAndFocusPrompt({ type: 'cancel-command' })} />}
      <CommandPrompt />
    </section>
  );
}
