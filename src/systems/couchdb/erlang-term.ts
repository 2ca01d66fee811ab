import type { Json } from '../../core/json-value-type.ts';

/**
 * The subset of Erlang's external term format (minor version 1) needed for JSON documents. CouchDB
 * derives revision ids from the MD5 of these bytes, so they must match `term_to_binary` exactly.
 *
 * A term is a tag, a big-endian length if its size varies, and the contents: the atom `true` is
 * `100, 0, 4` followed by its four letters.
 */
export type ErlangTerm = Uint8Array;

const FORMAT_VERSION = 131;

// The tags, named as in Erlang's documentation.
const NEW_FLOAT_EXT = 70;
const SMALL_INTEGER_EXT = 97;
const INTEGER_EXT = 98;
const ATOM_EXT = 100;
const SMALL_TUPLE_EXT = 104;
/** The empty list, which also ends a `LIST_EXT`. */
const NIL_EXT = 106;
const STRING_EXT = 107;
const LIST_EXT = 108;
const BINARY_EXT = 109;
const SMALL_BIG_EXT = 110;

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

function uint16(value: number): readonly number[] {
  return [value >> 8, value & 255];
}

function uint32(value: number): readonly number[] {
  return [value >>> 24, (value >>> 16) & 255, (value >>> 8) & 255, value & 255];
}

export function encodeAtom(name: string): ErlangTerm {
  return concatBytes([ATOM_EXT, ...uint16(name.length)], encoder.encode(name));
}

export function encodeBinary(bytes: Uint8Array): ErlangTerm {
  return concatBytes([BINARY_EXT, ...uint32(bytes.length)], bytes);
}

function encodeTuple(...items: readonly ErlangTerm[]): ErlangTerm {
  return concatBytes([SMALL_TUPLE_EXT, items.length], ...items);
}

export function encodeList(items: readonly ErlangTerm[]): ErlangTerm {
  if (items.length === 0) return new Uint8Array([NIL_EXT]);
  return concatBytes([LIST_EXT, ...uint32(items.length)], ...items, [NIL_EXT]);
}

export function encodeInteger(value: number): ErlangTerm {
  if (value >= 0 && value < 256) return new Uint8Array([SMALL_INTEGER_EXT, value]);
  if (value >= -0x80000000 && value < 0x80000000) return concatBytes([INTEGER_EXT, ...uint32(value)]);

  // A larger integer is a sign byte and base-256 digits, least significant first.
  const digits: number[] = [];
  for (let rest = Math.abs(value); rest > 0; rest = Math.floor(rest / 256)) digits.push(rest % 256);
  return concatBytes([SMALL_BIG_EXT, digits.length, value < 0 ? 1 : 0], digits);
}

function encodeFloat(value: number): ErlangTerm {
  const view = new DataView(new ArrayBuffer(8));
  view.setFloat64(0, value);
  return concatBytes([NEW_FLOAT_EXT], new Uint8Array(view.buffer));
}

/**
 * Encodes JSON as CouchDB represents it: an object is a tuple containing a list of pairs, and a
 * string is a binary.
 */
export function jsonToErlangTerm(json: Json): ErlangTerm {
  if (typeof json === 'string') return encodeBinary(encoder.encode(json));
  if (typeof json === 'number') return Number.isSafeInteger(json) ? encodeInteger(json) : encodeFloat(json);
  if (typeof json !== 'object' || json === null) return encodeAtom(String(json));
  if (isList(json)) {
    if (isBytes(json)) return concatBytes([STRING_EXT, ...uint16(json.length)], json);
    return encodeList(json.map(jsonToErlangTerm));
  }
  const pairs = Object.entries(json).map(([name, value]) =>
    encodeTuple(jsonToErlangTerm(name), jsonToErlangTerm(value)),
  );
  return encodeTuple(encodeList(pairs));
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
  return concatBytes([FORMAT_VERSION], term);
}
