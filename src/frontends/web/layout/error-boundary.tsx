import { Component, type ReactNode } from 'react';
import { FailureMessage } from './failure-message.tsx';

interface Props {
  readonly children: ReactNode;
  /** Rendering is tried again when this value changes. */
  readonly resetKey?: unknown;
}

interface State {
  readonly error: string | undefined;
}

/** Confines a rendering error to one region, so that the rest of the book stays usable. */
export class ErrorBoundary extends Component<Props, State> {
  override state: State = { error: undefined };

  static getDerivedStateFromError(error: unknown): State {
    return { error: String(error) };
  }

  override componentDidUpdate(previous: Props): void {
    if (this.state.error !== undefined && previous.resetKey !== this.props.resetKey)
      this.setState({ error: undefined });
  }

  override render(): ReactNode {
    return this.state.error === undefined ? this.props.children : <FailureMessage error={this.state.error} />;
  }
}
