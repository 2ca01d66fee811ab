// Declared locally because the published types target marked-terminal 6 and depend on an older copy
// of marked.
declare module 'marked-terminal' {
  /** Each method takes text that is already rendered, and styles it. */
  export default class TerminalRenderer {
    constructor(options?: { emoji?: boolean; reflowText?: boolean; tab?: number });
    strong(text: string): string;
    em(text: string): string;
    del(text: string): string;
    /** Highlights the code and appends two newlines. */
    code(code: string, language: string): string;
  }
}
