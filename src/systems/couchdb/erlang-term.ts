import type { Json } from '../../core/json-value-type.ts';

/**
 * The subset of Erlang's external term format (minor version 1) needed for JSON documents. CouchDB
 * derives revision ids from the MD5 of these bytes, so they must match `term_to_binary` exactly.
 */
export type ErlangTerm = Uint8Array;

const encoder = new TextEncoder();

function concatBytes(...parts: readonly (readonly number[] | Uint8Array)[]): ErlangTerm {
  const out = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let offset = 0;
  for (const part of parts) {
    out.set(part, offset);
    offset += part.length;
  }
  return out;
}

function uint32(value: number): readonly number[] {
  return [value >>> 24, (value >>> 16) & 255, (value >>> 8) & 255, value & 255];
}

export function encodeAtom(name: string): ErlangTerm {
  return concatBytes([100, 0, name.length], encoder.encode(name));
}

export function encodeBinary(bytes: Uint8Array): ErlangTerm {
  return concatBytes([109, ...uint32(bytes.length)], bytes);
}

function encodeTuple(...items: readonly ErlangTerm[]): ErlangTerm {
  return concatBytes([104, items.length], ...items);
}

export function encodeList(items: readonly ErlangTerm[]): ErlangTerm {
  return items.length === 0 ? new Uint8Array([106]) : concatBytes([108, ...uint32(items.length)], ...items, [106]);
}

export function encodeInteger(value: number): ErlangTerm {
  if (value >= 0 && value < 256) return new Uint8Array([97, value]);
  if (value >= -0x80000000 && value < 0x80000000) return concatBytes([98, ...uint32(value)]);
  const digits: number[] = [];
  for (let rest = Math.abs(value); rest > 0; rest = Math.floor(rest / 256)) digits.push(rest % 256);
  return concatBytes([110, digits.length, value < 0 ? 1 : 0], digits);
}

function encodeFloat(value: number): ErlangTerm {
  const view = new DataView(new ArrayBuffer(8));
  view.setFloat64(0, value);
  return concatBytes([70], new Uint8Array(view.buffer));
}

/**
 * Encodes JSON as CouchDB represents it: an object is a tuple containing a list of pairs, and a
 * string is a binary.
 */
export function jsonToErlangTerm(json: Json): ErlangTerm {
  if (typeof json === 'string') return encodeBinary(encoder.encode(json));
  if (typeof json === 'number') return Number.isSafeInteger(json) ? encodeInteger(json) : encodeFloat(json);
  if (typeof json !== 'object' || json === null) return encodeAtom(String(json));
  if (isList(json))
    return isBytes(json)
      ? concatBytes([107, json.length >> 8, json.length & 255], json)
      : encodeList(json.map(jsonToErlangTerm));
  return encodeTuple(
    encodeList(
      Object.entries(json).map(([name, value]) => encodeTuple(jsonToErlangTerm(name), jsonToErlangTerm(value))),
    ),
  );
}

function isList(json: object): json is readonly Json[] {
  return Array.isArray(json);
}

/** Erlang encodes a list of byte-sized integers as a string. */
function isBytes(items: readonly Json[]): items is readonly number[] {
  const isByte = (item: Json): boolean => typeof item === 'number' && Number.isInteger(item) && item >= 0 && item < 256;
  return items.length > 0 && items.length < 65_536 && items.every(isByte);
}

/** Prepends the format version byte, as `term_to_binary` does. */
export function termToBinary(term: ErlangTerm): Uint8Array {
  return concatBytes([131], term);
}
