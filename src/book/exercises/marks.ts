import type { ViewOption, ViewPart } from './view.ts';

const mark = (options: readonly ViewOption[], indexes: readonly (number | undefined)[]): readonly ViewOption[] =>
  options.map((option, i) => (indexes.includes(i) ? { ...option, marked: true } : option));

/**
 * Marks the options that the reader has typed but not yet entered. In a part with several steps,
 * the first index belongs to the active step, and each further one to the step after it.
 */
export function markOptions(part: ViewPart, indexes: readonly number[]): ViewPart {
  switch (part.kind) {
    case 'choices':
    case 'ticks':
      return { ...part, options: mark(part.options, indexes) };
    case 'choice-groups': {
      const active = part.groups.findIndex(({ options }) => options.some(({ enabled }) => enabled));
      // The steps before the active one are answered. Their offset is negative, so they get no mark.
      return {
        ...part,
        groups: part.groups.map((group, i) => ({ ...group, options: mark(group.options, [indexes[i - active]]) })),
      };
    }
    case 'time-axes': {
      const active = part.axes.findIndex(({ isActive }) => isActive);
      return { ...part, axes: part.axes.map((axis, i) => ({ ...axis, marked: indexes[i - active] })) };
    }
    default:
      return part;
  }
}
