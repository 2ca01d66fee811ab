import { type ReactElement, useLayoutEffect, useRef, useState } from 'react';

interface CommandButtonsProps {
  readonly label: string;
  readonly commands: readonly string[];
  readonly onPick: (command: string) => void;
}

/** One or two rows of commands, and a button that shows those that do not fit. */
export function CommandButtons({ label, commands, onPick }: CommandButtonsProps): ReactElement {
  const list = useRef<HTMLFieldSetElement>(null);
  const [overflows, setOverflows] = useState(false);
  const [expanded, setExpanded] = useState(false);
  const content = commands.join('\n');
  // biome-ignore lint/correctness/useExhaustiveDependencies: other commands may need more rows
  useLayoutEffect(() => {
    const element = list.current;
    if (element === null) return undefined;
    const observer = new ResizeObserver(() => setOverflows(element.scrollHeight > element.clientHeight + 1));
    observer.observe(element);
    return () => observer.disconnect();
  }, [content]);
  const pick = (command: string): void => {
    setExpanded(false);
    onPick(command);
  };
  return (
    <div className="command-suggestions">
      <fieldset ref={list} className="command-buttons" aria-label={label}>
        {commands.map((command) => (
          <button key={command} type="button" data-repeatable={command === 'undo'} onClick={() => pick(command)}>
            {command}
          </button>
        ))}
      </fieldset>
      {(overflows || expanded) && (
        <button type="button" aria-expanded={expanded} onClick={() => setExpanded(!expanded)}>
          {expanded ? 'Fewer' : 'More'}
        </button>
      )}
    </div>
  );
}
