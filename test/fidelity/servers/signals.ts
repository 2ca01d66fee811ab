import { execFile } from 'node:child_process';

/** Signals a process and its children. PostgreSQL's children leave its process group. */
export async function signalFamily(pid: number, ...signals: readonly NodeJS.Signals[]): Promise<number[]> {
  // pgrep fails if there are no children. Waiting for it synchronously would stall the proxies.
  const children = await new Promise<string>((done) =>
    execFile('pgrep', ['-P', String(pid)], (_, stdout) => done(stdout)),
  );
  const family = [pid, ...(children.match(/\d+/g) ?? []).map(Number)];
  for (const signal of signals) for (const member of family) sendSignal(member, signal);
  return family;
}

/** Returns false if the process no longer exists. */
export function sendSignal(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}
