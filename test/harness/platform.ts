/**
 * True where signals, `sh`, named pipes, symbolic links and file modes cannot be relied on. A test
 * that needs one of them is declared with `it.skipIf(lacksPosix)`.
 */
export const lacksPosix: boolean = process.platform === 'win32';

/** True where the pseudo-terminal (ConPTY) adds and rewrites escape sequences, so raw output is not the program's own. */
export const rewritesEscapes: boolean = process.platform === 'win32';
