import { memo, type ReactElement } from 'react';
import { sanitizeForTerminal } from '../../../core/text.ts';
import type { CommandLogEntry } from '../../../reader/controller/book-state.ts';
import { Markdown } from '../markdown.tsx';
import { Blocks } from '../output/blocks.tsx';

export const LogEntry = memo(function LogEntry({ entry: { command, blocks, remark } }: { readonly entry: CommandLogEntry }): ReactElement {
  return (
    <div className="log-entry">
      {command !== undefined && <div className="log-command">{sanitizeForTerminal(command)}</div>}
      <Blocks blocks={blocks} />
      {remark !== undefined && (
        <div className="log-remark">
          <Markdown source={remark} />
        </div>
      )}
    </div>
  );
});
