import { DURATION_UNIT_PATTERN } from '../core/units.ts';
import { DASHES } from './unicode-characters.ts';

/**
 * A rule that rewrites alternative command syntax into the standard form. Its pattern is matched
 * against one command, from the verb on, with quoted text masked.
 */
export interface SyntaxRewriteRule {
  readonly pattern: RegExp;
  readonly standard: string;
}

const { raw } = String;
const spelling = (pattern: string, standard: string): SyntaxRewriteRule => ({
  pattern: new RegExp(pattern, 'gi'),
  standard,
});

// Bounded repetition keeps the look-arounds linear in the length of the line.
const GAP = ' {1,8}';
const NAME = raw`[\w./-]{1,64}`;

/**
 * Rewrite rules that are safe in any command, because they do not change dashes or arrows inside
 * values.
 */
const GENERAL: readonly SyntaxRewriteRule[] = [
  spelling(raw`(?<=\w)[\u2010\u2011](?=\w)`, '-'),
  spelling(raw`(?<=[ =])[${DASHES}](?=\d+(?:\.\d+)?(?:$|[ @]))`, '-'),
  spelling(raw`(?<= )[${DASHES}]{1,2}(?=[a-z][\w.${DASHES}-]{0,64} ?=)`, '--'),
  spelling(raw`[${DASHES}](?=[\w.${DASHES}-]{1,64}=)`, '-'),
  spelling(raw`[${DASHES}](?<=(?:^| @)[\w.${DASHES}-]{2,64})`, '-'),
];

const NAMES = [spelling(raw`(?<= )[–—](?=[a-z]{2})`, '--'), spelling(`[${DASHES}]`, '-')];
const QUANTITIES = [
  spelling(raw`(?<=[ =<>+-][\d.]{1,24}) +(?=(?:${DURATION_UNIT_PATTERN}|[%x×])(?: |$))`, ''),
  spelling(raw`(?<=\d)×`, 'x'),
];
const SETS = [spelling('[{}]', '')];
const SIDES = [spelling('[│┃｜¦]', '|'), spelling(raw`\},? *\{`, ' | ')];
const COMPARISONS = [spelling('≤', '<='), spelling('≥', '>='), spelling('≠', '!=')];
const COMMAND_NUMBERS = [spelling(raw`(?:#|\[|command +)(?=\d)|(?<=\d)\]`, '')];
const LINKS = [
  spelling(raw` ?(?:[↔⟷⇄⇔]\ufe0f?|<[${DASHES}-]{1,2}>) ?`, ' '),
  spelling(raw`[→⟶⇒➔➜➝➞➡⭢]\ufe0f?|[${DASHES}=-]{1,3}>|─{0,3}▶|(?<= )>(?= )`, '->'),
  spelling(raw` ?[←⟵⇐⬅]\ufe0f? ?`, ' <- '),
  spelling(` [${DASHES}-] `, ' '),
  // Treat `a–b` as the network link between two nodes only if no second node follows; otherwise the
  // dash is part of a name.
  spelling(raw`[–—](?<=^\w{1,16}${GAP}${NAME}.)(?=${NAME}(?::| *$| +[\d.]))`, ' '),
  spelling(raw`:(?: loses)?(?= +\d)`, ''),
  spelling('(?<=%) packet loss$', ''),
];

/**
 * Extra rewrite rules for commands that take no data values, in which rewriting cannot corrupt user
 * data.
 */
const BY_COMMAND: readonly (readonly [command: RegExp, spellings: readonly SyntaxRewriteRule[]])[] = [
  [/^(?:cut|disconnect|heal|connect|delay|loss) /i, [...LINKS, ...NAMES, ...QUANTITIES]],
  [/^partition /i, [...SIDES, ...SETS, ...NAMES]],
  [/^(?:crash|powerloss|wipe|restart|pause|resume|expect +(?:not +)?leader) /i, [...SETS, ...NAMES, ...QUANTITIES]],
  [/^(?:wait|slow|skew|drift|check|config|hunt(?! +expect)) /i, [...NAMES, ...QUANTITIES]],
  [/^rewind /i, [spelling(raw`(?<= )t(?:ime)? +(?=\d)`, ''), ...QUANTITIES]],
  [/^(?:use|compare|pacelc|history|state|log|member|as|fork|switch) /i, NAMES],
  [/^(?:why|diagram|play|cancel) /i, COMMAND_NUMBERS],
  [/^expect +(?:not +)?#/i, [spelling(`#(?<=^expect${GAP}(?:not${GAP})?#)`, 'op ')]],
  [/^expect +(?:not +)?op /i, [spelling(raw`(?<= op${GAP})[#[](?=\d)|\](?<= op${GAP}\[\d{1,10}\])`, '')]],
  [/^expect /i, [spelling(raw`[✓✗?](?<=^expect (?:op \d{1,10} )?(?:not )?.) (?=(?:ok|fail|unknown) *$)`, '')]],
  [/^expect +(?:not +)?check /i, [...NAMES, ...QUANTITIES, ...COMMAND_NUMBERS]],
  [/^(?:hunt +)?expect +(?:not +)?(?:op +\d+ +(?:not +)?)?took[ <>=!≤≥≠]/i, [...COMPARISONS, ...QUANTITIES]],
  [/^hunt +expect /i, [spelling(raw`(?<= time=[\d.]{1,24}) +(?=(?:${DURATION_UNIT_PATTERN})(?: |$))`, '')]],
];

/**
 * Yields the rewrite rules that apply to a command. `current` returns the command's text with the
 * rules yielded so far applied.
 */
export function* rewriteRulesFor(current: () => string): Generator<SyntaxRewriteRule> {
  if (/^(?:save|load) /i.test(current())) return;
  yield* GENERAL;
  for (const [command, spellings] of BY_COMMAND) if (command.test(current())) yield* spellings;
}

/**
 * Whether a `#` between these two texts marks a command number, as in `why #14`, instead of
 * starting a comment. No command has the number 0 or a number of ten digits.
 */
export function isCommandNumberPrefix(before: string, after: string): boolean {
  if (/^(?:why|diagram) /i.test(before) && !/^0*[1-9]\d{0,8}(?!\d)/.test(after)) return false;
  if (/^(?:why|diagram|cancel)(?: +(?:more|compact|command))? +$/i.test(before))
    return /^\d+(?:\s+(?:more|compact))?\s*(?:$|[;#`])/i.test(after);
  return /^expect +(?:not +)?(?:op +|check .* by +)?$/i.test(before) && /^\d/.test(after);
}
