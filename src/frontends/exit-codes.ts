/** Process exit codes, documented in chapters/reference/cli.md. */
export const EXIT_CODE = {
  ok: 0,
  checkFailed: 1,
  usage: 2,
  undecided: 3,
  internalError: 70,
  hangUp: 129,
  interrupted: 130,
  closedPipe: 141,
  terminated: 143,
} as const;

const CODES_BY_SEVERITY: readonly number[] = [EXIT_CODE.usage, EXIT_CODE.checkFailed, EXIT_CODE.undecided];

/** Picks one exit code when several apply, in the order 2, 1, 3, 0. */
export function mostSevereExitCode(codes: Iterable<number>): number {
  const seen = new Set(codes);
  return CODES_BY_SEVERITY.find((code) => seen.has(code)) ?? EXIT_CODE.ok;
}
