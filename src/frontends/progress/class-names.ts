import { dirname, parse, resolve, sep } from 'node:path';
import { countSharedPrefix, groupBy } from '../../core/arrays.ts';
import type { Submission } from '../../reader/progress/class-results.ts';
import { cleanName, downloadStem } from '../../reader/progress/transfer.ts';
import { type ClassFile, isExtra } from '../io/class-files.ts';

// Names the rows of a class report. A file that has no name inside is named by its path:
//
//   files                                       names               because
//   ana.json, ben.json                          ana, ben            the file names differ
//   Ana/results.json, Ben/results.json          Ana, Ben            the file name says nothing about its owner
//   a/kim.json, b/kim.json, b/lee.json          a/kim, b/kim, lee   two people may share a name
//   ana.json, late/ana.json                     ana, late/ana       one person, with the identity `ana`
//
// Files with the same `identity` seem to be from one person. A stem is a file name without its extension and copy
// number. An extra is a file in a subfolder of the folder that the command named, which is its `extraIn`. Its name
// includes the subfolder even if no other file has its stem.

/** What a browser adds to the name of a second download. */
const COPY_NUMBER = / ?\(\d+\)$/;

export interface NamedFile extends ClassFile {
  /** The name inside the file. */
  readonly name: string | undefined;
  readonly bookTitle: string;
}

const segmentsOf = (path: string): readonly string[] => resolve(path).split(sep);
const stemOf = ({ path }: ClassFile): string => parse(path).name.replace(COPY_NUMBER, '');

/** Each file's folder, without the start and the end that all of them share: `Ana` for `class/Ana/upload`. */
function listDifferingFolders(files: readonly ClassFile[]): readonly string[] {
  // The root is what the folders in the command have in common.
  const rootLength = countSharedPrefix(files.map(({ path, extraIn }) => segmentsOf(extraIn ?? dirname(path))));
  const folders = files.map(({ path }) => segmentsOf(dirname(path)).slice(rootLength));
  const sharedStart = countSharedPrefix(folders);
  // If all are in one subfolder, any part of it may be the person's name.
  if (folders.every(({ length }) => length === sharedStart)) return folders.map((folder) => folder.join('/'));

  const sharedEnd = countSharedPrefix(folders.map((folder) => folder.slice(sharedStart).reverse()));
  return folders.map((folder) => folder.slice(sharedStart, folder.length - sharedEnd).join('/'));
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

    const namesakesElsewhere = (byStem.get(stem) ?? []).filter((other) => other.folder !== folder);
    // Such as `late/ana.json` beside `ana.json`.
    const isResubmission = namesakesElsewhere.length === 1 && namesakesElsewhere[0]?.folder === '';
    const isSharedByAll = byStem.size === 1 && namesakesElsewhere.length > 0 && !isResubmission;
    const isDefaultDownloadName = stem === downloadStem(file.bookTitle);
    const isGeneric = isSharedByAll || isDefaultDownloadName;
    if (folder !== '' && isGeneric) return { ...file, name: cleanName(folder) ?? '', identity: folder };

    const prefix = folder !== '' && (isExtra(file) || namesakesElsewhere.length > 0) ? `${folder}/` : '';
    return {
      ...file,
      name: cleanName(prefix + parse(file.path).name) ?? '',
      identity: isResubmission ? stem : prefix + stem,
    };
  });
}
