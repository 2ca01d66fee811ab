import { type ReactElement, useId } from 'react';
import { commandButtonsFor, isOperation, withReplay } from '../../../reader/wording/command-buttons.ts';
import { headerSnapshot } from '../../../reader/wording/header.ts';
import { exerciseSuggestions } from '../../../reader/wording/suggestions.ts';
import { useBook } from '../book-context.ts';
import { CommandButtons } from './command-buttons.tsx';
import { useCommandEditor } from './use-command-editor.ts';

const MAX_ROWS = 6;
const MAX_CANDIDATES = 30;

/** The command field, with suggested commands while it is empty and completions otherwise. */
export function CommandPrompt(): ReactElement {
  const { state, dispatch } = useBook();
  const helpId = useId();
  const editor = useCommandEditor((line) => dispatch({ type: 'run-command', line }));
  const runSuggestion = (suggestion: string): void => {
    // A pattern has placeholders, so its button opens the command's help.
    const command = exerciseSuggestions(state.reading)?.get(suggestion) ?? suggestion;
    const { snapshot } = headerSnapshot(state);
    editor.run(isOperation(snapshot, command) ? withReplay(state, snapshot, command) : command);
  };
  return (
    <>
      <div className="command-prompt">
        <textarea
          ref={editor.field}
          aria-label="Command"
          aria-describedby={helpId}
          placeholder="Type a command, or help"
          rows={Math.min(MAX_ROWS, editor.text.split('\n').length)}
          wrap="off"
          autoCapitalize="none"
          autoComplete="off"
          autoCorrect="off"
          spellCheck={false}
          enterKeyHint="go"
          value={editor.text}
          onChange={editor.onEdit}
          onKeyUp={editor.onEdit}
          onClick={editor.onEdit}
          onKeyDown={editor.onKeyDown}
        />
        <button type="button" className="button" aria-label="Run command" onClick={editor.submit}>
          Run
        </button>
      </div>
      <span id={helpId} hidden>
        Tab completes a word. The up and down arrows recall earlier commands.
      </span>
      {editor.text === '' ? (
        <CommandButtons label="Commands to try" commands={commandButtonsFor(state)} onPick={runSuggestion} />
      ) : (
        <CommandButtons label="Completions" commands={editor.candidates.slice(0, MAX_CANDIDATES)} onPick={editor.complete} />
      )}
    </>
  );
}
