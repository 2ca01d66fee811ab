import { chapterSessionFactory } from '../../../book/run/section-setup.ts';
import { runLines, statementProblems } from '../../../book/run/statements.ts';
import type { Chapter, CommandLine, SessionFactory } from '../../../book/types.ts';
import { Problem, type SourceSpan } from '../../../core/problem.ts';
import { runToCompletion } from '../../../core/run-to-completion.ts';
import { type RunRecording, recordRun } from '../../../reader/playback/record-run.ts';
import type { RunPart } from '../../../reader/state/page-parts.ts';
import type { SessionApi } from '../../../session/types.ts';
import { monitoredSessions } from '../../io/lesson-progress.ts';
import { element, escapeText } from './markup.ts';
import { renderRun } from './runs.ts';

/** Runs a chapter's commands for the static text, and collects the failures. */
export class ChapterSimulation {
  readonly open: SessionFactory;
  readonly failures: Problem[] = [];
  private readonly chapter: Chapter;

  constructor(chapter: Chapter) {
    this.chapter = chapter;
    this.open = chapterSessionFactory(chapter, monitoredSessions(chapter.file));
  }

  /** Records a failure, and returns the HTML that shows it. */
  fail(what: string, at: SourceSpan | undefined): string {
    this.failures.push(new Problem(what, undefined, at && { ...at, file: this.chapter.file }));
    return element('p', escapeText(`✗ ${what}`), { class: 's-fail' });
  }

  /** Runs commands that the page does not list, and returns the HTML of any failures. */
  check(lines: readonly CommandLine[], session: SessionApi = this.open({})): string {
    return runToCompletion(runLines(session, lines))
      .flatMap(statementProblems)
      .map(({ what, at }) => this.fail(what, at))
      .join('');
  }

  /** Runs commands and renders them with their results. */
  show(lines: readonly CommandLine[], session: SessionApi): string {
    const run: RunPart = { kind: 'run', setup: [], lines, standalone: true };
    return this.showRecording(run, runToCompletion(recordRun(session, run)));
  }

  showRecording(run: RunPart, recording: RunRecording): string {
    for (const { line, statement, problem, failedExpectation } of recording.steps) {
      const command = run.lines[line];
      const at = command && { from: command.column, to: command.column + command.source.length, line: command.line };
      if (problem !== undefined) this.fail(`this command was rejected: ${problem.what}`, at);
      else if (failedExpectation !== undefined)
        this.fail(`an expectation failed at ${statement.text}: ${failedExpectation}`, at);
    }
    if (run.prediction !== undefined && recording.correctChoices.length === 0)
      this.fail('no choice of this prediction is correct', run.prediction.at);
    return renderRun(run, recording, this.chapter);
  }
}
