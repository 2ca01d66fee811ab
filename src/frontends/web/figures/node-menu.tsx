import { type KeyboardEvent, type ReactElement, useEffect, useLayoutEffect, useRef } from 'react';
import type { NodeAction } from '../../../view/cluster/stage-actions.ts';
import '../styles/node-menu.css';

interface NodeMenuProps {
  readonly name: string;
  /** The node's button, beside which the menu opens. */
  readonly anchor: Element;
  readonly actions: readonly NodeAction[];
  readonly onCommand: (line: string) => void;
  readonly onClose: () => void;
}

const MARGIN = 4;

/** What can be done at a node. As a popover, it is neither scaled nor clipped with the diagram. */
export function NodeMenu({ name, anchor, actions, onCommand, onClose }: NodeMenuProps): ReactElement {
  const ref = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const menu = ref.current;
    if (menu === null) return;
    menu.showPopover();
    // The menu opens below the node, or else above it, and stays inside the window.
    const { left, top, bottom } = anchor.getBoundingClientRect();
    const fitsBelow = bottom + menu.offsetHeight + MARGIN <= window.innerHeight;
    menu.style.left = `${Math.max(MARGIN, Math.min(left, document.documentElement.clientWidth - menu.offsetWidth - MARGIN))}px`;
    menu.style.top = `${fitsBelow ? bottom + MARGIN : Math.max(MARGIN, top - menu.offsetHeight - MARGIN)}px`;
    menu.querySelector('button')?.focus({ preventScroll: true });
  }, [anchor]);

  // The menu is placed only once. Hiding it sends the toggle event that closes it.
  useEffect(() => {
    const hideMenu = (): void => ref.current?.hidePopover();
    window.addEventListener('resize', hideMenu);
    return () => window.removeEventListener('resize', hideMenu);
  }, []);

  // Hiding a popover returns the focus to where it was.
  const hide = (): void => {
    ref.current?.hidePopover();
    onClose();
  };
  const pick = (command: string): void => {
    hide();
    onCommand(command);
  };
  const handleKey = (event: KeyboardEvent): void => {
    event.stopPropagation();
    if (event.key === 'Escape' || event.key === 'Tab') hide();
    const items = Array.from(event.currentTarget.querySelectorAll('button'));
    const at = items.findIndex((item) => item.matches(':focus'));
    // The focus wraps around: `at(-1)` is the last item.
    const next = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: -1 }[event.key];
    if (next === undefined) return;
    event.preventDefault();
    items.at(next % items.length)?.focus();
  };
  return (
    <div
      ref={ref}
      className="node-menu"
      popover="auto"
      role="menu"
      aria-label={`Node ${name}`}
      onKeyDown={handleKey}
      onToggle={({ newState }) => newState === 'closed' && onClose()}
    >
      {actions.map(({ label, command }) => (
        <button key={label} type="button" role="menuitem" tabIndex={-1} onClick={() => pick(command)}>
          {label} <code>{command}</code>
        </button>
      ))}
    </div>
  );
}
