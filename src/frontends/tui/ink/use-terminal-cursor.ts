import { useStdout } from 'ink';
import { useLayoutEffect } from 'react';
import { Painter } from './painter.ts';

/** Places the real cursor, which screen readers and input methods follow. */
export function useTerminalCursor(row: number, column: number): void {
  const { stdout } = useStdout();
  useLayoutEffect(() => {
    if (stdout instanceof Painter) stdout.setCursor({ row, column });
  }, [stdout, row, column]);
}
