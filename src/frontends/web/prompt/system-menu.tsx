import type { ReactElement } from 'react';
import { headerSnapshot } from '../../../reader/wording/header.ts';
import { systems } from '../../../systems/index.ts';
import { useBook } from '../book-context.ts';

/** Starts a new cluster of the chosen system. `undo` brings the old one back. */
export function SystemMenu(): ReactElement {
  const { state, dispatch } = useBook();
  return (
    <select
      className="button"
      aria-label="System"
      value={headerSnapshot(state).snapshot?.overview.system ?? ''}
      onChange={({ target }) => dispatch({ type: 'click-command', line: `use ${target.value}` })}
    >
      <option value="" disabled>
        Choose a system
      </option>
      {systems.map(({ name, title }) => (
        <option key={name} value={name}>
          {title}
        </option>
      ))}
    </select>
  );
}
