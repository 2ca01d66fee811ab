/**
 * The commands that need the checkers, `why`, `play` or `hunt`, which are almost half of the
 * simulator's code. `cap-tutor run` loads them only for a script that uses them.
 */

export { checkCommand } from './check/check.ts';
export { compareCommand } from './compare/compare.ts';
export { parseModelAssertion } from './expect/model-assertion.ts';
export { glossaryCommand } from './help/glossary.ts';
export { helpCommand, optionsCommand, systemsCommand } from './help/help.ts';
export { huntCommand } from './hunt/hunt.ts';
export { diagramCommand } from './inspect/diagram.ts';
export { historyCommand } from './inspect/history.ts';
export { playCommand } from './inspect/play.ts';
export { pacelcCommand } from './pacelc/index.ts';
// The file that `load` reads may use any command.
export { loadCommand } from './save-load.ts';
export { stepCommand } from './time/step.ts';
export { explainTimelineEntry, findTimelineEntry } from './why/explain-entry.ts';
export { whyCommand } from './why/why.ts';
