/** The data available when formatting a client operation's short result message. */
export interface ResultMessageInput {
  /** The command's positional arguments, as the user typed them. */
  readonly args: readonly string[];
  readonly fencingToken: number | undefined;
}

/** The text and style of the short message shown when a command or operation succeeds. */
export interface ResultMessageFormat<Facts = ResultMessageInput> {
  readonly text: string | ((facts: Facts) => string);
  readonly style?: 'dim' | 'fault';
  /** If set, the message also shows the operation's latency, unless it is negligible. */
  readonly showsLatency?: true;
}
