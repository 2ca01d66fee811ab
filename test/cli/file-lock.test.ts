import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { withFileLock } from '../../src/frontends/io/file-lock.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';

function lockAfterRefusals(count: number): string {
  const workspace = new CliWorkspace();
  onTestFinished(() => workspace.remove());
  const open = vi.spyOn(fs, 'openSync');
  for (let i = 0; i < count; i++)
    open.mockImplementationOnce(() => {
      throw Object.assign(new Error('not permitted'), { code: 'EPERM' });
    });
  syncBuiltinESMExports();
  try {
    return withFileLock(join(workspace.path, 'file'), () => 'done');
  } finally {
    open.mockRestore();
    syncBuiltinESMExports();
  }
}

it('waits for Windows to finish deleting the previous lock', () => {
  expect(lockAfterRefusals(2)).toBe('done');
});

it('reports a folder that is never writable', () => {
  expect(() => lockAfterRefusals(100)).toThrow('not permitted');
});
