import { isMisspelling } from '../../core/suggest.ts';

/**
 * Names that other recorders use for the fields of a history, in lower case and without separators.
 */
const SYNONYMS = {
  type: /^(event|eventtype|phase)$/,
  f: /^(fn|func|function|op|operation|action|method|cmd)$/,
  process: /^(p|pid|tid|(proc|process|client|thread|worker|session|actor)(id|name)?)$/,
  key: /^(k|(key|reg|register|obj|object|var|variable)(id|name)?)$/,
  value:
    /^(v|val|amount|delta|by|token|data|payload|args?|in|input|out|output|res|result|response|ret|returned|got|(read|return|ret|new)val(ue)?)$/,
  call: /^(call|start|begin|invoke)(e?d)?(at|time|ts|[mun]s)?$/,
  return:
    /^(t|time|ts)?(r|ret|return|end|finish|stop|done|complete|completion|resp|response|duration|latency|took)(e?d)?(at|time|timestamp|ts|[mun]s)?$/,
  status: /^(outcome|state|result|res|ok|success|succeeded|committed|fail|failed|aborted|err|error)$/,
  compared: /^mismatch$/,
} as const;

export type FieldName = keyof typeof SYNONYMS;

const ANNOTATIONS =
  /^(index|id|seq|node|host|server|time|ts|timestamp|meta|tags?|notes?|comment|msg|message|reason|debug|pending|final|found)$|err|exception|timed?out|deadline|retr(y|ies)|attempt|trace/;

function normalize(name: string): string {
  return name.toLowerCase().replace(/[^\p{L}\p{N}]/gu, '');
}

/** True if `name` is a synonym or a misspelling of `field`. */
export function resemblesField(name: string, field: FieldName): boolean {
  const word = normalize(name);
  if (word === field || SYNONYMS[field].test(word)) return true;
  return field.length >= 3 && isMisspelling(word, field);
}

/** True for common extra fields that do not say what an operation did. */
export function isMetadataField(name: string): boolean {
  return ANNOTATIONS.test(normalize(name));
}

/** Fields that say when, where or how an operation ran. */
const CONTEXT =
  /time|clock|date$|elapsed|latency|duration|index|seq|^(t|i|idx|line|step|wall|term|epoch|rev|revision|version|level|consistency|dc|region|zone|leader|endpoint|addr|address|port)$|^(node|host|server|replica|coordinator)|^(op|req|request|msg|message|span)id$/;

/** True unless the name of an unknown field shows that it is not the key. */
export function mayBeKeyField(name: string): boolean {
  const word = normalize(name);
  if (word === 'id') return true;
  return (
    !isMetadataField(name) && !CONTEXT.test(word) && !Object.values(SYNONYMS).some((pattern) => pattern.test(word))
  );
}

/**
 * True if a field that resembles `status` has a value that reports something other than success.
 */
export function fieldIndicatesFailure(name: string, value: string): boolean {
  const field = normalize(name);
  const word = normalize(value);
  if (/^(null|nil|none|)$/.test(word)) return false;
  if (/^(fail|abort|err)/.test(field)) return !/^(false|0|no)$/.test(word);
  if (/^(state|res|result)$/.test(field)) return /^(fail|false|err|abort|reject|unknown|info|timed?out)/.test(word);
  return !/^(ok|true|1|yes|success|succeeded|done|committed)$/.test(word);
}
