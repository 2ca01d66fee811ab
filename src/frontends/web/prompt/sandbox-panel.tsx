import { type ReactElement, type Ref, useRef } from 'react';
import { activeCommandExercise } from '../../../reader/controller/book-commands.ts';
import type { UserAction } from '../../../reader/controller/book-state.ts';
import { disclosureOf } from '../../../reader/controller/disclosure.ts';
import { firstUnplayedCommand, playedExample } from '../../../reader/controller/player.ts';
import { scoreWarningOf } from '../../../reader/controller/predictions.ts';
import { useBook } from '../book-context.ts';
import { Icon } from '../layout/icon.tsx';
import { showsLevel } from '../state/page-state.ts';
import { CommandLog } from './command-log.tsx';
import { CommandPrompt, type PromptHandle } from './command-prompt.tsx';
import { CopyLink } from './copy-link.tsx';
import { RunningCommand } from './running-command.tsx';
import { SystemMenu } from './system-menu.tsx';
import '../styles/prompt.css';
import '../styles/compact.css';

interface SandboxPanelProps {
  readonly prompt?: Ref<PromptHandle>;
  /** True if the panel is part of its parent's scrolling column. */
  readonly isCompact: boolean;
}

/**
 * The reader's commands, their output and the prompt. They belong to `state.link` while a `#run=` link is open, and
 * otherwise to `state.panel`: the scene's sandbox, or the cluster of an exercise.
 */
export function SandboxPanel({ prompt, isCompact }: SandboxPanelProps): ReactElement {
  const { state, dispatch } = useBook();
  const { link, panel, running } = state;
  const section = useRef<HTMLElement>(null);
  const isPlayground = state.view === 'playground';
  const isExercise = link === undefined && activeCommandExercise(state) !== undefined;
  const warning = scoreWarningOf(state);
  const hasMenu = isPlayground && !isExercise;
  const sandboxTitle = isPlayground ? 'Playground' : 'Sandbox';
  const title = isExercise ? 'Exercise commands' : sandboxTitle;

  /** For buttons that disappear when pressed, which would otherwise lose the focus. */
  function dispatchAndFocusPrompt(action: UserAction): void {
    dispatch(action);
    section.current?.querySelector('textarea')?.focus();
  }

  return (
    <section
      ref={section}
      className="sandbox"
      aria-label="Sandbox"
      translate="no"
      hidden={!isPlayground && playedExample(state) !== undefined}
    >
      {!showsLevel(state) && (
        <div className="sandbox-toolbar">
          <h2 className={hasMenu ? 'visually-hidden' : undefined}>{title}</h2>
          {hasMenu && <SystemMenu />}
          {/* A link holds the commands that set the cluster up, and so would give away a hidden cluster. */}
          {(link !== undefined || !disclosureOf(state).hidesCluster) && <CopyLink />}
          <button
            type="button"
            className="button"
            aria-label={isPlayground ? 'Close playground' : 'Enlarge into the playground'}
            onClick={() => dispatch({ type: 'show-view', view: isPlayground ? 'text' : 'playground' })}
          >
            <Icon name={isPlayground ? 'close' : 'enlarge'} />
            {isPlayground ? 'Close' : 'Enlarge'}
          </button>
        </div>
      )}
      <CommandLog log={(link ?? panel).log} heldFrom={firstUnplayedCommand(state)} isCompact={isCompact} />
      <div className="prompt-area">
        {running !== undefined && (
          <RunningCommand {...running} onCancel={() => dispatchAndFocusPrompt({ type: 'cancel-command' })} />
        )}
        {warning !== undefined && <p className="score-warning">{warning}</p>}
        <CommandPrompt ref={prompt} />
      </div>
    </section>
  );
}
