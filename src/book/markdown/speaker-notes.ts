import { Problem } from '../../core/problem.ts';
import type { SpeakerNote } from '../types.ts';
import { findCommentStart } from './comment-start.ts';

const MARK = '<!--';
/** Replaces the inner lines of a note in mid-sentence. An indented comment there does not end the paragraph. */
export const INSIDE_SENTENCE = '\t';
const NOTE_LABEL = /^\s*notes?:/i;

/**
 * Removes the speaker notes that start on `lines[index]`, in place and keeping the number of lines.
 * A note is written `<!-- note: … -->`; its label may also be on the next line.
 * It may span blank lines, headings and fences. `line` is the file line of `lines[index]`.
 */
export function extractNotes(lines: string[], index: number, line: number): readonly SpeakerNote[] | Problem {
  const source = lines[index] ?? '';
  const notes: SpeakerNote[] = [];
  // `kept` is the line up to column `from`, without its notes. After a note of several lines, `from` is past the end.
  let kept = '';
  let from = 0;
  const findNext = (column: number): number | undefined => findCommentStart(lines, index, column);
  for (let start = findNext(0); start !== undefined; start = findNext(Math.max(from, start + MARK.length))) {
    const afterMark = source.slice(start + MARK.length);
    if (!NOTE_LABEL.test(afterMark.trim() || (lines[index + 1] ?? ''))) continue;
    kept += source.slice(from, start).trimEnd();

    // Take the lines up to the one with `-->`. A note that is never closed takes the rest of the file.
    const body = [afterMark];
    let last = index;
    while (!body.at(-1)?.includes('-->') && last + 1 < lines.length) body.push(lines[++last] ?? '');
    const text = body.join('\n');
    const end = text.indexOf('-->');
    lines.fill('', end < 0 ? index : index + 1, last + 1);
    if (end < 0)
      return new Problem('this note is never closed', 'end it with -->', {
        from: start,
        to: start + MARK.length,
        line,
      });
    notes.push({ text: noteTextOf(text.slice(0, end)), line });

    // Put back what follows the note on its last line.
    if (last > index) lines[last] = text.slice(end + '-->'.length);
    if (kept !== '' && lines[last]?.trim()) lines.fill(INSIDE_SENTENCE, index + 1, last);
    from = start + MARK.length + end + '-->'.length;
  }
  lines[index] = kept + source.slice(from);
  return notes;
}

/** The inside of a note's comment, without the label and the indentation. */
const noteTextOf = (comment: string): string =>
  comment
    .replace(NOTE_LABEL, '')
    .replace(/^[ \t]+/gm, '')
    .replaceAll('\t', ' ')
    .trim();
