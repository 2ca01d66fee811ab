import type { MachineId } from './ids.ts';

// A simulated process knows nodes and commands only by number. In text it writes a reference, which
// is replaced for display. References contain a lone surrogate, which the command language rejects
// even as an escape, so a user's key or value is never taken for one.

export const nodeReference = (node: MachineId): string => `{\udc00node:${node}}`;

export const commandReference = (command: number): string => `{\udc00command:${command}}`;

/** These patterns capture the number. */
export const NODE_REFERENCE = /\{\udc00node:(-?\d+)\}/g;
export const COMMAND_REFERENCE = /\{\udc00command:(\d+)\}/g;

export const expandNodeReferences = (text: string, nameOf: (node: MachineId) => string): string =>
  text.includes('\udc00') ? text.replace(NODE_REFERENCE, (_, node: string) => nameOf(Number(node))) : text;
