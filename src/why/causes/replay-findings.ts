import { compareNumbers } from '../../core/order.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { type Clause, clause, commandsCitedBy } from '../text/clause.ts';
import { formatNameList } from '../text/format.ts';
import type { Counterfactual, Factor, SaferSetting } from '../types.ts';
import { nameDefault } from './defaults-and-recovery.ts';

const MAX_CAUSES = 4;

/**
 * Names the blamed commands that the sentences around it do not cite, and says how each cause mattered, as
 * shown by the replays without it. If `isByPromotion`, a fault that would have had the same effect is left out.
 */
export function describeCauses(
  run: IndexedRun,
  blamed: readonly number[],
  earlier: readonly Clause[],
  later: readonly Clause[],
  isByPromotion: boolean = false,
): readonly Clause[] {
  const { causes = [], counterfactuals = [], safer, reachedLimit = false } = run.context.findings ?? {};
  const cited = new Set(earlier.flatMap(commandsCitedBy));

  const cite = ({ setting, commands }: Factor): Clause => {
    const numbers = clause('{commands?command|commands} {list}', {
      commands,
      list: formatNameList(commands.map(String)),
    });
    const hasNumbers = commands.length > 0 && run.context.hidesNumbers !== true;
    if (setting !== undefined)
      return clause(hasNumbers ? '{text:code} ({numbers:clause})' : '{text:code}', { text: setting.text, numbers });

    for (const n of commands) cited.add(n);
    return clause('{commands:command}', { commands });
  };
  const decisive = new Map<string, Factor[]>();

  // The other sentences have already shown how the commands that they cite mattered.
  const isEvident = ({ setting, commands }: Factor): boolean =>
    setting === undefined && (blamed.length === 1 || commands.every((n) => cited.has(n)));
  // A fault that the actual cause hid had no part in the result.
  const isFault = ({ commands }: Factor): boolean => commands.some((n) => run.faults.injectedBy(n) !== undefined);
  const hiddenIn = ({ hidesOthers, removed }: Counterfactual): readonly Factor[] => {
    if (hidesOthers) return removed.slice(1);
    return isByPromotion && removed.length > 1 && !removed.every(isFault) ? removed.filter(isFault) : [];
  };
  const hidden = counterfactuals.flatMap(hiddenIn).flatMap(({ commands }) => commands);
  const telling = counterfactuals.filter((each) => hiddenIn(each).length === 0 && !each.removed.every(isEvident));
  for (const { removed, effect } of telling)
    if (removed.length === 1) decisive.set(effect, [...(decisive.get(effect) ?? []), ...removed]);
  const alone = [...decisive].map(([effect, factors]) =>
    clause('without {factors:clause}, {effect}', { factors: either(sort(factors).map(cite)), effect }),
  );
  // Further sets of redundant causes overlap with the first, and would only confuse.
  const redundant = telling
    .filter(({ removed }) => removed.length > 1)
    .slice(0, 1)
    .map((counterfactual) => describeRedundant(counterfactual, cite));
  const untold = telling
    .filter(({ removed }) => removed.length > 1)
    .slice(1)
    .flatMap(({ removed }) => removed.flatMap((factor) => factor.commands));
  const commands = blamed
    .toSorted(compareNumbers)
    .filter(
      (n) => !cited.has(n) && !hidden.includes(n) && !untold.includes(n) && !later.flatMap(commandsCitedBy).includes(n),
    )
    .filter((n, i, all) => i >= all.length - MAX_CAUSES || causes.includes(n));
  const hasOthers = blamed.some((n) => cited.has(n));
  const list =
    commands.length === 0
      ? []
      : [
          clause(
            hasOthers
              ? '{commands?another cause|other causes}: {commands:command}'
              : '{commands?cause|causes}: {commands:command}',
            {
              commands,
            },
          ),
        ];
  return [
    ...(hasOthers ? [...alone, ...redundant, ...list] : [...list, ...alone, ...redundant]),
    ...(safer === undefined || safer.replaced !== '' || safer.enablesProtection ? [] : [describeUnsafeDefault(safer)]),
    ...(reachedLimit ? [clause('the replay limit was reached, so the causes may be incomplete')] : []),
  ];
}

function describeRedundant({ removed, effect }: Counterfactual, cite: (factor: Factor) => Clause): Clause {
  return clause('if {factors:clause} are {all} removed, {effect}', {
    all: removed.length === 2 ? 'both' : 'all',
    factors: sort(removed).map(cite),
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
  // A setting that protects the write follows as a prevention.
  return protectsWrite
    ? allowed
    : clause(`{allowed:clause}: with {options:code}${scope}, {effect}`, { allowed, options, effect });
}

function sort(factors: readonly Factor[]): readonly Factor[] {
  return factors.toSorted(
    (x, y) =>
      Number(x.setting !== undefined) - Number(y.setting !== undefined) || (x.commands[0] ?? 0) - (y.commands[0] ?? 0),
  );
}

function either(items: readonly Clause[]): Clause {
  return items.reduce((earlier, next, i) =>
    clause(i === items.length - 1 ? '{earlier:clause} or {next:clause}' : '{earlier:clause}, {next:clause}', {
      earlier,
      next,
    }),
  );
}
