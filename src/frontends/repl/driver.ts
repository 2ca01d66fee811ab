import { SettleReminder } from '../../book/run/settle-reminder.ts';
import { suggestFirstLine } from '../../commands/help/starter.ts';
import { openSession } from '../../commands/index.ts';
import {
  describeUnclear,
  FREE_PROMPT_GUIDANCE,
  offerSearch,
  renderAdvice,
  renderDefinitions,
  renderGuidance,
} from '../../commands/prompt/interpret.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { formatDuration } from '../../core/units.ts';
import { parseCommentLine } from '../../lang/parse.ts';
import type { Statement } from '../../lang/statement.ts';
import { UnknownCommand } from '../../session/command-suggestions.ts';
import type { CommandReply, SessionApi, SessionOptions } from '../../session/types.ts';
import { type Block, type Line, styled, textBlock } from '../../view/block.ts';
import { problemBlocks } from '../../view/error-display.ts';
import { findPlay } from '../../view/play/captions.ts';
import { render } from '../../view/render.ts';
import type { Play } from '../../view/view-model.ts';
import { formatErrorMessage } from '../diagnostics.ts';
import { formatLossReport, formatSaveWarning } from '../io/autosaver.ts';
import { DiskFiles } from '../io/disk-files.ts';
import { type JobObserver, JobProgressMeter, runJob, yieldToEventLoop } from '../io/job-runner.ts';
import { MemoryGuard } from '../io/memory-guard.ts';
import { renderOptionsFor } from '../io/output.ts';
import type { Completion } from '../terminal/completion.ts';
import { interpretOutsideBook } from './book-commands.ts';
import { CommandHistoryWriter } from './history-file.ts';
import { drawLivePicture, PICTURE_HELP } from './live-picture.ts';

/** Commands that must still work when memory is nearly full. */
const MEMORY_GUARD_EXEMPT: readonly string[] = ['save', 'quit'];

const UNSAVED_COMMENTS = new Problem(
  'your comments are not saved',
  'type `save FILE` to keep the session as a script, or leave again to discard it',
);

/** The banner of a larger cluster gives the number of nodes instead of their names. */
const MAX_NAMED_NODES = 26;

/** `unavailable` on a terminal that cannot redraw, where `picture` is not a command. */
export type PictureMode = 'on' | 'off' | 'unavailable';

/** Commands that run before the first prompt, and what to try after them. */
export interface Opening {
  readonly lines: readonly string[];
  readonly advice: readonly Block[];
}

/** The terminal-independent part of the REPL: runs lines in a session and prints their output. */
export class ReplDriver {
  /** Set by Ctrl-C to cancel and roll back the running command. */
  interrupted = false;
  /** True while a line's commands run, when Ctrl-C should set `interrupted`. */
  running = false;
  /** The steps of the last line's `play`, if it had one. */
  play: Play | undefined;
  readonly ascii: boolean;
  private readonly history = new CommandHistoryWriter();
  private picture: PictureMode;
  /** The rows taken by the last input line with its output, and by its last command alone. */
  private printedRows = { line: 0, command: 0 };
  /** The last warning that the history cannot be saved, so that it is not repeated after each line. */
  private historyWarning: string | undefined;
  /** The guard of the running statement, which is cancelled if memory fills up. */
  private memory: MemoryGuard | undefined;
  /** True if a comment was typed since the last `save`, or since leaving was last refused. */
  private hasUnsavedComment = false;
  private readonly session: SessionApi;
  private readonly progress = new JobProgressMeter(process.stdout);
  private readonly observer: JobObserver;
  private readonly settleReminder = new SettleReminder();

  constructor(options: SessionOptions, ascii: boolean, picture: PictureMode) {
    this.session = openSession({ ...options, files: new DiskFiles() });
    this.ascii = ascii;
    this.picture = picture;
    this.observer = {
      shouldCancel: () => this.interrupted || this.memory?.isFull() === true,
      onProgress: (progress) => this.progress.show(progress, 'Ctrl-C cancels the command'),
      onFinish: () => this.progress.clear(),
    };
  }

  /**
   * The prompt text, such as `etcd 2.3 s> `: the system, the client unless it is `you`, and the
   * virtual time.
   */
  get prompt(): string {
    const { system, client, nowUs } = this.session;
    return `${system}${client === 'you' ? '' : ` ${client}`} ${formatDuration(nowUs)}> `;
  }

  /** Starts with a blank row, which separates the picture from the last output. */
  drawPicture(): readonly Line[] {
    if (this.picture !== 'on') return [];
    const rows = process.stdout.rows || 24;
    const { line, command } = this.printedRows;
    // The picture must not push the last output off the screen. If the whole line's output is taller than the window
    // anyway, only that of its last command has to stay.
    const answerRows = line <= rows ? line : command;
    // The blank row and the prompt take two.
    const lines = drawLivePicture(this.session, process.stdout.columns || 80, rows, rows - answerRows - 2);
    return lines.length === 0 ? [] : [[], ...lines];
  }

  /** Prints the banner. `note` is an optional warning about the command history file. */
  greet(note?: string): void {
    if (note !== undefined) this.warn(note);
    const { system, nodes } = this.session.overview();
    const names = nodes.length > MAX_NAMED_NODES ? `${nodes.length} nodes` : nodes.map(({ name }) => name).join(' ');
    this.print([
      textBlock([
        styled(system, 'strong'),
        ` on ${names}. `,
        styled('help', 'command'),
        ' lists the commands, Tab completes, Ctrl-D exits.',
      ]),
      textBlock(['Try: ', styled(suggestFirstLine(this.session), 'command')]),
    ]);
  }

  /** Takes the place of the banner. */
  async runOpening({ lines, advice }: Opening, note?: string): Promise<void> {
    if (note !== undefined) this.warn(note);
    for (const line of lines) {
      this.print([textBlock([styled(this.prompt, 'strong'), styled(line, 'command')])]);
      await this.runLine(line, false);
    }
    this.print(advice);
  }

  /** Appends lines to the command history file, and says when that stops or starts working. */
  saveHistory(lines: readonly string[]): void {
    this.history.add(lines);
    const failure = this.history.write();
    const warning = failure && formatSaveWarning(failure);
    if (warning !== this.historyWarning) this.warn(warning ?? 'Your command history has now been saved.');
    this.historyWarning = warning;
  }

  /** Someone who types comments is writing a script, so their first attempt to leave without `save` is refused. */
  confirmExit(isAtPrompt: boolean = false): boolean {
    if (!this.hasUnsavedComment) return true;
    this.hasUnsavedComment = false;
    process.stderr.write(`${isAtPrompt ? '\n' : ''}${formatErrorMessage(UNSAVED_COMMENTS)}`);
    return false;
  }

  /** Makes a last attempt to save the command history, and reports what was lost. */
  close(): void {
    const failure = this.history.write();
    if (failure !== undefined) process.stderr.write(formatLossReport([failure]));
  }

  private warn(message: string): void {
    process.stderr.write(formatErrorMessage(new Problem(message)));
  }

  /**
   * Runs one input line. Returns true if the user asked to quit. `isTyped` is false for a line of the opening, and for a
   * command that a request in other words was translated to. Such a line is not interpreted again if it fails.
   */
  async runLine(source: string, isTyped: boolean = true): Promise<boolean> {
    this.interrupted = false;
    this.play = undefined;
    if (isTyped) this.printedRows = { line: 1, command: 0 };
    if (this.runPictureCommand(source)) return false;

    const statements = this.session.parse(source);
    if (isProblem(statements)) {
      await this.reject(source, statements, isTyped);
      return false;
    }

    this.session.recordComment(source);
    if (isTyped && parseCommentLine(source) !== undefined) this.hasUnsavedComment = true;
    this.running = true;
    try {
      const replies: CommandReply[] = [];
      for (const statement of statements) {
        const reply = await this.runStatement(statement, source);
        if (reply === undefined) return false;
        if (reply.problem !== undefined) await this.reject(source, reply.problem, isTyped);
        if (reply.quit === true) return this.confirmExit();
        if (statement.verb === 'save' && reply.problem === undefined) this.hasUnsavedComment = false;
        else if (isTyped && statement.comment !== undefined) this.hasUnsavedComment = true;
        replies.push(reply);
      }
      if (isTyped) await this.remindOfSettle(replies);
    } finally {
      this.running = false;
    }
    return false;
  }

  /**
   * Suggests `settle` if a read was stale only because no time has passed since a repair. To find out, it tries `settle`
   * on a copy of the cluster, which Ctrl-C can abandon.
   */
  private async remindOfSettle(replies: readonly CommandReply[]): Promise<void> {
    const task = this.settleReminder.after(this.session, replies);
    let step = task.next();
    while (step.done !== true && !this.interrupted) {
      await yieldToEventLoop();
      step = task.next();
    }
    if (step.done === true) this.print(step.value);
  }

  /** Runs a statement and prints its output. Returns undefined if it was interrupted. */
  private async runStatement(statement: Statement, source: string): Promise<CommandReply | undefined> {
    const isGuarded = !MEMORY_GUARD_EXEMPT.includes(statement.verb);
    this.memory = isGuarded ? new MemoryGuard('save your work, then restart with') : undefined;
    const reply = await runJob(this.session.execute(statement), this.observer);
    if (reply === undefined) {
      const outcome =
        statement.verb === 'load' ? 'stopped; the commands that had finished remain in effect' : 'cancelled and undone';
      this.print([textBlock([styled('interrupted', 'notice'), `  ${outcome}: `, styled(statement.text, 'command')])]);
      if (this.memory?.problem !== undefined) this.print(problemBlocks(this.memory.problem, source));
      return undefined;
    }

    this.printedRows.command = 0;
    this.print(reply.blocks);
    // `help` and `help all` list the session's commands, which do not include `picture`.
    const listsCommands = statement.verb === 'help' && statement.words.every(({ text }) => text === 'all');
    if (listsCommands && this.picture !== 'unavailable') this.print([PICTURE_HELP]);
    this.play = findPlay(reply.blocks) ?? this.play;
    return reply;
  }

  /** Returns true if the line was about the picture. The session never sees it, so it has no command number. */
  private runPictureCommand(source: string): boolean {
    const line = source.trim().toLowerCase().replace(/\s+/g, ' ');
    if (this.picture === 'unavailable') return false;
    if (line === 'picture on') this.picture = 'on';
    else if (line === 'picture off') this.picture = 'off';
    else if (line === 'help picture') this.print([PICTURE_HELP]);
    else if (line.startsWith('picture '))
      this.print(
        problemBlocks(
          new Problem('picture takes on or off', 'type `picture on` or `picture off` on a line of its own'),
          source,
        ),
      );
    else return false;
    return true;
  }

  /** Answers a rejected line if it is a question or a request in other words, and otherwise prints its error. */
  private async reject(source: string, problem: Problem, isTyped: boolean): Promise<void> {
    const meaning = isTyped ? interpretOutsideBook(source, problem, this.session) : undefined;
    if (meaning === undefined) {
      const isDeadEnd = isTyped && problem instanceof UnknownCommand && !problem.hasSpecificRemedy;
      return this.print([...problemBlocks(problem, source), ...renderGuidance(isDeadEnd ? offerSearch(source) : [])]);
    }

    switch (meaning.kind) {
      case 'define':
        return this.print(renderDefinitions(meaning));
      case 'unclear': {
        const [search = '`find WORDS` searches the book'] = offerSearch(source);
        const bookAndQuit = `${search} · \`quit\` leaves`;
        return this.print(renderGuidance([describeUnclear(meaning), ...FREE_PROMPT_GUIDANCE, bookAndQuit]));
      }
      case 'search':
        return this.print((await import('./book-search.ts')).renderBookSearch(meaning));
      default:
        this.print(renderAdvice(meaning, problemBlocks(problem, source)));
        if (meaning.kind === 'run') await this.runLine(meaning.command, false);
    }
  }

  complete(line: string, cursor: number): Completion {
    const { from, to, candidates } = this.session.complete(line, cursor);
    // Add a space after a completed word, but not after `option=`, which needs a value.
    return { from, to, candidates: candidates.map((word) => ({ text: word.endsWith('=') ? word : `${word} ` })) };
  }

  private print(blocks: readonly Block[]): void {
    const lines = render(blocks, renderOptionsFor(process.stdout, this.ascii));
    for (const line of lines) process.stdout.write(`${line}\n`);
    this.printedRows.line += lines.length;
    this.printedRows.command += lines.length;
  }
}
