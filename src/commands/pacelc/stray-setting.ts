import { Problem } from '../../core/problem.ts';
import { findSystem, systemNameFor } from '../../systems/index.ts';

const systemOf = (configuration: string) => findSystem(systemNameFor(configuration.trim().split(' ')[0] ?? ''));

/**
 * Explains a rejected argument that is a setting of the system before it, as in `cassandra quorum`
 * or `cassandra level=quorum`. Returns undefined for any other mistake.
 */
export function explainStraySetting(args: readonly string[], index: number): Problem | undefined {
  if (args[index]?.startsWith('view=')) return new Problem('view= works only at the prompt or in a script, without quotes', 'leave it out');
  const previous = args[index - 1] ?? '';
  const system = systemOf(previous);
  if (system === undefined) return undefined;
  const settings: string[] = [];
  for (const word of args.slice(index)) {
    const isWord = (value: string): boolean => value.toLowerCase() === word.toLowerCase();
    const option = system.options.find(({ values }) => Array.isArray(values) && values.some(isWord));
    if (/^[\w.-]+=/.test(word)) settings.push(word);
    else if (option !== undefined) settings.push(`${option.name}=${word}`);
    else break;
  }
  if (settings.length === 0) return undefined;
  const configuration = JSON.stringify([previous, ...settings].join(' '));
  return new Problem(`${args[index]} is a setting, not a system`, `put a system and its settings in quotes: pacelc ${configuration}`);
}
