import { isInteractivePart } from '../../src/reader/state/page-parts.ts';
import { exerciseStateOf, isPartFinished, revealedParts, runStateOf } from '../../src/reader/state/reader-state.ts';

/** What a restart must keep: the part at which the reader stopped, its state, and their input. */
export function placeOf({ state: { reading, panel } }) {
  const parts = revealedParts(reading);
  const part = parts.at(-1);
  const place = { section: reading.scenes[reading.scene].number, index: parts.length - 1, kind: part.kind };
  if (!isInteractivePart(part)) return place;

  const { chosen, isMet = false } = runStateOf(reading, part);
  return {
    ...place,
    repeats: part.repeats?.name,
    isFinished: isPartFinished(reading, part),
    isMet: isMet && !isPartFinished(reading, part),
    commands: panel.log.flatMap(({ command, isHelp }) => (isHelp || command === 'hint' ? [] : (command ?? []))),
    answer:
      part.kind === 'run'
        ? part.prediction?.choices[chosen]?.text
        : part.interaction.save(exerciseStateOf(reading, part)),
  };
}
