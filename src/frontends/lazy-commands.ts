/**
 * The subcommands whose start-up time is not critical, bundled as one lazily loaded chunk. Separate
 * entry points would split their shared code into more chunks, and each extra file would slow the
 * start of `run` and of the textbook.
 */

export { checkChapters, createLesson, printAuthorGuide } from './author.ts';
export { runCheckCommand } from './check/check.ts';
export { listModels } from './check/list-models.ts';
export { runCompareCommand } from './compare.ts';
export { runFindCommand } from './find.ts';
export { printGlossary } from './glossary.ts';
export { printHelpTopic } from './help-topic.ts';
export { runHuntCommand } from './hunt/hunt.ts';
export { runHuntWorker } from './hunt/worker.ts';
export { resolveBookPath } from './io/book-folder.ts';
export { listSystems } from './list-systems.ts';
export { runPacelcCommand } from './pacelc.ts';
export { printQuestions, printSkills } from './practice.ts';
export { reportOnClass } from './progress/class-progress.ts';
export { printChapters, printProgress } from './progress/list-chapters.ts';
export { exportProgress, importProgressFile } from './progress/transfer-progress.ts';
export { runRepl } from './repl/repl.ts';
export { runReproduceCommand } from './reproduce/reproduce.ts';
export { formatAdvice } from './run/advice.ts';
export { runVerifyCommand } from './verify/verify.ts';
