/** A template on Cassandra: a read at an isolated node is stale or fails, and others are fresh. */
export const TEMPLATE = `kind: predict
slug: isolated-read
title: An isolated replica
vary:
  level: [{ value: one, n: 1 }, { value: quorum, n: 2 }]
  at: [b, c]
setup: |
  use cassandra; set x old level=all
  partition c; wait 30s
  set x new @a level=quorum
question: What does a read of $level.n at $at return?
command: read x@$at level=$level
choices:
  - { value: new, rule: Node $at has the write., feedback: Node $at is alone. }
  - { value: old, rule: Node $at missed the write. }
  - { outcome: fail, rule: R = $level.n is too many for $at. }
lesson: The level was $level.`;

/** The exercise's first line is line 4. */
export const lessonWith = (yaml: string): string => `## Reads\n\n\`\`\`exercise\n${yaml}\n\`\`\`\n`;

/** Applies replacements to `TEMPLATE`, and fails if one has nothing to replace. */
export const templateWith = (...replacements: readonly (readonly [string | RegExp, string])[]): string =>
  replacements.reduce((yaml, [from, to]) => {
    const changed = yaml.replace(from, () => to);
    if (changed === yaml) throw new Error(`the template does not contain ${from}`);
    return changed;
  }, TEMPLATE);

export const withOnly = (expects: string): readonly [string, string] => ['question:', `only: ${expects}\nquestion:`];
