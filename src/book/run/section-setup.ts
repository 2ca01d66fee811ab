import { type LinkedList, linkedListToArray } from '../../core/linked-list.ts';
import { runLinesOf } from '../command-lines.ts';
import type { Chapter, CommandLine, RunBlock, Section, SessionFactory } from '../types.ts';
import { RunCache } from './cache.ts';

/** For each section, the commands of the earlier sections whose cluster it continues. */
export function inheritedCommandLists({
  sections,
}: Pick<Chapter, 'sections'>): ReadonlyMap<Section, LinkedList<CommandLine> | undefined> {
  const lists = new Map<Section, LinkedList<CommandLine> | undefined>();
  let previous: LinkedList<CommandLine> | undefined;
  for (const section of sections) {
    if (!section.continues) previous = undefined;
    lists.set(section, previous);
    for (const item of runLinesOf(section.blocks)) previous = { item, previous };
  }
  return lists;
}

export const inheritedCommands = (chapter: Pick<Chapter, 'sections'>, section: Section): readonly CommandLine[] =>
  linkedListToArray(inheritedCommandLists(chapter).get(section));

const factories = new RunCache<Chapter, SessionFactory>();

/** Wraps a factory so that its sessions get the chapter's labels for acknowledged writes. */
export function chapterSessionFactory(chapter: Chapter, open: SessionFactory): SessionFactory {
  const cached = factories.forFactory(open);
  const factory = cached.get(chapter) ?? ((options) => open({ trackedWrites: chapter.trackedWrites, ...options }));
  cached.set(chapter, factory);
  return factory;
}

const exerciseFactories = new WeakMap<SessionFactory, SessionFactory>();

/** Opens the sessions that a reader types into during an exercise. The factory is reused, because it is the key of cached runs. */
export function exerciseSessionFactory(open: SessionFactory): SessionFactory {
  const factory = exerciseFactories.get(open) ?? ((options) => open({ ...options, isExercise: true }));
  exerciseFactories.set(open, factory);
  return factory;
}

export const runBlocksOf = (section: Section): readonly RunBlock[] =>
  section.blocks.filter((block) => block.kind === 'run');
