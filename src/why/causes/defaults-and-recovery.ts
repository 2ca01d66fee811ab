import { toPlainText } from '../../core/text.ts';
import type { Line } from '../../view/block.ts';
import type { ExplanationBuilder } from '../explanation-builder.ts';
import { line, quoteCommand } from '../text/format.ts';
import type { DefaultInEffect, LostUpdate } from '../types.ts';

const MAX_DEFAULTS = 2;

/**
 * Names the defaults behind the rules that `sentences` cite or that the trace rows `own` record,
 * unless the sentences have already named them.
 */
export function describeDefaults(
  builder: ExplanationBuilder,
  sentences: readonly Line[],
  own: readonly number[] = [],
  situation: readonly DefaultInEffect['when'][] = [],
): readonly Line[] {
  const text = sentences.map(toPlainText).join(' ');
  // The first letter of a clause may have changed case.
  const cited = [...builder.rulesByClause].flatMap(([clause, rule]) => (text.includes(clause.slice(1)) ? [rule] : []));
  const recorded = own.map((row) => builder.index.trace.because(row).rule);
  // A bare limit makes sense only after the sentence that mentions it.
  const applies = ({ rules, consequence }: DefaultInEffect): boolean =>
    [...cited, ...(consequence === undefined ? [] : recorded)].some(({ id }) => rules.includes(id));
  return (builder.context.defaults ?? [])
    .filter((notable) => applies(notable) && (notable.when === undefined || situation.includes(notable.when)))
    .filter(({ option }) => !text.includes(`\`${option}=`) && !text.includes(`\`${option}\``))
    .slice(0, MAX_DEFAULTS)
    .map(describeDefault);
}

function describeDefault({ option, value, consequence, isDefault }: DefaultInEffect): Line {
  if (value === undefined) return line(quoteCommand(option), ` is not set by default, so ${consequence}`);
  const setting = quoteCommand(`${option}=${value}`);
  if (!isDefault) return consequence === undefined ? line('the limit is ', setting) : line('with ', setting, `, ${consequence}`);
  return consequence === undefined ? line('the limit is the default, ', setting) : line('with the default ', setting, `, ${consequence}`);
}

/** Says which write a commit overwrote, and that its isolation level allowed this. */
export function describeLostUpdate(builder: ExplanationBuilder, { key, overwritten }: LostUpdate): readonly Line[] {
  const isolation = builder.context.defaults?.find(({ option }) => option === 'isolation')?.value;
  const level = isolation === undefined ? line('its isolation level') : line('the default ', quoteCommand(`isolation=${isolation}`));
  return [
    line(
      'this is a lost update: the transaction had read an older value of ',
      quoteCommand(key),
      ', and overwrote ',
      builder.citeCommand(overwritten),
    ),
    line(level, ' allows this, whereas ', quoteCommand('isolation=serializable'), ' would abort or delay one of the two transactions'),
  ];
}

/** Gives the usual recovery for a node that one of the commands wiped, if it is still down. */
export function describeDiskRecovery(builder: ExplanationBuilder, commands: readonly number[]): readonly Line[] {
  const recovery = builder.context.diskRecoveries?.find(({ wipe }) => commands.includes(wipe));
  return recovery === undefined ? [] : [line(`to recover ${builder.name(recovery.node)}, ${recovery.advice}`)];
}
