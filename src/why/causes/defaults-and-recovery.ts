import type { IndexedRun } from '../indexed-run.ts';
import { type Clause, clause, codeQuotedBy, withNestedClauses } from '../text/clause.ts';
import type { DefaultInEffect } from '../types.ts';

const MAX_DEFAULTS = 2;

/**
 * Finds the options behind the rules that `sentences` cite or that the trace rows `own` record,
 * unless the sentences have already quoted them. One that disabled a protection also applies to the
 * rows of a missed write.
 */
export function findDecidingOptions(
  run: IndexedRun,
  sentences: readonly Clause[],
  own: readonly number[] = [],
  situation: readonly DefaultInEffect['when'][] = [],
  ofMissedWrite: readonly number[] = [],
): readonly DefaultInEffect[] {
  const isRecordedIn = (rows: readonly number[], { rules }: DefaultInEffect): boolean =>
    rows.some((row) => rules.includes(run.index.trace.because(row).rule.id));
  const quoted = sentences
    .flatMap(codeQuotedBy)
    .flatMap((settings) => settings.split(' ').map((setting) => setting.split('=')[0]));
  // A bare limit makes sense only after the sentence that mentions it.
  const applies = (option: DefaultInEffect): boolean =>
    option.when === 'leader down' ||
    sentences.some((sentence) => citesRuleOf(sentence, option)) ||
    (option.consequence !== undefined && isRecordedIn(own, option)) ||
    (option.disables !== undefined && isRecordedIn(ofMissedWrite, option));
  return (run.context.defaults ?? [])
    .filter((option) => applies(option) && (option.when === undefined || situation.includes(option.when)))
    .filter(({ option, disables }) => disables !== undefined || !quoted.includes(option))
    .slice(0, MAX_DEFAULTS);
}

function citesRuleOf(sentence: Clause, { rules }: DefaultInEffect): boolean {
  return withNestedClauses(sentence).some(({ rule }) => rule !== undefined && rules.includes(rule.id));
}

/** Names a bare limit after the last sentence that mentions it, and other options at the end. */
export function withOptions(sentences: readonly Clause[], options: readonly DefaultInEffect[]): readonly Clause[] {
  const placeOf = (option: DefaultInEffect): number =>
    option.consequence === undefined ? sentences.findLastIndex((sentence) => citesRuleOf(sentence, option)) : -1;
  const at = (place: number): readonly Clause[] =>
    options.filter((option) => placeOf(option) === place).map(describeDefault);
  return [...sentences.flatMap((sentence, i) => [sentence, ...at(i)]), ...at(-1)];
}

/** Returns "default" or, if a client chooses it, "Java driver's default". */
export function nameDefault(client: string | undefined): string {
  return client === undefined ? 'default' : `${client}'s default`;
}

export function describeDefault({ option, value, consequence, isDefault, client }: DefaultInEffect): Clause {
  if (value === undefined)
    return clause('{option:code} is not set by default, so {consequence}', { option, consequence: consequence ?? '' });
  const setting = `${option}=${value === '' ? '""' : value}`;
  const origin = nameDefault(client);
  if (consequence === undefined)
    return clause(isDefault ? 'the limit is the {origin}, {setting:code}' : 'the limit is {setting:code}', {
      origin,
      setting,
    });
  return clause(isDefault ? 'with the {origin} {setting:code}, {consequence}' : 'with {setting:code}, {consequence}', {
    origin,
    setting,
    consequence,
  });
}

/** Gives the usual recovery for a node that one of the commands wiped, if it is still down. */
export function describeDiskRecovery(run: IndexedRun, commands: readonly number[]): readonly Clause[] {
  const recovery = run.context.diskRecoveries?.find(({ wipe }) => commands.includes(wipe));
  return recovery === undefined
    ? []
    : [clause('to recover {node:node}, {advice}', { node: recovery.node, advice: recovery.advice })];
}
