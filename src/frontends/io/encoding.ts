import { TextDecoder } from 'node:util';
import { detectEncoding, ENCODING_SAMPLE_BYTES, type Encoding, UTF8 } from '../../core/detect-text-encoding.ts';
import { isProblem, Problem } from '../../core/problem.ts';

export { detectEncoding, type Encoding, UTF8 };

const LINE_FEED = 0x0a;

const INVALID_UTF16 = new Problem(
  'the file is not valid UTF-16',
  'it may be truncated or mix two encodings; save it as UTF-8',
);

/** Decodes complete text and removes its byte order mark. */
export function decodeText(bytes: Uint8Array, { name }: Encoding = detectEncoding(bytes)): string | Problem {
  const zero = name === 'utf-8' ? bytes.indexOf(0) : -1;
  if (zero >= 0) return new Problem(`not a text file: byte ${zero + 1} is zero`, 'supply UTF-8 or UTF-16 text');
  return decodeWith(new TextDecoder(name, { fatal: true }), bytes, false);
}

function decodeWith(decoder: TextDecoder, bytes: Uint8Array, stream: boolean): string | Problem {
  try {
    const text = decoder.decode(bytes, { stream });
    return text.includes('\0') ? new Problem('the file is binary or encoded as UTF-32', 'save it as UTF-8') : text;
  } catch {
    return decoder.encoding === 'utf-8'
      ? new Problem('the file is not valid UTF-8', 'save it as UTF-8')
      : INVALID_UTF16;
  }
}

/** The inverse of `decodeText`. */
export function encodeText(text: string, { name, bom }: Encoding): Uint8Array {
  const bytes = Buffer.from(bom ? `\ufeff${text}` : text, name === 'utf-8' ? 'utf8' : 'utf16le');
  return name === 'utf-16be' ? bytes.swap16() : bytes;
}

/**
 * Converts a UTF-16 byte stream to UTF-8. Any other stream passes through unchanged and unchecked.
 */
class Utf8Transcoder {
  /** The bytes received before the encoding is known; undefined afterwards. */
  private head: Uint8Array | undefined = new Uint8Array();
  private decoder: TextDecoder | undefined;

  push(chunk: Uint8Array): Uint8Array | Problem {
    return this.convert(chunk, true);
  }

  end(): Uint8Array | Problem {
    return this.convert(new Uint8Array(), false);
  }

  private convert(chunk: Uint8Array, more: boolean): Uint8Array | Problem {
    const bytes = this.head === undefined ? chunk : Buffer.concat([this.head, chunk]);
    if (this.head !== undefined) {
      // A complete line is never held back, because its writer may be waiting for the reply.
      if (more && bytes.length < ENCODING_SAMPLE_BYTES && !bytes.includes(LINE_FEED)) {
        this.head = bytes;
        return new Uint8Array();
      }
      this.head = undefined;
      const { name } = detectEncoding(bytes);
      if (name !== 'utf-8') this.decoder = new TextDecoder(name, { fatal: true });
    }
    if (this.decoder === undefined) return bytes;
    const text = decodeWith(this.decoder, bytes, more);
    return isProblem(text) ? text : Buffer.from(text);
  }
}

/** Transcodes a stream to UTF-8. If a Problem is yielded, it is the last item. */
export async function* toUtf8(
  input: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncGenerator<Uint8Array | Problem> {
  const transcoder = new Utf8Transcoder();
  for await (const chunk of input) {
    const bytes = transcoder.push(chunk);
    if (isProblem(bytes) || bytes.length > 0) yield bytes;
    if (isProblem(bytes)) return;
  }
  const rest = transcoder.end();
  if (isProblem(rest) || rest.length > 0) yield rest;
}
