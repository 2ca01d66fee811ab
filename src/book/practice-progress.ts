import type { Extensible } from './stored-json.ts';
import { flatten, isCount, isRecord, keepUnknown, mergeUnknown } from './stored-json.ts';

// The stored results of practice: for each skill, when it is due and how many answers were right and wrong.
//
// A reader may practise in several stores (progress files or browsers), and import one into another more than once. So
// that no answer counts twice, the totals are broken down by source, the name of the store in which the answers were
// given. A store's own name is its writer. Merging {laptop: 3} with {laptop: 2, phone: 4} gives {laptop: 3, phone: 4},
// or 7 answers, however often it is repeated.

/** The results of practice. Field names here and in `SkillRecord` are part of the file format. */
export interface PracticeProgress extends Extensible {
  /** Records of skills that the book no longer has are kept, in case they return. */
  readonly skills: ReadonlyMap<string, SkillRecord>;
  /** Entries that cannot be read. They are written back unchanged until the skill is answered. */
  readonly unreadable: ReadonlyMap<string, unknown>;
  /**
   * The source name of the answers given here: `RANDOM` in a browser, and `RANDOM@LOCATION` in a
   * file. A copy of the file has another location, and takes a new name before it counts an answer.
   */
  readonly writer?: string | undefined;
}

/** A skill's place in the schedule. Its size does not grow with the number of answers. */
export interface SkillRecord extends Extensible {
  /** 0 after a miss, and one more for each right answer given when the skill was due. */
  readonly level: number;
  /** The local date from which its gap is counted, in days since 1 January 1970. */
  readonly day: number;
  /**
   * When `level` or `day` last changed, in milliseconds since 1970. It always increases, even if
   * the clock is set back, and decides between the records of two open readers.
   */
  readonly changed: number;
  readonly right: number;
  readonly wrong: number;
  /**
   * Where the counted answers were given: a grow-only counter with an entry for each progress file
   * or browser. Answers that no entry covers were given here since the last export or import.
   */
  readonly sources?: Sources;
}

type Tally = readonly [right: number, wrong: number];
type Sources = Readonly<Record<string, Tally>>;

export const PRACTICE_VERSION = 1;
/** Bounds the size of a record. */
const MAX_SOURCES = 16;
/** The entry that sums the sources beyond the limit. It sorts before every name. */
const OTHER_SOURCES = '';

export const EMPTY_PRACTICE: PracticeProgress = { skills: new Map(), unreadable: new Map() };

/** Returns undefined for another version of the format, or for something else altogether. */
export function parsePractice(value: unknown): PracticeProgress | undefined {
  if (!isRecord(value)) return undefined;
  const { version, skills: entries, writer, ...rest } = value;
  if (version !== PRACTICE_VERSION || !isRecord(entries)) return undefined;
  const skills = new Map<string, SkillRecord>();
  const unreadable = new Map<string, unknown>();
  for (const [key, entry] of Object.entries(entries)) {
    const record = parseSkillRecord(entry);
    if (record === undefined) unreadable.set(key, entry);
    else skills.set(key, record);
  }
  return { skills, unreadable, ...(typeof writer === 'string' && { writer }), ...keepUnknown(rest) };
}

function parseSkillRecord(value: unknown): SkillRecord | undefined {
  if (!isRecord(value)) return undefined;
  const { level, day, changed, right, wrong, sources, ...rest } = value;
  if (sources !== undefined && !isSources(sources)) return undefined;
  const isValid = isCount(level) && isCount(day) && isCount(changed) && isCount(right) && isCount(wrong);
  return isValid ? { level, day, changed, right, wrong, ...(sources && { sources }), ...keepUnknown(rest) } : undefined;
}

const isSources = (value: unknown): value is Sources =>
  isRecord(value) &&
  Object.values(value).every((tally) => Array.isArray(tally) && tally.length === 2 && tally.every(isCount));

export function practiceToJson({ skills, unreadable, writer, unknown }: PracticeProgress): object {
  const records = [...skills].map(([key, record]) => [key, flatten(record)]);
  return { version: PRACTICE_VERSION, writer, skills: Object.fromEntries([...unreadable, ...records]), ...unknown };
}

/** The result does not depend on the order or number of merges. */
export function mergePractice(a: PracticeProgress, b: PracticeProgress): PracticeProgress {
  const skills = new Map(a.skills);
  for (const [key, record] of b.skills) skills.set(key, mergeSkillRecords(skills.get(key) ?? record, record));
  const writer = a.writer ?? b.writer;
  return {
    skills,
    unreadable: new Map([...a.unreadable, ...b.unreadable]),
    ...(writer && { writer }),
    ...mergeUnknown(a, b),
  };
}

/** A tie goes to the lower level, or else the earlier day, either of which tends to make the skill due sooner. */
function hasLaterChange(a: SkillRecord, b: SkillRecord): boolean {
  if (a.changed !== b.changed) return a.changed > b.changed;
  return a.level === b.level ? a.day < b.day : a.level < b.level;
}

function mergeSkillRecords(a: SkillRecord, b: SkillRecord): SkillRecord {
  const { level, day, changed } = hasLaterChange(a, b) ? a : b;
  const sources = (a.sources ?? b.sources) && mergeSources(a.sources ?? {}, b.sources ?? {});
  // A record's total can exceed the sum of the sources, because its latest answers may have no source yet.
  const higherTotal = maxTally([a.right, a.wrong], [b.right, b.wrong]);
  const [right, wrong] = maxTally(higherTotal, sumTallies(Object.values(sources ?? {})));
  return { level, day, changed, right, wrong, ...(sources && { sources }), ...mergeUnknown(a, b) };
}

const sumTallies = (tallies: readonly Tally[]): Tally => tallies.reduce((a, b) => [a[0] + b[0], a[1] + b[1]], [0, 0]);
const maxTally = (a: Tally, b: Tally): Tally => [Math.max(a[0], b[0]), Math.max(a[1], b[1])];

/**
 * Takes each source's higher count. Beyond the limit, the first names are summed on each side and
 * the higher sum is kept, which may leave out an answer but never counts one twice.
 */
function mergeSources(a: Sources, b: Sources): Sources {
  const names = Object.keys({ ...a, ...b }).sort();
  const kept = names.slice(-MAX_SOURCES);
  const entryOf = (name: string): string => (kept.includes(name) ? name : OTHER_SOURCES);
  const entries = [...new Set(names.map(entryOf))];
  const tallyIn = (sources: Sources, entry: string): Tally =>
    sumTallies(Object.entries(sources).flatMap(([name, tally]) => (entryOf(name) === entry ? [tally] : [])));
  return Object.fromEntries(entries.map((entry) => [entry, maxTally(tallyIn(a, entry), tallyIn(b, entry))]));
}

const locationOf = (writer: string): string | undefined => writer.split('@')[1];

/** False if the results have no writer yet, or were copied from another location than `newWriter`'s. */
export const hasLocalWriter = ({ writer }: PracticeProgress, newWriter: string): boolean =>
  writer !== undefined && locationOf(writer) === locationOf(newWriter);

/**
 * Gives every answer so far a source, so that it can be merged into other progress, and names a local
 * writer for later ones. Answers that an earlier release stored without a writer are named after
 * their record's last change, on which copies of one file agree.
 */
export function withSources(practice: PracticeProgress, newWriter: string): PracticeProgress {
  const skills = [...practice.skills].map(([key, record]): [string, SkillRecord] => [
    key,
    creditRemainder(record, practice.writer ?? record.changed.toString(36)),
  ]);
  return {
    ...practice,
    skills: new Map(skills),
    writer: hasLocalWriter(practice, newWriter) ? practice.writer : newWriter,
  };
}

/** Credits to the source `name` all the answers that no other source covers. */
function creditRemainder(record: SkillRecord, name: string): SkillRecord {
  const others = Object.entries(record.sources ?? {}).flatMap(([source, tally]) => (source === name ? [] : [tally]));
  const [othersRight, othersWrong] = sumTallies(others);
  const right = Math.max(0, record.right - othersRight);
  const wrong = Math.max(0, record.wrong - othersWrong);
  if (right + wrong === 0) return record;

  // Merging with nothing applies the limit on the number of sources.
  return { ...record, sources: mergeSources({ ...record.sources, [name]: [right, wrong] }, {}) };
}

/**
 * Adds to `stored` the answers that `current` has counted since it was `saved`. Two open readers of one store share a
 * writer, so a merge alone would keep the higher of their counts instead of the sum.
 */
export function addAnswersSince(
  stored: PracticeProgress,
  current: PracticeProgress,
  saved = EMPTY_PRACTICE,
): PracticeProgress {
  const skills = [...stored.skills].map(([key, record]): [string, SkillRecord] => {
    const count = (field: 'right' | 'wrong'): number =>
      record[field] + Math.max(0, (current.skills.get(key)?.[field] ?? 0) - (saved.skills.get(key)?.[field] ?? 0));
    return [key, { ...record, right: count('right'), wrong: count('wrong') }];
  });
  return { ...stored, skills: new Map(skills) };
}
