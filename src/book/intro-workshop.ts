import type { Chapter } from './types.ts';

/** The built-in workshop for newcomers. A copy that keeps this slug is treated as the same lesson. */
export const INTRO_WORKSHOP_SLUG = 'cap-60';

/** Every topic of a node's picture except those of consensus: `term`, `log` and `election timeout`. */
const PICTURE_TOPICS: readonly string[] = [
  'timestamp',
  'version vector',
  'logical clock',
  'conflict resolution',
  'write-ahead log',
  'binlog',
];

/** The terms that limit the details in that workshop's pictures. Undefined for any other lesson. */
export function introWorkshopTermsOf({ slug, terms }: Chapter): ReadonlySet<string> | undefined {
  return slug === INTRO_WORKSHOP_SLUG ? new Set([...PICTURE_TOPICS, ...terms]) : undefined;
}
