import { memo, type ReactElement } from 'react';
import { sanitizeForTerminal } from '../../../core/text.ts';
import type { CommandLogEntry } from '../../../reader/controller/book-state.ts';
import { isAdvice } from '../../../reader/controller/command-log.ts';
import { findPlay } from '../../../view/play/captions.ts';
import { Markdown } from '../markdown.tsx';
import { Blocks } from '../output/blocks.tsx';

interface LogEntryProps {
  readonly entry: CommandLogEntry;
  /** True while a replay has yet to reach the entry's result. */
  readonly isHeld: boolean;
  readonly isHidden?: boolean;
}

export const LogEntry = memo(function LogEntry({ entry, isHeld, isHidden }: LogEntryProps): ReactElement {
  const { command, numbers = [], blocks, remark } = entry;
  const range = numbers.length > 1 ? `${numbers[0]}–${numbers.at(-1)}` : numbers[0];
  return (
    <div className={isAdvice(entry) ? 'log-entry log-advice' : 'log-entry'} hidden={isHidden}>
      {command !== undefined && (
        <div className="log-command">
          <span className="log-number" title={range === undefined ? undefined : `Command ${range}`}>
            {range ?? '›'}
          </span>{' '}
          {sanitizeForTerminal(command)}
        </div>
      )}
      <Blocks blocks={isHeld ? blocks.filter((block) => findPlay([block]) !== undefined) : blocks} />
      {remark !== undefined && (
        <div className="log-remark" translate="yes">
          <Markdown source={remark} />
        </div>
      )}
    </div>
  );
});
