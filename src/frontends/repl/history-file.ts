import { isProblem, type Problem } from '../../core/problem.ts';
import type { SaveFailure } from '../io/autosaver.ts';
import { moveCorruptFileAside, readStateFile, updateStateFile } from '../io/state-files.ts';

const FILE = 'history.json';
const MAX_ENTRIES = 1000;

/** Returns the saved commands, or undefined if the file is truncated or in another format. */
function parseHistoryFile(text: string): readonly string[] | undefined {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    return undefined;
  }
  if (typeof json !== 'object' || json === null || !('format' in json) || !('lines' in json)) return undefined;
  const { format, lines } = json;
  return format === 1 && Array.isArray(lines) && lines.every((line) => typeof line === 'string') ? lines : undefined;
}

export interface SavedCommandHistory {
  /** The saved commands, oldest first. */
  readonly lines: readonly string[];
  /** A warning about the history file, to be shown to the user. */
  readonly note?: string;
}

/** Loads the commands typed in earlier runs. A corrupt file is moved aside. */
export function loadCommandHistory(): SavedCommandHistory {
  const text = readStateFile(FILE);
  if (text === undefined) return { lines: [] };
  if (isProblem(text)) return { lines: [], note: text.toString() };
  const lines = parseHistoryFile(text);
  if (lines !== undefined) return { lines };
  const backupPath = moveCorruptFileAside(FILE, text);
  return {
    lines: [],
    note: `the command history file was corrupt${backupPath === undefined ? '' : `; it is kept as ${backupPath}`}`,
  };
}

/** Holds typed commands until they have been written, so that a failed write can be repeated. */
export class CommandHistoryWriter {
  private unsaved: readonly string[] = [];

  add(lines: readonly string[]): void {
    this.unsaved = [...this.unsaved, ...lines.filter((line) => line.trim() !== '' && line.length < 10_000)].slice(
      -MAX_ENTRIES,
    );
  }

  write(): SaveFailure | undefined {
    const count = this.unsaved.length;
    const problem = count === 0 ? undefined : appendToFile(this.unsaved);
    if (problem !== undefined) {
      const loss = `The Up key will not recall the last ${count === 1 ? 'line' : `${count} lines`} that you typed.`;
      return { subject: 'command history', loss, problem };
    }
    this.unsaved = [];
    return undefined;
  }
}

/** Preserves the commands that other instances have added. */
function appendToFile(newLines: readonly string[]): Problem | undefined {
  return updateStateFile(FILE, (text, moveAside) => {
    const earlier = text === undefined ? [] : parseHistoryFile(text);
    if (earlier === undefined) moveAside();
    const all = [...(earlier ?? []), ...newLines].filter((line, i, list) => line !== list[i - 1]).slice(-MAX_ENTRIES);
    return `${JSON.stringify({ format: 1, lines: all }, undefined, 1)}\n`;
  });
}
