import { textWithAmpersand } from '../../lang/format.ts';
import type { Statement, StatementOption } from '../../lang/statement.ts';

/** Longer lines leave no space for their result. */
const MAX_INLINE_WIDTH = 32;

/** Formats an option in configuration file syntax: `synchronous_standby_names = 'b, c'`. */
const formatSetting = ({ name, value }: StatementOption): string =>
  `${name.text} = ${/^[\w.-]+$/.test(value.text) ? value.text : `'${value.text}'`}`;

/**
 * Formats a line's commands for the page, splitting off the settings to be shown on their own rows.
 * A lone `config` is shown as its settings alone. In a long line, `use` loses its options to those rows.
 */
export function formatCommandLine(commands: readonly Statement[]): {
  readonly source: string;
  readonly settings: readonly string[];
} {
  const source = commands.map(textWithAmpersand).join('; ');
  const [only] = commands;
  if (commands.length === 1 && only?.verb === 'config' && only.words.length === 0 && only.options.length > 0) {
    const [first = '', ...settings] = only.options.map(formatSetting);
    return { source: first, settings };
  }

  const hasUseOptions = commands.some(({ verb, options }) => verb === 'use' && options.length > 0);
  if (source.length <= MAX_INLINE_WIDTH || !hasUseOptions) return { source, settings: [] };

  const bare = commands.map((command) =>
    command.verb === 'use' ? [command.verb, ...command.words.map(({ text }) => text)].join(' ') : command.text,
  );
  return {
    source: bare.join('; '),
    settings: commands.flatMap(({ verb, options }) => (verb === 'use' ? options.map(formatSetting) : [])),
  };
}

/** Accepts a missing colon in `ana@a set seat ana`. */
export const normalizeTypedCommand = (line: string): string =>
  line.replace(/^([a-z][\w-]*@[\w-]+) +(?=[a-z])/i, '$1: ');

const REGISTER_VERBS: readonly string[] = ['set', 'read', 'delete', 'cas'];

/** Substitutes `key` for the placeholder `x` in an example of a register operation. */
export function exampleWithKey(example: string, key: string): string {
  const [verb = '', target = '', ...rest] = example.split(' ');
  const [name, ...node] = target.split('@');
  return name === 'x' && REGISTER_VERBS.includes(verb) ? [verb, [key, ...node].join('@'), ...rest].join(' ') : example;
}
