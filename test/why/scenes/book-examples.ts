import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { statementsOf } from '../../../src/book/command-lines.ts';
import { listChapters, parseBook } from '../../../src/book/contents.ts';
import { inheritedCommands } from '../../../src/book/run/section-setup.ts';
import type { CommandLine, PageBlock } from '../../../src/book/types.ts';
import { openSession } from '../../../src/commands/index.ts';
import { isProblem } from '../../../src/core/problem.ts';
import type { ResolvedStatement } from '../../../src/session/command.ts';
import type { Session } from '../../../src/session/session.ts';
import { loadSystems } from '../../../src/systems/index.ts';

/** The commands that a reader has run by the end of a `cap` fence or of an exercise's setup. */
export interface BookExample {
  readonly chapter: number;
  /** The section's number, such as `1.3`. */
  readonly section: string;
  readonly system: string;
  /** The first is `use`. Read-only commands, such as `show` and `expect`, are left out. */
  readonly statements: readonly ResolvedStatement[];
}

/** Reads the distinct examples of the chapters in `folder`. */
export async function loadBookExamples(folder: string): Promise<readonly BookExample[]> {
  await loadSystems();
  const session = openSession();
  const files = listChapters(readdirSync(folder)).map(({ file }) => ({
    file,
    text: readFileSync(join(folder, file), 'utf8'),
  }));
  const examples = new Map<string, BookExample>();
  for (const chapter of parseBook(files).chapters) {
    for (const section of chapter.sections) {
      for (const lines of listScripts(section.blocks, inheritedCommands(chapter, section))) {
        const script = resolveScript(session, lines);
        if (script === undefined) continue;
        const key = script.statements.map(({ text }) => text).join('\n');
        if (!examples.has(key)) examples.set(key, { chapter: chapter.number, section: section.number, ...script });
      }
    }
  }
  return [...examples.values()];
}

function* listScripts(
  blocks: readonly PageBlock[],
  inherited: readonly CommandLine[],
): Generator<readonly CommandLine[]> {
  let lines = inherited;
  for (const block of blocks) {
    if (block.kind === 'background') yield* listScripts(block.blocks, lines);
    if (block.kind === 'exercise') yield block.exercise.setup;
    if (block.kind !== 'run') continue;
    lines = [...lines, ...block.lines];
    yield lines;
  }
}

/** Resolves the commands from the last `use` on. Undefined if one is invalid, or if nothing happens after `use`. */
function resolveScript(
  session: Session,
  lines: readonly CommandLine[],
): Pick<BookExample, 'system' | 'statements'> | undefined {
  const parsed = statementsOf(lines);
  const start = parsed.findLastIndex(({ verb }) => verb === 'use');
  if (start < 0) return undefined;
  // Resolving `use` updates the scope.
  const scope = { system: session.system };
  const statements: ResolvedStatement[] = [];
  for (const statement of parsed.slice(start)) {
    const resolved = session.resolve(statement, scope);
    if (isProblem(resolved)) return undefined;
    if (resolved.command.changes !== 'view') statements.push(resolved);
  }
  const system = statements[1]?.resolvedFor;
  return system === undefined ? undefined : { system, statements };
}
