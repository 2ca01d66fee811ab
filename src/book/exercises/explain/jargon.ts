/** Technical terms that the non-technical recipient of a written answer would not know, and how to ask about each. */
const JARGON: readonly (readonly [term: string, inQuestion: string])[] = [
  ['cap', 'CAP'],
  ['quorum', 'a quorum'],
  ['partition', 'a partition'],
  ['linearizable', 'linearizable'],
  ['linearizability', 'linearizability'],
  ['consistency', 'consistency'],
  ['availability', 'availability'],
  ['replica', 'a replica'],
  ['node', 'a node'],
  ['cluster', 'a cluster'],
  ['raft', 'raft'],
  ['consensus', 'consensus'],
  ['latency', 'latency'],
  ['etcd', 'etcd'],
  ['cassandra', 'cassandra'],
];

const wordsOf = (text: string): readonly string[] => text.toLowerCase().split(/[^a-z]+/);

/** Returns a follow-up such as `What is a quorum?` if the answer uses jargon that the exercise itself avoids. */
export function askAboutJargon(answer: string, exerciseText: string): string | undefined {
  const [used, known] = [wordsOf(answer), wordsOf(exerciseText)];
  const found = JARGON.find(([term]) => used.includes(term) && !known.includes(term));
  if (found === undefined) return undefined;
  const [, inQuestion] = found;
  return `What is ${inQuestion}?`;
}
