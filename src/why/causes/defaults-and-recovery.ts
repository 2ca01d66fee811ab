import type { IndexedRun } from '../indexed-run.ts';
import { type Clause, clause, codeQuotedBy, withNestedClauses } from '../text/clause.ts';
import type { DefaultInEffect, LostUpdate } from '../types.ts';

const MAX_DEFAULTS = 2;

/**
 * Finds the options behind the rules that `sentences` cite or that the trace rows `own` record,
 * unless the sentences have already quoted them.
 */
export function findDecidingOptions(
  run: IndexedRun,
  sentences: readonly Clause[],
  own: readonly number[] = [],
  situation: readonly DefaultInEffect['when'][] = [],
): readonly DefaultInEffect[] {
  const recorded = own.map((row) => run.index.trace.because(row).rule);
  const quoted = sentences.flatMap(codeQuotedBy).flatMap((settings) => settings.split(' ').map((setting) => setting.split('=')[0]));
  // A bare limit makes sense only after the sentence that mentions it.
  const applies = (option: DefaultInEffect): boolean =>
    sentences.some((sentence) => citesRuleOf(sentence, option)) ||
    (option.consequence !== undefined && recorded.some(({ id }) => option.rules.includes(id)));
  return (run.context.defaults ?? [])
    .filter((option) => applies(option) && (option.when === undefined || situation.includes(option.when)))
    .filter(({ option }) => !quoted.includes(option))
    .slice(0, MAX_DEFAULTS);
}

function citesRuleOf(sentence: Clause, { rules }: DefaultInEffect): boolean {
  return withNestedClauses(sentence).some(({ rule }) => rule !== undefined && rules.includes(rule.id));
}

/** Names a bare limit after the last sentence that mentions it, and other options at the end. */
export function withOptions(sentences: readonly Clause[], options: readonly DefaultInEffect[]): readonly Clause[] {
  const placeOf = (option: DefaultInEffect): number =>
    option.consequence === undefined ? sentences.findLastIndex((sentence) => citesRuleOf(sentence, option)) : -1;
  const at = (place: number): readonly Clause[] => options.filter((option) => placeOf(option) === place).map(describeDefault);
  return [...sentences.flatMap((sentence, i) => [sentence, ...at(i)]), ...at(-1)];
}

export function describeDefault({ option, value, consequence, isDefault }: DefaultInEffect): Clause {
  if (value === undefined)
    return clause('{option:code} is not set by default, so {consequence}', { option, consequence: consequence ?? '' });
  const setting = `${option}=${value}`;
  if (consequence === undefined)
    return clause(isDefault ? 'the limit is the default, {setting:code}' : 'the limit is {setting:code}', { setting });
  return clause(isDefault ? 'with the default {setting:code}, {consequence}' : 'with {setting:code}, {consequence}', {
    setting,
    consequence,
  });
}

/** Says which write a commit overwrote, and that its isolation level allowed this. */
export function describeLostUpdate(run: IndexedRun, { key, overwritten }: LostUpdate): readonly Clause[] {
  const isolation = run.context.defaults?.find(({ option, isDefault }) => option === 'isolation' && isDefault)?.value;
  const level =
    isolation === undefined ? clause('its isolation level') : clause('the default {setting:code}', { setting: `isolation=${isolation}` });
  return [
    clause('this is a lost update: the transaction had read an older value of {key:code}, and overwrote {overwritten:command}', {
      key,
      overwritten,
    }),
    clause('{level:clause} allows this, whereas {safer:code} would abort or delay one of the two transactions', {
      level,
      safer: 'isolation=serializable',
    }),
  ];
}

/** Gives the usual recovery for a node that one of the commands wiped, if it is still down. */
export function describeDiskRecovery(run: IndexedRun, commands: readonly number[]): readonly Clause[] {
  const recovery = run.context.diskRecoveries?.find(({ wipe }) => commands.includes(wipe));
  return recovery === undefined ? [] : [clause('to recover {node:node}, {advice}', { node: recovery.node, advice: recovery.advice })];
}
