import { Problem } from '../../core/problem.ts';
import type { SpeakerNote } from '../types.ts';

/** Matches a code span, in which comments are plain text, or the start of a comment. */
const COMMENT_START = /`[^`]*`|<!--/g;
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
  for (const { 0: mark, index: start } of source.matchAll(COMMENT_START)) {
    const afterMark = source.slice(start + mark.length);
    const opensComment = mark === '<!--' && start >= from;
    if (!opensComment || !NOTE_LABEL.test(afterMark.trim() || (lines[index + 1] ?? ''))) continue;
    kept += source.slice(from, start).trimEnd();

    // Take the lines up to the one with `-->`. A note that is never closed takes the rest of the file.
    const body = [afterMark];
    let last = index;
    while (!body.at(-1)?.includes('-->') && last + 1 < lines.length) body.push(lines[++last] ?? '');
    lines.fill('', index, last + 1);
    const text = body.join('\n');
    const end = text.indexOf('-->');
    if (end < 0)
      return new Problem('this note is never closed', 'end it with -->', {
        from: start,
        to: start + mark.length,
        line,
      });
    notes.push({ text: noteTextOf(text.slice(0, end)), line });

    // Put back what follows the note on its last line.
    lines[last] = text.slice(end + '-->'.length);
    from = start + mark.length + end + '-->'.length;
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
