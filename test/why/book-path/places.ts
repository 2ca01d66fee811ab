import { visibleCommandsOf } from '../../../src/book/command-lines.ts';
import { ExerciseRun } from '../../../src/book/exercises/do/exercise-run.ts';
import { plainText } from '../../../src/book/markdown/model.ts';
import { playBlockCommand } from '../../../src/book/run/play.ts';
import {
  chapterSessionFactory,
  exerciseSessionFactory,
  inheritedCommands,
} from '../../../src/book/run/section-setup.ts';
import { runLines } from '../../../src/book/run/statements.ts';
import { openSession } from '../../../src/commands/index.ts';
import { runToCompletion } from '../../../src/core/run-to-completion.ts';
import { runReaderLine } from '../../../src/reader/playback/sandbox-command.ts';
import { TestExplainer } from '../../../src/reader/playback/test-explainer.ts';
import { drawCaptions } from '../../../src/view/play/captions.ts';
import { render, renderLine } from '../../../src/view/render.ts';

// What a reader who follows a chapter gets from `why` after each example and each exercise's
// solution, and from each embedded replay.

const PLAIN = { width: 100, colour: false, ascii: false };

/**
 * Lists a chapter's places as `{ name, script, request, answer, prose }`. `script` has the commands
 * since `use`, and `prose` is the book's text that follows.
 */
export function listPlaces(chapter) {
  const open = chapterSessionFactory(chapter, openSession);
  return chapter.sections.flatMap((section) => {
    const session = open({ hidesNumbers: true });
    runToCompletion(runLines(session, inheritedCommands(chapter, section)));
    let examples = 0;
    const nameExample = ({ name }) => {
      examples++;
      return `${section.slug}, ${name ?? `example ${examples}`}`;
    };
    return [...walk(section.blocks, { chapter, open, session, nameExample })];
  });
}

function* walk(blocks, context) {
  for (const [i, block] of blocks.entries()) {
    if (block.kind === 'background') yield* walk(block.blocks, { ...context, session: context.session.fork() });
    if (block.kind === 'exercise' && block.exercise.kind === 'do') yield explainSolution(block.exercise, context);
    if (block.kind !== 'run') continue;
    const next = blocks.slice(i + 1).find(({ kind }) => kind === 'prose');
    const prose = (next?.nodes ?? []).slice(0, 2).map((node) => plainText([node]));
    for (const place of explainExample(block, context)) yield { ...place, prose: prose.join('\n') };
  }
}

function* explainExample(block, { chapter, session, nameExample }) {
  const name = nameExample(block);
  const before = session.script();
  const ran = runToCompletion(runLines(session, block.lines)).map(({ statement, reply }) => ({
    statement,
    n: reply.n,
  }));
  const script = listCommands(session);
  if (block.play !== undefined) {
    const play = runToCompletion(playBlockCommand(session, ran, block.play));
    const captions = drawCaptions(play, PLAIN.width).map((line) => renderLine(line, PLAIN));
    yield { name: `${name}, replay`, script, request: 'play', answer: captions.join('\n') };
  }
  // After a block that only looks, or only starts a cluster, there is nothing new to explain.
  if (session.script() === before || script.length < 2) return;
  yield {
    name,
    script,
    request: 'why',
    answer: textOf(runToCompletion(runReaderLine(session.fork(), 'why', chapter))),
  };
}

function explainSolution(exercise, { chapter, open }) {
  const run = new ExerciseRun(exercise, exerciseSessionFactory(open), undefined, true);
  const runLine = (session, line) => runReaderLine(session, line, chapter);
  runToCompletion(run.start());
  for (const { text, background } of visibleCommandsOf(exercise.solution)) {
    runToCompletion(runLine(run.session, background ? `${text} &` : text));
    runToCompletion(run.grade());
  }
  const script = listCommands(run.session);
  const answer = textOf(runToCompletion(new TestExplainer().run(run, 'why', runLine)));
  return { name: `exercise ${exercise.slug}`, script, request: 'why', answer, prose: exercise.lesson ?? '' };
}

function listCommands(session) {
  const lines = session.script().split('\n');
  return lines.filter((line) => line !== '' && !line.startsWith('#'));
}

const textOf = ({ blocks }) => render(blocks, PLAIN).join('\n');

export const formatPlace = ({ name, script, request, answer }) =>
  `## ${name}\n${script.join('; ')}\n> ${request}\n${answer}\n`;
