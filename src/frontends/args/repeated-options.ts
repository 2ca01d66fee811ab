import type { Command, Option } from 'commander';
import { Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { formatWarning, quoteForShell } from '../diagnostics.ts';
import { ListOption } from './list-option.ts';

/**
 * True for an option that takes one value (`required`), which a repetition replaces. Commander checks an option's
 * choices with a parser. Any other parser in this program collects the values.
 */
const keepsOnlyLast = ({ required, variadic, parseArg, argChoices }: Option): boolean =>
  required && !variadic && (parseArg === undefined || argChoices !== undefined);

/** The last value of a repeated option counts. Each dropped one gets a warning. */
export function warnOfRepeatedOptions(command: Command): void {
  for (const option of command.options.filter(keepsOnlyLast)) {
    const values: string[] = [];
    command.on(`option:${option.name()}`, (value: string) => {
      const dropped = values.at(-1);
      values.push(value);
      if (dropped !== undefined && dropped !== value)
        process.stderr.write(formatWarning(describeRepeat(option, dropped, values)));
    });
  }
  command.commands.forEach(warnOfRepeatedOptions);
}

function describeRepeat(option: Option, dropped: string, values: readonly string[]): Problem {
  const what = `${option.long} is given more than once, so "${clipInput(dropped, 200)}" is ignored`;
  const items = [...new Set(values.flatMap((value) => value.split(',')))];
  // `--initial x=0 --initial x=1` cannot be joined, because it gives one name two values.
  const names = new Set(items.map((item) => item.split('=')[0]));
  const hasDistinctNames = names.size === items.length;
  const canJoin = option instanceof ListOption && values.every(option.canJoin) && hasDistinctNames;
  if (!canJoin) return new Problem(what, 'the last value counts; remove the others');
  return new Problem(
    what,
    `to use ${values.length === 2 ? 'both' : 'them all'}, write ${option.long} ${quoteForShell(items.join(','))}`,
  );
}
