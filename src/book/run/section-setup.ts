import type { Chapter, CommandLine, RunBlock, Section, SessionFactory } from '../types.ts';
import { RunCache } from './cache.ts';

/** Returns the commands of the earlier sections whose cluster this section continues. */
export function inheritedCommands({ sections }: Pick<Chapter, 'sections'>, section: Section): readonly CommandLine[] {
  const index = sections.indexOf(section);
  let first = index;
  while (first > 0 && sections[first]?.continues === true) first--;
  return sections
    .slice(first, index)
    .flatMap(runBlocksOf)
    .flatMap(({ lines }) => lines);
}

const factories = new RunCache<Chapter, SessionFactory>();

/** Wraps a factory so that its sessions get the chapter's labels for acknowledged writes. */
export function chapterSessionFactory(chapter: Chapter, open: SessionFactory): SessionFactory {
  const cached = factories.forFactory(open);
  const factory = cached.get(chapter) ?? ((options) => open({ trackedWrites: chapter.trackedWrites, ...options }));
  cached.set(chapter, factory);
  return factory;
}

export const runBlocksOf = (section: Section): readonly RunBlock[] => section.blocks.filter((block) => block.kind === 'run');
