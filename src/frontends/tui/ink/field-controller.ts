import { joinAtCursor, nextGraphemeBoundary, previousGraphemeBoundary } from '../../terminal/input-line.ts';
import { type KeyEvent, keyId, stripControlCharacters } from '../../terminal/keys.ts';
import { createEditor, handleEditorInput, type LineEditor, replaceEditorText } from '../../terminal/line-editor.ts';
import type { AnswerFieldAction, FieldExit } from '../state/tui-state.ts';
import { asOneLine } from '../state/typed-answer.ts';
import type { InkInput } from './ink-input.ts';

export interface FieldState {
  readonly kind: 'answer' | 'search';
  /** The value, a copy of the component's private cursor offset, and the undo and kill buffers. */
  readonly editor: LineEditor;
  /** The React key of the `TextInput`. */
  readonly generation: number;
}

/**
 * Holds the value of the open text field and feeds its `TextInput`, which inserts, deletes, moves
 * the cursor and submits. Keys that the component lacks (Home, Delete, Ctrl-W) or would apply to
 * half an emoji use the line editor's bindings instead.
 *
 * `TextInput` keeps its cursor in private state, which must stay equal to `editor.line.pos`. So an edit takes one of two
 * paths: `send` gives the component a key and lets it call `onChange`, or `remount` replaces the component.
 */
export class FieldController {
  private readonly input: InkInput;
  private readonly report: (action: AnswerFieldAction) => void;
  private readonly listeners = new Set<() => void>();
  private currentState: FieldState | undefined;
  /** Text that was passed to `insert` and has not been sent to the component yet. */
  private pendingText = '';
  /** The latest `generation`. React mounts a new component when its key changes. */
  private mounts = 0;

  /** `report` is told of each change to an answer before it is rendered, so that one render shows both. */
  constructor(input: InkInput, report: (action: AnswerFieldAction) => void) {
    this.input = input;
    this.report = report;
  }

  /** Undefined while no field is open. */
  get state(): FieldState | undefined {
    return this.currentState;
  }

  /** The text before the cursor, including text that has not been delivered yet. */
  get textBeforeCursor(): string {
    const line = this.currentState?.editor.line;
    return (line?.text.slice(0, line.pos) ?? '') + this.pendingText;
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };

  readonly onChange = (text: string): void => {
    if (this.currentState === undefined) return;
    const { editor } = this.currentState;
    // `TextInput` edits only directly before the cursor, so the cursor moves by the change in
    // length.
    const pos = editor.line.pos + text.length - editor.line.text.length;
    this.reportText(text);
    this.setState({ ...this.currentState, editor: { ...replaceEditorText(editor, text), line: { text, pos } } });
  };

  open(kind: FieldState['kind'], text: string = ''): void {
    if (this.currentState !== undefined) this.close();
    const line = asOneLine(text);
    if (kind === 'answer') this.report({ type: 'answer-typed', text: line });
    const editor = line === '' ? createEditor() : replaceEditorText(createEditor(), line);
    this.setState({ kind, editor, generation: ++this.mounts });
    this.input.flush();
  }

  close(reason: FieldExit = 'leave'): void {
    if (this.currentState?.kind === 'answer') this.report({ type: 'answer-closed', reason });
    this.pendingText = '';
    this.setState(undefined);
  }

  /** Inserts text as one line. The pieces of one input chunk are delivered in a single render. */
  insert(text: string): void {
    if (this.pendingText === '') queueMicrotask(() => this.deliverText());
    this.pendingText += stripControlCharacters(asOneLine(text));
  }

  /** Sends the pending text now. Call it before handling a key, so that the two keep their order. */
  deliverText(): void {
    const text = this.pendingText;
    this.pendingText = '';
    if (text !== '') this.send(text);
  }

  press(event: KeyEvent): void {
    this.deliverText();
    const state = this.currentState;
    if (state === undefined) return;
    const { text, pos } = state.editor.line;
    const id = keyId({ ...event, shift: false });
    // The component steps by UTF-16 code unit, and lets its cursor pass either end of the text.
    const canStepLeft = previousGraphemeBoundary(text, pos) === pos - 1;
    // What is sent is the key as a terminal encodes it: Enter, Backspace, ← and →.
    if (id === 'return' || id === 'C-m') this.send('\r');
    else if (id === 'backspace' && canStepLeft) this.send('\u007f');
    else if (id === 'left' && canStepLeft) this.moveCursor(state, pos - 1, '\u001b[D');
    else if (id === 'right' && nextGraphemeBoundary(text, pos) === pos + 1) this.moveCursor(state, pos + 1, '\u001b[C');
    // A field has no history for Ctrl-R to search.
    else if (id !== 'C-r') this.remount({ ...state, editor: handleEditorInput(state.editor, event).editor });
  }

  /** The component does not report a movement, so the copy of its cursor is updated here. */
  private moveCursor(state: FieldState, pos: number, sequence: string): void {
    this.setState({ ...state, editor: { ...state.editor, last: 'other', line: { ...state.editor.line, pos } } });
    this.send(sequence);
  }

  private send(sequence: string): void {
    this.input.send(sequence);
    if (this.currentState === undefined) return;
    // An edit can merge the graphemes on either side of the cursor.
    const { text, pos } = this.currentState.editor.line;
    const line = joinAtCursor(text.slice(0, pos), text.slice(pos));
    if (line.pos !== pos) this.remount({ ...this.currentState, editor: { ...this.currentState.editor, line } });
  }

  /**
   * `TextInput` has no cursor prop but starts at the end of its value, so it is mounted with the
   * text before the cursor and then given the rest. Only the second frame is painted.
   */
  private remount({ kind, editor }: FieldState): void {
    const generation = ++this.mounts;
    const { text, pos } = editor.line;
    this.reportText(text);
    for (const value of [text.slice(0, pos), text]) {
      this.setState({ kind, generation, editor: { ...editor, line: { text: value, pos } } });
      this.input.flush();
    }
  }

  private reportText(text: string): void {
    if (this.currentState?.kind === 'answer' && text !== this.currentState.editor.line.text)
      this.report({ type: 'answer-typed', text });
  }

  private setState(state: FieldState | undefined): void {
    this.currentState = state;
    for (const listener of this.listeners) listener();
  }
}
