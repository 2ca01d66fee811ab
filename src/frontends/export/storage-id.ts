import { createHash } from 'node:crypto';
import type { EmbeddedBook } from '../../book/embedded-book.ts';
import { identitiesOf, type LessonIdentity } from '../../book/renames.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { isOwnLesson } from '../../reader/progress/released-layout.ts';
import type { ExportInput } from './load-input.ts';

/**
 * Names the page's storage after its title and first slug. It ignores the text, so that readers keep
 * their progress in a corrected edition. Any chapter of a folder may once have been its first.
 */
export function storageIdsOf({ title, chapters }: ExportInput): Pick<EmbeddedBook, 'storageId' | 'formerStorageIds'> {
  const idOf = ({ slug, sourceTitle }: LessonIdentity): string => {
    const identity = JSON.stringify([chapters.length === 1 ? sourceTitle : title, slug]);
    return createHash('sha256').update(identity).digest('hex').slice(0, 16);
  };
  const storageId = idOf(assertDefined(chapters[0], 'an input has a chapter'));
  const former = new Set(chapters.filter(isOwnLesson).flatMap(identitiesOf).map(idOf));
  former.delete(storageId);
  return { storageId, ...(former.size > 0 && { formerStorageIds: [...former] }) };
}
