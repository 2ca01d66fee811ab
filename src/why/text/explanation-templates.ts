import { pushAll } from '../../core/arrays.ts';
import type { MachineId } from '../../core/ids.ts';
import { COMMAND_REFERENCE, expandNodeReferences } from '../../core/references.ts';
import { formatDuration } from '../../core/units.ts';
import type { ExplanationRule, RuleFact, RuleFacts } from '../../sim/explanation-rules.ts';
import { formatNameList } from './format.ts';

/** Returns the display name of a server or client. */
export type NameLookup = (proc: MachineId) => string;

const PARENTHESISED_COMMAND = new RegExp(`(\\(?)${COMMAND_REFERENCE.source}`, 'g');
const PLACEHOLDER = /\{([A-Za-z][A-Za-z0-9]*)(?::(node|nodes|time))?\}/g;

/**
 * Fills in the text template of an explanation rule. Throws if a placeholder's value is missing or
 * has the wrong type, which is a bug in the simulated system.
 */
export function formatExplanationRule(
  rule: ExplanationRule,
  facts: RuleFacts,
  names: NameLookup,
  textOf?: (command: number) => string,
): string {
  return expandCommandReferences(fillTemplate(rule.template, facts, names, rule.id), textOf);
}

/**
 * Expands a command reference to "`remove cart milk` (command 6)", without nesting parentheses.
 * Without `textOf`, only the number is given.
 */
export function expandCommandReferences(text: string, textOf?: (command: number) => string): string {
  return text.replace(PARENTHESISED_COMMAND, (_, parenthesis: string, n: string) => {
    if (textOf === undefined) return `${parenthesis}command ${n}`;
    const quoted = `\`${textOf(Number(n))}\``;
    return parenthesis === '' ? `${quoted} (command ${n})` : `(${quoted}, command ${n}`;
  });
}

/**
 * Replaces a template's placeholders with the values in `facts`. `owner` identifies the template in
 * errors.
 */
export function fillTemplate(template: string, facts: RuleFacts, names: NameLookup, owner = template): string {
  return template.replace(PLACEHOLDER, (placeholder, name: string, kind: string | undefined) => {
    const fact = facts[name];
    if (fact === undefined) throw new Error(`rule "${owner}" was stated without its fact ${placeholder}`);
    return formatFact(fact, kind, names, `rule "${owner}", fact ${placeholder}`);
  });
}

function formatFact(fact: RuleFact, kind: string | undefined, names: NameLookup, owner: string): string {
  switch (kind) {
    case 'node':
      return names(requireNumber(fact, owner));
    case 'nodes':
      return typeof fact === 'number' ? names(fact) : nodeList(fact, names, owner);
    case 'time':
      return formatDuration(requireNumber(fact, owner));
    default:
      return expandNodeReferences(Array.isArray(fact) ? fact.join(', ') : String(fact), names);
  }
}

function nodeList(fact: RuleFact, names: NameLookup, owner: string): string {
  if (!Array.isArray(fact)) throw new Error(`${owner} is not a list of nodes: ${JSON.stringify(fact)}`);
  return fact.length === 0 ? 'none' : formatNameList(fact.map(names));
}

function requireNumber(fact: RuleFact, owner: string): number {
  if (typeof fact !== 'number') throw new Error(`${owner} is not a number: ${JSON.stringify(fact)}`);
  return fact;
}

/** The nodes that a rule's text mentions, in placeholder order. */
export function nodesInRuleText(rule: ExplanationRule, facts: RuleFacts): readonly MachineId[] {
  const result: MachineId[] = [];
  for (const [, name, kind] of rule.template.matchAll(PLACEHOLDER)) {
    const fact = kind === 'node' || kind === 'nodes' ? facts[name ?? ''] : undefined;
    if (typeof fact === 'number') result.push(fact);
    else if (typeof fact === 'object') pushAll(result, fact);
  }
  return result;
}

/**
 * The nodes that an explanation names individually, through `:node` placeholders. Lists of nodes
 * are excluded, because the explanation is not about any one of them.
 */
export function individualNodesInRuleText(rule: Pick<ExplanationRule, 'template'>, facts: RuleFacts): readonly MachineId[] {
  const singles = [...rule.template.matchAll(PLACEHOLDER)].filter(([, , kind]) => kind === 'node');
  return singles.map(([, name]) => facts[name ?? '']).filter((fact) => typeof fact === 'number');
}

/** The durations that a rule's text mentions, in microseconds. */
export function durationsInRuleText(rule: ExplanationRule, facts: RuleFacts): readonly number[] {
  const times = [...rule.template.matchAll(PLACEHOLDER)].filter(([, , kind]) => kind === 'time');
  return times.map(([, name]) => facts[name ?? '']).filter((fact) => typeof fact === 'number');
}
