import { setupOf } from '../../book/command-lines.ts';
import { continuesList } from '../../book/parse/pauses.ts';
import type { Chapter, PageBlock, SpeakerNote } from '../../book/types.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { contentSectionsOf } from '../reference/back-matter.ts';
import {
  buildScenes,
  isInteractivePart,
  type PagePart,
  type RunPart,
  type Scene,
  takesCommands,
} from '../state/page-parts.ts';

// Divides a scene into the steps of a presentation. A run is an example, and a task is one from a `cap try` block.
// A paragraph that is followed by a run with the lines `set x 1` and `read x` gives three steps: the first shows the
// text and waits at `set`, the second runs `set` and waits at `read`, and the third runs `read`.

/** A part of a scene and, if it is a run, one of its lines. Both are indexes. */
export interface PageLocation {
  readonly part: number;
  readonly line: number;
}

/** A point at which a presentation waits for a key. Steps do not depend on simulation results. */
export interface PresentationStep {
  /** The number of visible parts. */
  readonly revealed: number;
  /** Where the content that this step adds begins. */
  readonly from: PageLocation;
  /** True if reaching this step runs the line at `from`, or a task's whole solution. */
  readonly runsLine: boolean;
  /** The line or exercise that the next key acts on. Everything before it is finished. */
  readonly pending: PageLocation | undefined;
  /** The file line of the pending command, or else of the last visible part. */
  readonly sourceLine: number;
  /** If the player opens from this step, the file line of the content after the block. */
  readonly lineAfterPlay?: number;
}

export interface PresentationScene extends Scene {
  readonly notes: readonly SpeakerNote[];
  readonly steps: readonly PresentationStep[];
}

interface SourcePart {
  readonly part: PagePart;
  readonly sourceLine: number;
  /** True if a `<!-- pause -->` precedes it. */
  readonly isPaused: boolean;
}

/** Builds a chapter's scenes without the score, and with a solution after each command exercise. */
export function buildPresentationScenes(chapter: Chapter): readonly PresentationScene[] {
  const sections = contentSectionsOf(chapter);
  return buildScenes(chapter, ['leader']).map((scene, i) => {
    const section = assertDefined(sections[i], 'every scene has a section');
    // A scene's parts and its section's blocks have the same indexes.
    const parts = scene.parts.flatMap((original, k) => sourceParts(original, section.blocks[k], section.blocks[k - 1]));
    const [start, end] = [i === 0 ? 0 : (section.at.line ?? 0), sections[i + 1]?.at.line ?? Infinity];
    const notes = chapter.notes.filter(({ line }) => line >= start && line < end);
    return { ...scene, notes, parts: parts.map(({ part }) => part), steps: listSteps(parts) };
  });
}

/** The parts that present one block. Prose gives one for each of its `pieces`, the text between two pauses. */
function sourceParts(
  original: PagePart,
  block: PageBlock | undefined,
  previous: PageBlock | undefined,
): readonly SourcePart[] {
  // A presenter has no use for a closed passage, so optional background is a step like any other.
  // The summary of a `<details>` may be the question, so the step begins after it.
  if (original.kind === 'background' && block?.kind === 'background') {
    const pauseIndex = block.isDetails ? 1 : 0;
    // Background that opens its scene has nothing before it to pause after.
    const isPaused = pauseIndex > 0 || previous !== undefined;
    return original.parts
      .flatMap((inner, k) => sourceParts(inner, block.blocks[k], block.blocks[k - 1] ?? previous))
      .map((source, i) => (i === pauseIndex ? { ...source, isPaused } : source));
  }

  const pieces = block?.kind === 'prose' ? block.pieces : undefined;
  if (pieces === undefined) {
    // A pause at the very end of the text above leaves an empty last piece there.
    const isPaused = previous?.kind === 'prose' && previous.pieces?.at(-1)?.nodes.length === 0;
    return presentedParts(original).map((part, i) => ({
      part,
      sourceLine: block?.at.line ?? 0,
      isPaused: isPaused && i === 0,
    }));
  }
  return pieces.flatMap(({ nodes, line }, i): readonly SourcePart[] => {
    const part: PagePart = { kind: 'text', nodes, continuesList: continuesList(pieces[i - 1]?.nodes ?? [], nodes) };
    return nodes.length === 0 ? [] : [{ part, sourceLine: line, isPaused: i > 0 }];
  });
}

/** Drops the score. After an exercise that has a cluster, it adds a run that demonstrates the solution. */
function presentedParts(part: PagePart): readonly PagePart[] {
  if (part.kind === 'score') return [];
  if (part.kind !== 'exercise' || part.interaction.cluster === undefined) return [part];
  const { setup, lesson } = part.exercise;
  const demonstration = part.interaction.cluster.demonstration(part.exercise);
  return [
    part,
    { kind: 'run', standalone: true, setup, ...demonstration, ...(lesson === undefined ? {} : { lesson }) },
  ];
}

/** Indexes of the lines that take a key press. Comments and `expect` lines do not. */
const commandLineIndexes = ({ lines }: RunPart): readonly number[] =>
  lines.flatMap(({ statements }, i) => (statements.some(({ verb }) => verb !== 'expect') ? [i] : []));

/**
 * The lines of a page part at which the presentation pauses for a key. A question about a whole
 * history pauses after its last line, and a task only before its solution.
 */
function stopsOf(part: PagePart): readonly number[] {
  if (part.kind !== 'run') return isInteractivePart(part) ? [0] : [];
  if (part.isTry === true) return [setupOf(part.lines).length];
  return part.showsHistory === true ? [...commandLineIndexes(part), part.lines.length] : commandLineIndexes(part);
}

/** A line with nothing but `use` has no result to wait for, so it runs as its scene opens. */
function startsWithEmptySetup(part: PagePart): boolean {
  if (part.kind !== 'run' || part.standalone || part.isTry === true) return false;
  const [first = -1, second] = commandLineIndexes(part);
  const isOnlyUse = part.lines[first]?.statements.every(({ verb }) => verb === 'use' || verb === 'expect') === true;
  // If it is the only line of a run with a prediction, the question still needs a stop.
  return isOnlyUse && (second !== undefined || part.prediction === undefined);
}

/** A `cap play` block ends in a step of its own, from which the player opens. */
const isPlayed = (part: PagePart | undefined): boolean => part?.kind === 'run' && part.play !== undefined;

function listSteps(parts: readonly SourcePart[]): readonly PresentationStep[] {
  const steps: PresentationStep[] = [];
  // These two describe the step that is being gathered. `addStep` ends it, and they are then set for the next one.
  let from: PageLocation = { part: 0, line: 0 };
  let runsLine = false;
  const addStep = (revealed: number, pending?: PageLocation, sourceLine = parts[revealed - 1]?.sourceLine ?? 0): void =>
    void steps.push({ revealed, from, runsLine, pending, sourceLine });

  const firstRun = parts.find(({ part }) => part.kind === 'run')?.part;
  for (const [index, { part, isPaused, sourceLine }] of parts.entries()) {
    const stops = stopsOf(part).slice(part === firstRun && startsWithEmptySetup(part) ? 1 : 0);

    // A question, task or exercise gets its own step, because it may hide or replace the cluster.
    const isPlainRun = part.kind === 'run' && part.prediction === undefined && !part.standalone && part.isTry !== true;
    const opensScene = steps.length === 0 && (index === 0 || part.kind === 'run');
    const needsOwnStep = stops.length > 0 && !isPlainRun && !opensScene;
    if (isPaused || needsOwnStep) {
      const previous = parts[index - 1]?.part;
      // The previous part may have ended its step already: an exercise at its stop, or a played block below.
      const isStepComplete = takesCommands(previous) || isPlayed(previous);
      if (!isStepComplete) addStep(index);
      from = { part: index, line: 0 };
      runsLine = false;
    }

    for (const line of stops) {
      const command = part.kind === 'run' ? part.lines[line] : undefined;
      addStep(index + 1, { part: index, line }, command?.line);
      from = { part: index, line };
      runsLine = command !== undefined;
    }

    if (!isPlayed(part)) continue;
    steps.push({
      revealed: index + 1,
      from,
      runsLine,
      pending: undefined,
      sourceLine,
      lineAfterPlay: parts[index + 1]?.sourceLine ?? 0,
    });
    from = { part: index + 1, line: 0 };
    runsLine = false;
  }
  if (!isPlayed(parts.at(-1)?.part)) addStep(parts.length);
  return steps;
}
