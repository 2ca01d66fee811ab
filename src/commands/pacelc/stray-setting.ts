import { Problem } from '../../core/problem.ts';
import { findSettingNamedBy, formatSettings } from '../../session/options.ts';
import { systemOf } from '../compare/run-comparison.ts';

/**
 * Explains a rejected argument that is a setting of the system before it, as in `cassandra quorum`
 * or `cassandra level=quorum`. Returns undefined for any other mistake.
 */
export function explainStraySetting(args: readonly string[], index: number): Problem | undefined {
  if (args[index]?.startsWith('view='))
    return new Problem('view= works only at the prompt or in a script, without quotes', 'leave it out');
  const previous = args[index - 1] ?? '';
  const system = systemOf(previous);
  if (system === undefined) return undefined;
  const settings: string[] = [];
  for (const word of args.slice(index)) {
    const [setting] = /^[\w.-]+=/.test(word) ? [word] : formatSettings(findSettingNamedBy(system, 'use', word));
    if (setting === undefined) break;
    settings.push(setting);
  }
  if (settings.length === 0) return undefined;
  const configuration = JSON.stringify([previous, ...settings].join(' '));
  return new Problem(
    `${args[index]} is a setting, not a system`,
    `put a system and its settings in quotes: pacelc ${configuration}`,
  );
}
