import type { Problem } from './problem.ts';

/** The errors of one kind of list, in its own terms. Groups are numbered from 0. */
export interface GroupProblems {
  empty(group: number): Problem;
  repeated(name: string, firstGroup: number, group: number): Problem;
}

/** Parses a list such as `a b | c, d`, in which no group may be empty and no name may occur twice. */
export function parseNameGroups(text: string, problems: GroupProblems): readonly (readonly string[])[] | Problem {
  const groups = text.split('|').map((group): readonly string[] => group.match(/[^\s,]+/g) ?? []);
  const groupOf = new Map<string, number>();
  for (const [group, names] of groups.entries()) {
    if (names.length === 0) return problems.empty(group);
    for (const name of names) {
      const firstGroup = groupOf.get(name);
      if (firstGroup !== undefined) return problems.repeated(name, firstGroup, group);
      groupOf.set(name, group);
    }
  }
  return groups;
}
