import { isProblem } from '../core/problem.ts';
import { parseDuration } from '../core/units.ts';
import { STICKY_CLIENT_PREFIX } from './swarm-testing-profile.ts';
import { formatExactDuration } from './trial.ts';

const ROUND_DURATIONS_US = [
  1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 1500, 2000, 3000, 5000, 10_000, 15_000, 20_000, 30_000,
].map((ms) => ms * 1000);

/** Candidate simplifications of a line, simplest first. They may not preserve the violation. */
export function simplerCommands(line: string): readonly string[] {
  const candidates: string[] = [];
  const [verb = '', ...words] = line.split(' ');
  const canChangeNode = !verb.startsWith(STICKY_CLIENT_PREFIX);
  if (canChangeNode && verb.endsWith(':')) candidates.push(words.join(' '));
  if (line.endsWith(' &')) candidates.push(line.slice(0, -2));
  if (canChangeNode && / @\S+/.test(line)) candidates.push(line.replace(/ @\S+/, ''));
  if (verb === 'powerloss') candidates.push(`crash ${words.join(' ')}`);
  if ((verb === 'crash' || verb === 'powerloss' || verb === 'partition') && words.length > 1 && !words.includes('|'))
    for (const word of words) candidates.push([verb, ...words.filter((other) => other !== word)].join(' '));
  if (verb === 'cas') candidates.push(`set ${words[0]} ${words.slice(2).join(' ')}`);
  if (verb === 'loss') candidates.push(`cut ${words.slice(0, -1).join(' ')}`);
  if (verb === 'delay') candidates.push(`cut ${words.slice(0, -1).join(' ')}`);
  if (words.includes('->')) candidates.push(line.replace(' ->', ''));
  if (verb === 'pause' && words.length > 1) candidates.push(`pause ${words[0]}`);
  if (verb === 'drift' && !['0.5x', '2x'].includes(words[1] ?? ''))
    candidates.push(`drift ${words[0]} 0.5x`, `drift ${words[0]} 2x`);
  return [...candidates, ...withSimplerDurations(line)];
}

/**
 * Variants of a command with its duration replaced by each shorter round value and, if the duration
 * is not round, by the next longer one.
 */
function withSimplerDurations(line: string): readonly string[] {
  const match = /^(.* )([+-]?)(\d[\d.]*(?:us|ms|s|m|h))$/.exec(line);
  const us = match === null ? 0 : parseDuration(match[3] as string);
  if (match === null || isProblem(us) || us === 0) return [];
  const shorter = ROUND_DURATIONS_US.filter((round) => round < us);
  const longer = ROUND_DURATIONS_US.includes(us) ? [] : ROUND_DURATIONS_US.filter((round) => round > us).slice(0, 1);
  // As a fallback, try the duration rounded to fewer digits.
  const rounded = [100_000, 10_000, 1000, 100].flatMap((unit) =>
    us > unit && us % unit !== 0 ? [Math.floor(us / unit) * unit, Math.ceil(us / unit) * unit] : [],
  );
  return [...shorter, ...longer, ...rounded].map((other) => `${match[1]}${match[2]}${formatExactDuration(other)}`);
}

const READABLE_VALUES = [
  'apple',
  'banana',
  'cherry',
  'date',
  'elder',
  'fig',
  'grape',
  'hazel',
  'ivy',
  'juniper',
  'kiwi',
  'lemon',
];

/**
 * Renames `v1`, `v2`, … to the book's example values, in order of appearance. Returns undefined if
 * there are none or too many.
 */
export function withReadableValues(lines: readonly string[]): readonly string[] | undefined {
  const names = new Map<string, string>();
  for (const line of lines)
    for (const [value] of line.matchAll(/\bv\d+\b/g))
      if (!names.has(value)) names.set(value, READABLE_VALUES[names.size] ?? '');
  if (names.size === 0 || names.size > READABLE_VALUES.length) return undefined;
  return lines.map((line) => line.replace(/\bv\d+\b/g, (value) => names.get(value) as string));
}

/** Removes a node from a script and renames the later nodes to close the gap. */
export function withoutNode(lines: readonly string[], nodes: readonly string[], removed: number): readonly string[] {
  const next = new Map(nodes.map((name, i) => [name, i > removed ? (nodes[i - 1] as string) : name]));
  const name = nodes[removed] as string;
  return lines.map((line) =>
    line
      .split(' ')
      .filter((word) => word !== name && word !== `@${name}`)
      .map((word) => (word.startsWith('@') ? `@${next.get(word.slice(1)) ?? word.slice(1)}` : (next.get(word) ?? word)))
      .join(' '),
  );
}
