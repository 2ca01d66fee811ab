import { Problem } from '../../core/problem.ts';

const MB = 1024 * 1024;

/** The limits of a script or transcript that is read as a whole. */
export const MAX_SCRIPT_BYTES = 64 * MB;
export const MAX_SCRIPT_LINES = 1_000_000;
const MAX_COMMANDS = 1_000_000;

/** Parsing stops after this many invalid lines. */
export const MAX_PARSE_ERRORS = 100;

export const FILE_TOO_LARGE = new Problem(`it is larger than ${MAX_SCRIPT_BYTES / MB} MB`, 'split it');
export const TOO_MANY_LINES = new Problem(`it has more than the limit of ${MAX_SCRIPT_LINES} lines`, 'split it');
export const TOO_MANY_ERRORS = new Problem(
  `stopped after ${MAX_PARSE_ERRORS} errors`,
  'fix them, or check that this file is a script',
);

/**
 * Counts lines and commands without parsing them, so that oversized input is refused before it
 * takes time or memory.
 */
export function checkScriptLength(text: string): Problem | undefined {
  // Each line and each command takes at least one character, and their limits are equal.
  if (text.length <= MAX_SCRIPT_LINES) return undefined;
  let lines = 1;
  for (let at = text.indexOf('\n'); at >= 0 && at < text.length - 1; at = text.indexOf('\n', at + 1)) {
    if (++lines > MAX_SCRIPT_LINES) return TOO_MANY_LINES;
  }
  return countCommands(text) > MAX_COMMANDS
    ? new Problem(`it has more than the limit of ${MAX_COMMANDS} commands`, 'split it')
    : undefined;
}

/** Where the scan is: between commands, in a command, in a quoted string of a command, or in a comment. */
type ScanState = 'between' | 'command' | 'quoted' | 'comment';

function countCommands(text: string): number {
  let commands = 0;
  let state: ScanState = 'between';
  for (let i = 0; i < text.length && commands <= MAX_COMMANDS; i++) {
    const isEscape = state === 'quoted' && text[i] === '\\';
    if (isEscape) {
      i++;
      continue;
    }

    const next = nextState(state, text.charAt(i), text.charAt(i - 1));
    const startsCommand = state === 'between' && (next === 'command' || next === 'quoted');
    if (startsCommand) commands++;
    state = next;
  }
  return commands;
}

function nextState(state: ScanState, char: string, previous: string): ScanState {
  if (char === '\n') return 'between';
  if (state === 'comment' || isBlank(char)) return state;
  if (state === 'quoted') return char === '"' ? 'command' : 'quoted';
  if (char === ';' || char === '&') return 'between';

  const startsWord = state === 'between' || isBlank(previous);
  if (char === '#' && startsWord) return 'comment';
  return char === '"' ? 'quoted' : 'command';
}

const isBlank = (char: string): boolean => char <= ' ';
