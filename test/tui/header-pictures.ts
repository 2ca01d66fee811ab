import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { builtInLevels, isLevel } from '../../src/book/levels.ts';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { HeadlessPresentation } from '../../src/frontends/tui/headless-presentation.ts';
import type { TuiState } from '../../src/frontends/tui/state/tui-state.ts';
import { buildBookClusterModel } from '../../src/reader/format/cluster-model.ts';
import { stageSnapshot } from '../../src/reader/presentation/selectors.ts';
import { isPresenting } from '../../src/reader/presentation/state.ts';
import { playingRun } from '../../src/reader/state/reader-state.ts';
import { diagramOptions, headerSnapshot } from '../../src/reader/wording/header.ts';
import { buildStageModel, type StageModel } from '../../src/view/cluster/stage-model.ts';
import { PROJECT_ROOT } from '../harness/terminal.ts';
import { type HeadlessReader, readerAt } from './headless-reader.ts';

/** A state whose header has a picture, which can be drawn at any size without simulating again. */
export interface HeaderPicture {
  readonly place: string;
  readonly state: TuiState;
  readonly model: StageModel;
}

function modelOf(state: TuiState): StageModel | undefined {
  const snapshot = isPresenting(state) ? stageSnapshot(state) : headerSnapshot(state).snapshot;
  const build = isPresenting(state) ? buildStageModel : buildBookClusterModel;
  return snapshot && build(snapshot.overview, diagramOptions(state, snapshot));
}

/** Keeps one state for each distinct picture of a chapter. */
export class Album {
  readonly pictures = new Map<string, HeaderPicture>();

  add(state: TuiState): void {
    const model = modelOf(state);
    const { scenes, scene } = state.reading;
    const place = isPresenting(state)
      ? `scene ${state.presentation.scene + 1}`
      : scenes[scene].number || scenes[scene].title;
    if (model !== undefined) this.pictures.set(JSON.stringify([state.chapter, model]), { place, state, model });
  }

  /** Adds the pictures of an animation, and the one after it. */
  async watch(reader: HeadlessReader): Promise<void> {
    while (playingRun(reader.state.reading) !== undefined) {
      await reader.waitUntilIdle();
      this.add(reader.state);
      reader.dispatch({ type: 'tick', ms: 500 });
    }
    this.add(reader.state);
  }

  async type(reader: HeadlessReader, commands: readonly { readonly source: string }[]): Promise<void> {
    for (const { source } of commands) {
      await reader.type(source);
      await this.watch(reader);
    }
  }
}

/** The pictures of each level's solution and near misses. */
export async function levelPictures(): Promise<readonly HeaderPicture[]> {
  const album = new Album();
  for (const { slug, blocks } of builtInLevels().sections.filter(isLevel)) {
    const { solution, near } = blocks[0].exercise;
    for (const attempt of [solution, ...near.map(({ commands }) => commands)]) {
      const reader = await readerAt(`levels/${slug}`);
      album.add(reader.state);
      await album.type(reader, attempt);
    }
  }
  return [...album.pictures.values()];
}

export async function typedPictures(
  reader: HeadlessReader,
  lines: readonly string[],
): Promise<readonly HeaderPicture[]> {
  const album = new Album();
  await album.type(
    reader,
    lines.map((source) => ({ source })),
  );
  return [...album.pictures.values()];
}

export function workshopPictures(file: string): readonly HeaderPicture[] {
  const album = new Album();
  const { chapter } = parseLesson(readFileSync(join(PROJECT_ROOT, 'chapters/workshops', file), 'utf8'), file);
  const show = new HeadlessPresentation(chapter, { size: { columns: 80, rows: 24 } });
  for (let keys = 0; keys < 2000; keys++) {
    album.add(show.state);
    if (show.screen.includes('The end.')) return [...album.pictures.values()];
    show.press('pagedown');
  }
  throw new Error(`${file} has no end:\n${show.screen}`);
}
