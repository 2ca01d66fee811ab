/** The numbers from 0 to `count` - 1. */
export const range = (count: number): readonly number[] => Array.from({ length: count }, (_, i) => i);

export const nodeName = (node: number): string => 'abcdefghi'.charAt(node);

export const nodeNames = (count: number): readonly string[] => range(count).map(nodeName);
