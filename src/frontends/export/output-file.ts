import { existsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import {
  explainWriteError,
  isSameFile,
  replaceWithBackup,
  wouldReplaceFile,
  writeFileAtomically,
} from '../io/atomic-write.ts';
import { formatBackupNotice, wouldLoseContent } from '../io/disk-files.ts';

const CHOOSE_ANOTHER = 'choose another file with -o';

const cannotWrite = (path: string, reason: string, remedy = CHOOSE_ANOTHER): Problem =>
  new Problem(`cannot write ${clipInput(path, 200)}: ${reason}`, remedy);

const writeFailed = (path: string, error: unknown): Problem =>
  explainWriteError(`cannot write ${clipInput(path, 200)}`, error, CHOOSE_ANOTHER);

/** Refuses to replace an input, even through a link, or any other file without `force`. */
export function checkOutput(path: string, inputs: readonly string[], force: boolean): Problem | undefined {
  try {
    if (!existsSync(dirname(path))) return cannotWrite(path, 'its folder does not exist', 'create the folder first');
    const existing = statSync(path, { throwIfNoEntry: false });
    if (existing === undefined) return undefined;
    if (existing.isDirectory()) return cannotWrite(path, 'it is a directory');
    if (inputs.some((input) => isSameFile(input, path))) return cannotWrite(path, 'it is an input of this export');
    return force || !wouldReplaceFile(path)
      ? undefined
      : cannotWrite(path, 'it already exists', 'add --force to replace it');
  } catch (error) {
    return writeFailed(path, error);
  }
}

export function writeOutput(path: string, text: string, keepsBackup: boolean): Problem | undefined {
  try {
    if (keepsBackup && wouldLoseContent(path, text))
      process.stderr.write(formatBackupNotice(replaceWithBackup(path, text)));
    else writeFileAtomically(path, text);
    return undefined;
  } catch (error) {
    return writeFailed(path, error);
  }
}
