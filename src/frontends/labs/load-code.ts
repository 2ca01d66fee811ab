import { basename } from 'node:path';
import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { createEngine } from '../../labs/runtime/engine.ts';
import type { Defect, Engine } from '../../labs/runtime/types.ts';
import { createLearnerSystem } from '../../labs/system/index.ts';
import { registerLearnerSystem } from '../../systems/index.ts';
import { rejectArchive } from '../io/class-files.ts';
import { readText } from '../io/text-file.ts';
import { createSandbox } from './sandbox.ts';

const MAX_SOURCE_LENGTH = 1_000_000;

/** A learner's file. Workers get its text, so that saving it meanwhile changes nothing. */
export interface Code {
  readonly file: string;
  readonly source: string;
}

/** `path` must come from the command line. No command, lesson or saved state may lead here. */
export function readCode(path: string): Code | Problem {
  const source = readText(path);
  if (isProblem(source)) return rejectArchive(path) ?? source;
  const file = clipInput(basename(path), 100);
  return source.length > MAX_SOURCE_LENGTH
    ? new Problem(`${file} is larger than 1 MB`, 'name the file with your solution')
    : { file, source };
}

export const compileCode = ({ file, source }: Code): Engine | Defect | Problem =>
  createEngine(file, source, createSandbox());

/** Makes the code available as the system `mine`. */
export function loadCode(code: Code): Problem | undefined {
  const engine = compileCode(code);
  if (isProblem(engine)) return engine;
  if ('text' in engine) return new Problem(engine.text);
  if (!engine.verbs.includes('read') || engine.verbs.length < 2)
    return new Problem(`${code.file} is not a store`, 'define the function read, and set, add or cas');
  registerLearnerSystem(createLearnerSystem(engine));
  return undefined;
}
