import { isProblem } from '../core/problem.ts';
import { parseDuration } from '../core/units.ts';
import { STICKY_CLIENT_PREFIX } from './swarm-testing-profile.ts';
import { formatExactDuration } from './trial.ts';

const ROUND_DURATIONS_US = [
  1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 1500, 2000, 3000, 5000, 10_000, 15_000, 20_000, 30_000,
].map((ms) => ms * 1000);

const NODE_SUFFIX = / @\S+/;
/** Splits `skew a -1.5s` into `skew a -` and `1.5s`. */
const FINAL_DURATION = /^(.* [+-]?)(\d[\d.]*(?:us|ms|s|m|h))$/;

/** Candidate simplifications of a line, simplest first. They may not preserve the violation. */
export function simplerCommands(line: string): readonly string[] {
  return [...withSimplerOperation(line), ...withSimplerFault(line), ...withSimplerDurations(line)];
}

/** Variants of an operation such as `ann: set x v1 @b &` without its client, `&` or node, and of a `cas` as a `set`. */
function withSimplerOperation(line: string): readonly string[] {
  const candidates: string[] = [];
  const [first = '', ...words] = line.split(' ');
  // A sticky client must keep its name and its node.
  const isSticky = first.startsWith(STICKY_CLIENT_PREFIX);
  if (!isSticky && first.endsWith(':')) candidates.push(words.join(' '));
  if (line.endsWith(' &')) candidates.push(line.slice(0, -' &'.length));
  if (!isSticky && NODE_SUFFIX.test(line)) candidates.push(line.replace(NODE_SUFFIX, ''));
  if (first === 'cas') {
    const [key, _expected, ...rest] = words;
    candidates.push(`set ${key} ${rest.join(' ')}`);
  }
  return candidates;
}

function withSimplerFault(line: string): readonly string[] {
  const candidates: string[] = [];
  const [verb = '', ...words] = line.split(' ');
  if (verb === 'powerloss') candidates.push(`crash ${words.join(' ')}`);

  // `crash a b` gives `crash b` and `crash a`.
  const listsNodes = (verb === 'crash' || verb === 'powerloss' || verb === 'partition') && !words.includes('|');
  if (listsNodes && words.length > 1)
    for (const word of words) candidates.push([verb, ...words.filter((other) => other !== word)].join(' '));

  // `loss a -> b 30%` gives `cut a -> b` and `loss a b 30%`.
  if (verb === 'loss' || verb === 'delay') candidates.push(`cut ${words.slice(0, -1).join(' ')}`);
  if (words.includes('->')) candidates.push(line.replace(' ->', ''));

  // `pause a 2s` gives `pause a`, and `drift a 10x` gives the rates 0.5x and 2x.
  const [node, amount] = words;
  if (verb === 'pause' && amount !== undefined) candidates.push(`pause ${node}`);
  if (verb === 'drift' && amount !== '0.5x' && amount !== '2x')
    candidates.push(`drift ${node} 0.5x`, `drift ${node} 2x`);
  return candidates;
}

/**
 * Variants of a command with its duration replaced by each shorter round value and, if the duration
 * is not round, by the next longer one.
 */
function withSimplerDurations(line: string): readonly string[] {
  const [, prefix, duration] = FINAL_DURATION.exec(line) ?? [];
  if (duration === undefined) return [];
  const us = parseDuration(duration);
  if (isProblem(us) || us === 0) return [];

  const shorter = ROUND_DURATIONS_US.filter((round) => round < us);
  const longer = ROUND_DURATIONS_US.includes(us) ? [] : ROUND_DURATIONS_US.filter((round) => round > us).slice(0, 1);
  // As a fallback, try the duration rounded to fewer digits.
  const rounded = [100_000, 10_000, 1000, 100].flatMap((unit) =>
    us > unit && us % unit !== 0 ? [Math.floor(us / unit) * unit, Math.ceil(us / unit) * unit] : [],
  );
  return [...shorter, ...longer, ...rounded].map((other) => `${prefix}${formatExactDuration(other)}`);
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

/** Removes a node from a script and renames the later nodes to close the gap: without b, `crash b c` is `crash b`. */
export function withoutNode(lines: readonly string[], nodes: readonly string[], removed: number): readonly string[] {
  const removedName = nodes[removed] as string;
  const newNames = new Map(nodes.map((name, i) => [name, i > removed ? (nodes[i - 1] as string) : name]));
  const rename = (word: string): string => newNames.get(word) ?? word;
  return lines.map((line) =>
    line
      .split(' ')
      .filter((word) => word !== removedName && word !== `@${removedName}`)
      .map((word) => (word.startsWith('@') ? `@${rename(word.slice(1))}` : rename(word)))
      .join(' '),
  );
}
