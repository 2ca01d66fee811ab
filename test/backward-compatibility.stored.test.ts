import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { parseLesson } from '../src/book/parse/lesson.ts';
import { EMPTY_PROGRESS, parseProgress, serializeProgress } from '../src/book/progress.ts';
import { loadExportInput } from '../src/frontends/export/load-input.ts';
import { storageIdsOf } from '../src/frontends/export/storage-id.ts';
import { stateFilePath } from '../src/frontends/io/state-files.ts';
import { PresentationStateFile } from '../src/frontends/present/state-file.ts';
import { loadNamedBook } from '../src/frontends/progress/transfer-progress.ts';
import { loadCommandHistory } from '../src/frontends/repl/history-file.ts';
import { DraftStorage, loadDrafts } from '../src/frontends/web/state/draft-storage.ts';
import { loadProgress, ProgressStorage } from '../src/frontends/web/state/progress-storage.ts';
import { textToEdit } from '../src/reader/controller/drafts.ts';
import { parseDrafts, serializeDrafts, withDraft } from '../src/reader/progress/drafts.ts';
import { scoreChapter } from '../src/reader/progress/score.ts';
import { formatExport, importProgress } from '../src/reader/progress/transfer.ts';
import { SAMPLES, samplesWith } from './compat/sample-contents.ts';
import { hasSample, RELEASES } from './compat/samples.ts';
import { listProjectFiles } from './harness/project-files.ts';
import { PROJECT_ROOT, TemporaryHome } from './harness/terminal.ts';
import { readProjectFile } from './harness/transcripts.ts';
import { book, HeadlessReader, readerAt } from './tui/headless-reader.ts';

// Opens what every release stored, without starting the program.

const read = (release: string, file: string): string => readProjectFile(`test/compat/${release}/${file}`);
const readJson = (release: string, file: string) => JSON.parse(read(release, file));
const filesOf = (release: string, pattern: RegExp): string[] =>
  listProjectFiles(PROJECT_ROOT, `test/compat/${release}`).filter((file) => pattern.test(file));
const parseLessonOf = (release: string, file: string) => parseLesson(read(release, file), file).chapter;
const lessonProgressOf = (release: string): string => filesOf(release, /^state\/progress-[0-9a-f]+\.json$/)[0];

afterEach(() => {
  vi.unstubAllEnvs();
  vi.unstubAllGlobals();
});

/** Only on Linux can a running process be given another state folder. */
const isLinux = process.platform === 'linux';

/** Puts a file into a new state folder. */
function storeStateFile(name: string, text: string): void {
  const home = new TemporaryHome();
  onTestFinished(() => home.remove());
  vi.stubEnv('XDG_STATE_HOME', home.path);
  expect(stateFilePath(name)).toContain(home.path);
  mkdirSync(dirname(stateFilePath(name)), { recursive: true });
  writeFileSync(stateFilePath(name), text);
}

describe.each(RELEASES)('release %s', (release) => {
  it.each(filesOf(release, /\/progress[^/]*\.json$/))('has progress that is saved again without loss: %s', (file) => {
    const { progress, problem } = parseProgress(read(release, file));
    expect(problem).toBeUndefined();
    expect(JSON.parse(serializeProgress(progress))).toMatchObject(readJson(release, file));
  });

  it.skipIf(!isLinux)('has a prompt history that opens whole', () => {
    storeStateFile('history.json', read(release, 'state/history.json'));
    expect(loadCommandHistory()).toEqual({ lines: readJson(release, 'state/history.json').lines });
  });

  it.each(filesOf(release, /\/drafts[^/]*\.json$/))('has drafts that are saved again without loss: %s', (file) => {
    expect(JSON.parse(serializeDrafts(parseDrafts(read(release, file))))).toEqual(readJson(release, file));
  });

  it.skipIf(!isLinux).each(filesOf(release, /^state\/presentations\//))(
    'has a presentation that opens whole: %s',
    (file) => {
      const { version, file: lesson, ...saved } = readJson(release, file);
      storeStateFile(
        `presentations/${createHash('md5').update(resolve(lesson)).digest('hex')}.json`,
        read(release, file),
      );
      expect(new PresentationStateFile(lesson).read()).toEqual(saved);
    },
  );

  it.each(filesOf(release, /exported-progress\.json$/))('has an export that is imported without loss: %s', (file) => {
    const [lesson] = file.match(/^(course|lesson)(?=-)/) ?? [];
    const named =
      lesson === undefined
        ? { title: 'cap-tutor', chapters: book }
        : loadNamedBook(join(PROJECT_ROOT, 'test/compat', release, `${lesson}.md`));
    const imported = importProgress(EMPTY_PROGRESS, read(release, file), named, 'new');
    expect(JSON.parse(formatExport(imported, named)).progress).toMatchObject(readJson(release, file).progress);
  });
});

async function resume(release: string, file: string, chapters = book): Promise<HeadlessReader> {
  const { progress } = parseProgress(read(release, file));
  const reader = new HeadlessReader(chapters, { columns: 100, rows: 40, progress });
  await reader.waitUntilIdle();
  return reader;
}

/** The short course may take other sections, so neither its length nor a position in it is compared. */
const placeOnCourse = ({ chapter, section }) => ({
  chapter,
  section,
  shortCourse: { active: true, place: `${chapter}/${section}` },
});

describe.each(SAMPLES)('the book of $release', ({ release, unfinished, counts }) => {
  it('resumes where the reader stopped, with the same marks, and lets them finish', async () => {
    const reader = await resume(release, 'state/progress.json');
    for (const text of [unfinished.resumesAt, ...(unfinished.ticks ?? [])]) expect(reader.screen).toContain(text);
    expect(scoreChapter(book[0], reader.state.progress).right).toBe(counts.chapter.right);
    const { chapters } = readJson(release, 'state/progress.json');
    const saved = JSON.parse(serializeProgress(reader.state.progress));
    expect(saved).toMatchObject({ chapters });
    if (hasSample(release, 'short-course.yaml')) expect(saved.at).toMatchObject(placeOnCourse(unfinished));

    if (unfinished.solution === undefined) return;
    for (const line of unfinished.solution) await reader.type(line);
    expect(reader.screen).toMatch(/SOLVED|That is it/);
  });
});

describe.each(samplesWith('course.md'))('the lesson of $release', ({ release, courseAnswers }) => {
  it('resumes inside the unfinished task, which can be completed', async () => {
    const reader = await resume(release, lessonProgressOf(release), [parseLessonOf(release, 'course.md')]);
    expect(reader.screen).toContain('> partition c');
    await reader.type('set room new; read room@c');
    expect(reader.screen).toContain('You did it');
  });

  it('grades and stores the same answers as the release did', async () => {
    const reader = new HeadlessReader([parseLessonOf(release, 'course.md')]);
    await reader.waitUntilIdle();
    const { exercises } = readJson(release, lessonProgressOf(release)).chapters.seminar;
    for (const [slug, lines] of Object.entries(courseAnswers)) {
      await reader.type(`learn ${slug}`);
      for (const line of lines) await reader.type(line);
      const { chapters } = JSON.parse(serializeProgress(reader.state.progress));
      expect(chapters.seminar?.exercises[slug], reader.screen).toMatchObject(exercises[slug]);
    }
  });
});

/** Gives the page the release's storage, and returns its entries. */
function stubLocalStorage(release: string): Map<string, string> {
  const stored = new Map<string, string>(Object.entries(readJson(release, 'page/local-storage.json')));
  vi.stubGlobal('localStorage', {
    getItem: (name) => stored.get(name) ?? null,
    setItem: (name, value) => stored.set(name, value),
  });
  return stored;
}

const { storageId } = storageIdsOf(loadExportInput(undefined));

describe.each(SAMPLES)("the page's local storage of $release", ({ release, unfinished, page, pageBookmark }) => {
  it('is found, resumes, and is saved without loss', async () => {
    const stored = stubLocalStorage(release);
    const [key, text] = [...stored].find(([name]) => name.startsWith('cap-tutor:progress:'));
    const releasedKeys = [...stored.keys()];
    const { progress, ...loaded } = loadProgress(storageId);
    expect(loaded).toEqual({ key });
    expect(JSON.parse(serializeProgress(progress))).toEqual(JSON.parse(text));

    const reader = new HeadlessReader(book, { progress });
    await reader.waitUntilIdle();
    expect(reader.screen).toContain(page.resumesAt);
    for (const line of page.solution) await reader.type(line);
    expect(new ProgressStorage(storageId, progress).save(reader.state.progress)).toBeUndefined();
    const { chapters, practice } = JSON.parse(text);
    const { chapter, exercise } = 'exercise' in page ? page : unfinished;
    const exercises = chapters[chapter]?.exercises ?? {};
    const solved = { ...exercises[exercise], state: 'solved', attempts: expect.any(Number) };
    chapters[chapter] = { exercises: { ...exercises, [exercise]: solved } };
    expect([...stored.keys()]).toEqual(releasedKeys);
    expect(JSON.parse(stored.get(key))).toMatchObject({ chapters, ...(practice && { practice }) });
  });

  if (hasSample(release, 'short-course.yaml'))
    it('keeps its bookmark and the remembered name', async () => {
      const stored = stubLocalStorage(release);
      const { progress } = loadProgress(storageId);
      const reader = new HeadlessReader(book, { progress });
      await reader.waitUntilIdle();
      const storage = new ProgressStorage(storageId, progress);
      expect(storage.save(reader.state.progress)).toBeUndefined();
      const text = stored.get(`cap-tutor:progress:${storageId}`);
      expect(JSON.parse(text).at).toMatchObject(pageBookmark ?? placeOnCourse(unfinished));
      expect(storage.loadName()).toBe('Page Sample');
    });

  if (hasSample(release, 'state/drafts.json'))
    it('reopens a draft with both paragraphs, and keeps it when another draft is saved', async () => {
      const draft = 'Dear night desk,\n\nwake Zoë, because the mailer';
      const stored = stubLocalStorage(release);
      const drafts = loadDrafts(storageId);
      const { state } = await readerAt('7.14.1', { progress: loadProgress(storageId).progress });
      expect(textToEdit({ ...state, drafts })).toBe(draft);

      const edited = withDraft(drafts, 'one-seat/other', 'Another draft');
      expect(new DraftStorage(storageId, drafts).save(edited, true)).toBeUndefined();
      expect(JSON.parse(stored.get(`cap-tutor:drafts:${storageId}`))).toEqual({
        version: 1,
        drafts: { 'kubernetes/reply': draft, 'one-seat/other': 'Another draft' },
      });
    });
});
