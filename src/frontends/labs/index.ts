// Everything that runs a learner's code, as one lazily loaded chunk.

export { runGradeProcess } from './grade-class.ts';
export { runGradeWorker } from './grade-worker.ts';
export { runLabCommand } from './lab.ts';
export { type Code, loadCode, readCode } from './load-code.ts';
