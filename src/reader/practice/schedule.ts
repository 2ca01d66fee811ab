import type { SkillRecord } from '../../book/practice-progress.ts';
import { EMPTY_PRACTICE } from '../../book/practice-progress.ts';
import type { ReaderProgress } from '../../book/progress.ts';
import type { Skill } from './skills.ts';

/** A point in time, as the front end reports it. */
export interface WallClockTime {
  /** The local date, in days since 1 January 1970. */
  readonly day: number;
  /** Milliseconds since 1970. */
  readonly ms: number;
}

const MS_PER_MINUTE = 60_000;
const MS_PER_DAY = 24 * 60 * MS_PER_MINUTE;

/** `offsetMinutes` is how far UTC is ahead of local time. */
export function toMoment(ms: number, offsetMinutes: number): WallClockTime {
  return { day: Math.max(0, Math.floor((ms - offsetMinutes * MS_PER_MINUTE) / MS_PER_DAY)), ms: Math.max(0, ms) };
}

/**
 * The days until a skill is due again, by the `level` of its record, counted from the record's `day`. A miss sets
 * the level to 0, so the skill comes back the next day.
 */
const GAP_DAYS = [1, 1, 3, 7, 21] as const;
const TOP_LEVEL = GAP_DAYS.length - 1;

export type SkillStatus = 'not started' | 'weak' | 'due' | 'strong';

/** The record under the skill's current key, or else under a former one. */
export function recordOf({ practice }: ReaderProgress, { keys }: Skill): SkillRecord | undefined {
  return keys.map((key) => practice?.skills.get(key)).find((record) => record !== undefined);
}

/** Travel can move the date back by a day. Anything more means that a clock was wrong. */
const isFromTheFuture = ({ day }: SkillRecord, today: number): boolean => day > today + 1;

/** Zero or less if the skill is due. A record from the future must not hide it until then. */
export function daysUntilDue(record: SkillRecord, today: number): number {
  return isFromTheFuture(record, today) ? 0 : record.day + (GAP_DAYS[Math.min(record.level, TOP_LEVEL)] ?? 1) - today;
}

export function statusOf(record: SkillRecord | undefined, today: number): SkillStatus {
  if (record === undefined) return 'not started';
  if (daysUntilDue(record, today) <= 0) return 'due';
  return record.level === 0 ? 'weak' : 'strong';
}

export const describeDays = (days: number): string =>
  days <= 0 ? 'today' : days === 1 ? 'tomorrow' : `in ${days} days`;

export const describeDueDate = (record: SkillRecord, today: number): string =>
  describeDays(daysUntilDue(record, today));

/** A miss resets the gap. A right answer lengthens it only if the skill was due, weak or new. */
export function recordAnswer(
  progress: ReaderProgress,
  skill: Skill,
  isCorrect: boolean,
  now: WallClockTime,
): ReaderProgress {
  const before = recordOf(progress, skill) ?? { level: 0, day: now.day, changed: 0, right: 0, wrong: 0 };
  const counted = { ...before, right: before.right + (isCorrect ? 1 : 0), wrong: before.wrong + (isCorrect ? 0 : 1) };
  // Nobody knows how long ago a record from the future was made, so its gap starts over.
  const gained = isFromTheFuture(before, now.day) ? Math.max(1, before.level) : Math.min(TOP_LEVEL, before.level + 1);
  const isUnchanged = isCorrect && statusOf(before, now.day) === 'strong';
  // In a merge, the record with the later `changed` wins, so it must grow even if the clock was set back.
  const changed = Math.max(now.ms, before.changed + 1);
  const record = isUnchanged ? counted : { ...counted, level: isCorrect ? gained : 0, day: now.day, changed };
  const practice = progress.practice ?? EMPTY_PRACTICE;
  return { ...progress, practice: { ...practice, skills: new Map(practice.skills).set(skill.keys[0], record) } };
}
