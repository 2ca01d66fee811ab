import { readProjectFile } from '../harness/transcripts.ts';

/** The recorded releases, oldest first. Each has a folder of that name. */
export const RELEASES: readonly string[] = ['0.1.0-one-chapter', '0.1.0', '0.2.0', '0.3.0', '0.4.0', '0.5.0', '0.6.0', '0.7.0', '0.8.0', '0.9.0', '1.0.0', '1.1.0', '1.2.0', '1.2.1', '1.2.2', '1.2.3', '1.2.4', '1.2.5', '1.2.6'];

/** The table rows of corrections.md that contain `words` and belong to a version after the release. */
export function findCorrections(release: string, words: string): string[] {
  const sections = readProjectFile('test/compat/corrections.md').split(/^## Corrected in /m).slice(1);
  const isLater = (section: string): boolean =>
    section.slice(0, section.indexOf('\n')).localeCompare(release, 'en', { numeric: true }) > 0;
  return sections
    .filter(isLater)
    .flatMap((section) => section.split('\n'))
    .filter((line) => line.startsWith('| ') && line.includes(words));
}
