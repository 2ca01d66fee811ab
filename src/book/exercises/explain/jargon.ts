/** Technical terms that the non-technical recipient of a written answer would not know. */
const JARGON = [
  'cap',
  'quorum',
  'partition',
  'linearizable',
  'linearizability',
  'consistency',
  'availability',
  'replica',
  'node',
  'cluster',
  'raft',
  'consensus',
  'latency',
  'etcd',
  'cassandra',
];

const wordsOf = (text: string): readonly string[] => text.toLowerCase().split(/[^a-z]+/);

/** Returns a follow-up such as `What is a quorum?` if the answer uses jargon that the exercise itself avoids. */
export function askAboutJargon(answer: string, exerciseText: string): string | undefined {
  const [used, known] = [wordsOf(answer), wordsOf(exerciseText)];
  const word = JARGON.find((term) => used.includes(term) && !known.includes(term));
  if (word === undefined) return undefined;
  const name = word === 'cap' ? 'CAP' : word;
  return `What is ${/^(linearizable|linearizability|consistency|availability|consensus|latency|etcd|cassandra|cap|raft)$/.test(word) ? name : `a ${name}`}?`;
}
