import type { MachineId } from '../../core/ids.ts';
import type { ExplanationRule, RuleFacts } from '../../sim/explanation-rules.ts';
import { formatClauseAsText } from './format-clause.ts';

/** Returns the display name of a server or client. */
type NameLookup = (proc: MachineId) => string;

export function formatExplanationRule(
  rule: ExplanationRule,
  facts: RuleFacts,
  names: NameLookup,
  commandText?: (n: number) => string,
): string {
  return formatClauseAsText({ template: rule.template, facts, rule }, commandText === undefined ? { names } : { names, commandText });
}

export function fillTemplate(template: string, facts: RuleFacts, names: NameLookup): string {
  return formatClauseAsText({ template, facts }, { names });
}
