import { DURATION_UNIT_PATTERN } from '../core/units.ts';
import { DASHES } from './unicode-characters.ts';

// The other spellings of a command that normalize.ts accepts, such as `cut a → b` or `wait 2 s`. They come from slides,
// word processors and cap-tutor's own output. The examples show a text before and after a rule. `DASHES` are the
// typographic hyphens, dashes and minus signs.

/**
 * A rule that rewrites alternative command syntax into the standard form. Its pattern is matched against one command,
 * from the verb on, with quoted text masked. Every match is replaced with `standard`.
 */
export interface SyntaxRewriteRule {
  readonly pattern: RegExp;
  readonly standard: string;
}

const { raw } = String;
const rewrite = (pattern: string, standard: string): SyntaxRewriteRule => ({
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
  // A typographic hyphen inside a word.
  rewrite(raw`(?<=\w)[\u2010\u2011](?=\w)`, '-'),
  // The sign of a number: `−3` to `-3`.
  rewrite(raw`(?<=[ =])[${DASHES}](?=\d+(?:\.\d+)?(?:$|[ @]))`, '-'),
  // The start of an option: `–level=one` to `--level=one`.
  rewrite(raw`(?<= )[${DASHES}]{1,2}(?=[a-z][\w.${DASHES}-]{0,64} ?=)`, '--'),
  // A dash inside an option's name: `read–repair=on` to `read-repair=on`.
  rewrite(raw`[${DASHES}](?=[\w.${DASHES}-]{1,64}=)`, '-'),
  // A dash inside the verb, or inside a node's name after ` @`.
  rewrite(raw`[${DASHES}](?<=(?:^| @)[\w.${DASHES}-]{2,64})`, '-'),
];

/** `–all` to `--all`, and `eu–west` to `eu-west`. */
const NAMES = [rewrite(raw`(?<= )[–—](?=[a-z]{2})`, '--'), rewrite(`[${DASHES}]`, '-')];
/** `2 s` to `2s`, `20 %` to `20%`, and `2×` to `2x`. */
const QUANTITIES = [
  rewrite(raw`(?<=[ =<>+-][\d.]{1,24}) +(?=(?:${DURATION_UNIT_PATTERN}|[%x×])(?: |$))`, ''),
  rewrite(raw`(?<=\d)×`, 'x'),
];
/** `{a b}` to `a b`. */
const SETS = [rewrite('[{}]', '')];
/** `a │ b` to `a | b`. The `} {` between two sets also becomes a bar. */
const SIDES = [rewrite('[│┃｜¦]', '|'), rewrite(raw`\},? *\{`, ' | ')];
const COMPARISONS = [rewrite('≤', '<='), rewrite('≥', '>='), rewrite('≠', '!=')];
/** `#3`, `[3]` and `command 3` to `3`. */
const COMMAND_NUMBERS = [rewrite(raw`(?:#|\[|command +)(?=\d)|(?<=\d)\]`, '')];
const LINKS = [
  // Both directions: `a ↔ b` and `a <-> b` to `a b`.
  rewrite(raw` ?(?:[↔⟷⇄⇔]\ufe0f?|<[${DASHES}-]{1,2}>) ?`, ' '),
  // `a → b`, `a => b` and `a > b` to `a -> b`.
  rewrite(raw`[→⟶⇒➔➜➝➞➡⭢]\ufe0f?|[${DASHES}=-]{1,3}>|─{0,3}▶|(?<= )>(?= )`, '->'),
  // `a ← b` to `a <- b`.
  rewrite(raw` ?[←⟵⇐⬅]\ufe0f? ?`, ' <- '),
  // `a - b` to `a b`.
  rewrite(` [${DASHES}-] `, ' '),
  // `cut a–b` to `cut a b`, but only if no second node follows; otherwise the dash is part of a name.
  rewrite(raw`[–—](?<=^\w{1,16}${GAP}${NAME}.)(?=${NAME}(?::| *$| +[\d.]))`, ' '),
  // `a b: 5ms` to `a b 5ms`, and `a b: loses 20%` to `a b 20%`.
  rewrite(raw`:(?: loses)?(?= +\d)`, ''),
  // `20% packet loss` to `20%`.
  rewrite('(?<=%) packet loss$', ''),
];

/**
 * Extra rewrite rules for commands that take no data values, in which rewriting cannot corrupt user data. Every row
 * whose first pattern matches the command applies, in this order.
 */
const BY_COMMAND: readonly (readonly [command: RegExp, rules: readonly SyntaxRewriteRule[]])[] = [
  [/^(?:cut|disconnect|heal|connect|delay|loss) /i, [...LINKS, ...NAMES, ...QUANTITIES]],
  [/^(?:cut|disconnect) /i, [...SIDES, ...SETS]],
  [/^partition /i, [...SIDES, ...SETS, ...NAMES]],
  [/^(?:crash|powerloss|wipe|restart|pause|resume|expect +(?:not +)?leader) /i, [...SETS, ...NAMES, ...QUANTITIES]],
  [/^(?:wait|slow|skew|drift|check|config|hunt(?! +expect)) /i, [...NAMES, ...QUANTITIES]],
  // `rewind time 2s` and `rewind t 2s` to `rewind 2s`.
  [/^rewind /i, [rewrite(raw`(?<= )t(?:ime)? +(?=\d)`, ''), ...QUANTITIES]],
  [/^(?:use|compare|pacelc|history|state|log|member|as|fork|switch) /i, NAMES],
  [/^(?:why|diagram|play|cancel) /i, COMMAND_NUMBERS],
  // `expect #3` to `expect op 3`.
  [/^expect +(?:not +)?#/i, [rewrite(`#(?<=^expect${GAP}(?:not${GAP})?#)`, 'op ')]],
  // `expect op #3` and `expect op [3]` to `expect op 3`.
  [/^expect +(?:not +)?op /i, [rewrite(raw`(?<= op${GAP})[#[](?=\d)|\](?<= op${GAP}\[\d{1,10}\])`, '')]],
  // `expect ✓ ok` to `expect ok`.
  [/^expect /i, [rewrite(raw`[✓✗?](?<=^expect (?:op \d{1,10} )?(?:not )?.) (?=(?:ok|fail|unknown) *$)`, '')]],
  [/^expect +(?:not +)?check /i, [...NAMES, ...QUANTITIES, ...COMMAND_NUMBERS]],
  // `expect took ≤ 5 ms` to `expect took <= 5ms`.
  [/^(?:hunt +)?expect +(?:not +)?(?:op +\d+ +(?:not +)?)?took[ <>=!≤≥≠]/i, [...COMPARISONS, ...QUANTITIES]],
  // `time=2 s` to `time=2s`.
  [/^hunt +expect /i, [rewrite(raw`(?<= time=[\d.]{1,24}) +(?=(?:${DURATION_UNIT_PATTERN})(?: |$))`, '')]],
];

/**
 * Yields the rewrite rules that apply to a command. `current` returns the command's text with the
 * rules yielded so far applied.
 */
export function* rewriteRulesFor(current: () => string): Generator<SyntaxRewriteRule> {
  // A file's path must stay as it is.
  if (/^(?:save|load) /i.test(current())) return;
  yield* GENERAL;
  for (const [command, rules] of BY_COMMAND) if (command.test(current())) yield* rules;
}

// These match the text before a `#` that may mark a command number.
const WHY_OR_DIAGRAM = /^(?:why|diagram) /i;
/** `why `, `diagram compact `, `cancel command ` and the like. */
const VERB_BEFORE_NUMBER = /^(?:why|diagram|cancel)(?: +(?:more|compact|command))? +$/i;
/** `expect `, `expect op ` or `expect check … by `, each with an optional `not`. */
const EXPECT_BEFORE_NUMBER = /^expect +(?:not +)?(?:op +|check .* by +)?$/i;

// These match the text after it.
/** No command has the number 0 or a number of ten digits. */
const POSSIBLE_NUMBER = /^0*[1-9]\d{0,8}(?!\d)/;
/** A number, and at most `more` or `compact` before the command ends. So `why #1 reason` has a comment. */
const NUMBER_ENDING_COMMAND = /^\d+(?:\s+(?:more|compact))?\s*(?:$|[;#`])/i;

/** Whether a `#` between these two texts marks a command number, as in `why #14`, instead of starting a comment. */
export function isCommandNumberPrefix(before: string, after: string): boolean {
  if (WHY_OR_DIAGRAM.test(before) && !POSSIBLE_NUMBER.test(after)) return false;
  if (VERB_BEFORE_NUMBER.test(before)) return NUMBER_ENDING_COMMAND.test(after);
  return EXPECT_BEFORE_NUMBER.test(before) && /^\d/.test(after);
}
