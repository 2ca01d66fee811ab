import { groupBy } from '../../core/arrays.ts';
import { compareNumbers } from '../../core/order.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { type Clause, clause, commandsCitedBy } from '../text/clause.ts';
import { formatNameList } from '../text/format.ts';
import type { Counterfactual, Factor, SaferSetting } from '../types.ts';
import { nameDefault } from './defaults-and-recovery.ts';

// Words what the replays in commands/why/verified-causes.ts have found. A factor is a command or a setting, and a
// counterfactual says which factors had to be removed for a better result. There are three kinds of sentence:
//
//   decisive   one factor was enough: "Without `level=QUORUM` (command 4), the operation succeeds."
//   redundant  several had to go: "If `partition c` (command 2) and `cut a c` are both removed, the operation ..."
//   list       the blamed commands that no sentence has cited: "Cause: `crash a` (command 2)."
//
// A factor with a `setting` is that option on its `commands`; one without is the whole command. `safer` is a stricter
// setting under which a replay had a better result. types.ts defines these.

/** The list keeps only this many of the latest commands, and any earlier ones that a replay has confirmed. */
const MAX_CAUSES = 4;

/**
 * Names the `blamed` commands that the sentences before (`earlier`) and after (`later`) do not cite, and says how each
 * cause mattered. `isByPromotion` is set for a stale read that a manual failover explains by itself.
 */
export function describeCauses(
  run: IndexedRun,
  blamed: readonly number[],
  earlier: readonly Clause[],
  later: readonly Clause[],
  isByPromotion: boolean = false,
): readonly Clause[] {
  const { counterfactuals = [], safer, reachedLimit = false } = run.context.findings ?? {};
  const citedEarlier = earlier.flatMap(commandsCitedBy);
  const hiddenIn = (each: Counterfactual): readonly Factor[] => findHiddenFactors(run, each, isByPromotion);
  // The other sentences have already shown how the commands that they cite mattered.
  const isEvident = ({ setting, commands }: Factor): boolean =>
    setting === undefined && (blamed.length === 1 || commands.every((n) => citedEarlier.includes(n)));
  const informative = counterfactuals.filter((each) => hiddenIn(each).length === 0 && !each.removed.every(isEvident));

  const decisive = informative.filter(({ removed }) => removed.length === 1);
  const allRedundant = informative.filter(({ removed }) => removed.length > 1);
  // Further sets of redundant causes overlap with the first, and would only confuse.
  const redundant = allRedundant.slice(0, 1);
  const replays = [...describeDecisive(run, decisive), ...redundant.map((each) => describeRedundant(run, each))];

  // The list leaves out what the other sentences cite, and the factors that were set aside above.
  const toldCommands = factorsOf([...decisive, ...redundant]).filter(({ setting }) => setting === undefined);
  const cited = [...citedEarlier, ...commandsOf(toldCommands)];
  const omitted = commandsOf([...counterfactuals.flatMap(hiddenIn), ...factorsOf(allRedundant.slice(1))]);
  const excluded = [...cited, ...omitted, ...later.flatMap(commandsCitedBy)];
  const remaining = blamed.filter((n) => !excluded.includes(n));
  const hasCitedCause = blamed.some((n) => cited.includes(n));
  const list = listCommands(run, remaining, hasCitedCause);

  // "Another cause: …" must follow the sentence that gave the first, whereas "Cause: …" opens.
  const sentences = hasCitedCause ? [...replays, ...list] : [...list, ...replays];
  // The safer setting replaces none of the script's own, and does not merely complete a protection that the script set.
  const isDefaultToBlame = safer !== undefined && safer.replaced === '' && !safer.enablesProtection;
  if (isDefaultToBlame && safer.defaults !== '') sentences.push(describeUnsafeDefault(safer));
  if (reachedLimit) sentences.push(clause('the replay limit was reached, so the causes may be incomplete'));
  return sentences;
}

const factorsOf = (all: readonly Counterfactual[]): readonly Factor[] => all.flatMap(({ removed }) => removed);
const commandsOf = (factors: readonly Factor[]): readonly number[] => factors.flatMap(({ commands }) => commands);

/**
 * The factors that had to be removed too, but had no part in the result, because the actual cause hid them. With
 * `hidesOthers`, the first factor caused this result, and the others would have led to a different bad one.
 */
function findHiddenFactors(
  run: IndexedRun,
  { hidesOthers, removed }: Counterfactual,
  isByPromotion: boolean,
): readonly Factor[] {
  if (hidesOthers) return removed.slice(1);
  // A promotion hides the faults that would have had the same effect.
  const isFault = ({ commands }: Factor): boolean => commands.some((n) => run.faults.injectedBy(n) !== undefined);
  return isByPromotion && removed.length > 1 && !removed.every(isFault) ? removed.filter(isFault) : [];
}

function listCommands(run: IndexedRun, blamed: readonly number[], hasCitedCause: boolean): readonly Clause[] {
  const confirmed = run.context.findings?.causes ?? [];
  const commands = blamed
    .toSorted(compareNumbers)
    .filter((n, i) => i >= blamed.length - MAX_CAUSES || confirmed.includes(n));
  if (commands.length === 0) return [];
  const label = hasCitedCause ? '{commands?another cause|other causes}' : '{commands?cause|causes}';
  return [clause(`${label}: {commands:command}`, { commands })];
}

/** Factors whose removal has the same effect share a sentence. */
function describeDecisive(run: IndexedRun, counterfactuals: readonly Counterfactual[]): readonly Clause[] {
  return [...groupBy(counterfactuals, ({ effect }) => effect)].map(([effect, same]) =>
    clause('without {factors:clause}, {effect}', { factors: joinWithOr(citeFactors(run, factorsOf(same))), effect }),
  );
}

function describeRedundant(run: IndexedRun, { removed, effect }: Counterfactual): Clause {
  return clause('if {factors:clause} are {all} removed, {effect}', {
    all: removed.length === 2 ? 'both' : 'all',
    factors: citeFactors(run, removed),
    effect,
  });
}

function describeUnsafeDefault({
  defaults,
  client,
  options,
  effect,
  protectsWrite,
  isForBothQuorums,
}: SaferSetting): Clause {
  const allowed = clause(
    defaults.includes('=')
      ? 'the {origin} {defaults:code} allowed this'
      : '{defaults:code} is not set by default, which allowed this',
    { origin: nameDefault(client), defaults },
  );
  const scope = isForBothQuorums ? ' for the write and the read' : '';
  // A setting that protects the write is suggested after the sentences, under "What would have prevented it".
  return protectsWrite
    ? allowed
    : clause(`{allowed:clause}: with {options:code}${scope}, {effect}`, { allowed, options, effect });
}

/** Cites whole commands before settings, each in the order in which they were typed. */
function citeFactors(run: IndexedRun, factors: readonly Factor[]): readonly Clause[] {
  const rankOf = ({ setting }: Factor): number => (setting === undefined ? 0 : 1);
  const numberOf = ({ commands }: Factor): number => commands[0] ?? 0;
  const sorted = factors.toSorted((x, y) => rankOf(x) - rankOf(y) || numberOf(x) - numberOf(y));
  return sorted.map((factor) => citeFactor(run, factor));
}

function citeFactor(run: IndexedRun, { setting, commands }: Factor): Clause {
  if (setting === undefined) return clause('{commands:command}', { commands });
  const list = formatNameList(commands.map(String));
  const numbers = clause('{commands?command|commands} {list}', { commands, list });
  const hasNumbers = commands.length > 0 && run.context.hidesNumbers !== true;
  return clause(hasNumbers ? '{text:code} ({numbers:clause})' : '{text:code}', { text: setting.text, numbers });
}

function joinWithOr(items: readonly Clause[]): Clause {
  return items.reduce((earlier, next, i) =>
    clause(i === items.length - 1 ? '{earlier:clause} or {next:clause}' : '{earlier:clause}, {next:clause}', {
      earlier,
      next,
    }),
  );
}
