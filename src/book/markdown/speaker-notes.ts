import { Problem } from '../../core/problem.ts';
import type { SpeakerNote } from '../types.ts';

/** Matches a code span, in which comments are plain text, or the start of a comment. */
const COMMENT_START = /`[^`]*`|<!--/g;
const NOTE_LABEL = /^\s*notes?:/i;

/**
 * Removes the speaker notes that start on `lines[index]`, in place and keeping the number of lines.
 * A note may span blank lines, headings and fences. `line` is the file line of `lines[index]`.
 */
export function extractNotes(lines: string[], index: number, line: number): readonly SpeakerNote[] | Problem {
  const source = lines[index] ?? '';
  const notes: SpeakerNote[] = [];
  let kept = '';
  let from = 0;
  for (const { 0: mark, index: start } of source.matchAll(COMMENT_START)) {
    const body = [source.slice(start + mark.length)];
    if (mark !== '<!--' || start < from || !NOTE_LABEL.test(body[0]?.trim() || (lines[index + 1] ?? ''))) continue;
    kept += source.slice(from, start).trimEnd();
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
    notes.push({
      text: text
        .slice(0, end)
        .replace(NOTE_LABEL, '')
        .replace(/^[ \t]+/gm, '')
        .replaceAll('\t', ' ')
        .trim(),
      line,
    });
    lines[last] = text.slice(end + '-->'.length);
    from = start + mark.length + end + '-->'.length;
  }
  lines[index] = kept + source.slice(from);
  return notes;
}
