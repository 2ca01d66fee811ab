import { dirname, parse, resolve, sep } from 'node:path';
import { countSharedPrefix, groupBy } from '../../core/arrays.ts';
import type { Submission } from '../../reader/progress/class-results.ts';
import { cleanName, downloadStem } from '../../reader/progress/transfer.ts';
import { type ClassFile, isExtra } from '../io/class-files.ts';

/** What a browser adds to the name of a second download. */
const COPY_NUMBER = / ?\(\d+\)$/;

export interface NamedFile extends ClassFile {
  /** The name inside the file. */
  readonly name: string | undefined;
  readonly bookTitle: string;
}

const segmentsOf = (path: string): readonly string[] => resolve(path).split(sep);
const stemOf = ({ path }: ClassFile): string => parse(path).name.replace(COPY_NUMBER, '');

/** Each file's folder, without the start and the end that all of them share. */
function listDifferingFolders(files: readonly ClassFile[]): readonly string[] {
  const start = countSharedPrefix(files.map(({ path, extraIn }) => segmentsOf(extraIn ?? dirname(path))));
  const folders = files.map(({ path }) => segmentsOf(dirname(path)).slice(start));
  const from = countSharedPrefix(folders);
  // If all are in one subfolder, any part of it may be the person's name.
  if (folders.every(({ length }) => length === from)) return folders.map((folder) => folder.join('/'));
  const end = countSharedPrefix(folders.map((folder) => folder.slice(from).reverse()));
  return folders.map((folder) => folder.slice(from, folder.length - end).join('/'));
}

/** If a file has no name inside, names its owner after the part of its path that differs from the other files'. */
export function namePeople<File extends NamedFile>(
  files: readonly File[],
): readonly (File & Pick<Submission, 'name' | 'identity' | 'hasOwnName'>)[] {
  const folders = listDifferingFolders(files);
  const placed = files.map((file, i) => ({ file, folder: folders[i] ?? '', stem: stemOf(file) }));
  const unnamed = placed.filter(({ file }) => file.name === undefined);
  const byStem = groupBy(unnamed, ({ stem }) => stem);
  return placed.map(({ file, folder, stem }) => {
    if (file.name !== undefined) return { ...file, name: file.name, identity: file.name, hasOwnName: true };
    const elsewhere = (byStem.get(stem) ?? []).filter((other) => other.folder !== folder);
    // Such as `late/ana.json` beside `ana.json`.
    const isResubmission = elsewhere.length === 1 && elsewhere[0]?.folder === '';
    const isSharedByAll = byStem.size === 1 && elsewhere.length > 0 && !isResubmission;
    const isGeneric = isSharedByAll || stem === downloadStem(file.bookTitle);
    if (folder !== '' && isGeneric) return { ...file, name: cleanName(folder) ?? '', identity: folder };
    const prefix = folder !== '' && (isExtra(file) || elsewhere.length > 0) ? `${folder}/` : '';
    return {
      ...file,
      name: cleanName(prefix + parse(file.path).name) ?? '',
      identity: isResubmission ? stem : prefix + stem,
    };
  });
}
