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
  if (text.length <= MAX_SCRIPT_LINES) return undefined;
  let lines = 1;
  for (let at = text.indexOf('\n'); at >= 0 && at < text.length - 1; at = text.indexOf('\n', at + 1)) {
    if (++lines > MAX_SCRIPT_LINES) return TOO_MANY_LINES;
  }
  return countCommands(text) > MAX_COMMANDS
    ? new Problem(`it has more than the limit of ${MAX_COMMANDS} commands`, 'split it')
    : undefined;
}

function countCommands(text: string): number {
  let commands = 0;
  let state: 'between' | 'command' | 'quoted' | 'comment' = 'between';
  for (let i = 0; i < text.length && commands <= MAX_COMMANDS; i++) {
    const char = text.charAt(i);
    if (char === '\n') state = 'between';
    else if (state === 'comment' || char <= ' ') continue;
    else if (state === 'quoted') {
      if (char === '\\') i++;
      else if (char === '"') state = 'command';
    } else if (char === ';' || char === '&') state = 'between';
    else if (char === '#' && (state === 'between' || text.charAt(i - 1) <= ' ')) state = 'comment';
    else {
      if (state === 'between') commands++;
      state = char === '"' ? 'quoted' : 'command';
    }
  }
  return commands;
}
