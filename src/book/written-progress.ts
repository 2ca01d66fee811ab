import { seedOf } from '../core/random.ts';
import { sanitizeText } from './parse/fields.ts';
import type { Extensible } from './stored-json.ts';
import { isCount, isRecord, keepUnknown, mergeUnknown } from './stored-json.ts';

/** A written answer and its ticks. Field names are part of the file format. */
export interface WrittenProgress extends Extensible {
  /** The latest versions, newest first. Two open readers may each have written the same revision. */
  readonly answers: readonly AnswerVersion[];
  /**
   * How often each key point has been ticked or unticked, so an odd count means that it is covered.
   * Counts only grow, which lets a merge keep an untick. A point has no entry until the reader marks the
   * answer, nor if the author has added or reworded it since.
   */
  readonly points: Readonly<Record<string, number>>;
}

interface AnswerVersion {
  readonly revision: number;
  readonly text: string;
}

export const MAX_ANSWER_LENGTH = 4000;
const MAX_VERSIONS = 3;

export const EMPTY_WRITTEN_PROGRESS: WrittenProgress = { answers: [], points: {} };

/** Identifies a point by its text, so that points can be reordered. It is part of the format. */
const pointId = (point: string): string => seedOf(point.replace(/\s+/g, ' ').trim()).toString(36);

const storableText = (text: string): string => sanitizeText(sanitizeText(text).slice(0, MAX_ANSWER_LENGTH));

export const latestAnswer = ({ answers }: WrittenProgress): string => answers[0]?.text ?? '';

export const isCovered = ({ points }: WrittenProgress, point: string): boolean =>
  (points[pointId(point)] ?? 0) % 2 === 1;

/** The points that the reader was asked about and has not ticked. */
export const uncoveredPoints = (written: WrittenProgress, points: readonly string[]): readonly string[] =>
  points.filter((point) => written.points[pointId(point)] !== undefined && !isCovered(written, point));

/** Stores an answer to an exercise with these key points. Existing ticks stay. */
export function withWrittenAnswer(
  written: WrittenProgress,
  answer: string,
  points: readonly string[],
): WrittenProgress {
  const text = storableText(answer);
  const answers = text === latestAnswer(written) ? [] : [{ revision: (written.answers[0]?.revision ?? 0) + 1, text }];
  return mergeWritten(written, { answers, points: Object.fromEntries(points.map((point) => [pointId(point), 0])) });
}

export function togglePoint(written: WrittenProgress, point: string): WrittenProgress {
  const id = pointId(point);
  return { ...written, points: { ...written.points, [id]: (written.points[id] ?? 0) + 1 } };
}

/** The result does not depend on the order or number of merges. */
export function mergeWritten(a: WrittenProgress, b: WrittenProgress): WrittenProgress {
  const answers = [...a.answers, ...b.answers]
    .sort((x, y) => y.revision - x.revision || (x.text < y.text ? -1 : 1))
    .filter(({ text }, i, sorted) => sorted.findIndex((version) => version.text === text) === i)
    .slice(0, MAX_VERSIONS);
  const counts = new Map(Object.entries(a.points));
  for (const [id, count] of Object.entries(b.points)) counts.set(id, Math.max(count, counts.get(id) ?? 0));
  return { answers, points: Object.fromEntries(counts), ...mergeUnknown(a, b) };
}

/** Skips damaged entries, so that they do not cost the reader the rest of the file. */
export function parseWritten(value: unknown): WrittenProgress | undefined {
  if (!isRecord(value)) return undefined;
  const { answers, points, ...rest } = value;
  if (!Array.isArray(answers) || !isRecord(points)) return undefined;
  return {
    answers: answers
      .filter(isRecord)
      .flatMap(({ revision, text }) =>
        isCount(revision) && typeof text === 'string' ? [{ revision, text: storableText(text) }] : [],
      )
      .slice(0, MAX_VERSIONS),
    points: Object.fromEntries(Object.entries(points).flatMap(([id, count]) => (isCount(count) ? [[id, count]] : []))),
    ...keepUnknown(rest),
  };
}
