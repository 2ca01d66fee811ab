import { readFileSync, realpathSync, statSync } from 'node:fs';
import { isAbsolute, join, relative, sep } from 'node:path';
import type { Chapter, ImageUse } from '../../book/types.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { decodeEscapes } from '../../reader/links/headings.ts';
import { contentSectionsOf } from '../../reader/reference/back-matter.ts';
import { describeSystemError } from '../io/output.ts';

const MB = 1024 * 1024;
const MAX_IMAGE_BYTES = 5 * MB;
/** A picture counts each time that it is used. */
const MAX_TOTAL_BYTES = 50 * MB;

/** A file's type is taken from its first bytes, read as Latin-1, because its name proves nothing. */
const SIGNATURES: readonly (readonly [type: string, start: RegExp])[] = [
  ['png', /^\x89PNG\r\n/],
  ['jpeg', /^\xff\xd8\xff/],
  ['gif', /^GIF8[79]a/],
  ['webp', /^RIFF.{4}WEBP/s],
  ['avif', /^.{4}ftypavi[fs]/s],
  // A byte order mark, an XML declaration, comments and a doctype may precede the element.
  ['svg+xml', /^(?:\xef\xbb\xbf)?(?:\s|<\?[^>]*>|<!--(?:(?!-->).)*-->|<!DOCTYPE[^>]*>)*<svg[\s>]/s],
];
/** In an `img` element, SVG runs and loads nothing. A copy that a reader saves could run this. */
const SVG_SCRIPT = /<(?:\w+:)?script|\son[a-z]+\s*=\s*["']|javascript:/i;
/** Matches a comment, or else captures what stays: character data, or a licence notice, which opens with `<!--!`. */
const SVG_COMMENT = /(<!\[CDATA\[.*?(?:\]\]>|$)|<!--!.*?(?:-->|$))|<!--.*?(?:-->|$)/gs;

/** `/img/a.png`, but not `//host/a.png`. */
const ONE_LEADING_SLASH = /^\/(?!\/)/;
/** Starts with a scheme or drive, such as `https:` or `C:`, or with either kind of slash. */
const URL_OR_ABSOLUTE_PATH = /^(?:[a-z][\w+.-]*:|[/\\])/i;

export interface EmbeddedImages {
  /** The `data:` URL of each picture, by its address in the lesson. */
  readonly images: ReadonlyMap<string, string>;
  readonly warnings: readonly Problem[];
}

const IN_TITLE = new Problem('a title is plain text', 'move it below the heading');

const leftOut = ({ source, at }: ImageUse, file: string, { what, remedy }: Problem): Problem =>
  new Problem(`warning: the picture "${clipInput(source, 80)}" is left out: ${what}`, remedy, { ...at, file });

/** Warns of every picture in the chapters or in one scene, for a format that holds only text. */
export function warnOfImages(chapters: readonly Chapter[], scene: number | undefined): readonly Problem[] {
  const reason = new Problem('this format has no pictures', 'export to .html to include it');
  return chapters.flatMap((chapter) =>
    (scene === undefined ? chapter.sections : contentSectionsOf(chapter).slice(scene, scene + 1))
      .flatMap(({ images }) => images)
      .map((use) => leftOut(use, chapter.file, use.inTitle ? IN_TITLE : reason)),
  );
}

/** Reads the chapters' pictures from `folder`. No file outside it is opened. */
export function embedImages(chapters: readonly Chapter[], folder: string): EmbeddedImages {
  const uses = chapters.flatMap(({ sections, file }) =>
    sections.flatMap(({ images }) => images.map((use) => ({ use, file }))),
  );
  const counts = new Map<string, number>();
  for (const { use } of uses) if (!use.inTitle) counts.set(use.source, (counts.get(use.source) ?? 0) + 1);

  const images = new Map<string, string>();
  const reasons = new Map<string, Problem>();
  let available = MAX_TOTAL_BYTES;
  for (const [source, count] of counts) {
    const bytes = readImage(source, folder, available / count);
    if (isProblem(bytes)) {
      reasons.set(source, bytes);
      continue;
    }
    const url = toDataUrl(bytes);
    if (isProblem(url)) {
      reasons.set(source, url);
      continue;
    }
    images.set(source, url);
    available -= bytes.length * count;
  }

  const warnings = uses.flatMap(({ use, file }) => {
    const reason = use.inTitle ? IN_TITLE : reasons.get(use.source);
    return reason === undefined ? [] : [leftOut(use, file, reason)];
  });
  return { images, warnings };
}

/** Accepts a base64 `data:` URL or a relative path. `available` is the most bytes that the total leaves for it. */
function readImage(source: string, folder: string, available: number): Buffer | Problem {
  const checkSize = (size: number): Problem | undefined => {
    if (size > MAX_IMAGE_BYTES) return new Problem(`it is larger than ${MAX_IMAGE_BYTES / MB} MB`, 'scale it down');
    return size > available
      ? new Problem(`the pictures together exceed ${MAX_TOTAL_BYTES / MB} MB`, 'use fewer or smaller ones')
      : undefined;
  };
  const base64 = /^data:[^,]*;base64,(.*)/i.exec(source)?.[1];
  if (base64 !== undefined) return checkSize(Buffer.byteLength(base64, 'base64')) ?? Buffer.from(base64, 'base64');

  const outside = new Problem("it is not in the lesson's folder", 'copy it there, and give its relative path');
  const withoutQueryOrFragment = source.replace(/[?#].*/, '');
  const path = decodeEscapes(withoutQueryOrFragment);
  const isOutside = (root: string, file: string): boolean =>
    relative(root, file).split(sep)[0] === '..' || isAbsolute(relative(root, file));
  if (ONE_LEADING_SLASH.test(path))
    return new Problem(
      'its path starts with /',
      "give its path from the lesson's folder, and copy it there if it is elsewhere",
    );
  if (URL_OR_ABSOLUTE_PATH.test(path) || isOutside(folder, join(folder, path))) return outside;
  try {
    // A symbolic link in the folder may lead out of it.
    const file = realpathSync(join(folder, path));
    if (isOutside(realpathSync(folder), file)) return outside;
    const stats = statSync(file);
    // A named pipe would block the read.
    return stats.isFile()
      ? (checkSize(stats.size) ?? readFileSync(file))
      : new Problem('it is not a file', 'check its path');
  } catch (error) {
    return new Problem(describeSystemError(error), "give its path from the lesson's folder");
  }
}

function toDataUrl(bytes: Buffer): string | Problem {
  const start = bytes.toString('latin1', 0, 4096);
  const [type] = SIGNATURES.find(([, signature]) => signature.test(start)) ?? [];
  if (type === undefined)
    return new Problem('it is not a PNG, JPEG, GIF, WebP, AVIF or SVG picture', 'convert it to one of these');
  if (type !== 'svg+xml') return `data:image/${type};base64,${bytes.toString('base64')}`;

  const svg = bytes.toString('latin1');
  if (SVG_SCRIPT.test(svg)) return new Problem('it contains a script', 'remove the script');
  const stripped = svg.replace(SVG_COMMENT, (_all, kept?: string) => kept ?? '<!---->');
  return `data:image/${type};base64,${Buffer.from(stripped, 'latin1').toString('base64')}`;
}
