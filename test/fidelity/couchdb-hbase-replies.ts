/** The parts of CouchDB's and HBase's replies that are compared. */

/** What the simulator leaves out of HBase's exceptions: packages, addresses, durations and stack traces. */
export const HBASE_VARIABLE_TEXT: readonly RegExp[] = [
  /^java\.net\.(?=SocketTimeoutException: callTimeout)/,
  /, callDuration=\d+/,
  / Call to address=\S+ failed on \w+ exception:/,
  /(?<=CallTimeoutException): Call\[id=.*/,
  /AbstractChannel\$Annotated(?=ConnectException)/,
  /(?<=Connection refused): \S+:16020 row .*/,
  /^DoNotRetryIOException: (?=DoNotRetryIOException)/,
  / at HRegion.*/,
];

const REPLY_FACTS = /^202(?= Accepted)|^404 \{.*|\b\d+-[\da-f]{32}\b|^docs_written \d+|isStale/g;

/** The status unless it is 200 or 201, revision ids, `docs_written` and HBase's `isStale` in a result's note. */
export function replyFacts(note: string | undefined): string | undefined {
  return note?.match(REPLY_FACTS)?.join(' ');
}
