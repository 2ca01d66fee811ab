import type { Extensible } from './stored-json.ts';
import { flatten, isCount, isRecord, keepUnknown, mergeUnknown } from './stored-json.ts';

/** The results of practice. Field names here and in `SkillRecord` are part of the file format. */
export interface PracticeProgress extends Extensible {
  /** Records of skills that the book no longer has are kept, in case they return. */
  readonly skills: ReadonlyMap<string, SkillRecord>;
  /** Entries that cannot be read. They are written back unchanged until the skill is answered. */
  readonly unreadable: ReadonlyMap<string, unknown>;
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
}

const VERSION = 1;

export const EMPTY_PRACTICE: PracticeProgress = { skills: new Map(), unreadable: new Map() };

/** Returns undefined for another version of the format, or for something else altogether. */
export function parsePractice(value: unknown): PracticeProgress | undefined {
  if (!isRecord(value)) return undefined;
  const { version, skills: entries, ...rest } = value;
  if (version !== VERSION || !isRecord(entries)) return undefined;
  const skills = new Map<string, SkillRecord>();
  const unreadable = new Map<string, unknown>();
  for (const [key, entry] of Object.entries(entries)) {
    const record = parseSkillRecord(entry);
    if (record === undefined) unreadable.set(key, entry);
    else skills.set(key, record);
  }
  return { skills, unreadable, ...keepUnknown(rest) };
}

function parseSkillRecord(value: unknown): SkillRecord | undefined {
  if (!isRecord(value)) return undefined;
  const { level, day, changed, right, wrong, ...rest } = value;
  const isValid = isCount(level) && isCount(day) && isCount(changed) && isCount(right) && isCount(wrong);
  return isValid ? { level, day, changed, right, wrong, ...keepUnknown(rest) } : undefined;
}

export function practiceToJson({ skills, unreadable, unknown }: PracticeProgress): object {
  const records = [...skills].map(([key, record]) => [key, flatten(record)]);
  return { version: VERSION, skills: Object.fromEntries([...unreadable, ...records]), ...unknown };
}

/** The result does not depend on the order or number of merges. */
export function mergePractice(a: PracticeProgress, b: PracticeProgress): PracticeProgress {
  const skills = new Map(a.skills);
  for (const [key, record] of b.skills) skills.set(key, mergeSkillRecords(skills.get(key) ?? record, record));
  return { skills, unreadable: new Map([...a.unreadable, ...b.unreadable]), ...mergeUnknown(a, b) };
}

/** The later change wins. In a tie, the record that is due sooner does. */
function mergeSkillRecords(a: SkillRecord, b: SkillRecord): SkillRecord {
  const { level, day, changed } = (a.changed - b.changed || b.level - a.level || b.day - a.day) > 0 ? a : b;
  return { level, day, changed, right: Math.max(a.right, b.right), wrong: Math.max(a.wrong, b.wrong), ...mergeUnknown(a, b) };
}
