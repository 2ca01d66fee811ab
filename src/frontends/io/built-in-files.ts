import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DATA_NAMES, type DataName, provideData } from '../../core/shipped-data.ts';

/** Provides the shipped data from the files beside the bundle. Each is read on first use. */
export function provideDataFiles(): void {
  for (const name of DATA_NAMES) provideData(name, () => readDataFile(name));
}

/** Importing the module would be asynchronous, but all of it after the first line is JSON. */
function readDataFile(name: DataName): unknown {
  const path = fileURLToPath(new URL(`./${name}.js`, import.meta.url));
  try {
    const text = readFileSync(path, 'utf8');
    return JSON.parse(text.slice(text.indexOf('\n')));
  } catch (cause) {
    // Callers would take a system error to be about the user's input.
    throw new Error(`${path} is missing or damaged; install cap-tutor again`, { cause });
  }
}

/** The built-in `chapters/` folder, which is next to the bundle's `dist/` folder. */
export function builtInChaptersFolder(): string {
  return fileURLToPath(new URL('../chapters', import.meta.url));
}

/** The remedy for a missing file, if a shipped example has its name. */
export function suggestShippedExample(name: string): string | undefined {
  if (!/^[\w-]+(\.cap)?$/.test(name)) return undefined;
  const path = join(builtInChaptersFolder(), 'workshops', name.endsWith('.cap') ? name : `${name}.cap`);
  return existsSync(path) ? `the example of that name is ${path}` : undefined;
}
