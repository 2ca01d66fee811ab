import type { ReactElement } from 'react';

const PATHS = {
  clock: 'M3 10a7 7 0 1 0 14 0a7 7 0 1 0-14 0M10 6v4.3l2.7 1.7',
  pause: 'M7 4.5v11M13 4.5v11',
  replay: 'M4.3 8a6 6 0 1 1 .2 4.5M4 3.5V8h4.5',
  left: 'M12.5 5l-5 5l5 5',
  right: 'M7.5 5l5 5l-5 5',
  menu: 'M3 5h14M3 10h14M3 15h14',
  search: 'M3 8.5a5.5 5.5 0 1 0 11 0a5.5 5.5 0 1 0-11 0M12.5 12.5l4.5 4.5',
  book: 'M10 5.5Q7 3 2.5 4v11.5Q7 14.5 10 17q3-2.5 7.5-1.5V4Q13 3 10 5.5V17',
  target: 'M3 10a7 7 0 1 0 14 0a7 7 0 1 0-14 0M7.5 10a2.5 2.5 0 1 0 5 0a2.5 2.5 0 1 0-5 0',
  link: 'M8 6H6a4 4 0 0 0 0 8h2M12 6h2a4 4 0 0 1 0 8h-2M7 10h6',
  moon: 'M8 3a7.2 7.2 0 1 0 9 9a7 7 0 0 1-9-9',
  sun: 'M7 10a3 3 0 1 0 6 0a3 3 0 1 0-6 0M10 2v2M10 16v2M2 10h2M16 10h2M4.5 4.5l1 1M14.5 14.5l1 1M4.5 15.5l1-1M14.5 5.5l1-1',
  close: 'M5 5l10 10M15 5L5 15',
  enlarge: 'M12 3h5v5M17 3l-5.5 5.5M8 17H3v-5M3 17l5.5-5.5',
  play: 'M6.5 4l9 6l-9 6z',
  up: 'M5 12.5l5-5l5 5',
  down: 'M5 7.5l5 5l5-5',
} as const;

export type IconName = keyof typeof PATHS;

export function Icon({ name }: { readonly name: IconName }): ReactElement {
  return (
    <svg className="icon" viewBox="0 0 20 20" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}
