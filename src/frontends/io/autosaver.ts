import type { Problem } from '../../core/problem.ts';
import { sanitizeForTerminal } from '../../core/text.ts';

/** Changes within this interval are batched into one write, after the frame has been painted. */
const SAVE_DELAY_MS = 30;
/** A failing write can block for a moment, so it is not repeated for every change. */
const RETRY_DELAY_MS = 2000;

export interface SaveFailure {
  /** What is not being saved, such as `progress`. */
  readonly subject: string;
  /** A sentence that says what is lost if the program ends now. */
  readonly loss: string;
  /** What the reader wrote, and can rescue by copying it. */
  readonly unsavedTexts?: readonly string[];
  readonly problem: Problem;
}

export const formatSaveWarning = ({ subject, problem }: SaveFailure): string =>
  `Your ${subject} cannot be saved: ${problem}.`;

/** The last message of a program that ends with unsaved changes. Empty if there are none. */
export function formatLossReport(failures: readonly SaveFailure[]): string {
  return failures
    .flatMap(({ subject, loss, unsavedTexts = [], problem: { what, remedy } }) => [
      `Your ${subject} could not be saved.`,
      `  ${loss}`,
      ...unsavedTexts.map((text) => `  Copy this text to keep it: "${text}"`),
      `  Cause: ${what}.`,
      ...(remedy === undefined ? [] : [`  Remedy: ${remedy}.`]),
    ])
    .map((line) => `${sanitizeForTerminal(line)}\n`)
    .join('');
}

/** Saves shortly after each change, and keeps trying until it succeeds. */
export class Autosaver {
  private readonly save: () => readonly SaveFailure[];
  private readonly onWarning: (warning: string | undefined) => void;
  private timer: NodeJS.Timeout | undefined;
  private warning: string | undefined;

  /** `onWarning` is called when the warning changes, with undefined once saving works again. */
  constructor(save: () => readonly SaveFailure[], onWarning: (warning: string | undefined) => void) {
    this.save = save;
    this.onWarning = onWarning;
  }

  schedule(): void {
    this.timer ??= setTimeout(() => this.flush(), SAVE_DELAY_MS);
  }

  flush(): void {
    this.cancel();
    const [failure] = this.save();
    if (failure !== undefined) this.timer = setTimeout(() => this.flush(), RETRY_DELAY_MS).unref();
    const warning = failure && formatSaveWarning(failure);
    if (warning === this.warning) return;
    this.warning = warning;
    this.onWarning(warning);
  }

  cancel(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
  }
}
