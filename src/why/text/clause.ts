import { deepEqual } from '../../core/copy.ts';
import type { MachineId } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import { COMMAND_REFERENCE } from '../../core/references.ts';
import type { ExplanationRule, RuleFact } from '../../sim/explanation-rules.ts';
import type { Claim } from './claim.ts';
import { type Placeholder, type PlaceholderKind, placeholdersOf } from './template.ts';

/**
 * A sentence without its capital and full stop, kept as a template and its facts until it is
 * displayed. See template.ts for the placeholders.
 */
export interface Clause {
  readonly template: string;
  readonly facts: ClauseFacts;
  /** The protocol decision that the clause words, if any. */
  readonly rule?: ExplanationRule;
  readonly claims?: readonly Claim[];
}

export type ClauseFact = RuleFact | readonly string[] | Clause | readonly Clause[];
export type ClauseFacts = Readonly<Record<string, ClauseFact>>;

export function clause(template: string, facts: ClauseFacts = {}, ...claims: readonly Claim[]): Clause {
  return { template, facts, claims };
}

/** The values of a clause's placeholders of the given kinds, with lists flattened. */
function valuesOf(
  { template, facts }: Pick<Clause, 'template' | 'facts'>,
  kinds: readonly PlaceholderKind[],
): readonly unknown[] {
  return placeholdersOf(template).flatMap(({ name, kind }): readonly unknown[] =>
    kinds.includes(kind) ? [facts[name] ?? []].flat() : [],
  );
}

/** The clause and those nested in it. */
export function withNestedClauses(outer: Clause): readonly Clause[] {
  return [outer, ...(valuesOf(outer, ['clause']) as readonly Clause[]).flatMap(withNestedClauses)];
}

/** The nodes that a text mentions, in placeholder order. */
export function nodesIn(text: Pick<Clause, 'template' | 'facts'>): readonly MachineId[] {
  return valuesOf(text, ['node', 'each', 'nodes', 'any']) as readonly MachineId[];
}

/** The nodes that a text is about. Lists are excluded, because it is not about any one of them. */
export function individualNodesIn(text: Pick<Clause, 'template' | 'facts'>): readonly MachineId[] {
  return valuesOf(text, ['node', 'each']) as readonly MachineId[];
}

/** The durations that a text mentions, in microseconds. */
export function durationsIn(text: Pick<Clause, 'template' | 'facts'>): readonly number[] {
  return valuesOf(text, ['time']) as readonly number[];
}

/** The numbers of the commands that a clause cites. */
export function commandsCitedBy(outer: Clause): readonly number[] {
  return withNestedClauses(outer).flatMap((inner) => [
    ...(valuesOf(inner, ['command', 'quote']) as readonly number[]),
    ...valuesOf(inner, ['text']).flatMap((fact) =>
      [...String(fact).matchAll(COMMAND_REFERENCE)].map(([, n]) => Number(n)),
    ),
  ]);
}

/** The options and other literal input that a clause quotes, such as `w=1`. */
export function codeQuotedBy(outer: Clause): readonly string[] {
  return withNestedClauses(outer).flatMap((inner) => valuesOf(inner, ['code']).map(String));
}

export function claimsOf(outer: Clause): readonly Claim[] {
  return withNestedClauses(outer).flatMap(({ claims = [] }) => claims);
}

function differingPlaceholders(first: Clause, second: Clause): readonly Placeholder[] {
  return placeholdersOf(first.template).filter(({ name }) => !deepEqual(first.facts[name], second.facts[name]));
}

/** True if two clauses read the same. */
export function isSameClause(first: Clause, second: Clause): boolean {
  return first.template === second.template && differingPlaceholders(first, second).length === 0;
}

/**
 * Merges clauses that differ only in one list: "b stored x" and "c stored x" give "b and c stored
 * x". The template must allow this with a placeholder of one of the `kinds`.
 */
export function mergeClauses(
  first: Clause,
  second: Clause,
  kinds: readonly PlaceholderKind[] = ['each', 'item'],
): Clause | undefined {
  if (first.template !== second.template) return undefined;
  const differing = differingPlaceholders(first, second);
  const name = differing[0]?.name;
  if (name === undefined) return first;
  if (differing.some((other) => other.name !== name || !kinds.includes(other.kind))) return undefined;
  const items = [...new Set([first.facts[name], second.facts[name]].flat())];
  const list = differing[0]?.kind === 'each' ? (items as MachineId[]).sort(compareNumbers) : items.map(String);
  return {
    ...first,
    facts: { ...first.facts, [name]: list },
    claims: [...(first.claims ?? []), ...(second.claims ?? [])],
  };
}

/** Drops repeated clauses, and merges those that differ in one list into the first of them. */
export function condenseClauses(clauses: readonly Clause[]): readonly Clause[] {
  const condensed: Clause[] = [];
  for (const next of clauses) {
    const merged = condensed.map((earlier) => mergeClauses(earlier, next));
    const at = merged.findIndex((result) => result !== undefined);
    if (at < 0) condensed.push(next);
    else condensed[at] = merged[at] as Clause;
  }
  return condensed;
}
