// An SGR sequence, `ESC [ … m`, sets the style of the text after it. These codes turn a style on, and off again:
//
//   1, 2              bold, dim                                          22
//   3 to 9            italic, underline, blink, inverse and the like     the code plus 20, but 25 for 6 (fast blink)
//   21                double underline                                   24
//   30-38, 90-97      foreground colour                                  39
//   40-48, 100-107    background colour                                  49
//   53                overline                                           55
//   58                underline colour                                   59
//
// Code 0 turns all of them off.

/** Returns the SGR code that turns `code` off, or undefined if `code` is itself a reset. */
function resetCodeFor(code: number): number | undefined {
  if (code === 1 || code === 2) return 22;
  if (code === 21) return 24;
  if (code >= 3 && code <= 9) return code === 6 ? 25 : code + 20;
  if ((code >= 30 && code <= 38) || (code >= 90 && code <= 97)) return 39;
  if ((code >= 40 && code <= 48) || (code >= 100 && code <= 107)) return 49;
  if (code === 53) return 55;
  return code === 58 ? 59 : undefined;
}

/**
 * Tracks the active SGR styles in a text, so that they can be closed and reopened at a line break.
 */
export class AnsiStyleTracker {
  /** Maps each active style's parameters to its reset code. Bold and dim share one reset code. */
  private readonly active = new Map<string, number>();

  /** Applies one complete SGR sequence (`ESC [ … m`). */
  consume(sequence: string): void {
    const parts = sequence.slice(2, -1).split(';');
    for (let i = 0; i < parts.length; i++) {
      const code = Number(parts[i]);
      // 38;5;n and 38;2;r;g;b are one colour each.
      const isExtendedColour = code === 38 || code === 48 || code === 58;
      const colourLength = parts[i + 1] === '5' ? 3 : 5;
      const length = isExtendedColour ? colourLength : 1;
      this.apply(code, parts.slice(i, i + length).join(';'));
      i += length - 1;
    }
  }

  private apply(code: number, parameters: string): void {
    if (code === 0) this.active.clear();
    const resetCode = resetCodeFor(code);
    // Drop the styles that this code resets or replaces. Bold and dim can be active together.
    const isBoldOrDim = resetCode === 22;
    const codeToClear = isBoldOrDim ? undefined : (resetCode ?? code);
    for (const [key, activeReset] of this.active) if (activeReset === codeToClear) this.active.delete(key);
    if (resetCode !== undefined) this.active.set(parameters, resetCode);
  }

  /** The first SGR parameter of each active style. */
  get codes(): readonly number[] {
    return [...this.active.keys()].map((parameters) => Number.parseInt(parameters, 10));
  }

  /** The foreground colour, if it is from the 256-colour palette. */
  get indexedColour(): number | undefined {
    const parameters = [...this.active.keys()].find((key) => key.startsWith('38;5;'));
    return parameters === undefined ? undefined : Number(parameters.split(';')[2]);
  }

  /** The sequences that close all active styles, innermost first. */
  get closing(): string {
    return toSequences([...new Set(this.active.values())].reverse());
  }

  /** The sequences that reopen all active styles. */
  get opening(): string {
    return toSequences([...this.active.keys()]);
  }
}

function toSequences(codes: readonly (string | number)[]): string {
  return codes.map((code) => `\u001b[${code}m`).join('');
}
