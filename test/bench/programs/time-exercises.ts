import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

// Usage: CHECKOUT=DIR time-exercises ROUNDS, with the TypeScript hooks registered.
// Types the solution and the near misses of each typed exercise into the checkout's reader, one
// command at a time. Prints, for each round, the milliseconds of each exercise's slowest command.

const checkout = process.env['CHECKOUT'] ?? '.';
const [rounds = '1'] = process.argv.slice(2);
const load = (path: string) => import(pathToFileURL(join(checkout, path)).href);
await load('test/setup.ts');
const { book, readerAt } = await load('test/tui/headless-reader.ts');
const { builtInLevels } = await load('src/book/levels.ts');
const { expandBackground } = await load('src/book/background.ts');
const { statementsOf } = await load('src/book/command-lines.ts');

async function timeSlowestCommand(name: string, attempts): Promise<number> {
  let slowest = 0;
  for (const lines of attempts) {
    const reader = await readerAt(name);
    await reader.advanceToQuestion();
    for (const { text } of statementsOf(lines)) {
      const [start, usage] = [performance.now(), process.cpuUsage()];
      await reader.type(text);
      const { user, system } = process.cpuUsage(usage);
      slowest = Math.max(slowest, Math.min(performance.now() - start, (user + system) / 1000));
    }
  }
  return slowest;
}

const times: Record<string, number>[] = [];
for (let round = 0; round < Number(rounds); round++) {
  const slowest: Record<string, number> = {};
  for (const chapter of [builtInLevels(), ...book])
    for (const { exercise } of chapter.sections.flatMap(({ blocks }) => expandBackground(blocks))) {
      if (exercise?.kind !== 'do') continue;
      const attempts = [exercise.solution, ...exercise.near.map(({ commands }) => commands)];
      slowest[exercise.slug] = await timeSlowestCommand(`${chapter.slug}/${exercise.slug}`, attempts);
    }
  times.push(slowest);
}
console.log(JSON.stringify(times));
