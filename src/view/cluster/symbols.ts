import { type Block, type Line, styled } from '../block.ts';

export interface PictureSymbol {
  readonly symbol: string;
  readonly meaning: string;
  /** True if the web page draws the same thing with shapes instead. */
  readonly terminalOnly?: true;
}

/** Every symbol and label in a picture of the cluster. */
export const PICTURE_SYMBOLS: readonly PictureSymbol[] = [
  { symbol: '[a b: x=1]', meaning: 'nodes a and b, which both store 1 under the key x', terminalOnly: true },
  { symbol: 'a…f', meaning: 'all nodes from a to f', terminalOnly: true },
  { symbol: '★', meaning: 'the leader or primary' },
  { symbol: '☆', meaning: 'a cut-off or replaced leader that cannot commit writes' },
  { symbol: '✗', meaning: 'a node that has crashed, lost its power or disk, or been removed' },
  { symbol: '║', meaning: 'a paused node', terminalOnly: true },
  { symbol: '═ 80 ms ═', meaning: 'a slow link, with its round-trip time', terminalOnly: true },
  { symbol: '[a═b: x=1]', meaning: 'nodes a and b store the same, but a slow link separates them', terminalOnly: true },
  {
    symbol: '╳',
    meaning: 'a partition: no message crosses it. All other nodes can reach each other',
    terminalOnly: true,
  },
  {
    symbol: 'a ─╳─ c, ╳ to c',
    meaning: 'one cut link; ─╳▶ is cut only in the direction of the arrow',
    terminalOnly: true,
  },
  { symbol: 'majority', meaning: 'the side on which more than half of the voting nodes are running' },
  { symbol: '(stale)', meaning: 'a newer write has been acknowledged' },
  { symbol: '(pending)', meaning: 'stored on the node, but not yet visible to reads' },
  { symbol: '(hint)', meaning: 'held for a replica that cannot be reached' },
  { symbol: '(lost)', meaning: 'a value or log entry that the node stored, and that cannot come back' },
  { symbol: 'token 3', meaning: "a client's fencing token, or the highest one that the bank has seen" },
  { symbol: '1 | 2', meaning: 'siblings: concurrent versions of one value' },
  { symbol: '2 x=1', meaning: 'a log entry: the term or epoch in which it was written, and its change' },
  { symbol: '(2 x=1)', meaning: 'a log entry that the node does not know to be committed' },
  { symbol: '≠2 x=1', meaning: "a log entry that conflicts with the leader's log" },
  { symbol: '– ░', meaning: 'a log entry that the node lacks; one that it has compacted' },
  { symbol: 'timer 0.4 s', meaning: 'the time until a node without a leader starts an election' },
  { symbol: '1/2 votes', meaning: 'the votes that a candidate has, and those that it needs' },
  { symbol: '?', meaning: 'hidden until you have answered the question' },
  { symbol: 'desired', meaning: 'the number of pods that a control-plane node wants' },
  { symbol: '■ □', meaning: 'a running pod; a pod that is starting or terminating', terminalOnly: true },
  { symbol: 'so far', meaning: 'covers all operations since the cluster started, not only the last one' },
  { symbol: 'sandbox', meaning: 'your own copy of the cluster' },
  { symbol: 'after the test', meaning: 'the cluster after the extra faults and writes that checked your solution' },
];

const SYMBOL_WIDTH = 18;

export function symbolTable(title: string, symbols: readonly PictureSymbol[]): Block {
  const lines = symbols.map(({ symbol, meaning }): Line => [styled(symbol.padEnd(SYMBOL_WIDTH), 'strong'), meaning]);
  return { kind: 'text', lines: [[styled(title, 'strong')], ...lines], hangingIndent: SYMBOL_WIDTH };
}

/** The table of symbols for a terminal. */
export const legendBlock = (): Block => symbolTable('Symbols in the cluster view', PICTURE_SYMBOLS);
