/** The data available when formatting a client operation's short result message. */
export interface ResultMessageInput {
  /** The command's positional arguments, as the user typed them. */
  readonly args: readonly string[];
  readonly fencingToken: number | undefined;
  /** What the operation had to do with a transaction: it began one, was issued in an open one, or neither. */
  readonly transaction: 'new' | 'open' | undefined;
  /** True if a `begin` committed the transaction that was open. */
  readonly hasCommitted: boolean;
}

/** The text and style of the short message shown when a command or operation succeeds. */
export interface ResultMessageFormat<Facts = ResultMessageInput> {
  readonly text: string | ((facts: Facts) => string);
  readonly style?: 'dim' | 'fault';
  /** If set, the message also shows the operation's latency, unless it is negligible. */
  readonly showsLatency?: true;
}
