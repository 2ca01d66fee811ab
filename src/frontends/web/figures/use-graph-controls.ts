import { type DOMAttributes, type HTMLAttributes, type KeyboardEvent, useState } from 'react';

/** A node or link that can be clicked. */
export interface GraphControl {
  readonly id: string;
  /** A node's name, or the command of a link. */
  readonly label: string;
  readonly description: string;
  /** Undefined if the control is disabled. */
  readonly activate: ((button: Element) => void) | undefined;
}

interface GraphControls {
  /** The control under the pointer or with the focus. */
  readonly active: GraphControl | undefined;
  readonly pointerProps: (control: GraphControl) => DOMAttributes<Element>;
  readonly buttonProps: (control: GraphControl) => HTMLAttributes<Element>;
}

const ARROW_STEPS: Readonly<Record<string, number>> = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 };

/** Makes nodes and links a toolbar: it is one tab stop, and the arrow keys move within it. */
export function useGraphControls(controls: readonly GraphControl[]): GraphControls {
  const [activeId, setActiveId] = useState<string>();
  const [focusedId, setFocusedId] = useState<string>();
  const tabStop = controls.find(({ id }) => id === focusedId) ?? controls[0];
  const pointerProps = (control: GraphControl): DOMAttributes<Element> => ({
    onClick: ({ currentTarget }) => control.activate?.(currentTarget),
    // A click takes no focus, so that Space and the arrow keys go to the player that it opens.
    onMouseDown: (event) => event.preventDefault(),
    onPointerEnter: () => setActiveId(control.id),
    onPointerLeave: () => setActiveId(undefined),
  });
  const buttonProps = (control: GraphControl): HTMLAttributes<Element> => ({
    ...pointerProps(control),
    role: 'button',
    'aria-label': `${control.label} (${control.description})`,
    'aria-disabled': control.activate === undefined,
    tabIndex: control === tabStop ? 0 : -1,
    onFocus: () => {
      setFocusedId(control.id);
      setActiveId(control.id);
    },
    onBlur: () => setActiveId(undefined),
    onKeyDown: (event) => handleKey(event, () => control.activate?.(event.currentTarget)),
  });
  return { active: controls.find(({ id }) => id === activeId), pointerProps, buttonProps };
}

function handleKey(event: KeyboardEvent, activate: () => void): void {
  if (event.altKey || event.ctrlKey || event.metaKey) return;
  const step = ARROW_STEPS[event.key];
  if (step === undefined && event.key !== 'Enter' && event.key !== ' ') return;
  event.preventDefault();
  event.stopPropagation();
  if (step !== undefined) {
    const buttons = Array.from(
      event.currentTarget.closest('[role="toolbar"]')?.querySelectorAll<HTMLElement>('[role="button"]') ?? [],
    );
    buttons.at((buttons.indexOf(event.currentTarget as HTMLElement) + step) % buttons.length)?.focus();
  } else if (!event.repeat) activate();
}
