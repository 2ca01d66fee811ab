import { isProblem } from '../../core/problem.ts';
import { speakerView } from '../../reader/presentation/selectors.ts';
import { isPresenting } from '../../reader/presentation/state.ts';
import type { PresentationOptions } from '../tui/presentation.ts';
import type { TuiStore } from '../tui/state/tui-state.ts';
import type { FileWatcher } from './file-watcher.ts';
import { loadPresentation } from './load.ts';
import { formatSpeakerNotes } from './speaker-notes.ts';
import type { PresentationStateFile } from './state-file.ts';
import { type Snapshot, StateSaver } from './state-saver.ts';

export interface RunPresentationOptions extends Omit<PresentationOptions, 'onOpen' | 'onClose'> {
  readonly path: string;
  readonly watcher: FileWatcher;
  readonly stateFile: PresentationStateFile;
  readonly elapsedMs: number;
}

/** Opens the screen, reloads the lesson when it changes, and saves the position as it moves. */
export async function runPresentation({
  path,
  watcher,
  stateFile,
  elapsedMs,
  ...options
}: RunPresentationOptions): Promise<number> {
  const { openPresentation } = await import('../tui/index.ts');
  let saver: StateSaver | undefined;
  return openPresentation({
    ...options,
    onOpen: (store) => {
      const onWarning = (warning: string | undefined): void => store.dispatch({ type: 'save-status', warning });
      const stored = stateFile.read();
      const previous = options.position !== undefined || isProblem(stored) ? undefined : stored;
      saver = new StateSaver({ file: stateFile, elapsedMs, previous, snapshot: () => takeSnapshot(store), onWarning });
      saver.scheduleSave();
      store.subscribe(() => saver?.scheduleSave());
      watcher.start(() => void reload(path, store));
    },
    onClose: () => {
      watcher.stop();
      return saver?.close();
    },
  });
}

function takeSnapshot({ state }: TuiStore): Snapshot {
  if (!isPresenting(state)) throw new Error('invariant violated: the store holds a presentation');
  const view = speakerView(state);
  return { position: view.position, notes: formatSpeakerNotes(view) };
}

async function reload(path: string, store: TuiStore): Promise<void> {
  const loaded = await loadPresentation(path, true);
  if ('sections' in loaded) {
    store.dispatch({ type: 'replace-chapter', chapter: loaded });
    store.dispatch({ type: 'notice', text: 'Reloaded.' });
    return;
  }
  // The error message must fit on one row, so it gives the line number without the file path.
  const line = loaded[0]?.at?.line;
  const reason = String(loaded[0]).replace(`${path}: `, '');
  store.dispatch({ type: 'notice', text: `Not reloaded: ${line === undefined ? '' : `line ${line}: `}${reason}` });
}
