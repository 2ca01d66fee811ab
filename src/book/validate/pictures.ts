import { isProblem, Problem } from '../../core/problem.ts';
import { runToCompletion } from '../../core/run-to-completion.ts';
import { expandBackground } from '../background.ts';
import { hasVisibleCommand } from '../command-lines.ts';
import { isTranscriptCollection } from '../markdown/document.ts';
import { parseCommandLine } from '../parse/fields.ts';
import { chapterSessionFactory } from '../run/section-setup.ts';
import { describeRejection, firstRejection, runLines } from '../run/statements.ts';
import { parseTranscript } from '../transcripts/transcript.ts';
import type { Chapter, SessionFactory } from '../types.ts';

/** Reports the commands of `cap picture` blocks that have no output to show. */
export function findUnrecordedPictures({ file, sections }: Chapter): readonly Problem[] {
  const lines = expandBackground(sections.flatMap(({ blocks }) => blocks)).flatMap((block) =>
    block.kind === 'picture' ? block.lines : [],
  );
  const remedy = 'record it with `cap-tutor verify --update FILE`';
  return lines
    .filter((line) => hasVisibleCommand(line) && (line.output ?? []).join('').trim() === '')
    .map(({ line, column, source }) => {
      return new Problem('this picture has no recorded output, so it shows nothing', remedy, {
        file,
        line,
        from: column,
        to: column + source.length,
      });
    });
}

/**
 * Reports the rejected commands of `cap picture` blocks. A lesson shows only their recorded output,
 * so they are run in the sessions in which `verify` records them.
 */
export function validatePictures(chapter: Chapter, text: string, baseFactory: SessionFactory): readonly Problem[] {
  const blocks = chapter.sections.flatMap((section) => expandBackground(section.blocks));
  const pictureLines = new Set(
    blocks.flatMap((block) => (block.kind === 'picture' ? block.lines.map(({ line }) => line) : [])),
  );
  const open = chapterSessionFactory(chapter, baseFactory);
  const { scenarios } = parseTranscript(text, chapter.file, !isTranscriptCollection(text.split(/\r?\n/)));
  return scenarios.flatMap((steps) => {
    const session = open({});
    let target = session;
    // The commands before a picture run only to prepare its cluster, and those after the last one need not run.
    const lastPicture = steps.findLastIndex(({ line }) => pictureLines.has(line));
    return steps.slice(0, lastPicture + 1).flatMap(({ source, line, column, background }, i) => {
      // Each passage of optional background runs on its own fork, because a reader may skip it.
      if (background !== steps[i - 1]?.background) target = background === undefined ? session : session.fork();
      const parsed = parseCommandLine(source, line, column);
      const results = isProblem(parsed) ? [] : runToCompletion(runLines(target, [parsed]));
      return pictureLines.has(line) ? describeRejection('this command', firstRejection(results)) : [];
    });
  });
}
